"""Compare the morning's ledger with what the nodes say.  Each law returns its violations."""
import collections
import csv
import glob
import gzip
import itertools
import json
import random
import threading
import time

from morning_faults import FAULTS, inflict
from morning_hospitals import MEMBERS, NAMES, NODES, OFFICES, at
from morning_work import ASKERS, Morning, now

NEWS_S, LAWS = 30, {}  # RELIABILITY.md allows news so long to travel.  With digests it allows five minutes more, which no run has needed.


def law(f):
    return LAWS.setdefault(f.__name__, f)


def describe(report):
    return f"{report.number} of {report.issuer} by {report.route}"


def age(answer, event):
    """For how long an event had been acknowledged when the question was asked."""
    return answer["began"] - event["acknowledged"] if event and event["acknowledged"] else -1


def overdue(morning, what, pairs):
    """Note the oldest news that an answer lacked, and return those that were too old."""
    late = []
    for answer, seconds in pairs:
        has_digests = "city" in (answer["code"], answer["report"].issuer)
        key = what, "digests" if has_digests else "copies"
        morning.longest[key] = max(morning.longest.get(key, 0), round(seconds, 1))
        if seconds > NEWS_S:
            late.append(f"{answer['door']} at {answer['code']}, {seconds:.0f} s after {describe(answer['report'])}")
    return late


def close_books(morning):
    """After the faults: let the sources catch up, and ask for every report once more."""
    net, morning.longest = morning.net, {}
    morning.ends, morning.waited = now() + 600, now()

    def current(report):
        return [value for value in [report.versions[-1]["value"]] if value and not report.opt_out]

    morning.wrong = [(code, report) for report in morning.reports for code in ASKERS[report.issuer]]
    while (morning.wrong and now() < morning.waited + morning.patience_s):
        time.sleep(2)
        morning.wrong = [(code, report) for code, report in morning.wrong
                         if not (last := morning.look_up(code, report, history=True)) or last["shown"] != current(report) or any(row["doubtful"] for row in last["rows"])]
    morning.waited = now() - morning.waited
    try:
        net.spread(morning.patience_s)
        morning.unsettled = []
    except AssertionError as e:
        morning.unsettled = [str(e)]


@law
def none_lost_or_doubled(morning):
    """At the end, each hospital sees each report once, in its last version, unless it is withdrawn or opted out."""
    last = {(answer["code"], answer["report"]): answer for answer in morning.answers}
    return [f"{code} sees {last[code, report]['shown']} of {describe(report)}, sent as {[one['value'] for one in report.versions]}" for code, report in morning.wrong]


@law
def never_nothing_found(morning):
    """No complete search missed a report that had long been acknowledged."""
    def stands(answer):
        report = answer["report"]
        ends = [one for one in report.versions if not one["value"]] + [report.opt_out]
        return not any(one and one["sent"] < answer["ended"] for one in ends)

    return overdue(morning, "nothing found", [(one, age(one, one["report"].versions[0])) for one in morning.answers if one["nothing"] and stands(one)])


@law
def never_a_replaced_value(morning):
    """No look-up preselected, and `orders` dropped no test for, a value that had long been replaced."""
    def successor(answer):
        values = [one["value"] for one in answer["report"].versions]
        return (answer["report"].versions + [None])[values.index(answer["advised"][0]) + 1]
    return overdue(morning, "replaced value", [(one, age(one, successor(one))) for one in morning.answers if one["advised"]])


@law
def opt_outs_hold(morning):
    """No other hospital saw a value long after its patient had opted out."""
    return overdue(morning, "opted out", [(one, age(one, one["report"].opt_out)) for one in morning.answers if one["shown"]])


@law
def corrections_arrive(morning):
    """The cursor of `recall` brought each visit that accepted an old value the last one, or said that it is withdrawn or restricted."""
    def missing():
        for code in NAMES:
            morning.fetch_notices(code)
        told = {(use["code"], use.get("encounter")): use for use in morning.notices if use["outcome"] == "recognized"}
        for one in changed:
            use, last = told.get((one["code"], one["visit"]), {}), one["report"].versions[-1]["value"]
            is_right = use.get("new_value") == f"{last} mmol/L" if last else use.get("state") == "withdrawn"
            if not is_right and not (one["report"].opt_out and use):
                yield f"{one['code']} accepted {one['value']} of {describe(one['report'])} in {one['visit']}, now {last}; told: {use.get('state')} {use.get('new_value')}"
    changed = [one for one in morning.acceptances if one["value"] != one["report"].versions[-1]["value"]]
    morning.counts["acceptances later changed"] = len(changed)
    for _ in range(morning.patience_s // 3):
        if not list(missing()):
            return []
        time.sleep(3)
    return list(missing())


@law
def confirmations_count_once(morning):
    """No decision has its acceptance twice, the monthly form counts each visit once, and none that a page confirmed is missing."""
    wrong = []
    for code in NAMES:
        morning.net.run(code, "audit", "export", folder := f"{morning.net.work}/{code}.tables")

        def rows(table):
            return [row for path in glob.glob(f"{folder}/{table}/*/*/{code}-*.gz") for row in csv.DictReader(gzip.open(path, "rt"))]

        outcomes = collections.Counter(row["refers"] for row in rows("entries") if row["kind"] == "outcome")
        accepted = [row["encounter"] for row in rows("decisions") if row["outcome"] == "recognized"]
        visits, confirmed = set(accepted), len({one["visit"] for one in morning.acceptances if one["code"] == code})
        counted = sum(row["recognized"] for name in MEMBERS if code in MEMBERS[name]
                      for row in morning.net.run(code, "audit", "report", "--month", at(0, "%Y-%m"), "--network", name, codes=None) if row["institution"] == code)
        wrong += [f"{code}: the decision {key[:8]} has {count} outcomes" for key, count in outcomes.items() if count > 1]
        wrong += [f"{code}: {confirmed} confirmed, {len(visits)} logged, {counted} counted"] * (len(visits) < confirmed or counted != len(visits))
        morning.counts["accepted again after a lost page"] += len(accepted) - len(visits)
        morning.counts["logged though the reply was lost"] += len(visits) - confirmed
    return wrong


@law
def audit_accuses_nobody(morning):
    """Both commissions' audits find nothing, and every store and backup verifies."""
    net, wrong = morning.net, []
    commands = [(name, "audit", "verify") for name in NODES] + [(office, "audit", word, "exch") for office in OFFICES.values() for word in ("verify", "replay", "reconcile", "find")]
    commands += [(code, "verify", path) for code in NAMES for path in glob.glob(f"{net.work}/{code}.backup/{code}-*")]
    for name, *words in commands:
        said = net.run(name, *words, codes=None)
        # These physicians leave every look-up by API without an outcome.
        findings = [one for one in said[:-1] if one.get("kind") != "open"]
        if net.last.returncode and (findings or len(said) < 2):
            wrong += [f"{name} {words[1]}: {json.dumps(one, ensure_ascii=False)[:330]}" for one in findings or [net.last.stdout + net.last.stderr]]
    return wrong


@law
def recovers_alone(morning):
    """The nodes agree, no caller was refused, and `todo` names only unread corrections, and old readings of clocks."""
    def tasks():
        return [f"{name} {task['kind']}: {task['text'][:200]}" for name in NODES for task in morning.net.todo(name)
                if not task.get("advice") and task["kind"] not in ("used", "clocks")]

    ends = now() + morning.patience_s
    while tasks() and now() < ends:
        time.sleep(3)
    waiting = [f"{code}: {one}" for code in NAMES for one in morning.net.run(code, "quarantine", "list", codes=None)]
    return morning.unsettled + [text for _, text in morning.surprises] + waiting + tasks()


@law
def level_returns(morning):
    """Each server runs once, with at most 80 MiB more memory and 8 more descriptors."""
    wrong = []
    for code in NAMES:
        before, after = morning.levels[code], morning.net.level(code)
        morning.levels[code] = before, after
        wrong += [f"{code} {word}: {before[word]} became {after.get(word)}" for word in ("serve", "console", "mllp")
                  if word not in after or word + "'" in after or after[word][0] > before[word][0] + 8 or after[word][1] > before[word][1] + 80 * 1024]
        wrong += [f"{code} has {list(after)}"] * (len(after) > len(before) + 3)
    return wrong


def play(net, seed, seconds, names=list(FAULTS), at_once=1, longest_s=8, patience_s=30):
    """Return the morning, and the violations of each law."""
    morning, history = Morning(net, seed), []
    morning.levels, morning.patience_s, morning.history = {code: net.level(code) for code in NAMES}, patience_s, history
    morning.begin()
    for _ in FAULTS["clock_jumps"](net, "county", random.Random(seed)):  # A short morning has its only jump here, away from any start.
        time.sleep(3)
    history.append(dict(name="clock_jumps", code="county", began=now() - 3, ended=now()))
    time.sleep(2)
    harms = [threading.Thread(target=inflict, args=(morning, random.Random(f"{seed}-{n}"), names, seconds, longest_s, history)) for n in range(at_once)]
    [harm.start() for harm in harms]
    [harm.join() for harm in harms]
    morning.finish(patience_s + 40)
    for code, source in itertools.product(NAMES, ("folder", "database") * (patience_s < 60)):  # A poll may be a minute away.
        net.run(code, "source", "run", source, codes=None)
    close_books(morning)
    return morning, {name: judge(morning) for name, judge in LAWS.items()}
