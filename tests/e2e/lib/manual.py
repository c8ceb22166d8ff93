#!/usr/bin/env python3
"""The commands of a page of the manual, and of README.md.

usage: manual.py same                  are the commands of both languages the same?
       manual.py options HUREN         does each command know the options that its page names?
       manual.py help HUREN            is --help complete, and about the command that was asked?
       manual.py described             does the manual name all options that the commands take?
       manual.py script PAGE.md        a script that runs the page, for tests/e2e/manual.sh

What runs: each block marked sh.  A block marked with a file name (```yaml root.yaml) is that
file.  A command ends with 0 unless a comment at its end promises "exit code 1" (退出码 1)."""
import pathlib
import re
import shlex
import subprocess
import sys

MANUAL = pathlib.Path("node/manual")
PAGES = sorted(p.name for p in (MANUAL / "en").glob("*.md"))


def blocks(path):
    """Yield (line, info, text) of each block between ``` of a page."""
    page = path.read_text(encoding="utf-8")
    for m in re.finditer(r"^```(.*)\n((?:.*\n)*?)```$", page, re.M):
        yield page.count("\n", 0, m.start()) + 2, m[1], m[2]


def commands(text):
    """Yield (line, command, exit code) of a block; what is indented goes on with the line before."""
    found = []
    for n, line in enumerate(text.splitlines()):
        if found and (line.startswith((" ", "done", "}")) or found[-1][1].endswith("\\")):
            found[-1][1] += "\n" + line
        else:
            found.append([n, line])
    for n, command in found:
        command, _, comment = command.partition("  #")
        code = re.search(r"(?:exit code|退出码) (\d)", comment)
        if command.strip():
            yield n, command.rstrip(), int(code[1]) if code else 0


def runnable(path):
    """What the test takes from a page, without line numbers: files, and commands with exit codes."""
    for _, info, text in blocks(path):
        if info == "sh":
            yield from ((re.sub(r"[\s\\]+--lang zh", "", command), code) for _, command, code in commands(text))
        elif " " in info:
            yield info, text


def options(path):
    """What usage lines, lists and tables name: {("charter", "build"): {"--network", "-o" ...}}.  An option of a
    list or table belongs to each command of the usage lines above it."""
    found, here, fence = {}, [], None
    for line in path.read_text(encoding="utf-8").splitlines():
        if line.startswith("```"):
            fence = None if fence is not None else line[3:]
            here = [] if fence == "" else here
        usage = re.match(r"huren((?: [a-z]+(?:-[a-z]+)*(?= |$))+)", line) if fence == "" else None
        if usage:
            here.append(tuple(usage[1].split()))
        spans = [line] if fence == "" else re.findall("`(-[^`]+)`", line) if re.match(r"- |  |\| ", line) else []
        for command in here[-1:] if fence == "" else here if fence is None else ():
            found.setdefault(command, set()).update(re.findall(r"(?<![\w-])--?[a-z][a-z-]*", " ".join(spans)))
    return found


def same():
    bad = 0
    for page in PAGES:
        for what in (runnable, options):
            en, zh = what(MANUAL / "en" / page), what(MANUAL / "zh" / page)
            en, zh = (en, zh) if what is options else (list(en), list(zh))
            if en != zh:
                bad += 1
                differ = [(a, b) for a, b in zip(en, zh) if a != b] if what is runnable else [
                    (k, sorted(en.get(k, set()) ^ zh.get(k, set()))) for k in {*en, *zh} if en.get(k) != zh.get(k)]
                print(f"{page}: English and Chinese differ in {what.__name__}: {differ[:2] or 'one has more'}")
    return bad


def complaint(*command):
    return subprocess.run(command, capture_output=True, text=True, stdin=subprocess.DEVNULL,
                          env={"HUREN_HOME": "/nonexistent"}).stderr


def known_options(huren):
    bad = 0
    for page in PAGES:
        known, named = set(), options(MANUAL / "en" / page)
        for command, option in ((c, o) for c in named for o in named[c] - {"--home", "--json", "--lang", "--help"}):
            said = complaint(huren, *command, option)
            if "there is no '" in said:
                bad += 1
                print(f"{page}: {said.strip()}")
            elif f"option {option} is not known" not in said:
                known.add(option)
        for option in sorted(set().union(*named.values()) - known - {"--home", "--json", "--lang", "--help"}):
            bad += 1
            print(f"{page}: no command of this page knows {option}")
    return bad


def short_help(huren):
    """The commands and their options come from the record of the interface, not from the manual."""
    lines = pathlib.Path("tests/e2e/answers/options.txt").read_text().splitlines()
    recorded = {name: set(taken.split()) for name, _, taken in (line.partition(":") for line in lines)
                if re.fullmatch("[a-z-]+( [a-z-]+)?", name)}
    bad = 0
    for name, language in ((n, language) for n in recorded for language in ("en", "zh")):
        said = subprocess.run([huren, "--lang", language, *name.split(), "--help"], capture_output=True, text=True).stdout
        wanted = {"its own title": rf"\Ahuren {name}\b", "usage": f"^    huren {name}", "exit codes": "^  (Exit code|退出码)"}
        missing = [what for what, pattern in wanted.items() if not re.search(pattern, said, re.M)]
        subcommands = {other.split()[1] for other in recorded if other.startswith(name + " ")}
        missing += sorted(subcommands - set(re.findall("[a-z-]+", said)))
        if name.startswith("network "):  # Other subcommands also accept the options of their siblings.
            missing += sorted(recorded[name] - {"--network", *re.findall("--?[a-z-]+", said)})
        if " " in name:
            if not re.search(rf"^  \S(?s:.*)^    huren (--json )?{name}", said, re.M):
                missing.append("an example")
            shown = " ".join(re.findall(rf"^  -\S+(?=.*  )|^    huren {name} .*", said, re.M))
            others = set(re.findall("--[a-z-]+", shown)) - recorded[name] - {"--home", "--json", "--lang"}
            missing += [f"support for {o}" for o in others if f"option {o} is not known" in complaint(huren, *name.split(), o)]
        if missing:
            bad += 1
            print(f"{name} --help ({language}) lacks {', '.join(missing)}")
    return bad


def described():
    """Does the manual name each option that a source declares, on the command's own page if the file's name tells it?"""
    text = "".join((MANUAL / "en" / page).read_text(encoding="utf-8") for page in PAGES)
    named = set(re.findall(r"(?<![\w-])--?[a-z][a-z-]*", text))
    bad = 0
    for source in sorted(pathlib.Path("node").rglob("*.c")):
        page = MANUAL / "en" / f"{source.stem.split('_')[0]}.md"
        has_page = source.parent.name == "commands" and page.exists()
        described = set().union(*options(page).values()) if has_page else named
        declared = set(re.findall(r'\{"(--?[a-z][a-z-]*)"', source.read_text(encoding="utf-8")))
        for option in sorted(declared - described):
            bad += 1
            print(f"the manual does not describe {option}, which {source} takes")
    return bad


def script(path):
    """Each command between `before` and `after`, functions of tests/e2e/manual.sh."""
    for line, info, text in blocks(path):
        if " " in info:
            print(f"write {shlex.quote(info.split()[1])} <<'END'\n{text}END")
        for n, command, code in commands(text) if info == "sh" else ():
            print(f"before {shlex.quote(command)}")
            print(f"{{\n{command}\n}} >\"$said\" 2>&1")
            print(f"after $? {code} {shlex.quote(f'{path}:{line + n}')} {shlex.quote(command)}")
    return 0


if __name__ == "__main__":
    todo = {"same": same, "options": known_options, "described": described, "help": short_help,
            "script": lambda p: script(pathlib.Path(p))}
    if len(sys.argv) < 2 or sys.argv[1] not in todo:
        sys.exit(__doc__)
    sys.exit(min(todo[sys.argv[1]](*sys.argv[2:]), 1))
