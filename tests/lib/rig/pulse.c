// SPDX-License-Identifier: BSD-3-Clause
/*
 * pulse: record how long runnable processes have to wait for a CPU.
 *
 *	pulse FILE
 *
 * One thread wakes every 10 ms at normal priority, which is how corosync runs in the rig. Another
 * runs a small shell script twice a second to imitate a heuristic, because on a busy machine a new
 * process waits much longer than one that merely wakes up. The script is allowed 300 ms.
 *
 * Whenever either finishes at least 20 ms late, pulse writes "<ns> <ms>" to FILE: the time of
 * completion (CLOCK_MONOTONIC, like the samplers) and the delay.
 */
#include <inttypes.h>
#include <pthread.h>
#include <spawn.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/wait.h>
#include <time.h>

#define WAKE_MS	 10u
#define START_MS 500u
/* The script needs less than this even if the CPUs are overloaded fourfold. For comparison, a
 * heuristic is allowed 1000 ms. */
#define SCRIPT_MS 300u
#define LATE_MS	  20u

static FILE *file;

static uint64_t now_ns(void)
{
	struct timespec ts;

	(void)clock_gettime(CLOCK_MONOTONIC, &ts); /* cannot fail for this clock */
	return (uint64_t)ts.tv_sec * 1000000000u + (uint64_t)ts.tv_nsec;
}

static void pause_ms(unsigned ms)
{
	const struct timespec pause = { .tv_nsec = (long)ms * 1000000 };

	(void)nanosleep(&pause, NULL); /* an interruption by a signal is harmless */
}

/* Write a line if the operation that began at `since_ns` exceeded `should_ms` by LATE_MS. */
static void delay_report(uint64_t since_ns, unsigned should_ms)
{
	uint64_t now = now_ns(), took_ms = (now - since_ns) / 1000000u;

	if (took_ms < should_ms + LATE_MS)
		return;
	if (fprintf(file, "%" PRIu64 " %" PRIu64 "\n", now, took_ms - should_ms) < 0 ||
	    fflush(file) != 0)
		exit(1);
}

static void *start_often(void *unused)
{
	char *const script[] = { "sh", "-c", "true | cat; true | cat", NULL },
		    *const environment[] = { NULL };

	(void)unused;
	for (;;) {
		uint64_t since = now_ns();
		pid_t pid;

		if (posix_spawn(&pid, "/bin/sh", NULL, NULL, script, environment) == 0)
			(void)waitpid(pid, NULL, 0); /* it is our child */
		delay_report(since, SCRIPT_MS);
		pause_ms(START_MS);
	}
	return NULL;
}

int main(int argc, char **argv)
{
	pthread_t thread;

	file = argc == 2 ? fopen(argv[1], "we") : NULL;
	if (!file) {
		fputs("usage: pulse FILE, which can be written\n", stderr);
		return 2;
	}
	if (pthread_create(&thread, NULL, start_often, NULL) != 0)
		return 1;
	for (;;) {
		uint64_t since = now_ns();

		pause_ms(WAKE_MS);
		delay_report(since, WAKE_MS);
	}
}
