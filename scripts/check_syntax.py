#!/usr/bin/env python3
"""Run a build's compiler with -fsyntax-only on some files.  A header is checked through one source that includes it.

usage: check_syntax.py BUILD_DIR FILE..."""
import json
import os
import pathlib
import shlex
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor


def main(build: str, *files: str) -> int:
    entries = json.loads(pathlib.Path(build, "compile_commands.json").read_text())
    commands = {os.path.relpath(os.path.realpath(entry["file"])): entry["command"] for entry in reversed(entries)}
    sources = {name for name in files if name in commands}
    for header in (name for name in files if name.endswith(".h")):
        found = subprocess.run(["git", "grep", "-lF", f'"{header}"', "--", "*.c"], capture_output=True, text=True)
        users = [name for name in found.stdout.splitlines() if name in commands]
        if sources.isdisjoint(users):
            sources.update(users[:1])

    def is_clean(source: str) -> bool:
        words = ["-fsyntax-only" if word == "-c" else word for word in shlex.split(commands[source])]
        return subprocess.run(words, cwd=build).returncode == 0

    with ThreadPoolExecutor(len(os.sched_getaffinity(0))) as pool:
        return int(False in list(pool.map(is_clean, sorted(sources))))


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]) if len(sys.argv) > 1 else __doc__)
