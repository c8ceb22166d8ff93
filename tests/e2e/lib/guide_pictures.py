#!/usr/bin/env python3
"""Takes the pictures of the README and of the manual's seven guides from a fresh demo.  It needs Chromium, pngquant and fonts-noto-cjk.

usage: guide_pictures.py HUREN zh|en"""
import base64
import datetime
import json
import pathlib
import re
import subprocess
import sys
import tempfile
import urllib.request

from browser import SIZES, Browser
from messages import card

PICTURES = pathlib.Path(__file__).resolve().parents[3] / "node/manual/pictures"
WIDTH, HEIGHT = SIZES[0]


def run(*arguments: str) -> str:
    return subprocess.check_output([huren, "--lang", language, *arguments], text=True)


def save(browser: Browser, guide: str) -> None:
    """Save the first screen, without the empty space below a short page."""
    bottom = browser.value("Math.ceil(document.querySelector('main').getBoundingClientRect().bottom)")
    clip = {"x": 0, "y": 0, "width": WIDTH, "height": min(bottom, HEIGHT), "scale": 1}
    picture = base64.b64decode(browser.call("Page.captureScreenshot", clip=clip)["data"])
    small = subprocess.check_output(["pngquant", "--nofs", "--speed", "1", "128", "-"], input=picture)
    (PICTURES / language / f"{guide}.png").write_bytes(small)


def click(browser: Browser, selector: str) -> None:
    browser.loaded(lambda: browser.value(f"document.querySelector('{selector}').click()"))


def launch(origin: str, token: str, demo: dict[str, str], lines: slice) -> str:
    """Return the address that a HIS gets for some lines of the demo's order."""
    order = {"patient": "RI:" + demo["patient"], "name": demo["name"], "items": re.split("、|, ", demo["order"])[lines],
             "person": "D021", "encounter": "outpatient", "purpose": "order", "basis": "treatment"}
    headers = {"Authorization": "Bearer " + token, "Content-Type": "application/json", "Accept-Language": language}
    request = urllib.request.Request(origin + "/api/v1/launch", json.dumps(order).encode(), headers)
    return str(json.load(urllib.request.build_opener(urllib.request.ProxyHandler({})).open(request))["url"])


def upload_sheet(browser: Browser, patient: str) -> None:
    """Give the clinic's page a normal report, a critical one, and two with a mistake."""
    day = datetime.date.today() - datetime.timedelta(days=1)
    sheet = "\n".join(["报告单号,姓名,身份证号,采样时间,项目名称,结果,单位,参考区间",
                       f"A1,王秀英,{patient[:-1]},{day} 08:05,血红蛋白,128,g/L,115-150",
                       f"A2,李建国,{card(2)},{day} 08:20,葡萄糖,7.8,,3.9-6.1",
                       f"A3,刘长河,{card(3)},{day} 08:30,钾,2.4,mmol/L,3.5-5.3",
                       f"A4,周玉梅,{card(4)},{day} 08:40,尿素,5.1,mmol/L,2.6-7.5"])
    browser.loaded(lambda: browser.value(f"""{{const d = new DataTransfer(), e = document.querySelector('[type=file]');
        d.items.add(new File([{json.dumps(sheet)}], 'a.csv')); e.files = d.files; e.onchange()}}"""))


def take_all(browser: Browser, start: str, home: str) -> None:
    demo = json.loads(pathlib.Path(home, "demo.json").read_text(encoding="utf-8"))
    patient = demo["patient"]
    token = json.loads(run("--home", home, "--json", "token", "new", "--role", "integration", "--name", "HIS"))["token"]
    browser.call("Emulation.setDeviceMetricsOverride", width=WIDTH, height=HEIGHT, deviceScaleFactor=1, mobile=False)
    browser.call("Emulation.setScrollbarsHidden", hidden=True)
    browser.open(f"{start}/{language}")
    origin = browser.value("location.origin")
    affairs, operator, commission, official, *_, clinic = browser.value("[...document.querySelectorAll('a.btn')].map(a => a.href)")
    browser.open(launch(origin, token, demo, slice(None)))
    save(browser, "physician")

    browser.open(launch(origin, token, demo, slice(1, 3)))
    browser.value("document.querySelector('input[type=checkbox]').click()")  # The physician notes the critical value.
    click(browser, "button.main")
    save(browser, "vendor")

    for guide, link in ("hospital", operator), ("official", official), ("commission", commission), ("clinic", clinic), ("offices", affairs):
        browser.open(link)
        if guide == "clinic":
            upload_sheet(browser, patient)
        save(browser, guide)

    browser.open(origin + "/access/patient")
    browser.value(f"document.querySelector('[name=number]').value = '{patient}'")
    click(browser, "button.main")
    save(browser, "security")

    browser.open(launch(origin, token, demo["second"], slice(None)))
    save(browser, "order")


if __name__ == "__main__":
    if len(sys.argv) != 3:
        sys.exit(__doc__)
    huren, language = sys.argv[1:]
    with tempfile.TemporaryDirectory(ignore_cleanup_errors=True) as work:
        address = run("demo", "--keep", f"{work}/demo").split()[0]
        try:
            chromium = Browser(f"{work}/profile")
            take_all(chromium, address, f"{work}/demo/h3")
            chromium.call("Browser.close")
            chromium.process.wait()
        finally:
            run("demo", "--stop", f"{work}/demo")
