"""The checks of duties.sh.  usage: duties.py ALLIANCE publish|hubei|shanxi"""
import base64
import gzip
import html
import io
import json
import pathlib
import re
import sys
import urllib.parse
import urllib.request
import zipfile

from http_node import Node, check, failures, wait_for
from messages import card
from order_data import Report, message

A = pathlib.Path(sys.argv[1])
node = Node(str(A / ("h1" if sys.argv[2] == "publish" else "h2")))
token = node.token("integration")["token"]
CT = "CT.CHEST.PLAIN"
PDF = b"%PDF-1.4\n" + bytes(range(256)) + b"\n%%EOF\n"


def call(name, body):
    reply = node.send("POST", "/api/v1/" + name, body, token)
    assert reply.status == 200, reply
    return json.loads(reply.text)


class Order:
    def __init__(self, patient, item, **more):
        self.link = call("launch", {"patient": "RI:" + card(patient), "items": [item], "person": "D1", **more})
        self.path = node.send("GET", self.link["url"].removeprefix(node.url)).headers["Location"]
        self.text = node.send("GET", self.path).text

    def take(self, **fields):
        hidden = {name: html.unescape(value.strip('"')) for name, value in re.findall(r'type=hidden name=(\w+) value=("[^"]*"|\w+)', self.text)}
        node.send("POST", self.path.split("/lookup/")[0] + "/take", urllib.parse.urlencode(hidden | fields))
        self.text = node.send("GET", self.path).text
        self.left = call("orders", {"page": self.link["page"]})
        assert self.left["settled"], self.text
        return self.left["lines"][0]


def counted(**wanted):
    wait_for(f"the figures are {wanted}", lambda: wanted.items() <= node.run("figures")[-1].items())


def logged_assistance():
    node.run("audit", "export", str(A / "tables"), "exch")
    text = "".join(gzip.decompress(path.read_bytes()).decode() for path in (A / "tables").rglob("*.gz"))
    check("no staff number is in the log", "CHIEF" not in text)
    return re.findall(r'assisted\W+(\d)', text)


def publish():
    reports = [message(n, Report("h1", f"K{n}", 5, {"LAB.K": 4.2, "LAB.NA": 141})) for n in (1, 2, 3)]
    reports += [message(n, Report("h1", f"CT{n}", 6, {}), ["TX|IMP^诊断意见^L||未见异常。|||"], "胸部CT平扫", "CT") for n in (1, 2)]
    reports.append(message(4, Report("h1", "K4", 5, {"LAB.K": 4.2, "LAB.NA": 141}),
                           ["NM|X9^某院自建指数^L||3|U|1-5|", f"ED|FILE||^application^pdf^Base64^{base64.b64encode(PDF).decode()}|||"]))
    (A / "reports.hl7").write_text("".join(text for _, text in reports), newline="")
    (A / "h1/codemap.csv").write_text(f"sender,system,local_code,item\n*,L,胸部CT平扫,{CT}\n")
    node.run("import", str(A / "reports.hl7"))


def chart(clause):
    order = Order(4, "LAB.K", encounter="inpatient")
    order.take(choice0="accept")
    url = node.url + re.search(r'href="([^"]*chart.zip)', order.text)[1]
    archive = zipfile.ZipFile(io.BytesIO(urllib.request.build_opener(urllib.request.ProxyHandler({})).open(url).read()))
    sheet, report = (archive.read(name).decode() for name in ("sheet.html", "report-1.html"))
    for text in "王测试", "Hospital 1", "4.2", "141", "某院自建指数":
        check(f"{clause}: the whole report is kept", text in report, text)
    check(f"{clause}: its file is kept", archive.read("report-1-1.pdf") == PDF)
    check(f"{clause}: the sheet is kept, without the session", "K4" in sheet and order.path.split("/")[2] not in sheet)
    Node(str(A / "h1")).run("optout", "out", "--patient", "RI:" + card(4), codes=(0,))
    check("there is no download without the report", node.send("GET", url.removeprefix(node.url)).status == 502)


def hubei():
    chart("一（四）4")
    for name, item in ("糖化", "LAB.HBA1C"), ("生化", "LAB.ALT"):
        check(f"{name} is understood", item in json.dumps(call("lookup", {"patient": "RI:" + card(9), "items": [name]})["items"]))
    for patient, fields in (1, {"assisted0": 1}), (2, {}):
        order = Order(patient, CT)
        check("三（三）2: the page offers a consultation", "name=assisted0>" in order.text and "name=signer" not in order.text)
        line = order.take(choice0="accept", **fields)
        check("三（三）2: only a consultation allows the fee", line["action"] == "drop" and line["fee"]["applies"] == bool(fields), line)
    orders = [Order(n, "LAB.K") for n in (1, 2, 3)]
    for order, informed in zip(orders, ("", "nobody", "family")):
        order.take(choice0="repeat", code0="NEG.OTHER", note0='与"临床"不符', informed=informed)
        check("一（四）4: the page asks until it is explained", ("I told the patient" in order.text) == (informed != "family"))
    counted(justified=3, unexplained=2, unsigned=0)
    orders[0].take(informed="patient")
    sheet = html.unescape(node.send("GET", orders[0].path + "/print").text)
    check("一（四）4: one click adds the statement", '与"临床"不符; the patient was told why' in sheet and "I told" not in orders[0].text)
    counted(justified=3, unexplained=1)
    check("the case is listed", [case["person"] for case in node.run("figures", "--list", "unexplained")] == ["D1"])
    check("the consultation is logged", logged_assistance() == ["2"])


def shanxi():
    chart("四（三）")
    order = Order(1, CT)
    check("三（二）1: the page names the reading", "Read again here" in order.text and "name=informed" not in order.text)
    line = order.take(choice0="accept")
    check("三（二）1: the reading is ordered", (line["action"], line["parts"]) == ("keep_parts", [{"item": None, "name": "影像复阅"}]) and "fee" not in line, line)
    order = Order(2, CT, whole_lines=True)
    check("三（二）1: a whole line stays, with a warning", order.take(choice0="accept")["action"] == "keep" and "not to examine" in order.text)
    orders = [Order(n, "LAB.K") for n in (1, 2, 3)]
    for order, title in zip(orders, ("intermediate", "", "")):
        order.take(choice0="repeat", code0="NEG.EMERGENCY", title=title)
        check("二: an emergency is signed afterwards", ("still has to sign" in order.text) == (not title))
    counted(justified=3, unsigned=2, unexplained=0)
    orders[1].take(title="chief", signer="CHIEF2")
    check("二: the record names the signer", "signed by CHIEF2" in orders[1].left["record"])
    counted(unsigned=1)
    (case,) = node.run("figures", "--list", "unsigned")
    node.run("outcome", case["decision"], "repeated", "--title", "junior", "--signer", "D9", codes=(2,))
    node.run("outcome", case["decision"], "repeated", "--title", "chief", "--signer", "CHIEF3", codes=(0,))
    counted(justified=3, unsigned=0)
    signed = node.run("figures", "--list", "signed")
    check("二: the node knows who signed", [case["signer"] for case in signed] == ["D1", "CHIEF2", "CHIEF3"], signed)
    check("the readings are logged", logged_assistance() == ["1", "1"])


{"publish": publish, "hubei": hubei, "shanxi": shanxi}[sys.argv[2]]()
sys.exit(1 if failures else 0)
