# Tier: change
# Goal: the journal's warnings show each failure and nothing of a healthy network, and SIGHUP ends nothing.
# Method: one daemon writes to a file that JOURNAL_STREAM names, while its neighbour, its workers and it itself fail.
import os
import pathlib
import re
import signal
import subprocess

import pytest

from harness import ALLIANCE, WORK
from network import Network
from nodes import until

HOME = pathlib.Path(ALLIANCE, "h1")
JOURNAL = HOME / "journal.log"


@pytest.fixture(scope="module")
def net():
    for options in "ASAN_OPTIONS", "TSAN_OPTIONS":
        os.environ[options] += ":handle_segv=0"
    return Network(WORK)


def serve():
    with JOURNAL.open("a") as out:
        stream = f"{JOURNAL.stat().st_dev}:{JOURNAL.stat().st_ino}"
        process = subprocess.Popen([os.environ["HUREN"], "--lang", "en", "--home", HOME, "serve"], stderr=out,
                                   env=os.environ | {"JOURNAL_STREAM": stream}, start_new_session=True)
    (HOME / "serve.pid").write_text(str(process.pid))
    return process


@pytest.fixture(scope="module")
def daemon(net):
    """h1 is started again, as a service that writes to the journal."""
    net.stop("h1")
    return serve()


def logged(pattern):
    """Wait for a line that begins with the pattern, and return all such lines."""
    return until(lambda: f"{pattern} is in:\n{JOURNAL.read_text()}",
                 lambda: re.findall(f"^{pattern}.*", JOURNAL.read_text(), re.M), 60)


def web_server(net, daemon):
    until("the web server listens", lambda: net.run("h1", "status", codes=(0, 1))[0]["listen"]["http"])
    return int(subprocess.check_output(["pgrep", "-P", str(daemon.pid), "-f", " console$"]))


def last_crash(net):
    return "".join(row["text"] for row in net.run("h1", "doctor", codes=(0, 1)) if row["about"] == "last crash")


def test_a_healthy_network_logs_no_warning(net):
    patient = net.patient()
    net.publish("h1", [patient.row("钾", "4.1", 项目代码="LAB.K", 单位="mmol/L")])
    net.order("h2", patient, ["钾"]).accept()
    net.settle()

    # The service's unit makes a warning of every line without a level, and here such a line has no time.
    for name in "h1", "h2", "regulator":
        for line in pathlib.Path(net.home(name), "serve.log").read_text().splitlines():
            assert re.match(r"\d{4}-\S+ [^\[]", line), line
    assert last_crash(net) == ""


def test_the_daemon_says_that_it_is_ready(daemon):
    logged("<6>ready")


def test_sighup_ends_no_process(net, daemon):
    before = web_server(net, daemon)
    os.killpg(daemon.pid, signal.SIGHUP)
    net.settle()
    assert web_server(net, daemon) == before
    assert logged("<6>") == JOURNAL.read_text().splitlines()


def test_a_neighbours_loss_and_return_get_one_line_each(net, daemon):
    net.stop("h2")
    logged("<4>.*the connection to h2 is lost")
    net.start("h2")
    assert len(logged("<6>.*h2 is connected again")) == 1
    assert len(logged("<[34]>")) == 1


def test_a_failed_worker_is_a_warning(daemon):
    (HOME / "confirmations.tsv").write_text("damaged")
    logged("<4>huren map --update ended with exit code 2")


def test_a_crashed_web_server_is_reported_and_replaced(net, daemon):
    before = web_server(net, daemon)
    os.kill(before, signal.SIGSEGV)
    logged("<3>huren console ended by signal 11")
    logged(r"<3>huren console \(release [\d.]+, commit \w*\) crashed with signal 11:(?: \S+\+0x\w+)+$")
    assert "huren console" in last_crash(net)
    assert web_server(net, daemon) != before


def a_crashed_daemon_dies_by_its_signal(net, daemon):
    daemon.send_signal(signal.SIGSEGV)
    assert daemon.wait(60) == -signal.SIGSEGV
    assert logged("<3>huren serve .* crashed")[0].removeprefix("<3>") in last_crash(net)


def a_failed_start_is_an_error():
    (HOME / "config.yaml").write_text("networks: [")
    assert serve().wait(60) == 2
    logged("<3>.*config.yaml")


def test_a_crash_and_a_failed_start(net, daemon):
    a_crashed_daemon_dies_by_its_signal(net, daemon)
    a_failed_start_is_an_error()
