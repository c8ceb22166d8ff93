"""Runs the commands of a transcript and compares what they answer with what it says.

A transcript (FOLDER/*.txt) has lines `$ HOME COMMAND ...`.  Each is run for a program (--json), for a reader of
English and for one of Chinese; below it stand exit code and answer of each.  Other commands:

  $ HOME POST ROLE CALL JSON      a call by HTTP, with a token of this role; CALL may be a path, such as /fhir
  $ HOME MLLP FILE                a message to the home's listener
  % SHELL COMMAND                 prepares something; its answer is not recorded.  `settle` waits until all homes
                                  hold the same; `keep NAME` keeps the last decision or doubt as {NAME}

So that a change is made three times and not once, <11> is another patient in each of the three, and {m} is 1, 2, 3.
Answers to calls that the node describes (GET /api/v1/openapi.json) have to be as described.
What differs from run to run is masked: days, times, ports, hashes, keys, and the members in VARIES.

JSON and exit codes are promised: what was there stays, with its type and value; more may come.  An update records new
texts and new members, and a broken promise only if FOLDER/corrected.txt has a line for it: `TRANSCRIPT PATH REASON`."""
import difflib
import hashlib
import http.client
import json
import os
import pathlib
import re
import shlex
import socket
import subprocess
import sys
import time
import urllib.request

import messages
import openapi

HUREN = os.environ["HUREN"]
MODES = {"json": ["--json"], "en": ["--lang", "en"], "zh": ["--lang", "zh"]}
HOMES = ("h1", "h2", "authority", "regulator")
# Numbers that depend on the clock, the disk, or on who spoke to whom first.
VARIES = set("""age_s clock_s stale_after used_bytes free_bytes disk_free_bytes frames_in frames_out bytes_in bytes_out
    entries bytes added_bytes pages heads receipts cosignatures values salts blobs index_rows charter_rows
    sessions opening accepted failed cosigned_size cosigned_by head known offered_size offered_by outstanding""".split())
LONG = 45  # so many lines of one answer are recorded
SOMETIMES = {"too_few_since"}  # a member while a log waits for its witnesses
UNORDERED = re.compile(r"(quarantine list|release --list|import --retry)$")
EACH_MINUTE = re.compile(r"audit who")  # its text says once what came twice in a minute
MASKS = [(re.compile(a), b) for a, b in (
    (r"20\d\d-\d\d-\d\d[T ]\d\d:\d\d(:\d\d)?(\.\d+)?(Z|[+-]\d\d:?\d\d)?", "TIME"),
    (r"20\d\d-\d\d-\d\d", "DAY"),
    (r"\b20\d{12}(\.\d+)?([+-]\d{4})?\b", "TIME"),
    (r"\b20[2-9]\d(0[1-9]|1[0-2])([0-2]\d|3[01])\b", "DAY"),
    (r"20\d\d年\d+月\d+日", "某日"),
    (r"127\.0\.0\.1:\d+", "127.0.0.1:PORT"),
    (r"\b\d{4,5}(?= takes connections| 可以连接)", "PORT"),
    (r"\b[0-9a-f]{8}/\d+\b", "NAME/N"),
    (r"\bH[0-9A-F]{9}\b", "NUMBER"),  # of an acknowledgement
    (r"\b[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}\b", "UUID"),
    (r"^h1\.\d+$", "h1.N"),  # the id of a FHIR report
    (r"(?<![0-9A-Za-z])[0-9a-f]{8,}\b", "HEX"),
    (r"(?<![\w/+-])[A-Za-z0-9+/_-]{22}==|[A-Za-z0-9+/_-]{38,}=*(?![\w/])", "KEY"),
    (r"(less than a minute|\b\d+ (s|seconds?|minutes?)) ago", "N ago"),
    (r"(不到1分钟|\d+ ?(秒|分钟))前", "N 前"),
    (r"(?<=/)\w+(?=/witness KEY)", "WITNESS"),  # who signs first
    (r"(exch/HEX)(:|：| ).*(entry|entries|条记录|up to|到 ).*", r"\1\2 ..."),  # answers to others are logged, too
    (r"entries read: \d+|读取记录 \d+ 条", "entries read: N"),
    (r"(logs? with |份日志、|份日志，含 )\d+", r"\1N"),
    (r"\d+ (logs|份日志)(, |，)\d+ .*tiles.*|\d+ 份日志，.*数据块.*", "N logs ..."),
    (r"(for regulator: |给 regulator：记录 )\d+", r"\1N"),
    (r" *(fewer witnesses than this hospital requires|见证家数少于本院的要求).*", ""),  # for a moment
    (r"(The restored directory belongs to root|恢复的目录属于 root).*", ""),  # only if root runs the test
    (r"\d+ witness(es)? at \d+|\d+ 家见证，见证到 \d+", "N witnesses"),
    (r"\b\d+ ms\b|\d+ ?毫秒", "N ms"),
    (r"\d+( bytes| ?字节)", r"N\1"),
    (r"\b([A-Z])([A-Z]?)(-?)[123](\d\d)\b", r"\1\2\3N\4"),
    (r"\bx[123]\b", "xN"),
)]


def is_sentence(text):
    return text.count(" ") >= 4 or len(re.findall(r"[\u4e00-\u9fff]", text)) >= 10


class Alliance:
    def __init__(self, work):
        self.work, self.kept, self.last, self.tokens = work, {}, {}, {}
        self.cards = {messages.card(100 * m + n): f"<{n}>" for m in (1, 2, 3) for n in range(10, 100)}
        self.numbers = re.compile("|".join(self.cards))
        self.env = dict(os.environ, LC_ALL="C.UTF-8", A=f"{work}/a", TOP=os.getcwd())
        self.day = time.strftime("%Y-%m-%d", time.gmtime(time.time() - 30 * 86400 + 8 * 3600))
        self.month = time.strftime("%Y-%m", time.gmtime(time.time() + 8 * 3600))
        self.env.pop("HUREN_HOME", None)
        self.described, self.undescribed = None, 0

    def fill(self, text, m):
        text = re.sub(r"<(\d\d)>", lambda f: messages.card(100 * m + int(f[1])), text)
        text = text.replace("{m}", str(m)).replace("{month}", self.month).replace("{day}", self.day)
        return re.sub(r"\{([a-z]+)\}", lambda f: self.kept.get((f[1], m), f[0]), text)

    def mask(self, text):
        text = self.numbers.sub(lambda f: self.cards[f[0]], text)
        text = text.replace(self.work + "/a/", "").replace(self.work + "/", "")
        for pattern, name in MASKS:
            text = pattern.sub(name, text)
        return text

    def mask_json(self, value, name=""):
        if isinstance(value, dict):
            busy = "/exch/" in str(value.get("origin", value.get("log")))
            return {k: self.mask_json(v, "entries" if busy and k in ("size", "home_size") else k) for k, v in value.items() if k not in SOMETIMES}
        if isinstance(value, list):
            if name in ("peers", "as_of", "logs"):
                value = sorted(value, key=lambda v: json.dumps(v.get("institution", v.get("origin")) if isinstance(v, dict) else v))
            return [self.mask_json(v) for v in value]
        if isinstance(value, str):
            return "..." if is_sentence(value) else self.mask(value)
        number = isinstance(value, (int, float)) and not isinstance(value, bool)
        return "NUMBER" if number and (name in VARIES or value > 1.5e9) else value

    def status(self, home):
        said = subprocess.run([HUREN, "--home", f"{self.work}/a/{home}", "--json", "status"], capture_output=True, text=True)
        return json.loads(said.stdout) if said.returncode == 0 else None

    def settle(self):
        """Everybody holds, and has witnesses for, what everybody published, and all notices and receipts arrived."""
        for _ in range(600):
            networks = [s["networks"][0] for s in map(self.status, HOMES) if s and not s.get("owes")]
            logs = [log for n in networks for log in n["logs"]]
            size = {log["origin"]: log["size"] for log in logs if log["own"]}
            if len(networks) == len(HOMES) and all(
                    log["size"] == size.get(log["origin"], log["size"]) and ("/pub" not in log["origin"] or log["cosigned_size"] == log["size"])
                    and ("/pub" not in log["origin"] or log["size"] == 0 or log["cosigned_by"] >= 2)  # both witnesses
                    and (not log["own"] or log["head"] == log["size"])  # an export ends at the signed head
                    for log in logs) and not any(n["recalls"]["outstanding"] or any(p["receipts_due"] for p in n["peers"]) for n in networks):
                return
            time.sleep(0.1)
        sys.exit("answers.py: the alliance does not settle")

    def prepare(self, line):
        if line == "settle":
            self.settle()
        elif line.startswith("keep "):
            for m in (1, 2, 3):
                self.kept[line[5:], m] = self.last.get(m, "none")
        else:
            for m in (1, 2, 3) if "{m}" in line or "<" in line else (1,):
                done = subprocess.run(["bash", "-c", 'm() { python3 "$TOP/tests/e2e/lib/messages.py" "$@"; }; ' + self.fill(line, m)],
                                      cwd=self.work + "/desk", env=self.env, capture_output=True, text=True)
                if done.returncode != 0:
                    sys.exit(f"answers.py: {line}: exit {done.returncode}: {done.stderr}{done.stdout}")

    def post(self, home, role, call, body):
        if (home, role) not in self.tokens:
            made = subprocess.run([HUREN, "--home", f"{self.work}/a/{home}", "token", "new", "--role", role], capture_output=True, text=True)
            self.tokens[home, role] = made.stdout.strip()
        c = http.client.HTTPConnection(self.status(home)["listen"]["http"].split("//")[1], timeout=60)
        kind = "application/x-www-form-urlencoded" if call.endswith("_search") else "application/json"
        c.request("POST", call if call[0] == "/" else f"/api/v1/{call}", body.encode(), {"Authorization": "Bearer " + self.tokens[home, role], "Content-Type": kind})
        answer = c.getresponse()
        return answer.status, answer.read().decode(), ""

    def mllp(self, home, file):
        host, port = self.status(home)["listen"]["mllp"].rsplit(":", 1)
        with socket.create_connection((host, int(port)), timeout=60) as s:
            s.sendall(b"\x0b" + pathlib.Path(self.work, "desk", file).read_bytes() + b"\x1c\r")
            got = b""
            while not got.endswith(b"\x1c\r"):
                more = s.recv(65536)
                if not more:
                    break
                got += more
        return 0, got.decode("utf-8", "replace").strip("\x0b\x1c\r").replace("\r", "\n"), ""

    def compare(self, words, answers):
        """Are the answers to a call, or to the command of the same name, as the node describes them?"""
        if self.described is None:
            with urllib.request.urlopen(self.status("h2")["listen"]["http"] + "/api/v1/openapi.json", timeout=60) as f:
                self.described = openapi.Description(json.load(f))
        call = words[3] if words[1] == "POST" else words[1]
        told = [one for one in answers if isinstance(one, dict)]
        if words[1] in ("doubt", "charter") and words[2] in ("list", "answer") or "/api/v1/" + call not in self.described.document["paths"]:
            return
        if words[1] == "charter" and words[2] != "refused" or "--waiting" in words:
            return
        for one in told:
            for wrong in self.described.wrong("Problem" if "error" in one else call, one):
                self.undescribed += 1
                print(f"NOT AS DESCRIBED in node/app/web/answers.json: {' '.join(words[:4])}: {wrong}")

    def ask(self, line, m, mode):
        """One command in one of its three ways: what is recorded of it, as (code, lines)."""
        words = shlex.split(self.fill(line, m))
        if words[1] == "POST":
            code, out, err = self.post(words[0], *words[2:])
        elif words[1] == "MLLP":
            code, out, err = self.mllp(words[0], words[2])
        else:
            done = subprocess.run([HUREN, "--home", f"{self.work}/a/{words[0]}", *MODES[mode], *words[1:]], cwd=self.work + "/desk",
                                  env=self.env, capture_output=True, stdin=subprocess.DEVNULL, timeout=120)
            code, out, err = done.returncode, done.stdout.decode("utf-8", "replace"), done.stderr.decode("utf-8", "replace")
        named = re.search(r'"decided":"([0-9a-f]{8}/\d+)"', out) or re.search(r"\b[0-9a-f]{8}/\d+\b", out)
        if named:
            self.last[m] = named[named.lastindex or 0]
        if mode == "json" or is_json(out):
            self.compare(words, list(parsed(out)))
            said = [self.mask_json(one) for one in parsed(out)]
        else:
            said = [t for t in (self.mask(t).rstrip() for t in out.splitlines() + ["! " + t for t in err.splitlines()]) if t]
        if mode != "json" and EACH_MINUTE.search(line):
            said = list(dict.fromkeys(said))
        said = sorted(said, key=str) if UNORDERED.search(line) else said
        return code, said if len(said) <= LONG else said[:LONG] + [f"and {len(said) - LONG} more lines"]


def parsed(text):
    """Each line as JSON, or as a text if it is none."""
    for line in text.splitlines():
        try:
            yield json.loads(line)
        except ValueError:
            yield line


def is_json(text):
    return text[:1] == "{" and all(isinstance(one, dict) for one in parsed(text))


class Parts:
    """Parts of answers that come again, like the texts of a rule, stand in a transcript once; from then on there is
    only their name, like "= rules 3f2a1c": what they are, and the beginning of their hash."""

    def __init__(self):
        self.known = {}

    def seen(self, value, key):
        """The name of a part, if it came before."""
        flat = json.dumps(value, ensure_ascii=False)
        name = f"= {key} {hashlib.sha256(flat.encode()).hexdigest()[:6]}"
        if len(flat) < 150:
            return None
        return name if self.known.setdefault(name, value) is not value else None

    def fold(self, value, key="answer"):
        if isinstance(value, (dict, list)) and (name := self.seen(value, key)):
            return name
        if isinstance(value, dict):
            return {k: self.fold(v, k) for k, v in value.items()}
        return [self.fold(v, key) for v in value] if isinstance(value, list) else value

    def unfold(self, value, key="answer"):
        if isinstance(value, dict):
            value = {k: self.unfold(v, k) for k, v in value.items()}
        elif isinstance(value, list):
            value = [self.unfold(v, key) for v in value]
        else:
            return self.known.get(value, value) if isinstance(value, str) else value
        self.seen(value, key)
        return value


def lay(value, room=150, indent=0):
    """JSON for people: lines are filled, and what does not fit into one gets its own."""
    flat = json.dumps(value, ensure_ascii=False)
    if len(flat) + indent <= room or not isinstance(value, (dict, list)):
        return flat
    begin, end = "{}" if isinstance(value, dict) else "[]"
    lines = [begin]
    for k, v in value.items() if isinstance(value, dict) else ((None, v) for v in value):
        text = ("" if k is None else json.dumps(k, ensure_ascii=False) + ": ") + lay(v, room, indent + 1) + ","
        if "\n" in text or "\n" in lines[-1] or lines[-1] == begin or len(lines[-1]) + len(text) >= room:
            lines.append(" " * (indent + 1) + text)
        else:
            lines[-1] += " " + text
    return "\n".join(lines)[:-1] + end


def read(path):
    """[(line, {mode: (code, texts, or what was JSON)})]"""
    found, parts = [], Parts()
    for line in path.read_text(encoding="utf-8").splitlines() + ["#"]:
        head = re.fullmatch(r"(json|en|zh) (\d+)(?: as (json|en))?", line)
        if found and (head or line[:1] in ("$", "%", "#")) and "json" in found[-1][1] and len(found[-1][1]) == 1:
            code, said = found[-1][1]["json"]  # all of it was read
            found[-1][1]["json"] = code, parts.unfold(json.loads("\n".join(said) or "[]"))
        if head:
            found[-1][1][head[1]] = int(head[2]), found[-1][1][head[3]][1] if head[3] else []
        elif line[:1] in ("$", "%", "#"):
            found.append((line, {}))
        elif line:
            found[-1][1][list(found[-1][1])[-1]][1].append(line[2:])
    return found[:-1]


def write(path, calls):
    parts = Parts()
    with open(path, "w", encoding="utf-8") as f:
        for line, answers in calls:
            f.write(("\n" if answers else "") + line + "\n")
            for mode, (code, said) in answers.items():
                same = next((m for m in ("json", "en") if m in answers and answers[m][1] == said), mode)
                f.write(f"{mode} {code}{'' if same == mode else ' as ' + same}\n")
                text = lay(parts.fold(said)).splitlines() if mode == "json" else said
                f.writelines(f"  {t}".rstrip() + "\n" for t in text if same == mode)


def is_promised(line, said):
    """Programs read objects and acknowledgements.  Other answers are the same text with --json as without."""
    return " MLLP " in line or any(isinstance(one, dict) for one in said)


def broken(was, now, path=""):
    """Yield the place of each member that is gone, or has another type or value."""
    if isinstance(was, dict) and isinstance(now, dict):
        for k in was:
            if k not in now:
                yield f"{path}.{k}", "is gone"
            else:
                yield from broken(was[k], now[k], f"{path}.{k}")
    elif isinstance(was, list) and isinstance(now, list):
        if len(was) != len(now):
            yield path or "lines", f"had {len(was)} elements, has {len(now)}"
        for a, b in zip(was, now):
            yield from broken(a, b, path + "[]")
    elif was != now or isinstance(was, bool) != isinstance(now, bool):
        yield path, f"was {json.dumps(was, ensure_ascii=False)[:80]}, is {json.dumps(now, ensure_ascii=False)[:80]}"


def compare(folder, work, update):
    """Play the transcripts of a folder on the alliance in WORK/a."""
    corrected = [line.split()[:2] for line in (folder / "corrected.txt").read_text(encoding="utf-8").splitlines() if line and line[0] != "#"]
    alliance, promises, texts = Alliance(work), 0, 0
    os.makedirs(work + "/desk", exist_ok=True)
    for path in sorted(folder.glob("[0-9]*.txt")):
        begun, calls = time.monotonic(), []
        for line, was in read(path):
            now = {}
            if line[0] == "%":
                alliance.prepare(line[2:])
            elif line[0] == "$":
                for m, mode in enumerate(("json",) if line.split()[2] in ("POST", "MLLP") else MODES, 1):
                    now[mode] = alliance.ask(line[2:], m, mode)
            for mode in now:
                if mode not in was:
                    texts += 1
                    if not update:
                        print(f"{path.name}: not recorded yet: {line}")
                    continue
                found = [("exit", f"was {was[mode][0]}, is {now[mode][0]}")] if was[mode][0] != now[mode][0] else []
                if mode == "json" and is_promised(line, was[mode][1]):
                    found += broken(was[mode][1], now[mode][1])
                elif was[mode][1] != now[mode][1]:
                    texts += 1
                    if not update:
                        print(f"{path.name}: another text: {line}")
                        print("\n".join(list(difflib.unified_diff([*map(str, was[mode][1])], [*map(str, now[mode][1])], "recorded", "today", lineterm="", n=0))[2:30]))
                found = [(place, what) for place, what in found if not update or [path.stem, place] not in corrected]
                for place, what in found[:8]:
                    print(f"{path.name}: BROKEN PROMISE: {line} ({mode}): {place} {what}")
                if found:
                    promises += 1
                    now[mode] = was[mode]
            calls.append((line, now))
        if update:
            write(path, calls)
        print(f"{path.name}: {sum(bool(a) for _, a in calls)} commands, {time.monotonic() - begun:.0f} s")
    assert promises == 0, f"Answers break what programs rely on.  Mend that; a corrected wrong result gets a line in {folder}/corrected.txt"
    assert not alliance.undescribed
    assert texts == 0 or update, "Texts differ from the record.  If they are meant so: HR_UPDATE=1 scripts/scenario.sh answers build/huren"
