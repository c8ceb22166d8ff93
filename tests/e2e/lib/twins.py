"""Tests of laws.  A story is told for two patients, plainly and with disturbances, and the law compares what their physicians see.

A law predicts no answer, so its stories may be wild.  It is a module or an object with these functions:

    draw(dice)                       returns a random story, which is a dict.
    plain(story)                     returns the story without its disturbances.
    smaller(story)                   returns simpler stories, which help to explain a failure.
    play(net, stories)               tells each story for a new patient, and returns what was seen of each.
    broken(story, plain_seen, seen)  says how the law is broken, or returns something false.

HR_SEED and HR_ROUNDS choose the stories, and HR_SHRINK=1 reduces each one that fails."""
import datetime
import math
import os
import random
import urllib.error
import urllib.request

from network import BEGUN


def moment(hours_ago):
    """Ages count from yesterday evening, so that a story's days do not depend on the hour of the run."""
    return BEGUN.replace(hour=20, minute=20, second=0) - datetime.timedelta(hours=24 + hours_ago)


def post(net, hospital, path, body):
    """Send a text as the hospital's information system, and return the answer's text."""
    url, token = net.system(hospital)
    request = urllib.request.Request(url + path, body.encode(), {"Authorization": "Bearer " + token, "Accept-Language": "zh-CN"})
    try:
        return net.browser.open(request, timeout=60).read().decode()
    except urllib.error.HTTPError as refusal:
        assert refusal.code == 422, refusal  # FHIR refuses a stale version in this way.
        return ""


def without(mapping, *keys):
    return {key: value for key, value in mapping.items() if key not in keys}


def seeded(law, count, label="story"):
    """Draw `count` stories, and return them by name.  Each depends only on its name, which includes the seed."""
    names = [f"{label} {number} of seed {os.environ['HR_SEED']}" for number in range(int(os.environ.get("HR_ROUNDS", count)))]
    return {name: law.draw(random.Random(name)) for name in names}


def sampled(law, count, label="story"):
    """Draw a third of `count` stories, or all of them with HR_ALL_ROUNDS, as the full tier runs a scenario that calls this.

    The law's fixed stories must fail by themselves when its rule is undone."""
    return seeded(law, count if "HR_ALL_ROUNDS" in os.environ else math.ceil(count / 3), label)


def judge(net, law, stories):
    """Return what each story breaks.  Equal plain stories are told only once."""
    plain = {repr(story): story for story in map(law.plain, stories)}
    seen = law.play(net, [*plain.values(), *stories])
    plain_seen = dict(zip(plain, seen))
    return [law.broken(story, plain_seen[repr(law.plain(story))], one) for story, one in zip(stories, seen[len(plain):], strict=True)]


def shrink(net, law, failed):
    """Replace each failure by a smaller story that fails too, for as long as there is one."""
    names = list(failed)
    while trials := [(name, story) for name in names for story in law.smaller(failed[name][0])]:
        verdicts = judge(net, law, [story for _, story in trials])
        better = {name: (story, why) for (name, story), why in reversed(list(zip(trials, verdicts))) if why}
        failed |= better
        names = list(better)


def failures(net, law, stories):
    """Tell all the named stories at once, which is much cheaper than one by one.  Map each that breaks the law to an explanation."""
    assert stories
    verdicts = judge(net, law, list(stories.values()))
    failed = {name: (story, why) for (name, story), why in zip(stories.items(), verdicts) if why}
    if os.environ.get("HR_SHRINK"):
        shrink(net, law, failed)
    return {name: f"{why}\n    {story}" for name, (story, why) in failed.items()}


def assert_holds(net, law, stories):
    explanations = [f"{name}: {why}" for name, why in failures(net, law, stories).items()]
    assert not explanations, f"{len(explanations)} of {len(stories)} stories break the law:\n" + "\n".join(explanations)
