#!/usr/bin/env python3
"""Measures full panels, 30-item orders and searches for one patient, for scripts/bench.sh.

usage: real_work.py FOLDER ROUNDS PERCENT ROW...

ROW is reports or orders.  PERCENT scales the sizes.  The environment names PostgreSQL (PGHOST, PGPORT, PGUSER, PGDATABASE,
PG_BIN, and PG_PID of the postmaster).  Each line of output is "ROW WHO FIGURE...", for scripts/bench_table.py.  A run stops
if Huren did not publish a report or find a result.  Linux only."""
import contextlib
import http.client
import json
import os
import pathlib
import resource
import socket
import subprocess
import sys
import time
from collections.abc import Callable, Iterable, Iterator

import panels

HUREN = pathlib.Path(os.environ.get("HUREN", "build/huren")).resolve()
HOLDERS, VISITS, IN_FLIGHT = 2, 4, 64  # an ordered patient has eight reports at two hospitals: 120 values of the 30 items
WIPE_POLL_S = 1.2  # the daemon notices the end of a wipe within this time
INDEX_DELAY_S = 3.0  # The daemon writes its index after two idle seconds, and notices that within one more.


def run(*words: object, ok: tuple[int, ...] = (0,), text: str | None = None, env: dict[str, str] | None = None) -> str:
    done = subprocess.run([str(w) for w in words], input=text, capture_output=True, text=True, check=False, env=os.environ | (env or {}))
    if done.returncode not in ok:
        sys.exit(f"real_work.py: {' '.join(map(str, words))[:200]}: exit code {done.returncode}\n{done.stdout[-600:]}{done.stderr[-600:]}")
    return done.stdout


def say(row: str, who: str, *figures: float) -> None:
    """Print one line with one write, because two releases share the output."""
    print(" ".join([row, who, *(f"{f:.6g}" for f in figures)]) + "\n", end="", flush=True)


def tree_cpu_s(pid: int) -> float:
    """The CPU time of a process and its children, including those that have ended."""
    ended = sum(map(int, pathlib.Path(f"/proc/{pid}/stat").read_text(encoding="ascii").rsplit(")", 1)[1].split()[13:15]))
    total = ended / os.sysconf("SC_CLK_TCK") + time.clock_gettime(~pid << 3 | 2)
    for child in pathlib.Path(f"/proc/{pid}/task/{pid}/children").read_text(encoding="ascii").split():
        with contextlib.suppress(OSError):
            total += time.clock_gettime(~int(child) << 3 | 2)
    return total


def commands_cpu_s() -> float:
    used = resource.getrusage(resource.RUSAGE_CHILDREN)
    return used.ru_utime + used.ru_stime


def sql(text: str) -> str:
    return run(f"{os.environ['PG_BIN']}/psql", "-qXAt", "-v", "ON_ERROR_STOP=1", text=text)


def postgres_cpu_s(work: Callable[[], object]) -> float:
    """The server's CPU time for some work, and for the checkpoint that writes its pages."""
    sql("CHECKPOINT")
    time.sleep(0.1)
    before = tree_cpu_s(int(os.environ["PG_PID"]))
    work()
    sql("CHECKPOINT")
    time.sleep(0.1)  # the postmaster collects the backends
    return tree_cpu_s(int(os.environ["PG_PID"])) - before


def copy_statement(table: str, reports: Iterable[panels.Report], hospital: str) -> str:
    return f"COPY {table} FROM STDIN;\n" + "".join("\t".join(row) + "\n" for r in reports for row in r.rows(hospital)) + "\\.\n"


def new_table(name: str) -> None:
    sql(f"DROP TABLE IF EXISTS {name}; CREATE TABLE {name} ({panels.TABLE}); CREATE INDEX ON {name} (patient, code)")


class Node:
    def __init__(self, home: pathlib.Path) -> None:
        self.home, self.token, self.host = home, "", ""
        (home / "codemap.csv").write_text(panels.CODE_MAP, encoding="utf-8")

    def huren(self, *words: object, ok: tuple[int, ...] = (0,)) -> str:
        return run(HUREN, "--home", self.home, *words, ok=ok)

    def status(self) -> dict:
        return json.loads(self.huren("--json", "status", ok=(0, 1)))

    def log_sizes(self, kind: str) -> dict[str, int]:
        return {log["origin"]: log["size"] for log in self.status()["networks"][0]["logs"] if f"/{kind}" in log["origin"]}

    def pid(self) -> int:
        return int((self.home / "serve.pid").read_text(encoding="ascii"))

    def settle(self) -> None:
        """Wait until the daemon has done what it defers, such as its indexes."""
        before = -1.0
        while (now := tree_cpu_s(self.pid())) - before > 0.004:
            before = now
            time.sleep(0.3)

    def wait_for_index(self) -> None:
        """Checkpoints follow an import for some seconds, and the idle time begins only after the last of them."""
        store, written = self.home / "store/data.mdb", 0
        while (now := store.stat().st_mtime_ns) != written:
            written = now
            time.sleep(INDEX_DELAY_S)
        self.settle()

    def cpu_s(self, work: Callable[[], object]) -> float:
        """The CPU time of the node's processes and of the commands that `work` runs, deferred work included."""
        self.settle()
        before = tree_cpu_s(self.pid()) + commands_cpu_s()
        work()
        self.wait_for_index()
        return tree_cpu_s(self.pid()) + commands_cpu_s() - before

    def connect(self) -> http.client.HTTPConnection:
        self.host = self.host or self.status()["listen"]["http"].split("//")[1]
        self.token = self.token or self.huren("token", "new", "--role", "integration").strip()
        return http.client.HTTPConnection(self.host, timeout=120)

    def post(self, connection: http.client.HTTPConnection, path: str, body: bytes, expected: int = 200) -> bytes:
        kind = "application/fhir+json" if path.startswith("/fhir") else "application/json"
        connection.request("POST", path, body, {"Authorization": f"Bearer {self.token}", "Content-Type": kind, "Prefer": "return=minimal"})
        answer = connection.getresponse()
        text = answer.read()
        if answer.status != expected:
            sys.exit(f"real_work.py: {path}: {answer.status} {text[:600].decode(errors='replace')}")
        return text

    def write_file(self, reports: Iterable[panels.Report]) -> pathlib.Path:
        path = self.home.with_name("reports.hl7")
        path.write_bytes(b"".join(r.hl7() for r in reports))
        return path


@contextlib.contextmanager
def alliance(folder: pathlib.Path, hospitals: int, **settings: str) -> Iterator[list[Node]]:
    try:
        run("scripts/alliance.sh", "up", folder, hospitals, env={"HUREN": str(HUREN), **settings})
        yield [Node(folder / f"h{i + 1}") for i in range(hospitals)]
    finally:
        run("scripts/alliance.sh", "down", folder)
        run("rm", "-rf", folder)


# ---- reports ----

def send_mllp(address: str, messages: list[bytes]) -> None:
    host, port = address.split("//")[-1].rsplit(":", 1)
    with socket.create_connection((host, int(port))) as s:
        for message in messages:
            s.sendall(b"\x0b" + message + b"\x1c\r")
            answer = b""
            while not answer.endswith(b"\x1c\r") and (more := s.recv(65536)):
                answer += more
            if b"MSA|AA" not in answer:
                sys.exit(f"real_work.py: MLLP: {answer.decode(errors='replace')}")


def send_fhir(node: Node, bodies: list[bytes]) -> None:
    with contextlib.closing(node.connect()) as connection:
        for body in bodies:
            node.post(connection, "/fhir/DiagnosticReport", body, 201)


def file_round(node: Node, reports: list[panels.Report]) -> None:
    path, statement = node.write_file(reports), copy_statement("panel", reports, "h1")
    used, theirs = node.status()["space"]["used_bytes"], int(sql("SELECT pg_total_relation_size('panel')"))
    say("file", "ours", node.cpu_s(lambda: node.huren("import", path)) / len(reports))
    say("file", "PostgreSQL", postgres_cpu_s(lambda: sql(statement)) / len(reports))
    say("disk", "ours", (node.status()["space"]["used_bytes"] - used) / len(reports))
    say("disk", "HL7", path.stat().st_size / len(reports))
    say("disk", "PostgreSQL", (int(sql("SELECT pg_total_relation_size('panel')")) - theirs) / len(reports))


def single_round(node: Node, by_mllp: list[panels.Report], by_fhir: list[panels.Report]) -> None:
    messages, bodies, address = [r.hl7() for r in by_mllp], [r.fhir() for r in by_fhir], node.status()["listen"]["mllp"]
    inserts = "".join("INSERT INTO panel VALUES " + ",".join("('" + "','".join(row) + "')" for row in r.rows("h1")) + ";\n" for r in by_mllp)
    node.connect().close()
    theirs = postgres_cpu_s(lambda: sql(inserts)) / len(messages)
    for row, count, work in (("mllp", len(messages), lambda: send_mllp(address, messages)), ("fhir", len(bodies), lambda: send_fhir(node, bodies))):
        say(row, "ours", node.cpu_s(work) / count)
        say(row, "PostgreSQL", theirs)


def reports_rows(folder: pathlib.Path, rounds: int, percent: int) -> None:
    new_table("panel")
    with alliance(folder / "reports", 1) as (node,):
        for i in range(rounds):
            first = 100000 * i
            file_round(node, list(panels.many(f"F{i}-", first, 60 * percent)))
            single_round(node, list(panels.many(f"M{i}-", first + 50000, 6 * percent)), list(panels.many(f"R{i}-", first + 60000, 4 * percent)))


# ---- orders, and searches for one patient in the log that they leave ----

ORDER_SQL = f"""\\set k random(0, :patients - 1)
INSERT INTO access (patient, person, item) VALUES (:k, 'D1', 'the order');
WITH found AS (SELECT * FROM history WHERE patient = :k AND code = ANY ('{{{",".join(panels.ORDERED_CODES)}}}')),
     log AS (INSERT INTO access (patient, person, item, hospital, report, value)
             SELECT DISTINCT ON (code, hospital) patient, 'D1', code, hospital, report, value FROM found ORDER BY code, hospital, collected DESC)
SELECT * FROM found;
"""
ORDER_LUA = """local cards, sent = {%s}, 0
wrk.method, wrk.headers["Authorization"] = "POST", "Bearer %s"
function request()
  sent = sent + 1
  return wrk.format(nil, nil, nil, string.format([[%s]], cards[sent * 7919 %% #cards + 1], sent))
end
function response(status, headers, body)
  local found, at = 0, body:find('"found":"results"', 1, true) -- plain searches: a pattern takes the servers' CPU time
  while at do found, at = found + 1, body:find('"found":"results"', at + 1, true) end
  if found == 30 and body:find('"silent":[]', 1, true) then print("whole") end
end
"""


def order_body(card: str, encounter: str, form: str = "by_report") -> str:
    return json.dumps({"patient": f"RI:{card}", "items": panels.ORDER, form: True, "person": "D1", "department": "03.01",
                       "encounter": "outpatient", "encounter_id": encounter}, ensure_ascii=False)


def order_singly(node: Node, patient: int, count: int) -> None:
    with contextlib.closing(node.connect()) as connection:
        for i in range(count):
            answer = json.loads(node.post(connection, "/api/v1/lookup", order_body(panels.card(patient), f"S{i}").encode()))
            if not any(item["found"] == "results" for item in answer["items"]):
                sys.exit("real_work.py: an order found no result")


def order_round(folder: pathlib.Path, nodes: list[Node], patients: int, seconds: int) -> None:
    """Only answers with results of all 30 items, and from both hospitals, count."""
    asker, script = nodes[-1], folder / "order.lua"
    cards = ",".join(f'"{panels.card(p)}"' for p in range(patients))
    script.write_text(ORDER_LUA % (cards, asker.token, order_body("%s", "E%d")), encoding="utf-8")
    before = sum(tree_cpu_s(n.pid()) for n in nodes)
    whole = run("wrk", "-t1", f"-c{IN_FLIGHT}", f"-d{seconds}s", "--timeout", "30s", "-s", script, f"http://{asker.host}/api/v1/lookup").count("whole\n")
    if whole == 0:
        sys.exit("real_work.py: no order got all its results")
    for node in nodes:  # deferred work counts, as PostgreSQL's checkpoint does
        node.settle()
    say("order", "ours", whole / seconds, 0, 0, 1e6 * (sum(tree_cpu_s(n.pid()) for n in nodes) - before) / whole)
    (folder / "order.sql").write_text(ORDER_SQL, encoding="utf-8")
    each = 25 * seconds  # orders of one client: enough that its new connection weighs little
    said: list[str] = []
    cpu_s = postgres_cpu_s(lambda: said.append(run(
        f"{os.environ['PG_BIN']}/pgbench", "-n", "-M", "prepared", "-f", folder / "order.sql", "-c", IN_FLIGHT, "-t", each,
        "-D", f"patients={patients}", "-h", "127.0.0.1", env={"PGSSLMODE": "require"})))
    say("order", "PostgreSQL", float(said[0].split("tps = ")[1].split()[0]), 0, 0, 1e6 * cpu_s / (each * IN_FLIGHT))


def search_cpu_s(node: Node, patient: int) -> tuple[float, float, float]:
    """The CPU time of `audit who` and of `erase`, each with the daemon's event loop, and that of the wipe that follows."""
    def loop_s() -> float:
        return int(pathlib.Path(f"/proc/{node.pid()}/task/{node.pid()}/schedstat").read_text(encoding="ascii").split()[0]) / 1e9

    def command_s(*words: str) -> float:
        node.settle()
        before = loop_s() + commands_cpu_s()
        node.huren(*words, "--patient", f"RI:{panels.card(patient)}")
        return loop_s() + commands_cpu_s() - before

    who = command_s("audit", "who")
    threads, others = len(os.listdir(f"/proc/{node.pid()}/task")), time.clock_gettime(~node.pid() << 3 | 2) - loop_s()
    erase = command_s("erase", "--reason", "wish", "--yes")
    time.sleep(0.2)
    while len(os.listdir(f"/proc/{node.pid()}/task")) > threads:
        time.sleep(0.1)
    wipe = time.clock_gettime(~node.pid() << 3 | 2) - loop_s() - others
    time.sleep(WIPE_POLL_S)
    return who, erase, wipe


def orders_rows(folder: pathlib.Path, rounds: int, percent: int) -> None:
    patients = 5 * percent
    new_table("history")
    sql("DROP TABLE IF EXISTS access; CREATE TABLE access (id bigserial PRIMARY KEY, at timestamptz DEFAULT now(), patient int, person text, "
        "item text, hospital text, report text, value text)")
    with alliance(folder / "orders", HOLDERS + 1, HR_MLLP="no", HUREN_LOOKUP_TIMEOUT_MS="8000") as nodes:
        *holders, asker = nodes
        for i, holder in enumerate(holders):
            reports = list(panels.history(patients + 2 * rounds, i, HOLDERS, VISITS))
            holder.huren("import", holder.write_file(reports))
            sql(copy_statement("history", reports, holder.home.name) + "ANALYZE history")
        while any(asker.log_sizes("pub") != holder.log_sizes("pub") for holder in holders):
            time.sleep(0.2)
        for patient in range(patients, patients + 2 * rounds):  # these are searched for and erased
            order_singly(asker, patient, 3)
        order_singly(asker, 0, 3 * percent)
        with contextlib.closing(asker.connect()) as connection:
            for who, form in (("ours", "by_report"), ("compact", "compact")):
                bodies = [order_body(panels.card(p), "A", form).encode() for p in range(5)]
                say("answer", who, sum(len(asker.post(connection, "/api/v1/lookup", body)) for body in bodies) / len(bodies))
        small = max(asker.log_sizes("exch").values())
        short = [search_cpu_s(asker, patients + i) for i in range(rounds)]
        while (missing := 10 * small - max(asker.log_sizes("exch").values())) > 0:
            order_singly(asker, 1, missing // 64 + 1)
        for i, before in enumerate(short):
            for row, a, b in zip(("who", "erase", "wipe"), search_cpu_s(asker, patients + rounds + i), before):
                say(row, "ours", a)
                say(row, "small", b)
        for _ in range(rounds):  # These come last, because a fast machine would exceed the tenfold history.
            order_round(folder, nodes, patients, max(4, percent // 16))


if __name__ == "__main__":
    if len(sys.argv) < 4:
        sys.exit(__doc__)
    for name in sys.argv[4:]:
        {"reports": reports_rows, "orders": orders_rows}[name](pathlib.Path(sys.argv[1]), int(sys.argv[2]), int(sys.argv[3]))
