"""The law "a second network never makes the advice less safe" for stories with trouble, in the form of twins.py.

A story names its `trouble`, which is a function here, and its `network`.  The plain story has the trouble in the asker's first
network.  A function returns what the physician and her HIS saw, which must be the same in both, and be what the story `expects`.
h2 asks.  h1 is only in the first network, h4 only in the second, and h3 in both."""
import pathlib
import time

import last_word
from advice_readers import Asker
from founded import Founded
from network import BEGUN, Order, ago
from nodes import until
from same_advice import TESTS
from second_network import FIRST, SECOND, found_network, sign
from twins import without

ASSESSED = [f"LAB.{test}" for test in "K NA CL CA UREA CREA UA GLU ALT".split()]
NAMES = {test.name: "LAB." + code for code, test in TESTS.items()}
REPEAT = dict(choice0="repeat", code0=last_word.REASON["code"], informed="patient")
LAST_HALF, THIS_HALF = (f"{half // 2}H{half % 2 + 1}" for half in (2 * BEGUN.year + (BEGUN.month > 6) - back for back in (1, 0)))
SIGNERS = {FIRST: "authority", SECOND: SECOND + "office"}
# The second network's list spells the name of h3 otherwise.
OTHER_SPELLING = "市第三医院"


def found(folder, old):
    """Both authorities run the release `old`."""
    net = Founded(folder, **dict.fromkeys(SIGNERS.values(), old))
    for hospital in "h1", "h2", "h3":
        net.invite(hospital, "420581")
    net.admit("h1", "h2", "h3")
    net.assess(["h1", "h2", "h3"], ASSESSED)
    found_network(net, SECOND, ["h2", "h3", "h4"], ASSESSED, names={"h3": OTHER_SPELLING})
    for hospital, network in ("h1", FIRST), ("h3", FIRST), ("h3", SECOND), ("h4", SECOND):
        publish(net, hospital, network, net.patient(), K=4.2)
    await_completeness(net)
    return net


def log_size(net, name, network, log):
    return sum(row["size"] for row in net.networks(name)[network]["logs"] if f"/{log}" in row["origin"])


def publish(net, issuer, network, patient, days=0.5, status="final", **values):
    rows = [patient.row(TESTS[test].name, str(value), days, status=status, 互认项目代码="LAB." + test, 单位=TESTS[test].unit, 参考区间=TESTS[test].reference)
            for test, value in values.items()]
    net.publish(issuer, rows, "--network", network, settle=False)
    size = log_size(net, issuer, network, issuer + "/pub")
    until("the report arrives", lambda: log_size(net, "h2", network, issuer + "/pub") == size)


def launch(net, patient):
    return net.ask("h2", "launch", patient, ["钾"], peek=True)


def await_completeness(net):
    stranger = net.patient()
    until("every hospital is heard", lambda: launch(net, stranger)["complete"])


def blind_spot(net, issuer):
    """What is said of a patient without any report, and whether that took a look-up in the second network."""
    patient, before = net.patient(), log_size(net, "h2", SECOND, "h2/exch")
    answer, page = net.ask("h2", "lookup", patient, ["钾"]), net.order("h2", patient, ["钾"])
    page.sign()
    return dict(complete=page.launched["complete"], state=answer["items"][0]["state"], unseen=[one["institution"] == issuer for one in answer["unseen"]],
                is_named=issuer + "院" in page.text and issuer + "院" in str(answer["caveats"]), is_logged_there=log_size(net, "h2", SECOND, "h2/exch") > before)


BLIND = dict(complete=False, state="not_asked", unseen=[True], is_named=True, is_logged_there=False)


def outage(net, network):
    """A hospital with a critical value is silent while she accepts an older one, and returns before the signature."""
    issuer, patient = "h1" if network == FIRST else "h4", net.patient()
    publish(net, "h3", FIRST, patient, 1.2, K=4.2)
    publish(net, issuer, network, patient, 0.1, K=6.8)
    net.stop(issuer)
    asker = Asker(net, "h2", patient, "outpatient")
    warned = {name for name, advice in asker.everywhere(["LAB.K"], NAMES, "--network", FIRST).items() if issuer + "院" in advice.text}
    page = net.order("h2", patient, ["钾"]).accept()
    stranger = net.patient()
    until("a probe fails", lambda: net.ask("h2", "lookup", stranger, ["钾"], network=network)["unseen"])
    seen = dict(names_it=len(warned), stranger=blind_spot(net, issuer))

    net.start(issuer)
    await_completeness(net)
    signed = page.sign()
    return seen | dict(interrupts=signed.get("interrupt"), action=signed["lines"][0]["action"])


def pause(net, network):
    """That hospital misses only the launch, and is back before the page opens."""
    issuer, patient = "h1" if network == FIRST else "h4", net.patient()
    publish(net, "h3", FIRST, patient, 1.2, K=4.2)
    publish(net, issuer, network, patient, 0.1, K=6.8)
    net.stop(issuer)
    link = launch(net, patient)
    time.sleep(1)  # A node notes in whole seconds when it has heard another.
    net.start(issuer)
    stranger = net.patient()
    until("it answers again", lambda: "6.8" in str(net.ask("h2", "lookup", patient, ["钾"], network=network)["results"]) and launch(net, stranger)["complete"])
    return dict(is_shown="6.8" in Order(net, "h2", link).text)


def gap(net, network):
    """A hospital says that it cannot read its source."""
    issuer = "h1" if network == FIRST else "h4"
    codemap = pathlib.Path(net.home(issuer), "codemap.csv")
    codemap.write_text("local_code,item\nK,LAB.NOTHING\n")
    until("the operator is told", lambda: str(codemap) in str(net.todo(issuer)))
    net.advance(11 * 60)
    stranger = net.patient()
    until("the gap is announced", lambda: [bool(one.get("incomplete_since")) for one in net.ask("h2", "lookup", stranger, ["钾"], network=network)["unseen"]] == [True])
    seen = blind_spot(net, issuer)
    codemap.unlink()
    await_completeness(net)
    return seen


def versions(net, name, network):
    return [net.networks(name)[network]["charter"][kind]["version"] for kind in ("members", "quality")]


def official(net, network, *words):
    if network == FIRST:
        net.official(*words)
    else:
        sign(net, network, *words)
    until("the document arrives", lambda: versions(net, "h2", network) == versions(net, SIGNERS[network], network))


def assess(net, network, issuer, item, organiser, date, passed):
    official(net, network, "quality", net.file("rounds.csv", f"institution,item,organiser,date,passed\n{issuer},{item},{organiser},{date},{passed}\n"))


def offers(net, patient, test):
    """The interfaces that preselect the test, and whether "Accept N rows" takes it."""
    advice = Asker(net, "h2", patient, "outpatient").everywhere(["LAB." + test], NAMES, "--network", FIRST)
    page = net.order("h2", patient, [TESTS[test].name, "促甲状腺激素"])
    return dict(preselected=sum(bool(one.lines or one.tests) for one in advice.values()), in_bulk=bool(last_word.press(page, "unwarned").preselected()))


OFFERED, WITHHELD = dict(preselected=8, in_bulk=True), dict(preselected=0, in_bulk=False)


def failure(net, network, test, organiser, failed, passed=None, passed_by=None):
    """The issuer fails in one network, and may pass later in the first.  Its result is only in the first."""
    issuer, patient = "h1" if network == FIRST else "h3", net.patient()
    item = "" if organiser in ("half_year", "inspection") else "LAB." + test
    publish(net, issuer, FIRST, patient, 0, **{test: TESTS[test].values[0]})
    assess(net, network, issuer, item, organiser, failed, "no")
    seen = dict(failed=offers(net, patient, test))
    if passed:
        assess(net, FIRST, issuer, item, passed_by or organiser, passed, "yes")
        seen["passed"] = offers(net, patient, test)
    return seen


def suspension(net, network):
    issuer, patient = "h1" if network == FIRST else "h3", net.patient()
    publish(net, issuer, FIRST, patient, K=4.2)
    official(net, network, "edit", issuer, "--standing", "suspended", "--reason", "虚构")
    seen = dict(failed=offers(net, patient, "K"))
    official(net, network, "edit", issuer, "--standing", "listed")
    return seen | dict(passed=offers(net, patient, "K"))


def with_paper(net, patient, hospital, **visit):
    page = net.order("h2", patient, ["钾"], encounter_id=f"P{patient.serial}", **visit)
    return last_word.press(page, "paper", hospital=hospital, day=ago(0.5)[:10], report=patient.report(0.5)["报告单号"], printed0="4.2")


def recall(net, network, hospital, days=0.5):
    """h3 withdraws a report of that age, after one paper was accepted and before another is entered."""
    filed, later = net.patient(), net.patient()
    page = with_paper(net, filed, hospital, encounter="inpatient").accept()
    for patient in filed, later:
        publish(net, "h3", network, patient, days, K=4.2)
    for patient in filed, later:
        publish(net, "h3", network, patient, days, "withdrawn", K=4.2)
    remarks = " ".join(row[-1] for row in last_word.case_file(page)["钾"])
    paper = dict(hospital=hospital, day=ago(0.5)[:10], number="R1")
    verdicts = [row["decisions"] for row in net.ask("h2", "lookup", later, ["钾"], paper=paper)["results"] if row.get("paper")]
    return dict(is_marked="撤回" in remarks, is_blocked=[not with_paper(net, later, hospital).accepts, verdicts == [[]]])


def figures_of(net, person):
    until("the log is signed", lambda: all(row["head"] == row["size"] for row in net.networks("h2")[FIRST]["logs"] if row["own"]))
    net.run("h2", "figures", "--update", "--network", FIRST, codes=(0, 1))
    figures, = (row for row in net.run("h2", "figures", "--by", "person", "--network", FIRST) if row.get("person") == person)
    return figures


def change_of_mind(net, network, minutes):
    """She accepts a value, and later repeats its test on another page."""
    patient = net.patient()
    visit = dict(person=f"D{patient.serial}", encounter_id=f"V{patient.serial}")
    publish(net, "h1", FIRST, patient, K=4.1)
    publish(net, "h3", network, patient, 1.2, K=4.3)
    first = net.order("h2", patient, ["钾"], **visit).accept()
    assert first.sign()["lines"][0]["action"] == "drop"
    for _ in range(minutes // 25):
        net.advance(25 * 60)
        first.load(first.url)

    second = net.order("h2", patient, ["钾"], **visit)
    last = (second if network == FIRST else second.switch(network)).confirm(**REPEAT).sign()
    earlier = first.sign()
    figures = figures_of(net, visit["person"])
    return dict(actions=[said["lines"][0]["action"] for said in (earlier, last)], is_settled=last["settled"], is_quoted="4.1" in earlier["record"],
                figures=[figures[name] for name in ("prompts", "recognized", "justified")], is_filed="钾" in last_word.case_file(first))


def story(trouble, expects, **details):
    return dict(trouble=trouble, expects=expects, network=SECOND, **details)


ENDS_WITH_A_PASS, LASTS = dict(failed=WITHHELD, passed=OFFERED), dict(failed=WITHHELD, passed=WITHHELD)
YESTERDAYS = dict(failed=ago(1)[:10], passed=ago(0)[:10])
# Hubei holds a year's last round against the whole next year.
OF_WIDE_ROUND = ENDS_WITH_A_PASS if ago(1)[:4] == ago(0)[:4] else LASTS
BLOCKED, STANDS = dict(is_marked=True, is_blocked=[True, True]), dict(is_marked=False, is_blocked=[False, False])
REPEATED = dict(actions=["keep", "keep"], is_settled=True, is_quoted=False, figures=[1, 0, 1])
# A failed inspection lasts, and the last stories move the clock.
TROUBLED = {
    "an outage": story(outage, dict(names_it=8, stranger=BLIND, interrupts=True, action="keep")),
    "a pause": story(pause, dict(is_shown=True)),
    "a provincial round": story(failure, OF_WIDE_ROUND, test="GLU", organiser="provincial", **YESTERDAYS),
    "one before a county's pass": story(failure, LASTS, test="CL", organiser="provincial", passed_by="county", **YESTERDAYS),
    "last year's last one": story(failure, LASTS, test="CA", organiser="provincial", failed=f"{BEGUN.year - 1}-12-31", passed=ago(0)[:10]),
    "a city's round": story(failure, ENDS_WITH_A_PASS, test="ALT", organiser="city", **YESTERDAYS),
    "an evaluation": story(failure, ENDS_WITH_A_PASS, test="NA", organiser="half_year", failed=LAST_HALF, passed=THIS_HALF),
    "a suspension": story(suspension, ENDS_WITH_A_PASS),
    "an inspection": story(failure, dict(failed=WITHHELD), test="K", organiser="inspection", failed=BEGUN.year),
    "a recall": story(recall, BLOCKED, hospital="h3院"),
    "one under the other spelling": story(recall, BLOCKED, hospital=OTHER_SPELLING),
    "another hospital's recall": story(recall, STANDS, hospital="h1院"),
    "a recall of another day": story(recall, STANDS, hospital="h3院", days=3),
    "a change of mind": story(change_of_mind, REPEATED | dict(is_filed=False), minutes=0),
    "a gap": story(gap, BLIND),
    "a further order": story(change_of_mind, REPEATED | dict(is_filed=True), minutes=75),
}


def plain(story):
    return story | {"network": FIRST}


def smaller(_):
    return []


def play(net, stories):
    return [story["trouble"](net, **without(story, "trouble", "expects")) for story in stories]


def broken(story, plain_seen, seen):
    if not seen == plain_seen == story["expects"]:
        return f"the first network's trouble gives {plain_seen}, and the second's {seen}"
