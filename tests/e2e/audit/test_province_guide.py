# Tier: full
# Goal: an official can type the commands of province.md as they stand, and gets witnesses of her choice and digests.  Afterwards, a
# distant hospital's outage alarms only those whom it concerns.
# Method: it takes the commands out of the page, and runs them in a network that `network create` founded.
import os
import pathlib
import re
import subprocess

from founded import Founded
from guide import write_workbook
from harness import WORK
from nodes import until

work = pathlib.Path(WORK)
HOSPITALS = ASKER, _, ISSUER, _ = "420281001", "420202001", "420581001", "420502001"
HUANGSHI, YICHANG = "420200000", "420500000"
EARLIER_AUDITORS = "420100000", YICHANG, "420600000"


def commands(language):
    return re.findall(r"(?s)```\n(huren .*?)```", pathlib.Path(f"node/manual/{language}/province.md").read_text())


def type_in(net, block):
    done = subprocess.run(["bash", "-ec", 'huren() { "$HUREN" "$@"; }\n' + block], cwd=work, env=os.environ | {"HUREN_HOME": net.home("authority")},
                          stdin=subprocess.DEVNULL, capture_output=True, text=True)
    assert done.returncode == 0, done
    return done.stdout


def level(net, name, about):
    return next((task["level"] for task in net.todo(name) if task.get("kind") == "silent" and task["about"] == about), None)


def test_a_province_follows_the_guide():
    city, witnesses, digests = commands("en")
    assert [city.replace("DOCUMENT_NUMBER", "文号"), witnesses, digests] == commands("zh")
    net = Founded(str(work))
    (work / "li.key").write_bytes((work / "official.key").read_bytes())
    (work / "li.key").chmod(0o600)
    for name in HOSPITALS:
        net.invite(name, name[:6])
    for name in EARLIER_AUDITORS:
        net.invite(name, name[:6], "--roles", "auditor", "--oversees", name[:6])
    net.admit(*HOSPITALS, *EARLIER_AUDITORS)
    write_workbook(work / "huangshi.xlsx", [["项目名称", "互认时限"], ["脂蛋白相关磷脂酶A2", "30天"]])
    type_in(net, city)
    net.admit(HUANGSHI)
    type_in(net, witnesses)
    assert {member["institution"] for member in net.network("authority")["members"] if member["witness"]} == set(re.findall(r"\d{9}", witnesses))

    net.stop(ISSUER)
    config = pathlib.Path(net.home(ISSUER), "config.yaml")
    config.write_text(re.sub(r"(?m)^    listen:.*\n", r"\g<0>    digest_s: 1\n", config.read_text()))
    net.start(ISSUER)
    type_in(net, digests)
    shown = type_in(net, "huren --lang en charter show policy:3")
    assert "cosign_s 60, replication digest" in shown and "open_summaries false" in shown, shown
    patient = net.patient()
    net.publish(ISSUER, [patient.row("钾", "4.1", 单位="mmol/L")], settle=False)
    until("the asker has the issuer's digests", lambda: any("digests" in log for log in net.network(ASKER)["logs"] if f"/{ISSUER}/pub" in log["origin"]))
    result, = until("it finds the result", lambda: net.run(ASKER, "lookup", "--patient", "RI:" + patient.card, "--item", "LAB.K", codes=(0, 1, 2))[0]["results"])
    assert result["value"] == "4.1", result

    # The asker goes off, and the issuer then owes it a recall.
    net.run(ASKER, "outcome", result["decisions"][0]["decided"], "recognized", "--anyway")
    net.stop(ASKER)
    net.advance(120)
    for name in HUANGSHI, "420202001", "authority":
        until(f"{name} must act", lambda: level(net, name, ASKER) == "soon")
    for name in YICHANG, ISSUER:
        assert until(f"{name} notices the outage", lambda: level(net, name, ASKER)) == "watch"
    net.publish(ISSUER, [patient.row("钾", "4.4", 单位="mmol/L", 状态="更正")], settle=False)
    until("the issuer must act", lambda: level(net, ISSUER, ASKER) == "soon")

    # The city's list has waited for its first day, and keeps the digests.
    net.advance(8 * 86400)
    until("the list is in force", lambda: net.network("authority")["charter"]["policy"]["version"] == 4)
    shown = type_in(net, "huren --lang en charter show policy:4")
    assert "cosign_s 60, replication digest" in shown and "list-4202" in shown, shown
