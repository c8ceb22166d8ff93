# Tier: change
# Goal: a restricted report hides no danger and names no sensitive test, whether it is closed or granted.
import json

import pytest

from network import Network

SECRET = {"保密": "是"}


@pytest.fixture(scope="module")
def net(work):
    return Network(work, 3)


def potassium(patient, value, days, **columns):
    return patient.row("钾", value, days, 互认项目代码="LAB.K", 单位="mmol/L", 参考区间="3.5-5.3", **columns)


def hiv(patient, value, days, **columns):
    return patient.row("HIV抗体", value, days, 互认项目代码="LAB.HIVAB", 参考区间="阴性", **columns)


def grant(net, patient):
    net.run("h1", "release", "--patient", "RI:" + patient.card, "--to", "h2")
    net.settle()


def cause(net, patient):
    return net.ask("h2", "lookup", patient, ["钾"])["lines"][0]["cause"]


def test_a_grant_announces_only_critical_values_of_ordinary_tests(net):
    patient = net.patient()
    glucose = patient.row("葡萄糖", "7.37", 0.2, 互认项目代码="LAB.GLU", 单位="mmol/L", 参考区间="3.9-6.1")
    scan = patient.examination("头颅CT平扫", "基底节区脑出血。", 0.3, 危急值="是", **SECRET)
    net.publish("h1", [potassium(patient, "6.93", 0.2, **SECRET), glucose, hiv(patient, "阳性", 0.1, 危急值="是")])
    net.publish("h1", [scan])
    assert "6.93" not in net.order("h2", patient, ["肌酐"]).text

    grant(net, patient)
    page = net.order("h2", patient, ["肌酐"])
    assert page.launched["interrupt"] and "钾 6.93" in page.text and "脑出血" in page.text
    plain = net.ask("h2", "lookup", patient, ["肌酐"])
    assert "unordered_critical" in [caveat["kind"] for caveat in plain["caveats"]]
    for told in page.text, json.dumps(plain, ensure_ascii=False):
        assert not any(word in told for word in ("HIV", "免疫缺陷", "阳性", "7.37", "1970"))


def test_a_granted_value_that_was_rechecked_opens_no_window(net):
    patient = net.patient()
    net.publish("h1", [potassium(patient, "6.93", 2, **SECRET), potassium(patient, "4.2", 0.2)])
    grant(net, patient)
    assert not net.order("h2", patient, ["肌酐"]).launched["interrupt"]


def test_another_hospitals_closed_report_ends_the_preselection(net):
    secret, refusing = net.patient(), net.patient()
    net.run("h1", "optout", "out", "--patient", "RI:" + refusing.card)
    net.publish("h3", [potassium(secret, "4.1", 1), potassium(refusing, "4.1", 1)])
    assert cause(net, secret) == cause(net, refusing) == "none"

    net.publish("h1", [potassium(secret, "6.93", 0.1, **SECRET), potassium(refusing, "6.93", 0.1)])
    assert cause(net, secret) == cause(net, refusing) == "unread"
    pages = [net.order("h2", patient, ["钾"]) for patient in (secret, refusing)]
    assert all(page.accepts and not page.preselected() and "6.93" not in page.text for page in pages)
    caveats = [[result["caveats"] for result in net.ask("h2", "lookup", patient, ["钾"])["results"]] for patient in (secret, refusing)]
    assert caveats[0] == caveats[1], "nothing tells an opt-out from another restriction"


def test_only_a_new_closed_report_takes_an_acceptance_back(net):
    first, further, screened, seen = patients = [net.patient() for _ in range(4)]
    net.publish("h3", [potassium(patient, "4.1", 1 if patient is screened else 2) for patient in patients])
    # An answer has rows for only eight closed reports of a hospital.
    net.publish("h1", [potassium(patient, "4.4", 1 + hour / 24, **SECRET) for patient in (further, seen) for hour in range(9)])
    pages = [net.order("h2", patient, ["钾"]).accept() for patient in patients]
    assert [page.sign()["lines"][0]["action"] for page in pages] == ["drop"] * 4

    net.publish("h1", [potassium(patient, "6.93", 0.1, **SECRET) for patient in (first, further)])
    net.publish("h3", [hiv(screened, "阴性", 1.1), seen.row("肌酐", "70", 0.1, 互认项目代码="LAB.CREA", 单位="umol/L", 参考区间="41-111")])
    signed = [page.sign() for page in pages]
    assert [answer["lines"][0]["action"] for answer in signed] == ["keep", "keep", "drop", "drop"]
    for answer in signed[:2]:
        assert "Hospital 1" in answer["lines"][0]["why"] and not answer["recognized"]
        assert "6.93" not in json.dumps(answer)


def test_a_report_of_an_earlier_quarter_is_not_newer(net):
    patient = net.patient()
    net.publish("h3", [potassium(patient, "4.1", 1)])
    net.publish("h1", [hiv(patient, "阴性", 120)])
    assert cause(net, patient) == "none"


def test_a_backlog_is_not_taken_for_one_draw(net):
    backlog, overnight = net.patient(), net.patient()
    net.publish("h1", [potassium(backlog, "4.1", 2), potassium(backlog, "6.93", 1, **SECRET),
                       potassium(overnight, "4.1", 1), hiv(overnight, "阴性", 1)])
    assert [cause(net, patient) for patient in (backlog, overnight)] == ["unread", "none"]


def test_only_a_report_of_the_same_day_is_taken_for_the_same_draw(net, clock):
    screened, later, earlier = net.patient(), net.patient(), net.patient()
    net.publish("h1", [potassium(screened, "4.1", 0.1), potassium(later, "4.1", 0.1)])
    net.publish("h1", [hiv(screened, "阴性", 0.1), hiv(earlier, "阴性", 0.1)])
    assert cause(net, screened) == "none"

    net.stop("h1", "h2", "h3", "authority", "regulator")
    clock.advance(days=1)
    net.start("h1", "h2", "h3", "authority", "regulator")
    net.systems.clear()
    net.publish("h1", [potassium(later, "6.93", -0.5, **SECRET)])
    net.publish("h3", [potassium(earlier, "4.1", -0.5)])
    assert [cause(net, patient) for patient in (screened, later, earlier)] == ["none", "unread", "none"]
