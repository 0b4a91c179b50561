"""Offices and planners propose an action plan's projects."""

from __future__ import annotations

import datetime as dt
import io
import zipfile
from contextlib import closing

import pytest
from lxml import html
from openpyxl import Workbook
from pypdf import PdfReader
from sqlalchemy import select

from saanphaen.engine import TaskFollowed
from saanphaen.web.conversions.steps import step_021_open_returns as step_021
from saanphaen.workflows.budget.action_plans.proposals.answers import return_proposals
from saanphaen.workflows.budget.action_plans.proposals.copy_projects import propose_from_plan
from saanphaen.workflows.budget.action_plans.proposals.editing import RequestEdit, edit_requests, withdraw_proposals
from saanphaen.workflows.budget.action_plans.ranking.commands import move_project
from saanphaen.workflows.core.richtext.blocks import Image
from saanphaen.workflows.plans.access.read_log import FileAccessMethod, UnattachedFile, record_file_read
from saanphaen.workflows.plans.content import commands
from saanphaen.workflows.plans.content.annual.requests import basis_of, requested_amount
from saanphaen.workflows.plans.content.assignments import open_returns
from saanphaen.workflows.plans.content.checks.findings import Gap, list_open_findings
from saanphaen.workflows.plans.content.checks.funding_findings import PartnerRequest
from saanphaen.workflows.plans.content.errors import ImageUnavailable, StructureReadOnly
from saanphaen.workflows.plans.content.history.undo import undo
from saanphaen.workflows.plans.content.models import ContentChange
from saanphaen.workflows.plans.content.objects.codec import to_json
from saanphaen.workflows.plans.content.objects.issue_numbers import numbered_issues
from saanphaen.workflows.plans.content.objects.kinds import Issue, Project, Section
from saanphaen.workflows.plans.content.objects.values import Kind, Link
from saanphaen.workflows.plans.content.publication.rule import pictures_of
from saanphaen.workflows.plans.content.queries import content_file, edition_content, working_copy
from saanphaen.workflows.plans.content.storage import image_uses
from saanphaen.workflows.plans.documents.book_jobs import book_manuscript
from saanphaen.workflows.plans.documents.forms import BookFormat
from saanphaen.workflows.plans.editions.lifecycle import get_document
from saanphaen.workflows.plans.models import Document, FileRead
from tests.acceptance.story import A_PDF
from tests.support.budget.action_plans import ENVELOPE, ActionOffice
from tests.support.budget.proposals import FARMING, WEIR, register_plan
from tests.support.files.images import picture
from tests.support.pages.edit_forms import OpenForm, assert_keeps_a_colleagues_value
from tests.support.plans.rich_chapter import rich_blocks


@pytest.fixture
def bare(database_url, tmp_path):
    with closing(ActionOffice(database_url, tmp_path, opened=False)) as office:
        yield office


@pytest.fixture
def office(bare):
    register_plan(bare)
    bare.open_action_plan()
    bare.play_to("propose")
    return bare


def url(office, path="proposals"):
    return f"/action-plans/{office.document_id}/{path}"


def do(office, command, *arguments, by="planner", **options):
    with office.engine.unit_of_work(office.actor(by)) as uow:
        return command(uow, office.key, *arguments, **options)


def request(office, uid="weir"):
    return do(office, working_copy).items[uid].body.request


def reads_of(office, evidence):
    query = select(FileRead.person_id, FileRead.name, FileRead.way).filter_by(sha256=evidence.sha256)
    with office.engine.reading() as read:
        return read.session.execute(query.order_by(FileRead.id)).all()


def archive_url(office):
    with office.engine.reading() as read:
        return f"/plans/{office.key}/files/{content_file(read, office.key, 1)[1].id}/content?part=archive"


def found(response, path):
    return html.fromstring(response.text).xpath(path)


def form_of(browser, address, which="@id='request'"):
    return dict(found(browser.get(address), f"//form[{which}]")[0].form_values())


def import_list(office, browser, *rows):
    book, file = Workbook(), io.BytesIO()
    for row in rows:
        book.active.append(row)
    book.save(file)
    address = browser.post(f"/plans/{office.key}/import", {"file": (io.BytesIO(file.getvalue()), "a.xlsx")}).location
    preview = browser.get(address)
    (seen,) = found(preview, "//input[@name='seen']/@value")
    assert browser.post(address, {"seen": seen, "act": "all"}, follow_redirects=True).status_code == 200
    return preview


def test_a_development_plans_project_keeps_its_bytes():
    assert to_json(Project(name="a")) == b'{"name":"a"}'


def test_picking_copies_one_year_once_and_the_structure_is_read_only(office):
    assert [do(office, propose_from_plan, ["weir", "canal"]) for _twice in range(2)] == [2, 0]
    content = do(office, working_copy)
    weir = content.items["weir"].body

    assert content.items.keys() == {"annual-basis", "issue", "water", "weir", "build", "canal", "dig"}
    assert content.map_projects(requested_amount) == {"weir": 2_000_000_25, "canal": 9_000_000_00}
    assert (weir.reason, weir.codes[0].value, weir.links[0].uid, weir.parties) == ("ขาดน้ำ", "71-1", "water", (FARMING,))
    assert request(office, "canal").ministry == "กรมชลประทาน"
    assert {one.code for one in list_open_findings(content)} == {Gap.BRIEF_INCOMPLETE, Gap.NO_PLACE, Gap.NO_OFFICE}
    with pytest.raises(StructureReadOnly):
        do(office, commands.change, "issue", Issue(name="อื่น"), revision=1)
    planner = office.browser("planner")
    for path in ("projects", "findings", "export", "content", "content/issue", "content/annual-basis"):
        assert planner.get(f"/plans/{office.key}/{path}", follow_redirects=True).status_code == 200, path


def test_the_picker_marks_a_project_that_the_cluster_accepted(office, monkeypatch):
    monkeypatch.setattr(
        "saanphaen.workflows.budget.action_plans.proposals.copy_projects.requested_by_partner",
        lambda *_: {"weir": PartnerRequest("ฝาย", ())},
    )

    page = html.fromstring(office.browser("planner").get(url(office, "pick?scope=all")).text)

    assert page.xpath("//tr[.//@data-in-cluster-plan]/@data-candidate") == ["weir"]


def test_an_office_changes_only_its_own_proposals_and_only_while_asked(office):
    agency = office.browser("agency")
    assert found(agency.get(url(office, "pick")), "//@data-candidate") == ["weir", "canal"]
    assert agency.post(url(office, "pick"), {"uid": ["weir", "road"]}).status_code == 403
    assert agency.post(url(office, "pick"), {"uid": "weir"}).status_code == 303
    do(office, propose_from_plan, ["road"])
    page = url(office, "proposals/weir")
    form = form_of(agency, page)

    assert found(agency.get(url(office)), "//@data-proposal") == ["weir"]
    assert agency.get(url(office, "proposals/road")).status_code == 404
    assert agency.post(url(office), {"uid": "road", "change": "withdraw"}).status_code == 403
    assert agency.post(page, form | {"administration": "1"}).status_code == 403
    for link in {link for one in (page, url(office)) for link in found(agency.get(one), "//main//a/@href")}:
        assert link.startswith("#") or agency.get(link, follow_redirects=True).status_code == 200, link
    office.play_to("rank")
    assert agency.get(page).status_code == 200
    assert agency.post(page, form | {"part": "1"}).status_code == 403


@pytest.mark.both_databases
def test_other_editors_stale_forms_and_undo_keep_the_rest_of_a_request(office):
    do(office, propose_from_plan, ["weir", "road"])
    agency, page = office.browser("agency"), url(office, "proposals/weir")
    form, brief = form_of(agency, page), form_of(agency, page, "@data-part")
    do(office, edit_requests, ["weir"], RequestEdit({"flagship": True}))
    agency.post(page, form | {"part": "1", "works": "construction"})
    entry = office.rows(ContentChange)[-1].id
    do(office, move_project, "weir", 2)
    before = request(office)
    agency.post(f"/plans/{office.key}/projects/weir", brief | {"output": "ฝาย 1 แห่ง"})
    import_list(office, agency, ("ชื่อโครงการ", "พื้นที่ดำเนินการ", "งบประมาณ (บาท)"), (WEIR, "อ.ปัว", 2_500_000.25))
    (grid,) = found(agency.get(f"/plans/{office.key}/projects"), "//form[@data-project-grid]")
    agency.post(grid.action, dict(grid.form_values()) | {grid.xpath(".//td/input/@name")[0]: "5,000,000"})
    assert do(office, working_copy).money("weir") == {2028: 5_000_000_00}
    weir = do(office, working_copy).items["weir"].body

    assert (before.part, before.flagship, before.facts.works) == (1, True, "construction")
    assert (weir.request, weir.output, len(weir.places)) == (before, "ฝาย 1 แห่ง", 1)
    assert do(office, undo, entry, entry, by="agency") is True
    assert (request(office).part, request(office).flagship, request(office).order) == (2, True, before.order)
    assert office.browser("planner").get(f"/plans/{office.key}/content/changes").status_code == 200


@pytest.mark.both_databases
def test_evidence_is_validated_kept_from_other_offices_and_sealed(office):
    do(office, propose_from_plan, ["road"])
    planner, page = office.browser("planner"), url(office, "proposals/road")
    form = form_of(planner, page) | {"works": "other", "note.": "หนังสือ <b>ยินยอม"}
    for wrong in (
        {"file.": (io.BytesIO(b"text"), "a.pdf")},
        {"ministry": "ก" * 201},
        {"ministry": "ก", "administration": "1"},
    ):
        refused = planner.post(page, form | wrong)
        assert (refused.status_code, found(refused, "//*[@name='note.']/@value")) == (422, [form["note."]])
    for _twice in range(2):
        planner.post(page, form | {"file.": (io.BytesIO(A_PDF), "แบบ.pdf")})
    (evidence,) = request(office, "road").evidence
    file = url(office, f"evidence/{evidence.sha256}")
    as_image = f"/plans/{office.key}/content/images/{evidence.sha256}"

    assert office.browser("agency").get(file).status_code == planner.get(as_image).status_code == 404
    office.play_to("sign_submission")
    planner.post(page, form_of(planner, page) | {"remove": found(planner.get(page), "//*[@name='remove']/@value")})
    assert request(office, "road").evidence == ()
    with office.browser("governor").get(file) as response:
        assert response.data == A_PDF
    with office.engine.reading() as read:
        logged = read.session.execute(select(FileRead.person_id, FileRead.name).filter_by(sha256=evidence.sha256))
        assert logged.all() == [("governor", "แบบ.pdf")]
        assert evidence.sha256 not in pictures_of(read.session, get_document(read.session, office.key), 1)
    assert office.browser("governor").get(as_image).status_code == 404
    sealed = do(office, edition_content, 1)
    with office.browser("governor").get(archive_url(office)) as response:
        archive = zipfile.ZipFile(io.BytesIO(response.data))
    assert reads_of(office, evidence) == [("governor", "แบบ.pdf", "saved")] * 2
    assert archive.read(f"evidence/{evidence.sha256}.pdf") == A_PDF
    assert (basis_of(sealed.content).source_edition, basis_of(sealed.content).envelope) == (1, ENVELOPE)


def test_a_read_of_a_file_that_two_plans_share_is_logged_for_each(office):
    with office.engine.unit_of_work(office.actor("planner")) as uow:
        first, second = uow.session.scalars(select(Document.id).limit(2)).all()
        for plan_id in (first, second, first):
            scan = UnattachedFile(plan_id, "scan.pdf", "a" * 64)
            record_file_read(
                uow.session,
                scan,
                access_method=FileAccessMethod.SHOWN,
                is_continuation=True,
                actor=uow.actor,
                now=uow.now,
            )

    assert sorted(logged.document_id for logged in office.rows(FileRead)) == sorted([first, second])


def attach_photo(office):
    """Attach a photograph as evidence. Return it, its URL as a picture, and a chapter that would show it."""
    do(office, propose_from_plan, ["road"])
    planner, page = office.browser("planner"), url(office, "proposals/road")
    planner.post(page, form_of(planner, page) | {"works": "other", "file.": (io.BytesIO(picture()), "a.png")})
    (evidence,) = request(office, "road").evidence
    chapter = Section(name="ภาพ", blocks=rich_blocks(Image(sha256=evidence.sha256, pixel_width=9, pixel_height=9)))
    return evidence, f"/plans/{office.key}/content/images/{evidence.sha256}", chapter


def test_a_photo_that_is_or_was_evidence_enters_no_chapter(office):
    _evidence, as_image, chapter = attach_photo(office)

    for is_withdrawn in (False, True):
        if is_withdrawn:
            do(office, withdraw_proposals, ["road"])
        with pytest.raises(ImageUnavailable):
            do(office, commands.add, chapter)
        assert office.browser("planner").get(as_image).status_code == 404


def test_evidence_that_a_chapter_already_shows_is_logged_and_is_neither_public_nor_printed(office, monkeypatch):
    evidence, as_image, chapter = attach_photo(office)
    with monkeypatch.context() as earlier_release:
        earlier_release.setattr(image_uses, "is_evidence", lambda *_arguments: False)
        do(office, commands.add, chapter)

    assert office.browser("planner").get(as_image).data == picture()
    office.play_to("sign_submission")
    assert office.browser("governor").get(as_image).data == picture()

    assert reads_of(office, evidence) == [("planner", "a.png", "shown"), ("governor", "a.png", "shown")]
    with office.engine.reading() as read:
        assert pictures_of(read.session, get_document(read.session, office.key), 1) == frozenset()
        manuscript = book_manuscript(read.session, content_file(read, office.key, 1)[1], site="", now=read.now)
    books = manuscript.print_book(pytest.fail, files=office.app.extensions["saanphaen"].files)[0]
    assert not any(page.images for page in PdfReader(io.BytesIO(books[BookFormat.PDF])).pages)


@pytest.mark.parametrize(
    "money", [{"งบประมาณ (บาท)": 800_000}, {"พ.ศ. 2571": 800_000, "พ.ศ. 2572": 100_000, "รวม": 900_000}]
)
def test_a_list_is_imported_without_a_development_plan_and_linked_later(bare, money):
    bare.open_action_plan()
    assert found(bare.browser("agency").get(url(bare)), "//*[@data-not-asked]")
    planner = bare.browser("planner")
    import_list(bare, planner, ("ชื่อโครงการ", "หน่วยงาน", *money), (WEIR, FARMING.name, *money.values()))
    register_plan(bare)
    assert found(planner.get(url(bare)), "//*[@data-namesakes]")
    do(bare, propose_from_plan, ["weir"])
    content = do(bare, working_copy)
    (project,) = content.every(Project)

    assert content.money() == {2028: 800_000_00}
    assert (project.body.reason, project.body.request.from_plan, project.body.stated_total) == ("ขาดน้ำ", True, None)


def test_an_import_leaves_out_other_years_and_flags_issues_only_with_a_development_plan(bare):
    bare.open_action_plan()
    planner = bare.browser("planner")
    budgets = {WEIR: "ปี 2571: 800,000 บาท; ปี 2572: 100,000 บาท", "ซ่อมถนน": "ปี 2574: 500,000 บาท", "ขุดสระ": "70,000 บาท"}
    rows = [(name, "การค้าชายแดน", budget) for name, budget in budgets.items()]
    preview = import_list(bare, planner, ("ชื่อโครงการ", "ประเด็นการพัฒนา", "งบประมาณ"), *rows)

    def unmatched():
        return [one.field for one in list_open_findings(do(bare, working_copy)) if one.code is Gap.UNMATCHED]

    assert found(preview, "//*[@data-other-years]/text()") == ["ระบบไม่นำเข้าแถวของปีงบประมาณอื่น: 3"]
    assert "เฉพาะปีงบประมาณ พ.ศ. 2571 รวม 870,000 บาท โดยนับรวมจำนวนเงินที่ไม่ระบุปี" in preview.text
    assert [one.body.name for one in do(bare, working_copy).every(Project)] == [WEIR, "ขุดสระ"]
    assert unmatched() == []
    register_plan(bare)
    planner.post(url(bare, "source"))
    assert unmatched() == ["issue", "issue"]


def test_a_planner_changes_many_restores_withdrawn_ones_and_adopts_a_newer_edition(office):
    planner, both = office.browser("planner"), ["weir", "road"]
    do(office, propose_from_plan, both)
    refused = planner.post(url(office), {"uid": both, "change": "ministry"})
    assert (refused.status_code, found(refused, "//*[@name='uid'][@checked]/@value")) == (422, both)
    planner.post(url(office), {"uid": both, "change": "ministry", "text": "กระทรวงคมนาคม"})
    first = office.rows(ContentChange)[-1].id + 1
    do(office, withdraw_proposals, both)
    assert not do(office, working_copy).every(Project)
    do(office, undo, first, first + 99)
    register_plan(office, "เกษตรยั่งยืน", basis_of(do(office, working_copy)).source_plan)
    assert do(office, working_copy).items["issue"].body.name == "เกษตรมูลค่าสูง"
    planner.post(url(office, "source"))

    assert do(office, working_copy).items["issue"].body.name == "เกษตรยั่งยืน"
    assert {request(office, uid).ministry for uid in both} == {"กระทรวงคมนาคม"}


def test_an_issue_that_the_development_plan_dropped_does_not_shift_the_others_numbers(office):
    do(office, propose_from_plan, ["weir"])
    do(office, commands.add, Project(name="ตลาดกลาง", links=(Link(kind=Kind.ISSUE, uid="issue"),)))
    register_plan(office, "ท่องเที่ยว", basis_of(do(office, working_copy)).source_plan, issue_uid="tourism")

    office.browser("planner").post(url(office, "source"))

    labels = [issue.label for issue in numbered_issues(do(office, working_copy)).values()]
    assert labels == ["1. ท่องเที่ยว", "2. เกษตรมูลค่าสูง"]


def test_a_project_proposed_twice_is_marked_on_both_pages(office):
    do(office, propose_from_plan, ["weir"])
    again = do(office, commands.add, Project(name=WEIR)).item.uid
    planner = office.browser("planner")

    assert found(planner.get(url(office)), "//tr[.//@data-alike]/@data-proposal") == ["weir", again]
    assert all(found(planner.get(url(office, f"proposals/{uid}")), "//@data-alike") for uid in ("weir", again))


@pytest.mark.parametrize(
    ("name", "theirs", "mine"), [("ministry", "กระทรวงคมนาคม", "กระทรวงมหาดไทย"), ("works", "training", "other")]
)
def test_an_older_request_form_keeps_a_colleagues_value(office, name, theirs, mine):
    do(office, propose_from_plan, ["weir"])
    page = url(office, "proposals/weir")
    refused = assert_keeps_a_colleagues_value(office.browser("planner"), page, name, theirs, mine)
    assert found(refused, "//*[@data-error-summary]//a/@href") == [f"#{name}"]
    assert found(refused, f"//*[@id='{name}'][@aria-invalid]")
    assert found(refused, f"//*[@id='{name}-error']")


def test_an_older_list_does_not_replace_a_colleagues_ministry(office):
    do(office, propose_from_plan, ["weir"])
    planner = office.browser("planner")
    older = OpenForm(planner, url(office), "change")
    do(office, edit_requests, ["weir"], RequestEdit({"ministry": "กระทรวงคมนาคม"}))
    refused = older.send({"uid": "weir", "change": "ministry", "text": "กระทรวงมหาดไทย"})
    assert (refused.status_code, request(office).ministry) == (409, "กระทรวงคมนาคม")
    assert OpenForm(planner, refused, "change").send().status_code == 303
    assert request(office).ministry == "กระทรวงมหาดไทย"


def test_the_page_of_a_proposal_asks_about_an_implausible_amount(office):
    do(office, propose_from_plan, ["weir"])
    planner, page = office.browser("planner"), url(office, "proposals/weir")
    assert not found(planner.get(page), "//*[@data-amount-question]")
    brief = form_of(planner, page, "@data-part")
    amount = next(name for name, value in brief.items() if "money" in name and value[:1].isdigit())
    planner.post(f"/plans/{office.key}/projects/weir", brief | {amount: "2,000,000,000"})
    assert "2,000,000,000" in found(planner.get(page), "string(//*[@data-fresh]//*[@data-amount-question])")


def test_a_planner_returns_a_proposal_after_the_call_and_then_declines_it(office):
    do(office, propose_from_plan, ["weir", "canal", "road"])
    office.play_to("rank")
    planner, agency = office.browser("planner"), office.browser("agency")
    answer = {"uid": "weir", "change": "return", "text": "ลดวงเงิน"}
    due = {"due:day": "1", "due:month": "1", "due:year": str(office.engine.clock.now().year + 544)}
    assert [planner.post(url(office), answer | more).status_code for more in ({}, due, due)] == [422, 303, 303]
    (task,) = office.engine.tasks(process_id="plan-part")
    assert "ลดวงเงิน" in agency.get(f"/tasks/{task.id}").text
    assert agency.get(f"/plans/{office.key}/content/weir", follow_redirects=True).request.path.endswith("/weir")
    assert len(found(agency.get(url(office)), "//*[@data-returned]")) == 1
    edits = [agency.post(url(office), {"uid": uid, "change": "part_1"}).status_code for uid in ("weir", "canal")]
    assert edits == [303, 403]

    answer |= {"change": "decline", "text": "ซ้ำซ้อน"}
    assert [browser.post(url(office), answer).status_code for browser in (agency, planner)] == [403, 303]
    assert "weir" not in do(office, working_copy).items
    assert not office.engine.tasks(process_id="plan-part")
    assert len(found(agency.get(url(office)), "//*[@data-answers]/p")) == 2
    assert "ซ้ำซ้อน" in agency.get("/notifications").text


def return_weir(office):
    due = office.engine.clock.now().date() + dt.timedelta(days=30)
    do(office, return_proposals, ["weir"], reason="ลดวงเงิน", due=due)
    return office.engine.tasks(process_id="plan-part")[0]


@pytest.mark.parametrize("step", ["close_collection", "rank", "committee_resolution", "sign_submission"])
def test_closing_the_call_or_sending_the_list_ends_a_return_and_keeps_its_revision(office, step):
    do(office, propose_from_plan, ["weir"])
    office.play_to(step)
    return_weir(office)
    agency = office.browser("agency")
    assert agency.post(url(office), {"uid": "weir", "change": "part_1"}).status_code == 303
    revised = request(office)
    if step in ("close_collection", "rank"):
        page = office.browser("planner").get(f"/tasks/{office.task(step).id}")
        assert WEIR in found(page, "//*[@data-open-returns]")[0].text_content()

    office.complete(step)

    assert not office.engine.tasks(process_id="plan-part")
    assert agency.post(url(office), {"uid": "weir", "change": "part_2"}).status_code == 403
    assert (request(office), "ยังอยู่ในบัญชี" in agency.get("/notifications").text) == (revised, True)


def test_a_revision_cannot_be_taken_back_once_the_list_is_sent(office):
    do(office, propose_from_plan, ["weir"])
    office.play_to("rank")
    task = return_weir(office)
    with office.engine.unit_of_work(office.actor("agency")) as uow:
        uow.tasks.complete(task.id, {})
    office.complete("rank")

    with pytest.raises(TaskFollowed), office.engine.unit_of_work(office.actor("agency")) as uow:
        uow.reopenings.reopen(task.id, reason="ขอแก้อีกครั้ง")


def test_the_upgrade_ends_a_return_that_outlived_the_sending(office, monkeypatch):
    do(office, propose_from_plan, ["weir"])
    office.play_to("rank")
    return_weir(office)
    office.engine.clock.advance(minutes=1)
    with monkeypatch.context() as earlier_release:
        earlier_release.setattr(open_returns, "CLOSING_STEP_IDS", ())
        office.complete("rank")

    with office.engine.unit_of_work() as uow:
        assert step_021._plans_with_outdated_returns(uow) == {office.document_id}
        step_021._end_outdated_returns(uow, office.document_id, None)

    assert not office.engine.tasks(process_id="plan-part")


def test_an_import_is_linked_to_the_plan_and_a_higher_amount_can_be_explained(office):
    agency = office.browser("agency")
    planner = office.browser("planner")
    import_list(office, agency, ("ชื่อโครงการ", "งบประมาณ (บาท)"), (WEIR, 2_500_000))
    content = do(office, working_copy)
    (project,) = content.every(Project)

    assert (project.body.reason, project.body.request.from_plan) == ("ขาดน้ำ", True)
    assert content.money() == {2028: 2_500_000_00}
    assert "2,000,000.25" in agency.get(f"/tasks/{office.task('propose').id}").text
    OpenForm(planner, f"/plans/{office.key}/findings?kind=above_plan", "reason").send({"reason": "ราคาวัสดุสูงขึ้น"})
    assert not found(planner.get(url(office)), "//*[@data-funding-conflict]")
