"""The checks of caveats.sh.  usage: caveats.py HUREN HOME CARD"""
import html
import http.cookiejar
import json
import os
import re
import subprocess
import sys
import urllib.parse
import urllib.request

huren, home, card = sys.argv[1:]
FACTS = {"LAB.NA": "140 mmol/L → 129", "LAB.CL": "A NEWER RESULT exists: 118", "LAB.K": "CRITICAL VALUE: 7.3",
         "LAB.CA": "建议复查", "LAB.MG": "item is 7 days", "LAB.TC": "DISPUTED by", "LAB.UREA": "may hold a critical value"}
ITEMS = [*FACTS, "LAB.GLU"]
TEXTS = [*FACTS.values(), "NOT A FINAL RESULT", "SILENT: Hospital 2"]
SYSTEM = "urn:oid:2.16.156.10011.1.3"
browser = urllib.request.build_opener(urllib.request.ProxyHandler({}), urllib.request.HTTPCookieProcessor(http.cookiejar.CookieJar()))


def run(*words):
    return subprocess.run([huren, "--home", home, *words], capture_output=True, text=True, env=dict(os.environ, LC_ALL="C.UTF-8")).stdout


def fetch(address, body=None, kind="application/json"):
    headers = {"Accept-Language": "en"} | ({"Authorization": "Bearer " + token, "Content-Type": kind} if body else {})
    with browser.open(urllib.request.Request(address, body and body.encode(), headers), timeout=60) as answer:
        return answer.url, answer.read().decode()


def plain(text):
    """JSON with Markdown inside, without the escapes of either."""
    return re.sub(r"\\+", "", json.dumps(json.loads(text), ensure_ascii=False))


def results_of(text):
    """The results of any form, read as the manual describes, without what differs between two look-ups."""
    whole = json.loads(text)
    rows = [report | row | whole["verdicts"][row["verdict"]] | {"caveats": [whole["row_caveats"][i] for i in row["caveats"]]}
            for report in whole.get("reports", []) for row in report["rows"]]
    return [{name: value for name, value in r.items() if name not in ("rows", "rank", "verdict", "decided", "cosigned", "recalled", "decided_before", "age_days", "obligations")}
            | {"decisions": [(d["pack"], d["verdict"], d["checks"], r["obligations"]) for d in r["decisions"] if not r.get("older")],
               "caveats": [(c["kind"], c["severity"], c["text"]) for c in r["caveats"]]}
            for r in whole["results"] + sorted(rows, key=lambda row: row["rank"])]


url = json.loads(run("--json", "status"))["listen"]["http"]
token = run("token", "new", "--role", "integration").strip()
order = ["lookup", "--patient", "RI:" + card, *(word for item in ITEMS for word in ("--item", item))]
question = {"patient": "RI:" + card, "items": ITEMS, "encounter": "outpatient"}
hook = {"hook": "order-sign", "hookInstance": "1", "prefetch": {"patient": {"resourceType": "Patient", "id": "p", "identifier": [{"system": SYSTEM, "value": card}]}},
        "extension": {"huren": {"encounter": "outpatient"}},
        "context": {"patientId": "p", "userId": "Practitioner/d", "draftOrders": {"entry": [
            {"resource": {"resourceType": "ServiceRequest", "id": item, "code": {"text": item}}} for item in ITEMS]}}}
search = urllib.parse.urlencode({"patient.identifier": f"{SYSTEM}|{card}", "code": ",".join(ITEMS), "visit-kind": "outpatient"})
page_url, page = fetch(json.loads(fetch(url + "/api/v1/launch", json.dumps(question))[1])["url"])
answer = run("--json", *order)
shown = {"table": run(*order), "text": run(*order, "--full"), "JSON": plain(answer), "compact": plain(run("--json", *order, "--compact")),
         "page": html.unescape(page), "sheet": html.unescape(fetch(page_url + "/print")[1]),
         "cards": plain(fetch(url + "/cds-services/huren-order-sign", json.dumps(hook))[1]),
         "FHIR": plain(fetch(url + "/fhir/DiagnosticReport/_search", search, "application/x-www-form-urlencoded")[1])}
# Pages and cards show a newer value in place of a sentence about it, and a page has a banner and a tag for two more facts.
PAGE = {FACTS["LAB.CL"]: ">118", FACTS["LAB.K"]: "7.3 mmol/L", FACTS["LAB.MG"]: ">too old"}
OWN_WORDS = {"page": PAGE, "sheet": PAGE, "cards": {FACTS["LAB.CL"]: "** 118"}}
faults = [f"{name} lacks: {text}" for name, all_of_it in shown.items() for text in TEXTS if OWN_WORDS.get(name, {}).get(text, text) not in all_of_it]
full = results_of(answer)
current = [r for r in full if not r.get("older")]
for form in (["--compact"], ["--by-report", "--history"], ["--by-report"]):
    got = results_of(run("--json", *order, *form))
    expected = current if form == ["--by-report"] else full
    if got != expected or current == full:
        faults.append(f"{form} differs from the full answer: {got} {expected}")
ticked = [r["item"] for r in json.loads(answer)["results"] if r["preselected"]]
if ticked != ["LAB.GLU"] or shown["cards"].count('"isRecommended": true') != 1:
    faults.append(f"only the glucose is to be recommended: {ticked}")
sys.exit("\n".join(faults) or 0)
