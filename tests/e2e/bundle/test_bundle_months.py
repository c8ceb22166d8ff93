# Tier: full
# Goal: a wrong clock or a restore casts doubt only on what it can concern, and a host's form agrees.
# Method: each story has its own county.
"""A wrong clock or a restore casts doubt only on what it can concern."""
import pytest

from drive_county import when
from drive_steps import TWO, correct, found_with_result, notices, order, recognize, restore, tasks


def month(day):
    return f"{when(day):%Y-%m}"


def wrong_clock_concerns_its_own_months(c):
    """One look-up of day 2 is dated on day 72, two months later."""
    found_with_result(c, "county")
    for hour, error_days in (9, 70), (14, 0), (15, 0), (16, 0):
        c.error_s["t1"] = error_days * 86400
        c.at(2, hour)
        order(c, "t1", 1)
    c.courier(100)

    for day, is_concerned in (-10, False), (2, True), (40, False), (72, True), (100, False):
        c.text("office", "audit", "report", "--month", month(day), codes=(2 if is_concerned else 0,))
        c.text("office", "figures", "--month", month(day), codes=(1 if is_concerned else 0,))
    assert "time" in [row.get("finding") for row in c.json("office", "audit", "verify", "exch")], c.said

    c.start("office")
    for day, is_concerned in (2, True), (40, False):
        page = c.page("office", "commission", f"/commission/month/{month(day)}")
        assert ("可能计入了别的月份" in page) == is_concerned, f"the page of {month(day)}: {c.status}"


def restore_is_blamed_only_for_earlier_reports(c):
    found_with_result(c, "county")
    c.must("t1", "backup", "backup", "--unencrypted")
    restore(c, "t1", days=(2, 3, 4))
    c.at(5, 9)
    c.publish("county", "R2", 2)
    c.courier(6)
    for patient in 1, 2:
        recognize(c, "t1", patient)

    for day, value in (7, 4.8), (8, 4.9):
        c.publish("county", "R2", 2, examined=when(5, 8), status="corrected", K=value)
        c.courier(day)
    heard = notices(c, "t1", "heard")
    assert heard and not any("decisions_lost_until" in row for row in heard), heard
    assert "lost" not in [task["about"] for task in tasks(c, "t1", "used")], c.said

    correct(c, "county", 4.9)
    c.courier(9)
    assert any("decisions_lost_until" in row for row in notices(c, "t1", "heard")), "a use may be lost unnoticed"


def form_of_a_host_agrees(c):
    found_with_result(c, "t1", (*TWO, "clinic"))
    for h in "county", "clinic":
        recognize(c, h, 1)
    c.courier(2)
    c.text("county", "audit", "report", "--month", month(0), "--xlsx", "form.xlsx", codes=(0,))
    c.text("office", "audit", "report", "--month", month(0), "--check", "form.xlsx", codes=(0,))


STORIES = [wrong_clock_concerns_its_own_months, restore_is_blamed_only_for_earlier_reports, form_of_a_host_agrees]


@pytest.mark.parametrize("story", STORIES)
def test_story(county, story):
    story(county)
