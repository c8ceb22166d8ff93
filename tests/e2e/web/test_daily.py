# Tier: change
# npm: clients
# Goal: an operator uploads results and the patient table, tests the PACS and the alarm, and creates
# and revokes tokens in a browser; each page says what really happened.
# Method: Chromium clicks through the pages; the other hospital and the mock of a chat
# robot show the effects.  The mock is no PACS, so that test must fail.
import json
import pathlib
import re
import subprocess
import sys
import time

import pytest

from browser import shown
from harness import WORK, needs, use_axe
from http_node import Node
from messages import card
from network import RI, Network, ago
from nodes import until

pytestmark = needs("chromium")


@pytest.fixture(scope="module")
def net(work):
    """h1 has the mock as its chat robot and as its PACS."""
    with subprocess.Popen([sys.executable, "tests/e2e/lib/bots.py", work], stdout=subprocess.PIPE, text=True) as bots:
        try:
            mock = "http://127.0.0.1:" + bots.stdout.readline().split()[0]
            started = Network(work)
            started.stop("h1")
            started.configure("h1", f"alarm: {mock}/cgi-bin/webhook/send?key=good\npacs: {mock}/dicom-web")
            started.start("h1")
            yield started
        finally:
            bots.terminate()


class Operator:
    """A browser that is signed in at a node."""

    def __init__(self, browser, home):
        self.browser, self.node = browser, Node(home)
        browser.open(self.node.url + "/en")
        self.fill("input[name=token]", self.node.token("operator")["token"])
        browser.click("form button")

    def open(self, path):
        self.browser.open(self.node.url + path)

    def fill(self, selector, value):
        self.browser.value(f"document.querySelector({json.dumps(selector)}).value = {json.dumps(value)}")

    def sees(self, *words):
        """Check that the page has these words and no flaw, and return its text."""
        text = self.browser.value("document.querySelector('main').innerText")
        for word in words:
            assert word in text
        assert list(shown(self.browser, "zh", 1366, 768, False)) == []
        return text

    def upload(self, kind, name, content, hold=False):
        pathlib.Path(WORK, name).write_bytes(content)
        self.open("/setup")
        form = f"form[action$={kind}]"
        field = self.browser.call("Runtime.evaluate", expression=f"document.querySelector('{form} [type=file]')")
        self.browser.call("DOM.setFileInputFiles", files=[f"{WORK}/{name}"], objectId=field["result"]["objectId"])
        if hold:
            self.browser.value("document.querySelector('[name=hold]').checked = true")
        self.browser.click(form + " button")

    def test(self, name):
        self.open("/setup")
        self.browser.click(f"button[value={name}]")


@pytest.fixture(scope="module")
def operator(net, browser):
    use_axe()
    return Operator(browser, net.home("h1"))


def messages(*options):
    return subprocess.check_output([sys.executable, "-S", "tests/e2e/lib/messages.py", *options])


def h2_finds(net, serial, words):
    until(f"h2 finds {words}", lambda: words in net.text("h2", "lookup", "--patient", RI(serial), "--item", "LAB.K"), 120)


def test_an_upload_is_published_once(net, operator):
    operator.open("/setup")
    operator.sees("Publish results", "Patient table", "Test the PACS")
    operator.upload("results", "two.hl7", messages("0", "2", "--tag", "A"))
    assert "HTTP:" not in operator.sees("The import is complete", "2 published"), "the lines of single reports are folded"
    operator.upload("results", "two.hl7", messages("0", "2", "--tag", "A"))
    assert "published" not in operator.sees("2 unchanged")
    h2_finds(net, 1, "mmol/L")


def test_a_held_upload_is_restricted(net, operator):
    operator.upload("results", "held.hl7", messages("2", "1", "--tag", "B"), hold=True)
    operator.sees("1 published")
    h2_finds(net, 2, "restricted")


def test_junk_is_not_imported(operator):
    operator.upload("results", "junk.bin", b"\0\1\2 no report")
    operator.sees("NOTHING was published")


def test_a_result_waits_for_the_patient_table(net, operator):
    operator.upload("results", "waits.csv", f"报告单号,病历号,姓名,互认项目代码,结果,单位,采样时间\nW1,Z9,王小二,LAB.K,4.4,mmol/L,{ago(1)}\n".encode())
    text = operator.sees("1 waiting in quarantine")
    assert "The import is complete" not in text
    assert "王小二" not in text
    operator.upload("patients", "patients.csv", f"病历号,身份证号,姓名\nZ9,{card(3)},王小二\n".encode())
    operator.sees("Patients stored: 1. Waiting reports released: 1.")
    h2_finds(net, 3, "4.4")


def test_the_alarm_and_the_pacs_are_tested(operator):
    operator.test("alarm")
    operator.sees("accepted the test alarm")
    assert "This is a test" in "".join(path.read_text() for path in pathlib.Path(WORK).glob("heard-*"))
    operator.test("pacs")
    operator.sees("The test failed", "QIDO-RS")


def test_a_token_is_shown_once_and_revoked(operator, browser):
    operator.open("/tokens")
    browser.value("document.querySelector('details [name=role][value=doctor]').checked = true")
    operator.fill("details input[name=name]", "<img src=x onerror=alert(1)>")
    operator.fill("details input[name=days]", "30")
    began = int(time.time()) - 1  # The node reads a coarser clock, once for the expiry and once for the creation.
    browser.click("form.fields button:not([name])")
    made = re.search("hr_[0-9a-f]{32}", operator.sees("<img src=x onerror=alert(1)>", "not shown again"))[0]
    newest = operator.node.run("token", "list")[-1]
    assert newest["role"] == "doctor"
    assert began <= newest["expires"] - 30 * 86400 <= newest["made"]
    assert operator.node.send("POST", "/api/v1/catalog", {}, made).status == 200
    browser.click(f"button[name=revoke][value='{newest['id']}']")
    assert made not in operator.sees("revoked")
    assert operator.node.send("POST", "/api/v1/catalog", {}, made).status == 401
