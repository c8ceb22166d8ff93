# Tier: change
# Goal: an acceptance whose test is ordered or done after all counts in no figure, whatever has become of its page, and its correction still reaches the physician.
# Method: it confirms pages, changes their reports, orders or measures the tests, and reads the monthly form, the case file and the recalls.
"""Acceptances whose test was ordered after all."""
import os
import urllib.parse

import pytest

from harness import mixed_program
from last_word import case_file, enter_paper, own_browser, restart, search
from network import Network
from nodes import until

WITHDRAWN, CORRECTED = {"结果状态": "作废"}, {"结果": "4.6", "结果状态": "更正"}


@pytest.fixture(scope="module")
def net(work, old):
    os.environ["HUREN"] = mixed_program(work, old, "regulator")
    return Network(work)


@pytest.fixture
def gained(net, clock):
    """Return a function that tells by how much a figure of the monthly form has grown during the story."""
    def form():
        net.settle()
        return net.run("h2", "audit", "report", "--month", f"{clock.now():%Y-%m}")[-1]

    before = form()
    return lambda figure="recognized": form()[figure] - before[figure]


def rows(patient):
    return [patient.row("钾", "4.2", 互认项目代码="LAB.K", 单位="mmol/L"), patient.row("钠", "140", 互认项目代码="LAB.NA", 单位="mmol/L")]


def accept(net, lines=("钾",), person="D1", **more):
    patient = net.patient()
    net.publish("h1", rows(patient))
    page = net.order("h2", patient, lines, encounter_id="V1", person=person, **more).accept()
    assert action(page) == "drop"
    return patient, page


def change_potassium(net, patient, change):
    net.publish("h1", [rows(patient)[0] | change])


def action(page):
    return page.sign()["lines"][0]["action"]


def test_the_signature_undoes_it_after_more_than_a_minute(net, clock, gained):
    patient, page = accept(net)
    change_potassium(net, patient, WITHDRAWN)
    assert gained() == 1
    clock.advance(seconds=70)
    assert action(page) == action(page) == "keep" and gained() == 0
    net.run("h2", "audit", "verify")


def test_another_line_stays_accepted(net, gained):
    patient, page = accept(net, ["钾", "钠"])
    change_potassium(net, patient, WITHDRAWN)
    first = page.sign()
    assert first["settled"] and [line["action"] for line in first["lines"]] == ["keep", "drop"]
    assert page.sign() == page.load(page.url).sign() == first and gained() == 1


def test_a_reload_undoes_nothing(net, gained):
    patient, page = accept(net)
    change_potassium(net, patient, WITHDRAWN)
    assert "撤回" in page.load(page.url).text and gained() == 1


def test_the_other_values_of_its_line_count_only_if_she_accepts_them_again(net, gained):
    patient, page = accept(net, ["钾+钠"])
    assert gained() == 2
    change_potassium(net, patient, WITHDRAWN)
    assert action(page) == "keep" and gained() == 0
    assert action(page.load(page.url).accept()) == "keep_parts" and gained() == 1


def test_a_corrected_value_that_she_accepts_counts_once(net, gained):
    patient, page = accept(net)
    change_potassium(net, patient, CORRECTED)
    page.load(page.url)
    page.load(urllib.parse.urljoin(page.action, "undo"), urllib.parse.urlencode(page.fields).encode())
    assert action(page.accept()) == "drop" and gained() == 1


@pytest.mark.parametrize("is_reloaded", [False, True])
def test_a_changed_order_undoes_it_if_it_still_has_the_test(net, gained, is_reloaded):
    patient, page = accept(net)
    change_potassium(net, patient, WITHDRAWN)
    if is_reloaded:
        page.load(page.url)
    assert action(net.order("h2", patient, ["肌酐"], encounter_id="V1")) == "keep" and gained() == 1
    assert action(net.order("h2", patient, ["钾", "肌酐"], encounter_id="V1").confirm()) == "keep" and gained() == 0


@pytest.mark.parametrize("peek", [True, False])
def test_a_link_that_she_never_opens_undoes_it_once_the_value_is_in_question(net, gained, peek):
    def sign_unopened(lines):
        link = net.ask("h2", "launch", patient, lines, peek=peek, encounter_id="V1")
        return net.call("h2", "orders", page=link["page"])["lines"][0]["action"]

    patient, _ = accept(net)
    assert sign_unopened(["钾"]) == "keep" and gained() == 1, "she may still open it"
    change_potassium(net, patient, WITHDRAWN)
    assert sign_unopened(["肌酐"]) == "keep" and gained() == 1
    assert sign_unopened(["钾", "肌酐"]) == "keep" and gained() == 0


def test_a_changed_order_undoes_it_while_the_issuer_is_silent(net, gained):
    patient, first = accept(net)
    net.stop("h1")
    try:
        assert action(net.order("h2", patient, ["钾", "肌酐"], encounter_id="V1").confirm()) == "keep"
    finally:
        net.start("h1")
    assert gained() == 0 and action(first) == "keep"
    again = net.order("h2", patient, ["钾"], encounter_id="V1")
    assert action(again.accept()) == "drop" and gained() == 1


def test_only_her_own_order_in_that_visit_undoes_it(net, gained):
    def order_urgently(**more):
        assert action(net.order("h2", patient, ["钾"], **dict(encounter_id="V1", encounter="emergency") | more)) == "keep"

    patient, _ = accept(net)
    for other in dict(person="D2"), dict(encounter_id="V2"), dict(encounter_id=None), dict(name=patient.name + "之女"):
        order_urgently(**other)
    assert gained() == 1
    order_urgently(encounter_id="v1")
    assert gained() == 0


def test_neither_a_restart_nor_a_typed_order_hides_the_end(net, gained):
    (launched, _), (typed, _), (on_paper, _) = (accept(net) for _ in range(3))
    enter_paper(net.order("h2", on_paper, ["尿酸"], encounter_id="V1"), 0, "P1", "301").accept()
    net.publish("h1", [rows(patient)[0] | WITHDRAWN for patient in (launched, typed)])
    restart(net)
    assert gained() == 3
    assert action(net.order("h2", launched, ["钾"], encounter_id="V1")) == "keep" and gained() == 2

    token = net.run("h2", "token", "new", "--role", "doctor", "--name", "D1")[0]["token"]
    page = search(own_browser(net), token, typed, ["钾"], visit="V1")
    assert gained() == 2, "she has only looked"
    page.confirm(choice0="repeat")
    assert gained() == 1

    page = net.order("h2", on_paper, ["尿酸"], encounter_id="V1")
    assert set(case_file(page)) == {"钾", "尿酸"}
    assert action(page) == "keep" and set(case_file(page)) == {"钾"}


def measure_here(net, clock, *patients):
    clock.advance(minutes=2)
    net.publish("h2", [rows(patient)[0] | {"报告单号": f"OWN{patient.serial}", "采样时间": f"{clock.now():%Y-%m-%d %H:%M:%S}"} for patient in patients])


def test_a_retest_is_done_again_unless_the_value_is_in_question(net, clock, gained):
    (withdrawn, _), (disputed, page), (sham, _) = (accept(net) for _ in range(3))
    change_potassium(net, withdrawn, WITHDRAWN)
    net.run("h2", "doubt", page.sign()["recognized"][0]["decision"], "value")
    assert gained() == 3

    measure_here(net, clock, withdrawn, disputed, sham)
    [hers] = [row for row in net.run("h2", "figures", "--month", f"{clock.now():%Y-%m}", "--by", "person", codes=(0, 1)) if row.get("person") == "D1"]
    assert (gained(), hers["reordered"]) == (1, 1)


def test_the_case_file_keeps_what_the_ward_has_relied_on(net, clock, gained):
    patient, _ = accept(net, encounter="inpatient")
    clock.advance(minutes=61)
    change_potassium(net, patient, WITHDRAWN)
    page = net.order("h2", patient, ["钾"], encounter_id="V1", encounter="inpatient")
    assert action(page) == "keep" and gained() == 0
    [row] = case_file(page)["钾"]
    assert "4.2" in row[1] and "最终仍已开立" in row[-1], row


def test_the_last_release_audits_these_logs(net):
    net.settle()
    for check in "verify", "replay", "reconcile":
        net.run("regulator", "audit", check)


def test_her_own_undo_is_no_acceptance(net):
    patient, page = accept(net, person="D8")
    net.call("h2", "outcome", decision=page.sign()["recognized"][0]["decision"], what="undone")
    change_potassium(net, patient, WITHDRAWN)
    assert "查看，医师 D8" in net.order("h2", patient, ["钾"], person="D8").text


def test_a_repeat_from_another_screen_stays(net, gained):
    _, page = accept(net)
    net.call("h2", "outcome", decision=page.sign()["recognized"][0]["decision"], what="repeated", codes=["NEG.EMERGENCY"])
    assert action(page) == "keep" and (gained(), gained("repeated")) == (0, 1)


def test_the_correction_is_told_as_long_as_after_any_acceptance(net, clock):
    def notices():
        return [use for row in net.call("h2", "recall", cursor="start") for use in row.get("uses", []) if use["person"] == "D9"]

    patient, page = accept(net, person="D9")
    change_potassium(net, patient, WITHDRAWN)
    assert action(page) == "keep"
    until("the notice arrives", notices)
    assert "互认，医师 D9" in net.order("h2", patient, ["钾"], person="D9").text
    clock.advance(days=30)
    assert [use["outcome"] for use in notices()] == ["recognized"]
