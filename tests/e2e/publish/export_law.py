"""The law that the way of exporting changes nothing.  h1 takes a laboratory's exports, and a physician of h2 accepts what she sees.
She must see each current value once and without doubt, and have a notice for each accepted value that has changed, and for no other."""
import collections
import contextlib
import csv
import io
import os
import re
import sqlite3
import urllib.error

from exports import EXPORTS, STUDY_EVENTS, VOID, at, bundle, card, chosen, messages, tables
from harness import HUREN
from network import Network
from nodes import until


class Hospitals(Network):
    def __init__(self, work, **settings):
        before = f"{work}/before"
        with open(before, "w") as script:
            script.write('#!/bin/sh\nfor h in "$1"/h[12]; do echo "map: exact" >>"$h/config.yaml"; done\n')
        os.chmod(before, 0o700)
        super().__init__(work, 2, HR_LEVEL="tertiary", HR_BEFORE_START=before, **settings)
        self.sources, self.clerk = set(), None

    def update(self):
        """Both hospitals change to the program under test."""
        token = self.system("h2")[1]
        self.stop("h1", "h2")
        os.environ["HUREN"] = HUREN
        self.start("h1", "h2")
        url = until("the web server listens", lambda: self.run("h2", "status", codes=(0, 1))[0]["listen"]["http"])
        self.systems["h2"] = url.rstrip("/"), token

    def take(self, system, text, route="plain"):
        """Import a file.  A source is saved with its first file as the sample, and with the answers that Huren proposes."""
        ending = {"hl7_panel": "hl7", "hl7_tube": "hl7", "fhir": "json"}.get(route, "csv")
        path = self.file(f"export{next(self.serials)}.{ending}", text)
        if route == "source" and system not in self.sources:
            self.sources.add(system)
            self.run("h1", "source", "add", system, path, "--yes", codes=(0, 1))
        self.run("h1", "import", *["--sender", system] * (route == "source"), path, codes=(0, 1))

    def poll(self, system, text, moment):
        """Replace a view's rows with those of a table, and read it.  A row that has changed gets this moment as its time of change."""
        headings, *rows = map(tuple, csv.reader(io.StringIO(text)))
        path = f"{self.work}/{system}.db"
        with contextlib.closing(sqlite3.connect(path, timeout=60)) as sql, sql:
            sql.execute(f"create table if not exists v({', '.join(headings)}, changed_at)")
            changed = {row[:-1]: row[-1] for row in sql.execute("select * from v")}
            sql.execute("delete from v")
            sql.executemany(f"insert into v values({'?, ' * len(headings)}?)", [(*row, changed.get(row, at(moment - 1) + ":00")) for row in rows])
        if system not in self.sources:
            self.sources.add(system)
            self.run("h1", "source", "add", system, "--database", "Driver=SQLite3;Database=" + path, "--query", "SELECT * FROM v", "--changed", "changed_at", "--yes")
        self.run("h1", "source", "run", system, "--all", codes=(0, 1))

    def upload(self, text):
        reply = self.clerk.session.upload("/today/upload", text)
        assert reply.status == 303, reply.text
        for row in self.clerk.page().html.split("<tr"):  # A withdrawn value returns only if she confirms it.
            if "To correct" in row:
                self.clerk.page(re.search(r"/today/report/\w+", row)[0]).form("/today/act").press("save").send()
        if "name=publish" in (page := self.clerk.page()).html:
            self.clerk.publish(page)

    def export(self, way, export, stories, laboratory):
        now = [row for story in stories for row in story.rows[export]]
        before = [row for story in stories for row in story.rows[export - 1]] if export > 0 else []
        rows, route = chosen(way, now, before), way.routes[export]
        if not rows:
            return
        if route == "fhir":
            return self.take("", bundle(rows), route)
        if route.startswith("hl7"):
            return self.take("", messages(way, route, rows, now, EXPORTS[export]), route)

        for system, text in tables(way, rows, now):
            name = f"{system}{laboratory}"
            if route == "database":
                self.poll(name, text, EXPORTS[export])
            elif route == "page":
                self.upload(text)
            else:
                self.take(name, text, route)

    def results(self, patient):
        """What the physician finds, each with its value or else its impression as `shown`."""
        answer = self.call("h2", "lookup", "en", patient="RI:" + card(patient), person=f"D{patient}", encounter="outpatient",
                           encounter_id=f"V{patient}", purpose="order", basis="treatment", all=True)
        return [result | dict(shown=shown) for result in answer["results"] if (shown := result.get("value") or result.get("impression"))]

    def accept(self, result, patient):
        """Return the decision, or None if the result cannot be accepted."""
        decision = (result.get("decisions") or [{}])[0].get("decided")
        with contextlib.suppress(urllib.error.HTTPError):
            if decision:
                self.call("h2", "outcome", decision=decision, what="recognized", person=f"D{patient}")
                return decision

    def told(self):
        """The decisions whose physician is told of a change.  The new versions are fetched after their notices."""
        def compared():
            uses = [use for notice in self.run("h2", "recall", "list", codes=(0, 1)) for use in notice.get("uses", ()) if "decided" in use]
            return all(use["state"] != "awaited" for use in uses) and [uses]

        return {use["decided"] for use in until("the new versions are compared", compared)[0] if use["state"] != "unchanged"}


def is_warned(result):
    return result.get("doubtful") or result.get("contradicted") or result.get("place", "leads") != "leads"


def may_close(row, rows):
    """A label may restrict the rest of its tube."""
    return any(other.secret and other.barcode == row.barcode for other in rows)


def faults_of_values(rows, seen):
    truth = {row.key: row for row in rows if row.status != VOID}
    for key in truth.keys() | seen.keys():
        row, results = truth.get(key), seen.get(key, [])
        right = [result for result in results if row and not row.secret and result["shown"] == row.value]
        if len(right) < len(results):
            yield "leak" if row and row.secret else "wrong value", key
        if row and not right and not may_close(row, rows):
            yield "missing", key
        if len(right) > 1:
            yield "doubled", key
        elif any(map(is_warned, right)):
            yield "doubted", key


def faults_of_notices(rows, accepted, told):
    """`accepted` maps a key and a value to its decision.  A value that was voided and issued again is unchanged."""
    for (key, value), decision in accepted.items():
        row = next(row for row in rows if row.key == key)
        has_changed = row.status == VOID or row.value != value
        if (decision in told) != has_changed and not may_close(row, rows):
            yield "untold" if has_changed else "false notice", key


def accept_all(net, story, rows, seen, accepted):
    for row in rows:
        for result in seen.get(row.key, []):
            is_new = row.status != VOID and result["shown"] == row.value and (row.key, row.value) not in accepted
            if is_new and (decision := net.accept(result, story.patient)):
                accepted[row.key, row.value] = decision


def assert_holds(net, laboratories, updates=False):
    """`laboratories` maps a name to a way and its stories.  With `updates`, the last release takes the first export, which is not judged."""
    faults, accepted = [], collections.defaultdict(dict)
    for export in range(len(EXPORTS)):
        if updates and export == 1:
            net.update()
            for way, stories in laboratories.values():  # Pooled examinations are mended only when they come again.
                if way.scope != "day" and not way.routes[0].startswith(("hl7", "fhir")):
                    net.export(way, 0, [story for story in stories if story.event in STUDY_EVENTS], stories[0].patient)
        for way, stories in laboratories.values():
            net.export(way, export, stories, stories[0].patient)
        net.settle()

        told = net.told()
        for name, story in ((name, story) for name, (_, stories) in laboratories.items() for story in stories):
            rows, seen = story.rows[export], collections.defaultdict(list)
            for result in net.results(story.patient):
                seen[result["name"], result["examined_at"][:16].replace("T", " ")].append(result)
            if export > 0 or not updates:
                found = [*faults_of_values(rows, seen), *faults_of_notices(rows, accepted[story.patient], told)]
                faults += [f"{name}, patient {story.patient}, {story.event}, export {export}: {kind} {key}" for kind, key in found]
            if export + 1 < len(EXPORTS):
                accept_all(net, story, rows, seen, accepted[story.patient])

    assert not faults, "\n".join(faults)
    for name, (_, stories) in laboratories.items():
        assert any(accepted[story.patient] for story in stories), f"nothing was accepted in {name}"
