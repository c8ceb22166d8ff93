# Tier: full
# Goal: the demo fits a terminal, and the trial works when it is pasted there, from the manual or from what the demo prints.
# Method: the commands are written to an interactive shell on a pseudo-terminal, all at once.
import os
import pathlib
import pty
import re
import select
import shlex
import termios
import textwrap
import unicodedata

import pytest

from guide import MANUAL
from harness import HUREN, expect, in_terminal
from manual_examples import is_shown_by
from nodes import run_command

PROGRESS = r"\r\x1b\[K.*\r\x1b\[K"


def width(line: str) -> int:
    return sum(2 if unicodedata.east_asian_width(c) in "WF" else 1 for c in line)


def blocks(page: pathlib.Path, kind: str) -> list[str]:
    return re.findall(rf"(?m)^```{kind}\n([^`]*)", page.read_text(encoding="utf-8"))


def words(commands: str) -> list[str]:
    return shlex.split(commands.replace("\\\n", ""))


def trial_commands(language: str) -> str:
    first, *_, last = blocks(MANUAL / language / "trial.md", "sh")
    return first + last


@pytest.fixture
def paste(folder):
    """A function that pastes commands into a shell whose PATH and folder `build` have the program, and returns what they print."""
    build = pathlib.Path(folder, "build")
    build.mkdir()
    (build / "huren").symlink_to(HUREN)

    def paste_into_shell(commands: str, columns: int, locale: str) -> str:
        pid, terminal = pty.fork()
        if pid == 0:
            os.chdir(folder)
            os.execvpe("bash", ["bash", "--norc", "--noediting"], os.environ | {"PS1": "", "PS2": "", "LC_ALL": "", "LC_MESSAGES": "", "LANG": locale, "PATH": f"{build}:{os.environ['PATH']}"})
        termios.tcsetwinsize(terminal, (24, columns))
        modes = termios.tcgetattr(terminal)
        modes[3] &= ~termios.ECHO
        termios.tcsetattr(terminal, termios.TCSANOW, modes)
        os.write(terminal, f"{commands}\nexit 2>/dev/null\n".encode())

        shown = b""
        try:
            while select.select([terminal], [], [], 300)[0] and (more := os.read(terminal, 4096)):
                shown += more
        except OSError:  # The shell has ended.
            pass
        os.close(terminal)
        assert os.waitpid(pid, 0)[1] == 0, shown.decode()
        return re.sub(PROGRESS, "", shown.decode().replace("\r\n", "\n"))

    yield paste_into_shell
    for demo in pathlib.Path(folder).glob("*/authority"):
        expect(0, "demo", "--stop", demo.parent)


def test_the_manual_is_pasted(paste) -> None:
    shown = paste(trial_commands("zh"), 80, "C.UTF-8")  # The page is in Chinese, whatever the system speaks.
    assert is_shown_by(blocks(MANUAL / "zh/trial.md", "text")[0], shown), shown
    assert max(width(line) for line in shown.splitlines() if "tour.txt" not in line) <= 80, shown

    printed = "\n".join(re.findall(r"(?m)^  .*", shown[shown.index("  day="):shown.index("trial/own.csv：")]))
    assert ["huren", "demo", "--keep", "trial", *words(printed)] == [word for word in words(trial_commands("zh")) if word not in ("--lang", "zh")]


def test_what_the_demo_prints_is_pasted(paste) -> None:
    said = paste("build/huren demo --keep 'my trial'", 64, "C.UTF-8")
    printed = textwrap.dedent("\n".join(re.findall(r"(?m)^  .*", said[said.index("  day="):])))
    assert printed.count("build/huren") == 3 and max(map(width, printed.splitlines())) <= 64, said

    shown = paste(printed, 80, "C.UTF-8")
    assert is_shown_by(blocks(MANUAL / "en/trial.md", "text")[0], shown), shown
    assert "Nodes stopped: 4" in shown and max(map(width, shown.splitlines())) <= 80, shown


@pytest.mark.parametrize("language, columns, caveat", [("en", 80, "Not proven"), ("zh", 60, "未能证明")])
def test_the_tour_is_laid_out_once(language: str, columns: int, caveat: str) -> None:
    tour = in_terminal(columns, "--lang", language, "demo", "--once")
    assert max(map(width, tour.splitlines())) <= columns, tour
    assert "4.7mmol/L→6.9mmol/L" in "".join(tour.split())

    commands = re.findall(r"(?m)^  \S+\$ (huren .*)", re.sub(r"\\\n +", "", tour))
    assert len(commands) == tour.count("$") == 12, tour
    assert all(command.endswith("--compact") for command in commands if "lookup" in command), tour

    last_step = tour[tour.index("== 7."):].split("\n\n")[0]
    assert len(last_step.splitlines()) <= 20 and last_step.count(caveat) == 2, last_step


def test_a_pipe_gets_the_whole_audit() -> None:
    tour = run_command([HUREN, "--lang", "en", "demo", "--once"], codes=[0]).stdout
    assert re.search(r"(?m)^    Demo Hospital of Chinese Medicine +[\d.]+% .* [\d.]+%$", tour), tour
    assert "FINDINGS" in tour and "Trusted root" in tour and tour.count("Not proven") == 2, tour
