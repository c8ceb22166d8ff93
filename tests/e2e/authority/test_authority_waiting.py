# Tier: full
# Goal: keys can be revoked while a member list waits for its day, and stay revoked after that day, also at a node of the last release.
# Method: it works in a county that exchanges by USB drive.
import datetime
import pathlib

from case_steps import A, KEY, carry, env, home, must, program, publish, run, sees, size, text, today, todo, up, work
from messages import card


def test_a_waiting_document(fresh_steps, old):
    program.update(h2=old)
    up(3, usb=True, using=old, HR_REPLICATION="full")
    publish("h1", "R1", 1, "4.10")
    carry()
    carry()
    must("h1", "lookup", "--patient", "RI:" + card(1), "--item", "LAB.K", "--evidence", work + "/k.hre")
    source, later = pathlib.Path(home("authority"), "members.yaml"), work + "/later.charter"
    source.write_text(f"valid_from: {today(10)}\n" + source.read_text())
    must("authority", "charter", "build", "members", source, "--version", "2", "--new-epoch", "-o", later)
    must("authority", "charter", "sign", later, *KEY)
    for h in "authority", "h2":
        must(h, "charter", "adopt", later)
    source.write_text(source.read_text().split("\n", 1)[1])
    assert "cancels version 2" in text("authority", "charter", "build", "members", source, "--version", "3", "-o", work + "/now.charter"), run.said
    assert "--revoked TIME" in text("authority", "network", "edit", "h3", "--level", "tertiary", *KEY, codes=(1,))

    env["HR_AHEAD_S"] = str(int(env.get("HR_AHEAD_S", "0")) + 120)
    since = datetime.datetime.now().astimezone() + datetime.timedelta(seconds=int(env["HR_AHEAD_S"]) - 60)
    draft = text("authority", "network", "edit", "h3", "--revoked", since.isoformat(timespec="seconds"), *KEY, codes=(0,))
    assert "cancels version 2" in draft and "Version 3 is published" in draft, draft
    must("authority", "charter", "export", work + "/charter")
    must("h1", "charter", "adopt", work + "/charter")
    answer = text("h1", "lookup", "--patient", "RI:" + card(1), "--item", "LAB.K")
    assert "cosigned by 3 of 3" in answer, answer
    verified = text("h1", "verify", work + "/k.hre", "--witnesses", "4", codes=(1,))
    assert verified.count("cosigned by 3 of 3") == 2, verified
    carry()
    applied = text("h1", "bundle", "apply", A + "/stick")
    assert applied.count("the keys of h3 are revoked") == 1, applied
    assert "the keys of h3 are revoked" in text("h3", "bundle", "exchange", A + "/stick", codes=(1,))
    assert "revoked since" in text("h3", "keys")
    known = size("h3")

    env["HR_AHEAD_S"] = str(11 * 86400)
    for h in "authority", "h1", "h2":
        run(h, "recall", "list")  # Any such command adopts what is due.
        rows = must(h, "charter", "show", "members")[0]["rows"]
        assert [row["institution"] for row in rows if any(k["revoked"] for k in row.get("keys", []))] == ["h3"], h
    assert "cancelled before its first day" in todo("authority"), run.said
    copy, = pathlib.Path(home("authority")).glob("cancelled-members-*")
    assert copy.name in run.said and copy.read_bytes() == pathlib.Path(later).read_bytes(), run.said
    text("authority", "charter", "diff", "members:1", copy, codes=(0, 1))
    copy.unlink()
    assert "cancelled" not in todo("authority"), run.said
    publish("h1", "R2", 2, "4.20")
    sees("h2", 2, "4.20")
    assert size("h3") == known < size("h1"), "the revoked keys still open new entries"
