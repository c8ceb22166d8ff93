# Tier: full
# Goal: reading again the cultures, counts and uncertainties that 0.11.0 published recalls nothing.
# Method: 0.11.0 imports each kind from a file and from a database, and this release repeats each import.
"""An earlier release publishes what this one reads better, and this one reads it again."""
import json
import os
import subprocess

import pytest

import lib
from asked import table
from cell_cases import AUREUS, BLOOD, CULTURE, DRUGS, OF_URINE, SPUTUM, TITLE, URINE, culture
from culture_layouts import COLI, KLEBSIELLA, STERILE
from harness import HUREN, WORK, needs_odbc, released
from lib import nodes, report, result
from network import Network

pytestmark = needs_odbc("SQLite3")
TESTS = "项目名称={test}=item_name 结果={value}=value 单位={unit}=unit 异常标志={flag}=flags 细菌名称={organism}=organism"


@pytest.fixture(scope="module")
def old():
    return released("4c803efd")


@pytest.fixture(scope="module")
def net(old):
    os.environ["HUREN"] = old
    net = Network(WORK, 2, HR_HTTP="no")
    net.map_exact_names("h1")
    return net


def named_in_the_test(kind, organism, value):
    drug = result("", "头孢曲松", "<=1", flag="S", organism=organism)
    return report(*kind, [result("", kind[0], value, organism=organism), *[drug] * bool(organism)])


def kinds():
    """Yield the columns, the report, the test that is ordered, and a value and item that the new reading gives."""
    yield TITLE + "定性结果={count}=value " + DRUGS, culture(SPUTUM, KLEBSIELLA), "痰培养", (">=64", None)
    counted = culture(URINE, COLI)
    for row in counted["results"]:
        row["count"] = ">10^5"
    yield TITLE + "定性结果={count}=value " + DRUGS, counted, "尿培养", (">=32", None)
    yield TITLE + DRUGS.replace("=flags", "=value"), culture(URINE, COLI), "尿培养", (">=32", None)
    yield DRUGS, culture(BLOOD, COLI), "血培养", (">=32", None)
    yield TESTS, named_in_the_test(URINE, "", STERILE), "尿培养", (STERILE, OF_URINE)
    for value in AUREUS, "阳性", "":
        yield TESTS, named_in_the_test(URINE, AUREUS, value), "尿培养", ("<=1", None)
    yield TESTS, named_in_the_test(("细菌鉴定", "中段尿"), AUREUS, ""), "尿培养", ("<=1", None)
    yield TESTS, report("电解质", "血清", [result("", "钾", "4.1 ± 0.2", "mmol/L")]), "钾", ("4.1", "LAB.K")


def order(old, r, test):
    """The physician's hospital keeps the old release."""
    command = [old, "--home", lib.ALLIANCE + "/h2", "--json", "lookup", "--patient", "RI:" + r["card"], "--item", test]
    return json.loads(subprocess.run(command, capture_output=True).stdout)


def test_a_better_reading_recalls_nothing(net, old):
    sent = []
    for is_database in False, True:
        for columns, r, test, expected in kinds():
            name, (lines, fields) = r["number"], table(CULTURE + columns, [r])
            origin = lib.as_database(name, lines, "报告单号", "报告时间") if is_database else [lib.as_csv(lines)]
            lib.run("h1", "source", "add", name, *origin, *(f"--column={h}={f}" for h, f in fields.items()), "--yes")
            lib.run("h1", *(["source", "run", name] if is_database else ["import", "--sender", name, *origin]))
            sent.append((r, test, expected, origin[0]))
    nodes.settle()
    for r, test, *_ in sent:
        order(old, r, test)

    os.environ["HUREN"] = HUREN
    nodes.script("stop", nodes.home("h1"))
    nodes.script("start", nodes.home("h1"))
    for command in list(lib.imports):
        lib.run("h1", *command, *["--all"] * (command[0] == "source"))
    nodes.settle()

    wrong = []
    for r, test, expected, route in sent:
        answer = json.loads(lib.run("h1", "--json", "lookup", "--compact", "--patient", "RI:" + r["card"], "--all"))
        shown = [x for x in answer["results"] if x["status"] != "withdrawn"]
        is_doubted = any(x.get("doubtful") or x.get("contradicted") for x in shown)
        is_recalled = bool(order(old, r, test).get("corrections"))
        if is_doubted or is_recalled or expected not in [(x.get("value"), x.get("item") or None) for x in shown]:
            wrong.append(f"{route} {r['service']} {'recalled' * is_recalled} {[lib.line(x) for x in shown]}")
    assert not wrong, "\n".join(wrong)
