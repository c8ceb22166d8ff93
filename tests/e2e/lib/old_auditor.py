"""An auditor on an earlier release that holds invented histories.  Both releases can audit copies of its data directory."""
import json
import os
import pathlib
import shutil
import subprocess
import time

from messages import card
from nodes import until


def huren(program, home, *words, codes=(0, 1), **settings):
    done = subprocess.run([program, "--lang", "en", "--json", "--home", home, *words], capture_output=True, text=True, env=os.environ | settings)
    assert done.returncode in codes, done
    return [json.loads(line) for line in done.stdout.splitlines()] if done.returncode < 2 else done.stderr


class OldAuditor:
    """`history` has the arguments of tests/e2e/lib/history.c from MONTHS on.  That program must be built beside `new`.
    `repeated` is the percentage of panels that are repeated.  With it, the auditor also gets publications and the whole charter."""

    def __init__(self, folder, new, old, hospitals, *history, repeated=0):
        self.top, self.new, self.old = pathlib.Path(folder), str(new), str(old)
        self.home, self.hospitals = self.top / "regulator", [self.top / f"h{n + 1}" for n in range(hospitals)]
        # A failing hook ends alliance.sh before it starts the daemons.
        made = self.script(old, "up", self.top, str(hospitals), HR_MLLP="no", HR_HTTP="no", HR_WITNESSES="2", HR_BEFORE_START="false")
        assert made.returncode == 1 and all(home.is_dir() for home in self.hospitals), made
        with open(self.home / "config.yaml", "a") as config:
            config.write("audit: none\n")
        if repeated:
            huren(old, self.home, "charter", "adopt", *(self.top / f"authority/{kind}-1.charter" for kind in ("quality", "policy")))
        for home in self.top / "authority", *self.hospitals:
            huren(new, home, "status")  # This converts the store.
        for home in self.hospitals:
            subprocess.run([pathlib.Path(new).with_name("history"), home, self.top / "authority", str(int(time.time()) - 60), *map(str, history)],
                           env=os.environ | {"HR_REPEATED": str(repeated), "HR_HOSPITALS": str(hospitals)}, stdout=subprocess.DEVNULL, check=True)
        self.collect()

    def script(self, program, *words, **settings):
        return subprocess.run(["scripts/alliance.sh", *words], env=os.environ | {"HUREN": str(program), "HR_BEFORE_STOP": "", **settings}, capture_output=True)

    def sizes(self, program, home):
        return {log["origin"]: log["size"] for log in huren(program, home, "status")[0]["networks"][0]["logs"]}

    def collect(self):
        """Run the network until the auditor holds every entry."""
        try:
            for program, home in (self.old, self.home), *((self.new, home) for home in self.hospitals):
                self.script(program, "start", home).check_returncode()
            for home in self.hospitals:
                own = {origin: size for origin, size in self.sizes(self.new, home).items() if f"/{home.name}/" in origin}
                for origin, size in own.items():
                    until(f"the auditor has {origin}", lambda: self.sizes(self.old, self.home).get(origin, 0) >= size, 1200)
        finally:
            self.script(self.new, "down", self.top)

    def archive(self):
        """Do what a running auditor does every minute."""
        huren(self.old, self.home, "archive", codes=(0,))
        assert any(self.home.glob("archive/*/*")), "nothing was archived"

    def add_entries(self):
        for home in self.hospitals:
            huren(self.new, home, "lookup", "--patient", "RI:" + card(1), "--item", "LAB.K", codes=(0, 1, 2))
        self.collect()

    def copy(self, program, to, audited=None, *settings):
        """Copy the data directory for a program.  It takes over the audits of the earlier copy `audited`."""
        shutil.copytree(self.home, to, ignore=shutil.ignore_patterns("audit", "findings", "figures", "control"))
        for name in ("audit", "findings", "figures") if audited else ():
            if (audited / name).exists():
                (audited / name).rename(to / name)  # A copied cache would count as changed.
        with open(to / "config.yaml", "a") as config:
            config.writelines(line + "\n" for line in settings)
        if str(program) == self.new:
            huren(program, to, "status")
        return to
