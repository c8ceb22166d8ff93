"""Run a command until an expression over its JSON lines holds.  usage: rows.py FILE EXPRESSION COMMAND...

In the expression, `o` is the list of rows and `k` their sorted kinds.  FILE keeps the last output.
"""
import json
import subprocess
import sys
import time


def holds(path, expression, command):
    done = subprocess.run(command, capture_output=True)
    with open(path, "wb") as out:
        out.write(done.stdout)
    if done.returncode not in (0, 1):
        return False
    rows = [json.loads(line) for line in done.stdout.splitlines()]
    try:
        return eval(f"({expression})", {"o": rows, "k": sorted(row.get("kind", "") for row in rows)})
    except (LookupError, TypeError):
        return False  # A row or a member is still missing.


deadline = time.monotonic() + 120
while not holds(sys.argv[1], sys.argv[2], sys.argv[3:]):
    if time.monotonic() > deadline:
        sys.exit(1)
    time.sleep(0.2)
