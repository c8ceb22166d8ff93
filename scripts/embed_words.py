#!/usr/bin/env python3
"""Write a C file that holds a compiled catalogue of translations.

usage: embed_words.py OUT.c CATALOGUE.mo   (read by proto/words.c)"""
import pathlib
import sys

LONG_STRINGS = '#pragma GCC diagnostic ignored "-Woverlength-strings"'
ESCAPED = [chr(b) if 32 <= b < 127 and chr(b) not in '"?\\' else f"\\{b:03o}" for b in range(256)]


def literal(data: bytes) -> str:
    """The bytes as a string of C, which compilers read much sooner than a list of numbers."""
    return "\n".join('"' + data[i:i + 1000].decode("latin-1").translate(ESCAPED) + '"' for i in range(0, len(data) + 1, 1000))


if __name__ == "__main__":
    pathlib.Path(sys.argv[1]).write_text(f"""{LONG_STRINGS}
extern const unsigned char words_catalogue[];
const unsigned char words_catalogue[] =
{literal(pathlib.Path(sys.argv[2]).read_bytes())};
""")
