"""Seeded visits in which pages end, the issuer falls silent and results change.  The model knows nothing of pages.

A visit is a generator that yields the event it needs next.  All visits share each event, so a run restarts the node only a few times."""
import html
import inspect
import re

from last_word import ON_PAPER, ONLINE, REASON, case_file, choices, enter_paper, own_browser, press, restart, result_in_all_reports, search, tab

ISSUER_RUNS, ISSUER_STOPS, RESTART = "the issuer runs", "the issuer stops", "our node restarts"
REWORDED = {"钾": "血钾", "钠": "血钠", "肌酐": "Cr", "尿素": "血尿素", "尿酸": "血尿酸", "镁": "血镁"}


def run_together(net, visits):
    """Our node restarts only when every visit waits for that, because a restart ends all pages."""
    waiting, is_up = {visit.run(): ISSUER_RUNS for visit in visits}, True
    try:
        while waiting:
            event = next(one for one in (ISSUER_RUNS, ISSUER_STOPS, RESTART) if one in waiting.values())
            if is_up == (event == ISSUER_STOPS):
                (net.stop if is_up else net.start)("h1")
                is_up = not is_up
            if event == RESTART:
                restart(net)
            elif is_up:
                corrections = [visit.corrections.pop() for visit in visits for _ in visit.corrections[:]]
                net.publish("h1", corrections) if corrections else net.settle()

            for steps in [steps for steps in waiting if waiting[steps] == event]:
                waiting[steps] = next(steps, None)
            waiting = {steps: event for steps, event in waiting.items() if event}
    finally:
        if not is_up:
            net.start("h1")
            net.settle()


class Visit:
    """`said` maps a test to her last word: "accept" or "repeat", or else "disputed", "corrected" or "removed" for an acceptance that this followed.
    `source` maps a test to its report's number and its value, and `disputed` maps a report to the gravest reason so far.
    `papers` maps a test to its paper reports, of which the last leads, and `removed` lists those that were removed.
    With a `token` she has no HIS, and types her orders."""

    def __init__(self, net, patient, chance, token=None):
        self.net, self.patient, self.chance, self.token, self.steps = net, patient, chance, token, []
        self.desk, self.kind = own_browser(net), chance.choice(["outpatient", "outpatient", "inpatient"])
        self.number = "" if token and chance.random() < 0.5 else "V1"
        self.said, self.disputed, self.outdated, self.corrections = {}, {}, set(), []
        self.is_up, self.is_reworded = True, False
        self.papers, self.removed = {test: [] for test in ON_PAPER}, []
        self.unheard = None  # the report that was disputed after its issuer had stopped
        self.source = {test: (patient.report(days)["报告单号"], f"{value} {unit}") for test, (_, value, unit, _, days) in ONLINE.items()}

    def tell(self, *fault):
        """pytest would shorten anything but a string."""
        return "\n".join(map(str, [fault, ("typed", bool(self.token), self.kind, self.number), *self.steps]))

    def issuer_state(self):
        return ISSUER_RUNS if self.is_up else ISSUER_STOPS

    def tests_with(self, word):
        return {test for test in self.said if self.said[test] == word}

    def result(self, page, test):
        return result_in_all_reports(page, test, self.source[test][1].split()[0])

    def colleagues_page(self, lines, number):
        return own_browser(self.net).order("h2", self.patient, lines, person="D2", encounter=self.kind, encounter_id=number or None)

    # ---- her orders ----

    def reopen(self):
        lines = [REWORDED[test] if self.is_reworded else test for test in self.lines]
        number = self.chance.choice([self.number, self.number.lower()])
        if self.token:
            self.page = search(self.desk, self.token, self.patient, lines, encounter=self.kind, visit=number)
        else:
            self.page = self.desk.order("h2", self.patient, lines, encounter=self.kind, encounter_id=number)
        self.check_papers(self.page)
        return lines

    def relaunch(self):
        self.lines = self.chance.sample([*ONLINE, *ON_PAPER], self.chance.randint(3, 5))
        return self.reopen()

    def reword(self):
        self.is_reworded = not self.is_reworded
        return self.reopen()

    def confirm(self, accepts=None):
        """She mostly leaves what is selected, which is how a wrong selection does harm."""
        page, typed = choices(self.page), {}
        for field in page.accepts:
            line = field.removeprefix("choice")
            test, selected = self.lines[int(line)], page.fields.get(field)
            if selected == "accept" and self.said.get(test) != "accept":
                assert test not in self.said and self.source[test][0] not in self.disputed, self.tell("Accept is selected against her word", test)
            own = selected if selected and self.chance.random() < 0.7 else self.chance.choice(["accept", "accept", "repeat"])
            if self.source[test][0] == self.unheard:  # No new look-up can open it, and an older one cannot accept it.
                own = "repeat"
            self.said[test] = typed[field] = "accept" if test == accepts else own
            typed["code" + line] = REASON["code"]
        assert "name=hospital" not in page.confirm(**typed, informed="patient").html, self.tell(page.text)
        if self.token:
            self.end_acceptances(set(self.lines) - self.sign()["dropped"])
        return dict(self.said)

    def decide_elsewhere(self):
        """She decides under All reports unless an open order has the test.  Otherwise her HIS calls `outcome` for that result."""
        if not self.is_up:
            return None
        test, what = self.chance.choice(list(ONLINE)), self.chance.choice(["recognized", "repeated"])
        result = self.result(self.page, test)
        assert test not in self.lines or "/outcome" not in result.html, self.tell("a second pair of buttons", test)
        if "/outcome" in result.html:
            press(result, "outcome", what=what, **REASON)
        elif "decision" in result.fields:
            reason = dict(codes=[REASON["code"]], informed="patient") if what == "repeated" else {}
            self.net.call("h2", "outcome", decision=result.fields["decision"], what=what, person="D1", **reason)
        else:
            return None
        self.said[test] = "accept" if what == "recognized" else "repeat"
        return test, what

    def confirm_in_old_tab(self):
        """She speaks elsewhere, and then confirms a tab that she had opened before, without touching it."""
        if not self.is_up:
            return None
        old, accepted_in_tab = tab(choices(self.page)), self.tests_with("accept")
        meanwhile = self.chance.choice([self.confirm, self.confirm, self.decide_elsewhere, self.dispute])
        yield from self.do(meanwhile)
        if self.chance.random() < 0.5:
            self.sign()
        old.confirm()
        dropped = self.sign()["dropped"]
        assert all(self.said.get(test, "accept") == "accept" for test in dropped), self.tell("an old tab dropped it", dropped)
        self.said |= dict.fromkeys(dropped & accepted_in_tab, "accept")  # Signing may have ended her acceptance, which the tab then made anew.
        return self.confirm()

    # ---- disputes and corrections ----

    def dispute(self):
        """She or a colleague disputes a whole report.  Its issuer may stop while she reads."""
        test, reason = self.chance.choice([test for test in self.lines if test in ONLINE]), self.chance.choice(["patient", "value"])
        report = self.source[test][0]
        if not self.is_up or self.disputed.get(report) in ("patient", reason):
            return None
        result = self.result(self.page if self.chance.random() < 0.6 else self.colleagues_page([test], "V2"), test)
        if self.chance.random() < 0.5:
            self.is_up, self.unheard = False, report
            yield ISSUER_STOPS
        press(result, "doubt", reason=reason)
        self.disputed[report] = reason
        self.said |= {one: "disputed" for one, word in self.said.items() if word == "accept" and self.source[one][0] == report}
        return report, reason, self.issuer_state()

    def issuer(self):
        self.is_up, self.unheard = not self.is_up, None
        yield self.issuer_state()
        return self.issuer_state()

    def correct_twice(self):
        """The laboratory corrects one value twice, and she looks at her page in between."""
        test = self.chance.choice([test for test in self.lines if test in ONLINE])
        report = self.source[test][0]
        if not self.is_up or report in self.disputed:
            return None
        for _ in range(2):
            earlier = self.source[test][1]
            value, unit = earlier.split()
            self.source[test] = report, f"{float(value) + 0.1:.1f} {unit}"
            self.corrections += [self.patient.row(one, self.source[one][1].split()[0], days, 互认项目代码="LAB." + code, 单位=unit, 参考区间=interval)
                                 for one, (code, _, unit, interval, days) in ONLINE.items() if self.source[one][0] == report]
            yield ISSUER_RUNS
            self.page.load(self.page.url)
        self.outdated.add(earlier)
        if self.said.get(test) == "accept":
            self.said[test] = "corrected"
        return test, self.source[test]

    # ---- paper ----

    def paper(self):
        """She enters a paper report beside the earlier ones, and accepts it."""
        for test in self.chance.sample(list(ON_PAPER), 2):
            if test in self.lines:
                self.source[test] = f"P{len(self.steps)}N", f"0.{len(self.steps)}7 单位"
                self.papers[test].append(self.source[test])
                self.check_papers(enter_paper(choices(self.page), self.lines.index(test), *self.source[test]))
                return test, self.confirm(accepts=test)

    def remove_paper(self):
        """She or a colleague removes the leading report of a test, and the one before it is offered again."""
        for test, code in ON_PAPER.items():
            if test in self.lines and test in self.source:
                is_hers = self.chance.random() < 0.5
                press(choices(self.page) if is_hers else self.colleagues_page([test], self.number), "unpaper", item=code)
                self.removed.append(self.papers[test].pop())
                del self.source[test]
                if self.papers[test]:
                    self.source[test] = self.papers[test][-1]
                self.said[test] = "removed"
                return test, is_hers, self.confirm()

    # ---- her pages end ----

    def restart(self):
        yield RESTART
        yield self.issuer_state()
        return self.reopen()

    def other_patients(self):
        """Only a session without a HIS has several patients."""
        for _ in range(16 if self.token else 0):
            search(self.desk, self.token, self.net.patient(), ["钾"])
        return self.reopen()

    def sign_out(self):
        self.desk = own_browser(self.net)
        return self.reopen()

    def colleague(self):
        """A colleague opens the same order, and decides nothing."""
        page = self.colleagues_page(self.lines, self.number)
        self.check_papers(page)
        assert all(line["action"] == "keep" for line in page.sign()["lines"]), self.tell("her choice binds a colleague")

    # ---- the law ----

    def end_acceptances(self, ordered):
        for test in ordered & self.tests_with("accept"):
            self.steps.append(["the order ends the acceptance of", test])
            del self.said[test]

    def sign(self):
        """Return the tests that leave the order, and whether she is sent to the page.  Without a HIS, the confirmed page is the order."""
        if self.token:
            page = self.page.load(self.page.url)
            record = html.unescape("".join(re.findall(r"<textarea id=record[^>]*>(.*?)</textarea>", page.html, flags=re.S)))
            dropped = {test for test in self.lines if re.search(f"【{test}】|[：，；\\s]{test} ?\\d", record)}
            return dict(asks="name=hospital" in page.html, dropped=dropped, record=record, whys=[])
        answer = self.page.sign()
        self.end_acceptances({test for test, line in zip(self.lines, answer["lines"]) if line["action"] == "keep"})
        return dict(asks=not answer["settled"] or answer.get("interrupt"), record=answer["record"] * answer["settled"],
                    dropped={test for test, line in zip(self.lines, answer["lines"]) if answer["settled"] and line["action"] == "drop"},
                    whys=[line.get("why", "") for line in answer["lines"]])

    def check_papers(self, page):
        """A page shows each paper report with its value, whether its test is ordered or not.  Of a removed one it shows only a trace."""
        brought = [paper for papers in self.papers.values() for paper in papers]
        assert all(value in page.text for _, value in brought), self.tell("a typed value is not shown", page.text)
        assert not any(value in page.text for _, value in self.removed), self.tell("a removed value is shown", page.text)
        assert set(re.findall(r"P\d+N", page.text)) == {report for report, _ in brought + self.removed}, self.tell("the paper reports differ", page.text)

    def check_orders(self):
        """Return whether she would be sent to the page.  While the issuer is silent, a new order can only keep its tests."""
        accepted, answer = self.tests_with("accept"), self.sign()
        for test in self.lines:
            is_dropped, is_accepted = test in answer["dropped"], test in accepted
            assert is_accepted or not is_dropped, self.tell("dropped against her word", test)
            assert is_dropped or answer["asks"] or not is_accepted or test in ONLINE and not self.is_up, self.tell("her acceptance is lost", test)
            if test in self.source:
                report, value = self.source[test]
                quoted = [report in paragraph for paragraph in answer["record"].splitlines() if value in paragraph]
                assert quoted == [True] * is_dropped, self.tell("the record differs", test, answer["record"])
        for test, why in zip(self.lines, answer["whys"]):
            assert not any(value in why for value in self.outdated) or self.source[test][1] in why, self.tell("an outdated correction is stated", why)
        return answer["asks"]

    def check_case_file(self):
        listed = case_file(self.page.load(self.page.url))
        for test in *ONLINE, *ON_PAPER:
            own, word = listed.get(test, []), self.said.get(test)
            if word == "accept":
                report, value = self.source[test]
                assert [report in row[2] for row in own if value in row[1]] == [True], self.tell("the case file lacks it", test, own)
                assert test in ONLINE or len(own) == 1, self.tell("the case file has a report that she no longer accepts", own)
            else:
                assert not own or word in ("disputed", "corrected", "removed") and all(row[-1] for row in own), self.tell("the case file has it", test, own)

    def do(self, action):
        self.steps.append([action.__name__])
        step, done = self.steps[-1], action()
        step.append((yield from done) if inspect.isgenerator(done) else done)

    def run(self):
        actions = [self.confirm, self.confirm, self.relaunch, self.decide_elsewhere, self.dispute, self.dispute, self.paper, self.paper, self.remove_paper,
                   self.confirm_in_old_tab, self.restart, self.other_patients, self.sign_out, self.issuer, self.colleague, self.reword, self.correct_twice]
        for action in [self.relaunch, self.confirm, *self.chance.choices(actions, k=7)]:
            yield from self.do(action)
            if self.chance.random() < 0.5:  # Signing refreshes the page, so it must not always happen.
                self.check_orders()
        if self.check_orders():
            yield from self.do(self.confirm)
            self.check_orders()
        self.check_case_file()
