#!/usr/bin/env python3
"""The manual: pages of node/manual/LANGUAGE/*.md as text for terminals, and as man pages.

usage: manual.py man FOLDER     write FOLDER/man1/huren.1, FOLDER/zh_CN/man1/huren.1 ...

scripts/embed.py puts the texts into the binary.  How a page is written stands in
node/manual/README.md; what is not written so is refused here with file and line."""
import itertools
import pathlib
import re
import sys
import unicodedata
from typing import Any, Iterator

FOLDER = pathlib.Path("node/manual")
COLUMNS = 80
TERM_COLUMNS = 24  # a longer term of a list stands on a line of its own
MAN_FOLDERS = {"en": "", "zh": "zh_CN"}
# Chinese lines break between any two characters, but not before what closes or after what opens.
OPEN, CLOSE = "（《“‘「【", "，。、；：？！）》”’」】％"
HAN = "\u3400-\u9fff"
PIECE = re.compile(f" +|[{OPEN}]*(?:[{HAN}]|[^ {HAN}{OPEN}{CLOSE}]+)?[{CLOSE}]*")
ITEM = re.compile(r"- |\d+\. ")
TERM = re.compile(r"(`[^`]+`|\[[^\]]+\]\([^)]+\))(?:: |：)(.*)")
EMPHASIS = re.compile(r"(?<![\w*`])\*([A-Za-z][\w -]*)\*(?![\w*`])")
EXIT_CODE = re.compile("Exit code|退出码")
OPTION = re.compile(r"(?<![\w-])--?[a-z][a-z-]*")
ANY_OPTION = re.compile(r"\[(OPTION|ANSWER|选项|确认项)\]")
MORE = {"en": "`huren help {}` has the rest.", "zh": "其余说明见 `huren help {}`。"}
OTHERS = {"en": "Other subcommands, each with its own `--help`: {}.", "zh": "其他子命令（各有 `--help`）：{}。"}
FENCES = {"```sh": "code", "```console": "session"}  # A session is a command with its output.
Block = tuple[str, Any]


def blocks(path):
    """Yield (kind, value): title, head and text are strings, usage, code and session lists of lines, items a
    list of (term or None, text).  The rows of a table are items, too."""
    lines = path.read_text(encoding="utf-8").splitlines() + [""]
    n = 0
    while n < len(lines):
        first, line = n, lines[n]
        n += 1
        if line.startswith("```"):
            while lines[n] != "```":
                n += 1
                if n == len(lines):
                    sys.exit(f"{path}:{first + 1}: this block has no end")
            yield FENCES.get(line, "usage"), lines[first + 1:n]
            n += 1
        elif line.startswith("!["):
            continue  # A terminal cannot show a picture.
        elif line.startswith("#"):
            marks, _, title = line.partition(" ")
            yield {"#": "title", "##": "head"}[marks], title
        elif ITEM.match(line):
            items = [line]
            while lines[n].strip():
                if ITEM.match(lines[n]):
                    items.append(lines[n])
                else:
                    items[-1] = join(items[-1], lines[n].strip())
                n += 1
            yield "items", [as_item(one) for one in items]
        elif line.startswith("|"):
            while lines[n].startswith("|"):
                n += 1
            yield "items", table_rows(lines[first:n], f"{path}:{first + 1}")
        elif line:
            if re.match(r"[<>*\s]", line):
                sys.exit(f"{path}:{first + 1}: the manual does not know this kind of line")
            while lines[n] and not ITEM.match(lines[n]) and not lines[n].startswith(("```", "#", "|")):
                line = join(line, lines[n])
                n += 1
            yield "text", line


def table_rows(lines: list[str], place: str) -> list[tuple[str, str]]:
    """(term, text) of each row of a two-column table.  A terminal shows the rows without the header."""
    rows = [[cell.strip().replace(r"\|", "|") for cell in re.split(r"(?<!\\)\|", line)[1:-1]] for line in lines]
    if len(rows) < 3 or rows[1] != ["---", "---"] or any(len(row) != 2 or not all(row) for row in rows):
        sys.exit(f"{place}: a table needs a header, the line |---|---| and two filled cells in each row")
    return [(term, text) for term, text in rows[2:]]


def as_item(line):
    """(term, text): of "- `--map FILE`: text", "- [import](import.md): text" or "1. text"; "- text" has
    no term."""
    mark, text = line.split(" ", 1)
    match = TERM.fullmatch(text)
    return match.groups() if match and mark == "-" else (None if mark == "-" else mark, text)


def join(a, b):
    """Two lines of a paragraph; no blank stands between Chinese characters."""
    close = a[-1] in OPEN + CLOSE or b[0] in OPEN + CLOSE or re.match(f"[{HAN}]{{2}}", a[-1] + b[0])
    return a + ("" if close else " ") + b


def plain(text):
    """Without markup; what stands in one pair of backquotes is not parted at the end of a line."""
    text = EMPHASIS.sub(r"\1", re.sub(r"\[([^\]]+)\]\([^)]+\)", r"\1", text))
    text = re.sub(r"`([^`]+)`", lambda m: m[1].replace(" ", "\0") if len(m[1]) < 30 else m[1], text)
    return text.replace("**", "")


def width(text):
    return sum(2 if unicodedata.east_asian_width(c) in "WFA" else 1 for c in text)


def wrap(text, indent, hang=None):
    """Lines of at most COLUMNS; the first one begins with `indent`, the others with `hang`."""
    hang = indent if hang is None else hang
    line, lines = indent, []
    for piece in PIECE.findall(plain(text)):
        if width(line + piece.rstrip()) > COLUMNS and line.strip():
            lines.append(line.rstrip())
            line, piece = hang, piece.lstrip()
        line += piece
    return [one.replace("\0", " ") for one in lines + [line.rstrip()]]


def text_items(items):
    terms = [width(plain(term)) for term, _ in items if term]
    column = 4 + max([t for t in terms if t <= TERM_COLUMNS], default=4)
    for term, text in items:
        if term is None:
            yield from wrap(text, "  - ", "    ")
            continue
        start = "  " + plain(term).replace("\0", " ")
        if width(start) + 2 > column:
            yield from wrap(term, "  ")
            start = ""
        yield from wrap(text, start + " " * (column - width(start)), " " * column)


def as_text(page):
    """The page as a terminal shows it."""
    out = []
    for kind, value in page:
        if kind in ("title", "head"):
            out += wrap(value, "")
        elif kind == "text":
            out += wrap(value, "  ")
        elif kind == "items":
            out += text_items(value)
        else:
            out += ["    " + line if line else "" for line in value]
        out.append("")
    return "\n".join(out)


def roff(text):
    """Text for man, of which no character is a command."""
    text = EMPHASIS.sub(r"\1", text)
    text = re.sub(r"`([^`]+)`", "\1\\1\2", re.sub(r"\[([^\]]+)\]\([^)]+\)", r"`\1`", text))
    for a, b in (("\\", r"\e"), ("-", r"\-"), ("^", r"\(ha"), ("~", r"\(ti"), ("'", r"\(aq"),
                 ("\1", r"\fB"), ("\2", r"\fR"), ("**", "")):
        text = text.replace(a, b)
    return r"\&" + text if text.startswith(".") else text


def flow(text):
    """The same with places to break Chinese lines, for paragraphs."""
    return re.sub(f"(?<=[{HAN}])(?=[{HAN}{OPEN}])|(?<=[{CLOSE}])(?=[^ {CLOSE}])", r"\\:", roff(text))


def as_man(name, page, language, summary):
    """The page for man(1); a guide, which is no command, is for section 7."""
    words = {"en": ("NAME", "SYNOPSIS", "DESCRIPTION"), "zh": ("名称", "概述", "描述")}[language]
    section = 1 if page[0][1].startswith("huren") else 7
    out = [f'.TH "{name.upper()}" "{section}" "" "Huren" "{"Huren" if language == "en" else "互认"}"', ".nh", ".ad l",
           f'.SH "{words[0]}"', rf"{name} \- {roff(summary)}"]
    if page[1][0] == "session":  # A man page begins with its synopsis, and the sentence that follows it.
        page = [page[0], *page[2:4], page[1], *page[4:]]
    if page[1][0] == "usage":
        out += [f'.SH "{words[1]}"', ".nf", *map(roff, page[1][1]), ".fi"]
    out.append(f'.SH "{words[2]}"')
    for kind, value in page[2 if page[1][0] == "usage" else 1:]:
        if kind in ("title", "head"):
            out.append(f'.SH "{roff(value)}"')
        elif kind == "text":
            out += [".PP", flow(value)]
        elif kind == "items":
            for term, text in value:
                out += [".TP", roff(term), flow(text)] if term else [r".IP \(bu 2", flow(text)]
        else:
            out += [".PP", ".RS 4", ".nf", *map(roff, value), ".fi", ".RE"]
    return section, "\n".join(out) + "\n"


def summaries(page):
    """What the lists of a page say of other pages or parts: {"import": "take in results"}.  The first list wins."""
    return {re.sub(r"[`\[]([^`\]]+).*", r"\1", term): text
            for kind, items in reversed(page) if kind == "items" for term, text in items if term}


def read(language):
    """All pages of a language: {name: blocks}.  A page gets its summary from the list in all.md."""
    pages = {p.stem: list(blocks(p)) for p in sorted((FOLDER / language).glob("*.md"))}
    listed = {"all": pages["all"][0][1], **summaries(pages["all"])}
    for name, page in pages.items():
        if page[0][0] != "title" or (name != "huren" and name not in listed):
            sys.exit(f"{FOLDER}/{language}/{name}.md has no title, or all.md does not list it")
    return pages, listed


def chapters(page: list[Block]) -> list[list[Block]]:
    """Split a page before a section that gives the options and exit codes which the subcommands after it share."""
    heads = [n for n, b in enumerate(page) if b[0] == "head"]
    starts = [0]
    for start, end in zip(heads, heads[1:]):
        section = page[start:end]
        has_usage = any(kind == "usage" for kind, _ in section)
        precedes_subcommand = page[end][1].startswith("huren ")
        if precedes_subcommand and not has_usage and any(map(lists_options, section)) and any(map(gives_exit_codes, section)):
            starts.append(start)
    return [page[start:end] for start, end in zip(starts, starts[1:] + [len(page)])]


def parts(name, page):
    """(name, blocks) of the page, and of each part that describes a subcommand: "charter build".  A page of several chapters stays whole."""
    at = [n for n, b in enumerate(chapters(page)[0]) if b[0] == "head" and b[1].startswith(f"huren {name} ")]
    yield name, page[:at[0]] if at else page
    for start, end in zip(at, at[1:] + [len(page)]):
        yield page[start][1].removeprefix("huren "), page[start:end]


def gives_exit_codes(block: Block) -> bool:
    kind, value = block
    start = value[0][0] if kind == "items" else value
    return kind in ("items", "text") and bool(EXIT_CODE.match(start or ""))


def lists_options(block: Block) -> bool:
    return block[0] == "items" and any((term or "").startswith("`-") for term, _ in block[1])


def calls(page: list[Block], kind: str, name: str) -> list[str]:
    """The calls of a command in the blocks of one kind, each with its continuation lines."""
    text = "\n".join(line for b in page if b[0] == kind for line in b[1])
    return re.findall(rf"^huren {name}(?!\S).*(?:\n .*)*", text, re.M)


def example(name: str, places: list[Block]) -> list[Block]:
    return [("code", call.splitlines()) for call in calls(places, "code", name)[:1]]


def usage(name: str, page: list[Block], elsewhere: list[Block]) -> list[Block]:
    """What --help shows: purpose, usage, one example, subcommands, options and exit codes.
    `elsewhere` supplies an example or exit codes that the page lacks."""
    opening = list(itertools.takewhile(lambda b: b[0] != "head" and not gives_exit_codes(b), page[1:]))
    short = page[:1]
    for kind in "usage", "text":
        short += [b for b in opening if b[0] == kind][:1]
    if page[0][1].startswith("huren "):
        short += [b for b in page if b[0] == "code"][:1] or example(name, elsewhere)
        short += [b for b in opening if b[0] == "items"] or [b for b in page if lists_options(b)][:1]
        short += [b for b in page + elsewhere if gives_exit_codes(b)][:1]
    return short


def purpose(word: str, section: list[Block]) -> list[Block]:
    """The list entries or the paragraph that begin with a subcommand, or else the section's opening and first mention."""
    rows = [row for kind, items in section if kind == "items" for row in items]
    mention = re.compile(f"`{word}[ `]")
    listed = [("text", text) for term, text in rows if (mention.search(term) if term else mention.match(text))]
    paragraphs = [b for b in section if b[0] == "text" and not gives_exit_codes(b)]
    leading = [b for b in paragraphs if mention.match(b[1])]
    others = paragraphs[1:] + [("text", text) for term, text in rows if not term]
    return listed[:2] or leading[:1] or paragraphs[:1] + [b for b in others if mention.search(b[1])][:1]


def own_options(word: str, lines: str, section: list[Block], common: list[Block]) -> list[Block]:
    """The options of the subcommand with these usage lines.  The `common` tables apply in full, unless the
    section's usage lines say which of their options each subcommand takes."""
    def rows(page: list[Block], text: str) -> list[tuple[str, str]]:
        named = set(OPTION.findall(text))
        return [row for b in page if lists_options(b) for row in b[1] if named & set(OPTION.findall(row[0] or ""))]

    if ANY_OPTION.search(lines):
        found = [("items", [row for row in next(filter(lists_options, section))[1] if not row[0][1].islower()])]
        for before, block in zip(section, section[1:]):
            if lists_options(block) and before[0] == "text" and f"`{word}`" in before[1]:
                found += [before, block]
        return found
    own = rows(section + common, lines)
    found = [("items", own)] if own else []
    return found if rows(common, " ".join(section[0][1])) else found + common


def subcommands(page: list[Block], examples: list[Block]) -> Iterator[tuple[str, list[Block]]]:
    """Yield the --help of each subcommand in a page's usage lines, picked from what the page says of several."""
    starts = [n for n, b in enumerate(page) if calls([b], "usage", r"\S+")]
    for start, end in zip(starts, starts[1:] + [len(page)]):
        section = page[start:end]
        common = [b for b in page[:starts[0]] if lists_options(b)]
        forms = re.findall(r"^huren ([a-z]+) ([a-z][a-z|-]*)(?!\S)", "\n".join(page[start][1]), re.M)
        for command, form, word in ((command, form, word) for command, form in forms for word in form.split("|")):
            name = f"{command} {word}"
            lines = "\n".join(calls(section, "usage", f"{command} {re.escape(form)}"))
            short = [("title", f"huren {name}"), ("usage", lines.splitlines()), *purpose(word, section),
                     *example(name, section + page + examples), *own_options(word, lines, section, common)]
            yield name, short + [b for b in section + page if gives_exit_codes(b)][:1]


def other_subcommands(command: str, shown: list[Block], commands: list[str], language: str) -> list[Block]:
    """A paragraph that names the subcommands which have neither a usage line nor a list entry in `shown`."""
    terms = {word for kind, rows in shown if kind == "items" for term, _ in rows for word in re.findall(r"[\w-]+", term or "")}
    lines = "\n".join(line for kind, value in shown if kind == "usage" for line in value)
    named = terms.union(re.findall(rf"^huren {command} ([\w-]+)", lines, re.M))
    others = sorted({name.split()[-1] for name in commands if name.startswith(command + " ")} - named)
    return [("text", OTHERS[language].format(", ".join(others)))] if others else []


def texts():
    """Yield (path in the binary, text): "manual/zh/charter build", and its short form below "usage/"."""
    for language in MAN_FOLDERS:
        pages, listed = read(language)
        examples = [b for page in (*pages.values(), blocks(FOLDER / "examples.md")) for b in page if b[0] == "code"]
        helps = {}  # command: (blocks, the page that has the rest)
        for name, page in pages.items():
            inner = summaries(page)
            for part, found in parts(name, page):
                short = listed.get(part) or inner.get(part.split()[-1], "")
                kind, title = found[0]
                if title.startswith("huren ") and short:
                    colon = "：" if language == "zh" else ": "
                    found = [(kind, title + colon + short), *found[1:]]
                text = as_text(found)
                for line in text.splitlines():
                    if width(line) > COLUMNS:
                        sys.exit(f"{FOLDER}/{language}/{name}.md: wider than {COLUMNS}: {line}")
                yield f"manual/{language}/{part}", text
                helps[part] = usage(part, chapters(found)[0], chapters(page)[0] + examples), part
            if any(kind in ("title", "head") and value.startswith("huren ") for kind, value in page):
                for chapter in chapters(page):
                    for command, found in subcommands(chapter, examples):
                        helps.setdefault(command, (found, name))
        for command, (found, name) in helps.items():
            others = other_subcommands(command, found, list(helps), language)
            found = pages[name] if command == "huren" else [*found, *others, ("text", MORE[language].format(name))]
            yield f"usage/{language}/{command}", as_text(found)


def main():
    out = pathlib.Path(sys.argv[2])
    for language, folder in MAN_FOLDERS.items():
        pages, listed = read(language)
        for name, page in pages.items():
            full = "huren" if name == "huren" else f"huren-{name}"
            summary = listed.get(name) or re.split(": |：", page[0][1])[1]
            section, text = as_man(full, page, language, summary)
            to = out / folder / f"man{section}" / f"{full}.{section}"
            to.parent.mkdir(parents=True, exist_ok=True)
            to.write_text(text, encoding="utf-8")


if __name__ == "__main__":
    if len(sys.argv) != 3 or sys.argv[1] != "man":
        sys.exit(__doc__)
    main()
