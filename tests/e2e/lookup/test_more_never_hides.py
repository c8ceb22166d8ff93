# Tier: change
# Goal: a further report never hides a danger, and yet a true recheck ends it, banners stay few, and a baby is not taken for her mother.
# Method: further_reports.py tells seeded and fixed stories for twin patients.  The other stories predict a page.
import re
import urllib.parse

import pytest

from further_reports import BEFORE, FIXED, TESTS, UNRELATED, MoreNeverHides, banners, row_of, visible
from network import Network
from twins import assert_holds, sampled


@pytest.fixture(scope="module")
def net(work):
    return Network(work, 3)


def report(test, value, hours=20, **columns):
    return dict(test=test, value=value, hours=hours, **columns)


def patient_with(net, *reports):
    patient = net.patient()
    net.publish("h1", [row_of(patient, number, one) for number, one in enumerate(reports)])
    return patient


def test_the_law(net):
    law = MoreNeverHides()
    assert_holds(net, law, FIXED | sampled(law, 80))


@pytest.mark.parametrize("test, alarm, recheck", [("TNI", "12.73", "<0.01"), ("ketones", "3+", "阴性")])
def test_a_true_recheck_ends_the_alarm(net, test, alarm, recheck):
    patient = patient_with(net, report(test, alarm, 40, critical="是"), report(test, recheck))
    assert not net.order("h3", patient, [UNRELATED]).launched["interrupt"]
    assert not banners(net.order("h3", patient, [TESTS[test].item]))


def test_the_rechecks_of_eleven_tests_are_all_opened(net):
    tests = list(TESTS)[:11]
    alarms = [report(test, TESTS[test].values[-1], 60 + i, critical="是") for i, test in enumerate(tests)]
    rechecks = [report(test, TESTS[test].values[0], 20 + i) for i, test in enumerate(tests)]
    assert not net.order("h3", patient_with(net, *alarms, *rechecks), [UNRELATED]).launched["interrupt"]


@pytest.mark.parametrize("test, first, second, status", [
    ("protein", "阴性", "3+", "final"), ("CRP", "<0.5", "86", "final"), ("K", "6.87", "4.1", "final"),
    ("protein", "阴性", "阴性", "final"), ("head", "腔隙性脑梗死", "腔隙性脑梗死", "final"), ("group", "O型", "O", "final"),
    ("head", "腔隙性脑梗死", "未见明显异常", "corrected"), ("group", "AB型", "O型", "corrected")])
def test_a_reissue_or_copy_under_another_number_supersedes(net, test, first, second, status):
    patient = patient_with(net, report(test, first, wave=BEFORE), report(test, second, status=status))
    results = net.ask("h3", "lookup", patient, [TESTS[test].item])["results"]
    assert [(result["report_id"][-1], result["place"]) for result in results] == [("1", "leads"), ("0", "reported_earlier")]

    order = net.order("h3", patient, [TESTS[test].item])
    assert second in order.text and "beside" not in order.html and not banners(order)


@pytest.mark.parametrize("test, first, second", [("head", "腔隙性脑梗死", "颅骨未见骨折"), ("group", "AB型", "O型")])
def test_a_second_report_leads_and_the_first_stays_contradicted(net, test, first, second):
    patient = patient_with(net, report(test, first, wave=BEFORE), report(test, second))
    results = net.ask("h3", "lookup", patient, [TESTS[test].item])["results"]
    assert [(result["report_id"][-1], result["contradicted"]) for result in results] == [("1", False), ("0", True)]

    page = visible(net.order("h3", patient, [TESTS[test].item]).html)
    assert page.index(second) < page.index(first)
    assert page.count("【血型不一致】") == (test == "group")


def test_equal_bottles_share_the_banner_of_the_final_one(net):
    patient = patient_with(net, report("blood", "屎肠球菌", 50), report("blood", "屎肠球菌", 40, specimen="静脉血"), report("blood", "屎肠球菌", status="preliminary"))
    named = net.ask("h3", "lookup", patient, [UNRELATED], critical=True)["critical_values"]
    assert [value["report_id"][-1] for value in named] == ["1"]

    for item in UNRELATED, TESTS["blood"].item:
        [banner] = banners(net.order("h3", patient, [item]))
        assert banner.count("屎肠球菌") == 1 and "初步" not in banner


@pytest.mark.parametrize("test, alarm, later", [("blood", "屎肠球菌", "无细菌生长"), ("ketones", "4+", "1+")])
def test_a_banner_that_outlasts_a_later_result_does_not_deny_it(net, test, alarm, later):
    patient = patient_with(net, report(test, alarm, 40, critical="是"), report(test, later), report("K", "6.87", 30))
    for item in UNRELATED, TESTS[test].item:
        denies = {alarm in banner: "未见已确认的复查结果" in banner for banner in banners(net.order("h3", patient, [item]))}
        assert denies == {True: False, False: True}


def test_a_bottle_with_another_note_is_named_too(net):
    patient = patient_with(net, report("blood", "屎肠球菌", 40, note="万古霉素耐药"), report("blood", "屎肠球菌"))
    [banner] = banners(net.order("h3", patient, [UNRELATED]))
    assert banner.count("屎肠球菌") == 2


def test_one_test_has_one_banner_and_unclear_results_come_last(net):
    counts = [report("PLT", str(11 + i), 30 + 10 * i, status="preliminary") for i in range(5)]
    patient = patient_with(net, report("smear", "白细胞少量"), report("blood", "大肠埃希菌", 45), *counts)
    order = net.order("h3", patient, [TESTS["smear"].item])
    platelets, culture, smear = banners(order)
    assert platelets.count("血小板计数") == 1 and re.findall(r"(\d+)(?: ×10⁹/L)?\s*↓", platelets) == ["11", "12", "13", "14", "15"]
    assert "大肠埃希菌" in culture and "白细胞少量" in smear

    order.load(order.action.replace("/take", "/noted"), urllib.parse.urlencode(order.fields | {"noted0": "1"}).encode())
    assert re.findall(r"name=noted(\d)", order.html) == ["5", "6"]


def test_reports_beyond_the_limit_are_counted(net):
    patient = patient_with(net, *(report("PLT", "22", 100 - i / 4, status="preliminary") for i in range(260)))
    answer = net.ask("h3", "lookup", patient, [UNRELATED], critical=True)
    assert (len(answer["critical_values"]), answer["more_critical"]) == (256, 4)
    assert len(banners(net.order("h3", patient, [UNRELATED]))) == 1


def test_a_baby_sees_nothing_of_her_mother_without_a_doubt(net):
    patient = patient_with(net, report("K", "4.1"), report("NA", "140", name=""), report("CA", "2.3"))
    assert not net.ask("h3", "lookup", patient, ["LAB.K", "LAB.NA"], name="林小禾B")["results"]

    net.publish("h2", [row_of(patient, "baby", report("GLU", "5.2", name="林小禾B"))])
    results = net.ask("h3", "lookup", patient, ["LAB.K", "LAB.NA"], name="林小禾B")["results"]
    assert len(results) == 2 and all(result["identity_in_doubt"] and not result["preselected"] for result in results)
