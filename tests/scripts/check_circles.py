#!/usr/bin/env python3
"""Goal: scripts/check_circles.py finds files of one room that use each other in a circle.
Method: two compiled files that call each other, beside a third in another room; then rooms
written down by hand, with circles that are allowed, and with excuses that nobody needs."""
import pathlib
import subprocess
import sys
import tempfile

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[2] / "scripts"))
sys.dont_write_bytecode = True
import check_circles as check  # noqa: E402


def faults(uses, together=()):
    """The faults of a room r whose files use these others."""
    room = {file: {other: [other] for other in others.split()} for file, others in uses.items()}
    return check.faults({"r": room}, together)


with tempfile.TemporaryDirectory() as name:
    for file, text in {"r/a": "void b(void); void a(void); void a(void) { b(); }",
                       "r/b": "void a(void); void b(void); void c(void); void b(void) { a(); c(); }",
                       "s/c": "void a(void); void c(void); void c(void) { a(); }",
                       "engine/e": "void d(void); void e(void); void e(void) { d(); }",
                       "f/daemon/d": "void d(void); void e(void); void d(void) { e(); }"}.items():
        source = pathlib.Path(name) / "x.dir" / f"{file}.c"
        source.parent.mkdir(parents=True, exist_ok=True)
        source.write_text(text)
        subprocess.run(["cc", "-c", source, "-o", f"{source}.o"], check=True)
    rooms = check.read([str(path) for path in pathlib.Path(name).rglob("*.o")])
    assert rooms == {"r": {"a": {"b": ["b"]}, "b": {"a": ["a"]}}, "s": {"c": {}},
                     "engine": {"e": {"f/daemon/d": ["d"]}, "f/daemon/d": {"e": ["e"]}}}

RING = {"a": "b", "b": "c", "c": "a", "d": "a"}
assert faults({"a": "b c", "b": "c", "c": ""}) == []
assert faults(RING) == ["r: a circle: a uses b (b), b uses c (c), c uses a (a)"]
assert faults(RING, [("r", "a b c", "one thing")]) == []
assert faults(RING | {"b": "a c"}, [("r", "a b", "one thing")]) == [
    "r: a circle: a+b uses c (c), c uses a+b (a)"]
for stranger in "d", "gone":
    assert faults(RING, [("r", f"a b c {stranger}", "one thing")]) == [
        f"r: {stranger} needs no excuse in check_circles.py any more"]
print("circles: what is planted is found")
