# Tier: change
# Goal: a patient's opt-out, erasure and sheet cover all networks of a hospital, and the networks' lists never conflict.
# Method: two hospitals of a county join a city's network too, and one of them reads in both.
"""Patients' requests and item lists at a hospital in two networks."""
import functools
import glob
import os
import pathlib
import re
import shlex
import shutil
import subprocess
import urllib.parse

import pytest

from harness import WORK
from network import Network
from nodes import until
from store_format import set_format
from two_networks import message

BOTH = COUNTY, CITY = "yx-county.hb.cn", "huren-420500"
OUT = WORK + "/city"


@pytest.fixture(scope="module")
def net():
    return Network(WORK, HR_HOSTED="h1")


def address():
    return "127.0.0.1:" + subprocess.check_output(["scripts/alliance.sh", "ports", "1"], text=True).strip()


def city(net, *words):
    return net.run("bureau", "network", *words, "--key", OUT + "/official.key")


def start(net, name):
    net.start(name)
    until(lambda: f"{name} signs: {[n.get('signing') for n in net.networks(name).values()]}",
          lambda: all(n.get("signing", {}).get("pub", {}).get("state") == "open" for n in net.networks(name).values()))


def potassium(patient, days):
    return patient.row("钾", "4.1", days, 项目代码="LAB.K", 单位="mmol/L", 病历号=f"8800123{patient.serial}")


def send(net, patients, networks=BOTH, days=1):
    rows = [potassium(p, days) for p in patients]
    for network in networks:
        net.publish("h1", rows, "--network", network, codes=(0, 1), settle=False)


def arrived(net):
    """Wait until h2 has all that h1 has published."""
    marker = net.patient()
    send(net, [marker])
    until("h2 is up to date", lambda: readable(net, marker) == [1, 1])


def witnessed(net):
    """Wait until the witnesses hold all of h1's entries.  A restore can get back only those."""
    def is_witnessed(network):
        log, = (log for log in network["logs"] if log["origin"] == network["pub"])
        return log.get("cosigned_size") == log["size"]
    until("h1's logs are witnessed", lambda: all(map(is_witnessed, net.networks("h1").values())))


def readable(net, who):
    return [sum(r.get("value") == "4.1" for r in net.ask("h2", "lookup", who, ["LAB.K"], network=n)["results"]) for n in BOTH]


def request(net, patient, *words, codes=(0,)):
    return net.run("h1", *words, "--patient", "RI:" + patient.card, codes=codes)


def erase(net, patient, *words, codes=(0,)):
    return request(net, patient, "erase", "--reason", "wish", "--yes", *words, codes=codes)[0]


def page(net, path, patient, **fields):
    def post(to, **form):
        return net.browser.open(net.system("h1")[0] + to, urllib.parse.urlencode(form).encode()).read().decode()
    post("/login", token=net.run("h1", "token", "new", "--role", "operator")[0]["token"])
    form = net.browser.open(net.system("h1")[0] + path).read().decode()
    hidden = dict(re.findall(r'type=hidden name="?(\w+)"? value="?([^">]*)', form))
    return post(path, **hidden | dict(type="RI", number=patient.card) | fields)


def join(net):
    os.mkdir(OUT)
    roster = net.file("roster.csv", "institution,name,level,ownership\nh9,甲医院,二级,公立\nh2,乙医院,二级,公立\n")
    net.run("bureau", "network", "create", "--name", "市卫生健康委", "--region", "420500", "--hospitals", roster, "--listen", "tcp://" + address(),
            "--no-passphrase", "--no-recovery", "--no-service", "--out", OUT, "--http", address())
    net.stop("h1", "h2")
    os.environ["HR_BEFORE_STOP"] = ""
    net.start("bureau")
    net.run("h1", "join", OUT + "/invitations/h9.invitation", codes=(2,))
    assert "code h9" in net.last.stderr and "code h1" in net.last.stderr
    net.run("bureau", *shlex.split(re.search("huren (network invite .*')", net.last.stderr)[1]), "--out", OUT)
    for name in "h1", "h2":
        joined = net.run(name, "join", f"{OUT}/invitations/{name}.invitation", "--listen", "tcp://" + address(), "--no-service")[0]
        city(net, "approve", name + "=" + joined["fingerprint"].replace(" ", "-"))
    net.start("h2")
    start(net, "h1")
    until("h2 is admitted", lambda: net.networks("h2")[CITY]["network_keys"])


def earlier_requests_hold_in_a_later_network(net):
    everybody = out, erased, traveller, other = [net.patient() for _ in range(4)]
    send(net, everybody, [COUNTY])
    request(net, out, "optout", "out")
    request(net, traveller, "optout", "out")
    request(net, other, "--member", "h3", "optout", "out")
    erase(net, erased)
    join(net)
    send(net, [out, erased, other], [CITY])
    abroad = potassium(traveller, 2) | {"证件类型": "护照", "证件号码": "E12345678"}
    del abroad["身份证号"]
    net.publish("h1", [abroad], "--network", CITY, settle=False)
    arrived(net)
    assert (found := [readable(net, p) for p in (out, erased, other)]) == [[0, 0], [0, 0], [1, 1]], found
    assert net.run("h1", "optout", "status", "--patient", "PP:E12345678", "--network", CITY)[0]["restricted"] == 1, net.last.stdout
    assert request(net, other, "--member", "h3", "optout", "in")[0]["networks"] == [COUNTY]
    request(net, out, "optout", "in", "--network", COUNTY)
    request(net, erased, "erase", "--take-again", "--network", CITY)
    send(net, [erased])
    arrived(net)
    assert readable(net, out) == readable(net, erased) == [1, 1]


def new_requests_reach_both(net):
    everybody = out, erased, by_page, in_county = [net.patient() for _ in range(4)]
    send(net, everybody)
    arrived(net)
    assert readable(net, out) == [1, 1]
    net.run("h1", "backup", WORK + "/backup", "--unencrypted")
    assert net.call("h1", "optout", action="out", patient="RI:" + out.card)["restricted"] == 2
    sheet = request(net, out, "audit", "who")
    assert [line["at"] for line in sheet] == sorted(line["at"] for line in sheet)
    assert sum(line["what"] == "given" for line in sheet) == 4, "each of the two look-ups has searched both networks"
    assert sum(line["what"] == "given" for line in request(net, out, "audit", "who", "--network", CITY)) == 2
    assert "乙医院" in page(net, "/access/patient", out)
    request(net, out, "release", "--to", "h2", "--network", CITY)
    assert erase(net, erased)["results"] == 2
    assert erase(net, erased, "--dry-run", "--network", CITY, codes=(1,))["also_in"] == []
    page(net, "/erase", by_page, reason="wish", do="erase")
    said = erase(net, in_county, "--network", COUNTY)
    assert (said["results"], said["only_in"], said["also_in"]) == (1, COUNTY, [CITY]), said
    for is_restored in False, True:
        if is_restored:
            witnessed(net)
            net.stop("h1")
            shutil.rmtree(net.home("h1"))
            net.run("h1", "restore", WORK + "/backup")
            start(net, "h1")
        send(net, everybody)
        send(net, [in_county], days=2)
        arrived(net)
        assert (found := [readable(net, p) for p in everybody]) == [[0, 1], [0, 0], [0, 0], [0, 1]], (is_restored, found)


def an_update_from_format_8_asks_for_the_requests_again(net):
    """Up to that format, a request held in one network only."""
    def has_task():
        return any(task["kind"] == "opt_out_networks" for task in net.todo("h1"))
    assert not has_task()
    net.stop("h1")
    set_format(net.home("h1"), 8)
    start(net, "h1")
    assert has_task()
    net.run("h1", "optout", "confirm")
    assert not has_task()


def calls(net):
    return [task["text"] for task in net.todo("h1") if task["kind"] == "critical_correction" and task["network"] == CITY]


def opt_ins_wait(net, back, twice, other):
    said = request(net, back, "optout", "status")[0]
    assert said["opted_out"] and said["waits_in"] == [CITY], said
    said = request(net, other, "optout", "status", "--network", COUNTY)[0]
    assert not said["opted_out"] and said["uncertain"] and said["waits_in"] == [CITY], said
    request(net, other, "optout", "status", "--network", CITY, codes=(2,))
    for patient in back, twice:
        assert request(net, patient, "optout", "in")[0]["waits_in"] == [CITY]
    net.publish("h1", [potassium(back, 2)], settle=False)  # The county must not copy the city's opt-out now.
    until("only the county shares again", lambda: readable(net, back) == [2, 0])
    assert readable(net, other) == [1, 1] and not request(net, back, "optout", "status")[0]["opted_out"]
    request(net, twice, "optout", "out")


def a_waiting_correction_is_telephoned(net, patient):
    for value, is_critical in ("4.4", False), ("6.9", True):
        net.publish("h1", [potassium(patient, 1) | {"结果": value, "status": "corrected"}], settle=False)
        assert ["乙医院" in text for text in calls(net)] == [True] * is_critical, calls(net)


def a_waiting_network_stops_no_other(net):
    patient, other, late, back, twice, raised = [net.patient() for _ in range(6)]
    send(net, [patient, other, back, twice, raised])
    for one in back, twice:
        request(net, one, "optout", "out")
    config = pathlib.Path(net.home("h1"), "config.yaml")
    config.write_text((settings := config.read_text()) + f"publish_to: [{COUNTY}, {CITY}]\n")
    until("both are fed", lambda: all(n["fed"] for n in net.networks("h1").values()))
    net.run("h1", "import", net.file("unknown.hl7", message(late.serial, "4.1", status="Q")), codes=(1,))
    arrived(net)
    net.stop("h1", "bureau")
    os.rename(net.home("h1"), WORK + "/original")  # A copy waits for its witnesses, but answers look-ups.
    subprocess.run(["cp", "-a", WORK + "/original", net.home("h1")], check=True)
    net.start("h1")
    until("only the county is open", lambda: [net.networks("h1")[n]["signing"]["pub"]["state"] == "open" for n in BOTH] == [True, False])
    until("both answer", lambda: readable(net, other) == [1, 1])
    net.run("h1", "map", "--system", "OBX-11", "Q", "final")
    net.run("h1", "import", "--retry")
    assert not net.run("h1", "quarantine", "list")
    a_waiting_correction_is_telephoned(net, raised)
    opt_ins_wait(net, back, twice, other)
    said = request(net, patient, "optout", "out")[0]
    assert said["waits_in"] == [CITY] and said["restricted"] == 1 and readable(net, patient) == [0, 0], said
    shown = page(net, "/access/patient", other)
    assert "name=do value=out" in shown and re.search(f"{CITY} (cannot answer now|目前无法回答)", shown), shown
    screen, sheet = page(net, "/access/patient", net.patient(), do="out").split("<section class=sheet>")
    for part in screen, sheet:
        assert re.findall(f"<p class=alert>[^<]*({CITY}|{COUNTY})[^<]*(?:stay readable|仍可读取)", part) == [CITY], part
    assert "opt_out_waits" in [task["kind"] for task in net.todo("h1")]
    assert request(net, other, "optout", "in")[0]["waits_in"] == [CITY]
    request(net, other, "optout", "in", "--network", CITY, codes=(2,))
    assert CITY + ": the request FAILED" in net.last.stderr
    net.stop("h1")
    net.systems.pop("h1")  # Its web server gets another port.
    config.write_text(settings)
    net.start("bureau")
    start(net, "h1")
    arrived(net)
    assert request(net, patient, "optout", "status")[0]["restricted"] == 2 and readable(net, late) == [1, 1]
    assert readable(net, back) == [2, 2] and readable(net, twice) == [0, 0]
    until("the published correction needs no call", lambda: not calls(net))


def lists_stay_apart(net):
    marks = "甲HR", "乙HR"
    for sign, mark, unit in zip((net.official, functools.partial(city, net)), marks, ("", "ng/L")):
        table = net.file("list.csv", f"清单\n项目名称,单位,互认时限\n钾,,3天\n虚构甲因子,{unit},7天\n")
        sign("items", table, "--territory", "4205", "--mark", mark, "--citation", mark + "1号", "--means", "虚构甲因子=lab", "--new-items", "1", "--announced")
    for name in "h1", "h2":
        until(lambda: net.networks(name), lambda: [p["state"] for n in net.networks(name).values() for p in n["packs"]] == ["held"] * 6)
        assert [int(p["version"]) for p in net.run(name, "policy", "list") if "list-4205" in p.values()] == [1] * 4, net.last.stdout
    patient = net.patient()
    for network in BOTH:
        net.publish("h1", [patient.row("虚构甲因子", "17.3", 单位="ng/L")], "--network", network, codes=(0, 1), settle=False)
        if network == COUNTY:
            net.run("h1", "map", "--exact")
    arrived(net)
    codes = set()
    for network, mark, foreign in zip(BOTH, marks, reversed(marks)):
        result = net.ask("h2", "lookup", patient, ["虚构甲因子"], network=network)["results"][0]
        assert mark in str(result) and foreign not in str(result), result
        codes.add(result["item"])
        assert net.order("h2", patient, ["虚构甲因子"], network=network).accepts
    assert len(codes) == 2


def a_lost_journal_pauses_both(net):
    everybody = out, other = net.patient(), net.patient()
    request(net, out, "optout", "out")
    witnessed(net)
    net.stop("h1")
    with open(net.home("h1") + "/config.yaml") as config:
        lines = re.findall(r'(?m)^ +listen: *"?([^"\s]+)', config.read())
    shutil.rmtree(net.home("h1"))
    for network, line, authority, sign in zip(BOTH, lines, ("authority", "bureau"), (net.official, functools.partial(city, net))):
        net.run("h1", "init", "--institution", "h1", "--name", "甲医院", "--network", network, "--listen", line, *["--again"] * (network == COUNTY))
        sign("edit", "h1", "--join", net.home("h1") + ("/join" if network == COUNTY else "/join." + CITY), "--keys-lost")
        net.run(authority, "charter", "export", folder := f"{WORK}/{network}")
        net.run("h1", "charter", "adopt", *glob.glob(folder + "/*.charter"))
    start(net, "h1")
    until("the loss is known", lambda: "journal" in [task["kind"] for task in net.todo("h1")])
    for options in (), ("--network", CITY):
        net.publish("h1", [potassium(out, 1)], *options, codes=(2,), settle=False)
        assert "optout confirm" in net.last.stderr
    request(net, out, "optout", "out")
    net.run("h1", "optout", "confirm")
    send(net, everybody)
    arrived(net)
    assert [readable(net, p) for p in everybody] == [[0, 0], [1, 1]]


def test_a_hospital_joins_a_second_network(net):
    earlier_requests_hold_in_a_later_network(net)
    an_update_from_format_8_asks_for_the_requests_again(net)
    a_waiting_network_stops_no_other(net)
    new_requests_reach_both(net)
    lists_stay_apart(net)
    a_lost_journal_pauses_both(net)
