# Tier: full
# Goal: through 14 months, the items that an issuer is told have no mark are exactly those that another hospital receives without one.
# Method: it moves the clocks of real nodes.  A second argument names the rule pack; the full tier runs all five.
"""A network lives through 14 months under one rule pack.

Quality rounds are held in March and September, and the results of March arrive only in July.  Sodium failed the round before the start,
urea was never assessed, and glucose is assessed but never performed.  The official does only what a `todo` list says."""
import datetime
import os
import time

import pytest

from harness import WORK
from messages import CHINA, card
from nodes import Nodes

PACK = os.environ.get("HR_RULES", "hubei-2023")
TERRITORY = {"hubei-2023": "420581", "shanxi-2021": "140105", "chuanyu-2022": "510104", "hunan-2025": "430102", "taiyuan-2024": "140105"}[PACK]
IMAGING = PACK == "taiyuan-2024"
VALUES = {"CT.CHEST.PLAIN": "未见异常", "CT.HEAD.PLAIN": "未见异常"} if IMAGING else {"LAB.K": "4.1", "LAB.NA": "140", "LAB.UREA": "5.0"}
ROUNDS = {"2027-03-10": "2027-07-10", "2027-09-10": "2027-09-20"}  # Each round has the day on which its results arrive.
DAYS = "2026-12-28 2027-01-02 2027-04-05 2027-06-20 2027-07-01 2027-07-12 2027-09-25 2027-12-10 2027-12-30 2028-01-02 2028-02-29".split()
HEADING = "institution,item,organiser,date,passed\n"


@pytest.fixture(scope="module")
def nodes():
    return Nodes(WORK)


def round_rows(day, failed=""):
    return "".join(f"h1,{item},provincial,{day},{'no' if item == failed else 'yes'}\n" for item in ("LAB.K", "LAB.NA", "LAB.GLU"))


def found(nodes):
    history = round_rows("2025-09-10") + round_rows("2026-03-10") + round_rows("2026-09-10", "LAB.NA") + "h1,,half_year,2026H1,yes\nh1,,inspection,2025,yes\n"
    nodes.script("up", nodes.folder, "2", HR_PACK=PACK, HR_TERRITORY=TERRITORY, HR_LEVEL="tertiary", HR_QUALITY=nodes.file("quality.csv", HEADING + history))


def go_to(nodes, day):
    nodes.script("down", nodes.folder)
    noon = datetime.datetime.fromisoformat(day).replace(hour=12, tzinfo=CHINA)
    nodes.set_clock(noon.timestamp() - time.time())
    nodes.start("regulator", "h1", "h2", "authority")
    nodes.settle()


def official_acts(nodes, day):
    """The official reads her own list, and hospital 1 passes on its urgent tasks."""
    tasks = [task for name in ("authority", "h1") for task in nodes.todo(name) if task["level"] != "watch"]
    arrived = [held for held, arrival in ROUNDS.items() if arrival <= day]
    if arrived and any(task["kind"] == "rounds" or "must enter" in task["text"] for task in tasks):
        nodes.official("quality", nodes.file("round.csv", HEADING + "".join(map(round_rows, arrived))))
        for held in arrived:
            del ROUNDS[held]
    if any("need an item list" in task["text"] for task in tasks):
        nodes.official("items", nodes.file("items.csv", "code,limit_days\n" + "".join(f"{item},30\n" for item in VALUES)), "--announced", "--citation=a made-up list")
    for command in sorted({task["command"] for task in tasks if task["command"].startswith("huren network renew")}):
        nodes.official(*command.split()[2:])
    nodes.settle()


def received_without_mark(nodes, day, patient):
    """Hospital 1 publishes each item in a report of its own.  Its head CT names no device."""
    rows = "".join(f"R{patient}-{item},{card(patient)},欧阳测试,{item},{value},{'' if IMAGING else 'mmol/L'},{day} 08:00,{'' if 'HEAD' in item else 'X1'}\n"
                   for item, value in VALUES.items())
    nodes.run("h1", "import", nodes.file("results.csv", "report_id,resident_card,name,item,value,unit,examined_at,device\n" + rows))
    nodes.settle()
    results = nodes.run("h2", "lookup", "--patient", "RI:" + card(patient), *(f"--item={item}" for item in VALUES), codes=(0, 1))[0]["results"]
    assert {result["item"] for result in results if result["value"]} == set(VALUES), results
    return {result["item"] for result in results if not result["marks"]}


def check_day(nodes, day, patient):
    unmarked, reminders = received_without_mark(nodes, day, patient), nodes.network("h1")["reminders"]
    tasks = {task["text"]: task for task in nodes.todo("h1")}
    told = {item: r["cause"] for r in reminders if r["what"] == "unmarked" for item in r["items"]}
    print(day, told, [(r["what"], r["by"], r["level"]) for r in reminders if r["by"]], flush=True)
    assert set(told) == unmarked, unmarked
    assert not any("LAB.GLU" in r["items"] for r in reminders), "an item that is not performed raises a task"
    for r in reminders:
        is_far = r["by"] and (datetime.date.fromisoformat(r["by"]) - datetime.date.fromisoformat(day)).days > 30
        task = tasks[r["en"]]
        assert task["level"] == ("watch" if is_far or r["cause"] == "never_assessed" else "soon"), r
        assert r["by"] in task["brief"] if is_far else "brief" not in task, ("only a distant reminder is folded", task)
    return told, [r["by"] for r in reminders if r["by"] and "LAB.K" in r["items"]]


def test_fourteen_months(nodes):
    found(nodes)
    seen = {}
    for number, today in enumerate(DAYS):
        if number > 0:
            go_to(nodes, today)
            official_acts(nodes, today)
        seen[today] = check_day(nodes, today, number + 1)
    network = nodes.network("h2")
    assert all(document["version"] > 1 and not document["stale"] for document in network["charter"].values()), network["charter"]
    assert network["network_keys"] > 1, "the network key is older than a year"
    assert seen[DAYS[-1]][0] == ({"CT.HEAD.PLAIN": "no_device"} if IMAGING else {"LAB.UREA": "never_assessed"}), "the list does not empty"
    if PACK == "hubei-2023":
        assert [day for day in DAYS if "LAB.K" in seen[day][0]] == ["2027-07-01"] and seen["2027-06-20"][1] == ["2027-06-30"]
