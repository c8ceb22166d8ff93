"""Made-up reports for patient.sh, and its checks of the pages.

usage: whole_patient.py recent|earlier|corrected|own|large|long CARD
       whole_patient.py pages CARD URL TOKEN"""
import datetime
import json
import os
import re
import sys
import urllib.request

part, card = sys.argv[1:3]
NOW = datetime.datetime.fromtimestamp(int(os.environ["HR_BEGUN"]), datetime.timezone(datetime.timedelta(hours=8)))
TESTS = [t.split() for t in (
    "2823-3 钾 mmol/L 3.5-5.3;2951-2 钠 mmol/L 137-147;2075-0 氯 mmol/L 99-110;14682-9 肌酐 umol/L 41-73;"
    "22664-7 尿素 mmol/L 2.6-7.5;14933-6 尿酸 umol/L 155-357;1742-6 丙氨酸氨基转移酶 U/L 7-40;1751-7 白蛋白 g/L 40-55;"
    "6690-2 白细胞计数 10*9/L 3.5-9.5;718-7 血红蛋白 g/L 115-150;777-3 血小板计数 10*9/L 125-350").split(";")]
STATUS = "F"
NORMAL = 4.2, 140, 103, 71, 5.8, 318, 22, 42.6, 6.1, 126, 218


def report(number, hours, service, rows, section="CH"):
    at = f"{NOW - datetime.timedelta(hours=hours):%Y%m%d%H%M%S}"
    sys.stdout.write("\r".join([
        f"MSH|^~\\&|LIS|HOSP|HUREN|HUB|{at}||ORU^R01^ORU_R01|{part}{number}|P|2.5.1||||||UNICODE UTF-8",
        f"PID|1||{card}^^^^NI||王测试||{card[6:14]}|{'M' if int(card[16]) % 2 else 'F'}",
        f"OBR|1|A{part}{number}|{part}{number}|{service}^{service}^L|||{at}|||||||||||||||{at}||{section}|{STATUS}",
        *(f"OBX|{i}|{row}|||{STATUS}" for i, row in enumerate(rows, 1)), ""]))


def panel(number, hours, values):
    report(number, hours, "检验", [f"NM|{c}^{t}^LN||{v}|{u}|{r}|" for (c, t, u, r), v in zip(TESTS, values)])


def fetch(url, body=None, form=False):
    headers = {"Accept-Language": "zh"}
    if body is not None and not form:
        headers |= {"Authorization": "Bearer " + sys.argv[4], "Content-Type": "application/json"}
    data = None if body is None else (body if form else json.dumps(body)).encode()
    with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(urllib.request.Request(url, data, headers)) as r:
        return r.read().decode()


def pages(url):
    def whole(page):
        top, flow = page.split('class="card flow"')
        top = re.sub(r"<[^>]*>", " ", top)  # Attributes hold random tokens, in which any digits can occur.
        assert "1860" in top and "6.9" in top, "critical values are on top"
        assert not re.search(r"\b455\b", top), "a corrected value that is superseded is not on top"
        assert "455 ↑</span>*" in flow, "it has only a mark"
        assert "某院自建指数" in flow and "建议立即转上级医院。" in flow and "ESBL" in flow, "all reports are shown"
        assert "SECRET" not in page and "HIV" not in page, "sensitive results are not"
        lines = [line for line in flow.split("<tr") if "scope=row>肌酐" in line]
        assert sorted(("mg/dL" in line, "<svg" in line) for line in lines) == [(False, True), (True, False)], "two units, two lines"

    def hook(name, **context):
        patient = {"resourceType": "Patient", "id": "p",
                   "identifier": [{"system": "urn:oid:2.16.156.10011.1.3", "value": card}]}
        return json.loads(fetch(f"{url}/cds-services/huren-{name}", {
            "hook": name, "hookInstance": "d1577c69-dfbe-44ad-ba6d-3e05e953b2ea", "prefetch": {"patient": patient},
            "extension": {"huren": {"encounter": "outpatient"}},
            "context": {"userId": "Practitioner/1", "patientId": "p", **context}}))["cards"]

    def launch(**more):
        return fetch(json.loads(fetch(url + "/api/v1/launch", {"patient": "RI:" + card, "encounter": "outpatient", **more}))["url"])

    whole(launch())
    whole(fetch(hook("patient-view")[0]["links"][0]["url"]))
    order = launch(items=["LAB.NA"])
    assert "1860" in order and '/all"' in order, "an order's page names the troponin"
    proof, view, action = re.search(r'name=proof value="?(\w+).*?name=view value=(\w+).*?action="([^"]*/all)"', order).groups()
    whole(fetch(url + action, f"proof={proof}&view={view}", form=True))
    sodium = {"resourceType": "ServiceRequest", "id": "1", "status": "draft", "intent": "order", "subject": {"reference": "Patient/p"},
              "code": {"coding": [{"system": "http://loinc.org", "code": "2951-2"}]}}
    first = hook("order-sign", draftOrders={"resourceType": "Bundle", "type": "collection", "entry": [{"resource": sodium}]})[0]
    assert first["indicator"] == "critical" and "1860" in first["summary"], first


if part == "pages":
    pages(sys.argv[3].rstrip("/"))
elif part == "recent":
    panel(1, 48, (6.9, 139, 105, 236, 18.7, 486, 31, 33.1, 11.2, 104, 247))
    report(2, 11, "心肌标志物", ["NM|89579-7^高敏肌钙蛋白I^LN||1860|ng/L|<16|HH", "NM|X9^某院自建指数^L||7.5|U|1-5|"])
    report(3, 240, "自建", ["NM|X9^某院自建指数^L||6.5|U|1-5|", "NM|X8^某院旧指数^L||2|U|1-5|", "NM|2160-0^肌酐^LN||1.1|mg/dL|0.5-0.9|"])
    report(4, 12, "某院心电检查", ["TX|IMP^诊断意见^L||窦性心律，58 次/分。胸前导联 T 波高尖，V4-V6 导联 ST 段压低 0.1 mV。建议立即转上级医院。|||"], "EC")
    report(5, 30, "免疫", ["ST|Y1^HIV抗体^L||SECRET|||"])
    report(6, 31, "术前八项", ["ST|RPRX^^L||SECRET|||"])  # the sender's code map lets it through
    report(7, 360, "尿培养", ["ST|11475-1^细菌鉴定^LN|1|大肠埃希菌|||", "ST|ESBL^ESBL^L|1|阳性|||", "ST|AMP^氨苄西林^L|1|>=32|ug/mL||R"], "MB")
elif part == "earlier":
    panel(1, 24 * 16, (5.1, 140, 104, 142, 11.4, 405, 28, 38.0, 13.6, 112, 262))
    panel(2, 24 * 93, NORMAL)
elif part == "corrected":
    part, STATUS = "earlier", "C"
    panel(1, 24 * 16, (5.1, 140, 104, 142, 11.4, 455, 28, 38.0, 13.6, 112, 262))
elif part == "own":
    panel(1, 24 * 51, (4.5,))
    report(2, 30, "免疫", ["ST|Y1^HIV抗体^L||SECRET|||"])
elif part == "large":
    for n in range(30):
        report(n, 24 + n, "自建", [f"TX|Z{n}.{k}^某院记录{n}.{k}^L||{'x' * 3000}|||" for k in range(30)])
elif part == "long":
    for n in range(500):
        panel(n, 5 + 4 * n, [7.2 if (n, i) == (499, 0) else round(v * (1 + (n * 7 + i) % 9 / 400), 1) for i, v in enumerate(NORMAL)])
