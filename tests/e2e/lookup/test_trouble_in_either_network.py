# Tier: change
# Goal: an outage, a gap, a failed assessment, a recall or a repeat in a hospital's second network counts as one in its first.
# Method: split_trouble.py tells each story with the trouble in either network.  The last release then audits both networks.
import os

import pytest

import split_trouble
from network import ago
from second_network import FIRST, SECOND
from split_trouble import SIGNERS, TROUBLED, assess, await_completeness, figures_of, log_size, official, publish
from twins import assert_holds


@pytest.fixture(scope="module")
def net(work, old):
    os.environ["HUREN_LOOKUP_TIMEOUT_MS"] = "8000"
    return split_trouble.found(work, old)


def test_a_repeat_after_a_failure_there_needs_no_typing(net):
    patient = net.patient()
    publish(net, "h3", FIRST, patient, UREA=5.1, CREA=66, UA=300)
    assess(net, SECOND, "h3", "LAB.UA", "provincial", ago(1)[:10], "no")
    page = net.order("h2", patient, ["肾功能"])
    failure = f"于 {ago(1)[:10]} 组织的质评中，出具机构的该项目不合格（由网络 {SECOND} 签发）"
    assert failure in page.text and not page.preselected(), page.text

    signed = page.confirm(choice0="repeat", informed="patient").sign()
    assert signed["settled"] and {one["code"] for one in signed["repeated"]} == {"NEG.OTHER"} and failure in signed["record"], signed
    figures = figures_of(net, "D1")
    assert (figures["prompts"], figures["justified"], figures["advised"]) == (3, 3, 0), figures


def test_a_relaunch_keeps_the_acceptances_of_both_networks(net):
    patient, visit = net.patient(), dict(encounter_id="V1")
    publish(net, "h1", FIRST, patient, K=4.1)
    publish(net, "h4", SECOND, patient, CREA=66)
    net.order("h2", patient, ["钾", "肌酐"], **visit).accept().switch(SECOND).accept()
    page = net.order("h2", patient, ["钾", "肌酐", "乳酸"], **visit).confirm().confirm()
    assert "66 umol/L" in page.text and page.accepts, page.text
    signed = page.sign()
    assert signed["settled"] and [line["action"] for line in signed["lines"]] == ["drop", "drop", "keep"], signed
    assert (signed["record"].count("4.1"), len(signed["recognized"])) == (1, 2), signed


def decide(net, patient, test, network, person):
    return net.ask("h2", "lookup", patient, [test], network=network, person=person, encounter_id="V1")["results"][0]["decisions"][0]["decided"]


def record(net, decision, person, what, **more):
    net.call("h2", "outcome", decision=decision, person=person, what=what, **more)


def test_a_repeat_there_ends_only_the_visits_last_acceptance_of_its_test(net):
    patient = net.patient()
    publish(net, "h1", FIRST, patient, K=4.1, NA=140)
    publish(net, "h4", SECOND, patient, 1.2, K=4.4)
    earlier, later = (decide(net, patient, "钾", FIRST, "D5") for _ in range(2))
    record(net, later, "D5", "repeated", codes=["NEG.CONDITION_CHANGED"])
    record(net, earlier, "D5", "recognized")
    sodium = net.order("h2", patient, ["钠"], person="D5", encounter_id="V1").accept()
    assert figures_of(net, "D5")["recognized"] == 2

    record(net, decide(net, patient, "钾", SECOND, "D5"), "D5", "repeated", codes=["NEG.EMERGENCY"])
    figures = figures_of(net, "D5")
    assert (figures["recognized"], figures["justified"]) == (1, 1) and sodium.sign()["lines"][0]["action"] == "drop", figures


def test_a_repeat_there_excuses_no_repeat_here(net):
    patient = net.patient()
    publish(net, "h1", FIRST, patient, K=4.1)
    publish(net, "h4", SECOND, patient, 1.2, K=4.4)
    net.run("h2", "outcome", decide(net, patient, "钾", FIRST, "D7"), "repeated", "--anyway", "--person", "D7")
    record(net, decide(net, patient, "钾", SECOND, "D7"), "D7", "repeated", codes=["NEG.EMERGENCY"])
    assert figures_of(net, "D7")["justified"] == 0


def test_a_repeat_that_needs_no_reason_there_is_justified_here(net):
    patient, visit = net.patient(), dict(person="D6", encounter_id="V1")
    publish(net, "h1", FIRST, patient, UREA=5.1)
    publish(net, "h4", SECOND, patient, 1.2, UREA=5.2)
    net.order("h2", patient, ["尿素"], **visit).accept()
    assess(net, SECOND, "h4", "LAB.UREA", "provincial", ago(2)[:10], "no")
    record(net, decide(net, patient, "尿素", SECOND, "D6"), "D6", "repeated")
    figures = figures_of(net, "D6")
    assert (figures["recognized"], figures["justified"]) == (0, 1), figures


def test_an_unconfirmed_repeat_there_ends_her_acceptance(net):
    patient, visit = net.patient(), dict(encounter_id="V1")
    publish(net, "h1", FIRST, patient, 2, K=4.1)
    publish(net, "h4", SECOND, patient, K=4.4)
    page = net.order("h2", patient, ["钾"], **visit)
    assert all(f"网络 {network} 近 365 天" in page.text for network in (FIRST, SECOND)), page.text

    assert "请选择复查理由" in page.accept().switch(SECOND).confirm(choice0="repeat").text
    for again in page.switch(FIRST), net.order("h2", patient, ["钾"], **visit):
        assert again.accepts and not again.preselected() and not again.sign()["settled"], again.text


@pytest.mark.parametrize("network, issuer", [(FIRST, "h1"), (SECOND, "h3")])
def test_a_suspension_before_the_signature_keeps_the_test(net, network, issuer):
    patient = net.patient()
    publish(net, issuer, FIRST, patient, K=4.1)
    publish(net, "h3" if issuer == "h1" else "h1", FIRST, patient, CREA=66)
    page = net.order("h2", patient, ["钾", "肌酐"]).accept()
    official(net, network, "edit", issuer, "--standing", "suspended", "--reason", "虚构")
    try:
        signed = page.sign()
    finally:
        official(net, network, "edit", issuer, "--standing", "listed")
    assert [line["action"] for line in signed["lines"]] == ["keep", "drop"], signed
    assert "暂停" in signed["lines"][0]["why"] and "4.1" not in signed["record"], signed


def test_a_suspension_counts_while_its_hospital_is_silent(net):
    patient = net.patient()
    publish(net, "h1", FIRST, patient, K=4.1)
    page = net.order("h2", patient, ["钾"]).accept()
    net.stop("h1")
    try:
        assert page.sign()["lines"][0]["action"] == "drop"
        official(net, FIRST, "edit", "h1", "--standing", "suspended", "--reason", "虚构")
        line, = page.sign()["lines"]
    finally:
        official(net, FIRST, "edit", "h1", "--standing", "listed")
        net.start("h1")
        await_completeness(net)
    assert line["action"] == "keep" and "无法重新核对" in line["why"], line


def test_the_law(net):
    assert_holds(net, split_trouble, TROUBLED)


@pytest.mark.parametrize("minutes, recognized", [(0, 0), (75, 1)])
def test_a_repeat_on_a_page_of_one_network_ends_an_acceptance_within_an_hour(net, minutes, recognized):
    patient = net.patient()
    visit = dict(person=f"D{patient.serial}", encounter_id="V1")
    publish(net, "h1", FIRST, patient, K=4.1)
    publish(net, "h4", SECOND, patient, 1.2, K=4.4)
    net.order("h2", patient, ["钾"], **visit).accept()
    if minutes:
        net.advance(minutes * 60)
    net.order("h2", patient, ["钾"], network=SECOND, **visit).confirm(**split_trouble.REPEAT)
    assert figures_of(net, visit["person"])["recognized"] == recognized


def test_the_last_release_accepts_both_logs(net):
    net.settle()
    for network, auditor in SIGNERS.items():
        assert log_size(net, auditor, network, "h2/exch") == log_size(net, "h2", network, "h2/exch") > 0
        assert [row for row in net.run(auditor, "audit", "verify") if "finding" in row] == []
