# Tier: full
# npm: clients
# Goal: the pages of medical affairs and the commission fit a desk's screen and a telephone in both languages, pass axe-core,
# work by keyboard, and print on A4.
# Method: the pages are filled by office_work.py; Chromium opens each.
import base64
import contextlib
import re
import sys

import pytest

from browser import Browser
from harness import needs, use_axe
from http_node import Node
from nodes import run_command
from office_work import edit, start

pytestmark = needs("chromium")
PAGES = {("h4", "affairs"): "by/physician by/reason cases/s.4 form form/correct notice ledger ledger/x.new tables/x.prices month/2001-01",
         ("regulator", "commission"): "by/hospital audit members form"}


@pytest.fixture(scope="module")
def net(work):
    started = start(work)
    edit()
    return started


@pytest.fixture(scope="module", params=PAGES, ids=[role for _, role in PAGES])
def office(net, request):
    """An office's address, its token and the paths of its pages."""
    name, role = request.param
    node = Node(net.home(name))
    return node.url, node.token(role)["token"], f"/{role}", *(f"/{role}/{page}" for page in PAGES[name, role].split())


def test_on_screens(office, folder):
    use_axe()
    done = run_command([sys.executable, "tests/e2e/lib/browser.py", f"{folder}/profile", *office])
    assert done.returncode == 0, done.stdout + done.stderr


def test_by_keyboard_and_on_paper(office, folder):
    url, token, *paths = office
    with contextlib.closing(Browser(f"{folder}/profile")) as browser:
        browser.open(url + "/")
        assert browser.tab_to("input[name=token]"), "Tab does not reach the sign-in"
        browser.call("Input.insertText", text=token)
        browser.loaded(lambda: browser.key("Enter", 13))
        assert browser.tab_to(".big a"), "Tab does not reach the rate"
        browser.loaded(lambda: browser.key("Enter", 13))
        assert browser.value("document.querySelectorAll('tbody tr').length") > 0, "the rate opens no cases"
        browser.call("Emulation.setDeviceMetricsOverride", width=703, height=1000, deviceScaleFactor=1, mobile=False)  # 186 mm
        browser.call("Emulation.setEmulatedMedia", media="print")
        for path in (f"{path}/{language}" for path in paths for language in ("zh", "en")):
            browser.open(url + path)
            assert browser.value("document.documentElement.scrollWidth <= innerWidth"), f"{path} is cut off on paper"
        browser.open(url + paths[0])
        pdf = base64.b64decode(browser.call("Page.printToPDF", preferCSSPageSize=True)["data"])
        sizes = [(round(float(w)), round(float(h))) for w, h in re.findall(rb"/MediaBox \[0 0 ([\d.]+) ([\d.]+)\]", pdf)]
        assert set(sizes) == {(595, 842)} and len(sizes) <= 3, sizes
