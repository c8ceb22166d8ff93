# Tier: full
# Goal: in a province's network, results cross the border of two cities, but exchange logs, samples and lists do not.
# Method: it runs the province, two cities' auditors and four hospitals, one of them on an older release.
"""Huangshi (hs) and Yichang (yc) each have an auditor and two hospitals; yc2 runs an older release."""
import os
import subprocess
import sys

import pytest

from founded import Founded, words
from harness import WORK
from network import ago
from nodes import until

work = WORK
HOSPITALS = {"hs1": "420202", "hs2": "420281", "yc1": "420502", "yc2": "420500"}
CITIES = {"hs": {"hs1", "hs2"}, "yc": {"yc1", "yc2"}}


@pytest.fixture(scope="module")
def net(old):
    net = Founded(work, "--open-summaries", yc2=old)
    founding(net)
    return net


def exchange_logs(net, name):
    return {log["origin"].split("/")[1]: log["size"] for log in net.network(name)["logs"] if "/exch/" in log["origin"]}


def wait_for_auditors(net):
    net.settle()
    for auditor, hospitals in (CITIES | {"authority": HOSPITALS}).items():
        for name in hospitals:
            size = exchange_logs(net, name)[name]
            until(f"{auditor} has the log of {name}", lambda: exchange_logs(net, auditor).get(name, 0) >= size)


def look(net, name, patient, item="LAB.K"):
    answer = net.run(name, "lookup", "--patient", "RI:" + patient.card, "--item", item, codes=(0, 1))[0]
    return {decision["pack"]: decision for decision in answer["results"][0]["decisions"]}


def recognized(net, auditor):
    rows = net.run(auditor, "audit", "report", "--month", ago(0)[:7])
    return {row["institution"]: row["recognized"] for row in rows}


def founding(net):
    assert "name=territory required" in net.page("authority", "official", "/govern")
    net.invite("hs1", "")
    assert "hospitals without a city: 1" in net.last.stderr
    for name, territory in HOSPITALS.items():
        net.invite(name, territory)
        assert "without a city" not in net.last.stderr
    net.invite("hs", "420200", "--roles", "auditor", "--oversees", "420200")
    net.invite("yc", "420500", "--roles", "auditor", "--oversees", "4205")
    said = net.admit(*HOSPITALS, *CITIES)
    assert "hs院 audits only the hospitals in 420200" in said and "lie in no" not in said, said
    net.assess(HOSPITALS, ["LAB.K", "LAB.LPPLA2"])
    net.official("edit", "clinic", "--new", "--name", "某卫生院", "--host", "hs1", "--territory", "420502")
    net.settle()


def test_drafts(net):
    assert "no city's list or auditor covers them: hs2院." in net.draft("edit", "hs2", "--territory", "420000")
    assert "oversee them: hs2院." in net.draft("edit", "hs2", "--territory", "420302")
    said = net.draft("edit", "--table", net.file("edit.csv", "institution,oversees\nauthority,420200\nyc,420502\n"))
    assert "Nobody audits these hospitals: yc2院." in said and "nobody reconciles" in said, said
    assert "hs院 audits every hospital" in net.draft("edit", "hs", "--oversees", "all")
    for member, wrong in ("hs", "黄石"), ("hs", "420"), ("hs", "42020000"), ("hs1", "420200"):
        assert "oversees" in net.official("edit", member, "--oversees", wrong, codes=(2,))


@pytest.fixture(scope="module")
def recognized_patients(net):
    """Five hospitals have each recognized a result.  The first is one of yc1, which hs1 has used."""
    pairs = [("hs1", "yc1"), ("hs1", "yc2"), ("hs2", "hs1"), ("yc1", "hs1"), ("yc2", "hs2")]
    patients = [net.patient() for _ in pairs]
    for (_, issuer), patient in zip(pairs, patients):
        net.publish(issuer, [patient.row("钾", "4.1", 单位="mmol/L")], settle=False)
    net.settle()
    for (asker, _), patient in zip(pairs, patients):
        decision = look(net, asker, patient)["hubei-2023"]
        assert decision["verdict"] == "must", decision
        net.run(asker, "outcome", decision["decided"], "recognized")
    wait_for_auditors(net)
    return patients


@pytest.fixture(scope="module")
def patient_of_yc1(net):
    patient = net.patient()
    net.publish("yc1", [patient.row("钾", "4.1", 单位="mmol/L")])
    return patient


def test_figures_and_a_recall(net, recognized_patients):
    hs, yc, province = (recognized(net, auditor) for auditor in ("hs", "yc", "authority"))
    assert (hs["all"], yc["all"], province["all"]) == (3, 2, 5) and hs | yc | {"all": 5} == province, (hs, yc, province)
    for city, hospitals in CITIES.items():
        assert exchange_logs(net, city).keys() == hospitals | {city}
        page = words(net.office(city, "/members"))
        assert {name for name in HOSPITALS if f"{name}院" in page} == hospitals and "not on this node" not in page, page
        assert ("某卫生院" in page) == (city == "hs"), "a clinic follows its host"
        for audit in "replay", "reconcile", "find", "nightly":
            net.run(city, "audit", audit)
    recall_across_the_border(net, recognized_patients[0])


def recall_across_the_border(net, patient):
    """Each city sees only one side of it, and must not take the other for missing."""
    net.publish("yc1", [patient.row("钾", "4.4", 单位="mmol/L")])
    wait_for_auditors(net)
    for auditor in *CITIES, "authority":
        [counts] = net.run(auditor, "recall", "overdue", "--hours", "0")
    assert counts["acknowledged"] == 1, counts


def test_samples_and_lies(net, recognized_patients):
    os.mkdir(f"{work}/logs")
    net.run("yc1", "log", "tiles", "exch", f"{work}/true")
    for auditor, code in ("authority", 0), ("yc", 0), ("hs", 1):
        net.run(auditor, "audit", "sample", f"{work}/true", "-o", f"{work}/{auditor}.sample")
        net.run("yc1", "audit", "open", f"{work}/{auditor}.sample", "-o", f"{work}/{auditor}.answer", codes=(code,))
    assert "outside the territory" in net.last.stderr + net.last.stdout and not os.path.exists(f"{work}/hs.answer")
    # Yichang's hospital hands in a log that denies its answer to Huangshi.
    net.run("authority", "audit", "reconcile", "--skew", "0")
    subprocess.run([sys.executable, "tests/e2e/lib/forge_log.py", net.home("yc1"), f"{work}/true", f"{work}/logs/yc1", net.network("yc1")["exch"], "silent"], check=True)
    found = net.run("authority", "audit", "reconcile", f"{work}/logs/yc1", "exch", "--skew", "0", codes=(1,))
    assert any("hs1" in str(one) and "yc1" in str(one) for one in found if "finding" in one), found


def test_city_list(net):
    """Huangshi's own item binds only Huangshi, and its suspended hospital stays barred."""
    net.official("edit", "hs2", "--standing", "suspended", "--reason", "质评不合格")
    table = net.file("items.csv", "项目名称,互认时限\n脂蛋白相关磷脂酶A2,30天\n")
    net.official("items", table, "--territory", "4202", "--mark", "黄石HR", "--citation", "测试文号", "--announced")
    net.settle()
    patients = {name: net.patient() for name in CITIES["hs"]}
    for name, patient in patients.items():
        net.publish(name, [patient.row("脂蛋白相关磷脂酶A2", "120", days=0, 单位="ng/mL")])

    def obliging(asker, issuer):
        return {pack for pack, decision in look(net, asker, patients[issuer], "LAB.LPPLA2").items() if decision["verdict"] in ("must", "should")}

    assert not obliging("hs1", "hs2")
    net.official("edit", "hs2", "--standing", "listed")
    net.settle()
    assert obliging("hs2", "hs1") == {"list-4202"}, net.last.stdout
    assert not obliging("yc1", "hs1") and not obliging("yc2", "hs1")
    wait_for_auditors(net)
    for auditor in "authority", *CITIES:
        net.run(auditor, "audit", "replay")


def test_an_auditor_gets_only_its_territory(net, old, patient_of_yc1):
    """That holds by line and by drive, also for an auditor of the last release."""
    net.programs["old"] = old
    net.invite("old", "420100", "--roles", "auditor", "--oversees", "420200")  # It sits in Wuhan, so neither city audits its own log.
    net.admit("old")
    until("it has the logs that it can get", lambda: exchange_logs(net, "old").keys() >= {"hs1", "hs2"})
    net.settle()
    net.stop("old", "hs", "yc")
    for name in "yc1", "yc2", "hs1":
        look(net, name, patient_of_yc1)
    net.settle()
    before = exchange_logs(net, "yc")["yc1"]
    os.mkdir(f"{work}/drive")
    for name in "yc1", "yc2", "hs1", "authority":
        net.run(name, "bundle", "create", "--all", "-o", f"{work}/drive")
    for name in "hs", "yc":
        net.run(name, "bundle", "apply", f"{work}/drive")
    net.run("old", "bundle", "apply", f"{work}/drive")
    assert exchange_logs(net, "yc")["yc1"] > before and "hs1" not in exchange_logs(net, "yc")
    assert "yc1" not in exchange_logs(net, "old") and not exchange_logs(net, "hs").keys() & CITIES["yc"]
    net.start("hs", "yc")


def test_narrowed_auditor(net, recognized_patients):
    net.official("edit", "hs", "--oversees", "420281")
    net.settle()
    assert "hs1" in exchange_logs(net, "hs") and recognized(net, "hs") == {"hs2": 1, "all": 1}
    assert "hs1院" not in words(net.office("hs", ""))
    net.run("hs", "audit", "nightly")
    net.official("edit", "hs", "--oversees", "420200")
    net.settle()


def test_silent_hospitals(net, patient_of_yc1):
    stranger = net.patient()

    def order(patient=stranger):
        return net.order("hs1", patient, ["钾"])

    def flags(page):
        return [page.launched[flag] for flag in ("show", "complete", "only_distant_missing")]

    assert flags(order()) == [False, True, False]
    net.stop("yc1", "yc2")
    until("the silence is noticed", lambda: "外市有 2 家" in order().text)
    page = order()
    assert flags(page) == [True, False, True] and not page.launched["interrupt"]
    assert "yc1院" not in page.text and "class=caveat" not in page.html and "tell warning" not in page.html, page.text
    page = order(patient_of_yc1)
    assert flags(page) == [True, False, False] and "yc1院" in page.text and "外市有 1 家" in page.text, page.text
    net.official("edit", "--table", net.file("edit.csv", "institution,alliances\nhs1,river:other\nyc2,river:other\n"))
    until("an ally is named", lambda: "yc2院" in order().text)
    assert flags(order()) == [True, False, False]
    net.stop("hs2")
    until("a hospital of the same city is named", lambda: "hs2院" in order().text)
    net.start("yc1", "yc2", "hs2")
    net.settle()
