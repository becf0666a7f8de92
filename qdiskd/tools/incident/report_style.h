/* SPDX-License-Identifier: BSD-3-Clause */
/* The style sheet of `qdisk-tool why --html`, with variants for dark mode, phones and printing. */
#ifndef QD_INCIDENT_REPORT_STYLE_H
#define QD_INCIDENT_REPORT_STYLE_H

/** The CSS text. The one-letter classes are used by the charts in chart.c. */
/* clang-format off */
static const char report_style[] =
	":root{--paper:#fff;--ink:#1c2430;--dim:#5d6875;--line:#dfe3e8;--soft:#f4f6f8;--good:#3a9d6a;\n"
	"--warn:#e0a030;--bad:#cf3f36;--accent:#2c5fb3}\n"
	"@media (prefers-color-scheme:dark){:root{--paper:#14181d;--ink:#e4e8ed;--dim:#98a3af;--line:#2e353d;\n"
	"--soft:#1d2329;--good:#3f9e6d;--warn:#d79a33;--bad:#e0584f;--accent:#7aa7ee}}\n"
	"*{box-sizing:border-box}\n"
	"body{margin:0;background:var(--paper);color:var(--ink);\n"
	"font:16px/1.5 system-ui,-apple-system,'Segoe UI',Roboto,'DejaVu Sans',sans-serif}\n"
	"main{max-width:56rem;margin:0 auto;padding:2.5rem 1.25rem 4rem}\n"
	"h1{font-size:2rem;line-height:1.2;margin:0 0 .25rem;letter-spacing:-.01em}\n"
	"h2{font-size:1.25rem;margin:0 0 .5rem}\n"
	"section{margin-top:3rem}\n"
	".cluster,.when{color:var(--dim);margin:0 0 .75rem}\n"
	".now{border-left:4px solid var(--good);padding-left:.75rem;margin:0 0 1.25rem}\n"
	".now.ill{border-color:var(--bad)}\n"
	".now p{margin:0}\n"
	".lead{font-size:1.125rem;margin:0 0 .75rem}\n"
	"code{white-space:nowrap;font-size:.9em;background:var(--soft);padding:.1em .3em;border-radius:.25em}\n"
	"figure{margin:1.5rem 0}\n"
	"svg{display:block;overflow:visible}\n"
	"svg text{font-size:13px;fill:var(--ink)}\n"
	"svg .l{font-weight:600}\n"
	"svg .t{fill:var(--dim);font-size:12px}\n"
	".q{fill:var(--good)}.b{fill:var(--warn)}.s{fill:var(--bad)}.u{fill:var(--line)}\n"
	".m{fill:var(--accent)}.d{fill:var(--bad)}.h{fill:var(--warn)}\n"
	".legend{color:var(--dim);font-size:.875rem;margin:1rem 0}\n"
	".legend span{white-space:nowrap;margin-right:1rem}\n"
	".legend svg{display:inline;vertical-align:-1px}\n"
	"time{font-variant-numeric:tabular-nums;white-space:nowrap}\n"
	"td time{color:var(--dim)}\n"
	"table{border-collapse:collapse;width:100%;font-size:.875rem}\n"
	"th,td{text-align:left;vertical-align:top;padding:.3rem .75rem .3rem 0;border-bottom:1px solid var(--line)}\n"
	"th{color:var(--dim);font-weight:500}\n"
	"td:last-child{overflow-wrap:anywhere}\n"
	"tr.bad td:last-child{color:var(--bad);font-weight:600}\n"
	"tr.warn td:last-child{font-weight:600}\n"
	"pre{background:var(--soft);padding:1rem;overflow-x:auto;font-size:.8125rem;line-height:1.45}\n"
	"summary{cursor:pointer;font-size:1.25rem;font-weight:700}\n"
	"footer{margin-top:3rem;color:var(--dim);font-size:.875rem}\n"
	"footer p{margin:.25rem 0}\n"
	"@media (max-width:36rem){main{padding:1.5rem 1rem 3rem}h1{font-size:1.625rem}}\n"
	"@media print{:root{--paper:#fff;--ink:#000;--dim:#444;--line:#ccc}body{font-size:11pt}\n"
	"main{max-width:none;padding:0}figure,tr{break-inside:avoid}h2{break-after:avoid}\n"
	"*{print-color-adjust:exact;-webkit-print-color-adjust:exact}}\n";
/* clang-format on */

#endif
