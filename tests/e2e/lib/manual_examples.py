#!/usr/bin/env python3
"""Types the example that opens each page of the commonest commands, and compares the output with the page.

usage: manual_examples.py LANGUAGE     $HUREN is the program, and the working directory is empty

The examples form one story: an authority invites a hospital, which looks up the result of another."""
import contextlib
import datetime
import os
import pathlib
import re
import shlex
import subprocess
import sys

from guide import MANUAL
from network import CHINA
from nodes import free_port, objects, run_at, run_command, until

CARD = "11010519491231002X"
ISSUER = {"en": "County Hospital", "zh": "某县人民医院"}
DECISION = r"[0-9a-f]{8}/\d+"
# Decision IDs, tokens, their IDs, days, times, fingerprints and sizes differ in every run.
VARYING = re.compile(rf"{DECISION}|hr_[0-9a-f]{{32}}|\b[0-9a-f]{{8}}\b|\d{{4}}-\d\d-\d\d|\d\d:\d\d|(\d{{4}} ){{4}}\d{{4}}|\d+(?= (files|bytes|个文件|字节))")
# A command that takes a while shows its progress, and erases that from the terminal's line again.
ERASED_PROGRESS = re.compile(r"\x1b\[K(.*\x1b\[K)?")


def is_shown_by(printed: str, real: str) -> bool:
    """Whether a page's output is the real one, apart from line breaks and what varies.  Dots at the end of a line omit text."""
    def essence(text: str) -> str:
        return "".join(VARYING.sub("#", ERASED_PROGRESS.sub("", text)).split())

    pattern = ".*".join(re.escape(essence(part)) for part in re.split(r"(?m)\.\.\.$", printed))
    return re.fullmatch(pattern, essence(real)) is not None


class Reader:
    """Somebody who types the examples of one language at a terminal."""

    def __init__(self, language: str) -> None:
        self.language = language
        self.checked: set[str] = set()
        self.own_words: dict[str, str] = {}  # This maps a word of the pages to what this run has in its place.

    def example(self, page: str) -> tuple[list[str], str]:
        text = (MANUAL / self.language / f"{page}.md").read_text(encoding="utf-8").replace("\\\n", "")
        found = re.match(rf"# .*\n\n```console\n\$ huren ({page}\b.*)\n([^`]+)```\n", text)
        assert found, f"{self.language}/{page}.md does not begin with an example"
        command, printed = found.groups()
        for word, own in self.own_words.items():
            command, printed = command.replace(word, own), printed.replace(word, own)
        return shlex.split(command), printed

    def types(self, page: str, home: str, *more: str, waits: bool = False) -> str:
        """Check the page's example, and return the real output.  With `waits`, the node may need time to get ready."""
        words, printed = self.example(page)
        command = [sys.executable, pathlib.Path(__file__).with_name("guide.py"), "type",
                   os.environ["HUREN"], "--lang", self.language, *words, *more]
        outputs = []

        def is_right() -> bool:
            done = run_command(command, timeout=120, env=os.environ | {"HUREN_HOME": home})  # Advice would repeat --home.
            outputs.append(done.stdout)
            return done.returncode == 0 and is_shown_by(printed, done.stdout)

        def complaint() -> str:
            return f"{self.language}/{page}.md shows\n{printed}but the program prints\n{outputs[-1]}"

        assert until(complaint, is_right, 60) if waits else is_right(), complaint()
        self.checked.add(page)
        return outputs[-1]


def address() -> str:
    return f"tcp://127.0.0.1:{free_port()}"


def start(daemons: contextlib.ExitStack, home: str) -> None:
    with open(f"{home}.log", "wb") as log:
        daemon = daemons.enter_context(subprocess.Popen([os.environ["HUREN"], "--home", home, "serve"], stdout=log, stderr=log))
    daemons.callback(daemon.terminate)
    until(f"{home} is ready", lambda: re.search("(?m) ready$", pathlib.Path(f"{home}.log").read_text(encoding="utf-8")))


def found_network(reader: Reader, daemons: contextlib.ExitStack) -> None:
    locally = "--http", "127.0.0.1:0", "--no-service"
    pathlib.Path("hospitals.csv").write_text(f"institution,name,level,ownership\n420581001,{ISSUER[reader.language]},secondary,public\n", encoding="utf-8")
    run_at("authority", "network", "create", "--name", "Commission", "--region", "420581", "--hospitals", "hospitals.csv",
           "--alliance", "county_group", "--no-passphrase", "--listen", address(), *locally, codes=[0])
    start(daemons, "authority")

    reader.types("network", "authority")
    reader.own_words["tcp://10.1.0.5:7411"] = address()
    reader.types("join", "asker", *locally)
    run_at("issuer", "join", "invitations/420581001.invitation", "--listen", address(), *locally, codes=[0])
    heard = [f"{code}={objects(run_at(home, '--json', 'join').stdout)[0]['fingerprint']}" for code, home in (("420581001", "issuer"), ("420581002", "asker"))]
    run_at("authority", "network", "approve", *heard, codes=[0])

    rounds = [f"420581001,LAB.K,provincial,{datetime.date.today() - datetime.timedelta(days=days)},yes\n" for days in range(30, 900, 120)]
    pathlib.Path("quality.csv").write_text("institution,item,organiser,date,passed\n" + "".join(rounds))
    run_at("authority", "network", "quality", "quality.csv", codes=[0])
    for home in "issuer", "asker":
        start(daemons, home)


def is_signing(home: str) -> bool:
    networks = objects(run_at(home, "--json", "status").stdout)[0]["networks"]
    return bool(networks) and all(networks[0].get("signing", {}).get(log, {}).get("state") == "open" for log in ("pub", "exch"))


def share_result(reader: Reader) -> None:
    yesterday = f"{datetime.datetime.now(CHINA) - datetime.timedelta(days=1):%Y-%m-%d %H:%M}"
    pathlib.Path("lis.csv").write_text(f"BGDH,SFZH,XMMC,JG,DW,CJSJ\nR1,{CARD},K,4.1,mmol/L,{yesterday}\n")
    pathlib.Path("results.csv").write_text(f"report_id,resident_card,item,value,unit,examined_at\nR1,{CARD},LAB.K,4.1,mmol/L,{yesterday}\n")
    until("both hospitals sign", lambda: is_signing("issuer") and is_signing("asker"))
    reader.types("source", "issuer")
    reader.types("import", "issuer")

    answer = reader.types("lookup", "asker", "--evidence", "potassium.hre", waits=True)
    reader.own_words["1f2e3d4c/17"] = re.findall(DECISION, answer)[0]
    reader.types("outcome", "asker")
    reader.types("verify", "asker")


def operate_node(reader: Reader) -> None:
    reader.types("status", "issuer", waits=True)
    reader.types("token", "issuer")
    reader.own_words["/mnt/stick/monday"] = "stick-monday"
    secret = pathlib.Path("backup.pass")
    secret.touch(0o600)
    secret.write_text("a passphrase\n")
    reader.types("backup", "issuer", "--passphrase-file", str(secret))


def main(language: str) -> None:
    reader = Reader(language)
    with contextlib.ExitStack() as daemons:
        found_network(reader, daemons)
        share_result(reader)
        operate_node(reader)
    shown = {page.stem for page in (MANUAL / language).glob("*.md") if "```console" in page.read_text(encoding="utf-8")}
    assert shown == reader.checked, f"nothing checks the examples of {shown - reader.checked}"


if __name__ == "__main__":
    main(*sys.argv[1:])
