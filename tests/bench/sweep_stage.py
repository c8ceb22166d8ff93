"""Starts a network of sweep_data.py, signs its users in, and turns pages, forms, calls and commands into work for sweep.py."""
import itertools
import pathlib
import shlex
import sys
import time
from collections.abc import Callable

import panels
from sweep_data import NAMES, OWN_PATIENTS, Amounts

sys.path.append("tests/e2e/lib")
from form_filling import Form  # noqa: E402
from http_node import Node, Reply  # noqa: E402
from network import Network  # noqa: E402
from nodes import run_at, until  # noqa: E402
from session import Session  # noqa: E402

Work = Callable[[], str]  # It returns the answer, and asserts that this is no refusal.


class Stage:
    def __init__(self, work: pathlib.Path, amounts: Amounts) -> None:
        self.work, self.net, self.amounts = work, Network(str(work), 0), amounts
        self.serials = itertools.count(int(time.time()) % 10**6)  # They differ from those of an earlier run.
        (work / "files").mkdir(exist_ok=True)
        self.net.start(*NAMES)
        self.daemons = [int((work / "a" / name / "serve.pid").read_text(encoding="ascii")) for name in NAMES]
        for name in "h1", "h2":
            until(f"{name} signs", lambda name=name: all(log["state"] == "open" for log in self.net.network(name)["signing"].values()))

        self.hospital, regulator, authority = (Node(self.net.home(name)) for name in ("h1", "regulator", "authority"))
        self.hospital.timeout_s = 900  # A changed mapping reads every report before its page answers.
        self.office = self.user(self.hospital, "operator,affairs,auditor")
        self.doctor = self.user(self.hospital, "doctor", name="D1")
        self.clinic = self.user(self.hospital, "doctor,operator", "--member", f"h{3 + amounts['members']}")
        self.commission = self.user(regulator, "commission,auditor")
        self.official = self.user(authority, "official")
        self.system = self.hospital.token("integration", "--name", "HIS")["token"]

    @staticmethod
    def user(node: Node, roles: str, *options: str, name: str = "U1") -> Session:
        return Session.of_shared_token(node, roles, "--name", name, "--bound", *options)

    def own_patient(self) -> str:
        """The ID number of a further patient with reports at h1.  It comes from the upper half, in which nobody has a dispute."""
        half = self.amounts["reports"] // 8
        return panels.card(OWN_PATIENTS + half + next(self.serials) % half)

    def new_report(self) -> panels.Report:
        serial = next(self.serials)
        return panels.Report(f"N{serial}", 2 * OWN_PATIENTS + serial, panels.PANELS[1], 2)

    def file(self, content: bytes = b"") -> pathlib.Path:
        """A new file, or without content only its path."""
        path = self.work / f"files/{next(self.serials)}"
        if content:
            path.write_bytes(content)
        return path

    def call(self, path: str, body: dict | bytes | None, token: str = "") -> Work:
        def work() -> str:
            reply = self.hospital.send("GET" if body is None else "POST", path, body, token or self.system)
            assert reply.status < 300, reply.text
            return reply.text
        return work

    def command(self, home: str, words: str) -> Work:
        """Exit code 1 is an answer too, such as that there are tasks."""
        def work() -> str:
            return run_at(self.net.home(home), "--lang", "en", *shlex.split(words), codes=(0, 1), cwd=self.work).stdout
        return work


def followed(user: Session, path: str) -> Reply:
    reply = user.get(path)
    return followed(user, reply.headers["Location"]) if reply.status == 303 else reply


def get(user: Session, path: str) -> Work:
    def work() -> str:
        reply = followed(user, path)
        assert reply.status == 200, reply.text
        return reply.text
    return work


def send(form: Form) -> Work:
    """The page to which the form leads counts too."""
    def work() -> str:
        page = form.send()
        assert page.status == 200, page.text
        return page.html
    return work
