#!/usr/bin/env python3
"""Signs in at every address that `huren demo` printed (standard input), and reads the first page."""
import http.cookiejar
import re
import sys
import time
import urllib.parse
import urllib.request

said = sys.stdin.read()
english = re.findall(r"^.*\b(?:the|is|and)\b.*$", said, re.M)
assert not english, f"the Chinese demo speaks English: {english}"
pages = re.findall(r"(http://127\.0\.0\.1:\d+)/? +(hr_\w+)", said)
# The physician, medical affairs, the operator, the commission and the official.
WANTED = ("证件号码", r"(?s)\d%.*元.*<svg", "待办", r"(?s)\d%.*演示县中医医院", "演示县人民医院")
assert len(pages) == len(WANTED), pages
for (url, token), wanted in zip(pages, WANTED):
    browser = urllib.request.build_opener(urllib.request.HTTPCookieProcessor(http.cookiejar.CookieJar()))
    browser.addheaders = [("Accept-Language", "zh"), ("Origin", url)]
    page = browser.open(url + "/login", urllib.parse.urlencode({"token": token}).encode()).read().decode()
    until = time.monotonic() + 60  # the figures are counted beside the daemon
    while not re.search(wanted, page) and time.monotonic() < until:
        time.sleep(0.2)
        page = browser.open(url + "/").read().decode()
    assert re.search(wanted, page), f"no {wanted} in {page[:3000]}"
