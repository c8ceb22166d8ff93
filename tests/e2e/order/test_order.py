# Tier: change
# Goal: every test that a HIS orders is afterwards accepted from a shown result or still ordered, and never both; the order
# page fits one screen, and tells the HIS that frames it when it is done.
# Method: it plays a HIS with random orders, histories and choices; it drives Chromium.
"""The pages in Chromium at 1366x768, also in a frame of another origin.

With SHOTS in the environment, screenshots go to that folder."""
import base64
import collections
import http.server
import json
import os
import pathlib
import shutil
import subprocess
import sys
import threading
import urllib.parse

import pytest

import order_data as data
import order_model
from browser import BROKEN_WORDS
from harness import ALLIANCE, WORK
from http_node import Node, wait_for
from messages import card
from network import Network

home, work = ALLIANCE + "/h3", pathlib.Path(WORK)
PHYSICIAN = "2048"  # The physician of order_model.py has unread corrections, and so a banner on every page.
Pages = collections.namedtuple("Pages", "node token his_url")


@pytest.fixture(scope="module")
def net(browser):
    subprocess.run([sys.executable, "tests/e2e/lib/order_data.py", WORK], check=True)
    net = Network(WORK, 3)
    for name in "h1", "h2", "h3":
        shutil.copy(work / "codemap.csv", net.home(name))
    for name in "h1", "h2":
        net.run(name, "import", f"{WORK}/{name}.hl7", codes=(0, 1))
    net.settle()
    return net


@pytest.fixture(scope="module")
def his(net):
    return order_model.connect(net)


def test_random_orders(his):
    for n in data.RANDOM:
        order_model.one_order(his, n)


@pytest.mark.parametrize("story", [order_model.refusals, order_model.cards, order_model.correction, order_model.sides_and_specimens, order_model.signing])
def test_model_of_a_his(his, story):
    story(his)


class His(http.server.BaseHTTPRequestHandler):
    link = "about:blank"

    def do_GET(self):
        self.send_response(200)
        self.send_header("Content-Type", "text/html")
        self.end_headers()
        self.wfile.write(f'<script>heard = []; onmessage = e => heard.push(e.data)</script><iframe width=1300 height=700 src="{His.link}"></iframe>'.encode())

    def log_message(self, *_):
        pass


def call(pages, name, body):
    return json.loads(pages.node.send("POST", "/api/v1/" + name, body, pages.token).text)


def launch(pages, patient, items):
    return call(pages, "launch", {"patient": "RI:" + card(patient), "name": "王测试", "items": items, "person": PHYSICIAN,
                                  "encounter": "outpatient", "encounter_id": "2026000934", "basis": "treatment"})


def click(browser, selector):
    browser.value(f"document.querySelector({json.dumps(selector)}).click()")


def look(browser, name):
    """Return the visible text of the page, and its height."""
    if os.environ.get("SHOTS"):
        pathlib.Path(os.environ["SHOTS"], name + ".png").write_bytes(base64.b64decode(browser.call("Page.captureScreenshot")["data"]))
    assert browser.value("!document.querySelector('[form]') && [...document.querySelectorAll('button')].every(e => e.form)"), name + " needs no attribute that IE11 lacks"
    assert browser.value("document.documentElement.scrollWidth <= innerWidth"), name + " does not scroll sideways"
    assert browser.value("!document.querySelector('.line') || document.querySelector('.sum h1').offsetHeight < 30"), name + " has a headline of one line"
    text, height = browser.value("[document.body.innerText, document.body.scrollHeight]")
    print(f"{name}: {height} pixels high")
    return text, height


def test_pictured(browser, pages):
    link = launch(pages, data.PICTURED, ["F01", "肝功能", "肾功能", "凝血功能", "F07", "心电图", "胸部CT"])
    browser.open(link["url"])
    text, height = look(browser, "order")
    chosen = "[...document.querySelectorAll('.line')].map(e => e.querySelector('input:checked')?.value ?? '')"
    assert height <= 650, ("the order fits one screen", height)
    assert browser.value(chosen) == ["", "accept", "accept", "accept", "", "", ""], ("only safe lines are preselected", browser.value(chosen))
    assert all(x in text for x in ("钾 2.4", "85.4 ↑", "0.72 ↓", "尿酸仍需开单", "104 天前", "请结合血钾")), ("what matters is visible", text)
    assert browser.value("[...document.querySelectorAll('select')].map(e => e.value).filter(Boolean)") == [], "nothing is stated for the physician"
    browser.loaded(lambda: click(browser, ".main"))
    left = call(pages, "orders", {"page": link["page"]})
    assert not left["settled"] and not left["recognized"] and browser.value("!!document.querySelector('[role=alert]')"), ("an undecided form records nothing", left)
    for selector in "[name=noted0]", "[for=t0]", "[for=r5]":
        click(browser, selector)
    browser.loaded(lambda: click(browser, ".line:last-child .go button"))
    look(browser, "result")
    browser.loaded(lambda: click(browser, "main a"))
    click(browser, "[for=t6]")
    browser.loaded(lambda: click(browser, "nav [formaction$=all]"))
    look(browser, "reports")
    browser.loaded(lambda: click(browser, ".main"))
    browser.loaded(lambda: click(browser, ".main"))
    look(browser, "done")
    left = call(pages, "orders", {"page": link["page"]})
    assert [x["action"] for x in left["lines"]] == ["drop", "drop", "keep_parts", "drop", "keep", "keep", "drop"], ("the choices outlast a look at a report", left)
    assert browser.value("record.value") == left["record"] and "8.9×10^9/L".encode("gbk") in left["record"].encode("gbk") and "告知" not in left["record"], \
        ("the record", left["record"])
    browser.call("Runtime.evaluate", userGesture=True, expression="document.oncopy = () => { window.copied = getSelection().toString() }; document.getElementById('copy').click()")
    assert browser.value("window.copied").strip() == left["record"].strip(), "one button copies it"
    done = browser.value("location.href")
    browser.open(done + "/print")
    assert left["record"].strip() in look(browser, "sheet")[0], "the sheet has the record"
    browser.open(done)
    browser.loaded(lambda: click(browser, "#back"))
    assert browser.value("location.href") == f"{pages.his_url}/back?ward=1#page={link['page']}", "the button leads to the return address"
    assert "person " + PHYSICIAN in (work / "console.log").read_text(), "the noted alarm is logged"


def test_ill(browser, pages):
    link = launch(pages, data.ILL, ["F01", "F02", "F03", "F04", "凝血功能", "F07"])
    browser.open(link["url"])
    look(browser, "ill")
    assert browser.value("(document.querySelector('.outside') ?? document.querySelector('.line:last-child')).getBoundingClientRect().bottom") <= 768, \
        "an ill patient's six lines and earlier reports fit one screen"
    for width in 1366, 1024, 390:
        browser.call("Emulation.setDeviceMetricsOverride", width=width, height=400, deviceScaleFactor=1, mobile=False)
        seen = """scrollTo(0, 9999), scrollY > 200 && ['.who strong', '.sum .main'].every(name => {
            const e = document.querySelector(name), box = e.getBoundingClientRect();
            return e === document.elementFromPoint(box.x + box.width / 2, box.y + box.height / 2) })"""
        assert browser.value(seen), f"the patient's name and Confirm stay in sight at {width} pixels"
    browser.call("Emulation.setDeviceMetricsOverride", width=1366, height=768, deviceScaleFactor=1, mobile=False)
    for name, value in ("rest", "NEG.EMERGENCY"), ("informed", "patient"):  # A list takes two clicks.
        browser.value(f"document.querySelector('[name={name}]').value = '{value}'")
    browser.loaded(lambda: click(browser, ".main"))
    left = call(pages, "orders", {"page": link["page"]})
    assert left["settled"] and left["record"].count("告知") == 6 and not left["recognized"], ("five clicks repeat them all", left)


def test_chronic(browser, pages):
    browser.open(launch(pages, data.CHRONIC, ["F07", "F03", "F02", "F04", "血糖", "血脂", "F01", "右下肢静脉彩超"])["url"])
    look(browser, "chronic")
    previous, outside = (browser.value(f"[...document.querySelectorAll('{x}')].map(e => e.innerText)") for x in (".what > table .previous", ".outside li"))
    assert [x.split()[1] for x in previous[:3]] == ["7.1", "256", "45"], ("abnormal and risen values have their previous ones", previous)
    edges = browser.value("[...document.querySelectorAll('.what > table .previous, .head .previous')].map(e => e.getBoundingClientRect().left)")
    assert max(edges) - min(edges) < 2, ("they stand in one column", edges)
    assert "4.6" in outside[0] and "CT" in outside[1], ("one block has what was not ordered", outside)
    page = browser.value("location.href")
    for language in "en", "zh":
        browser.open(f"{pages.node.address.geturl()}/{language}")
        browser.open(page)
        look(browser, "chronic-" + language)
        ends = browser.value("['.line:last-child', '.outside'].map(x => document.querySelector(x).getBoundingClientRect().bottom)")
        print("its lines and its list end at", ends)
        assert ends[0] <= 520 and ends[1] <= 768 and browser.value("document.querySelectorAll('.what > .recent').length") == 5, \
            ("eight lines and five reports fit one screen", ends)


def test_framed(browser, pages):
    link = launch(pages, data.OUTPATIENT, ["F01", "F02", "F03"])
    His.link = link["url"]
    browser.open(pages.his_url)
    frame = browser.call("Page.getFrameTree")["frameTree"]["childFrames"][0]["frame"]["id"]
    context = browser.call("Page.createIsolatedWorld", frameId=frame)["executionContextId"]
    assert browser.value("heard") == [], "the HIS hears nothing before the click"
    browser.call("Runtime.evaluate", contextId=context, expression="document.querySelector('.tell') || document.querySelector('.main').click()")
    wait_for("one click on a page without warnings ends the order", lambda: browser.value("heard") == ["huren:done"])
    assert {x["action"] for x in call(pages, "orders", {"page": link["page"]})["lines"]} == {"drop"}, "and drops every line"


def test_intensive_care(browser, pages):
    browser.open(launch(pages, data.INTENSIVE, [])["url"])
    height = look(browser, "patient")[1]
    assert height <= 2 * 768, ("a long history stays within two screens", height)
    banners = browser.value("[...document.querySelectorAll('.alarm')].map(e => e.innerText)")
    assert len(banners) == 1 and "7.1" in banners[0], ("only the current critical value has a banner", banners)
    rows = browser.value("[...document.querySelectorAll('.flow tr')].filter(e => /^(丙氨酸|APTT)/.test(e.textContent)).map(e => e.querySelectorAll('a').length)")
    assert rows == [5, 5] and "Hospital 2" in browser.value("document.querySelector('.dates').innerText"), ("a test has one row, with a value of the earlier stay", rows)
    assert browser.value("document.querySelector('.flow details').open = true, scrollTo(0, 400), document.querySelector('.day').getBoundingClientRect().top") == 0, \
        "the dates stay in view"


@pytest.fixture(scope="module")
def pages(browser, net):
    """A second web server of h3, whose pages the site at `his_url` may frame."""
    node, config = Node(home), pathlib.Path(home, "config.yaml")
    token = node.token("integration")["token"]
    site = http.server.ThreadingHTTPServer(("127.0.0.1", 0), His)
    his_url = f"http://127.0.0.1:{site.server_port}"
    threading.Thread(target=site.serve_forever, daemon=True).start()
    plain = config.read_text()
    config.write_text(f"{plain}\nhttp_frames: {his_url}\nhttp_return: {his_url}/back?ward=1\n")
    with open(work / "console.log", "w") as log:
        console = subprocess.Popen([os.environ["HUREN"], "--home", home, "console", "--http", "127.0.0.1:0"], stdout=subprocess.PIPE, stderr=log, text=True)
    node.address = urllib.parse.urlsplit(console.stdout.readline().strip())
    assert node.address.hostname == "127.0.0.1" and node.address.port
    browser.call("Emulation.setDeviceMetricsOverride", width=1366, height=768, deviceScaleFactor=1, mobile=False)
    browser.open(node.address.geturl() + "/zh")
    yield Pages(node, token, his_url)
    config.write_text(plain)
    console.terminate()
    console.wait()


def test_english(browser, pages):
    browser.open(launch(pages, data.PICTURED, ["F01", "肝功能", "EP.ECG", "MRCP", "LAB.PROCALCITONIN", "CT.CHEST.PLAIN"])["url"])
    browser.click(".user [lang=en]")
    look(browser, "english")
    browser.value("document.querySelectorAll('details').forEach(e => e.open = true)")
    assert "electrocardiogram" in look(browser, "unfolded")[0] and browser.value(BROKEN_WORDS) == [], ("no English word is broken", browser.value(BROKEN_WORDS))
