/* SPDX-License-Identifier: BSD-3-Clause */
/* Prints the XML metadata of the fence agent fence_qdisk. */
#include "fence_metadata.h"

#include <stdio.h>

#include "daemon/status/server.h"

static const char head[] =
	"<?xml version=\"1.0\" ?>\n"
	"<resource-agent name=\"fence_qdisk\" shortdesc=\"Fence agent that cooperates with the quorum disk daemon\">\n"
	"<longdesc>fence_qdisk lets Pacemaker use the fence methods in cluster.conf. It joins the operation that qdiskd starts when a node fails, so that the node is fenced only once.</longdesc>\n"
	"<vendor-url>qdisk(5)</vendor-url>\n"
	"<parameters>\n";

static const struct parameter {
	const char *name, *more, *getopt, *content, *text;
} parameters[] = {
	{ "action", "required=\"1\"", "-o, --action=[action]",
	  "type=\"string\" default=\"reboot\" /", "Fencing action" },
	{ "plug", "required=\"1\" obsoletes=\"port\"", "-n, --plug=[node]", "type=\"string\" /",
	  "Name or ID of the node, as in corosync.conf" },
	{ "timeout", "required=\"0\"", "-t, --timeout=[seconds]", "type=\"second\" /",
	  "How long to wait for the outcome; by default, as long as qdiskd is fencing" },
	{ "socket_path", "required=\"0\"", "-S, --socket-path=[path]",
	  "type=\"string\" default=\"" STATUS_SOCKET "\" /", "Socket of qdiskd" },
	{ "verbose", "required=\"0\"", "-v, --verbose", "type=\"boolean\" /",
	  "Print each request to qdiskd and its reply" },
};

static const char tail[] = "</parameters>\n"
			   "<actions>\n"
			   "\t<action name=\"on\" automatic=\"0\" />\n"
			   "\t<action name=\"off\" />\n"
			   "\t<action name=\"reboot\" />\n"
			   "\t<action name=\"status\" />\n"
			   "\t<action name=\"list\" />\n"
			   "\t<action name=\"monitor\" />\n"
			   "\t<action name=\"metadata\" />\n"
			   "\t<action name=\"validate-all\" />\n"
			   "</actions>\n"
			   "</resource-agent>\n";

static void parameter_show(const struct parameter *p)
{
	(void)printf("\t<parameter name=\"%s\" unique=\"0\" %s>\n\t\t<getopt mixed=\"%s\" />\n",
		     p->name, p->more, p->getopt);
	(void)printf(
		"\t\t<content %s>\n\t\t<shortdesc lang=\"en\">%s</shortdesc>\n\t</parameter>\n",
		p->content, p->text);
}

bool fence_metadata_show(void)
{
	(void)fputs(head, stdout);
	for (size_t i = 0; i < sizeof(parameters) / sizeof(parameters[0]); i++)
		parameter_show(&parameters[i]);
	(void)fputs(tail, stdout);
	return fflush(stdout) == 0 && !ferror(stdout);
}
