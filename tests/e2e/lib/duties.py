"""The checks of duties.sh.  usage: duties.py ALLIANCE publish|restored|offline|REGION"""
import base64
import gzip
import html
import io
import json
import os
import pathlib
import re
import subprocess
import sys
import urllib.parse
import urllib.request
import zipfile

from http_node import Node, check, failures, wait_for
from messages import BEGUN, card
from order_data import LIVER, Report, message, normal
from session import Session

A = pathlib.Path(sys.argv[1])
node = Node(str(A / ("h1" if sys.argv[2] == "publish" else "h2")))
token = node.token("integration")["token"]
office, proof = node.sign_in(node.token("affairs", "--name", "A1", "--bound")["token"])
MONTH = f"{BEGUN:%Y-%m}"
CT = "CT.CHEST.PLAIN"
PDF = b"%PDF-1.4\n" + bytes(range(256)) + b"\n%%EOF\n"


def call(name, body):
    reply = node.send("POST", "/api/v1/" + name, body, token)
    assert reply.status == 200, reply
    return json.loads(reply.text)


class Order:
    def __init__(self, patient, item, link=None, **more):
        self.link = link or call("launch", {"patient": "RI:" + card(patient), "items": [item], "person": "D1", "encounter": "outpatient", **more})
        self.path = node.send("GET", self.link["url"].removeprefix(node.url)).headers["Location"]
        self.text = node.send("GET", self.path).text

    def post(self, action, **fields):
        hidden = {name: html.unescape(value.strip('"')) for name, value in re.findall(r'type=hidden name=(\w+) value=("[^"]*"|\w+)', self.text)}
        self.path = node.send("POST", self.path.split("/lookup/")[0] + action, urllib.parse.urlencode(hidden | fields)).headers["Location"]
        self.text = node.send("GET", self.path).text

    def take(self, **fields):
        self.post("/take", **fields)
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
    reports += [message(n, Report("h1", f"CT{n}", 6, {}), ["TX|IMP^诊断意见^L||未见异常。|||"], "胸部CT平扫", "CT") for n in (1, 2, 3, 4, 5)]
    reports += [message(n, Report("h1", f"P{n}", 6, {}), ["TX|IMP^诊断意见^L||慢性炎。|||"], "HE切片", "SP") for n in (1, 2)]
    reports.append(message(5, Report("h1", "U5", 6, {}), ["TX|IMP^诊断意见^L||脂肪肝。|||"], "腹部超声", "US"))
    reports += [message(n, Report("h1", f"L{n}", 5, normal(LIVER, ALT=alt))) for n, alt in ((6, 20), (7, 60))]
    reports.append(message(10, Report("h1", "K10", 2, {"LAB.K": 2.1})))
    reports.append(message(8, Report("h1", "L8", 5, normal(LIVER[1:])), ["NM|1742-6^ALT^LN||20||见附页|"]))
    reports.append(message(4, Report("h1", "K4", 5, {"LAB.K": 4.2, "LAB.NA": 141}),
                           ["NM|X9^某院自建指数^L||3|U|1-5|", f"ED|FILE||^application^pdf^Base64^{base64.b64encode(PDF).decode()}|||"]))
    (A / "reports.hl7").write_text("".join(text for _, text in reports), newline="")
    (A / "h1/codemap.csv").write_text(f"sender,system,local_code,item\n*,L,胸部CT平扫,{CT}\n*,L,HE切片,PATH.HE\n*,L,腹部超声,US.ABD\n")
    scanner = "{modality: CT, model: Revolution CT, detector_rows: 256, images: yes, images_days: 1095, protocol_complete: yes, reviewed: yes}"
    config = A / "h1/config.yaml"
    config.write_text(config.read_text().replace("\nnetworks:", f"\nimaging: [{scanner}]\nnetworks:"))
    node.run("import", str(A / "reports.hl7"))


def download(url):
    return zipfile.ZipFile(io.BytesIO(urllib.request.build_opener(urllib.request.ProxyHandler({})).open(url).read()))


def chart(clause):
    order = Order(4, "LAB.K", encounter="inpatient", encounter_id="ZY77")
    order.take(choice0="accept")
    url = node.url + re.search(r'href="([^"]*chart.zip)', order.text)[1]
    archive = download(url)
    sheet, report = (archive.read(name).decode() for name in ("sheet.html", "report-1.html"))
    for text in "王测试", "Hospital 1", "4.2", "141", "某院自建指数":
        check(f"{clause}: the whole report is kept", text in report, text)
    check(f"{clause}: its file is kept", archive.read("report-1-1.pdf") == PDF)
    check(f"{clause}: the sheet is kept, without the session", "K4" in sheet and order.path.split("/")[2] not in sheet)
    check("the sheet names the stay", "visit ZY77" in sheet)
    Node(str(A / "h1")).run("optout", "out", "--patient", "RI:" + card(4), codes=(0,))
    archive = download(url)
    listed = archive.read("accepted.html").decode()
    check("a download without the report says so", "report-1.html" not in archive.namelist() and "K4" in listed and "opted out" in listed, listed)


def offline():
    """For attachments_offline.sh: the report has arrived by USB drive, but its file has not."""
    order = Order(4, "LAB.K", encounter="inpatient")
    order.take(choice0="accept")
    for files in "requested", "saved":
        reply = node.send("GET", order.path + "/chart.zip")
        wanted = "Request its attachments by USB drive" if files == "requested" else "report-1-1.pdf"
        check(f"the chart's files are {files}", wanted in reply.text, reply)
        node.run("lookup", "--patient", "RI:" + card(4), "--all", "--attachments", str(A), codes=(0, 2))
        for home in "h2", "h1", "h2":
            subprocess.run([os.environ["HUREN"], "--home", A / home, "bundle", "exchange", A / "stick"], capture_output=True, check=True)


def order_card(patient, item):
    person = {"resourceType": "Patient", "id": "p", "identifier": [{"system": "urn:oid:2.16.156.10011.1.3", "value": card(patient)}]}
    orders = {"entry": [{"resource": {"resourceType": "ServiceRequest", "id": "1", "code": {"text": item}}}]}
    hook = {"hook": "order-sign", "hookInstance": "1", "prefetch": {"patient": person}, "extension": {"huren": {"encounter": "outpatient"}},
            "context": {"patientId": "p", "userId": "Practitioner/D1", "draftOrders": orders}}
    return json.loads(node.send("POST", "/cds-services/huren-order-sign", hook, token).text)["cards"][0]


def monthly_form(unexplained, unsigned):
    """The command, the table of reasons, the form and their lists of cases agree.  Returns the last list's address and text."""
    counted(unexplained=unexplained, unsigned=unsigned)
    row, cases = node.run("audit", "report", "--month", MONTH)[0], None
    check("the form has the counts", (row["unexplained"], row["unsigned"]) == (unexplained, unsigned), row)
    node.run("audit", "report", "--month", MONTH, "--html", str(A / "form.html"))
    for words, count in ("epeats not explained", unexplained), ("epeats not signed", unsigned):
        check(f"the printed form: {words}", (words in (A / "form.html").read_text()) == (count > 0))
        for page in f"by/{MONTH}/reason", f"form/{MONTH}":
            links = re.findall(words + r'(?: to the patient)?<td class=r><a class=n href="(.*?)">(\d+)', node.send("GET", f"/affairs/{page}", Cookie=office).text)
            check(f"the page {page}: {words}", [int(n) for _, n in links] == [count] * (count > 0), links)
            for path, _ in links:
                cases = path, node.send("GET", path, Cookie=office).text
                check("the number opens its cases", f"<span id=total>{count}<" in cases[1])
    return cases


def explanations(clause, item, unsigned=0, **reason):
    orders = [Order(n, item) for n in (1, 2, 3)]
    for order, informed in zip(orders, ("", "nobody", "family")):
        check(f"{clause}: the page asks, and fills nothing in", "selected" not in re.search("<select name=informed>.*?</select>", order.text)[0])
        check("only Shanxi asks for a signature", ("name=signer" in order.text) == (unsigned > 0))
        order.take(choice0="repeat", informed=informed, **reason)
        check(f"{clause}: the page asks until it is explained", ("I told the patient" in order.text) == (informed != "family"))
    counted(justified=3, unexplained=2)
    orders[0].take(informed="patient")
    sheet = html.unescape(node.send("GET", orders[0].path + "/print").text)
    check(f"{clause}: one click adds the statement", reason.get("note0", "") + "; the patient was told why" in sheet and "I told" not in orders[0].text)
    check(f"{clause}: the reason is in words", "NEG." not in sheet)
    monthly_form(1, unsigned)
    check("the case is listed", [case["person"] for case in node.run("figures", "--list", "unexplained")] == ["D1"])
    return orders[0].left["record"]


def recognition(clause, *facts):
    order = Order(4, "LAB.K")
    check(f"{clause}: one click recognizes", "value=accept checked" in order.text and order.take(choice0="accept")["action"] == "drop")
    check(f"{clause}: the chart gets the facts", all(fact in order.left["record"] for fact in facts), order.left)
    check("an outpatient has no further duty", "Download for the chart" not in order.text and "tell warning" not in order.text)


def wording():
    for name, item in ("糖化", "LAB.HBA1C"), ("生化", "LAB.ALT"), ("B超", "which part of the body"):
        check(f"{name} is understood", item in json.dumps(call("lookup", {"patient": "RI:" + card(9), "items": [name]})))
    order = Order(10, "B超")
    check("the page asks which examination is meant", "Which examination is meant?" in order.text)
    order.post("/again", meant0="US.ABD")
    check("the choice brings the critical value", ">Critical value<" in order.text and "are not shown" not in order.text)
    order = Order(5, "B超")
    check("B超 gets a choice", '"US.ABD"' in order.text and "has a report: Abdominal" in order.text and "class=tell>" not in order.text and CT not in order.text)
    order.post("/again", meant0="US.ABD")
    line = order.take(choice0="accept")
    check("the HIS finds its own line again", (line["given"], line["action"], len(order.left["lines"])) == ("B超", "drop", 1), order.left)
    for patient, words in (6, "All within the reference interval"), (7, "Others within the reference interval"), (8, "Rated values within the reference interval"):
        summaries = re.findall('<summary><span class="s v">(.*?)<', Order(patient, "肝功能").text)
        check(f"the summary is {words}", summaries == [words], summaries)


def typed_order():
    physician = Session.of_new_token(node, "doctor", "--name", "D2")
    cookie, secret = physician.cookie, physician.proof
    path = ""
    for action in "/lookup", "/again", "/take":
        fields = {"proof": secret, "view": path.split("/")[-1], "meant1": "US.ABD", "choice0": "accept", "choice1": "accept"}
        if action == "/lookup":
            fields |= {"type": "RI", "number": card(5), "items": "胸部CT 彩超", "encounter": "inpatient"}
        path = node.send("POST", action, urllib.parse.urlencode(fields), Cookie=cookie).headers["Location"]
    page = node.send("GET", path, Cookie=cookie).text
    check("一（四）4: the chart gets its download without a HIS too", "Download for the chart" in page and "2 no longer ordered" in page)


def corrected_sheets():
    """The laboratory corrects a value between the confirmation and the print, with and without a HIS."""
    order = Order(6, "LAB.ALT")
    order.take(choice0="accept")
    physician = Session.of_new_token(node, "doctor", "--name", "D3")
    cookie, secret = physician.cookie, physician.proof
    path = ""
    for action in "/lookup", "/take":
        form = f"proof={secret}&view={path.split('/')[-1]}&type=RI&number={card(6)}&items=LAB.ALT&encounter=outpatient&choice0=accept"
        path = node.send("POST", action, form, Cookie=cookie).headers["Location"]

    def sheets():
        return [node.send("GET", page + "/print", Cookie=cookie).text for page in (order.path, path)]

    check("the sheets accept the value", all("<td>Accepted" in sheet for sheet in sheets()))
    correction = message(6, Report("h1", "L6", 5, normal(LIVER, ALT=345)), version=1)[1]
    (A / "correction.hl7").write_text(correction.replace("|F\r", "|C\r"), newline="")
    Node(str(A / "h1")).run("import", str(A / "correction.hl7"), codes=(0,))
    wait_for("the recall arrives", lambda: '"345 ' in json.dumps(node.run("recall", "list")))
    for sheet in sheets():
        check("the sheet gives the correction instead", "<td>Accepted" not in sheet and "345 U/L" in sheet, sheet)


def hubei():
    wording()
    typed_order()
    recognition("一（四）4", "Hospital 1", "4.2")
    chart("一（四）4")
    for patient, fields in (1, {"assisted0": 1}), (2, {}):
        order = Order(patient, CT)
        check("三（三）2: the page offers a consultation", "name=assisted0>" in order.text)
        line = order.take(choice0="accept", **fields)
        check("三（三）2: only a consultation allows the fee", line["action"] == "drop" and line["fee"]["applies"] == bool(fields), line)
    check("a card removes the CT", order_card(3, CT)["suggestions"][0]["actions"][0]["type"] == "delete")
    explanations("一（四）4", "LAB.K", code0="NEG.OTHER", note0='与"临床"不符')
    check("the consultation is logged", logged_assistance() == ["2"])
    corrected_sheets()
    order = Order(1, "LAB.NA", order_card(1, "LAB.NA")["links"][0])
    order.post("/take", choice0="accept")
    check("a page that a card opened has its download", "report-1.html" in download(node.url + order.path + "/chart.zip").namelist())


def rereading():
    order = Order(4, CT)
    check("三（二）1: the page names the reading", "Read again here" in order.text)
    line = order.take(choice0="accept")
    check("三（二）1: the reading is ordered", (line["action"], line["parts"]) == ("keep_parts", [{"item": None, "name": "影像复阅"}]) and "fee" not in line, line)
    (report,) = line["reports"]
    check("三（二）1: the line names the report", report["report_id"] == "CT4" and "Hospital 1" in report["text"] and report["text"] in order.text, line)
    offered = order_card(5, CT)
    (action,) = offered["suggestions"][0]["actions"]
    check("三（二）1: so does a card", "CT5" in action["resource"]["note"][-1]["text"], action)
    check("三（二）1: a card orders it too", action["type"] == "update" and action["resource"]["code"] == {"text": "影像复阅"}, action)
    node.send("POST", "/cds-services/huren-order-sign/feedback", {"feedback": [{"card": offered["uuid"], "outcome": "accepted"}]}, token)
    return order.left["record"]


def shanxi():
    rereading()
    recognition("二、四（三）", "Hospital 1", "4.2")
    chart("四（三）")
    order = Order(2, CT, whole_lines=True)
    check("Shanxi asks for no explanation", "name=informed" not in order.text)
    check("三（二）1: a whole line stays, with a warning", order.take(choice0="accept")["action"] == "keep" and "not to examine" in order.text)
    check("三（二）2: a card names the choice", "slides read again" in order_card(1, "PATH.HE")["detail"])
    for patient, fields, wanted in (1, {"assisted0": 1, "same_specimen0": 1}, ("keep_parts", [{"item": None, "name": "病理复阅"}])), (2, {"same_specimen0": 1}, ("drop", [])):
        order = Order(patient, "PATH.HE")
        check("三（二）2: the page offers to read slides again", "name=assisted0> Read the slides" in order.text)
        line = order.take(choice0="accept", **fields)
        check("三（二）2: the physician decides", (line["action"], line["parts"]) == wanted, line)
    orders = [Order(n, "LAB.K") for n in (1, 2, 3)]
    for order, title in zip(orders, ("intermediate", "", "")):
        order.take(choice0="repeat", code0="NEG.EMERGENCY", title=title)
        check("二: an emergency is signed afterwards", ("still has to sign" in order.text) == (not title))
    monthly_form(0, 2)
    orders[1].take(title="chief", signer="CHIEF2")
    check("二: the record names the signer", "signed by CHIEF2" in orders[1].left["record"])
    counted(unsigned=1)


def restored():
    """Shanxi's repeats are now in the node's previous exchange log."""
    (case,) = node.run("figures", "--list", "unsigned")
    node.run("outcome", case["decision"], "repeated", "--title", "junior", "--signer", "D9", codes=(2,))
    node.run("outcome", case["decision"], "repeated", "--title", "chief", "--signer", "CHIEF3", codes=(0,))
    counted(justified=3, unsigned=0)
    signed = node.run("figures", "--list", "signed")
    check("二: the node knows who signed", [case["signer"] for case in signed] == ["D1", "CHIEF2", "CHIEF3"], signed)
    check("the readings are logged", logged_assistance() == ["1"] * 4)


def chuanyu():
    recognition("四（一）")
    explanations("四（四）", "LAB.K", code0="CLINICAL", note0="病情变化")


def hunan():
    recognition("三（二）")
    explanations("二（三）", "LAB.K", code0="NEG.EMERGENCY")


def taiyuan():
    """Shanxi's duties apply beside the city's."""
    decisions = call("lookup", {"patient": "RI:" + card(4), "items": [CT]})["results"][0]["decisions"]
    check("the city's rules lead", [d["pack"] for d in decisions] == ["taiyuan-2024", "shanxi-2021"])
    record = rereading()
    check("三（二）: the chart gets institution, date and number", re.search(r"\d{4}-\d\d-\d\d", record) and "Hospital 1" in record and "CT4" in record, record)
    order = Order(4, CT, encounter="inpatient")
    order.take(choice0="accept")
    check("三（二）: an inpatient's chart gets the report", "report-1.html" in node.send("GET", re.search(r'href="([^"]*chart.zip)', order.text)[1]).text)
    check("三（二）: the chart gets the basis of a repeat", "车祸" in explanations("三（二）", CT, 3, code0="NEG.EMERGENCY", note0="车祸"))
    path, page = monthly_form(1, 3)
    first, second, third = re.findall(r'name=decision value="(.*?)"', page)

    def sign(*marked):
        form = urllib.parse.urlencode({"proof": proof, "decision": marked, "title": "chief", "signer": "CHIEF4"}, doseq=True)
        return node.send("POST", path, form, Cookie=office)

    check("Shanxi 二: medical affairs records a later signature", (reply := sign(first, second)).status == 200, reply)
    monthly_form(1, 1)
    signed = node.run("figures", "--list", "signed")
    check("the repeat stays the physician's", [(case["person"], case["signer"]) for case in signed] == [("D1", "CHIEF4")] * 2, signed)
    check("the readings are logged", logged_assistance() == ["1"] * 3)
    node.run("outcome", third.split("/exch/")[1], "recognized", codes=(0,))
    check("a signature never replaces a recognition", "has no repeat" in sign(third).text and sign().status == 400)


globals()[sys.argv[2]]()
sys.exit(1 if failures else 0)
