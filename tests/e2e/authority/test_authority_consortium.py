# Tier: change
# Goal: by governing.md, a Shanxi consortium's townships and its hospital bind each other until a local round fails, and auditors
# of two releases accuse nobody.
# Method: one case of consortium.py.
from consortium import shanxi


def test_shanxi(county):
    shanxi(county)
