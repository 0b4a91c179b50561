"""Documents are generated after sealing, decisions wait for them, and a failure never blocks a plan permanently."""

from __future__ import annotations

import hashlib
from unittest.mock import Mock

import pytest
from sqlalchemy import select, text
from sqlalchemy.exc import DBAPIError

from saanphaen.workflows.plans.content import commands
from saanphaen.workflows.plans.content.objects.kinds import Project
from saanphaen.workflows.plans.documents import book_jobs, print_data, print_orders
from saanphaen.workflows.plans.documents.errors import DocumentsNotReady, DocumentsSettled, NotPrinted, PrintProblem
from saanphaen.workflows.plans.documents.forms import BookFormat, Format
from saanphaen.workflows.plans.documents.models import BookPrinting, GeneratedDocument, Printing, Template
from saanphaen.workflows.plans.documents.queries import find_editions_by_code
from saanphaen.workflows.plans.documents.remaining_forms import RemainingFormRenderer, retry_forms
from saanphaen.workflows.plans.documents.render_job import FormRenderer
from saanphaen.workflows.plans.documents.rendering.style import DocumentStyle
from saanphaen.workflows.plans.editions.required_files import missing_files_at_step, signing_step_for
from saanphaen.workflows.plans.editions.submission_package import build_submission_package
from saanphaen.workflows.plans.models import PlanFile
from saanphaen.workflows.plans.signing.document_evidence import EDITION_DECIDED, EDITION_PRINTED
from saanphaen.workflows.plans.states import FileRole
from tests.acceptance.story import MEETING, Story
from tests.support.plans.editions import LAMPANG, at_once, doing, edition


def sent_on(story: Story) -> None:
    story.open_cycle(LAMPANG)
    story.to_draft(LAMPANG)
    doing(story)(commands.add, Project(name="ฝาย"))
    story.do("draft", {"edition": story.upload(LAMPANG, FileRole.PLAN), "substance_changed": False}, unit=LAMPANG)


def resolve(story: Story, outcome: str = "approve") -> None:
    task = story.task("committee_resolution", LAMPANG)
    story.engine.complete(task.id, {**MEETING, "outcome": outcome, "comment": "มติ"}, story.actor(task), outcome=outcome)


def lacks_forms(story: Story) -> set[bool]:
    document, first = story.document(LAMPANG), edition(story, 1)
    with story.engine.reading() as read:
        named = " ".join(build_submission_package(read.session, document, first).missing)
        return {
            FileRole.FORMS in missing_files_at_step(read.session, signing_step_for(document), document, first),
            "จ.1" in named,
        }


@pytest.mark.both_databases
def test_a_decision_waits_for_the_papers_and_names_their_hashes(story: Story) -> None:
    sent_on(story)
    sealed = edition(story, 1).hash
    with story.engine.unit_of_work() as uow:
        usual = {"digits": "thai", "money": "baht", "font": "Sarabun", "note": "", "actor": "", "capacity": ""}
        for unit, year, source in (("", 2570, ""), ("", 2570, "\n#broken"), ("", 2571, ""), ("TH-51", 2570, "")):
            uow.session.add(Template(unit=unit, from_year=year, source=source, at=uow.now, **usual))
    with pytest.raises(DocumentsNotReady):
        resolve(story)

    assert sorted(at_once(*[FormRenderer(story.engine, site="").print_due] * 2)) == [0, 1]
    resolve(story)

    with story.engine.reading() as read:
        printing = read.session.scalars(select(Printing)).one()
        assert (printing.version, '"line":2' in printing.troubles) == ("1", True), "the last good one"
        hashes = sorted(
            hashlib.sha256(body).hexdigest() for body in read.session.scalars(select(GeneratedDocument.body))
        )
        (found,) = find_editions_by_code(read.session, printing.code, now=read.now)
        assert (found.verdict, found.body) == ("decided", "province_committee")
    history = story.engine.history(story.task("sign_submission", LAMPANG).instance_id, limit=1_000)
    (line,) = (one.details for one in history if one.kind == EDITION_DECIDED)
    assert (sorted(document["sha256"] for document in line["printed"]), len(hashes), line["hash"]) == (
        hashes,
        1,
        sealed,
    )
    assert lacks_forms(story) == {False}
    with pytest.raises(DBAPIError, match="append-only"), story.engine.unit_of_work() as uow:
        uow.session.execute(text("DELETE FROM paper_file"))


@pytest.mark.both_databases
def test_the_other_forms_follow_the_decision_in_the_version_of_the_summary(story: Story, monkeypatch) -> None:
    sent_on(story)
    monkeypatch.setattr(print_data, "render_forms", lambda form, *given: f"{form} {given[2].version}".encode())
    FormRenderer(story.engine, site="").print_due()
    resolve(story)
    with story.engine.unit_of_work() as uow:
        usual = {"digits": "thai", "money": "baht", "font": "Sarabun", "note": "", "actor": "", "capacity": ""}
        uow.session.add(Template(unit="", from_year=2570, source="", at=uow.now, **usual))
    renderer = RemainingFormRenderer(story.engine, site="")
    with monkeypatch.context() as broken:
        broken.setattr(print_data, "render_forms", None)
        assert (renderer.print_due(), renderer.print_due()) == (1, 0)

    for claimed in (2, 0):
        with story.engine.unit_of_work() as uow:
            retry_forms(uow, uow.session.scalars(select(PlanFile).where(PlanFile.role == "content")).one())
        assert renderer.print_due() == claimed

    history = story.engine.history(story.task("sign_submission", LAMPANG).instance_id, limit=1_000)
    first, line = (entry.details for entry in history if entry.kind == EDITION_PRINTED)
    assert [document["name"] for document in first["printed"]] == ["แบบ จ.1 และ จ.1-1.pdf", "แบบ จ.1.pdf"]
    hashes = {hashlib.sha256(f"{form} {DocumentStyle().version}".encode()).hexdigest() for form in Format}
    assert ({document["sha256"] for document in line["printed"]}, line["hash"]) == (hashes, edition(story, 1).hash)


@pytest.mark.both_databases
def test_during_a_rush_the_worker_prints_only_what_a_decision_waits_for(story: Story, monkeypatch) -> None:
    def poll():
        for kind in (FormRenderer, RemainingFormRenderer):
            (renderer := kind(story.engine, site=""))(story.clock.now())
            renderer.wait(60)
        with story.engine.reading() as read:
            return set(read.session.scalars(select(GeneratedDocument.format)))

    monkeypatch.setattr(print_data, "render_forms", lambda form, *_given: form.encode())
    sent_on(story)
    assert poll() == {Format.SUMMARY}

    story.clock.advance(seconds=9)
    resolve(story)
    story.clock.advance(seconds=9)
    assert poll() == {Format.SUMMARY}

    story.clock.advance(seconds=1)
    assert poll() == set(Format)


def test_a_rush_that_never_ends_puts_the_briefs_off_for_a_quarter_of_an_hour(story: Story, monkeypatch) -> None:
    def poll_after_a_summary(**later: int) -> set[str]:
        story.clock.advance(**later)
        with story.engine.unit_of_work() as uow:
            uow.session.scalars(select(Printing)).one().changed_at = uow.now
        (renderer := RemainingFormRenderer(story.engine, site=""))(story.clock.now())
        renderer.wait(60)
        with story.engine.reading() as read:
            return set(read.session.scalars(select(GeneratedDocument.format)))

    monkeypatch.setattr(print_data, "render_forms", lambda form, *_given: form.encode())
    sent_on(story)
    FormRenderer(story.engine, site="").print_due()

    assert poll_after_a_summary(minutes=14) == {Format.SUMMARY}
    assert poll_after_a_summary(minutes=1) == {Format.SUMMARY, Format.PDF}


@pytest.mark.parametrize(("failures", "error", "stored"), [(2, "", len(Format)), (3, PrintProblem.MACHINE, 1)])
def test_the_worker_tries_failed_briefs_three_times(story: Story, monkeypatch, failures, error, stored) -> None:
    failure = NotPrinted(PrintProblem.MACHINE, "No space left on device")
    monkeypatch.setattr(print_data, "render_forms", Mock(side_effect=[b"1", *[failure] * failures, b"2", b"3", b"4"]))
    sent_on(story)
    FormRenderer(story.engine, site="").print_due()

    for _hour in range(4):
        RemainingFormRenderer(story.engine, site="").print_due()
        story.clock.advance(hours=1)

    with story.engine.reading() as read:
        job = RemainingFormRenderer.find(read.session, str(read.session.scalar(select(Printing.file_id))))
        assert (job.error, len(read.session.scalars(select(GeneratedDocument)).all())) == (error, stored)


def test_the_briefs_fall_back_to_the_built_in_template_and_say_so(story: Story, monkeypatch) -> None:
    def render(form, _file, _imprint, style):
        if (form, style.version) == (Format.PDF, "1"):
            raise NotPrinted(PrintProblem.TIME, "slow")
        return style.version.encode()

    monkeypatch.setattr(print_data, "render_forms", render)
    sent_on(story)
    with story.engine.unit_of_work() as uow:
        usual = {"digits": "thai", "money": "baht", "font": "Sarabun", "note": "", "actor": "", "capacity": ""}
        uow.session.add(Template(unit="", from_year=2570, source="", at=uow.now, **usual))

    for kind in (FormRenderer, RemainingFormRenderer):
        kind(story.engine, site="").print_due()

    with story.engine.reading() as read:
        versions = dict(read.session.execute(select(GeneratedDocument.format, GeneratedDocument.body)).all())
        assert versions == dict.fromkeys(Format, b"1") | {Format.PDF: DocumentStyle().version.encode()}
        assert '"version":"1"' in read.session.scalar(select(Printing.troubles))


def test_papers_that_cannot_be_made_leave_ways_out(story: Story, monkeypatch) -> None:
    sent_on(story)
    press = FormRenderer(story.engine, site="")

    def do(verb, *arguments: object) -> None:
        with story.engine.unit_of_work() as uow:
            verb(uow, uow.session.scalars(select(PlanFile).where(PlanFile.role == "content")).one(), *arguments)

    def failing(error: BaseException) -> None:
        def printed(*_arguments: object) -> bytes:
            raise error

        monkeypatch.setattr(print_data, "render_forms", printed)

    with pytest.raises(DocumentsSettled):
        do(print_orders.waive, "ไม่รอ")
    failing(SystemExit())
    for _worker_that_dies in range(3):
        with pytest.raises(SystemExit):
            press.print_due()
        assert press.print_due() == 0, "it is lent"
        story.clock.advance(seconds=30)
    assert (press.print_due(), press.print_due()) == (1, 0), "the fourth gives it up"
    for error in (KeyError(), NotPrinted(PrintProblem.TIME, "slow")):
        failing(error)
        do(print_orders.retry_printing)
        assert press.print_due() == 1
    with pytest.raises(DocumentsNotReady):
        resolve(story)

    do(print_orders.waive, "แผนใหญ่เกินไป")
    resolve(story)

    assert lacks_forms(story) == {True}


def test_an_edition_is_returned_without_waiting(story: Story) -> None:
    sent_on(story)

    resolve(story, "return")

    assert "committee_resolution" not in story.open(LAMPANG)


@pytest.mark.both_databases
def test_two_who_ask_get_one_book_which_goes_with_the_content_of_its_draft(
    story: Story, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(
        print_data, "render_book", lambda *_given, **_named: {form: form.encode() for form in BookFormat}
    )
    story.open_cycle(LAMPANG)
    story.to_draft(LAMPANG)
    project = doing(story)(commands.add, Project(name="ฝาย"))
    with story.engine.reading() as read:
        file = read.session.scalars(select(PlanFile).where(PlanFile.role == FileRole.CONTENT)).one()

    def ask() -> None:
        with story.engine.unit_of_work() as uow:
            book_jobs.ask_for_book(uow, file)

    assert at_once(ask, ask) == [None, None]
    assert sorted(at_once(*[book_jobs.BookRenderer(story.engine, site="").print_due] * 2)) == [0, 1]

    with story.engine.reading() as read:
        assert book_jobs.read_stored_book(read.session, file, BookFormat.DOCX) == b"book-docx"
    doing(story)(commands.remove, project.item.uid, revision=project.item.revision)
    with story.engine.reading() as read:
        assert read.session.scalars(select(BookPrinting.file_id)).all() == []
