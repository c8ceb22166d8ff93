# Tier: change
# Goal: a centre's work for a township counts in none of its figures, and has a mark only if its performer has passed too.
# Method: h1 is the centre and hosts h3 and h4, which has failed its rounds.  h2 and the regulator run the last release.
import os
import re

import pytest

import offices
from harness import HUREN, mixed_program
from network import BEGUN, Network, ago
from nodes import until

MONTH = f"{BEGUN:%Y-%m}"


@pytest.fixture(scope="module")
def net(work, old):
    rounds = [f"h{n},LAB.K,national,{ago(days)[:10]},{'no' if n == 4 else 'yes'}\n" for n in (1, 2, 3, 4) for days in range(3, 700, 90)]
    with open(f"{work}/quality.csv", "w") as file:
        file.write("institution,item,organiser,date,passed\n" + "".join(rounds))
    os.environ["HUREN"] = mixed_program(work, old, "h2", "regulator")
    started = Network(work, 2, HR_HOSTED="h1 h1", HR_QUALITY=f"{work}/quality.csv", HR_FORMAT="5")
    offices.HUREN, offices.ALLIANCE = os.environ["HUREN"], started.folder
    return started


def potassium(patient, days=1, **columns):
    return patient.row("钾", "4.1", days=days, 互认项目代码="LAB.K", 单位="mmol/L", 参考区间="3.5-5.3") | columns


def result(net, name, patient):
    return net.run(name, "lookup", "--patient", "RI:" + patient.card, "--person", "D1", "--item", "LAB.K", codes=(0, 1))[0]["results"][0]


def test_a_performer_must_earn_the_mark_too(net):
    performers = {"Hospital 1": True, "Hospital 3": True, "h3": True, "Hospital 4": False, "金域医学检验所": False}
    patients = {performer: net.patient() for performer in performers}
    net.publish("h1", [potassium(patient, 检验机构名称=performer, 检验机构代码="123456789") for performer, patient in patients.items()])

    found = {performer: result(net, "h2", patient) for performer, patient in patients.items()}
    assert {performer: bool(one["marks"]) and one["preselected"] for performer, one in found.items()} == performers
    assert [one.get("performer") for one in found.values()] == [None, "Hospital 3", "Hospital 3", "Hospital 4", "金域医学检验所"]
    tasks = str(net.run("h1", "todo", codes=(0, 1)))
    assert "金域" in tasks and not re.search("Results that Hospital|Hospital . *检测", tasks)


def test_a_report_that_gains_its_partners_causes_no_notice(net):
    patient = net.patient()
    net.publish("h1", [potassium(patient)])
    assert result(net, "h2", patient)["marks"]

    net.publish("h1", [potassium(patient, 送检单位="Hospital 4", 检查机构="Hospital 4")])
    assert (result(net, "h2", patient)["marks"], result(net, "h2", patient)["correction"]) == ([], False)
    assert result(net, "h1", patient)["requester"] == "h4"
    assert net.run("h2", "recall", "list", codes=(0, 1)) == net.run("h1", "recall", "list", codes=(0, 1)) == []


def test_pages_and_printouts_say_for_whom_a_report_was_made(net):
    by_message, by_source = net.patient(), net.patient()
    at = re.sub(r"\D", "", ago(1))
    message = [f"MSH|^~\\&|LIS|h1|||{at}||ORU^R01|M1|P|2.5", f"PID|1||{by_message.card}^^^^RI||{by_message.name}", "ORC|RE" + "|" * 20 + "石桥^^^^^^^^^h3",
               f"OBR|1||M1|K^钾|||{at}" + "|" * 15 + f"{at}|||F", "OBX|1|NM|2823-3^钾^LN||4.1|mmol/L|3.5-5.3||||F"]
    net.run("h1", "import", net.file("message.hl7", "\r".join(message)))
    assert "送检单位：Hospital 3" in net.order("h1", by_message, ["钾"]).text
    assert re.search("送检单位.{0,20}Hospital 3", net.text("h1", "--lang", "zh", "report", "--html", net.file("message.hl7", "\r".join(message))))

    row = potassium(by_source, 检验申请机构名称="Hospital 3", 检验机构名称="Hospital 4", 医疗机构名称="Hospital 1")
    table = net.file("centre.csv", ",".join(row) + "\n" + ",".join(row.values()) + "\n")
    assert "检验申请机构名称 = requester" in net.text("h1", "--lang", "en", "source", "add", "centre", table, "--yes", codes=(0,))
    net.run("h1", "import", "--sender", "centre", table)
    found = result(net, "h1", by_source)
    assert (found["requester"], found["performer"]) == ("h3", "Hospital 4")


def figures(net, name="h1"):
    net.run("h1", "bundle", "create", "--for", "regulator", "-o", f"{net.folder}/{net.patient().serial}.hrb")  # It logs the totals.
    net.settle()
    return next(row for row in net.run(name, "figures", "--month", MONTH, codes=(0, 1)) if row.get("hospital") == "h1")


def test_work_for_another_member_enters_no_figure_and_no_audit_objects(net):
    requesters = ["Hospital 3", "h2", "Hospital 1", "体检中心", ""]
    accepted, unseen = ([net.patient() for _ in requesters] for _ in range(2))
    net.publish("h2", [potassium(patient) for patient in accepted + unseen])
    for patient in accepted:
        net.run("h1", "outcome", result(net, "h1", patient)["decisions"][0]["decided"], "recognized", "--person", "D1")
    before = figures(net)

    net.publish("h1", [potassium(patient, 0, 采样时间=f"{BEGUN:%F}", 送检单位=requester) for patient, requester in zip(accepted + unseen, requesters * 2)])
    after = until("the totals are logged", lambda: (row := figures(net))["looked_up"] and row)
    assert [after[name] - (before[name] or 0) for name in ("looked_up", "not_looked_up", "reordered", "for_others")] == [3, 3, 3, 4]
    assert f"其他机构送检的 {after['for_others']} 份报告" in net.text("h1", "--lang", "zh", "figures", "--month", MONTH, "--compact")
    until("the page counts them", lambda: f"made for other members: {after['for_others']} reports" in offices.Office("h1", "affairs").get("").text)
    assert figures(net, "regulator")["not_looked_up"] == after["not_looked_up"]
    assert result(net, "h2", accepted[0])["value"] == "4.1"

    net.run("regulator", "audit", "find")
    net.stop("regulator")
    os.environ["HUREN"] = HUREN
    net.run("regulator", "audit", "find")
