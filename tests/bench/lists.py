#!/usr/bin/env python3
"""What `huren policy list` costs at a hospital whose network has the item lists of 17 cities.

HR_WHO names the program in the output.  Each round is the instructions of one command, in millions.
usage: lists.py FOLDER ROUNDS PERCENT ROW"""
import os
import pathlib
import sys

from real_work import HUREN, Node, alliance, run, say

sys.path.append("tests/e2e/lib")
from nodes import until  # noqa: E402

TOP, ROUNDS = pathlib.Path(sys.argv[1]).resolve() / "lists", int(sys.argv[2])
CITIES = 17


def main() -> None:
    with alliance(TOP, 1, HR_TERRITORY="420202", HR_HTTP="no", HR_MLLP="no") as (hospital,):
        authority, table = Node(TOP / "authority"), TOP / "list.csv"
        table.write_text("清单\n项目名称,互认时限\n钾,3天\n钠,7天\n", encoding="utf-8")
        for city in range(1, CITIES + 1):
            authority.huren("network", "items", table, "--territory", f"42{city:02}", "--mark", f"市{city}HR", "--citation", "第1号",
                            "--announced", "--key", authority.home / "li.key")
        wanted = authority.status()["networks"][0]["packs"]
        until("the hospital holds the lists", lambda: hospital.status()["networks"][0]["packs"] == wanted)
        assert f"list-42{CITIES}" in hospital.huren("policy", "list")

        for _ in range(ROUNDS):
            counts = TOP / "counts"
            run("valgrind", "-q", "--tool=cachegrind", "--cache-sim=no", f"--cachegrind-out-file={counts}", HUREN, "--home", hospital.home, "policy", "list")
            say("lists", os.environ.get("HR_WHO", "ours"), int(counts.read_text(encoding="utf-8").rsplit("summary:", 1)[1]) / 1e6)


if __name__ == "__main__":
    main()
