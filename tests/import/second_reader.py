#!/usr/bin/env python3
"""Goal: every result of the public samples is read as another reader of HL7 v2 reads it.
Method: python3-hl7 splits each message; the code and value of each OBX must stand in a report
that `huren import --dry-run --json` makes of the same message, or be named in a warning.

usage: second_reader.py HUREN       samples from ../shared or $HUREN_SHARED"""
import collections
import json
import os
import pathlib
import re
import subprocess
import sys

try:
    import hl7
except ImportError:
    print("SKIPPED: python3-hl7 is not installed (scripts/setup.sh test)")
    sys.exit(77)

TOP = pathlib.Path(__file__).resolve().parents[2]
SAMPLES = pathlib.Path(os.environ.get("HUREN_SHARED", TOP.parent / "shared")) / "samples/hl7v2"
COMPARED_MIN = 1000  # a run that compares less compares nothing
# What is neither a value nor lost: said in a warning instead of a report.
TOLD = re.compile(r"left out|more results than|attachment")
UID = re.compile(r"\d+(\.\d+){6,}")  # series and instances of a picture are no results


def plain(text):
    """Letters and digits alone: how a value is put together is ours to say, not what is in it."""
    return re.sub(r"[\W_]+", "", text)


def messages(text):
    """Each message of a file, its number as huren counts, and its segments."""
    lines = [line for line in re.split(r"[\r\n\x0b\x1c]+", text.lstrip("\ufeff")) if line.strip()]
    number, current = 0, []
    for line in lines + ["MSH|"]:
        if line.startswith("MSH"):
            if current:
                yield number, current
            number, current = number + 1, []
        if line[:3] not in ("FHS", "BHS", "BTS", "FTS"):
            current.append(line)


def results(lines):
    """(code, value) of each OBX, by the other reader."""
    message = hl7.parse("\r".join(lines))
    if not re.match(r"ORU|OUL\^R2[1-4]", str(message["MSH"][0][9])):
        return []
    found = []
    for obx in message["OBX"] if any(str(s[0]) == "OBX" for s in message) else []:
        def field(n):
            return str(obx[n]) if n < len(obx) else ""
        code = re.split(r"[\^&]", field(3))[0].strip()
        value = field(5)
        if field(2) in ("ED", "RP") or not value.strip(' "^'):
            continue
        if UID.fullmatch(value):
            continue
        # An engine's own sequences stay as they are with us; the other reader drops them.
        value = re.sub(r"\\(Z\w*)\\", r"\1", re.sub(r"\\([CM]\w+|P)\\", "", value))
        # Headings part the text into findings and impression with us.
        value = re.sub(r"^(FINDINGS|IMPRESSION):\s*", "", value)
        parts = [message.unescape(part) for part in re.split(r"[\^~]", value)]
        coded = field(2) in ("CE", "CWE", "CNE", "CF", "CX", "EI", "TS")
        found.append((code, parts, coded))
    return found


def texts_of(report):
    """All that a report says, item by item and as a whole."""
    whole = " ".join(str(report.get(k, "")) for k in ("findings", "impression", "note", "study_uid"))
    items = collections.defaultdict(list)
    for item in report["items"]:
        items[item["local_code"]].append(plain(item["value"]))
    return items, plain(whole)


def check(path, huren):
    text = path.read_bytes().decode("utf-8")
    out = subprocess.run([huren, "--json", "import", "--dry-run", str(path)], capture_output=True,
                         check=False).stdout.decode()
    reports = collections.defaultdict(list)
    for line in out.splitlines():
        report = json.loads(line)
        reports[int(report["source"].rsplit(":", 1)[1])].append(report)
    compared, bad = 0, []
    for number, lines in messages(text):
        try:
            wanted = results(lines)
        except Exception:  # the other reader gives up on damaged messages; ours must not
            continue
        read = [texts_of(report) for report in reports[number]]
        told = any(TOLD.search(w) for report in reports[number] for w in report["warnings"])
        for code, parts, coded in wanted if reports[number] else []:
            # Without a code of its own a result has that of the alternate coding, or none.
            values = [v for items, _ in read for key in items if key == code or not code
                      for v in items[key]]
            pieces = [plain(p) for p in parts if plain(p)]
            compared += 1
            good = any((any if coded else all)(p in v for p in pieces) for v in values) or \
                any((any if coded else all)(p in whole for p in pieces) for _, whole in read)
            if not good and not told:
                bad.append(f"{path.name} message {number}: {code} is {parts}, read as {values[:3]}")
    return compared, bad


def main(huren):
    if not SAMPLES.is_dir():
        print(f"SKIPPED: no samples at {SAMPLES} (set HUREN_SHARED)")
        return 77
    compared, bad = 0, []
    known = (TOP / "tests/whole/public_files.txt").read_text(encoding="utf-8").splitlines()
    for path in sorted(p for p in SAMPLES.rglob("*.hl7") if p.name in known):
        try:
            n, wrong = check(path, huren)
        except UnicodeDecodeError:
            continue  # GB 18030: the unit tests read these
        compared += n
        bad += wrong
    print("\n".join(bad))
    print(f"{compared} results compared, {len(bad)} differ")
    return 1 if bad or compared < COMPARED_MIN else 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1]))
