# Tier: full
# Goal: reading again what 0.6.0 published adds only isolates, conditions, statuses and notes of uncertainty, and does so once.
# Method: 0.6.0 imports tests/cases/inputs, and this release repeats each import twice.
"""An earlier release imports all cases and drawn reports, and this one then imports them again."""
import json
import os
import random
import subprocess

import pytest

import cases
import draw
import lib
from harness import HUREN, WORK, needs_odbc, released
from network import Network

pytestmark = needs_odbc("SQLite3")


@pytest.fixture(scope="module", autouse=True, name="net")
def start():
    os.environ["HUREN"] = released("7c513edd")
    net = Network(WORK, 1, HR_HTTP="no")
    net.map_exact_names("h1")
    return net


def entries() -> list[int]:
    answer = json.loads(lib.run("h1", "--json", "lookup", "--patient", "PP:USA/000000001", "--item", "LAB.K"))
    return [log["size"] for log in answer["as_of"] if "/h1/" in log["origin"]]


def drawn(route: str) -> None:
    rng = random.Random(7)
    lib.send(route, [draw.draw(rng, n)[1][0] for n in range(14) if n != len(draw.PANELS)])


def noise() -> None:
    """The database holds a float that the two releases print differently."""
    r = lib.report("肝功能", "血清", [lib.result("GLB", "球蛋白", "28.199999999999996", "g/L")])
    lib.send("database", [r], "noise")
    lib.as_database("database1noise", [row | {"gxsj": row["报告时间"], "结果": "28.2"} for row in lib.rows([r])], "报告单号", "gxsj")


def test_only_better_readings_are_published_anew():
    sent = {}
    for name, send in (cases.CASES | {route: lambda route=route: drawn(route) for route in lib.ROUTES} | {"noise": noise}).items():
        send()
        sent[name], lib.imports = lib.imports, []
    os.environ["HUREN"] = HUREN
    subprocess.run(["scripts/alliance.sh", "stop", lib.ALLIANCE + "/h1"], check=True)
    for is_first in True, False:
        changed, before = [], entries()
        for name, commands in sent.items():
            for command in commands:
                lib.run("h1", *command, *["--all"] * (command[0] == "source"))
                assert name != "culture-withdrawn" or "\n0 published, 0 corrected" in lib.run.said, lib.run.said
            after = entries()
            if after != before:
                changed.append(name)
                print("published anew:", name)
            before = after
        assert all(name.startswith(("column-", "culture-", "omitted-", "control-declined", "value-of-endotoxin", "value-with-its-uncertainty")) for name in changed), changed
        assert "culture-identification" not in changed, changed
        assert ("culture-one-row-for-each-drug" in changed and "column-haemolysis-without-profile" in changed) if is_first else not changed, changed
