"""A move says whom it opts out, and its task lasts, also through a restore, until somebody confirms or lifts it."""
from case_steps import erase, must, publish, restore, text, todo, typed, up, work
from messages import card
from network import RI


def carried():
    return sorted(line["patient"] for line in must("h1", "optout", "carried"))


def scenario():
    up()
    for number in "61", "62", "63":
        publish("h1", "R" + number, 1, "4." + number, number=number)
    must("h1", "optout", "out", "--patient", RI(1))
    must("h1", "backup", work + "/backup", "--unencrypted")
    assert "nothing was moved" in typed("n\n", "h1", "move", "61", "--to", RI(2)) and not carried()
    assert "opts out " + RI(2) in text("h1", "move", "61", "--to", RI(2), codes=(0,))
    for number, patient, moved in ("62", 3, 1), ("63", 4, 1), ("64", 5, 0):
        answer = must("h1", "move", number, "--to", RI(patient))[0]
        assert (answer["moved"], answer["opted_out"]) == (moved, bool(moved)), answer
    assert must("h1", "optout", "out", "--patient", RI(3))[0]["opted_out"]
    assert carried() == sorted([RI(2), RI(4)])
    restore("h1", work + "/backup")
    assert "optout carried" in todo("h1") and card(2) not in todo("h1")
    assert carried() == sorted([RI(2), RI(4)])
    must("h1", "optout", "in", "--patient", RI(2))
    erase("h1", 4)
    assert not carried() and "optout carried" not in todo("h1")
