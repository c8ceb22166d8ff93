# Tier: full
# Goal: repairing one code among 100,000 reports shows progress, needs under 256 MiB, and resumes after a kill.
# Method: it runs the retry without a daemon, so one process holds all the memory.  HR_REPORTS sets the number.
import os
import pathlib
import pty
import re
import select
import subprocess
import time

from case_steps import command, env, look, must, potassium, size, table, text, todo, up, work

REPORTS = int(os.environ.get("HR_REPORTS", 100000))
WRONG = REPORTS // 5


def retry(kill):
    """Return the output, the text at the terminal, and the peaks of all resident and of anonymous memory in MiB."""
    terminal, its_end = pty.openpty()
    output, shown, peaks = pathlib.Path(work, "retry"), b"", {"VmHWM": 0, "RssAnon": 0}
    with output.open("w") as out, subprocess.Popen(command("h1", "import", "--retry"), env=env, stdin=subprocess.DEVNULL, stdout=out, stderr=its_end) as process:
        while process.poll() is None:
            for name, kib in re.findall(r"(VmHWM|RssAnon):\s*(\d+)", pathlib.Path(f"/proc/{process.pid}/status").read_text()):
                peaks[name] = max(peaks[name], int(kib) // 1024)
            if select.select([terminal], [], [], 0.05)[0]:
                shown += os.read(terminal, 65536)
            if kill and output.read_bytes().count(b"\n") > WRONG // 4:
                process.kill()
    assert process.returncode == (-9 if kill else 0), shown[-500:]
    return output.read_text(), shown.decode(errors="replace"), peaks


def test_a_large_repair(fresh_steps):
    up(usb=True)
    must("h1", "map", "1035", "LAB.K")
    rows = (potassium(f"R{n}", n, "4.10", **({} if n % 5 else dict(项目代码="1035", 项目名称="XM35", 参考区间=""))) for n in range(1, REPORTS + 1))
    started = time.monotonic()
    text("h1", "import", table("all.csv", *rows), codes=(0,))
    import_s, before = time.monotonic() - started, size("h1")
    assert "corrects 200 published" in text("h1", "map", "1035", "LAB.UREA"), "a fifth of the newest 1,000"
    retry(kill=True)
    done = size("h1") - before
    assert 0 < done < WRONG and "import --retry" in todo("h1")
    started = time.monotonic()
    said, shown, peaks = retry(kill=False)
    print(f"import {import_s:.0f} s; killed after {done} of {WRONG}; the rest took {time.monotonic() - started:.0f} s; MiB: {peaks}")
    assert f"corrects {WRONG - done} published" in said and size("h1") == before + WRONG and "import --retry" not in todo("h1")
    assert re.search(r"correcting published reports.*\d ?%", shown), shown[-500:]
    assert peaks["VmHWM"] < 256
    assert [look("h1", n) for n in (1, 5, REPORTS)] == [["4.10"], [], []]
