#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# Checks in a real browser that the page of "qdisk-tool why --html" fits both a desktop and a phone
# screen. The browser has no network. Needs root, loop devices and chromium.
# shellcheck source=tests/integration/device/common.inc
. "$(dirname "$0")/common.inc"
command -v chromium > /dev/null || skip_all "chromium is not installed"
start
plan 1
# shellcheck source=tests/integration/device/report.inc
. ./report.inc

# Load the report in two frames, one as wide as a phone and one as wide as a desktop screen. Each
# reports its width, its horizontal overflow and the number of rectangles in its charts.
fits() {
	local width
	report_make || return 1
	mkdir "$tmp/page"
	sed 's|</body>|<script>const d=document.documentElement;onload=()=>parent.postMessage([innerWidth,d.scrollWidth-d.clientWidth,d.querySelectorAll("svg rect").length].join(" "),"*")</script>&|' \
		"$tmp/report.html" > "$tmp/page/report.html"
	cat > "$tmp/page/frames.html" <<- 'END'
		<!DOCTYPE html><body><p id="sizes"></p>
		<script>onmessage=e=>{sizes.textContent+="["+e.data+"]"}</script>
		<iframe src="report.html" width="360" height="800" frameborder="0"></iframe>
		<iframe src="report.html" width="1200" height="800" frameborder="0"></iframe>
	END
	timeout -k 5 300 unshare --net \
		chromium --headless --no-sandbox --disable-gpu --user-data-dir="$tmp/chromium" \
		--virtual-time-budget=5000 --dump-dom "file://$tmp/page/frames.html" > "$tmp/dom" 2> "$tmp/chromium.err" ||
		because "chromium: $(tail -n 3 "$tmp/chromium.err")" || return 1
	for width in 360 1200; do
		grep -qE "\[$width 0 [1-9][0-9]*\]" "$tmp/dom" || because "at $width: $(grep sizes "$tmp/dom" | head -2)" || return 1
	done
}
check report_fits_phone_and_desktop_widths fits
