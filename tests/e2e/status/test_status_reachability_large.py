# Tier: full
# Goal: the commission gets a task if one of 29 nodes only dials out, although it has sessions with many hospitals.
# Method: as in test_status_reachability.py.
from founded import Founded
from reachability import large_network


def test_a_large_network(work):
    large_network(Founded(work))
