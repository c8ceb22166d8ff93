# Tier: change
# Goal: a physician's last word on a test decides the order, the record and the case file, and her page opens in no other browser.
# Method: seeded visits are compared with the model in visit_law.py; HR_PATIENTS sets their number.  The other stories take one door each.
"""The law of the last word, which RESULTS.md states."""
import base64
import http.cookiejar
import io
import json
import os
import random
import re
import urllib.error
import urllib.parse
import urllib.request
import zipfile

import pytest

from attachments import pdf
from last_word import REASON, case_file, choices, enter_paper, press, result_in_all_reports, rows, tab
from network import RECALLS_BANNER, Order
from visit_law import Visit, run_together

REPEAT = dict(choice0="repeat", code0=REASON["code"], informed="patient")
VISITS_AT_ONCE = 50  # More would pass the limit of 64 unanswered disputes with one issuer.


def patient_with_results(net):
    patient = net.patient()
    net.publish("h1", rows(patient))
    return patient


def actions(page):
    return [line["action"] for line in page.sign()["lines"]]


def count_lookups(net):
    metrics = net.browser.open(net.system("h2")[0] + "/metrics", timeout=60).read().decode()
    return sum(map(int, re.findall(r"(?m)^huren_lookups_total\S* (\d+)", metrics)))


def answer_disputes(net):
    net.settle()
    for dispute in net.run("h1", "doubt", "list", "--open", codes=(0, 1)):
        net.run("h1", "doubt", "answer", dispute["doubt"], "confirmed", codes=(0, 1))  # One answer may end two disputes.
    net.settle()


def test_seeded_visits(net):
    patients = [net.patient() for _ in range(int(os.environ.get("HR_PATIENTS", 24)))]
    net.publish("h1", [row for patient in patients for row in rows(patient)])
    token = net.run("h2", "token", "new", "--role", "doctor", "--name", "D1")[0]["token"]
    visits = [Visit(net, patient, random.Random(f"{os.environ.get('HR_SEED', 1)}/{number}"), token if number % 4 == 0 else None)
              for number, patient in enumerate(patients)]
    for first in range(0, len(visits), VISITS_AT_ONCE):
        if first > 0:
            answer_disputes(net)
        run_together(net, visits[first:first + VISITS_AT_ONCE])


def test_agreeing_pages_leave_each_other_alone(net):
    patient = patient_with_results(net)
    first, second = (net.order("h2", patient, ["钾", "钠"], encounter_id="V1") for _ in range(2))
    before = count_lookups(net)
    assert actions(first.confirm(**REPEAT)) == ["keep", "drop"] and count_lookups(net) == before, "her own choices are no news"
    assert actions(second.confirm(**REPEAT)) == actions(first) == ["keep", "drop"]


def test_only_her_own_word_binds_her_pages(net):
    patient = patient_with_results(net)
    hers = net.order("h2", patient, ["钾", "钠"], encounter_id="V1")
    net.order("h2", patient, ["钾", "钠"], encounter_id="V1", person="D2").confirm(**REPEAT)
    before = count_lookups(net)
    assert hers.load(hers.url).preselected() == ["choice0", "choice1"] and count_lookups(net) == before, "a colleague's choices are no news"

    lines = net.ask("h2", "lookup", patient, ["钾", "钠"], encounter_id="V1", person="D2")["lines"]
    assert [line["cause"] for line in lines] == ["none", "accepted_before"], "only pages and cards recall a repeat"

    net.order("h2", patient, ["肌酐"], encounter_id="V1", person=None).confirm(**REPEAT)
    assert net.order("h2", patient, ["肌酐"], encounter_id="V1", person=None).preselected(), "without a staff number, no choice is carried on"


def test_a_repeat_elsewhere_holds_while_the_issuer_is_silent(network):
    net = network()
    page = net.order("h2", patient_with_results(net), ["钾", "钠"], encounter_id="V1").accept()
    press(result_in_all_reports(page, "钾"), "outcome", what="repeated", **REASON)
    net.stop("h1")
    assert actions(page) == actions(page.load(page.url).confirm()) == ["keep", "drop"]


def test_an_undo_elsewhere_reopens_a_carried_acceptance(net):
    patient = patient_with_results(net)
    first = net.order("h2", patient, ["钾"], encounter_id="V1").accept()
    second = net.order("h2", patient, ["钾"], encounter_id="V1")
    assert actions(second) == ["drop"]
    choices(first)
    assert actions(second) == ["keep"]


@pytest.mark.parametrize("visit", [dict(encounter_id="V1"), {}, dict(person=None)], ids=["visit", "day", "anonymous"])
def test_the_his_can_undo_a_pages_own_acceptance(net, visit):
    page = net.order("h2", patient_with_results(net), ["钾", "钠"], **visit).accept()
    decisions = {item["item"]: item["decision"] for item in page.sign()["recognized"]}
    net.call("h2", "outcome", decision=decisions["LAB.NA"], what="undone")
    answer = page.sign()
    assert not answer["settled"] and [line["action"] for line in answer["lines"]] == ["drop", "keep"] and "141" not in answer["record"]
    assert actions(page.load(page.url).accept()) == ["drop", "drop"] and page.sign()["settled"], "she may still change her mind"


def test_an_old_tab_asks_before_it_undoes_a_repeat(net):
    for is_on_same_page in True, False:
        old = net.order("h2", patient_with_results(net), ["钾", "钠"], encounter_id="V1")
        if is_on_same_page:
            tab(old).confirm(**REPEAT)
        else:
            press(result_in_all_reports(old, "钾"), "outcome", what="repeated", **REASON)
        assert actions(old)[0] == "keep"
        assert old.confirm().preselected() == ["choice1"] and "您此前选择了复查" in old.text and actions(old)[0] == "keep", old.text
        assert actions(old.accept()) == ["drop", "drop"], "she may still change her mind"


def test_tabs_keep_an_unconfirmed_repeat(net):
    page = net.order("h2", patient_with_results(net), ["钾"])
    for button in "noted", "zh":
        assert press(choices(page), "noted", choice0="accept").preselected() == ["choice0"]
        assert press(page, button, **REPEAT).fields["choice0"] == "repeat"
    assert re.search(r'/noted"[^>]*>本次医嘱', page.html) and re.search(r'formaction="[^"]*/en"[^>]*>English', page.html)


def test_paper_reports_belong_to_their_tests_and_patient(net):
    patient = net.patient()
    page = net.order("h2", patient, ["尿酸", "镁"], encounter_id="V1")
    enter_paper(enter_paper(page, 0, "P1", "301"), 1, "P2", "0.9").accept()
    assert not net.order("h2", net.patient(), ["尿酸", "镁"], encounter_id="V1").accepts
    later = net.order("h2", patient, ["尿酸", "镁"], encounter_id="V2")
    assert len(later.accepts) == 2 and actions(later) == ["keep", "keep"]

    page = net.order("h2", patient, ["镁", "钾", "尿酸"], encounter_id="V1")
    assert re.findall(r"【(.*?)】医院(P\d).*：(.*)。", page.sign()["record"]) == [("镁", "P2", "0.9"), ("尿酸", "P1", "301")]
    assert press(page, "unpaper", item="LAB.UA").accepts == ["choice0"] and list(case_file(page)) == ["镁"]
    assert "纸质报告已被移除" in page.text and "已被更正" not in page.text.replace(RECALLS_BANNER, ""), page.text


def follow_card(net, patient, line, feedback=None):
    """Call CDS Hooks without a visit number, report `feedback` on the first card, and follow its link."""
    url, token = net.system("h2")

    def post(path, **body):
        headers = {"Authorization": "Bearer " + token, "Content-Type": "application/json"}
        return json.load(net.browser.open(urllib.request.Request(url + "/cds-services/huren-order-sign" + path, json.dumps(body).encode(), headers), timeout=60))

    draft = dict(resourceType="ServiceRequest", id="1", status="draft", intent="order", code=dict(text=line))
    context = dict(userId="Practitioner/D1", patientId="p", draftOrders=dict(resourceType="Bundle", entry=[dict(resource=draft)]))
    person = dict(resourceType="Patient", id="p", identifier=[dict(system="urn:oid:2.16.156.10011.1.3", value=patient.card)])
    card = post("", hook="order-sign", hookInstance="1", context=context, prefetch=dict(patient=person), extension=dict(huren=dict(encounter="outpatient")))["cards"][0]
    if feedback:
        assert post("/feedback", feedback=[dict(card=card["uuid"], **feedback)])["recorded"] == 1
    return Order(net, "h2", dict(url=card["links"][0]["url"]))


def test_a_cards_page_says_what_she_must_change(net):
    page = follow_card(net, patient_with_results(net), "钾").accept()
    assert "请在院内系统中处理：钾" in page.text and "请删除此项" in page.text and "不再开单" not in page.text and "stays-open" in page.html
    assert "请重新开立" in choices(page).confirm(**REPEAT).text, "she may have deleted it meanwhile"
    assert "请修改此项" in follow_card(net, patient_with_results(net), "肾功能").accept().text
    assert "请重新开立" in follow_card(net, patient_with_results(net), "钾", dict(outcome="accepted")).confirm(**REPEAT).text

    page = follow_card(net, patient_with_results(net), "钾", dict(outcome="overridden", overrideReason=dict(reason=dict(code=REASON["code"]))))
    assert not page.preselected() and "院内系统" not in page.confirm(**REPEAT).text
    launched = net.order("h2", patient_with_results(net), ["钾"]).accept()
    assert "1 项不再开单" in launched.text and "请删除此项" not in launched.text and "stays-open" not in launched.html


def test_she_can_dispute_a_report_again_only_for_a_graver_reason(net):
    page = net.order("h2", patient_with_results(net), ["钾"], encounter_id="V1")
    result = result_in_all_reports(page, "钾")
    assert "尚未发送" in press(result, "doubt", reason="other").text and tab(page).preselected() == ["choice0"]
    press(result, "doubt", note="单位不对")
    result = result_in_all_reports(page, "钠")
    assert re.findall(r"<option value=(patient|value|images|other)>", result.html.partition("/doubt")[2]) == ["patient", "value", "images"]
    press(result, "doubt", reason="patient")
    assert "/doubt" not in result_in_all_reports(page, "钠").html and "/doubt" in result_in_all_reports(page, "肌酐").html


def test_a_dispute_marks_the_filed_report_and_claims_no_new_value(net):
    page = net.order("h2", patient_with_results(net), ["钾", "肌酐"], encounter_id="V1").accept()
    press(result_in_all_reports(page, "钾"), "doubt", reason="patient")
    assert "对含钾的报告提出疑问" in page.load(page.url).text and "最新报告" not in page.text, page.text
    with zipfile.ZipFile(io.BytesIO(net.browser.open(urllib.request.Request(page.url + "/chart.zip", headers={"Accept-Language": "zh-CN"}), timeout=60).read())) as archive:
        reports = [archive.read(name).decode() for name in archive.namelist() if name.startswith("report-")]
    assert sorted(("肌酐" in report, "提出疑问" in report) for report in reports) == [(False, True), (True, False)]


@pytest.mark.parametrize("has_read", [True, False])
def test_she_can_accept_a_repeated_result_only_after_reading_its_dispute(net, has_read):
    patient = patient_with_results(net)
    net.order("h2", patient, ["肌酐"], encounter_id="V1").confirm(**REPEAT)
    page = net.order("h2", patient, ["肌酐"], encounter_id="V1")
    earlier = tab(page)
    repeated = page.sign()["repeated"]
    press(result_in_all_reports(page, "尿素"), "doubt", reason="value")
    assert page.sign()["repeated"] == repeated and len(repeated) == 1, "the dispute leaves her repeat"

    page = choices(page) if has_read else earlier
    assert ("待核实" in page.text) == has_read
    assert actions(page.confirm(choice0="accept")) == ["drop" if has_read else "keep"], page.text


def test_an_accepted_emergency_row_is_not_ordered_as_usual(net, browser):
    page = net.order("h2", patient_with_results(net), ["钾"], encounter="emergency")
    assert "<p class=pick>照常开单" in page.html
    assert "<p class=pick>照常开单" not in press(page, "noted", choice0="accept").html

    def decision_after_click():
        return browser.value("document.querySelector('.anyway').click(), document.querySelector('.line .pick').innerText")

    browser.open(net.ask("h2", "launch", patient_with_results(net), ["钾"], encounter="emergency")["url"])
    assert decision_after_click() == "" and decision_after_click() in ("照常开单", "Order as usual")
    decision_after_click()
    browser.click(".sum .main")
    assert "钾 4.2" in browser.value("document.getElementById('record').value")


def new_browser(cookies=True):
    return urllib.request.build_opener(urllib.request.ProxyHandler({}), *[urllib.request.HTTPCookieProcessor(http.cookiejar.CookieJar())] * cookies)


def shown_at(browser, url):
    """Return the address at which the browser is shown a patient, or None."""
    try:
        answer = browser.open(url, timeout=60)
    except urllib.error.HTTPError:
        return None
    return answer.url if "林小禾" in answer.read().decode() else None


def test_a_page_belongs_to_one_browser(net, clock):
    bound, bare = (net.ask("h2", "launch", net.patient(), ["钾"], peek=True) for _ in range(2))
    hers, without_cookies = new_browser(), new_browser(cookies=False)
    assert not shown_at(hers, bound["url"].rpartition("/")[0] + "/" + bound["page"]), "what the HIS stores is no link"
    address = shown_at(hers, bound["url"])
    assert address and not any(shown_at(new_browser(cookies), url) for cookies in (True, False) for url in (bound["url"], address))

    bare_address = shown_at(without_cookies, bare["url"])
    assert shown_at(without_cookies, bare["url"]) == bare_address, "a second click"
    clock.advance(minutes=2)
    assert not shown_at(new_browser(), bare["url"]) and shown_at(without_cookies, bare_address) and shown_at(hers, bound["url"])


def test_a_click_renews_the_access_to_an_attachment(net, clock):
    patient, tracing = net.patient(), pdf("tracing")
    net.publish("h1", [patient.row("钾", "4.2", 互认项目代码="LAB.K", 单位="mmol/L", attachment=base64.b64encode(tracing).decode())])
    page = press(net.order("h2", patient, ["钾"]), "result", row=0)
    link = urllib.parse.urljoin(page.url, re.search(r'href="([^"]*/attachment/[^"]*)"', page.html)[1])
    before = count_lookups(net)
    for minutes, lookups in (0, 0), (21, 1), (1, 1):
        clock.advance(minutes=minutes)
        assert (net.browser.open(link, timeout=60).read(), count_lookups(net) - before) == (tracing, lookups)


def test_a_typed_search_goes_by_the_day_or_by_its_number(net, clock):
    url, patient = net.system("h2")[0], patient_with_results(net)
    token = net.run("h2", "token", "new", "--role", "doctor", "--name", "D7")[0]["token"]

    def search(items, number=patient.card, visit=""):
        """She signs in anew each time, so that only the log can remember."""
        page = Order(net, "h2", dict(url=net.ask("h2", "launch", patient, ["氯"])["url"]))
        page.load(url + "/login", urllib.parse.urlencode(dict(token=token)).encode())
        assert "name=visit" in page.html
        return page.load(url + "/lookup", urllib.parse.urlencode(page.fields | dict(type="RI", number=number, items=items, visit=visit)).encode())

    search("钾 肌酐").confirm(**REPEAT)
    search("尿素", visit="ZY1").accept()
    page = search("钾 钠", f"\u202a{patient.card[:6]} {patient.card[6:]}")
    assert page.preselected() == ["choice1"] and re.search("[男女].*岁", page.text), page.text
    assert sorted(case_file(page.confirm(**REPEAT))) == ["肌酐", "钠"]

    clock.advance(days=1)
    assert list(case_file(search("尿素", visit=" ZY1"))) == ["尿素"]
    page = search("钾")
    assert page.preselected() == ["choice0"] and list(case_file(page.accept())) == ["钾"]
