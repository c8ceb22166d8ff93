# Tier: change
# Goal: pages, cards, FHIR, the API and the command give the same advice, and none preselects a value behind another assay's abnormal one.
#       A second network never makes that advice less safe.
# Method: same_advice.py and split_advice.py ask each of them about seeded and fixed stories.  The other stories state a visit in every way.
import json
import os
import urllib.error
import urllib.request

import pytest

from advice_readers import Asker, encounter
from network import Network
from same_advice import FIXED, SameAdvice
from second_network import in_two_networks
from split_advice import ASSESSED, SPLIT, SplitAdvice
from twins import assert_holds, seeded


@pytest.fixture(scope="module")
def net(work):
    os.environ["HUREN_LOOKUP_TIMEOUT_MS"] = "8000"
    return Network(work, 3, HR_HOSTED="h1")


@pytest.fixture(scope="module")
def asker(net):
    """The physician of a patient with a normal potassium."""
    patient = net.patient()
    net.publish("h1", [patient.row("钾", "4.2", 互认项目代码="LAB.K", 单位="mmol/L", 参考区间="3.5-5.3")])
    return Asker(net, "h2", patient, "outpatient")


def get(net, path):
    url, token = net.system("h2")
    return json.load(net.browser.open(urllib.request.Request(url + path, headers={"Authorization": "Bearer " + token}), timeout=60))


def test_cards_believe_only_the_encounter_of_the_context(asker):
    def recommends(prefetched, key="encounter", **extension):
        return bool(asker.cards(["LAB.K"], {key: prefetched}, **extension).lines)

    number = asker.visit["encounter_id"]
    emergency, failure = encounter(number, "EMER"), dict(resourceType="OperationOutcome", issue=[dict(severity="error", code="timeout")])
    assert not any(recommends(encounter(number, code)) for code in ("EMER", "OBSENC", "IMP", "ACUTE", "NONAC", "SS"))
    assert not recommends(dict(resourceType="Bundle", entry=[dict(resource=encounter("V0", "AMB")), dict(resource=emergency)]), key="visits")

    others = None, failure, encounter("V0", "EMER"), encounter("", "EMER"), encounter(number, "13"), encounter(number, ""), emergency | {"class": "EMER"}
    assert not any(map(recommends, others)) and recommends(encounter(number, "AMB"))
    assert all(recommends(other, encounter="outpatient") for other in others)
    assert recommends(emergency, encounter="outpatient") and not recommends(encounter(number, "AMB"), encounter="emergency")
    assert not recommends(emergency, encounter=None) and not recommends(emergency, encounter="")


def test_an_unstated_visit_gets_no_preselection(net, asker):
    def tasks():
        return {task["kind"] for task in net.run("h2", "todo", codes=(0, 1))}

    answer = net.ask("h2", "lookup", asker.patient, ["LAB.K"], encounter=None)
    assert [(line["offer"], line["cause"]) for line in answer["lines"]] == [("acceptable", "visit_unstated")]
    assert answer["visit_unstated"] and not any(result["preselected"] for result in answer["results"])
    assert "visit_unstated" in tasks()

    bundle = json.dumps(get(net, f"/fhir/DiagnosticReport?patient.identifier={asker.patient.card}&code=LAB.K"))
    assert "visit-kind" in bundle and '"valueBoolean": true' not in bundle
    typed, = net.run("h2", "lookup", "--patient", "RI:" + asker.patient.card, "--item", "LAB.K")
    assert typed["lines"][0]["offer"] == "preselected"

    page = net.order("h2", asker.patient, ["LAB.K"], encounter=None)
    assert not page.preselected() and "未传入就诊类型" in page.text
    assert page.accept().sign()["lines"][0]["action"] == "drop"


def test_the_standards_announce_the_visit(net):
    assert {service["prefetch"]["encounter"] for service in get(net, "/cds-services")["services"]} == {"Encounter/{{context.encounterId}}"}
    parameters = {one["name"] for resource in get(net, "/fhir/metadata")["rest"][0]["resource"] for one in resource.get("searchParam", ())}
    assert {"visit-kind", "patient-name"} <= parameters


def test_a_search_refuses_an_unknown_kind_of_visit(net, asker):
    with pytest.raises(urllib.error.HTTPError) as refusal:
        get(net, f"/fhir/DiagnosticReport?patient.identifier={asker.patient.card}&code=LAB.K&visit-kind=EMER")
    assert refusal.value.code == 422 and "visit-kind 只能是 outpatient" in refusal.value.read().decode()


def test_orders_gives_each_outcome_as_data(net):
    patient = net.patient()
    rows = [patient.row(name, value, 互认项目代码=code, 单位="mmol/L", 参考区间=interval)
            for name, value, code, interval in (("钾", "4.2", "LAB.K", "3.5-5.3"), ("钠", "140", "LAB.NA", "137-147"))]
    net.publish("h1", rows)

    page = net.order("h2", patient, ["钾", "钠"])
    assert len(page.preselected()) == 2 and page.sign()["recognized"] == page.sign()["repeated"] == []

    signed = page.confirm(choice1="repeat", code1="NEG.RAPID_CHANGE", note1="腹泻两天", informed="patient").sign()
    (accepted,), (repeated,) = signed["recognized"], signed["repeated"]
    for outcome, item in (accepted, "LAB.K"), (repeated, "LAB.NA"):
        assert (outcome["item"], outcome["issuer"], outcome["report_id"]) == (item, "h1", rows[0]["报告单号"])
        assert outcome["examined_at"] == rows[0]["采样时间"].replace(" ", "T") + ":00+08:00"
    assert (repeated["code"], repeated["note"]) == ("NEG.RAPID_CHANGE", "腹泻两天") and "code" not in accepted

    signed = page.confirm(choice0="repeat", code0="NEG.RAPID_CHANGE", choice1="accept", informed="patient").sign()
    assert [[outcome["item"] for outcome in signed[name]] for name in ("recognized", "repeated")] == [["LAB.NA"], ["LAB.K"]]


def test_an_advised_repeat_has_the_logged_code(net):
    patient = net.patient()
    net.publish("h1", [patient.row("钾", "6.9", 互认项目代码="LAB.K", 单位="mmol/L", 参考区间="3.5-5.3")])

    page = net.order("h2", patient, ["钾"])
    repeated, = page.confirm(choice0="repeat", code0="critical", informed="patient").sign()["repeated"]
    assert repeated["code"] == "NEG.OTHER"


def test_the_law(net):
    token = net.run("h1", "token", "new", "--member", "h4", "--role", "doctor", "--name", "T1", "--patients", "20000")[0]["token"]
    law = SameAdvice(clinic=token)
    assert_holds(net, law, FIXED | seeded(law, 24))


def test_the_law_of_a_second_network(folder):
    os.environ["HUREN_LOOKUP_TIMEOUT_MS"] = "8000"
    law = SplitAdvice()
    assert_holds(in_two_networks(folder, ASSESSED), law, SPLIT | seeded(law, 20, "split"))
