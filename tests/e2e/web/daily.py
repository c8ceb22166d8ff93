#!/usr/bin/env python3
"""The operator's daily set-up, clicked in Chromium.

usage: daily.py WORK URL TOKEN HOME      WORK has the files to upload"""
import json
import os
import re
import subprocess
import sys
import time
import urllib.error
import urllib.request

from browser import Browser, shown

work, url, token, home = sys.argv[1:]
browser = Browser(work + "/profile")
failures = []


def text():
    return browser.value("document.querySelector('main').innerText")


def expect(what, *words):
    seen = text()
    failures.extend(f"{what}: the page lacks {word!r}: {seen[:600]}" for word in words if word not in seen)
    failures.extend(f"{what}: {wrong}" for wrong in shown(browser, "zh", 1366, 768, False))
    if os.environ.get("HR_SHOTS"):
        with open(f"{os.environ['HR_SHOTS']}/{what}.b64", "w") as out:
            out.write(browser.call("Page.captureScreenshot")["data"])


def fill(selector, value):
    browser.value(f"document.querySelector({json.dumps(selector)}).value = {json.dumps(value)}")


def upload(kind, name, hold=False):
    browser.open(url + "/setup")
    form = f"form[action$={kind}]"
    field = browser.call("Runtime.evaluate", expression=f"document.querySelector('{form} [type=file]')")
    browser.call("DOM.setFileInputFiles", files=[f"{work}/{name}"], objectId=field["result"]["objectId"])
    if hold:
        browser.value("document.querySelector('[name=hold]').checked = true")
    browser.click(form + " button")


def test(name):
    browser.open(url + "/setup")
    browser.click(f"button[value={name}]")


def status_with(secret):
    request = urllib.request.Request(url + "/api/v1/catalog", b"{}", {"Authorization": "Bearer " + secret})
    try:
        return urllib.request.urlopen(request).status
    except urllib.error.HTTPError as error:
        return error.code


try:
    browser.open(url + "/en")
    fill("input[name=token]", token)
    browser.click("form button")
    browser.open(url + "/setup")
    expect("setup", "Publish results", "Patient table", "Test the PACS")
    upload("results", "two.hl7")
    expect("upload", "The whole file was imported", "2 published")
    upload("results", "two.hl7")
    expect("again", "0 published", "2 unchanged")
    upload("results", "held.hl7", hold=True)
    expect("held", "1 published")
    upload("results", "junk.bin")
    expect("junk", "not imported")
    upload("results", "waits.csv")
    expect("waits", "1 record in quarantine")
    if "The whole file" in text() or "王小二" in text():
        failures.append("a waiting result is called imported, or its patient is shown: " + text())
    upload("patients", "patients.csv")
    expect("patients", "1 patient:")

    test("alarm")
    expect("alarm", "accepted the test alarm")
    test("pacs")
    expect("pacs", "The test failed", "QIDO-RS")

    browser.open(url + "/tokens")
    browser.value("document.querySelector('details [name=role][value=doctor]').checked = true")
    fill("details input[name=name]", "<img src=x onerror=alert(1)>")
    fill("details input[name=days]", "30")
    began = int(time.time()) - 1  # The node reads a coarser clock, once for the expiry and once for the creation.
    browser.click("form.fields button:not([name])")
    expect("tokens", "<img src=x onerror=alert(1)>", "not shown again")
    made = re.search("hr_[0-9a-f]{32}", text())[0]
    listed = subprocess.run([os.environ["HUREN"], "--home", home, "--json", "token", "list"], capture_output=True)
    newest = json.loads(listed.stdout.splitlines()[-1])
    if newest["role"] != "doctor" or not began <= newest["expires"] - 30 * 86400 <= newest["made"]:
        failures.append(f"the token is {newest}")
    works = status_with(made)
    browser.click(f"button[name=revoke][value='{newest['id']}']")
    expect("revoked", "revoked")
    if (works, status_with(made)) != (200, 401) or made in text():
        failures.append(f"the new token got {works}, and {status_with(made)} after its revocation")
finally:
    browser.process.kill()
    browser.process.wait()
print(*failures, sep="\n")
sys.exit(1 if failures else 0)
