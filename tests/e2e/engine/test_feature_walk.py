# Tier: full
# Goal: after any sequence of features, another hospital sees exactly what stands, and is told of what changed.
# Method: a random walk over real nodes, with 20 seeds; even ones replicate in full.
import concurrent.futures
import sys

import pytest

from harness import HUREN
from nodes import run_command


def walk(seed):
    return run_command([sys.executable, "tests/cases/combinations/walk.py", HUREN, ".", seed, "--replication", "index" if seed % 2 else "full"])


@pytest.fixture(scope="module")
def walks(request):
    """The chosen walks mostly wait, so five run at a time."""
    seeds = [story.callspec.params["seed"] for story in request.session.items]
    with concurrent.futures.ThreadPoolExecutor(5) as pool:
        return dict(zip(seeds, pool.map(walk, seeds)))


@pytest.mark.parametrize("seed", range(1, 21), ids="seed{:02}".format)
def test_walk(walks, seed):
    assert walks[seed].returncode == 0, walks[seed].stdout + walks[seed].stderr
