# Tier: change
# Goal: by USB drive, the look-up rate and the repeats after acceptance equal a model, also for a hosted clinic; the overview marks who evades;
# an auditor of the last release accepts the totals.
# Method: it sends seeded patients through three nodes and a clinic, over the turn of a year.
from lookup_rate import play


def test_figures_by_drive(clock, old):
    play("drive", old)
