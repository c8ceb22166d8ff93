# Tier: change
# Goal: a month's documents have that month's members, names and levels, and no page opens on a month before the founding.
# Method: it reads the offices' pages on the first day, and after members have joined, changed and left in the next month.
import datetime

import pytest

from founded import Founded, words
from harness import WORK
from network import BEGUN


@pytest.fixture(scope="module")
def net():
    return Founded(WORK)


def month(offset):
    return f"{BEGUN.replace(day=15) + datetime.timedelta(days=30 * offset):%Y-%m}"


def test_no_form_is_due_before_a_member_joined(net):
    net.invite("h1", "420202")
    net.admit("h1")
    net.publish("h1", [net.patient().row("钾", "4.1", 单位="mmol/L")])
    for page in net.office("authority", ""), net.office("h1", "", "affairs"):
        assert f"{BEGUN:%B %Y}" in page and "was due" not in page and "/reminder" not in page and "‹" not in page, words(page)
    for page in net.office("authority", "/form/" + month(-1)), net.office("h1", "/form/" + month(-1), "affairs"):
        assert "none is due" in page and "was due" not in page, words(page)

    net.official("edit", "gone", "--new", "--name", "旧卫生院", "--host", "h1")
    net.ask("h1", "lookup", net.patient(), ["钾"])
    net.settle()
    net.stop("authority", "h1")
    net.advance((51 - BEGUN.day) * 86400)  # This is about the 20th of the next month.
    net.start("authority", "h1")
    net.invite("h2", "420202")
    net.admit("h2")
    net.official("edit", "clinic", "--new", "--name", "某卫生院", "--host", "h1")
    net.official("edit", "h1", "--name", "新名医院", "--level", "secondary")
    net.official("remove", "gone")
    net.settle()
    page = words(net.office("authority", "/form"))
    assert "0 received, 2 awaited" in page and "was due" in page and "h2院" not in page, page
    reminder = words(net.office("authority", "/reminder/" + month(0)))
    assert "h1院" in reminder and "旧卫生院" in reminder and "h2院" not in reminder and "某卫生院" not in reminder, reminder
    assert "0 received, 4 awaited" in net.office("authority", "/form/" + month(1))
    assert "0 received, 3 awaited" in net.office("authority", "/form/" + month(2))
    then, now = (words(net.office("authority", f"/by/{month(offset)}/hospital")) for offset in (0, 1))
    assert "h1院 Level 3" in then and "h2院" not in then and "新名医院 Level 2" in now and "h2院" in now, (then, now)
    for offset, members in (0, "gone h1"), (1, "clinic gone h1 h2"), (2, "clinic h1 h2"):
        rows = net.run("authority", "audit", "report", "--month", month(offset), codes=(0, 1))
        assert [row["institution"] for row in rows] == [*members.split(), "all"]
    assert "was due" in net.office("h1", "", "affairs") and "was due" not in net.office("h2", "", "affairs")
