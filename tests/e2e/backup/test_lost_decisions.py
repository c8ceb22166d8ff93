# Tier: change
# Goal: in a county that exchanges by drive, a lost disk undoes no opt-out, erasure or move, and a restored node takes an opt-out at once.
# Method: the county hospital makes scheduled backups, its clock is moved, and a township looks the patients up.
import json
import pathlib
import re
import shutil
import urllib.parse

import pytest

from drive_county import RI, card, when
from drive_steps import TWO, sign


@pytest.fixture(name="county")
def backed_up_county(county):
    """Patients 1 to 4 have a report that the township has copied.  The last backup is of day 2 at 08:54."""
    county.found(TWO).at(0, 9)
    rows = [f"R{i},77000{i},{card(i)},患者{i}号,LAB.K,4.{i},mmol/L,{when(0, 8):%F %T}" for i in range(1, 5)]
    county.must("county", "import", county.write("k.csv", ["报告单号,病历号,身份证号,姓名,互认项目代码,结果,单位,采样时间", *rows]))
    county.token("county", "affairs")
    county.courier(1)

    pathlib.Path(county.work, "target").mkdir()
    with open(f"{county.work}/county/config.yaml", "a") as config:
        config.write(f"backup:\n  target: {county.work}/target\n")
    county.at(2, 8.9)
    county.must("county", "backup", "--scheduled")
    at_minute(county, 0)
    return county


def at_minute(county, minute):
    county.at(2, 9 + minute / 60)


def is_backed_up(county, minute, seconds=40):
    """Move the clock to this minute after nine.  Return whether the node then makes a backup."""
    history = pathlib.Path(county.work, "county", ".last-backup")
    at_minute(county, minute)
    return county.wait(lambda: json.loads(history.read_text())["scheduled"] >= when(2, county.hour).timestamp() - 2, seconds)


def lose_disk(county):
    county.stop()
    shutil.rmtree(f"{county.work}/county")
    return county.text("county", "restore", "target", codes=(0,))


def township_sees(county, *patients):
    return [county.look("t1", patient, "钾") and county.values() for patient in patients]


def test_an_opt_out_an_erasure_and_a_move_survive(county):
    county.start("county")
    county.must("county", "optout", "out", "--patient", RI(1))
    assert not is_backed_up(county, 3, seconds=3), "the witnesses get five minutes"
    county.must("county", "optout", "out", "--patient", RI(8))
    assert is_backed_up(county, 6), "a later decision does not postpone the backup"

    at_minute(county, 8)
    county.must("county", "erase", "--patient", RI(2), "--reason", "wish", "--yes")
    assert is_backed_up(county, 15)
    at_minute(county, 17)
    county.must("county", "move", "770003", "--to", RI(5))
    assert is_backed_up(county, 24)
    assert not is_backed_up(county, 32, seconds=3), "one backup is enough"
    assert len(list(pathlib.Path(county.work, "target").rglob("data.mdb"))) == 1, "the backups are increments"

    lose_disk(county)
    for day in 3, 4:
        county.courier(day)
    assert township_sees(county, 1, 2, 3, 4, 5) == [[], [], [], ["4.4"], ["4.3"]]


def test_a_cosigned_decision_needs_no_backup_but_a_grant_does(county):
    county.must("county", "optout", "out", "--patient", RI(1))
    for home in "county", "t1", "office", "county":
        county.exchange(home)
    county.start("county")
    assert not is_backed_up(county, 10, seconds=3)

    county.must("county", "release", "--patient", RI(1), "--to", "420581101")
    assert is_backed_up(county, 20)


def test_a_restored_node_takes_an_opt_out_and_backs_it_up(county):
    for advice in lose_disk(county), county.text("county", "todo"):
        assert "重新登记拒绝共享" in advice and "电话通知" in advice
    (task,) = (task for task in county.todo("county") if task["kind"] == "restored_decisions")
    assert task["since"] < f"{when(2, 8.99):%FT%T}", "the task names the time of the backup, not that of the restore"
    county.start("county")
    assert is_backed_up(county, 0)

    at_minute(county, 2)
    proof = re.search(r'name="?proof"? value="?([^" >]+)', county.page("county", "affairs", "/access/patient"))[1]
    form = urllib.parse.urlencode({"proof": proof, "type": "RI", "number": card(1)})
    assert "name=do value=out" in county.http("county", "/access/patient", form, Cookie=county.cookie)
    county.http("county", "/access/patient", form + "&do=out", Cookie=county.cookie)
    assert "现行报告" not in county.text("county", "optout", "out", "--patient", RI(1), codes=(0,)), "nothing is counted while the opt-out waits"
    assert {"opt_out_waits", "outbox"} & {task["kind"] for task in county.todo("county")} == {"opt_out_waits"}
    assert is_backed_up(county, 10)

    lose_disk(county)
    for day in 3, 4:
        county.courier(day)
    assert township_sees(county, 1, 2) == [[], ["4.2"]]
    for day, kinds in (5, {"restored_decisions"}), (33, set()):
        county.at(day, 9)
        assert {"opt_out_waits", "restored_decisions"} & {task["kind"] for task in county.todo("county")} == kinds


def test_a_move_and_a_removal_say_whom_they_affect(county):
    move = "move", "770003", "--to", RI(5)
    report = {"report_id": "R3", "name": "患者3号", "document": "RI:*" + card(3)[-4:]}
    assert county.must("county", *move, "--dry-run") == [{"opts_out": False, "reports": [report]}]
    for options in ["--dry-run"], []:
        said = county.text("county", *move, *options, codes=(0,))
        assert all(word in said for word in report.values()) and card(3) not in said
    assert county.must("county", *move, "--dry-run")[0]["reports"] == []
    assert "请核对编号" in county.text("county", *move, "--dry-run")

    county.must("county", "import", county.write("n.csv", ["报告单号,身份证号,互认项目代码,结果,单位,采样时间", f"R6,{card(6)},LAB.K,4.6,mmol/L,{when(0, 8):%F %T}"]))
    assert "未填姓名的患者" in county.text("county", "move", RI(6), "--to", RI(7), "--dry-run")

    assert "do not pass to a successor" in sign(county, "remove", "420581101", "--draft")
