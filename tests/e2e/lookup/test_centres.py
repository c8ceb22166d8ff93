# Tier: change
# Goal: when a centre and a township both publish one tube or study, it is one result, and a change by either counts against both.
# Method: h1 is the centre, h2 the township, and h3 orders.  The expectations are model-labelled.
import itertools
import re

import pytest

from advice_readers import Asker
from network import Network, ago
from nodes import until

TESTS = {"K": ("钾", "4.2", "3.5-5.3"), "NA": ("钠", "140", "137-147"), "CL": ("氯", "103", "99-110")}
CENTRE, TOWNSHIP = "Hospital 1", "Hospital 2"
NUMBERS = itertools.count(1)


@pytest.fixture(scope="module")
def net(work):
    return Network(work, 3)


def draw(patient, days=2, tests="K NA CL", values={}, **columns):
    number = f"L{next(NUMBERS)}"
    return [patient.row(name, values.get(code, value), days, 互认项目代码="LAB." + code, 单位="mmol/L", 参考区间=interval, 报告时间=ago(days))
            | {"报告单号": number} | columns for code, (name, value, interval) in TESTS.items() if code in tests.split()]


def changed(rows, status="已更正", at=ago(0), **values):
    return [row | {"状态": status, "报告时间": at, "结果": values.get(row["互认项目代码"][4:], row["结果"])} for row in rows]


def send(net, **tables):
    for name, rows in tables.items():
        net.publish(name, rows, settle=False)
    net.settle()


def results(net, patient, items=("LAB.K",), at="h3"):
    return [result for result in net.ask(at, "lookup", patient, list(items))["results"] if result.get("report_id")]


def doubted(net, patient, items=("LAB.K", "LAB.NA")):
    return {result["item"] for result in results(net, patient, items) if "changed_elsewhere" in result}


def everywhere(net, patient):
    return Asker(net, "h3", patient, "outpatient").everywhere(["钾"], {"钾": "LAB.K"})


def test_a_later_copy_does_not_end_the_alarm_of_a_correction_in_any_interface(net):
    patient = net.patient()
    send(net, h1=(rows := draw(patient)), h2=draw(patient, 1.7))
    page = net.order("h3", patient, ["钾"])
    assert page.accept().sign()["lines"][0]["action"] == "drop"

    send(net, h1=changed(rows, K="6.9"))
    assert page.sign()["lines"][0]["action"] == "keep"
    for interface, advice in everywhere(net, patient).items():
        assert "6.9" in advice.alarms and not advice.lines and not advice.tests, interface
        assert re.search(f"{CENTRE}已更正|{CENTRE} has corrected", advice.text), interface

    correction, copy = results(net, patient)
    assert (correction["value"], copy["value"], copy["changed_elsewhere"]["issuer"]) == ("6.9", "4.2", "h1")
    assert copy["decisions"][0]["verdict"] == results(net, patient, ["LAB.NA"])[0]["decisions"][0]["verdict"]
    assert doubted(net, patient) == {"LAB.K"}
    assert [result["issuer"] for result in results(net, patient, ["LAB.NA"])] == ["h1"]
    shown = net.order("h3", patient, ["钾"]).text
    assert "可能是过时的副本" in shown and "更新 4.2" not in shown, shown


def test_nothing_is_preselected_behind_the_copy_of_a_withdrawn_report(net):
    patient = net.patient()
    send(net, h1=(rows := draw(patient, 1)) + draw(patient, 2.6, values={"K": "4.5"}), h2=draw(patient, 1))
    send(net, h1=changed(rows, "作废"))
    for interface, advice in everywhere(net, patient).items():
        assert not advice.lines and not advice.tests, interface


def test_a_doubted_critical_value_still_alarms(net):
    patient = net.patient()
    send(net, h1=(rows := draw(patient)), h2=draw(patient, values={"K": "6.9"}))
    send(net, h1=changed(rows, "作废"))
    assert [(result["alarm"], result["changed_elsewhere"]["what"]) for result in results(net, patient)] == [(True, "withdrawn")]


RECHECK = {"K": "4.6", "NA": "138", "CL": "101"}
# Each story gives the township's rows, the centre's later versions of `rows`, and the tests that are then doubted.
CHANGES = {
    "one row is corrected": lambda p, rows: (draw(p), [changed(rows[:1], K="5.9")], "K"),
    "one row is withdrawn": lambda p, rows: (draw(p), [changed(rows[:1], "作废")], "K"),
    "one row is withdrawn and another corrected": lambda p, rows: (draw(p), [changed(rows[:1], "作废") + changed(rows[1:], CL="99")], "K"),
    "a second correction concerns another row": lambda p, rows: (draw(p), [changed(rows, at=ago(1), K="5.9"), changed(rows, K="5.9", CL="99")], "K"),
    "the value gains a warning": lambda p, rows: (draw(p, tests="K"), [[changed(rows)[0] | {"标本性状": "溶血"}, *changed(rows[1:])]], "K"),
    "the report is issued again with one new value": lambda p, rows: (draw(p), [changed(rows, "作废", ago(1)), changed(rows, "已审核", K="5.9")], "K"),
    "the copy is of the next day": lambda p, rows: (draw(p, 1), [changed(rows, K="5.9")], "K"),
    "the copy is dated after the correction": lambda p, rows: (draw(p, 1.7), [changed(rows, at=ago(1.8), K="6.9")], "K"),
    "a copy of one test is dated after the correction": lambda p, rows: (draw(p, 1.7, "K"), [changed(rows, at=ago(1.8), K="6.9")], "K"),
    "the report was another patient's": lambda p, rows: (draw(p), [[row | {"身份证号": type(p)(p.serial + 500).card} for row in changed(rows)]], "K NA"),
    "a recheck follows the correction": lambda p, rows: (draw(p, 1.7, values=RECHECK), [changed(rows, at=ago(1.8), K="6.9")], ""),
    "the other draw is two days away": lambda p, rows: (draw(p, 4), [changed(rows, "作废")], ""),
    "no value changes": lambda p, rows: (draw(p, values=RECHECK), [changed(rows)], ""),
    "the report is restricted": lambda p, rows: (draw(p), [[row | {"保密": "是"} for row in changed(rows, K="5.9")]], ""),
    "the test is remapped": lambda p, rows: (draw(p, values=RECHECK), [[changed(rows, "已审核")[0] | {"互认项目代码": "LAB.BG.K", "项目名称": "钾"}, *rows[1:]]], ""),
}


def test_only_a_change_of_the_value_raises_a_doubt(net):
    patients = {name: net.patient() for name in CHANGES}
    first = {name: draw(patient) for name, patient in patients.items()}
    stories = {name: CHANGES[name](patient, first[name]) for name, patient in patients.items()}
    send(net, h1=sum(first.values(), []), h2=[row for copy, _, _ in stories.values() for row in copy])
    for wave in 0, 1:
        send(net, h1=[row for _, versions, _ in stories.values() for version in versions[wave:wave + 1] for row in version])

    assert ({name: doubted(net, patient) for name, patient in patients.items()} ==
            {name: {"LAB." + test for test in tests.split()} for name, (_, _, tests) in stories.items()})


def test_a_copy_that_follows_a_correction_is_told_by_the_unchanged_values(net):
    copied, rechecked = net.patient(), net.patient()
    send(net, h1=(rows := draw(copied) + draw(rechecked)))
    send(net, h1=changed(rows[::3], at=ago(1.8), K="6.9"))
    send(net, h2=draw(copied, 1.7) + draw(rechecked, 1.7, values=RECHECK))
    assert [doubted(net, patient, ["LAB.K"]) for patient in (copied, rechecked)] == [{"LAB.K"}, set()]


def test_a_correction_is_not_doubted_and_an_erasure_or_opt_out_is_no_change(net):
    both, erased, opted_out = net.patient(), net.patient(), net.patient()
    send(net, h1=(rows := draw(both) + draw(opted_out)) + draw(erased), h2=(copy := draw(both)) + draw(erased) + draw(opted_out))
    net.publish("h1", changed(rows, K="5.9"), settle=False)
    net.run("h1", "erase", "--patient", erased.card, "--reason", "wish", "--yes")
    net.run("h1", "optout", "out", "--patient", opted_out.card)
    send(net, h2=changed(copy, K="5.8"))
    assert [doubted(net, patient) for patient in (both, erased, opted_out)] == [set()] * 3
    assert [[result["issuer"] for result in results(net, patient)] for patient in (erased, opted_out)] == [["h2"]] * 2


# ---- twins ----

def test_twins_are_shown_once_in_every_interface(net):
    patient = net.patient()
    send(net, h1=draw(patient, 1.7), h2=draw(patient, 2, values={"K": "4.20"}, 检测机构=CENTRE))
    for interface, advice in everywhere(net, patient).items():
        assert (advice.lines or advice.tests) and re.search(f"{TOWNSHIP}也报告了|Also reported by {TOWNSHIP}", advice.text), interface
        assert "4.20" not in advice.text, interface

    [result] = results(net, patient)
    assert (result["issuer"], [twin["issuer"] for twin in result["also_reported_by"]]) == ("h1", ["h2"])
    assert not net.order("h1", patient, ["钾"]).accepts


def test_what_a_twin_adds_stays_visible(net):
    noted, longer, differing, single = (net.patient() for _ in range(4))
    send(net, h1=draw(noted) + draw(longer, tests="K NA") + draw(differing) + draw(single, tests="K"),
         h2=draw(noted, 1.7, 备注="标本溶血") + draw(longer, 1.7) + draw(differing, values={"CL": "104"}) + draw(single, tests="K"))

    original, copy = results(net, noted)
    assert (original["issuer"], original["preselected"], copy["copy_of"]["issuer"], copy["decisions"]) == ("h1", False, "h1", [])
    assert re.search("同一结果 .*标本溶血", net.order("h3", noted, ["钾"]).text)
    assert "标本溶血" in (page := net.order("h1", noted, ["钾"])).text and not page.accepts
    assert {(result["item"], result["issuer"]) for result in results(net, longer, ["LAB.K", "LAB.CL"])} == {("LAB.K", "h1"), ("LAB.CL", "h2")}
    assert [len(results(net, patient)) for patient in (differing, single)] == [2, 2]


def test_a_twin_is_no_recheck_and_has_no_banner_of_its_own(net):
    between, critical = net.patient(), net.patient()
    send(net, h1=draw(between) + draw(between, 1.9, "K", {"K": "6.9"}) + draw(critical, values={"K": "6.9"}),
         h2=draw(between, 1.7) + draw(critical, 1.7, values={"K": "6.9"}))
    for patient, line in itertools.product((between, critical), ("钾", "钠", "肌酐")):
        assert Asker(net, "h3", patient, "outpatient").page([line]).alarms.count("6.9") == 1, (patient.serial, line)


def test_an_acceptance_stands_when_the_original_arrives(net):
    patient = net.patient()
    send(net, h2=draw(patient, 1.7))
    page = net.order("h3", patient, ["钾"]).accept()
    send(net, h1=draw(patient))
    assert [result["issuer"] for result in results(net, patient)] == ["h1"]
    assert page.sign()["lines"][0]["action"] == "drop"


def test_an_ecg_is_one_result_and_its_correction_counts_against_the_copy(net):
    patient = net.patient()
    day = ago(2)[:10]
    ecg = patient.examination("常规心电图", "窦性心律，正常心电图", 互认项目代码="EP.ECG", 报告时间=day + " 09:30") | {"采样时间": day + " 09:00"}
    send(net, h1=[ecg], h2=[ecg | {"报告单号": "T1", "采样时间": day + " 15:00", "报告时间": day + " 15:00"}])
    [result] = results(net, patient, ["EP.ECG"])
    assert result["issuer"] == "h1" and "later_reports" not in result

    send(net, h1=[ecg | {"状态": "已更正", "报告时间": ago(0), "检查结论": "急性下壁心肌梗死"}])
    assert [(result["issuer"], "changed_elsewhere" in result) for result in results(net, patient, ["EP.ECG"])] == [("h1", False), ("h2", True)]


# ---- notices ----

def accept_from(net, patient, issuer, item="LAB.K"):
    answer = net.ask("h3", "lookup", patient, [item], encounter_id=f"V{patient.serial}")
    [decision] = [result["decisions"][0]["decided"] for result in answer["results"] if result["issuer"] == issuer and result["item"] == item]
    net.call("h3", "outcome", decision=decision, what="recognized", person="D1")
    return decision


def polled(net, decisions):
    """Return what the HIS is told of each of these decisions, once all new values are compared."""
    def compared():
        uses = [use | {"from": one["name"]} for one in net.run("h3", "recall", "list", "--cursor", "start") for use in one.get("uses", ()) if use.get("decided") in decisions]
        return all(use["state"] != "awaited" for use in uses) and [uses]

    uses = until("the new values are compared", compared)[0]
    return [[(use["from"], use.get("used_from"), use["outcome"], use.get("new_value", use["state"])) for use in uses if use["decided"] == one] for one in decisions]


def test_whoever_accepted_only_the_copy_hears_of_the_centres_change(net):
    corrected, withdrawn, single, other_test, other_value, other_day = patients = [net.patient() for _ in range(6)]
    rows = {patient: draw(patient, 1.7, "K" if patient is single else "K NA CL") for patient in patients}
    send(net, h1=sum(rows.values(), []), h2=draw(corrected) + draw(withdrawn) + draw(single, tests="K") + draw(other_test) + draw(other_value, values=RECHECK) + draw(other_day, 4))
    decisions = [accept_from(net, patient, "h2") for patient in patients]

    send(net, h1=changed(rows[corrected] + rows[single] + rows[other_value] + rows[other_day], K="6.9") + changed(rows[withdrawn], "作废") + changed(rows[other_test], NA="120"))
    to_high = [(CENTRE, TOWNSHIP, "recognized", "6.9 mmol/L")]
    assert polled(net, decisions) == [to_high, [(CENTRE, TOWNSHIP, "recognized", "withdrawn")], to_high, [], [], []]

    [notice] = net.ask("h3", "lookup", corrected, ["LAB.CREA"])["corrections"]
    assert (notice["decision"], notice["issuer"], notice["used_from"], notice["critical"]) == (decisions[0], "h1", TOWNSHIP, True)
    assert f"所采用的是{TOWNSHIP}的报告" in net.order("h3", corrected, ["肌酐"]).text
    assert f"The accepted report is from {TOWNSHIP}" in net.text("h3", "--lang", "en", "recall", "list")

    net.call("h3", "outcome", decision=decisions[0], what="read", person="D1")
    assert polled(net, decisions[:3:2]) == [[], to_high] and not net.ask("h3", "lookup", corrected, ["LAB.CREA"])["corrections"]


def test_a_correction_that_both_make_is_told_once(net):
    patient = net.patient()
    send(net, h1=(rows := draw(patient, 1.7)), h2=(copy := draw(patient)))
    decision = accept_from(net, patient, "h2")
    send(net, h1=changed(rows, K="5.9"))
    assert polled(net, [decision]) == [[(CENTRE, TOWNSHIP, "recognized", "5.9 mmol/L")]]
    net.call("h3", "outcome", decision=decision, what="read", person="D1")

    send(net, h2=changed(copy, K="5.9"))
    assert polled(net, [decision]) == [[]]
    send(net, h2=changed(copy, at=ago(-0.001), K="6.9"))
    until("another value is told", lambda: (TOWNSHIP, None, "recognized", "6.9 mmol/L") in polled(net, [decision])[0])


def test_so_it_is_by_usb_drive(county):
    county.found(("county", "t1", "t2"))
    county.at(0, 7)
    drawn = county.rows("R1", 1)
    county.load("county", drawn + county.rows("R2", 2))
    county.load("t1", county.rows("T1", 1) + county.rows("T2", 2))
    county.courier(0)
    county.look("t2", 1)
    assert county.values() == ["4.2"] and county.offer() == "preselected"

    county.at(1, 7)
    county.load("county", [row.replace("final", "cancelled") for row in drawn])
    county.courier(1)
    county.look("t2", 1)
    assert county.offer() == "shown" and "changed_elsewhere" in {caveat["kind"] for caveat in county.caveats()}
    county.look("t2", 2)
    assert county.offer() == "preselected"
