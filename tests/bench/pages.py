#!/usr/bin/env python3
"""Measures the pages that people wait for, against the program $HR_RELEASED, for scripts/bench.sh.

usage: pages.py FOLDER ROUNDS PERCENT ROW

  launch      the CPU time of the asker's daemon, its web server and the issuers for a physician's order of ten lines and for its
              confirmation, by TLS, and the latter's commits; each turn has new patients, and one who has accepted twenty earlier orders;
              then the least instructions, in millions, of the asker's calls and of the stages of instructions.py, without TLS
  dictionary  the instructions, in millions, of the process that saves ten answers about an order dictionary of 20,000 rows
  review      the CPU time of the web server for showing the page Codes with 20,000 rows, and for confirming ten of them; this program runs alone

The rows name their sizes, so PERCENT is ignored.  All data are made up.  The output is that of real_work.py."""
import contextlib
import functools
import html
import itertools
import os
import pathlib
import random
import re
import shlex
import ssl
import subprocess
import sys
import time
import urllib.parse
import urllib.request
from collections.abc import Callable

import panels
from instructions import profile, stages_of, under_callgrind
from lone_order import QUIET_S, commits
from real_work import HUREN, Node, run, say
from releases import side_by_side
from three_servers import catch_up

sys.path.append("tests/e2e/lib")
from network import Network, Order, ago  # noqa: E402
from nodes import until  # noqa: E402

LINES = "血常规(五分类) 肝功能 肾功能三项 电解质检查 血脂四项 空腹血糖 凝血四项 胸部CT平扫 CT头颅平扫 心脏彩超".split()
ISSUERS, FEW, MANY, EARLIER_ORDERS, COUNTED_LAUNCHES = 5, 10, 300, 20, 4
DICTIONARY_ROWS, REVIEW_ROWS, ANSWERS = 20000, 20000, 10


def joined(*parts: str) -> list[str]:
    return ["".join(words) for words in itertools.product(*(part.split("|") for part in parts))]


# As in a hospital that has mapped nothing by hand, the catalog knows only some of these names.
EXAMINATIONS = (joined("头颅|胸部|上腹部|盆腔|腰椎|颈椎|左膝关节|鼻窦", "CT平扫|CT平扫+增强|MR平扫|磁共振(3.0T)|CT薄层(东区)")
                + joined("甲状腺及颈部淋巴结|肝胆胰脾|双下肢静脉|泌尿系|心脏", "彩超|彩色多普勒超声检查|超声(床旁)"))
TESTS = joined("血清铁蛋白|甲胎蛋白|糖化血红蛋白|降钙素原|D-二聚体|促甲状腺激素|同型半胱氨酸|血浆乳酸|心肌酶谱|甲功五项|尿液分析|贫血三项|"
               "血栓前体蛋白|可溶性细胞间黏附分子|过敏原筛查|血液流变学", "|测定|(化学发光法)|(急诊)|组合(东区)")
DRUGS = joined("|复方|盐酸|硫酸", "阿莫西林|氨溴索|二甲双胍|硝苯地平|布洛芬|奥美拉唑|丹参|甘草|氯雷他定|阿奇霉素", "片|胶囊|注射液|颗粒|口服液",
               "|".join(f"({5 * n}mg)" for n in range(1, 16)))


def publish_share(net: Network, issuer: Node, share: int, sizes: list[int]) -> None:
    """Patient n gets sizes[n] reports, which span a year.  Three fifths are full panels, a fifth are examinations, and a fifth have four single tests."""
    chance, whole, images, others = random.Random(share), [], [], []
    for patient, i in ((patient, i) for patient, count in enumerate(sizes) for i in range(count) if (i // 2 + i // 10) % ISSUERS == share):
        days = 1 + 720 * (i // 2) / sizes[patient]
        report = panels.Report(f"R{patient}-{i}", patient, panels.PANELS[i % 2], 24 * days)
        row = {"报告单号": report.number, "身份证号": report.card, "姓名": report.name, "采样时间": ago(days)}
        if i % 10 in (2, 3):
            images.append(row | {"项目名称": "胸部CT平扫" if i == 2 else chance.choice(EXAMINATIONS), "检查结论": "未见明显异常。"})
        elif i % 10 in (6, 7):
            others += [row | {"项目名称": name, "结果": f"{chance.uniform(0, 5):.2f}", "参考范围": "0-5"} for name in chance.sample(TESTS, 4)]
        else:
            whole.append(report)
    (issuer.home / "codemap.csv").unlink()
    issuer.huren("import", issuer.write_file(whole))
    for rows in images, others:
        net.publish(issuer.home.name, rows, codes=(0, 1), settle=False)


def serve_by_tls(net: Network, name: str) -> None:
    """Every request then opens a new TLS connection, as that of a browser does."""
    certificate, key = (f"{net.home(name)}/{file}" for file in ("served.pem", "served.key"))
    subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-subj", "/CN=127.0.0.1",
                    "-addext", "subjectAltName=IP:127.0.0.1", "-keyout", key, "-out", certificate], check=True, capture_output=True)
    net.stop(name)
    net.configure(name, f"http_certificate: {certificate}\nhttp_key: {key}")
    net.start(name)
    trust = urllib.request.HTTPSHandler(context=ssl.create_default_context(cafile=certificate))
    net.browser = urllib.request.build_opener(urllib.request.ProxyHandler({}), urllib.request.HTTPCookieProcessor(), trust)


def serving_cpu_s(node: Node) -> float:
    """The CPU time of the daemon and its web server.  A worker would add its whole run to the launch that it happens to meet."""
    daemon = node.pid()
    pids = [daemon]
    for child in pathlib.Path(f"/proc/{daemon}/task/{daemon}/children").read_text(encoding="ascii").split():
        with contextlib.suppress(OSError):
            pids += [int(child)] * (b"console" in pathlib.Path(f"/proc/{child}/cmdline").read_bytes().split(b"\0"))
    return sum(time.clock_gettime(~pid << 3 | 2) for pid in pids)


def place_order(net: Network, patient: int) -> Order:
    page = net.order("h1", panels.Report("", patient, panels.PANELS[0], 0), LINES, encounter_id=f"E{time.time_ns()}")
    if len(page.accepts) < 7:
        sys.exit(f"pages.py: {os.environ['HUREN']} did not offer the seven lines that have results: {page.text}")
    return page


def count_launches(net: Network, asker: Node, who: str, patients: dict[str, int]) -> None:
    """The CPU time of a launch varies by a third, which would hide a real rise.  The first count includes the filling of caches."""
    def count(patient: int) -> int:
        daemon, http = profile(pids, folder, lambda: place_order(net, patient))
        other_calls = daemon["engine_call"] - daemon["engine_lookup_start"]  # They read the visit and the recalls, for example.
        return sum(stages_of(daemon, http).values()) + other_calls

    config, folder, token = asker.home / "config.yaml", pathlib.Path(net.work).resolve(), net.system("h1")[1]
    config.write_text(re.sub(r"(?m)^http(_certificate|_key)?:.*\n", "", config.read_text(encoding="utf-8")), encoding="utf-8")
    with under_callgrind(asker, folder) as pids:
        net.systems["h1"] = f"http://{asker.host}", token
        until("h1 signs", lambda: all(log["state"] == "open" for log in net.network("h1")["signing"].values()))
        for row, patient in patients.items():
            say(f"{row}_instructions", who, min(count(patient) for _ in range(COUNTED_LAUNCHES)) / 1e6)


def launch_rows(work: pathlib.Path, rounds: int, who: str, meet: Callable[[], object]) -> None:
    def all_cpu_s() -> float:
        return sum(map(serving_cpu_s, (asker, *issuers)))

    def launch(patient: int, pause_s: float = QUIET_S) -> tuple[Order, float]:
        """Return the order's page, and the CPU time of the launch with that page.  Work that earlier orders deferred is done in the pause."""
        time.sleep(pause_s)
        meet()
        began = all_cpu_s()
        return place_order(net, patient), all_cpu_s() - began

    def confirm(page: Order) -> tuple[float, int]:
        """Return the CPU time and the commits of a confirmation."""
        began, before = all_cpu_s(), commits(asker)
        page.accept()
        costs = all_cpu_s() - began, commits(asker) - before
        if "/undo" not in page.html:
            sys.exit(f"pages.py: {who} did not record the acceptances: {page.text}")
        return costs

    turns = 2 * rounds + 1
    sizes = [FEW] * turns + [MANY] * turns + [FEW] * 2
    unconfirmed, returning = len(sizes) - 2, len(sizes) - 1
    net = Network(str(work), ISSUERS + 1, HR_WITNESSES="2", HR_PACK="shanxi-2021", HR_TERRITORY="140105", HUREN_LOOKUP_TIMEOUT_MS="8000")
    net.stop("authority")
    serve_by_tls(net, "h1")
    asker, *issuers = (Node(work / f"a/h{i + 1}") for i in range(ISSUERS + 1))
    for share, issuer in enumerate(issuers):
        publish_share(net, issuer, share, sizes)
    catch_up(asker, *issuers)
    net.system("h1")
    for _ in range(EARLIER_ORDERS):
        confirm(launch(returning, 0)[0])

    for turn in range(turns):
        say("launch_returning", who, launch(returning)[1])
        say(f"launch_{MANY}", who, launch(turns + turn)[1])
        page, cpu_s = launch(turn)
        say(f"launch_{FEW}", who, cpu_s)
        cpu_s, committed = confirm(page)
        say("confirmation", who, cpu_s)
        say("confirmation_commits", who, committed)

    # Under valgrind, a launch with MANY reports outlasts the web server's patience with the daemon.
    count_launches(net, asker, who, {f"launch_{FEW}": unconfirmed, "launch_returning": returning})


def family_cpu_s(pid: int) -> float:
    """The CPU time of a process and all its descendants, running or ended."""
    process = pathlib.Path(f"/proc/{pid}")
    ticks = sum(map(int, (process / "stat").read_text(encoding="ascii").rsplit(")", 1)[1].split()[11:15]))
    children = (int(child) for path in process.glob("task/*/children") for child in path.read_text(encoding="ascii").split())
    return ticks / os.sysconf("SC_CLK_TCK") + sum(map(family_cpu_s, children))


def operator_page(net: Network, path: str, fields: dict[str, str]) -> str:
    request = urllib.request.Request(net.system("h1")[0] + path, urllib.parse.urlencode(fields).encode() or None, {"Accept-Language": "en"})
    return net.browser.open(request, timeout=300).read().decode()


def hidden_fields(shown: str) -> dict[str, str]:
    return {name: html.unescape(value) for name, value in re.findall(r'<input type=hidden name=(\w+) value="?([^">]+)', shown)}


def review_row(work: pathlib.Path, rounds: int, who: str, _meet: Callable[[], object]) -> None:
    def timed(name: str, path: str, fields: dict[str, str], expected: str) -> str:
        before = family_cpu_s(node.pid())
        shown = operator_page(net, path, fields)
        if expected not in shown:
            sys.exit(f"pages.py: {path} does not say: {expected}")
        time.sleep(0.5)  # The process that answered ends meanwhile.
        say(name, who, family_cpu_s(node.pid()) - before)
        return shown

    net = Network(str(work), 1)
    node = Node(work / "a/h1")
    (node.home / "codemap.csv").write_text("local_code,item\n" + "".join(f"T{i},LAB.ALT\n" for i in range(REVIEW_ROWS)), encoding="utf-8")
    patients = [net.patient() for _ in range(REVIEW_ROWS // 100)]
    net.publish("h1", [patients[i // 100].row(f"本院项目{i}", "21", 项目代码=f"T{i}", 单位="U/L", 标本类型="血清", 参考范围="9-50") for i in range(REVIEW_ROWS)])
    node.huren("map", "--update")
    operator_page(net, "/login", {"token": node.huren("token", "new", "--role", "operator", "--name", "IT").strip(), "user": "it"})
    for _ in range(rounds):
        shown = timed("review_page", "/codes", {}, f"of {REVIEW_ROWS}<")
        timed("review_confirm", "/codes/list", hidden_fields(shown) | {f"ok{i}": "1" for i in range(ANSWERS)}, f"to confirm: {ANSWERS}.")


def count_requests(net: Network, profiles: pathlib.Path) -> None:
    """Restart h1, so that each of its operator's requests leaves a profile in this folder, once that exists."""
    program, folder, launcher = shlex.quote(os.environ["HUREN"]), shlex.quote(str(profiles)), profiles.with_name("launcher")
    counter = f"valgrind -q --tool=cachegrind --cache-sim=no --cachegrind-out-file={folder}/%p"
    launcher.write_text(f'#!/bin/sh\ncase "$*" in *--one-request*) [ ! -d {folder} ] || exec {counter} {program} "$@" ;; esac\n'
                        f'exec {program} "$@"\n', encoding="utf-8")
    launcher.chmod(0o700)
    net.stop("h1")
    net.script("start", net.home("h1"), HUREN_PROGRAM=str(launcher))


def take_instructions(profiles: pathlib.Path) -> int:
    """Return the count of the one profile in the folder, and delete both.  Its process writes it after it has answered."""
    def counts() -> list[str]:
        return [count for path in profiles.iterdir() for count in re.findall(r"(?m)^summary: (\d+)\n", path.read_text(encoding="utf-8"))]

    count, = until("the request has left its profile", counts)
    run("rm", "-r", profiles)
    return int(count)


def dictionary_row(work: pathlib.Path, rounds: int, who: str, _meet: Callable[[], object]) -> None:
    """The CPU time of one request varies by a third, which would hide a real rise."""
    net, profiles = Network(str(work), 1), work.resolve() / "profiles"
    page = functools.partial(operator_page, net)
    node = Node(work / "a/h1")
    names = itertools.cycle(TESTS + EXAMINATIONS + [f"体检套餐{n}号" for n in range(250)] + DRUGS)
    node.huren("map", "--orders", net.file("orders.csv", "医嘱代码,医嘱名称\n" + "".join(f"Y{i:05},{next(names)}\n" for i in range(DICTIONARY_ROWS))))
    count_requests(net, profiles)
    page("/login", {"token": node.huren("token", "new", "--role", "operator", "--name", "IT").strip(), "user": "it"})
    shown = page("/dictionary", {})
    for _ in range(rounds):
        fields = hidden_fields(shown)
        asked = [name for name in fields if name.startswith("name")][:ANSWERS]
        profiles.mkdir()
        shown = page("/dictionary", fields | {name.replace("name", "means"): "钾+钠" for name in asked})
        if f"in effect: {ANSWERS}<" not in shown:
            sys.exit(f"pages.py: {who} did not save the answers")
        say("dictionary", who, take_instructions(profiles) / 1e6)


def measure(folder: pathlib.Path, rounds: int, row: str, who: str, meet: Callable[[], object]) -> None:
    work = folder / f"{row}-{who}"
    work.mkdir()
    try:
        {"launch": launch_rows, "dictionary": dictionary_row, "review": review_row}[row](work, rounds, who, meet)
    finally:
        run("scripts/alliance.sh", "down", work / "a")
        run("rm", "-rf", work)


if __name__ == "__main__":
    if len(sys.argv) != 5:
        sys.exit(__doc__)
    measurement = functools.partial(measure, pathlib.Path(sys.argv[1]), int(sys.argv[2]), sys.argv[4])
    if sys.argv[4] == "review":
        os.environ["HUREN"] = str(HUREN)
        measurement("ours", lambda: None)
    else:
        side_by_side(measurement)
