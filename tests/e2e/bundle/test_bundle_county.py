# Tier: change
# Goal: a county that shares by USB drive gets true pages, urgent corrections and no needless warning.
# Method: each story has its own county.
"""Faults that an offline county once had.  The courier comes on days 1, 4, 8, 11 and so on (Tuesday and Friday)."""
import itertools
import json
import os
import pathlib
import re
import shutil
import time
import urllib.parse
from concurrent.futures import ThreadPoolExecutor

import pytest

from drive_county import CODE, FIRST, NAME, dates, fingerprint, when
from founded import words
from http_node import Node
from messages import card
from nodes import free_port
from session import Session

TWO = "county", "t1", "t2"
CRITICAL_TASK = r"【危急值】.*（2 项）|CRITICAL value.* used 2 results"


def control_result_travels(c):
    """Between two punctual drives, a normal result is preselected, with no warning and no banner."""
    c.found(TWO)
    c.at(0, 10)
    c.publish("county", "R1", 1)
    c.courier(1)
    c.at(3, 10)
    c.start("t1")
    c.look("t1", 1)
    assert c.offer() == "preselected" and not [x for x in c.caveats() if x["severity"] != "info" and not x.get("footnote")], f"{c.offer()}, {c.caveats()}"
    assert not re.search(r'class="?tell(?! info)', c.order_page("t1", 2)), "a punctual drive causes a banner"


def control_lost_drive(c):
    c.found(TWO)
    c.at(0, 10)
    c.publish("t1", "R1", 1)
    c.at(1, 9)
    c.exchange("t1")
    shutil.rmtree(c.stick)
    os.mkdir(c.stick)
    c.courier(4)
    c.look("county", 1)
    assert c.values() == ["4.2"], "the next drive does not bring the result"


def control_late_month(c):
    """Entries that arrive after the month has closed are counted, and give their findings."""
    c.found(TWO)
    c.at(0, 10)
    c.publish("county", "R1", 1)
    c.courier(1)
    c.at(2, 10)
    c.look("t1", 1)
    c.outcome("t1", c.decided(), "repeated", "--anyway")
    for day, but in (50, ("t1",)), (53, ()):
        c.courier(day, but)
        c.at(day + 1, 3)
        c.text("office", "audit", "nightly", codes=(0, 1))
    total = [r for r in c.json("office", "figures", "--month", f"{FIRST:%Y-%m}") if r.get("total")]
    found = [r["finding"] for r in c.json("office", "audit", "ledger")]
    assert total and total[0]["violations"] == 4 and found == ["reason"] * 4, f"{total}, {found}"


def page_dates_its_copy(c):
    """A township finds potassium 6.9 and sends the patient on.  The county's page must say how old its knowledge is."""
    c.found(TWO)
    c.courier(4)
    c.at(7, 10)
    c.publish("t1", "R1", 1, K=6.9)
    c.at(7, 15)
    c.start("county")
    page = words(c.order_page("county", 1))
    assert dates(page, 4, 7), "the page does not name the day of the last drive:" + page[page.find("English") + 7:][:60]


def missed_drives_are_named(c):
    """Six drives in a row have missed one township."""
    c.found(TWO)
    c.courier(1)
    for day in 4, 8, 11, 15, 18, 22:
        c.courier(day, but=("t1",))
    c.look("county", 1)
    assert any(NAME["t1"] in x["text"] for x in c.caveats()), f"after 21 days: {c.answer['items'][0]['state']}, and no caveat names the township"


def busy_hospital_stays_witnessed(c):
    """The county hospital publishes before and during each round.  Four punctual rounds later, its first result must be preselected."""
    c.found()
    c.at(0, 10)
    c.publish("county", "R0", 1, "血脂")
    c.start("t1")
    for day in 1, 4, 8, 11:  # the service notes waiting entries every five seconds
        c.at(day, 7)
        c.publish("county", f"A{day}", 200 + day)
        c.courier(day, meanwhile=lambda: c.publish("county", f"B{day}", 100 + day))
        time.sleep(6 * (day in (1, 11)))
    c.at(12, 10)
    c.look("t1", 1, "血脂")
    assert c.values("LAB.TC"), "no value"
    assert c.offer() == "preselected", f"{c.offer()}, cosigned {c.answer['results'][0]['cosigned']}"


def corrected(c):
    c.found(TWO)
    c.at(0, 10)
    c.publish("county", "R1", 1)
    c.courier(1)
    c.courier(4)
    c.at(4, 16)
    c.look("t1", 1)
    c.outcome("t1", c.decided(), "recognized")
    c.at(4, 17)
    return lambda: c.publish("county", "R1", 1, examined=when(0, 9), status="corrected", K=6.9)


def critical_correction_is_a_task(c):
    """The townships hold 4.2, and the next drive leaves in four days.  The issuer must be told to telephone."""
    correct = corrected(c)
    c.start("county")
    before = c.urgent("county")
    correct()
    assert c.wait(lambda: [t for t in c.urgent("county") - before if "witnesses" not in t], 8), \
        "the issuer has no task; recall list says: " + c.text("county", "recall", "list").strip()


def read_on_page(c, home, tabs=2):
    """The clerk chooses all files of the drive, in several tabs at once.  Return the text of each answer."""
    files = sorted(pathlib.Path(c.stick).glob("*.hrb"))
    node = Node(f"{c.work}/{home}", running=False)
    node.address = urllib.parse.urlsplit(c.url(home))
    clerks = [Session(node, c.must(home, "token", "new", "--role", "clerk")[0]["token"]) for _ in range(tabs)]
    for clerk in clerks:
        for number, file in enumerate(files):
            assert clerk.post_multipart("/drive/piece", number=str(number), offset="0", piece=("blob", file.read_bytes())).status == 204
    with ThreadPoolExecutor() as pool:
        return list(pool.map(lambda clerk: words(clerk.post("/drive/read", file=[f"{f.stat().st_size} {f.name}" for f in files]).text), clerks))


def corrected_without_notice(c, homes, rounds):
    """Each home accepts two reports.  Their issuer corrects them, the second to a critical value, before it learns of that."""
    c.at(0, 10)
    c.load("county", c.rows("R1", 1) + c.rows("R2", 2))
    for day in rounds:
        c.courier(day)
        c.at(day, 16)
        for home, patient in itertools.product(homes, (1, 2)):
            c.look(home, patient)
            if day == rounds[-1]:
                c.outcome(home, c.decided(), "recognized")
    c.at(8, 8)
    c.load("county", [row for n, value in ((1, 4.4), (2, 6.9)) for row in c.rows(f"R{n}", n, examined=when(0, 9), status="corrected", K=value)])
    c.exchange("county")
    c.at(8, 9)


def exchange_tells_of_correction(c):
    """The clerk learns from the exchange itself that a value which was accepted here has become critical."""
    c.found()
    corrected_without_notice(c, ("t1", "t2", "t3"), rounds=[1])
    c.start("t1", "t2")
    for said in *read_on_page(c, "t1"), c.exchange("t2"), c.exchange("t3"):
        assert re.search(CRITICAL_TASK, said), said


def diagnosis_comes_with_the_order(c):
    """The drive that takes the order's question takes that for the patient's diagnosis too."""
    c.found(("county", "t1"), options=("--replication", "index"))
    c.at(0, 10)
    c.load("county", c.rows("R1", 1))
    c.must("county", "import", c.write("pathology.csv", ["report_id,resident_card,name,item,impression,examined_at",
                                                         f"B1,{card(1)},欧阳测试,PATH.REPORT,（胃窦）腺癌。,{when(-20):%F %T}"]))
    c.courier(1)
    c.start("t1")
    assert "结论未能显示" in words(c.order_page("t1", 1))
    for home in "t1", "county", "t1":
        c.exchange(home)
    assert "腺癌" in words(c.order_page("t1", 1))


def index_copy_tells_of_correction(c):
    """The drive brings only the summary of the new version.  The same drive takes the request for its values along."""
    c.found(("county", "t1"), options=("--replication", "index"))
    c.at(0, 10)
    c.load("county", c.rows("R1", 1) + c.rows("R2", 2))
    c.courier(1)
    c.at(1, 16)
    [c.look("t1", patient) for patient in (1, 2)]
    c.courier(2)
    corrected_without_notice(c, ("t1",), rounds=[4])
    c.start("t1")
    assert re.search(CRITICAL_TASK, c.exchange("t1")), c.said

    c.http("t1", c.launch("t1", 2, "电解质"))
    address = c.headers["Location"]
    assert "6.9" not in words(c.http("t1", address)) and c.status == 200
    c.exchange("county")
    c.exchange("t1")
    page = c.http("t1", address)
    page = words(c.http("t1", c.headers["Location"]) if c.headers["Location"] else page)
    assert "6.9" in page, "a reload does not show the value that the drive brought: " + page

    c.http("t1", c.launch("t1", 2, "电解质"))
    base, view = c.headers["Location"].split("/lookup/")
    results = "".join(c.http("t1", f"{base}/lookup/{view}/{row}") for row in range(8))
    form = re.search(r"(?s)/doubt\">.*?</form>", results)[0]
    fields = dict(re.findall(r'type=hidden name=(\w+) value="?([^">]+)', form), reason="value")
    assert "要等 U 盘送到" in c.http("t1", base + "/doubt", urllib.parse.urlencode(fields)), "the physician does not learn that the dispute waits"
    c.look("t1", 1)
    assert "要等 U 盘送到" in c.text("t1", "doubt", c.decided()[0], "value", codes=(0,)), "the dispute seems to have been delivered"
    c.exchange("t1")
    c.exchange("county")
    doubt, _ = c.json("county", "doubt", "list", "--open")
    assert "要等 U 盘送到" in c.text("county", "doubt", "answer", doubt["doubt"], "confirmed", codes=(0,)), "the answer seems to have been delivered"


def page_knows_second_network(c):
    """The page shows the city's critical value, or says that it did not search there."""
    c.found(("county", "t1"))
    c.at(0, 10)
    c.joins_city()
    c.publish("city", "R1", 1, K=6.9)
    assert c.wait(lambda: c.look("county", 1, more=("--network", "huren-420500")) and c.values(), 90), "the city's result does not arrive"
    page = words(c.order_page("county", 1))
    assert re.search(rf"6\.9|huren-420500|{NAME['city']}", page), "the page says:" + page[page.find("English") + 7:][:40]


def results_leave_after_county_gets_line(c):
    """offline.md says that the commands need no service.  That stays true when another member gets an address."""
    c.found(TWO)
    c.at(0, 8)
    c.gets_line("county")
    c.courier(1)
    c.at(2, 10)
    c.publish("t1", "R1", 1, "血脂")
    for day in 4, 8, 11:
        c.courier(day)
    c.look("t2", 1, "血脂")
    assert c.values("LAB.TC"), f"after three rounds: {c.answer['items'][0]['state']}; the township's exchange ends: " + c.exchange("t1").splitlines()[-1]


def township_joins_online_county(c):
    """It joins with `--offline`, the word of `network create`, if `join` has it, and else as today's message advises."""
    c.at(0, 8)
    c.homes = ["office", "t1", "t2"]
    heard = []
    c.must(
        "office",
        "network",
        "create",
        "--name",
        NAME["office"],
        "--region",
        "420581",
        "--hospitals",
        c.roster(c.homes[1:]),
        "--alliance",
        "county_group",
        "--replication",
        "full",
        "--listen",
        f"tcp://127.0.0.1:{free_port()}",
        "--no-passphrase",
        "--no-recovery",
        "--no-service",
        "--http",
        f"127.0.0.1:{free_port()}",
    )
    for h in "t1", "t2":
        how = ("--offline",) if "--offline" in c.text(h, "join", "--help") else ("--listen", f"tcp://127.0.0.1:{free_port()}")
        heard.append(
            f"{h}.request=" + fingerprint(c.must(h, "join", f"invitations/{CODE[h]}.invitation", "--request", h + ".request", *how, "--no-service")[0])
        )
    c.must("office", "network", "approve", *heard)
    c.quality(c.homes[1:])
    c.exchange("office")
    c.courier(1)
    c.at(2, 10)
    c.publish("t1", "R1", 1, "血脂")
    c.courier(4)
    c.courier(8)
    c.at(9, 10)
    c.look("t2", 1, "血脂")
    assert c.offer() == "preselected", f"{c.offer()}: {[x['text'][:60] for x in c.caveats()]}"


def offline_default_is_useful(c):
    """county.md says to replace --listen by --offline.  Then a first visit shows a value, or the founder was told what to add."""
    c.at(-7, 8)
    plan = c.text("office", "network", "create", "--name", NAME["office"], "--region", "420581", "--hospitals", c.roster(TWO), "--offline", "--dry-run")
    if "full" in plan:
        return
    c.found(TWO, options=())
    c.at(0, 10)
    c.publish("county", "R1", 1)
    c.courier(1)
    c.courier(4)
    c.look("t1", 1)
    assert c.values(), "no value after two rounds, and `network create` did not mention full replication"


def punctual_county_is_not_interrupted(c):
    c.found(TWO)
    c.at(0, 10)
    [c.publish(h, "R1", 1) for h in TWO]
    c.courier(1)
    c.at(3, 10)
    c.text("office", "figures", "--update")
    c.start("office")
    page = words(c.page("office", "commission", "/commission/members"))
    alarm = re.search(r"[1-9]\d* 家数据中断|调取不到", page)
    assert not alarm, f"two days after the drive, the commission reads: {alarm and alarm[0]}"


def township_has_clinic_pages(c):
    """An offline township cannot be hosted, but it also types results and prints reports with their QR code."""
    c.found(("county", "t1"))
    c.at(0, 10)
    c.start("t1")
    missing = [p for p in ("/today", "/reports") if c.page("t1", "doctor,operator", p) and c.status != 200]
    assert not missing, f"no page at {missing}"


def method_reaches_reader(c):
    """Sichuan-Chongqing's annex 2 wants the method beside the interval.  The issuer's printed report has it."""
    c.found(("county", "t1"))
    c.at(0, 10)
    c.must("county", "import", c.write("m.csv", ["报告单号,身份证号,项目名称,结果,单位,参考区间,检测方法,采样时间", f"M1,{card(1)},肌酐,70,umol/L,57-97,苦味酸法,{when(0, 8):%F %T}"]))
    c.courier(1)
    answer = json.dumps(c.look("t1", 1, "肌酐"), ensure_ascii=False)
    assert c.values("LAB.CREA"), "no value"
    assert "苦味酸法" in answer, "the answer has no method"


STORIES = [control_result_travels, control_lost_drive, control_late_month, page_dates_its_copy, missed_drives_are_named,
           busy_hospital_stays_witnessed, critical_correction_is_a_task, exchange_tells_of_correction, index_copy_tells_of_correction,
           diagnosis_comes_with_the_order, page_knows_second_network, results_leave_after_county_gets_line, township_joins_online_county, offline_default_is_useful,
           punctual_county_is_not_interrupted, township_has_clinic_pages, method_reaches_reader]


@pytest.mark.parametrize("story", STORIES)
def test_story(county, story):
    story(county)
