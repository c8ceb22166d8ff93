#!/usr/bin/env python3
"""Write summary.json: private summaries, computed from the formulas in crypto/summary.h with hashlib alone."""
import json

from make_vectors import HERE, blake2b, brief, drawn


def case(n, day, status, numbers, changed):
    ledger_key, record, brief_key = drawn(f"ledger key {n}"), drawn(f"record {n}"), drawn(f"brief key {n}")
    plain = brief(day, status, numbers)
    whole = plain if changed is None else plain + bytes([len(changed)]) + changed.ljust(16, b"\0")
    key = blake2b(32, b"huren summary v1" + record, ledger_key)
    tag = blake2b(16, b"T" + brief_key + whole, key)
    stream = blake2b(64, b"S" + brief_key + tag, key)
    fields = {"ledger_key": ledger_key, "record": record, "brief_key": brief_key, "plain": plain, "changed": changed, "key": key,
              "summary": tag + bytes(a ^ b for a, b in zip(whole, stream))}
    return {name: value.hex() for name, value in fields.items() if value is not None}


CASES = [(20814, 1, [1, 2, 300], None), (20814, 33, list(range(1, 40)), None), (0, 5, [], None), (65535, 2, [7], b""), (20000, 2, [7], b"\x05\x80")]
(HERE / "summary.json").write_text(json.dumps({"cases": [case(n, *one) for n, one in enumerate(CASES)]}, indent=1) + "\n")
