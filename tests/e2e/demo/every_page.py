#!/usr/bin/env python3
"""Opens every page of every role from the demo's start page, in Chromium.  Each must have the same stylesheet and one heading,
fit a desk's screen, and name no option of the command line.  Chinese pages must also have the same header, and the main ones none of the
faults that lib/browser.py looks for.

usage: every_page.py PROFILE START_URL LANGUAGE [FOLDER FOR SCREENSHOTS]"""
import base64
import pathlib
import re
import sys

from browser import SIZES, Browser, shown

FRAME = """[[...document.styleSheets].map(s => new URL(s.href).pathname), document.querySelectorAll('h1').length, document.documentElement.lang,
 [...document.querySelectorAll('header')].map(e => [getComputedStyle(e.firstChild).font, e.firstChild.offsetLeft, HEIGHT])]"""
LAYOUT = """(() => {
 const box = e => e.getBoundingClientRect(), found = [];
 let rows = 0, bottom = 0;
 for (const part of [...document.querySelectorAll('header > :not(nav), header nav > a, header nav > button, header summary')].map(box)) {
  if (part.top >= bottom - 1) rows++;
  bottom = Math.max(bottom, part.bottom);
 }
 if (rows > 2 || box(document.querySelector('header')).height > 100) found.push('the header takes more than two rows');
 document.querySelectorAll('main details').forEach(e => e.open = true);
 if (document.documentElement.scrollWidth > document.documentElement.clientWidth) found.push('the page scrolls sideways');
 for (const table of document.querySelectorAll('table')) {
  const excess = box(table).right - box(table.parentNode.closest('.scroll, .card, article, main')).right;
  if (excess > 1) found.push(`a table is clipped by ${Math.round(excess)} pixels: ${table.innerText.slice(0, 40)}`);
 }
 for (const line of document.querySelector('main').innerText.split('\\n'))
  if (/(^|[^\\w-])--[a-z]/.test(line) && !line.includes('huren ') && !document.querySelector('.manual')) found.push('an option names a field: ' + line);
 return found })()"""
# The menus lack these pages, and the first link of each kind stands for the others.
DETAIL = re.compile(r"/(\w+/(?:cases|by|members?|of|clinic|signer|report))(?:/[^?]*)?")
DOWNLOAD = re.compile(r"\b(xlsx|csv|html|proof)$|/cases/.*/x\.")
profile, start, language, *folder = sys.argv[1:]
browser, frames, faults, examined = Browser(profile), [], [], set()


def links(selector):
    return browser.value(f"[...document.querySelectorAll('{selector}')].map(a => new URL(a.getAttribute('href'), location).href)")


def path_of(url):
    return "/" + url.split("/", 3)[3].partition("#")[0]


def look(thorough=True):
    path = browser.value("location.pathname")
    browser.call("Emulation.setDeviceMetricsOverride", width=SIZES[0][0], height=SIZES[0][1], deviceScaleFactor=1, mobile=False)
    frames.append(browser.value(FRAME.replace("HEIGHT", "e.offsetHeight" if language == "zh" else "0")))
    if frames[-1] != frames[0] or not frames[0][2].startswith(language):
        faults.append(f"{path}: the frame is {frames[-1]}, not {frames[0]} in {language}")
    if folder:
        picture = base64.b64decode(browser.call("Page.captureScreenshot", captureBeyondViewport=True)["data"])
        pathlib.Path(folder[0], f"{len(frames):02}{path[:24].replace('/', '-')}.png").write_bytes(picture)
    found = browser.value(LAYOUT)
    faults.extend(f"{path}: {fault}" for fault in (["the page was not measured"] if found is None else found))
    if language == "zh" and thorough:
        faults.extend(f"{path} at {size}: {fault}" for size in SIZES for fault in shown(browser, language, *size, False))


def navigate(url):
    assert "errorText" not in browser.call("Page.navigate", url=url), f"{url} is no page"


def walk(role):
    browser.open(role)
    browser.open(browser.value("location.origin + location.pathname.replace(/[/]$/, '')") + "/" + language)
    look()
    seen, waiting = {browser.value("location.pathname")}, []
    while True:
        found = [(path_of(url), url, True) for url in links("nav a")]
        found += [("problem", url, True) for url in links('th a[href*="/ledger/"]')]
        found += [(kind[1], url, False) for url in links("main a[href]") if (kind := DETAIL.fullmatch(path_of(url))) and not DOWNLOAD.search(url)]
        for name, url, is_main in found:
            if name not in seen:
                seen.add(name)
                waiting.append((name, url, is_main))
        if not waiting:
            return
        name, url, is_main = waiting.pop(0)
        browser.loaded(lambda: navigate(url))
        look(thorough=is_main and name not in examined)  # axe-core is slow, so it sees a page in one role only.
        examined.add(name)


browser.open(f"{start}/{language}")
roles = links("a.btn")
look()
for control in ".main", "[formaction$=grounds]", "nav [formaction$=all]", ".flow td a", "nav a:last-child", ".user button":
    browser.loaded(lambda control=control: browser.value(f"document.querySelector('{control}').click()"))
    look()
for page in "physician", "limits", "source", "all":
    browser.open(browser.value("location.origin") + "/help/" + page)
    look()
for link in roles:
    walk(link)
browser.call("Browser.close")
browser.process.wait()
print("\n".join(faults) or f"{len(frames)} pages fit, and have one frame")
sys.exit(bool(faults) or len(frames) < 60)
