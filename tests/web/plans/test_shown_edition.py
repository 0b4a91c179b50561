"""After a submission, no page or export that names the edition shows a later change to the draft.

The pages come from the application's routes, so a new one is tested without being listed here.
"""

from __future__ import annotations

import io
import re
import zipfile
from contextlib import closing
from dataclasses import replace
from itertools import product

import pytest
from lxml import html
from sqlalchemy import event

from saanphaen.workflows.core.search.indexing import Indexer
from saanphaen.workflows.core.search.models import SearchChange
from saanphaen.workflows.plans.content.assignments.assign_parts import assign
from saanphaen.workflows.plans.content.objects.kinds import Activity, Issue, Project, Section
from saanphaen.workflows.plans.content.objects.tree import Item
from saanphaen.workflows.plans.content.objects.values import Money
from saanphaen.workflows.plans.content.storage.working_copy import edit_working_copy
from saanphaen.workflows.plans.editions.lifecycle import get_document, last_edition, seal_edition
from saanphaen.workflows.plans.models import Document, PlanFile
from saanphaen.workflows.plans.search.content import DRAFTS, EDITIONS
from saanphaen.workflows.plans.states import EditionState, FileRole
from tests.support.budget.action_plans import ActionOffice
from tests.support.budget.ranking import add_projects
from tests.support.core.conversions import run_conversion
from tests.support.plans.live_blocks import live
from tests.support.plans.paper_records import AGENCY, LoneOffice, ago, decided

SUBMITTED_SATANG = 25_000_000_00
CHANGED_SATANG = 41_234_567_00
CHANGED_NAME = "zqlaterqz"
TRACES = (CHANGED_NAME, "41,234,567", "41234567", "41.23", "41.2 ")
TABS = ("documents", "history", "all", "chapters", "projects", "remarks")
QUERIES = {
    "plans.plan": [{}, *({"tab": tab} for tab in TABS)],
    "plans.content.show": [{}, {"part": "text"}, {"part": "chapters"}, {"part": "archive"}],
    "ranking.show": [{}, {"view": "projector"}],
    "writing.index": [{}, {"list": "issue"}],
}
SEARCHES = ("/search?q=ฝาย", "/projects?q=ฝาย", "/projects", "/plans", "/tasks", "/notifications")
DRAFT_NOTICE = 'data-shown-version="draft"'


def submit_development_plan(url, folder, unit):
    office = LoneOffice(url, folder, unit)
    with office.engine.unit_of_work(office.actor("planner")) as uow, edit_working_copy(uow, office.key) as copy:
        copy.add(Item(uid="chapter", body=Section(name="ฝายของจังหวัด", blocks=(live("projects"),))))
        copy.add(Item(uid="issue", body=Issue(name="ฝายและน้ำ")))
        copy.add(Item(uid="weir", body=Project(name="ฝายน้ำล้น")))
        money = (Money(year=copy.frame.fiscal_year, satang=SUBMITTED_SATANG),)
        copy.add(Item(uid="weir-0", parent="weir", body=Activity(name="สร้างฝาย", money=money)))
    office.start_after("submission")
    return office


def submit_action_plan(url, folder, unit):
    office = ActionOffice(url, folder, unit)
    add_projects(office, {"weir": SUBMITTED_SATANG})
    office.play_to("record_letter")
    return office


def change_draft(office):
    """Rename everything that has a name, and raise the only amount."""
    with office.engine.unit_of_work(office.actor("planner")) as uow, edit_working_copy(uow, office.key) as copy:
        for item in copy.content().items.values():
            if isinstance(item.body, Section | Issue | Project | Activity):
                copy.change(item.uid, replace(item.body, name=f"ฝาย {CHANGED_NAME}"))
        money = (Money(year=copy.frame.fiscal_year, satang=CHANGED_SATANG),)
        copy.change("weir-0", replace(copy.find("weir-0").body, money=money))


def announce(office):
    if not isinstance(office, ActionOffice):
        office.receive(decided("central_team", "approve"), decided("regional_subcommittee", "agree"), number="นร 1")
        office.receive(decided("policy_committee", "agree"), number="นร 2")
    office.receive(decided("cabinet", "approve"))
    office.announce()


def plan_urls(office):
    """Return a URL for each GET route whose placeholders name the plan, its objects, its sealed file or its tasks."""
    (document,) = office.rows(Document, Document.plan_key == office.key)
    sealed_file = office.rows(PlanFile, PlanFile.document_id == document.id, PlanFile.role == FileRole.CONTENT)[0]
    known = {
        "cycle": [office.cycle],
        "code": [office.cycle],
        "cycle_id": [document.cycle_id],
        "unit": [office.unit],
        "document_id": [document.id],
        "uid": ["weir", "chapter", "issue"],
        "file_id": [sealed_file.id],
        "task_id": [task.id for task in office.engine.tasks(business_key=office.key)],
    }
    routes = office.app.url_map.bind("localhost")
    return [
        routes.build(rule.endpoint, dict(zip(rule.arguments, values, strict=True)) | query, method="GET")
        for rule in office.app.url_map.iter_rules()
        if "GET" in rule.methods and rule.arguments and rule.arguments <= known.keys()
        for values in product(*(known[name] for name in rule.arguments))
        for query in QUERIES.get(rule.endpoint, [{}])
    ]


def read(browser, url):
    """Return the text of a page or, for a workbook or archive, of the files in it. A refusal has none."""
    answer = browser.get(url, follow_redirects=True, buffered=True)
    assert answer.status_code < 500, url
    if answer.status_code != 200:
        return ""
    if not answer.data.startswith(b"PK"):
        return answer.data.decode(errors="ignore")
    with zipfile.ZipFile(io.BytesIO(answer.data)) as archive:
        return "".join(archive.read(name).decode(errors="ignore") for name in archive.namelist())


def has_change(text):
    return any(trace in text for trace in TRACES)


def header_of(page):
    return " ".join(html.fromstring(page).xpath("//header[@class='page-head']//text()"))


def is_tab(office, url):
    endpoint, _values = office.app.url_map.bind("localhost").match(url.partition("?")[0], "GET")
    return getattr(office.app.view_functions[endpoint], "shows_edition", False)


def check_pages(office):
    Indexer(office.engine, [DRAFTS, EDITIONS]).run_due()
    urls = [*plan_urls(office), *SEARCHES]
    planner = office.browser("planner")
    pages = {url: read(planner, url) for url in urls}
    changed = [url for url, text in pages.items() if has_change(text)]
    # Only the pages on which the draft is edited have the change, and they say so.
    assert [url for url in changed if DRAFT_NOTICE not in pages[url] or is_tab(office, url)] == []
    assert not [url for url in changed if "ฉบับที่ 1" in header_of(pages[url])]
    assert sum("25,000,000" in text for text in pages.values()) >= 5

    links = {
        link: url
        for url, text in pages.items()
        if "data-open-draft" in text
        for link in html.fromstring(text).xpath("//a[@data-open-draft]/@href")
    }
    drafts = {link: read(planner, link) for link in links}
    assert all(DRAFT_NOTICE in text for text in drafts.values())
    tabs = ["proposals", "ranking"] if isinstance(office, ActionOffice) else ["projects", "content", "weir/overview"]
    for tab in tabs:
        assert any(has_change(text) for link, text in drafts.items() if link.endswith(f"/{tab}?draft=1")), tab
    export = f"/plans/{office.key}/export"
    assert "ฝาย" in pages[export] or "โครงการ" in pages[export]
    assert has_change(read(planner, f"{export}?draft=1"))

    # A national reviewer reads the submitted edition, and no URL opens the draft to them.
    reviewer = office.browser("reviewer")
    asking = [f"{url}{'&' if '?' in url else '?'}draft=1" for url in urls]
    seen = {url: read(reviewer, url) for url in asking}
    assert [url for url, text in seen.items() if has_change(text) or "data-shown-version" in text] == []
    assert any("25,000,000" in text for text in seen.values())


@pytest.mark.parametrize(
    ("submit", "unit", "is_announced"),
    [
        (submit_development_plan, "TH-55", False),
        (submit_development_plan, "NU2", True),
        (submit_action_plan, "TH-55", True),
        (submit_action_plan, "NU2", False),
    ],
)
def test_a_later_change_is_only_behind_the_labelled_link(submit, unit, is_announced, tmp_path):
    with closing(submit(f"sqlite:///{tmp_path / 'plan.db'}", tmp_path, unit)) as office:
        office.employ("reviewer", "nesdc@TH")
        change_draft(office)
        if is_announced:
            announce(office)
        check_pages(office)


@pytest.fixture
def office(database_url, tmp_path):
    with closing(submit_development_plan(database_url, tmp_path, "TH-55")) as office:
        office.grid = f"/plans/{office.key}/projects"
        yield office


def save_amount(browser, page, baht):
    tree = html.fromstring(page)
    (cell,) = tree.xpath("//input[starts-with(@name, 'cell:')][starts-with(@value, '25')]")
    form = next(cell.iterancestors("form"))
    return browser.post(form.action, dict(form.form_values()) | {cell.name: baht}, follow_redirects=True)


def test_a_writer_stays_in_the_draft_and_a_colleague_reads_the_edition(office):
    planner = office.browser("planner")
    saved = save_amount(planner, planner.get(office.grid).text, "41234567")
    assert has_change(saved.text)
    assert DRAFT_NOTICE in saved.text
    tree = html.fromstring(saved.text)
    assert all("draft=1" in url for url in tree.xpath("//a[contains(@href, '/export')]/@href"))
    assert tree.xpath("//form[@role='search']//input[@name='draft']/@value") == ["1"]
    assert DRAFT_NOTICE in planner.get(office.grid).text
    colleague_page = office.browser("planner").get(office.grid).text
    assert not has_change(colleague_page)
    assert 'name="cell:' not in colleague_page

    (back,) = tree.xpath("//*[@data-shown-version]//a/@href")
    assert not has_change(planner.get(back).text)
    assert not has_change(planner.get(office.grid).text)


def test_planners_who_correct_a_returned_plan_land_in_their_draft(office):
    change_draft(office)
    office.receive(decided("central_team", "return", reason="ปรับวงเงิน"))
    page = office.browser("planner").get(office.grid).text
    assert has_change(page)
    assert 'name="cell:' in page
    assert "data-shown-version" not in page


def test_a_project_of_the_draft_alone_opens_there(office):
    with office.engine.unit_of_work(office.actor("planner")) as uow, edit_working_copy(uow, office.key) as copy:
        copy.add(Item(uid="new", body=Project(name=CHANGED_NAME)))
    page = office.browser("planner").get(f"{office.grid}/new").text
    assert has_change(page)
    assert DRAFT_NOTICE in page


def test_a_reader_who_saved_the_editions_list_has_not_seen_the_draft(tmp_path):
    with closing(submit_action_plan(f"sqlite:///{tmp_path / 'plan.db'}", tmp_path, "TH-55")) as office:
        (sealed_file,) = office.rows(
            PlanFile, PlanFile.role == FileRole.CONTENT, PlanFile.document_id == office.document_id
        )
        change_draft(office)
        planner = office.browser("planner")
        file_url = f"/plans/{office.key}/files/{sealed_file.id}"
        assert planner.get(f"{file_url}/papers/ranking?format=xlsx", buffered=True).data.startswith(b"PK")
        page = read(planner, f"{file_url}/content/compare?since=seen")
        assert "data-since-seen" in page
        assert not has_change(page)


def test_the_submitted_edition_is_read_from_the_database_once(office):
    change_draft(office)
    planner = office.browser("planner")
    planner.get(office.grid)
    statements = []
    with office.engine.reading() as reading:
        database = reading.session.connection().engine
    event.listen(database, "before_cursor_execute", lambda *call: statements.append(call[2]))
    assert "25,000,000" in planner.get(office.grid).text
    assert statements
    assert not [statement for statement in statements if "content_file.body" in statement]


def test_searches_pass_over_a_sealed_edition_that_was_not_submitted(office):
    change_draft(office)
    with office.engine.unit_of_work() as uow:
        document = get_document(uow.session, office.key)
        seal_edition(uow.session, last_edition(uow.session, document), EditionState.DECIDED, now=document.submitted_at)
    Indexer(office.engine, [DRAFTS, EDITIONS]).run_due()
    planner = office.browser("planner")
    for url in (office.grid, "/search?q=ฝาย", "/projects?q=ฝาย"):
        page = read(planner, url)
        assert "น้ำล้น" in page, url
        assert not has_change(page), url
    run_conversion(office.engine, "submitted_editions")
    assert [change.record for change in office.rows(SearchChange)] == [document.id]


def test_an_office_reads_its_submitted_part_and_writes_an_open_one_in_the_draft(office):
    office.employ("agency", AGENCY)
    change_draft(office)
    with office.engine.unit_of_work(office.actor("planner")) as uow:
        assign(uow, office.key, "chapter", position=AGENCY, due=ago(-30))
    agency = office.browser("agency")
    url = f"/plans/{office.key}/content/chapter"
    page = read(agency, url)
    assert has_change(page)
    assert DRAFT_NOTICE in page
    assert "ฉบับที่ 1" not in header_of(page)
    announce(office)
    assert not has_change(read(agency, url))
    assert "ฝายของจังหวัด" in read(agency, url)
    # The chapter's table of projects is for the planners only.
    assert re.findall(".{0,80}ฝายน้ำล้น", read(agency, url)) == []
    assert "ฝายน้ำล้น" in read(office.browser("planner"), url)
    assert has_change(read(agency, f"{url}?draft=1"))
