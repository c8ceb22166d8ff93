# Tier: change
# Goal: a county hospital that joins a city's network and leaves the county's is counted truly, and keeps its patients' requests.
# Method: it runs both networks by drive, so that it decides what arrives when.  It keeps its own count of the prompts.
"""`lead` and `town` belong to a county's network, and then to a city's too."""
import collections
import html
import os
import pathlib
import re
import subprocess
import urllib.error
import urllib.parse
from unittest import mock

import pytest

from harness import WORK
from network import BEGUN, Network, ago
from nodes import until

BOTH = COUNTY, CITY = "county", "region"
COMMISSIONS = {COUNTY: "office", CITY: "bureau"}
UNITS = {"钾": ("mmol/L", "3.5-5.3"), "钠": ("mmol/L", "137-147"), "氯": ("mmol/L", "99-110")}
MONTH = f"{BEGUN:%Y-%m}"


@pytest.fixture(scope="module")
def net(old):
    os.environ["HR_BEFORE_STOP"] = ""
    return Region(old)


class Region(Network):
    """The commissions run the last release, which must count and accept what the hospitals log."""

    def __init__(self, old):
        super().__init__(WORK, hospitals=0)
        self.old, self.config = old, pathlib.Path(self.home("lead"), "config.yaml")
        self.ports = iter(subprocess.check_output(["scripts/alliance.sh", "ports", "4"], text=True).split())
        self.counted = {network: collections.Counter() for network in BOTH}  # These are the prompts that each commission must see.
        self.fingerprints = {}  # These are those of the requests to join.
        self.barred = []  # These patients have opted out or were erased.

    def run(self, name, *words, codes=(0,)):
        with mock.patch.dict(os.environ, HUREN=self.old if name in COMMISSIONS.values() else os.environ["HUREN"]):
            return super().run(name, *words, codes=codes)


def sign(net, network, *words):
    net.run(COMMISSIONS[network], "network", *words, "--key", f"{WORK}/{network}/official.key")


def drive(net, network, *names):
    for name in names:
        net.run(name, "bundle", "exchange", f"{WORK}/{network}/stick", "--network", network, codes=(0, 1))


def found(net, network):
    commission, out, heard = COMMISSIONS[network], f"{WORK}/{network}", []
    os.makedirs(out + "/stick")
    roster = net.file("roster.csv", "机构代码,医院名称,等级,性质,territory\nlead,甲医院,三级甲等,公立,420581\ntown,乙医院,三级甲等,公立,420581\n")
    net.run(commission, "network", "create", "--name", commission, "--institution", commission, "--region", "420500", "--network", network, "--hospitals", roster,
            "--offline", "--replication", "full", "--no-passphrase", "--no-recovery", "--no-service", "--out", out)
    for name in "lead", "town":
        pages = ["--http", f"127.0.0.1:{next(net.ports)}"] * (network == COUNTY)
        joined = net.run(name, "join", f"{out}/invitations/{name}.invitation", "--no-service", *pages)[0]
        net.fingerprints[name, network] = joined["fingerprint"]
        heard.append(f"{out}/invitations/{name}.request={joined['fingerprint'].replace(' ', '-')}")
    sign(net, network, "approve", *heard)
    rows = [f"{name},LAB.{item},provincial,{ago(days)[:10]},yes\n" for name in ("lead", "town") for item in ("K", "NA", "CL") for days in range(20, 750, 90)]
    sign(net, network, "quality", net.file("quality.csv", "institution,item,organiser,date,passed\n" + "".join(rows)))
    drive(net, network, commission, "lead", "town", commission, "lead", "town")


def restart(net, settings):
    net.stop("lead")
    net.config.write_text(settings)
    net.start("lead")
    net.systems.clear()  # The next call waits for the web server.


def feeding(net, *networks):
    return f"publish_to: [{', '.join(networks)}]\n" + re.sub(r"(?m)^publish_to: .*\n", "", net.config.read_text())


def without_county(net):
    return re.sub(rf"(?m)^  - name: {COUNTY}\n(    .*\n)*", "", feeding(net, CITY))


def rows(patients, days=1, status="final", **values):
    return [patient.row(test, str(value), days, status=status, 单位=UNITS[test][0], 参考区间=UNITS[test][1]) for patient in patients for test, value in values.items()]


def town_publishes(net, network, table):
    net.publish("town", table, "--network", network, settle=False)
    drive(net, network, "town", "lead")


def request(net, patient, *words, codes=(0,)):
    return net.run("lead", *words, "--patient", "RI:" + patient.card, codes=codes)[0]


def erase(net, patient, *words, codes=(0,)):
    return request(net, patient, "erase", "--reason", "wish", "--yes", *words, codes=codes)


def accesses(net, patient):
    return [(line["at"], line["what"]) for line in net.run("lead", "audit", "who", "--patient", "RI:" + patient.card) if line["what"] != "viewed"]


def readers(net, patient):
    return [line.get("person") for line in net.run("lead", "audit", "who", "--patient", "RI:" + patient.card)]


def reads(net, network, patient):
    answer = net.run("town", "lookup", "--patient", "RI:" + patient.card, "--item", "钾", "--person", "D9", "--network", network, codes=(0, 1))[0]
    return [result["value"] for result in answer["results"] if result.get("value")]


def expect(net, network, **prompts):
    net.counted[network].update(prompts, prompts=sum(prompts.values()))


def notices(net, visit, **more):
    return [use for row in net.call("lead", "recall", cursor="start", **more) for use in row.get("uses", []) if use.get("encounter") == visit]


def recalls_arrive(net, network, *visits):
    def are_here():
        drive(net, network, "town", "lead")
        return all({use["state"] for use in notices(net, visit, network=network)} in ({"changed"}, {"withdrawn"}) for visit in visits)
    until("the recalls arrive", are_here)


def urgent_tasks(net):
    return [(task["network"], task["kind"]) for task in net.todo("lead") if task["level"] == "now" and task["kind"] != "used"]


def is_ready(net):
    try:
        return net.browser.open(net.system("lead")[0] + "/readyz", timeout=60).status == 200
    except urllib.error.HTTPError:
        return False


def form(net, name, network):
    log, = (n["exch"] for n in net.run("lead", "status", codes=(0, 1))[0]["networks"] if n["network"] == network)
    row, = (row for row in net.run(name, "audit", "report", log, "--month", MONTH, codes=(0, 1)) if row.get("institution") == "lead")
    return row


def check_stage(net, *networks):
    """The laboratory sends the barred patients' reports again."""
    control = net.patient()
    net.publish("lead", rows([*net.barred, control], 钾=4.1), codes=(0, 1), settle=False)
    for network in networks:
        drive(net, network, "lead", COMMISSIONS[network], "town")
        row, = (row for row in net.run(COMMISSIONS[network], "figures", "--month", MONTH, codes=(0, 1)) if row.get("hospital") == "lead")
        names = "prompts", "recognized", "unrecorded", "unprompted", "grey"
        assert [row[name] for name in names] == [net.counted[network][name] for name in names], (network, row, net.counted)
        assert form(net, "lead", network) == form(net, COMMISSIONS[network], network)
        for audit in "replay", "reconcile", "find":
            assert not [row for row in net.run(COMMISSIONS[network], "audit", audit, codes=(0, 1)) if "finding" in row], net.last.stdout
        assert not any(reads(net, network, patient) for patient in net.barred), network
    assert reads(net, networks[-1], control) == ["4.1"]


def the_county_alone(net):
    """Return the patients whose requests no later network has seen yet."""
    os.makedirs(net.folder)
    found(net, COUNTY)
    net.start("lead")
    everybody = [net.patient() for _ in range(7)]
    net.publish("lead", rows(everybody, 钾=4.1), settle=False)
    for patient in everybody[0:6:2]:
        request(net, patient, "optout", "out")
    for patient in everybody[1:6:2]:
        request(net, patient, "lookup", "--item", "钾", "--person", "D1")
        erase(net, patient)
    net.barred.extend(everybody[:2])
    accepted, ignored = net.patient(), net.patient()
    town_publishes(net, COUNTY, rows([accepted, ignored], 钾=4.2))
    net.order("lead", accepted, ["钾"], encounter_id="V1")
    net.order("lead", accepted, ["钾", "钠"], encounter_id="V1").accept()
    for visit, person in ("V2", "D1"), ("V2", "D1"), ("V2", "D2"):
        net.order("lead", ignored, ["钾"], encounter_id=visit, person=person)
    expect(net, COUNTY, recognized=1, unrecorded=1)
    town_publishes(net, COUNTY, rows([accepted, ignored], status="corrected", 钾=4.9))
    recalls_arrive(net, COUNTY, "V1", "V2")
    assert [use["outcome"] for use in notices(net, "V1")] == ["recognized"], notices(net, "V1")
    first, second = notices(net, "V2")
    assert {first["person"], second["person"]} == {"D1", "D2"}
    net.call("lead", "outcome", decision=first["decided"], what="read", person=first["person"])
    assert [use["person"] for use in notices(net, "V2")] == [second["person"]]
    check_stage(net, COUNTY)
    return everybody[2:]


def the_county_is_deleted(net, out, erased, back, again, stored):
    settings = feeding(net, CITY)
    before = accesses(net, out)
    restart(net, without_county(net))
    assert net.run("lead", "join")[0]["fingerprint"] == net.fingerprints["lead", CITY]
    until("the copies of others' records go", lambda: f"deleted {COUNTY}/town/pub".encode() in net.config.with_name("store").joinpath("data.mdb").read_bytes())
    assert not urgent_tasks(net) and is_ready(net), urgent_tasks(net)
    assert "opted_out" in [what for _, what in before] and accesses(net, out) == before, before
    assert request(net, out, "optout", "status")["opted_out"]
    assert request(net, back, "optout", "in")["changed"]
    net.run("lead", "erase", "--take-again", "--patient", "RI:" + again.card)
    assert erase(net, stored, "--dry-run", "--network", CITY, codes=(1,))["also_in"] == [COUNTY]
    said = erase(net, stored)
    assert (said["results"], said["copies_in"]) == (1, [COUNTY]), said
    assert erase(net, stored, "--dry-run", codes=(1,))["results"] == 0
    net.barred.extend([out, erased, stored])
    net.publish("lead", rows([back, again], 钾=4.1), settle=False)
    check_stage(net, CITY)
    assert reads(net, CITY, back) == reads(net, CITY, again) == reads(net, COUNTY, stored) == ["4.1"]
    restart(net, settings)


def the_deleted_county_keeps_nothing_stale(net, erased):
    restart(net, without_county(net))
    own, first = (net.config.with_name(name) for name in ("join." + CITY, "join"))
    before = own.read_text()
    net.run("lead", "keys", "rotate")
    assert before != own.read_text() == first.read_text()
    assert "D1" in readers(net, erased)
    net.set_clock(1100 * 86400)
    restart(net, net.config.read_text())
    until("the access records expire", lambda: "D1" not in readers(net, erased))


def the_city_is_joined(net):
    net.stop("lead")
    found(net, CITY)
    table = re.findall(r"(?m)^(?:code|LAB\.K),.*\n", pathlib.Path("policy/catalog/clinical.csv").read_text())
    sign(net, CITY, "items", net.file("clinical.csv", "".join(table).replace(",2.8,6.2,", ",2.8,5.8,")), "--announced")
    drive(net, CITY, "bureau", "town", "lead")
    restart(net, feeding(net, *BOTH))


def each_item_prompts_in_one_network(net):
    shared, far, switched, split, left_open = [net.patient() for _ in range(5)]
    town_publishes(net, COUNTY, rows([shared, switched, split, left_open], 钾=4.2))
    town_publishes(net, CITY, rows([shared, switched], 钾=4.2) + rows([far, switched, split, left_open], 0.5, 钠=141))
    net.order("lead", shared, ["钾"])
    net.order("lead", far, ["钠"])
    expect(net, COUNTY, unrecorded=1)
    expect(net, CITY, unrecorded=1)

    order = net.order("lead", switched, ["钾", "钠"]).switch(CITY).accept()
    order.load(order.action.replace("/take", "/undo"), urllib.parse.urlencode(order.fields).encode())
    assert [line["action"] for line in order.sign()["lines"]] == ["keep", "keep"]
    signed = order.accept().sign()
    assert signed["settled"] and [line["action"] for line in signed["lines"]] == ["drop", "drop"], signed

    order = net.order("lead", split, ["钾", "钠"]).accept()
    assert not order.sign()["settled"] and "再次确认" in order.text, order.text
    assert "141" in order.confirm().text and not order.sign()["settled"] and order.accept().sign()["settled"]

    order = net.order("lead", left_open, ["钾", "钠"]).switch(CITY).accept()
    assert order.accepts == ["choice0"] and "4.2" in order.text and not order.sign()["settled"], order.text
    signed = order.accept().sign()
    assert signed["settled"] and [line["action"] for line in signed["lines"]] == ["drop", "drop"], signed
    for network in BOTH:
        expect(net, network, recognized=3)


def the_page_agrees_with_the_order(net):
    patient = net.patient()
    town_publishes(net, COUNTY, rows([patient], 钾=4.2, 钠=141))
    town_publishes(net, CITY, rows([patient], 0.5, 氯=101))
    order = net.order("lead", patient, ["钾", "钠", "氯"]).confirm(choice0="accept", choice1="repeat", code1="NEG.EMERGENCY", informed="patient")
    assert re.findall(r"<p class=pick>(.*?)</p>", order.switch(CITY).html)[:2] == ["不再开单", "保留医嘱"], order.text
    record = order.accept().sign()["record"]
    assert "1 项照常开单， 2 项不再开单" in order.text and re.findall(r"<li><b class=name>(.*?)</b>", order.html) == ["钠", "氯", "钾"], order.text
    assert all(word in record for word in ("4.2", "钠", "101")) and record in html.unescape(order.html), order.text
    done = order.url
    assert record in html.unescape(order.load(done + "/print").html), order.text
    town_publishes(net, COUNTY, rows([patient], status="cancelled", 钾=4.2, 钠=141))
    assert "3 项照常开单， 0 项不再开单" in order.load(done).text and "钾 已被出具机构撤回" in order.text, order.text
    assert [line["action"] for line in order.sign()["lines"]] == ["keep"] * 3
    expect(net, COUNTY, unrecorded=1, repeated=1)
    expect(net, CITY, unrecorded=1)


def a_change_may_arrive_in_one_network_first(net):
    withdrawn, raised = net.patient(), net.patient()
    for network in BOTH:
        town_publishes(net, network, rows([withdrawn, raised], 钾=4.2))
    net.order("lead", withdrawn, ["钾"], encounter_id="V3").accept()
    net.order("lead", raised, ["钾"], encounter_id="V4").accept()
    town_publishes(net, CITY, rows([withdrawn], status="cancelled", 钾=4.2) + rows([raised], status="corrected", 钾=6.0))
    recalls_arrive(net, CITY, "V3", "V4")
    assert not net.order("lead", withdrawn, ["钾"], encounter_id="V3", person="D3").preselected()
    expect(net, COUNTY, recognized=2)
    recalls_arrive(net, COUNTY, "V3", "V4")
    # Only the city's table calls 6.0 critical, so the accepted use in the county cannot tell for the other one.
    assert sorted((use["outcome"] == "recognized", use.get("critical", False)) for use in notices(net, "V4")) == [(False, True), (True, False)], notices(net, "V4")
    assert [use["outcome"] for use in notices(net, "V3") if use["person"] == "D1"] == ["recognized"], notices(net, "V3")


def the_county_removes_the_hospital(net):
    """The hospital has put the county back, which thereby learns of the erasure."""
    patient, corrected = net.patient(), net.patient()
    net.publish("lead", rows([corrected], 钾=4.1), "--network", COUNTY, settle=False)
    drive(net, COUNTY, "lead", "office", "town")
    sign(net, COUNTY, "remove", "lead")
    drive(net, COUNTY, "office", "lead")
    assert not urgent_tasks(net) and is_ready(net), urgent_tasks(net)
    town_publishes(net, CITY, rows([patient], 钾=4.2))
    order = net.order("lead", patient, ["钾"])
    assert order.launched["complete"] and order.accept().sign()["settled"], order.launched
    expect(net, CITY, recognized=1)
    net.publish("lead", rows([corrected], status="corrected", 钾=4.4), settle=False)
    check_stage(net, *BOTH)
    assert reads(net, COUNTY, corrected) == ["4.4"]
    restart(net, feeding(net, *BOTH))
    assert urgent_tasks(net) == [(COUNTY, "outside")] and not is_ready(net)
    restart(net, feeding(net, CITY))
    sign(net, CITY, "remove", "lead")
    drive(net, CITY, "bureau", "lead")
    assert sorted(urgent_tasks(net)) == [(COUNTY, "outside"), (CITY, "outside")], urgent_tasks(net)


def test_a_hospital_moves_from_the_county_to_the_city(net):
    earlier = the_county_alone(net)
    the_city_is_joined(net)
    each_item_prompts_in_one_network(net)
    the_page_agrees_with_the_order(net)
    a_change_may_arrive_in_one_network_first(net)
    check_stage(net, *BOTH)
    the_county_is_deleted(net, *earlier)
    the_county_removes_the_hospital(net)
    the_deleted_county_keeps_nothing_stale(net, earlier[1])
