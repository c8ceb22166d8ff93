# Tier: change
# Goal: the law of forms.  A form that is sent twice does nothing twice.  One that is sent after a colleague's change does not undo it:
# either both hold, or the refusal keeps what was typed, and shows what has changed.
# An old form does nothing even after the earlier state is back, and a wrong file changes nothing.
# Method: every POST route in the sources, and every button on the pages that the users reach, needs a story, or a reason here.
# A story (form_stories.py) fills in the same form for two users, from the served pages.
# A reversal (form_reversals.py) names a button and the way back.  The law itself checks that this way restores what the page showed.
# test_effects.py holds the answers of the buttons that import against what a physician is then offered, and test_forms_drafts.py those that sign.
import html
import pathlib
import re

import pytest

from form_filling import Page
from form_reversals import REVERSALS
from form_stories import STORIES, Staff, crawl, new_source
from harness import WORK
from network import Network
from nodes import run_at, until

# These routes only show or hand out something.  A print is logged as an access each time, as it should be.
# /sources/open begins a setup in the session, and /codes/upload only leads to the preview of /codes/agreed.
WRITES_NOTHING = """/today /today/print /reports /network /setup/test /events /verify /fork.proof /entry.proof /refused.note /photo /sources/open /codes/upload""".split()
# These buttons share a route with one that writes.
BUTTONS_THAT_WRITE_NOTHING = {
    "/access/patient": {"Show"}, "/erase": {"Show what is stored"}, "/dictionary": {"change", "skipped"},
    "/codes/list": {"list", "search", "Search the list"},
    "/govern/table": {"start"},  # It leads to a preview.
    "/today/act": {""}, "/govern/do": {""},  # The form of what cannot be changed has no button.
    "/corrections": {"open"},  # It looks the patient up.
    "/sources/act": {"do=read"},  # It asks the daemon to poll now, as it does every minute.
}
SOURCES = "".join(path.read_text() for path in pathlib.Path("node/app/web").rglob("*.c"))
ROUTE_ROWS = re.findall(r'\bROUTE_(?:POST|UPLOAD),\s*"(.*?)"', SOURCES)
ROUTES = set(ROUTE_ROWS)
# tests/web/operator.c has this form, because only an upgrade raises its task.
TOLD_ELSEWHERE = {"/todo/requests"}
# test_tasks.py and test_tokens_accounts.py change passwords.
OUTSIDE_THE_TABLES = {("/lookup", "Look up"), ("/logout", "Sign out"), ("/login/password", "Save")}
# Why the writing buttons of these routes have no reversal.  ROUTE:NAME is one button.
NO_WAY_BACK = {
    "it answers something that never comes again under the same name": """/todo /todo/contradictions /todo/cancelled /doubts /access/emergencies
        /corrections /sources/act:do=dismiss /recalls:done /affairs/cases/ /today/act:publish /today/act:remove /today/act:misfiled""",
    "it sends reports, whose versions the importer orders": "/setup/results /sources/act:do=results /today/upload /today/type /drive/piece /drive/read",
    "it applies what holds now, and carries no value of its own": "/quarantine:do=retry /todo/mappings /codes:exact /drive/write",
    "it only changes a draft, which its user or the officials still confirm": "/sources/sample /sources/draft /govern/do /govern/table",
    "it records that a row was checked, under a key that has the row's content": "/codes/list",
}


@pytest.fixture(scope="module")
def staff():
    net = Network(WORK, HR_WITNESSES="2", HR_HOSTED="h1", HR_PACK="shanxi-2021", HR_TERRITORY="140201")
    net.map_exact_names("h1")
    net.stop("authority")
    net.configure("authority", "http: 127.0.0.1:0")
    net.start("authority")
    for name in "h1", "authority":
        until(f"{name} has figures", lambda: run_at(net.home(name), "figures", "--update").returncode == 0)
    return Staff(net)


def test_every_route_has_its_story():
    assert len(re.findall(r"[{(]ROUTE_(?:POST|UPLOAD),", SOURCES)) == len(ROUTE_ROWS), "each row of the tables has been read"
    assert ROUTES == {*WRITES_NOTHING, *TOLD_ELSEWHERE, *(one.values[1] for one in STORIES)}


def button(pair, action, words):
    """A button is known by its route and its name, or else its words."""
    path = action.split("#")[0]
    route = next((route for route in ROUTES if route.endswith("/") and path.startswith(route)), path)
    if pair is None:
        return route, words
    return route, "=".join(pair) if pair[0] == "do" else pair[0]


def uploads_of(page):
    """Each form with a field for a file, once for each of its buttons that reads the file."""
    for number, form in enumerate(page.forms.values()):
        for pair, action, words in form.clicks() if form.files else ():
            if button(pair, action, words) not in {("/sources/act", "do=" + name) for name in ("token", "remove", "read")}:
                yield button(pair, action, words), (page.session, page.path, number, pair)


def test_a_wrong_file_changes_nothing(staff):
    Page(staff.operators[0], new_source(staff)[1])
    for user in staff.operators[0], staff.clerks[0], staff.officials[0]:
        crawl(user)
    uploads = dict(upload for user in staff.everybody() for page in user.pages if page.path for upload in uploads_of(page))
    assert {"/sources/act", "/setup/patients", "/dictionary/file", "/affairs/tables/", "/govern/table"} <= {route for route, _ in uploads}

    before = staff.stored()
    for name, (user, path, number, pair) in uploads.items():
        for wrong in "甲,乙\n1,2\n".encode(), bytes(range(256)):
            form = list(Page(user, path).forms.values())[number]
            answer = form.fill(**dict.fromkeys(form.files, wrong), **dict([pair] if pair else [])).send()
            assert staff.stored() == before, (name, answer.text)
    staff.host.run("quarantine", "drop", "--all")


@pytest.mark.parametrize("make, route", STORIES[:-1])
def test_a_form_is_sent_twice_and_late(staff, make, route):
    told = make(staff, route)
    assert told.late.action.startswith(route) and told.first.action.startswith(route)

    staff.sent |= {button(*form.click()) for form in (told.late, told.first)}

    def state():
        return told.look() + staff.stored()

    before = state()
    answer = told.first.send()
    once = state()
    assert once != before and (told.first_mark or "") in once, ("the form is saved", answer.text)
    told.first.send()
    assert state() == once, "a second click changes nothing"

    answer = told.late.send()
    after = state()
    assert (told.first_mark or "") in after, "the colleague's change holds"
    if told.says:
        assert after == once and told.says in answer.text, ("the late form is refused", answer.text)
    if told.late_mark and told.late_mark not in after:
        assert told.first_mark in html.unescape(answer.html), ("a refusal shows what has changed", answer.text)
        assert after == once and told.late_mark in html.unescape(answer.html), ("a refusal saves nothing, and keeps what was typed", answer.text)
    told.first.send()
    assert state() == after, "nor does the first form change anything when it is sent once more"


@pytest.mark.parametrize("make, route", REVERSALS)
def test_an_old_form_does_nothing_when_the_earlier_state_is_back(staff, make, route):
    told = make(staff, route)
    staff.reversed.add(button(*told.form.click()))
    before = told.look()
    told.form.session.answer = told.form.send()
    assert told.look() != before, ("the button works", told.form.session.answer.text)
    told.undo()
    assert told.look() == before, "the way back restores the earlier state"

    for old in filter(None, [told.form, told.twin]):
        answer = old.send()
        assert told.look() == before, ("the old form changes nothing", answer.text)
        assert re.search("[Nn]othing was (changed|recorded|saved|deleted)|not saved|deleted nothing", answer.text), ("and says so", answer.text)
        assert "could not be looked up" not in answer.text


def test_the_last_story(staff):
    test_a_form_is_sent_twice_and_late(staff, *STORIES[-1].values)


def test_every_button_has_its_reversal(staff):
    excused = " ".join(NO_WAY_BACK.values()).split()
    assert not [(route, name) for route, name in staff.sent - staff.reversed if route not in excused and f"{route}:{name}" not in excused]


def test_every_button_has_its_story(staff):
    """This test and the next one read the pages that all stories have fetched."""
    shown = {button(*click) for user in staff.everybody() for page in user.pages for form in page.forms.values() if form.action for click in form.clicks()}
    writing = {(route, name) for route, name in shown if route not in WRITES_NOTHING and name not in BUTTONS_THAT_WRITE_NOTHING.get(route, ())}
    assert writing - staff.sent == OUTSIDE_THE_TABLES, "only the physician's desk and the session are in no table of routes"


def test_no_clerk_is_shown_a_command(staff):
    shared_with_it = re.compile(r"class=office|<title>(Codes|Order dictionary|Delete a patient|Please note|People and tokens)")
    pages = [page for user in staff.everybody() for page in user.pages if user in staff.clerks or shared_with_it.search(page.html)]
    assert len(pages) > 100
    assert not [found for page in pages for found in re.findall(r".{0,80}(?:huren [a-z-]| --[a-z]| /api/|\.yaml|codemap\.csv).{0,40}", page.text)]


def test_no_operator_is_shown_a_command(staff):
    """The list of tasks, the steps of the setup and the full status name a command for what ends in a shell."""
    may_name_one = re.compile(r"<title>(To do|Setup|Full status)|lang=.?zh")
    pages = [page for user in staff.operators for page in user.pages if not may_name_one.search(page.html[:1000])]
    assert len(pages) > 10
    found = {(page.path, text) for page in pages for text in page.commands()}
    assert not found, "\n".join(map(str, found))


def test_no_official_is_shown_a_command(staff):
    pages = [page for user in staff.officials for page in user.pages]
    assert len(pages) > 100
    assert not [found for page in pages for found in page.commands()]
