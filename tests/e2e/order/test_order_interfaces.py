# Tier: change
# Goal: the table and FHIR mark a value as the page does, and neither the table nor the API preselects one that an unmapped result may follow.
# Method: it asks each of them about the same patients.
import json
import os
import subprocess
import urllib.parse
import urllib.request

import pytest

from harness import WORK
from network import Network
from one_story import objects


@pytest.fixture(scope="module")
def net():
    os.environ["HUREN_LOOKUP_TIMEOUT_MS"] = "8000"
    net = Network(WORK)
    net.map_exact_names("h1")
    return net


def table(net, patient):
    command = [os.environ["HUREN"], "--home", net.home("h2"), "lookup", "--patient", "RI:" + patient.card, "--item", "钾", "--compact"]
    return subprocess.run(command, capture_output=True, text=True).stdout


def interpretations(net, patient):
    url, token = net.system("h2")
    form = urllib.parse.urlencode({"patient.identifier": patient.card, "code": "钾"}).encode()
    request = urllib.request.Request(url + "/fhir/DiagnosticReport/_search", form, {"Authorization": "Bearer " + token})
    return [meaning["text"] for one in objects(json.load(net.browser.open(request, timeout=60))) for meaning in one.get("interpretation", [])]


def potassium(patient, value, days, name="钾", interval="3.5-5.3"):
    return patient.row(name, value, days, 单位="mmol/L", 参考范围=interval)


def preselected_by(net, patient):
    answers = {"page": net.order("h2", patient, ["钾"]).preselected(), "table": "[x] 钾" in table(net, patient)}
    for name, critical in ("plain", False), ("critical", True):
        answers[name] = net.ask("h2", "lookup", patient, ["钾"], critical=critical)["lines"][0]["offer"] == "preselected"
    return {name for name, preselected in answers.items() if preselected}


def test_every_interface_flags_a_value(net):
    high, low = net.patient(), net.patient()
    net.publish("h1", [potassium(high, "5.9", 1, interval=""), potassium(low, "3.1", 1, interval="")], codes=(0, 1))

    for patient, arrow, code in (high, "↑", "H"), (low, "↓", "L"):
        page = net.order("h2", patient, ["钾"]).text
        assert arrow in page, page
        assert arrow in table(net, patient), table(net, patient)
        assert interpretations(net, patient) == [code], interpretations(net, patient)


def test_every_interface_agrees_on_the_preselection(net):
    followed, preceded, beside_another = (net.patient() for _ in range(3))
    net.publish("h1", [potassium(followed, "4.1", 2), potassium(followed, "6.9", 1, "钾(血气法)"),
                       potassium(preceded, "4.1", 1), potassium(preceded, "4.4", 2, "钾(血气法)"),
                       potassium(beside_another, "4.1", 2), potassium(beside_another, "0.4", 1, "某院自建指数", "0-1")], codes=(0, 1))

    # Only the page and `critical` read the names of unmapped results, so only they can rule one out.
    for patient, expected in (followed, set()), (preceded, {"page", "table", "plain", "critical"}), (beside_another, {"page", "critical"}):
        assert preselected_by(net, patient) == expected, (patient.serial, preselected_by(net, patient), table(net, patient))
