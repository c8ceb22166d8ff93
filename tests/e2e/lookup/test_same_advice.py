# Tier: change
# Goal: pages, cards, FHIR, the API and the command give the same advice, and none preselects a value behind another assay's abnormal one.
#       A second network never makes that advice less safe.
# Method: same_advice.py and split_advice.py ask each of them about seeded and fixed stories.  The other stories state a visit in every way.
import json
import os
import re
import urllib.error
import urllib.parse
import urllib.request

import pytest

from advice_readers import Asker, encounter
from network import Network
from nodes import until
from same_advice import FIXED, SameAdvice
from second_network import in_two_networks
from split_advice import ASSESSED, SPLIT, SplitAdvice
from twins import assert_holds, sampled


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


def get(net, path, language="zh"):
    url, token = net.system("h2")
    return json.load(net.browser.open(urllib.request.Request(url + path, headers={"Authorization": "Bearer " + token, "Accept-Language": language}), timeout=60))


def tasks(net):
    return {task["kind"] for task in net.run("h2", "todo", codes=(0, 1))}


def test_a_stated_visit_and_a_list_of_reports_raise_no_task(net, asker):
    """This story comes first, because the task of a later one stays for a day."""
    for lines, kind in (["LAB.K"], "outpatient"), ([], None):
        assert not net.ask("h2", "lookup", asker.patient, lines, encounter=kind).get("visit_unstated")
    assert "visit_unstated" not in tasks(net)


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


def test_cards_know_a_department_by_the_encounters_service(asker):
    visit = encounter(asker.visit["encounter_id"], "AMB")
    assert asker.cards(["LAB.K"], dict(encounter=visit | dict(serviceType=dict(text="心内科")))).lines
    for service in dict(text="产科"), dict(coding=[dict(code="217", display="Medical Oncology")]):
        advice = asker.cards(["LAB.K"], dict(encounter=visit | dict(serviceType=service)))
        assert advice.offered and not advice.lines and "本科室病情变化快" in advice.text


def test_a_search_says_why_nothing_is_preselected(net, asker):
    for query, words in ("code=LAB.K&department=19", "Values change fast"), ("code=" + urllib.parse.quote("钾(复查)"), "Ordered as a recheck"):
        bundle = json.dumps(get(net, f"/fhir/DiagnosticReport?patient.identifier={asker.patient.card}&visit-kind=outpatient&{query}", "en"))
        assert words in bundle and '"valueBoolean": true' not in bundle


def test_an_unstated_visit_gets_no_preselection(net, asker):
    answer = net.ask("h2", "lookup", asker.patient, ["LAB.K"], encounter=None)
    assert [(line["offer"], line["cause"]) for line in answer["lines"]] == [("acceptable", "visit_unstated")]
    assert answer["visit_unstated"] and not any(result["preselected"] for result in answer["results"])
    assert "visit_unstated" in tasks(net)

    bundle = json.dumps(get(net, f"/fhir/DiagnosticReport?patient.identifier={asker.patient.card}&code=LAB.K"))
    assert "visit-kind" in bundle and '"valueBoolean": true' not in bundle
    typed, = net.run("h2", "lookup", "--patient", "RI:" + asker.patient.card, "--item", "LAB.K")
    assert typed["lines"][0]["offer"] == "preselected"

    page = net.order("h2", asker.patient, ["LAB.K"], encounter=None)
    assert not page.preselected() and "未传入就诊类型" in page.text
    assert page.accept().sign()["lines"][0]["action"] == "drop"


def test_a_value_corrected_after_its_use_ends_every_preselection(net):
    patient, potassium = net.patient(), dict(互认项目代码="LAB.K", 单位="mmol/L", 参考区间="3.5-5.3")
    net.publish("h1", [patient.row("钾", "4.2", **potassium)])
    net.order("h2", patient, ["LAB.K"], encounter_id="earlier").accept().sign()
    net.publish("h1", [patient.row("钾", "2.4", 状态="已更正", **potassium), patient.row("钾", "3.9", days=0.1, **potassium)])

    asker = Asker(net, "h2", patient, "outpatient")
    until("the notice has arrived", lambda: "→ 2.4" in asker.page(["LAB.K"]).text)
    for interface, advice in asker.everywhere(["LAB.K"], {}).items():
        assert not advice.lines and not advice.tests, interface


def test_neither_page_nor_card_discloses_a_corrected_pregnancy(net):
    patient = net.patient()
    hcg = dict(互认项目代码="LAB.HCG", 单位="mIU/mL")
    net.publish("h1", [patient.row("HCG", "56000", **hcg), patient.row("钠", "140", days=2, 互认项目代码="LAB.NA", 单位="mmol/L")])
    net.order("h2", patient, ["LAB.HCG"], person="D7", department_name="产科", encounter_id="V7").accept().sign()
    net.publish("h1", [patient.row("HCG", "5600", 状态="已更正", **hcg)])

    def told(lines, person, department):
        asker = Asker(net, "h2", patient, "outpatient")
        asker.visit["person"] = person
        page = net.order("h2", patient, lines, **asker.visit, department_name=department)
        return page, asker.cards(lines, {}, encounter="outpatient", department_name=department).text

    until("the notice has arrived", lambda: "56000" in told(["钠"], "D8", "产科")[0].text)
    page, cards = told(["钠"], "D8", "皮肤科")
    for shown in page.html, cards:
        assert "本院用过的一份报告" in shown and not re.search("5600 |56000 |绒毛", shown)
    assert "name=decision" not in page.html, "nobody can mark as read what she has not seen"
    assert "56000" in page.load(page.action.replace("/take", "/all"), urllib.parse.urlencode(page.fields).encode()).text

    for page, cards in told(["钠"], "D7", "皮肤科"), told(["LAB.HCG"], "D8", "皮肤科"):
        assert "56000" in page.text and "56000" in cards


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


def glucose(patient, name, value, days=1, item="LAB.GLU", **columns):
    return patient.row(name, value, days, 互认项目代码=item, 单位="mmol/L", 参考区间="3.9-7.8", **columns)


# A result's name and time point, and whether it may be of a fasting patient.
GLUCOSES = [("葡萄糖", "", True), ("葡萄糖", "0h", True), ("葡萄糖", "空腹", True), ("空腹/随机血糖", "", True), ("葡萄糖", "2h", False), ("葡萄糖", "120 min", False),
            ("葡萄糖", "半小时", False), ("空腹血糖", "餐后", False), ("非空腹血糖", "", False), ("Random glucose", "", False), ("葡萄糖(30分钟)", "", False)]


def test_a_name_or_time_point_says_that_the_patient_had_eaten(net):
    patients = [net.patient() for _ in GLUCOSES]
    net.publish("h1", [glucose(patient, name, "5.9", 时间点=moment) for patient, (name, moment, _) in zip(patients, GLUCOSES)])
    for patient, (name, moment, may_fast) in zip(patients, GLUCOSES):
        page = net.order("h2", patient, ["空腹血糖"], encounter="outpatient")
        assert bool(page.accepts) == may_fast and "5.9" in page.text, (name, moment)
        assert may_fast or (name in page.text and moment in page.text and "采样时点不同" in page.text), page.text


def test_a_specimen_or_a_bare_remark_says_that_the_patient_had_eaten(net):
    stated = [{"标本类型": "血清(餐后)"}, {"标本类型": "餐后2小时血清"}, {"标本状态": "餐后"}, {"备注": "餐后2小时"}]
    patients = [net.patient() for _ in stated]
    net.publish("h1", [glucose(patient, "葡萄糖", "5.5", **columns) for patient, columns in zip(patients, stated)])
    for patient, columns in zip(patients, stated):
        page = net.order("h2", patient, ["空腹血糖"])
        assert not page.accepts and all(word in page.text for word in ("5.5", "餐后", "采样时点不同")), (columns, page.text)

    page = net.order("h2", patients[0], ["血糖"])
    assert page.preselected() and "餐后" in page.confirm().sign()["record"]


def test_each_test_of_a_line_has_its_own_words(net):
    fed, both = net.patient(), net.patient()
    net.publish("h1", [glucose(fed, "随机血糖", "7.4"), glucose(both, "空腹血糖", "5.2"), glucose(both, "餐后2小时血糖", "6.6", 0.9, "LAB.GLU.PP2H")])
    net.run("h2", "map", "晨糖(空腹)", "LAB.GLU", "--system", "order")
    fasting = "空腹血糖", "血糖(空腹)", "血糖(0h)", "FPG", "1558-6", "钾+空腹血糖", "钾、晨糖(空腹)", "空腹血糖+餐后2小时血糖", "血糖(空腹+餐后2h)"
    for line in *fasting, "血糖", "血糖+空腹胰岛素":
        result, = (one for one in net.ask("h2", "lookup", fed, [line], encounter="outpatient")["results"] if one["asked"] == "LAB.GLU")
        assert result["preselected"] == (line not in fasting) and result["decisions"], line
        assert any(caveat["kind"] == "unmatched" for caveat in result["caveats"]) == (line in fasting), line

    lines = net.ask("h2", "lookup", fed, ["空腹血糖", "血糖"], encounter="outpatient")["lines"]
    assert [line["offer"] for line in lines] == ["nothing", "preselected"]
    accepted = net.order("h2", both, ["空腹血糖+餐后2小时血糖"], encounter="outpatient").accept().sign()["recognized"]
    assert sorted(outcome["item"] for outcome in accepted) == ["LAB.GLU", "LAB.GLU.PP2H"]


def test_the_law(net):
    token = net.run("h1", "token", "new", "--member", "h4", "--role", "doctor", "--name", "T1", "--patients", "20000")[0]["token"]
    law = SameAdvice(clinic=token)
    assert_holds(net, law, FIXED | sampled(law, 24))


def test_the_law_of_a_second_network(folder):
    os.environ["HUREN_LOOKUP_TIMEOUT_MS"] = "8000"
    law = SplitAdvice()
    assert_holds(in_two_networks(folder, ASSESSED), law, SPLIT | sampled(law, 20, "split"))
