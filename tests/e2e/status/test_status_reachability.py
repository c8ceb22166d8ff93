# Tier: change
# Goal: the commission gets a task if hospitals cannot reach each other, but none for forwarded ports, a restart or a node that is off.
# Method: it closes and forwards ports on loopback, and moves the clocks.
from founded import Founded
from reachability import small_network


def test_a_small_network(work):
    small_network(Founded(work))
