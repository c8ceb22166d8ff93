#!/usr/bin/env python3
"""Fail when ARCHITECTURE.md does not say what a restore does to a file of the data directory.

usage: check_data_directory.py                 check the names that the sources put directly below a data directory
       check_data_directory.py HOME RESTORED   check the files of HOME, and that its fresh restore is as the table says"""
import fnmatch
import pathlib
import re
import sys

TOP = pathlib.Path(__file__).resolve().parents[1]
HOME = r"(?:[\w>.-]*home|e->path|[\w>-]*engine->path)"
PATHS = (rf'(?:home_io_path|backup_path)\(\s*{HOME},\s*("[^"]+"|[A-Z_]+)',
         rf'snprintf\([^;"]*"%[.\d]*s/(?:"\s*([A-Z_]+)|([^" ]+)"),\s*{HOME}[,)]')


def documented() -> dict[str, str]:
    """Map each shell pattern of the table to what a restore does."""
    page = (TOP / "node/docs/ARCHITECTURE.md").read_text(encoding="utf-8")
    fates = {}
    for row in page.split("| in the data directory")[1].split("\n\n")[0].splitlines()[2:]:
        cells = row.split("|")
        for name in re.findall("`([^`/]+)/?`", cells[1]):
            fates[re.sub("NETWORK|2$", "*", name)] = cells[3].strip()
    return fates


def names_in_sources() -> set[str]:
    texts = {path: path.read_text(encoding="utf-8") for path in (TOP / "node").rglob("*.[ch]")}
    define = re.compile(r'#define (\w+) "([^"]+)"')
    shared = dict(pair for path, text in texts.items() if path.suffix == ".h" for pair in define.findall(text))
    names = set()
    for text in texts.values():
        macros = shared | dict(define.findall(text))
        for match in re.finditer("|".join(PATHS), text):
            name = match[match.lastindex or 0]
            names.add(macros.get(name, name).strip('"').split("/")[0])
    return {name for name in names if not name.startswith("%") and not name.isupper()}  # These are computed.


def main(folders: list[pathlib.Path]) -> int:
    fates = documented()
    compares = len(folders) == 2
    names = {path.name for folder in folders for path in folder.iterdir()} if compares else names_in_sources()
    problems = [] if "config.yaml" in names else ["no data directory was found"]
    for name in sorted(names):
        fate = next((fate for pattern, fate in fates.items() if fnmatch.fnmatch(name, pattern)), "")
        if not fate:
            problems.append(f"{name}: add it to the table in node/docs/ARCHITECTURE.md, with what a restore does to it")
        elif compares and fate.startswith("Dropped" if (folders[1] / name).exists() else "Restored"):
            problems.append(f"{name}: the restore contradicts the table, which says: {fate}")
    for problem in problems:
        print(problem)
    return 1 if problems else 0


if __name__ == "__main__":
    sys.exit(main([pathlib.Path(argument) for argument in sys.argv[1:]]))
