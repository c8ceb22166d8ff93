# Tier: change
# Goal: after an update the worker gives published results the items that they lacked, and any other difference waits in a task.
# Method: the last release maps one code for the first time and changes another, and applies neither.
from case_steps import homes, look, must, program, publish, signs, soon, spread, start, stop, text, todo, up
from harness import HUREN


def item_of(patient):
    spread()
    look("h2", patient, "--all")
    return [result.get("item") or "" for result in look.answer["results"] if result.get("value")]


def test_an_update_only_adds_items(fresh_steps, old):
    up(using=old)
    program.update(dict.fromkeys(homes, old))
    must("h1", "map", "A", "LAB.K")
    publish("h1", "A1", 1, "4.10", code="A^XM^L")
    publish("h1", "B1", 2, "4.10", code="B^XMB^L")
    must("h1", "map", "A", "LAB.UREA")
    must("h1", "map", "B", "LAB.K")

    stop("h1")
    program["h1"] = HUREN
    start("h1")
    signs("h1")
    soon(lambda: "only added missing items" in todo("h1"), "no task names the other difference")
    assert (item_of(1), item_of(2)) == (["LAB.K"], ["LAB.K"])

    text("h1", "import", "--retry")
    assert item_of(1) == ["LAB.UREA"] and "only added" not in todo("h1")
