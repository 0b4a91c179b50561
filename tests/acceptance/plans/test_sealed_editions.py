"""A submitted edition cannot be changed by commands, repairs or concurrent requests."""

from __future__ import annotations

import io
from concurrent.futures import ThreadPoolExecutor, wait
from dataclasses import replace

import pytest
from sqlalchemy import select, text
from sqlalchemy.exc import DBAPIError

from saanphaen.engine import Actor
from saanphaen.workflows.organization.bodies import DecisionOutcome
from saanphaen.workflows.plans import commands
from saanphaen.workflows.plans.editions.lifecycle import files_of, get_edition, hash_files
from saanphaen.workflows.plans.errors import EditionFrozen, ReasonRequired
from saanphaen.workflows.plans.handover.seal_on_send import find_pending_return
from saanphaen.workflows.plans.handover.shown_content import (
    ShownChanged,
    editions_shown_by_task,
    ensure_shown_editions_unchanged,
)
from saanphaen.workflows.plans.models import Decision, PlanFile, Sending
from saanphaen.workflows.plans.states import EditionState, FileRole
from tests.acceptance.story import A_PDF, LETTER, MEETING, Story
from tests.support.plans.editions import LAMPANG, PLANNER, at_once, document, edition


def take_out(story: Story, number: int) -> None:
    """Take the files of an edition out, as the planner's page does."""
    with story.engine.reading() as read:
        files = files_of(read.session, get_edition(read.session, document(story, read.session), number))
    for file in files:
        with story.engine.unit_of_work(PLANNER) as uow:
            commands.detach_file(uow, file.id)


def test_an_edition_is_sealed_by_the_step_that_sends_it_to_a_body(story: Story) -> None:
    story.open_cycle(LAMPANG)
    story.to_draft(LAMPANG)
    first = story.upload(LAMPANG)
    assert edition(story, first).state == EditionState.DRAFT

    story.do("draft", {"edition": first, "substance_changed": False}, unit=LAMPANG)

    sealed = edition(story, first)
    assert (sealed.state, sealed.sealed_at) == (EditionState.SUBMITTED, story.clock.now())
    with pytest.raises(EditionFrozen):
        take_out(story, first)
    assert story.upload(LAMPANG) == first + 1
    assert edition(story, first).hash == sealed.hash
    with story.engine.reading() as read:
        (sent,) = read.session.scalars(select(Sending))
        assert (sent.edition_number, sent.edition_hash, sent.element_id) == (first, sealed.hash, "draft")


@pytest.mark.parametrize("corrected", [False, True])
def test_what_waits_for_the_signature_is_sealed(story: Story, *, corrected: bool) -> None:
    """After the consultation's amendment, and after a national return: the two ways on which nothing was frozen."""
    story.open_cycle(LAMPANG)
    if corrected:
        story.to_review(LAMPANG)
        story.do("screen", {}, "return", plan=LAMPANG, comment="ขาดข้อมูลเปรียบเทียบ")
        story.do("correct", {"edition": story.upload(LAMPANG), "substance_changed": False}, unit=LAMPANG)
    else:
        story.to_draft(LAMPANG)
        story.do("draft", {"edition": story.upload(LAMPANG), "substance_changed": True}, unit=LAMPANG)
        story.consult(LAMPANG, disposition="accepted")
        story.do("committee_resolution", MEETING, "approve", unit=LAMPANG)

    assert story.open(LAMPANG) == ["sign_submission"]
    assert edition(story, 2).state != EditionState.DRAFT
    with pytest.raises(EditionFrozen):
        take_out(story, 2)


@pytest.mark.both_databases
def test_the_database_itself_keeps_what_was_sent(story: Story) -> None:
    story.open_cycle(LAMPANG)
    stored = story.store.put(io.BytesIO(A_PDF))
    with story.engine.unit_of_work(PLANNER) as uow:
        commands.attach_file(uow, story.key(LAMPANG), stored, name="สำรวจ.pdf", role=FileRole.SURVEY, to_edition=False)
    story.to_committee(LAMPANG)

    for statement in (
        "UPDATE plan_edition SET state = 'draft'",
        "UPDATE plan_edition SET hash = 'x'",
        "UPDATE plan_edition SET sealed_at = NULL",
        "DELETE FROM plan_edition",
        "UPDATE plan_file SET sha256 = 'x'",
        "UPDATE plan_file SET id = id + 100",
        "DELETE FROM plan_file WHERE edition_id IS NOT NULL",
        "DELETE FROM plan_file WHERE edition_id IS NULL",
        "UPDATE plan_sending SET reason = 'x'",
        "DELETE FROM plan_sending",
    ):
        with (
            pytest.raises(DBAPIError, match=r"do(es)? not change|append-only"),
            story.engine.unit_of_work(PLANNER) as uow,
        ):
            uow.session.execute(text(statement))


def _keep_with_plan(story: Story, name: str) -> int:
    stored = story.store.put(io.BytesIO(A_PDF))
    with story.engine.unit_of_work(PLANNER) as uow:
        kept = commands.attach_file(uow, story.key(LAMPANG), stored, name=name, role=FileRole.SURVEY, to_edition=False)
    return kept.file_id


def test_the_database_itself_keeps_a_late_file_once_a_body_has_decided_with_it(story: Story) -> None:
    story.open_cycle(LAMPANG)
    story.to_committee(LAMPANG)
    story.clock.advance(minutes=1)
    before = _keep_with_plan(story, "ก่อนมติ.pdf")
    story.do("committee_resolution", MEETING, "approve", unit=LAMPANG)
    story.clock.advance(minutes=1)
    after = _keep_with_plan(story, "หลังมติ.pdf")

    for statement in ("DELETE FROM plan_file", "UPDATE plan_file SET sha256 = 'x'"):
        with story.engine.unit_of_work(PLANNER) as uow:
            uow.session.execute(text(f"{statement} WHERE id = {after}"))
        with pytest.raises(DBAPIError, match="do not change"), story.engine.unit_of_work(PLANNER) as uow:
            uow.session.execute(text(f"{statement} WHERE id = {before}"))


@pytest.mark.both_databases
def test_files_of_the_plan_as_a_whole_wait_for_a_signature_that_has_looked_at_them(story: Story) -> None:
    """Between the governor's comparison and his commit, one file is to be taken out and another added."""
    story.open_cycle(LAMPANG)
    story.to_committee(LAMPANG)
    story.do("committee_resolution", MEETING, "approve", unit=LAMPANG)
    story.clock.advance(minutes=1)
    shown = _keep_with_plan(story, "เห็น.pdf")
    task = story.task("sign_submission", LAMPANG)
    with story.engine.reading() as read:
        seen = editions_shown_by_task(read.session, task)

    def remove() -> None:
        with story.engine.unit_of_work(PLANNER) as uow:
            commands.detach_file(uow, shown)

    with ThreadPoolExecutor(2) as pool, story.engine.unit_of_work(Actor("governor", "governor@TH-52")) as uow:
        ensure_shown_editions_unchanged(uow.session, uow.tasks.hold(task.id), seen)
        removed, added = pool.submit(remove), pool.submit(_keep_with_plan, story, "ไม่เห็น.pdf")
        assert not wait([removed, added], timeout=0.3).done
        uow.tasks.complete(task.id, LETTER | {"outcome": "sign"}, outcome="sign")

    assert isinstance(removed.exception(), EditionFrozen)
    with story.engine.reading() as read:
        signed = document(story, read.session).submitted_at
        files = [read.session.get_one(PlanFile, one) for one in (shown, added.result())]
        assert [file.uploaded_at > signed for file in files] == [False, True]


@pytest.mark.both_databases
def test_files_come_before_the_seal_or_go_to_the_next_edition(story: Story) -> None:
    """The planner sends the draft from one window while files are added and taken out in others."""
    story.open_cycle(LAMPANG)
    story.to_draft(LAMPANG)
    first = story.upload(LAMPANG)
    task = story.task("draft", LAMPANG)
    other = story.store.put(io.BytesIO(A_PDF + b"\n"))

    def add() -> int | None:
        with story.engine.unit_of_work(PLANNER) as uow:
            return commands.attach_file(uow, story.key(LAMPANG), other, name="ข.pdf", role=FileRole.PLAN).edition

    sent, added, _out = at_once(
        lambda: story.engine.complete(task.id, {"edition": first, "substance_changed": False}, PLANNER),
        add,
        lambda: take_out(story, first),
    )

    with story.engine.reading() as read:
        plan = document(story, read.session)
        sendings = read.session.scalars(select(Sending)).all()
        if isinstance(sent, Exception):  # every file was taken out before
            assert not sendings
            return
        sealed = get_edition(read.session, plan, first)
        assert [row.edition_hash for row in sendings] == [sealed.hash] == [hash_files(files_of(read.session, sealed))]
        assert added in (first, first + 1) or isinstance(added, Exception)


def _before_the_governor(story: Story):
    """The task of signing, what it shows, and the number of an edition that came later."""
    story.open_cycle(LAMPANG)
    story.to_committee(LAMPANG)
    story.do("committee_resolution", MEETING, "approve", unit=LAMPANG)
    second = story.upload(LAMPANG)
    task = story.task("sign_submission", LAMPANG)
    with story.engine.reading() as read:
        seen = editions_shown_by_task(read.session, task)
    return task, seen, second


def test_a_decision_on_what_was_not_shown_is_refused(story: Story) -> None:
    """The page that the governor sends names another edition than the one that lies before him."""
    task, stands, second = _before_the_governor(story)
    assert [(one.plan_key, one.edition) for one in stands] == [(story.key(LAMPANG), 1)]
    seen = [replace(stands[0], edition=second)]

    with pytest.raises(ShownChanged) as refused, story.engine.unit_of_work(Actor("governor", "governor@TH-52")) as uow:
        ensure_shown_editions_unchanged(uow.session, uow.tasks.hold(task.id), seen)
    (change,) = refused.value.changes
    assert (change.shown_number, change.now, change.changed_at) == (second, 1, story.clock.now())
    assert story.open(LAMPANG) == ["sign_submission"]


def test_history_names_the_hash_that_the_signer_returned(story: Story) -> None:
    story.open_cycle(LAMPANG)
    story.to_committee(LAMPANG)
    story.do("committee_resolution", MEETING, "approve", unit=LAMPANG)

    story.do("sign_submission", {}, "return", unit=LAMPANG, comment="แก้บทนำ")

    with story.engine.reading() as read:
        last = read.session.scalars(select(Decision).order_by(Decision.id.desc())).first()
        assert last is not None
        said = (last.body, last.outcome, last.comment, last.edition_number, last.edition_hash)
    assert said == ("governor", DecisionOutcome.RETURN, "แก้บทนำ", 1, edition(story, 1).hash)


def test_a_returned_edition_goes_back_unchanged_only_with_a_reason(story: Story) -> None:
    story.open_cycle(LAMPANG)
    story.to_committee(LAMPANG)
    story.do("committee_resolution", MEETING, "return", unit=LAMPANG, comment="ตัวชี้วัดไม่มีข้อมูลฐาน")
    with story.engine.reading() as read:
        standing = find_pending_return(read.session, document(story, read.session))
        assert standing is not None
        assert standing.comment == "ตัวชี้วัดไม่มีข้อมูลฐาน"

    again = {"edition": 1, "substance_changed": False}
    with pytest.raises(ReasonRequired):
        story.do("amend", again, unit=LAMPANG)
    assert story.open(LAMPANG) == ["amend"]
    story.do("amend", again, unit=LAMPANG, comment="ข้อมูลฐานอยู่ในภาคผนวก ง แล้ว")

    assert story.open(LAMPANG) == ["committee_resolution"]
    with story.engine.reading() as read:
        assert find_pending_return(read.session, document(story, read.session)) is None
    story.do("committee_resolution", MEETING, "approve", unit=LAMPANG)
    story.do("sign_submission", LETTER, "sign", unit=LAMPANG)
