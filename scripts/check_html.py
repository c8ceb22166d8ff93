#!/usr/bin/env python3
"""Fail when a file that writes HTML formats a text without escaping it.

page_html escapes every %s.  page_put does not, so it writes no tag, and in such a file its format and %s arguments
must be string literals, translated or not.  page_markup is the explicit way to add finished HTML.
page_html knows only a few conversions, and any other is rejected too.
Its %p takes only finished HTML, which is the member `html` of a struct markup.  office_html follows the same rules.

usage: check_html.py [TOP OF THE TREE]"""
import pathlib
import re
import sys
from collections.abc import Iterator

TOKEN = re.compile(r'/\*.*?\*/|//[^\n]*|"(?:\\.|[^"\\\n])*"|\'(?:\\.|[^\'\\\n])*\'|\w+|\S', re.S)
CONVERSION = re.compile(r"%[^a-zA-Z%]*(?:hh|ll|[hlzjt])?[a-zA-Z%]?")
ESCAPING = {"%s", "%d", "%zu", "%u", "%lld", "%.1f", "%%", "%p"}
TAG = re.compile(r"</?[a-z]+[1-6]?[ >%]")
Tokens = list[str]


def split(tokens: Tokens, separators: set[str]) -> list[Tokens]:
    """Split at the separators outside brackets, and stop at an unmatched closing bracket."""
    parts: list[Tokens] = [[]]
    depth = 0
    for token in tokens:
        depth += (token in ("(", "[", "{")) - (token in (")", "]", "}"))
        if depth < 0:
            break
        if depth == 0 and token in separators:
            parts.append([])
        else:
            parts[-1].append(token)
    return parts


def calls(source: str) -> Iterator[tuple[int, str, list[Tokens]]]:
    """Line, function, and the format with its arguments, of each call that writes a page."""
    found = [m for m in TOKEN.finditer(source) if not m.group().startswith(("/*", "//"))]
    tokens = [m.group() for m in found]
    for i, token in enumerate(tokens):
        if token in ("page_put", "page_html", "office_html") and tokens[i + 1:i + 2] == ["("]:
            yield source.count("\n", 0, found[i].start()) + 1, token, split(tokens[i + 2:], {","})[1:]


def literals(expression: Tokens) -> list[str] | None:
    """The texts that an expression can yield; None unless all of them are literals."""
    branches = split(expression, {":"})
    texts = []
    for branch in branches:
        value = split(branch, {"?"})[-1]
        if value[:2] == ["_", "("] and value[-1] == ")":
            value = value[2:-1]
        if not value or not all(token[0] == '"' for token in value):
            return None
        texts.append("".join(token[1:-1] for token in value))
    return texts


def faults(function: str, format_: Tokens, arguments: list[Tokens]) -> Iterator[str]:
    formats = literals(format_)
    if formats is None:
        yield f"the format of {function} is no literal"
    if function == "page_put" and TAG.search("".join(sum(arguments, format_))):
        yield "page_put is for plain text: write HTML with page_html"
        return
    for text in formats or []:
        rest = iter(arguments)
        for conversion in CONVERSION.findall(text):
            used: list[Tokens] = [next(rest, []) for _ in range(conversion.count("*") + (conversion != "%%"))]
            if function != "page_put" and conversion not in ESCAPING:
                yield f"{function} does not know {conversion}"
            elif conversion == "%p" and (used[-1][-2:] != [".", "html"] or len(split(used[-1], {"?"})) > 1):
                yield f"{''.join(used[-1])} is not finished HTML: use %s"
            elif function == "page_put" and conversion[-1] in "sc" and literals(used[-1]) is None:
                yield f"{''.join(used[-1])} is not escaped: use page_html, or page_markup for HTML"


def check(top: pathlib.Path) -> Iterator[str]:
    for file in sorted((top / "node").rglob("*.c")):
        path, source = file.relative_to(top).as_posix(), file.read_text()
        found = [call for call in calls(source) if call[2] and "..." not in "".join(call[2][-1])]
        if not any(name != "page_put" or TAG.search("".join(given[0])) for _, name, given in found):
            continue
        for line, name, given in found:
            yield from (f"{path}:{line}: {fault}" for fault in faults(name, given[0], given[1:]))


if __name__ == "__main__":
    bad = list(check(pathlib.Path(sys.argv[1] if len(sys.argv) > 1 else ".")))
    print("\n".join(bad) or "html: ok")
    sys.exit(bool(bad))
