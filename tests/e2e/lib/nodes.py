"""The commands and daemons of an alliance of scripts/alliance.sh, for scenarios that are written in Python."""
import json
import os
import pathlib
import socket
import subprocess
import time

from settle import settle


def until(what, condition, seconds=180):
    deadline = time.monotonic() + seconds
    while not (value := condition()):
        assert time.monotonic() < deadline, f"timed out waiting until {what() if callable(what) else what}"
        time.sleep(0.3)
    return value


def run_command(words, codes=None, **options):
    """Run a program without input, and return the completed process.  Without `codes`, any exit code will do."""
    done = subprocess.run(list(map(str, words)), capture_output=True, text=True, errors="replace", stdin=subprocess.DEVNULL, **options)
    assert not codes or done.returncode in codes, f"{' '.join(done.args)}\n{done.stdout[-2000:]}{done.stderr[-2000:]}"
    return done


def run_at(home, *words, codes=None, **options):
    """The same for $HUREN in a data directory."""
    return run_command([os.environ["HUREN"], "--home", home, *words], codes, **options)


def objects(output):
    return [json.loads(line) for line in output.splitlines() if line.startswith("{")]


def free_port():
    with socket.create_server(("127.0.0.1", 0)) as probe:
        return probe.getsockname()[1]


class Nodes:
    def __init__(self, work):
        self.work, self.folder = work, f"{work}/a"
        self.last = None  # This is the completed process of the last command.

    def script(self, *words, check=True, **settings):
        done = subprocess.run(["scripts/alliance.sh", *words], env=os.environ | settings, capture_output=True, text=True, errors="replace")
        assert done.returncode == 0 or not check, done.stderr
        return done.returncode == 0

    def start(self, *names):
        for name in names:
            self.script("start", self.home(name))

    def set_clock(self, ahead_s):
        """Everything that starts from now on is so many seconds ahead of this process."""
        os.environ["HR_AHEAD_S"] = str(round(ahead_s))

    def home(self, name):
        return f"{self.folder}/{name}"

    def run(self, name, *words, codes=(0,)):
        """Run a command with --json, and return its objects."""
        self.last = run_at(self.home(name), "--lang", "en", "--json", *words, codes=codes)
        return objects(self.last.stdout)

    def text(self, name, *words, codes=None):
        """Run a command as a person does, and return its standard output."""
        return run_at(self.home(name), *words, codes=codes).stdout

    def networks(self, name):
        return {one["network"]: one for one in self.run(name, "status", codes=(0, 1))[0]["networks"]}

    def network(self, name):
        return self.run(name, "status", codes=(0, 1))[0]["networks"][0]

    def todo(self, name):
        return self.run(name, "todo", codes=(0, 1))

    def official(self, *words):
        return self.run("authority", "network", *words, "--key", self.home("authority") + "/li.key")

    def file(self, name, text):
        with open(f"{self.work}/{name}", "w", encoding="utf-8") as out:
            out.write(text)
        return out.name

    def configure(self, name, settings):
        """Add lines to config.yaml, which a daemon reads when it starts."""
        config = pathlib.Path(self.home(name), "config.yaml")
        config.write_text(config.read_text(encoding="utf-8").replace("\nnetworks:", f"\n{settings}\nnetworks:"), encoding="utf-8")

    def map_exact_names(self, name):
        self.configure(name, "map: exact")

    def settle(self):
        left = settle(self.folder)
        assert not left, left
