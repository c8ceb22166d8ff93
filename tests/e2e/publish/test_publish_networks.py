# Tier: change
# Goal: one MLLP feed and one database serve a county by drive and a city online, and nothing is shared unasked.
# Method: a county hospital with a history joins the city, and then changes its setting.
import pathlib
import subprocess
import urllib.request

import pytest

from harness import HUREN, WORK, needs, needs_odbc
from messages import card
from network import ago
from nodes import until
from pacs import orthanc
from two_networks import AUTHORITIES, CITY, COUNTY, READERS, TwoNetworks, message, pdf

pytestmark = [needs_odbc("SQLite3"), needs("Orthanc")]
BOTH, STUDY = (COUNTY, CITY), "1.2.826.0.1.3680043.9.77.4714"


@pytest.fixture(scope="module")
def pacs():
    """The address of an archive that has a study of the patients 40 and 41."""
    with orthanc({patient: f"{STUDY}.{patient}" for patient in (40, 41)}) as address:
        yield address


@pytest.fixture(scope="module")
def net():
    return TwoNetworks(WORK)


def load(net, text, *options, codes=(0,)):
    return [said["outcome"] for said in net.run("hospital", "import", net.file("input", text), *options, codes=codes) if "outcome" in said]


def expect_file(net, network, patient, content):
    folder = pathlib.Path(f"{WORK}/files-{network}-{patient}")

    def arrives():
        net.look(network, patient, "--attachments", str(folder))
        return [file.read_bytes() for file in folder.glob("*")] == [content] or (network == COUNTY and net.drive())
    until(f"{network} has the file of {patient}", arrives)


def has_stand_in(net, network, patient):
    net.look(network, patient)
    return "NOT PUBLISHED YET" in net.last.stdout


def feed_before_the_restart(net):
    net.feed(message(50), message(50, "6.1", 1, "C"), message(51), message(52))
    net.run("hospital", "optout", "out", "--patient", f"RI:{card(51)}")
    net.run("hospital", "erase", "--network", COUNTY, "--patient", f"RI:{card(52)}", "--reason", "wish", "--yes")
    assert [task["about"] for task in net.tasks("outbox")] == [CITY]


def feed_what_only_the_city_cannot_decide(net):
    """The laboratory moves a report to another patient, and then corrects it for the former one."""
    net.publish_to(CITY)
    net.feed(message(53), message(53, "4.2", 1, "C").replace(card(53), card(54)), disputed := message(53, "6.9", 2, "C"))
    net.feed(message(56), message(56, "4.2", 1, "C").replace(card(56), card(57)))
    # Like a report from a page, the last one of so many is queued without its message.
    load(net, message(58) * 500 + message(56, "5.1", 2, "C", file=pdf(56)), "--atomic")
    net.publish_to(*BOTH)
    assert not net.run("hospital", "quarantine", "list", codes=(0, 1))
    return disputed


def retry_the_report_without_a_message(net):
    until("the outbox is empty", lambda: not net.tasks("outbox"))
    net.run("hospital", "import", "--retry", codes=(1,))
    assert ["still names the former one" in record["reason"] for record in net.run("hospital", "quarantine", "list")] == [True, True]
    net.run("hospital", "move", f"RI:{card(57)}", "--to", f"RI:{card(56)}")
    net.run("hospital", "import", "--retry", codes=(1,))
    net.expect(CITY, {56: "5.1"})
    expect_file(net, CITY, 56, pdf(56))


def expect_in_quarantine(net, text):
    record, = net.run("hospital", "quarantine", "list")
    assert "still names the former one" in record["reason"] and net.tasks("quarantine"), (record, net.todo("hospital"))
    assert subprocess.check_output([HUREN, "--home", net.home("hospital"), "quarantine", "show", record["id"]]).decode().strip() == text.strip()
    net.run("hospital", "quarantine", "drop", record["id"])


def the_county_has_a_history(net, pacs):
    net.configure("pacs", pacs)
    net.feed(message(1), message(2), message(2, "5.0", 1, "C"), message(3))
    load(net, message(4), "--hold")
    net.run("hospital", "move", f"RI:{card(3)}", "--to", f"RI:{card(5)}")
    load(net, f"patient_id,resident_card,name\n700006,{card(6)},测试\n", "--patients")
    net.put_row(20, attachment=pdf(20))
    net.put_row(21)
    net.connect()
    net.poll()
    net.expect(COUNTY, {1: "4.2", 2: "5.0", 5: "4.2", 20: "4.2", 3: None, 4: None})


def reports_wait_for_the_admission_and_survive_a_kill(net):
    said = net.join_city("y", lambda: feed_before_the_restart(net))
    load(net, message(55, status="Q"), codes=(1,))
    until("the county has the stand-in", lambda: net.drive() or has_stand_in(net, COUNTY, 55))
    net.run("hospital", "quarantine", "drop", "--all")
    disputed = feed_what_only_the_city_cannot_decide(net)
    assert "all earlier reports that a connected database shows" in said and "gets no results" not in said, said
    net.feed(message(7, file=pdf(7, 600000)), message(8), message(8, "4.8", 1, "C"), message(9))
    erased = net.run("hospital", "erase", "--network", COUNTY, "--patient", f"RI:{card(9)}", "--reason", "wish", "--yes")
    assert erased[0]["messages"] == 1, erased
    net.put_row(22)
    net.poll()
    net.expect(COUNTY, {7: "4.2", 8: "4.8", 22: "4.2"})
    assert len(net.tasks("outbox")) == 1
    assert f"      in the network {CITY}\n" in net.text("hospital", "--lang", "en", "todo")
    net.kill()
    net.approve(CITY, "hospital")
    net.start("hospital")
    net.expect(CITY, {7: "4.2", 8: "4.8", 50: "6.1", 51: None, 52: None})
    retry_the_report_without_a_message(net)
    expect_in_quarantine(net, disputed)
    assert not has_stand_in(net, CITY, 55)
    net.poll()
    net.expect(CITY, {20: "4.2", 21: "4.2", 22: "4.2", 9: None, 1: None})
    assert not net.tasks("outbox") and not net.tasks("other_network")


def resent_reports_undo_nothing_in_the_new_network(net):
    net.feed(message(2), message(3), message(4), message(6, pid="700006^^^H^MR"))
    net.expect(CITY, {5: "4.2", 6: "4.2", 2: None, 3: None, 4: None})
    net.expect(COUNTY, {6: "4.2"})


def files_and_images_reach_both(net):
    net.start("town")
    net.feed(message(40).split("OBX")[0].replace("P^检验", "CT.CHEST.PLAIN^胸部CT平扫").replace("|||F", "||CT|F")
             + f"OBX|1|TX|IMP^检查结论||未见异常||||||F\rOBX|2|ST|113014^Study^DCM||{STUDY}.40||||||F\r")
    net.put_row(41, "", item_name="胸部CT平扫", unit="", impression="未见异常", study_uid=f"{STUDY}.41")
    net.poll()
    for network in BOTH:
        expect_file(net, network, 7, pdf(7, 600000))
        expect_file(net, network, 20, pdf(20))
        for patient in 40, 41:
            def study():
                return net.look(network, patient, item="CT.CHEST.PLAIN")
            result = until("the report arrives", lambda: study() or net.drive())[0]
            images = READERS[network], "images", result["origin"], str(result["leaf"])
            if network == COUNTY:
                net.run(*images, "--ask")
                until("the images arrive", lambda: net.drive() or study()[0].get("images_here"))
            net.run(*images, "--folder", folder := f"{WORK}/images-{network}-{patient}")
            assert f"{STUDY}.{patient}".encode() in pathlib.Path(folder, "DICOMDIR").read_bytes()


def a_name_or_a_membership_limits_new_results(net):
    net.sign(CITY, "edit", "clinic", "--new", "--name", "卫生院", "--host", "hospital", "--host-from", ago(3)[:10])
    until("the clinic is known", lambda: net.run("hospital", "--member", "clinic", "quarantine", "list", codes=(0, 1, 2)) or net.last.returncode < 2)
    assert load(net, message(12), "--member", "clinic") == ["published"]
    net.run("hospital", "--member", "clinic", "import", "--retry")  # Mapping a new name does this too.  The county has no such clinic.
    assert not net.last.stderr, net.last
    assert load(net, message(13) + message(7, "4.7", 1, "C"), "--network", CITY) == ["published", "corrected"]
    net.feed(message(14, pid="700014^^^H^MR"))
    assert len(net.run("hospital", "quarantine", "list", codes=(0, 1))) == 1
    load(net, f"patient_id,resident_card,name\n700014,{card(14)},测试\n", "--patients")
    net.expect(CITY, {12: "4.2", 13: "4.2", 7: "4.7", 14: "4.2"})
    net.expect(COUNTY, {12: None, 13: None, 7: "4.7", 14: "4.2"})


def changes_reach_a_network_that_gets_nothing_new(net):
    net.publish_to(CITY)
    assert [task["about"] for task in net.tasks("other_network")] == [COUNTY]
    net.feed(message(15), message(1, "6.9", 1, "C"), message(8, "4.8", 2, "X"), message(2, "5.0", 2, "X"), message(2, "3.9", 3))
    load(net, message(7, "4.7", 1, "C"), "--hold")
    net.run("hospital", "move", f"RI:{card(14)}", "--to", f"RI:{card(16)}")
    net.put_row(24)
    net.put_row(21, "5.1", 1)
    net.sql("DELETE FROM jg WHERE rowid = 22")
    net.poll()
    for network, new in (COUNTY, None), (CITY, "4.2"):
        net.expect(network, {1: "6.9", 2: "3.9", 16: "4.2", 21: "5.1", 7: None, 8: None, 14: None, 22: None, 15: new, 24: new})
    net.publish_to(*BOTH)
    net.poll()
    net.expect(COUNTY, {24: "4.2", 15: None})


def repairs_reach_both(net):
    token = net.run("hospital", "token", "new", "--role", "integration")[0]["token"]
    url = net.run("hospital", "status", codes=(0, 1))[0]["listen"]["http"].rstrip("/")
    net.run("hospital", "map", "X1", "LAB.UREA")
    request = urllib.request.Request(url + "/api/v1/results", message(17, test="X1^X1").encode(), {"Authorization": "Bearer " + token})
    urllib.request.build_opener(urllib.request.ProxyHandler({})).open(request, timeout=60)
    table = net.file("t.csv", f"报告单号,采样时间,项目名称,结果,单位,A,B\nT18,{ago(1)},钾,4.2,mmol/L,{card(18)},{card(19)}\n")
    net.run("hospital", "source", "add", "sheet", table, "--column=A=resident_card", "--column=B=-", "--yes")
    net.run("hospital", "import", "--sender", "sheet", "--network", COUNTY, table)
    net.expect(COUNTY, {18: "4.2"})
    for network in BOTH:
        net.expect(network, {17: "4.2"}, item="LAB.UREA")
    net.publish_to(CITY)
    net.run("hospital", "source", "add", "sheet", table, "--column=A=-", "--column=B=resident_card", "--yes")
    net.run("hospital", "map", "X1", "LAB.K")
    net.run("hospital", "import", "--retry", "--network", CITY)
    for network in BOTH:
        net.expect(network, {17: "4.2", 18: None})
    net.expect(CITY, {19: "4.2"})
    net.publish_to(*BOTH)


def items_are_each_networks_own_but_sensitivity_is_shared(net):
    for network, rows in (COUNTY, "甲乙因子,,\n丙丁因子,,是\n"), (CITY, "甲乙因子,血清,\n丙丁因子,血清,\n"):
        net.sign(network, "items", net.file("list.csv", "项目名称,标本,敏感\n" + rows), "--means=甲乙因子=lab", "--means=丙丁因子=lab",
                 "--new-items", "2", "--limit", "7天", "--citation", "第1号", "--announced")

    def codes(name):
        return {item["name_zh"]: item["item"] for item in net.run(name, "policy", "items") if item["item"].startswith("NET")}
    own = {network: codes(AUTHORITIES[network]) for network in BOTH}
    assert own[COUNTY]["甲乙因子"] != own[CITY]["甲乙因子"], own
    until("the lists arrive", lambda: net.drive() or sum(item["item"].startswith("NET") for item in net.run("hospital", "policy", "items")) == 4)
    for name in own[CITY]:
        net.run("hospital", "map", name, own[CITY][name])
    net.feed(message(11, test="丙丁因子^丙丁因子"), message(10, test="甲乙因子^甲乙因子"))
    net.put_row(23, item_name="甲乙因子")
    net.poll()
    for network in BOTH:
        net.expect(network, {10: "4.2", 23: "4.2"}, item=own[network]["甲乙因子"])
        assert net.look(network, 10, item=own[network]["甲乙因子"])[0]["item"] == own[network]["甲乙因子"]
        net.expect(network, {11: None}, item=own[network]["丙丁因子"])
    net.run("hospital", "map", "X2", "LAB.NA")
    assert "corrected" not in [said.get("outcome") for said in net.run("hospital", "import", "--retry")]


def test_a_county_hospital_joins_the_city(net, pacs):
    the_county_has_a_history(net, pacs)
    reports_wait_for_the_admission_and_survive_a_kill(net)
    resent_reports_undo_nothing_in_the_new_network(net)
    files_and_images_reach_both(net)
    a_name_or_a_membership_limits_new_results(net)
    changes_reach_a_network_that_gets_nothing_new(net)
    repairs_reach_both(net)
    items_are_each_networks_own_but_sensitivity_is_shared(net)
