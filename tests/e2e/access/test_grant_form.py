# Tier: change
# Goal: medical affairs and a hosted clinic share a restricted report from "Patient's rights", and share nothing else by it.
import os
import pathlib
import re

import pytest

from form_filling import Page
from harness import mixed_program
from http_node import Node
from network import Network, ago
from nodes import until
from session import Session

GRANT, REVOKE = "/access/patient/grant", "/access/patient/revoke"
UNMAPPED = "含有未归入互认项目的结果"


@pytest.fixture(scope="module")
def net(work, old):
    """h1 hosts the clinic h3, and the regulator runs the last release."""
    os.environ |= {"HUREN": mixed_program(work, old, "regulator"), "HUREN_LOOKUP_TIMEOUT_MS": "8000"}
    return Network(work, HR_HOSTED="h1")


@pytest.fixture(scope="module")
def clerk(net):
    return Session.of_new_token(Node(net.home("h1")), "affairs", "--name", "Y7")


def potassium(patient, value, days):
    return patient.row("钾", value, days, 互认项目代码="LAB.K", 单位="mmol/L", 参考区间="3.5-5.3")


def with_two_reports(net, *options):
    patient = net.patient()
    net.publish("h1", [potassium(patient, "4.11", 1), potassium(patient, "4.22", 2)], *options)
    return patient


def rights(user, patient, **fields):
    return Page(user, user.post("/access/patient", type="RI", number=patient.card, **fields))


def filled(page, **fields):
    """The form of grants, for the report of yesterday."""
    box = re.search(rf"name=(report\d+) value=1> {ago(1)[:10]}", page.html)[1]
    return page.form(GRANT).fill(**{box: "1"} | dict(to="h2", days="7", consented="1") | fields)


def values_at_h2(net, patient):
    return {result["value"] for result in net.ask("h2", "lookup", patient, ["钾"])["results"] if result.get("value")}


def grants(net, patient, *options):
    return [row["report_id"] for row in net.run("h1", "release", "--list", *options) if row["report_id"].startswith(f"R{patient.serial}-")]


def test_a_grant_opens_the_ticked_report_until_it_is_revoked(net, clerk):
    patient = with_two_reports(net, "--hold")
    page = rights(clerk, patient)
    form = page.form(GRANT)
    assert len(form.boxes) == 3 and not any(box in form.fields for box in form.boxes) and form["to"] == ""
    assert not re.search(r"Potassium|钾|4\.11|LAB", page.text) and not values_at_h2(net, patient)

    granting = filled(page, days="７")
    granted = granting.send()
    until("h2 reads the granted report alone", lambda: values_at_h2(net, patient) == {"4.11"})
    sheet = granting.send().text
    assert len(re.findall(rf"granted access to a restricted report no\. R{patient.serial}-24, for .*?, until .*? staff Y7", sheet)) == 1, sheet

    assert "revoked access to a restricted report" in granted.form(REVOKE).send().text
    assert not grants(net, patient) and not values_at_h2(net, patient)
    again = granting.send()
    assert "a grant was revoked" in again.text and not grants(net, patient), "a reload does not undo the revocation"

    events = "".join(path.read_text() for path in pathlib.Path(net.home("h1")).glob("events-*"))
    assert all(re.search(rf"(?m)^(?=.*Y7)(?=.*done).*POST {path}", events) for path in (GRANT, REVOKE)) and patient.card not in events, events

    net.settle()
    for kind in "replay", "reconcile", "find":
        summary = net.run("regulator", "audit", kind, codes=(0, 1))[-1]["summary"]
        assert summary["entries"] > 0 and summary["proofs"] == summary["unknowns"] == 0, net.last.stdout


def test_a_granted_result_without_a_code_is_not_called_missing(net, clerk):
    patient = net.patient()
    net.publish("h1", [patient.row("HIV抗体", "阴性", 1)], codes=(1,))  # The import reports the missing code.
    filled(rights(clerk, patient)).send()
    page = until("h2 hears of the granted report", lambda: UNMAPPED in (order := net.order("h2", patient, ["HIV抗体"])).text and order)
    assert not page.launched["complete"] and "调阅并不完整" in page.text and not page.accepts, page.text
    assert [hospital["institution"] for hospital in net.ask("h2", "lookup", patient, ["HIV抗体"])["unseen"]] == ["h1"]

    other = net.order("h2", patient, ["钾"])
    assert other.launched["complete"] and UNMAPPED not in other.text and "HIV" not in other.html, other.text


def test_an_incomplete_form_grants_nothing_and_keeps_what_was_typed(net, clerk):
    patient = with_two_reports(net, "--hold")
    assert "Tick the reports" in rights(clerk, patient).form(GRANT).fill(to="h2", consented="1").send().text
    for fields, says in (dict(consented=""), "consented"), (dict(to=""), "Choose the recipient"), (dict(days="0"), "1 to 3650"), (dict(days="3651"), "1 to 3650"):
        refusal = filled(rights(clerk, patient), **fields).send()
        assert refusal.status == 422 and says in refusal.text and re.search(r"name=report\d+ value=1 checked", refusal.html), refusal.text
    assert not grants(net, patient)


def test_an_opt_out_is_overridden_only_after_its_own_question(net, clerk):
    patient = with_two_reports(net)
    assert "no restricted report" in rights(clerk, patient).text
    net.run("h1", "optout", "out", "--patient", "RI:" + patient.card)
    question = filled(rights(clerk, patient)).send()
    assert "has refused the sharing" in question.text and not grants(net, patient)
    question.form(GRANT).press("despite_opt_out").send()
    assert grants(net, patient) == [f"R{patient.serial}-24"]


def test_what_the_node_refuses_is_not_shown_as_done(net, clerk):
    def status_of(path, form, **changes):
        return Page(clerk, clerk.post(path, **{name: value for name, value in form.fields if name != "proof"} | changes)).status

    patient = with_two_reports(net, "--hold")
    assert status_of(GRANT, filled(rights(clerk, patient)), to="h9") in (409, 422) and not grants(net, patient)
    revoking = filled(rights(clerk, patient)).send().form(REVOKE)
    assert status_of(REVOKE, revoking, leaf="9999") in (409, 422) and grants(net, patient)


def test_a_revocation_that_is_sent_twice_spares_the_next_grant(net, clerk):
    patient = with_two_reports(net, "--hold")
    revoking = filled(rights(clerk, patient)).send().form(REVOKE)
    filled(revoking.send()).send()
    assert revoking.send().status == 409 and grants(net, patient)


def test_the_page_lists_each_current_report_once_with_its_own_grants(net, clerk):
    patient = net.patient()
    sodium = patient.row("钠", "140", 1, 互认项目代码="LAB.NA", 单位="mmol/L")
    reports = [potassium(patient, "4.11", days) for days in (1, 2, 3)]
    for rows in reports, [sodium], [reports[2] | {"结果状态": "作废"}]:
        net.publish("h1", rows, "--hold", settle=False)
    page = filled(rights(clerk, patient)).send()
    assert len(re.findall(r"name=report\d+ ", page.html)) == 2 and page.text.count("may read it until") == 1, page.text

    page = page.form(GRANT).fill(**dict.fromkeys(re.findall(r"name=(report\d+) ", page.html), "1"), to="h2", days="7", consented="1").send()
    assert page.text.count("may read it until") == 2, page.text


def test_a_report_that_waits_cannot_be_granted(net, clerk):
    patient = net.patient()
    net.publish("h1", [potassium(patient, "4.11", 1) | {"结果状态": "Q7"}], "--hold", codes=(1, 2))
    assert net.ask("h2", "lookup", patient, ["钾"])["results"], "its stand-in is published"
    assert GRANT not in rights(clerk, patient).html


def test_a_clinic_grants_only_its_own_reports(net, clerk):
    host = Node(net.home("h1"))
    doctor, operator = Session.of_new_token(host, "doctor,operator", "--member", "h3", "--name", "C1"), Session.of_new_token(host, "operator", "--name", "IT")
    patient = with_two_reports(net, "--hold")
    assert "href=/access/patient" in Page(doctor, "/").html.replace('"', "")
    assert GRANT not in rights(operator, patient).html and "no restricted report" in rights(doctor, patient).text

    of_host = filled(rights(clerk, patient))
    doctor.post(GRANT, **{name: value for name, value in of_host.fields if name != "proof"})
    assert not grants(net, patient)

    net.publish("h1", [potassium(patient, "4.33", 1) | {"报告单号": f"R{patient.serial}-C"}], "--hold", "--member", "h3")
    filled(rights(doctor, patient)).send()
    assert grants(net, patient, "--member", "h3") == [f"R{patient.serial}-C"] and not grants(net, patient)
    assert REVOKE not in rights(clerk, patient).html


def test_an_erased_report_and_an_ended_grant_are_not_listed(net, clerk, clock):
    erased, granted = with_two_reports(net, "--hold"), with_two_reports(net, "--hold")
    net.run("h1", "erase", "--patient", "RI:" + erased.card, "--reason", "wish", "--yes")
    assert GRANT not in rights(clerk, erased).html
    assert REVOKE in filled(rights(clerk, granted)).send().html

    clock.advance(days=9)
    page = rights(Session.of_new_token(Node(net.home("h1")), "affairs", "--name", "Y7"), granted)
    assert GRANT in page.html and REVOKE not in page.html, page.text
