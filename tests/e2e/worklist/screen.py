"""The browser of a clinic's clerk."""
import base64
import json
import os
import pathlib

from browser import SIZES, shown


def element(browser, selector, patient=""):
    scope = f"[...document.querySelectorAll('tr')].find(r => r.innerText.includes('{patient}'))" if patient else "document"
    found = f"{scope}.querySelector({json.dumps(selector)})"
    assert browser.value(f"!!{found}"), (selector, browser.value("document.body.innerText"))
    return found


def click(browser, selector, patient=""):
    found = element(browser, selector, patient)
    browser.loaded(lambda: browser.value(f"{{confirm = () => true; const e = {found}; if (e.form) e.form.target = ''; e.click()}}"))


def fill(browser, selector, text, patient=""):
    browser.value(f"{{const e = {element(browser, selector, patient)}; e.value = {json.dumps(text)}; e.dispatchEvent(new Event('input', {{bubbles: true}}))}}")


def upload(browser, *lines):
    browser.loaded(lambda: browser.value(f"""{{const d = new DataTransfer(), e = document.querySelector('[type=file]');
        d.items.add(new File([{json.dumps(chr(10).join(lines))}], '化验.csv')); e.files = d.files; e.onchange()}}"""))


def look(browser, name):
    for width, height in reversed(SIZES):
        assert not (troubles := list(shown(browser, "zh", width, height, False))), (f"{name} fits {width} pixels", troubles)
    if "HR_PICTURES" in os.environ:
        pathlib.Path(os.environ["HR_PICTURES"], name + ".png").write_bytes(base64.b64decode(browser.call("Page.captureScreenshot")["data"]))
