"""Run seeded worlds of real daemons and commands, and judge what their physicians see (node/docs/DEVELOPING.md)."""
import argparse
import collections
import concurrent.futures
import functools
import os
import sys
import tempfile
import traceback

import care
import faults
import liar
import operations
import paperwork
import review
from county import County, temporary_county, write
from oracle import Wrong

STEPS = 40
ROUTINE = care.ROUTINE | faults.ROUTINE | operations.ROUTINE
OCCASIONAL = care.OCCASIONAL | faults.OCCASIONAL | operations.OCCASIONAL


def live(county, taken):
    """Each world has half of the occasional steps, so that these meet each other more often."""
    weights = ROUTINE | {step: 1.5 * weight for step, weight in OCCASIONAL.items() if county.dice.random() < 0.5}
    county.found()
    steps = [care.publish, care.publish, County.settle, care.decide, *county.dice.choices(list(weights), list(weights.values()), k=STEPS), review.review]
    for step in steps + county.dice.sample(paperwork.STEPS, 3) + [liar.lie] * (county.dice.random() < 0.5):
        county.note(f"== {step.__name__}")
        taken[step.__name__] += step(county) is not False
        county.wait(county.dice.choice((0.01, 0.12, 0.5, 2)))


def run_world(program, seed):
    """Return what went wrong (or None), the trace, and how often each step was taken."""
    failure, taken = None, collections.Counter()
    with temporary_county(program, seed) as county:
        try:
            live(county, taken)
        except Wrong as wrong:
            failure = str(wrong)
        except (LookupError, TypeError, ValueError):
            failure = "the output has an unexpected form: " + traceback.format_exc()
    return failure, "\n".join(county.trace) + "\n", taken


def run_seed(options, seed):
    failure, trace, taken = run_world(options.program, seed)
    path = os.path.join(options.traces, f"huren-world-{seed}.txt")
    if options.twice and (again := run_world(options.program, seed)[1]) != trace:
        failure = "a second run gave another trace: " + write(path + ".again", again)
    if failure or options.trace:
        print(f"seed {seed}: {failure or 'all is well'}\n  trace: {write(path, trace)}", file=sys.stderr, flush=True)
    return seed, failure, taken


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("program", type=os.path.abspath, help="build/sim_machines")
    parser.add_argument("--seed", type=int, default=1, help="the first seed")
    parser.add_argument("--count", type=int, default=1)
    parser.add_argument("--jobs", type=int, default=1)
    parser.add_argument("--until-bad", action="store_true", help="stop at the first seed that fails")
    parser.add_argument("--twice", action="store_true", help="require the same trace from a second run")
    parser.add_argument("--trace", action="store_true", help="also keep the traces of seeds that hold")
    options = parser.parse_args()
    options.traces = os.path.abspath(os.environ.get("SIM_TRACE_DIR", tempfile.gettempdir()))
    done, bad, steps = 0, 0, collections.Counter()
    with concurrent.futures.ProcessPoolExecutor(options.jobs) as pool:
        for seed, failure, taken in pool.map(functools.partial(run_seed, options), range(options.seed, options.seed + options.count)):
            done += 1
            steps.update(taken)
            if failure:
                bad += 1
                print(f"bad seed: {seed}", flush=True)
            if failure and options.until_bad:
                pool.shutdown(cancel_futures=True)
                break
            if done % 50 == 0:
                print(f"worlds: {done} of {options.count}", flush=True)
    print("steps:", ", ".join(f"{step.__name__} {steps[step.__name__]}" for step in [*ROUTINE, *OCCASIONAL, *paperwork.STEPS, liar.lie]))
    print(f"worlds: {done} seeds from {options.seed}, {bad} bad")
    return bad > 0


if __name__ == "__main__":
    sys.exit(main())
