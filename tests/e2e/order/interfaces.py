"""Asks for an order by cards and by FHIR, reads a page as a physician sees it, and reads the logged decisions."""
import collections
import csv
import glob
import gzip
import json
import re
import urllib.parse
import urllib.request


def post(net, hospital, path, body):
    url, token = net.system(hospital)
    headers = {"Authorization": "Bearer " + token, "Accept-Language": "zh-CN"}
    return json.load(net.browser.open(urllib.request.Request(url + path, body.encode(), headers), timeout=60))


def ask_cards(net, hospital, patient, lines):
    orders = [{"resource": {"resourceType": "ServiceRequest", "id": f"o{i}", "code": {"text": line}}}
              for i, line in enumerate(lines)]
    identifier = {"system": "urn:oid:2.16.156.10011.1.3", "value": patient.card}
    hook = {"hook": "order-sign", "hookInstance": "1", "extension": {"huren": {"encounter": "outpatient"}},
            "prefetch": {"patient": {"resourceType": "Patient", "id": "p", "identifier": [identifier]}},
            "context": {"patientId": "p", "userId": "Practitioner/D1", "draftOrders": {"entry": orders}}}
    return post(net, hospital, "/cds-services/huren-order-sign", json.dumps(hook))["cards"]


def ask_fhir(net, hospital, patient, line, **more):
    form = urllib.parse.urlencode({"patient.identifier": patient.card, "code": line, "visit-kind": "outpatient", **more})
    return post(net, hospital, "/fhir/DiagnosticReport/_search", form)


def unfolded(order):
    """Return the text that is visible without a click."""
    html = re.sub(r"<details[^>]*>(.*?</summary>).*?</details>", r"\1", order.html, flags=re.S)
    return " ".join(re.sub(r"<[^>]*>", " ", html).split())


def read_export(net, hospital, *tables):
    """Yield the rows of these tables of the hospital's exported logs."""
    net.settle()
    folder = f"{net.work}/tables-{hospital}"
    net.run(hospital, "audit", "export", folder)
    for table in tables:
        for path in glob.glob(f"{folder}/{table}/**/*.csv.gz", recursive=True):
            with gzip.open(path, "rt", encoding="utf-8") as rows:
                yield from csv.DictReader(rows)


def read_decisions(net, hospital):
    """Return the hospital's logged decisions on other hospitals' results, by their place in its log."""
    decisions = collections.defaultdict(dict)
    for row in read_export(net, hospital, "decisions", "offers"):
        decisions[row["log"], row["idx"]].update(row)
    return {place: row for place, row in decisions.items() if row["issuer"] not in ("", hospital)}


def press(order, path, **fields):
    return order.load(order.action.replace("/take", path), urllib.parse.urlencode(order.fields | fields).encode())
