# Tier: change
# Goal: a hospital in two networks hears of results and corrections in both, and of each only once.
# Method: it orders at a county hospital.  Two issuers are in both of its networks, and one only in the second.
"""Orders and recalls at `county`, which shares both networks with `town` and `old`, and the second with `city`."""
import io
import itertools
import os
import pathlib
import re
import zipfile

import pytest

import last_word
from founded import Founded, words
from harness import WORK
from network import ago
from nodes import until

FIRST, SECOND = "hb", "yc"
WAITS = "Q"  # Nobody knows this status, so only a stand-in is published.
UNITS = {"钾": ("mmol/L", "3.5-5.3"), "钠": ("mmol/L", "137-147"), "氯": ("mmol/L", "99-110"), "血钾X": ("mmol/L", "3.5-5.3"), "自建酶": ("U/L", "0-40"),
         "HIV抗体": ("", "阴性")}


@pytest.fixture(scope="module")
def net(old):
    net = Founded(WORK, old=old)
    found(net)
    return net


def bureau(net, *command):
    net.run("bureau", "network", *command, "--key", f"{net.work}/yc/official.key")


def found(net):
    for name in "county", "town", "old":
        net.invite(name, "420581")
    net.admit("county", "town", "old")
    net.assess(["county", "town", "old"], ["LAB.K", "LAB.NA", "LAB.CL"])
    out, heard, members = f"{net.work}/yc", [], ("county", "town", "city", "old")
    os.mkdir(out)
    net.run("bureau", "network", "create", "--name", "市卫生健康委", "--institution", "bureau", "--region", "420500", "--network", SECOND,
            "--no-passphrase", "--no-recovery", "--out", out, *net.addresses("bureau"))
    net.start("bureau")
    net.stop("county", "town", "old")
    for name in members:
        net.run("bureau", "network", "invite", name, "--name", f"{name}院", "--level", "三级甲等", "--ownership", "public", "--territory", "420581", "--out", out)
        joined = net.run(name, "join", f"{out}/invitations/{name}.invitation", *(net.addresses(name) if name == "city" else ["--no-service"]))[0]
        heard.append(f"{name}={joined['fingerprint'].replace(' ', '-')}")
    bureau(net, "approve", *heard)
    rows = [f"{name},LAB.{item},provincial,{ago(days)[:10]},yes\n" for name in members for item in ("K", "NA", "CL") for days in range(20, 750, 90)]
    bureau(net, "quality", net.file("quality.csv", "institution,item,organiser,date,passed\n" + "".join(rows)))
    net.start(*members)
    until("all are members", lambda: all(n["member"] for name in members for n in net.networks(name).values()))
    net.settle()
    for name, network in ("town", FIRST), ("town", SECOND), ("city", SECOND):
        publish(net, name, [network], net.patient(), 钾=4)

    stranger = net.patient()
    for name in "county", "town":
        until("every hospital was heard since the restart",
              lambda: all(net.order(name, stranger, ["钾"], network=network).launched["complete"] for network in (FIRST, SECOND)))


def size(net, name, network, log):
    return sum(row["size"] for row in net.networks(name)[network]["logs"] if f"/{log}" in row["origin"])


def publish(net, name, into, patient, days=1, reader="county", status="final", held="", codes=(0,), **values):
    rows = [patient.row(test, str(value), days, status=status, held=held, 单位=UNITS[test][0], 参考区间=UNITS[test][1]) for test, value in values.items()]
    for network in into:
        net.publish(name, rows, "--network", network, codes=codes, settle=False)
        wanted = size(net, name, network, f"{name}/pub")
        until("the report arrives", lambda: size(net, reader, network, f"{name}/pub") == wanted)


def flags(order):
    return {flag for flag in ("show", "interrupt", "complete") if order.launched[flag]}


def actions(order):
    return [line["action"] for line in order.sign()["lines"]]


def poll(net, visit, cursor="start", **more):
    rows = net.call("county", "recall", cursor=cursor, **more)
    assert [row["side"] for row in rows].count("cursor") == 1, rows
    return [use for row in rows for use in row.get("uses", []) if use.get("encounter") == visit], rows[-1]["cursor"]


def test_a_patient_without_foreign_entries_is_not_looked_up_there(net):
    patient = net.patient()
    publish(net, "county", [SECOND], patient, 钠=140)
    before = size(net, "county", SECOND, "county/exch")
    order = net.order("county", patient, ["钾"])
    assert flags(order) == {"complete"} and "name=network" not in order.html, (order.launched, order.text)
    assert size(net, "county", SECOND, "county/exch") == before


def test_a_paper_that_the_second_network_has_recalled_cannot_be_accepted(net):
    def with_paper(hospital, *later):
        patient = net.patient()
        publish(net, "city", [SECOND], patient, 钾=4.2)
        for status, value in later:
            publish(net, "city", [SECOND], patient, status=status, 钾=value)
        page = net.order("county", patient, ["钾"], encounter_id=f"P{patient.serial}")
        return last_word.press(page, "paper", hospital=hospital, day=ago(1)[:10], report=patient.report()["报告单号"], printed0="4.2")

    assert with_paper("city院").accepts and with_paper("town院", ("withdrawn", 4.2)).accepts
    for version, said in (("withdrawn", 4.2), "已撤回"), (("corrected", 4.9), "已更正"):
        page = with_paper("city院", version)
        assert not page.accepts and f"出具机构{said}部分结果" in page.text, page.text


def test_a_result_that_only_the_second_network_has_recalled_cannot_be_accepted(net):
    """The issuer is out of the first network while it changes its reports, which leaves that network as a late drive would."""
    def restart_issuer(settings):
        net.stop("town")
        config.write_text(settings)
        net.start("town")

    changes = [(net.patient(), dict(status="withdrawn", 钾=4.2), "撤回或替换"), (net.patient(), dict(status="corrected", 钾=4.9), "4.9")]
    for patient, _, _ in changes:
        publish(net, "town", [FIRST, SECOND], patient, 钾=4.2)
    config = pathlib.Path(net.home("town"), "config.yaml")
    settings = config.read_text()
    restart_issuer(re.sub(rf"  - name: {FIRST}\n(    .*\n)*", "", settings))
    try:
        for patient, change, _ in changes:
            publish(net, "town", [SECOND], patient, **change)
    finally:
        restart_issuer(settings)
        stranger = net.patient()
        until("it is heard again", lambda: net.order("county", stranger, ["钾"]).launched["complete"])

    for patient, _, said in changes:
        page = net.order("county", patient, ["钾"])
        assert "不能采用" in page.text and "非互认项目" not in page.text and said in page.text and not page.accepts, page.text
        assert not any(result["decisions"] for result in net.ask("county", "lookup", patient, ["钾"])["results"])


def test_a_paper_report_belongs_to_the_patient_in_both_networks(net):
    patient = net.patient()

    def page(network):
        return net.order("county", patient, ["钾"], encounter_id="V1", network=network, person="D" + network)

    last_word.enter_paper(page(FIRST), 0, "P1", "4.1")
    assert "4.1" not in last_word.enter_paper(page(SECOND), 0, "P1", "4.2").text, "it is mended in the other network"
    first = page(FIRST)
    assert "4.1" not in first.text and "4.2" in first.accept().sign()["record"] and list(last_word.case_file(first)) == ["钾"]
    last_word.press(page(SECOND), "unpaper", item="LAB.K")
    assert first.sign()["lines"][0]["action"] == "keep" and not page(FIRST).accepts and not last_word.case_file(first).get("钾")


def test_an_order_in_one_network_ends_an_acceptance_in_the_other(net):
    patient = net.patient()
    publish(net, "city", [SECOND], patient, 钾=4.1)
    page = net.order("county", patient, ["钾"], encounter_id="V1", network=SECOND).accept()
    assert list(last_word.case_file(page)) == ["钾"]
    assert net.order("county", patient, ["钾"], encounter_id="V1", encounter="emergency").sign()["lines"][0]["action"] == "keep"
    assert not last_word.case_file(page).get("钾")


def test_a_danger_of_the_second_network_interrupts_until_she_confirms_it_there(net):
    patient, visit = net.patient(), {"encounter_id": "V1"}
    publish(net, "city", [SECOND], patient, 钾=6.9)
    net.order("county", patient, ["钠"], **visit).confirm()
    page = net.order("county", patient, ["钠"], **visit)
    assert page.launched["interrupt"] and "6.9" in page.switch(SECOND).text

    page.confirm()
    page = net.order("county", patient, ["钠"], **visit)
    assert not page.launched["interrupt"] and "危急值" in page.text


def test_a_confirmation_leads_to_an_unread_danger(net):
    patient = net.patient()
    publish(net, "town", [FIRST], patient, 钠=141)
    publish(net, "city", [SECOND], patient, 0.5, 钾=6.9)
    page = net.order("county", patient, ["钠"], encounter_id="V2").accept()
    assert not page.sign()["settled"]
    assert f"网络 {SECOND} 中" not in page.confirm().text and "6.9" in page.text
    signed = page.confirm().sign()
    assert signed["settled"] and "6.9" in signed["record"] and actions(page) == ["drop"]

    # She has now read it.
    assert net.order("county", patient, ["氯"], encounter_id="V2").confirm().sign()["settled"]


def test_a_confirmation_leads_to_an_emergencys_line(net):
    patient = net.patient()
    publish(net, "city", [SECOND], patient, 钾=4.2)
    page = net.order("county", patient, ["钾"], encounter="emergency").confirm()
    assert not page.sign()["settled"]
    signed = page.confirm().confirm().sign()
    assert signed["settled"] and [one["item"] for one in signed["repeated"]] == ["LAB.K"]


def test_only_a_skipped_network_with_entries_is_called_unsearched(net):
    patient, stranger = net.patient(), net.patient()
    publish(net, "town", [FIRST], patient, 钾=4.2)
    publish(net, "city", [SECOND], patient, 0.5, 钾=4.4)

    def is_unsearched(answer):
        note, = (caveat["text"] for caveat in answer["caveats"] if caveat["kind"] == "other_network")
        return "not searched" in note

    for more in {}, {"network": FIRST}:
        answer = net.ask("county", "lookup", patient, ["钾"], **more)
        assert not is_unsearched(answer) and answer["lines"][0]["offer"] == "shown"
    assert [is_unsearched(net.ask("county", "lookup", who, [], all=True)) for who in (patient, stranger)] == [True, False]


def case_file(net, patient, **visit):
    """Return the archive's name, the words of its list, and its number of reports."""
    answer = net.browser.open(net.order("county", patient, [], **visit).url + "/chart.zip")
    with zipfile.ZipFile(io.BytesIO(answer.read())) as archive:
        return answer.headers.get_filename(), words(archive.read("accepted.html").decode()), sum(name.startswith("report-") for name in archive.namelist())


def test_a_case_file_has_both_networks_and_each_report_once(net):
    patient, ward = net.patient(), {"encounter": "inpatient", "encounter_id": "ZY1"}
    publish(net, "town", [FIRST, SECOND], patient, 钠=141.5)
    publish(net, "city", [SECOND], patient, 0.5, 钾=4.27)
    for network, test in (FIRST, "钠"), (SECOND, "钠"), (SECOND, "钾"):
        result, = net.ask("county", "lookup", patient, [test], network=network, **ward)["results"]
        net.call("county", "outcome", decision=result["decisions"][0]["decided"], what="recognized", person="D1")
    name, listed, reports = case_file(net, patient, **ward)
    assert (name, listed.count("141.5"), listed.count("4.27"), reports) == ("chart.zip", 1, 1, 2), listed


def test_her_last_word_in_either_network_decides(net):
    """The law of test_last_word.py.  She decides in the first network and then in the second.  Then she signs, relaunches, or confirms her first tab again."""
    stories = [(net.patient(), *story) for story in itertools.product(["accept", "repeat"], ["accept", "repeat"], ["signs", "relaunches", "old tab"])]
    for name, network, value, days in ("town", FIRST, "4.1", 2), ("city", SECOND, "4.4", 1):
        net.publish(name, [story[0].row("钾", value, days, 单位="mmol/L", 参考区间="3.5-5.3") for story in stories], "--network", network, settle=False)
        wanted = size(net, name, network, f"{name}/pub")
        until("the reports arrive", lambda: size(net, "county", network, f"{name}/pub") == wanted)

    for patient, first, last, then in stories:
        page, reason = net.order("county", patient, ["钾"], encounter_id="V4"), dict(code0=last_word.REASON["code"], informed="patient")
        old = last_word.tab(page)
        page.confirm(choice0=first, **reason).switch(SECOND).confirm(choice0=last, **reason)
        if then == "relaunches":
            page = net.order("county", patient, ["钾"], encounter_id="V4")
        elif then == "old tab" and last == "repeat":
            old.confirm(choice0="accept")

        signed, story = page.sign(), (first, last, then)
        assert signed["settled"] or then != "signs", story
        if signed["settled"] and not signed.get("interrupt"):
            quoted = [value for value in ("4.1", "4.4") if value + " mmol/L" in signed["record"]]
            assert (signed["lines"][0]["action"], quoted) == (("drop", ["4.4"]) if last == "accept" else ("keep", [])), story
        remarks = {row[1]: row[-1].partition("：")[0] for row in last_word.case_file(page).get("钾", [])}
        # Her repeat within the hour takes the acceptance back, as in one network.
        overruled = [("4.1 mmol/L", "此后该项目又采用了另一份报告")] * (first == last == "accept")
        is_ordered_after_all = then == "relaunches" and signed["lines"][0]["action"] == "keep"
        assert remarks == ({} if is_ordered_after_all else dict(overruled + [("4.4 mmol/L", "")] * (last == "accept"))), story


def test_the_his_can_revoke_an_acceptance_in_either_network(net):
    for outcome in dict(what="undone"), dict(what="repeated", codes=[last_word.REASON["code"]], informed="patient"):
        patient = net.patient()
        publish(net, "town", [FIRST], patient, 钠=141)
        publish(net, "city", [SECOND], patient, 钾=4.4)
        page = net.order("county", patient, ["钠", "钾"]).accept().switch(SECOND).accept()
        assert actions(page) == ["drop", "drop"]
        for accepted in page.sign()["recognized"]:
            net.call("county", "outcome", decision=accepted["decision"], **outcome)
        assert actions(page) == ["keep", "keep"], outcome


def test_the_page_of_disputes_lists_and_answers_both_networks(net):
    patient = net.patient()
    publish(net, "county", [SECOND], patient, reader="city", 钾=4.2)
    result, = net.ask("city", "lookup", patient, ["钾"])["results"]
    net.run("city", "doubt", result["decisions"][0]["decided"], "value", "--note", "We measured 5.9")
    until("the page lists it", lambda: "We measured 5.9" in net.page("county", "operator", "/doubts"))
    dispute, = net.run("county", "doubt", "list", "--open", codes=(1,))
    net.run("county", "doubt", "answer", dispute["doubt"], "confirmed")
    assert "checked and confirmed" in net.page("county", "operator", "/doubts")


def test_the_record_quotes_a_later_reading_from_the_other_network_once(net):
    for networks_of_reading, issuer in ([SECOND], "city"), ([FIRST, SECOND], "town"):
        patient = net.patient()
        study = patient.examination("胸部CT平扫", "考虑炎症。", 4, 互认项目代码="CT.CHEST.PLAIN")
        reading = patient.examination("胸部CT平扫（外院影像会诊）", "考虑周围型肺癌。", 2, 互认项目代码="CT.CHEST.PLAIN")
        unrelated = patient.examination("头颅CT平扫", "老年性脑改变。", 1, 互认项目代码="CT.HEAD.PLAIN")
        for name, network, row in ("town", FIRST, study), ("city", SECOND, unrelated), *((issuer, network, reading) for network in networks_of_reading):
            net.publish(name, [row], "--network", network, settle=False)
            wanted = size(net, name, network, f"{name}/pub")
            until("the report arrives", lambda: size(net, "county", network, f"{name}/pub") == wanted)

        order = net.order("county", patient, ["胸部CT平扫"])
        assert "肺癌" in order.text
        record = order.accept().sign()["record"]
        assert ("炎症" in record, record.count("肺癌"), "脑改变" in record) == (True, 1, False), record


def test_the_rule_of_the_page_decides_the_window(net):
    for days, values, expected in (1, {"钠": 140}, {"show"}), (60, {"钠": 140}, {"complete"}), (1, {"钠": 112}, {"show", "interrupt"}), (1, {"钾": 6.9}, {"show", "interrupt"}):
        patient = net.patient()
        publish(net, "city", [SECOND], patient, days, **values)
        before = size(net, "county", SECOND, "county/exch")
        assert flags(net.order("county", patient, ["钾"], network=FIRST)) == expected
        order = net.order("county", patient, ["钾"])
        assert flags(order) == expected and order.launched["reports"] == (days == 1), (values, order.launched)
        assert ("有该患者的危急值" in order.text) == ("interrupt" in expected), order.text
        assert size(net, "county", SECOND, "county/exch") > before
    assert "未查到" not in order.text and "6.9" in order.switch(SECOND).text, order.text


def test_a_named_network_chooses_where_an_order_counts_but_hides_no_danger(net):
    patient = net.patient()
    publish(net, "town", [FIRST], patient, 2, 钾=4.1)
    publish(net, "city", [SECOND], patient, 1, 钾=6.9)
    order = net.order("county", patient, ["钾"], network=FIRST)
    assert "interrupt" in flags(order) and "6.9" in order.text and not order.preselected(), order.text
    assert not net.ask("county", "lookup", patient, ["钾"], network=FIRST)["results"][0]["preselected"]

    patient = net.patient()
    publish(net, "city", [SECOND], patient, 1, 钾=4.1)
    assert net.order("county", patient, ["钾"], network=FIRST).confirm().sign()["settled"], "the second network prompts for nothing"


def test_an_older_critical_value_is_named_until_either_network_has_a_recheck(net):
    for rechecked_in in FIRST, SECOND:
        patient = net.patient()
        publish(net, "city", [SECOND], patient, 40, 钾=6.9)
        assert "有该患者的危急值" in net.order("county", patient, ["钾"]).text
        publish(net, "town", [rechecked_in], patient, 钾=4.2)
        assert "有该患者的危急值" not in net.order("county", patient, ["钾"]).text


def test_a_late_critical_value_interrupts_an_unopened_link(net):
    patient = net.patient()
    link = net.ask("county", "launch", patient, ["钾"], peek=True)
    publish(net, "city", [SECOND], patient, 钾=6.9)
    assert net.call("county", "orders", page=link["page"])["interrupt"]


def test_a_newer_result_reopens_its_line_and_each_line_has_one_decision(net):
    patient = net.patient()
    publish(net, "town", [FIRST], patient, 1, 钾=4.2, 钠=141)
    order = net.order("county", patient, ["钾", "钠", "氯"], line_ids=["a", "b", "c"])
    assert order.preselected() == ["choice0", "choice1"], order.text
    assert actions(order.confirm()) == ["drop", "drop", "keep"]
    publish(net, "city", [SECOND], patient, 0.5, 钾=4.4)
    assert actions(order) == ["keep", "drop", "keep"] and SECOND in order.sign()["lines"][0]["why"], order.sign()
    assert net.order("county", patient, ["钾", "钠"]).preselected() == ["choice1"]
    signed = order.load(order.url).switch(SECOND).accept().sign()
    assert [(line["id"], line["action"]) for line in signed["lines"]] == [("a", "drop"), ("b", "drop"), ("c", "keep")], signed
    assert signed["settled"] and len(signed["recognized"]) == 2 and [part["item"] for part in signed["order"]] == ["LAB.CL"], signed
    assert "4.4" in signed["record"] and "141" in signed["record"] and "4.2" not in signed["record"], signed
    assert "已在另一网络中作出决定：钠" in order.text, order.text
    sheet = zipfile.ZipFile(io.BytesIO(net.browser.open(order.url + "/chart.zip").read())).read("sheet.html").decode()
    assert "<th scope=row>钾<" in sheet and "<th scope=row>钠<" not in sheet and "钠</p>" in sheet, sheet
    publish(net, "town", [FIRST], patient, 0.2, 钾=4.5)
    assert actions(order) == ["keep", "drop", "keep"]


# Each story has an unread report, its issuer, and whether a page and the API preselect the potassium that `town` drew two days ago.
# Only a page compares unmapped names with the order.
UNREAD = {"newer unmapped": (dict(血钾X=5.9), "old", [False, False]),
          "older unmapped": (dict(days=4, 血钾X=5.9), "old", [True, True]),
          "another unmapped test": (dict(自建酶=20), "old", [True, False]),
          "our own unmapped": (dict(血钾X=5.9), "county", [False, False]),
          "restricted": (dict(held="1", 钾=6.9), "old", [False, False]),
          "our own restricted": (dict(held="1", 钾=5.9), "county", [False, False]),
          "restricted of an earlier quarter": (dict(days=100, held="1", 钾=6.9), "old", [True, True]),
          "stand-in": (dict(status=WAITS, 钾=6.9), "old", [False, False]),
          "stand-in of another test": (dict(status=WAITS, 钠=141), "old", [True, True]),
          "restricted stand-in": (dict(status=WAITS, held="1", 钠=141), "old", [False, False]),
          "our own restricted stand-in": (dict(status=WAITS, held="1", 钾=5.9), "county", [False, False])}


def preselections(net, patient):
    return [bool(net.order("county", patient, ["钾"]).preselected()), net.ask("county", "lookup", patient, ["钾"])["lines"][0]["offer"] == "preselected"]


@pytest.mark.parametrize("story", UNREAD)
def test_an_unread_report_counts_alike_in_either_network(net, story):
    report, issuer, expected = UNREAD[story]
    for network in FIRST, SECOND:
        publish(net, "town", [FIRST], patient := net.patient(), 2, 钾=4.1)
        publish(net, issuer, [network], patient, codes=(0, 1), **report)
        assert preselections(net, patient) == expected, network


def test_a_restricted_part_of_the_same_draw_ends_no_preselection(net):
    publish(net, "town", [FIRST, SECOND], patient := net.patient(), 钾=4.1)
    # A sensitive test is restricted by itself, whereas a label would restrict its whole order.
    publish(net, "town", [SECOND], patient, HIV抗体="阴性")
    assert "held by the issuer" in [result["status"] for result in net.ask("county", "lookup", patient, ["钾"], network=SECOND)["results"]]
    assert preselections(net, patient) == [True, True]

    publish(net, "city", [SECOND], patient, held="1", 钠=141)
    assert preselections(net, patient) == [False, False]


def test_a_panel_comes_from_one_network(net):
    patient = net.patient()
    publish(net, "town", [FIRST], patient, 钾=4.2)
    publish(net, "city", [SECOND], patient, 钠=141, 氯=101)
    signed = net.order("county", patient, ["电解质"]).accept().switch(SECOND).accept().sign()
    assert len(signed["lines"]) == 1 and "LAB.K" in [part["item"] for part in signed["lines"][0]["parts"]], signed
    assert {one["item"] for one in signed["recognized"]} == {"LAB.NA", "LAB.CL"} and "4.2" not in signed["record"], signed


def test_a_report_in_both_is_shown_once_and_recalled_once(net):
    patient = net.patient()
    publish(net, "town", [FIRST, SECOND], patient, 钾=4.2)
    order = net.order("county", patient, ["钾"], encounter_id="both")
    assert order.preselected() and "complete" in flags(order) and order.launched["reports"] == 1 and "name=network" not in order.html, order.text
    order.confirm()
    publish(net, "town", [FIRST, SECOND], patient, 钾=6.8)
    for network in FIRST, SECOND:
        until("the correction arrives", lambda: [use["state"] for use in poll(net, "both", network=network)[0]] == ["changed"])
    (use,), cursor = poll(net, "both")
    assert use["outcome"] == "recognized" and not poll(net, "both", cursor)[0] and not poll(net, "both", poll(net, "both", network=FIRST)[1])[0]
    assert [task["kind"] for task in net.todo("county")].count("used") == 1
    assert words(net.page("county", "operator", "/recalls")).count("6.8") == 1
    assert "name=network" not in net.order("county", patient, ["钾"]).html
    net.call("county", "outcome", decision=use["decided"], what="read", person="D1")
    assert not poll(net, "both")[0] and "used" not in [task["kind"] for task in net.todo("county")]
    assert "name=network" not in net.order("county", patient, ["钾"]).html


def test_recall_and_outcome_need_no_network(net):
    patient = net.patient()
    publish(net, "city", [SECOND], patient, 钾=4.2)
    decided = net.ask("county", "lookup", patient, ["钾"], network=SECOND, encounter_id="city")["results"][0]["decisions"][0]["decided"]
    net.run("county", "outcome", decided, "recognized", "--network", FIRST, codes=(1,))
    net.run("county", "outcome", "00000000/1", "recognized", codes=(1,))
    net.run("county", "outcome", decided, "recognized", "--person", "D1")
    old_cursor = poll(net, "city", network=FIRST)[1]
    publish(net, "city", [SECOND], patient, 钾=6.8)
    until("the correction arrives", lambda: [use["state"] for use in poll(net, "city", old_cursor)[0]] == ["changed"])
    assert not poll(net, "city", poll(net, "city")[1])[0] and not poll(net, "city", network=FIRST)[0]
    net.call("county", "outcome", decision=decided, what="read", person="D1")
    assert not poll(net, "city")[0]
    assert [row["state"] for row in net.run("county", "recall", "overdue")] == ["counts"]


def test_an_issuer_that_is_silent_there_ends_the_preselection(net):
    patient = net.patient()
    publish(net, "town", [FIRST], patient, 钾=4.2)
    publish(net, "city", [SECOND], patient, 0.5, 钾=4.4)
    net.stop("city")
    order = net.order("county", patient, ["钾"])
    assert flags(order) == {"show", "interrupt"} and not order.preselected(), order.text
    order = net.order("county", patient, ["钠"])
    assert "另一网络中可能有此项结果" in order.text and "未查到" not in order.text, order.text


def test_only_an_ignored_report_raises_a_finding(net):
    patients = [net.patient() for _ in range(3)]
    for patient, into in zip(patients, ([FIRST, SECOND], [FIRST, SECOND], [FIRST])):
        publish(net, "county", into, patient, reader="town", 钾=4.2)
    orders = [net.order("town", patient, ["钾"]) for patient in patients]
    orders[0].accept()

    # A program cannot answer in the second network, so a result there is not eligible.
    publish(net, "county", [SECOND], there := net.patient(), reader="town", 钾=4.2)
    assert net.ask("town", "lookup", there, ["钾"])["items"][0]["state"] != "nothing_found"

    # Yesterday's page has expired, so the node's first launch of the day is monitoring.
    ward = {"encounter": "inpatient", "encounter_id": "ZY2"}
    publish(net, "town", [FIRST], inpatient := net.patient(), 钾=4.2)
    net.order("county", inpatient, ["钾"], **ward).accept()
    net.advance(25 * 3600)
    assert not net.order("county", inpatient, ["钾"], **ward).accepts
    for network, expected in (FIRST, [("open", 2)]), (SECOND, []):
        net.ask("town", "lookup", net.patient(), ["钾"], network=network)
        log, = [row["origin"] for row in net.networks("town")[network]["logs"] if "/town/exch/" in row["origin"]]
        until("the log is signed", lambda: all(row["head"] == row["size"] for row in net.networks("town")[network]["logs"] if row["own"]))
        said = net.run("town", "audit", "find", log, "--least", "1", "--open", "1", codes=(0, 1))
        assert [(row["finding"], row["count"]) for row in said if "finding" in row] == expected, said


def test_a_refused_basis_ends_the_preselection_unless_the_entries_are_ours(net):
    patient, ours, consent = net.patient(), net.patient(), {"basis": "consent", "consent_how": "oral", "consent_at": ago(0)[:10] + "T08:00:00+08:00"}
    for who, issuer in (patient, "town"), (ours, "county"):
        publish(net, "town", [FIRST], who, 0.5, 钾=4.2)
        publish(net, issuer, [SECOND], who, 钾=4.4)
    bureau(net, "access", "--basis", "consent", "--require-basis")
    until("the policy arrives", lambda: not net.run("county", "lookup", "--patient", ours.card, "--item", "LAB.K", "--network", SECOND, codes=(0, 1, 2)))

    offers = [net.ask("county", "lookup", who, ["钾"], **more)["lines"][0]["offer"] for who, more in ((patient, {}), (patient, consent), (ours, {}))]
    assert offers == ["shown", "preselected", "preselected"]
    assert [case_file(net, who, encounter_id="V3")[0] for who in (patient, ours)] == ["chart-incomplete.zip", "chart.zip"]


def test_a_stopped_node_lists_both_networks_and_reads_their_own_lists(net):
    net.official("items", net.file("list.csv", "code,limit_days\nLAB.K,7\n"), "--territory", "420500", "--mark", "宜昌HR", "--citation", "虚构〔2026〕1号", "--announced")
    until("the list arrives", lambda: all(net.networks(name)[FIRST]["packs"] == net.network("authority")["packs"] for name in ("county", "town")))
    publish(net, "town", [FIRST], patient := net.patient(), -0.9, 钾=4.2)
    net.stop("county")
    answer, = net.run("county", "lookup", "--patient", patient.card, "--item", "LAB.K", "--network", FIRST, "--attachments", net.work + "/files")
    assert "list-4205" in [decision["pack"] for decision in answer["results"][0]["decisions"]]

    assert {row["network"] for row in net.run("county", "recall", "list")} == {FIRST, SECOND}
    assert [row["side"] for row in net.run("county", "recall", "list", "--cursor", "start")].count("cursor") == 1
