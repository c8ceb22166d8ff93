"""Fills the network that sweep.py measures.  All data are made up.

h1 is the hospital that is measured, h2 its peer, and the regulator audits both.  Each amount is given for 100 percent."""
import concurrent.futures
import datetime
import itertools
import json
import pathlib
import shlex
import sys
import time
from collections.abc import Callable, Iterable

import panels
from pages import DRUGS, EXAMINATIONS, TESTS
from real_work import HUREN, Node
from stalls import call, correct, orders, publish
from three_servers import catch_up

sys.path.append("tests/e2e/lib")
from form_filling import Page  # noqa: E402
from http_node import Node as Server  # noqa: E402
from network import Network, Patient, ago  # noqa: E402
from session import Session  # noqa: E402

AMOUNTS = {"visits": 5000,  # in each month of an invented year, with about two items each
           "reports": 30000,  # full panels, spread over the year
           "orders": 1500,  # of 30 tests, really looked up; two thirds are recognized
           "corrections": 150, "disputes": 50, "emergencies": 1000, "opt_outs": 300, "quarantined": 1000,
           "staff": 3000, "mappings": 3000, "dictionary": 20000, "problems": 500,
           "events": 30000,  # in each month
           "clinics": 20, "members": 100}
OWN_PATIENTS, SINGLE_PATIENTS = 10**5, 10**4  # The first patient of h1's panels, and of its single results.  Those of h2 begin at 0.
NAMES = "h1", "h2", "authority", "regulator"
Amounts = dict[str, int]


def amounts_of(percent: int) -> Amounts:
    return {name: max(1, amount * percent // 100) for name, amount in AMOUNTS.items()}


def found(work: pathlib.Path, amounts: Amounts) -> Network:
    hook, history = work / "invent.sh", shlex.quote(str(HUREN.with_name("history")))
    lines = [f'{history} "$1/{name}" "$1/authority" {int(time.time()) - 60} 12 {visits} 80 3 6 >/dev/null\n'
             for name, visits in (("h1", amounts["visits"]), ("h2", amounts["visits"] // 10))]
    hook.write_text("#!/bin/sh -e\n" + "".join(lines), encoding="utf-8")
    hook.chmod(0o700)
    return Network(str(work), 2, HR_BEFORE_START=str(hook), HR_ABSENT=str(amounts["members"]), HR_HOSTED="h1 " * amounts["clinics"],
                   HR_WITNESSES="2", HR_COSIGN_S="5")


def side_by_side(work: Callable[[int], object], numbers: Iterable[int]) -> None:
    with concurrent.futures.ThreadPoolExecutor(8) as pool:
        list(pool.map(work, numbers))


def add_reports(net: Network, hospital: Node, amounts: Amounts) -> None:
    count = amounts["reports"]
    hospital.huren("import", hospital.write_file(
        panels.Report(f"Y{i}", OWN_PATIENTS + i // 2 * 7919 % (count // 4), panels.PANELS[i % 2], 8700 * (1 - i // 2 * 2 / count) + 2) for i in range(count)))
    nameless = (Patient(SINGLE_PATIENTS + i).row("钾", "4.1", 单位="mmol/L", 身份证号="", 病历号=f"Q{i:07}") for i in range(amounts["quarantined"]))
    net.publish("h1", list(nameless), codes=(0, 1), settle=False)


def add_codes(net: Network, hospital: Node, amounts: Amounts) -> None:
    """A tenth of the hospital's own codes are unmapped."""
    count = amounts["mappings"]
    with open(hospital.home / "codemap.csv", "a", encoding="utf-8") as table:
        table.writelines(f",,T{i},LAB.ALT\n" for i in range(count) if i % 10)
    rows = [Patient(SINGLE_PATIENTS + i // 50).row(f"本院项目{i}", "21", 项目代码=f"T{i}", 单位="U/L", 标本类型="血清", 参考范围="9-50") for i in range(count)]
    net.publish("h1", rows, codes=(0, 1), settle=False)
    names = itertools.cycle(TESTS + EXAMINATIONS + DRUGS)
    dictionary = "医嘱代码,医嘱名称\n" + "".join(f"Y{i:05},{next(names)}\n" for i in range(amounts["dictionary"]))
    hospital.huren("map", "--orders", net.file("orders.csv", dictionary), ok=(0, 1))


def add_orders(hospital: Node, peer: Node, amounts: Amounts) -> None:
    patients = range(amounts["orders"])
    publish(peer, patients)
    catch_up(hospital, peer)
    orders(hospital, patients)
    correct(peer, patients[-amounts["corrections"]:])
    catch_up(hospital, peer)


def add_cases(hospital: Node, peer: Node, amounts: Amounts) -> None:
    def look_up(node: Node, patient: int, **more: str) -> dict:
        return json.loads(call(node, "lookup", json.dumps({"patient": "RI:" + panels.card(patient), "items": ["LAB.K"], "person": "D2", **more})))

    def dispute(number: int) -> None:
        decision = look_up(peer, OWN_PATIENTS + 10 + number)["results"][0]["decisions"][0]["decided"]
        call(peer, "doubt", json.dumps({"decision": decision, "reason": "value"}))

    def opt_out(number: int) -> None:
        call(hospital, "optout", json.dumps({"action": "out", "patient": "RI:" + panels.card(OWN_PATIENTS + 10 + amounts["disputes"] + number), "person": "C1"}))

    catch_up(peer, hospital)
    side_by_side(dispute, range(amounts["disputes"]))
    side_by_side(opt_out, range(amounts["opt_outs"]))
    side_by_side(lambda number: look_up(hospital, 10 + number, basis="emergency", emergency_reason="昏迷"), range(amounts["emergencies"]))


def add_staff(net: Network, hospital: Node, amounts: Amounts) -> None:
    """The physicians get tokens, and medical affairs uploads their names and its ledger of problems."""
    numbers = range(1001, 1001 + amounts["staff"])
    hospital.huren("token", "new", "--role", "doctor", "--staff", net.file("staff.txt", "".join(f"{number}\n" for number in numbers)))
    office = Session.of_shared_token(Server(net.home("h1")), "affairs", "--name", "A1", "--bound")
    names = "工号,姓名\n" + "".join(f"{number},医师{number}\n" for number in numbers)
    problems = "问题编号,问题,整改状态\n" + "".join(f",未告知患者{i},新发现\n" for i in range(amounts["problems"]))
    uploads = {names: next(form for form in Page(office, "/affairs/tables").forms.values() if "physician" in form.action),
               problems: next(form for form in Page(office, "/affairs/ledger").forms.values() if form.is_multipart)}
    for table, form in uploads.items():
        answer = form.fill(file=table.encode()).send()
        assert answer.status == 200, answer.text


def add_events(hospital: Node, amounts: Amounts) -> None:
    """Write the earlier months' files, by repeating the lines of this one with other times and users."""
    real = [json.loads(line) for path in hospital.home.glob("events-*") for line in path.read_text(encoding="utf-8").splitlines()]
    real = list({event["act"]: event for event in real}.values())
    first = panels.NOW.replace(day=1, hour=0, minute=0, second=0)
    for _ in range(12):
        first = (first - datetime.timedelta(1)).replace(day=1)
        step = datetime.timedelta(28) / amounts["events"]
        events = (real[i % len(real)] | {"time": (first + i * step).isoformat(timespec="seconds"), "user": str(1001 + i % amounts["staff"])}
                  for i in range(amounts["events"]))
        lines = (json.dumps(event, ensure_ascii=False, separators=(",", ":")) + "\n" for event in events)
        (hospital.home / f"events-{first:%Y-%m}").write_text("".join(lines), encoding="utf-8")


def bring_up_to_date(hospital: Node, regulator: Node) -> None:
    """Do what the nodes would have done in the course of that year."""
    own = {origin: size for origin, size in hospital.log_sizes("exch").items() if "/h1/" in origin}
    while any(regulator.log_sizes("exch").get(origin, 0) < size for origin, size in own.items()):
        time.sleep(2)
    for node in hospital, regulator:
        node.huren("figures", "--update", ok=(0, 1))
        node.huren("archive", "--scheduled", ok=(0, 1))
    hospital.huren("map", "--update", ok=(0, 1))
    regulator.huren("audit", "nightly", ok=(0, 1))


def fill(work: pathlib.Path, percent: int) -> None:
    """Leave the stopped nodes in WORK/a."""
    amounts = amounts_of(percent)
    work.mkdir(parents=True)
    try:
        net = found(work, amounts)
        net.stop("authority")
        net.configure("authority", "http: 127.0.0.1:0")
        hospital, peer, regulator = (Node(pathlib.Path(net.home(name))) for name in ("h1", "h2", "regulator"))
        # The catalog has some of the codes that this map sets aside, which would leave a task.
        (hospital.home / "codemap.csv").write_text(panels.CODE_MAP.replace(",-\n", ",no\n"), encoding="utf-8")
        for node in hospital, peer:
            node.connect().close()
        add_reports(net, hospital, amounts)
        add_orders(hospital, peer, amounts)
        add_cases(hospital, peer, amounts)
        add_codes(net, hospital, amounts)
        add_staff(net, hospital, amounts)
        add_events(hospital, amounts)
        bring_up_to_date(hospital, regulator)
    finally:
        Network(str(work), 0).script("down", f"{work}/a")
    (work / "filled").write_text(ago(0), encoding="utf-8")
