#!/usr/bin/env python3
"""Opens the address that `huren demo` printed first (standard input), and follows each role's link."""
import re
import sys
import time
import urllib.error
import urllib.parse
import urllib.request

said = sys.stdin.read()
start = said.splitlines()[0]
assert re.findall(r"http://\S+", said) == [start], said
tour = open(re.search(r"/\S+/tour\.txt", said)[0], encoding="utf-8").read()
assert tour.count("还没有质评记录") == 1 and "以下 5 家成员入网" in tour, "a draft repeats its sentences for each member"
english = re.findall(r"^.*\b(?:the|is|and)\b.*$", said + tour, re.M)
assert not english, f"the Chinese demo speaks English: {english}"


def visit(url, form=None, **headers):
    """The page at which a new browser arrives, or the status that refuses it."""
    browser = urllib.request.build_opener(urllib.request.HTTPCookieProcessor())
    browser.addheaders = [("Accept-Language", "zh"), *headers.items()]
    try:
        return browser.open(url, form and urllib.parse.urlencode(form).encode()).read().decode()
    except urllib.error.HTTPError as error:
        return error.code


page = visit(start)
assert 'href="/help/trial"' in page, "Help explains the trial"
order, second = (visit(action, dict(re.findall(r'<input [^>]*?name=(\w+)[^>]*? value="?([^">]*)', fields)))
                 for action, fields in re.findall(r'<form [^>]*action="(http.*?)"(.*?)</form>', page))
assert all(words in second for words in ("周玉梅", "中分化腺癌", "<svg", "最低", "value=accept checked")), second
assert all(words in order for words in ("田秀兰", "危急值", "7 项医嘱", "窦性心律")), order
assert "value=accept checked" in order and "项未选</span>" in order and "未传入就诊类型" not in order, "the first click shows the README's picture"
links = re.findall(r'class=btn href="(.*?)"', page)
WANTED = (r"\d%.*元.*<svg", "数据来源", r"\d%.*演示县中医医院", "演示县人民医院", "问题台账.*<i></i>.*成员名册", "患者权利.*<i></i>.*待办", "卫生院(?=.*周桂英).*type=file")
assert len(links) == len(WANTED), links
for link, wanted in zip(links, WANTED):
    until = time.monotonic() + 60  # the figures are counted beside the daemon
    while not re.search(wanted, page := visit(link), re.S):
        assert time.monotonic() < until, f"no {wanted} in {page[:3000]}"
        time.sleep(0.2)
assert visit(start[:-1] + "x/1") == 401, "a wrong key signs nobody in"
assert visit(links[0], **{"X-Forwarded-For": "127.0.0.1"}) == 401, "the links do not work through a proxy"
