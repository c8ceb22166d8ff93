"""Starts the network that history.py measures, and gives its hospital h1 a past year.  All data are made up."""
import datetime
import pathlib
import re
import shlex
import sys
import time
from collections.abc import Iterable, Iterator

import panels
from real_work import HUREN, Node
from stalls import fetch, publish
from three_servers import catch_up

sys.path.append("tests/e2e/lib")
from form_filling import Page  # noqa: E402
from http_node import Node as Server  # noqa: E402
from network import Network  # noqa: E402
from nodes import run_at, until  # noqa: E402
from session import Session  # noqa: E402

REPORTS, WAITING, VISITS_A_MONTH = 15000, 10000, 5000  # The full size.  A visit leaves about four entries in the exchange log.
OF_PEER, OWN, SPECIAL, UNNAMED = 0, 100000, 300000, 400000  # The first patient of each group.
YEAR_HOURS = 8400


def report(number: str, patient: int, hours_ago: float, panel: int = 1, extra: tuple[str, str] | None = None) -> bytes:
    """`extra` is the code and name of one more result."""
    text = panels.Report(number, patient, panels.PANELS[panel], hours_ago).hl7()
    return text + (f"OBX|99|NM|{extra[0]}^{extra[1]}^L||21|U/L|5-200|N|||F\r".encode() if extra else b"")


def past_year(count: int) -> Iterator[bytes]:
    """Half of the reports have codes that the map sets aside, as a blood count has, and one in ten has a code that nobody has mapped."""
    for i in range(count):
        yield report(f"Y{i}", OWN + i // 2, 24 + YEAR_HOURS * (1 - i / count), i % 2, ("T0", "本院项目零") if i % 10 == 1 else None)


def rare_codes() -> Iterator[bytes]:
    """Each of these codes is in five reports, of which the first is 300 days old."""
    for k, code in enumerate(("T1", "T2")):
        for i in range(5):
            yield report(f"{code}-{i}", SPECIAL + 10 * k + i, 30 if i else 7200, extra=(code, f"本院项目{code}"))


def waiting(count: int) -> Iterator[bytes]:
    """These patients have only the hospital's own number."""
    for i in range(count):
        yield report(f"W{i}", UNNAMED + i, 24 + YEAR_HOURS * i / count).replace(f"{panels.card(UNNAMED + i)}^^^^NI~".encode(), b"")


class Stage:
    def __init__(self, work: pathlib.Path, share: float) -> None:
        hook, history = work / "invent.sh", shlex.quote(str(HUREN.with_name("history")))
        visits = max(1, round(share * VISITS_A_MONTH))
        hook.write_text(f'#!/bin/sh -e\n{history} "$1/h1" "$1/authority" {int(time.time()) - 60} 12 {visits} 80 3 6 >/dev/null\n', encoding="utf-8")
        hook.chmod(0o700)
        self.work, self.net = work, Network(str(work), 2, HR_BEFORE_START=str(hook), HR_WITNESSES="2")
        self.net.stop("regulator")
        self.hospital, self.peer = Node(work / "a/h1"), Node(work / "a/h2")
        (self.hospital.home / "codemap.csv").write_text(panels.CODE_MAP.replace(",-\n", ",no\n") + ",,T2,LAB.AMY\n", encoding="utf-8")

        for messages in past_year(round(share * REPORTS)), rare_codes(), waiting(round(share * WAITING)):
            self.load(messages)
        publish(self.peer, range(OF_PEER, OF_PEER + 5))
        catch_up(self.hospital, self.peer)
        catch_up(self.peer, self.hospital)

        self.net.map_exact_names("h1")  # `huren join` sets this.
        self.command("map", "--update")
        self.command("figures", "--update")
        self.restart()

    def restart(self) -> None:
        self.net.stop("h1")
        self.net.start("h1")
        until("h1 signs", lambda: all(log["state"] == "open" for log in self.net.network("h1")["signing"].values()))
        server = Server(self.net.home("h1"))
        server.timeout_s = 900
        self.office = Session.of_shared_token(server, "operator,affairs,auditor", "--name", "U1", "--bound")
        self.hospital.host = ""
        self.hospital.connect().close()

    def longest_turn_s(self) -> float:
        return float(re.findall(r'huren_longest_turn_seconds{clock="cpu"} (\S+)', fetch(self.hospital, "/metrics"))[0])

    def command(self, *words: object) -> str:
        """Exit code 1 is an answer too, such as that there are tasks."""
        return run_at(self.net.home("h1"), "--lang", "en", *words, codes=(0, 1)).stdout

    def load(self, messages: Iterable[bytes]) -> None:
        path = self.work / "messages.hl7"
        path.write_bytes(b"".join(messages))
        self.command("import", path)

    def page(self, path: str) -> Page:
        return shown(Page(self.office, path))

    def wait_for_result(self, patient: int, item: str) -> None:
        """Wait until the peer finds this test of the patient.  That costs the hospital next to nothing."""
        def is_found() -> bool:
            answer, = self.net.run("h2", "lookup", "--patient", "RI:" + panels.card(patient), "--item", item, "--person", "D2", codes=(0, 1))
            return bool(answer["results"])
        until(f"the peer finds {item}", lambda: is_found() or time.sleep(2), 300)

    def change_quality(self, *words: object) -> None:
        """The authority signs a new quality document.  Wait until the hospital has it."""
        self.net.official(*words)
        version = self.net.network("authority")["charter"]["quality"]["version"]
        until("the document arrives", lambda: self.net.network("h1")["charter"]["quality"]["version"] >= version or time.sleep(2))

    def enter_round(self, items: str, days_ago: list[int], passed: str) -> None:
        """The authority enters these results of the peer."""
        rows = (f"h2,{item},national,{panels.NOW.date() - datetime.timedelta(days)},{passed}\n" for item in items.split() for days in days_ago)
        self.change_quality("quality", self.net.file("round.csv", "institution,item,organiser,date,passed\n" + "".join(rows)), "--corrects")


def shown(page: Page) -> Page:
    assert page.status == 200, f"status {page.status}"
    return page
