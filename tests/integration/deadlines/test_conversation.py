"""Who reads the notes on a task, and who may give it more time."""

import datetime as dt
from contextlib import closing
from dataclasses import replace
from types import SimpleNamespace
from unittest.mock import Mock

import pytest
from sqlalchemy import select, update

from saanphaen.engine import SYSTEM, NotAuthorized, events
from saanphaen.web.administration.privacy.anonymisation import anonymise
from saanphaen.web.administration.privacy.person import find_subject, named_subject
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.deadlines.conversation import commands, errors, queries, time_requests
from saanphaen.workflows.deadlines.conversation.commands import add_comment, answer_question, ask_colleague
from saanphaen.workflows.deadlines.conversation.form_files import file_answer
from saanphaen.workflows.deadlines.conversation.listener import close_unanswered_notes
from saanphaen.workflows.deadlines.conversation.models import CaseFile, CaseNote
from saanphaen.workflows.deadlines.conversation.permissions import TASK_SIDE, participant_in
from saanphaen.workflows.deadlines.conversation.time_requests import (
    decline_time,
    extend_by_order,
    grant_time,
    request_time,
)
from saanphaen.workflows.deadlines.conversation.time_rules import Extension, time_rule_for
from saanphaen.workflows.deadlines.due_dates import find_deadline
from saanphaen.workflows.deadlines.due_dates.escalation_recipients import Ownership, find_recipients
from saanphaen.workflows.deadlines.due_dates.extensions import Order
from saanphaen.workflows.deadlines.due_dates.models import TaskDeadline
from saanphaen.workflows.deadlines.overview import Cause
from saanphaen.workflows.deadlines.recalculation.notifications import notify_rescheduled_owners
from saanphaen.workflows.notifications.models import Notification
from saanphaen.workflows.organization.directory.position_holders import CachedPositions, OrganizationPositions
from saanphaen.workflows.organization.models import Person
from saanphaen.workflows.organization.roles import ROLES, group
from tests.support.deadlines.conversation import AGENCY, GOVERNOR, HEAD, NESDC, PLANNER, act, give_task
from tests.support.plans.editions import at_once
from tests.support.product import Product
from tests.support.security.identities import HOME

LATER = dt.date(2026, 3, 20)
SUPERIORS = {"governor", "deputy_governor", "province_office_head"}


@pytest.fixture
def product(sqlite_url, tmp_path):
    with closing(Product(sqlite_url, tmp_path)) as opened:
        yield opened


def reading_roles(product, task, note_id):
    """Return the roles in and above Lampang that read a note. Nobody in another province or agency may."""
    positions = {role.code: group(role.code, HOME[role.level]) for role in ROLES.values()}
    positions |= {"agency": AGENCY, "other agency": "agency@TH-52-OTHER", "other governor": "governor@TH-51"}
    with product.engine.reading() as read:
        note = read.session.get(CaseNote, note_id)
        return {
            role
            for role, position in positions.items()
            if participant_in(read, task, "someone", [position]).may_read(note)
        }


def asked(product, position):
    person = product.holder(position).actor.id
    with product.engine.reading() as read:
        return [found.note.id for found in queries.asked_of(read.session, person, [position])]


def test_who_reads_each_kind_of_note_for_every_role(product):
    task = give_task(product)
    task_side = SUPERIORS | {"agency", "province_strategy"}
    question = act(product, AGENCY, ask_colleague, task.id, product.holder(HEAD).actor.id, "Which length?")
    request = act(product, AGENCY, request_time, task.id, LATER, Cause.DISASTER)
    expected = {
        question: set(),
        act(product, HEAD, answer_question, question, "48 metres"): set(),
        request: task_side,
        act(product, PLANNER, decline_time, task.id, request): task_side,
        act(product, GOVERNOR, grant_time, task.id, LATER): task_side,
        act(product, AGENCY, add_comment, task.id, "Inside"): task_side,
        act(product, NESDC, add_comment, task.id, "Ours"): {"nesdc"},
        act(product, NESDC, add_comment, task.id, "To you", shared_with=TASK_SIDE): task_side | {"nesdc"},
        act(product, AGENCY, add_comment, task.id, "Reply", shared_with=NESDC): task_side | {"nesdc"},
    }

    assert {note: reading_roles(product, task, note) for note in expected} == expected


@pytest.mark.parametrize(
    ("sender", "holder", "reads"), [(PLANNER, GOVERNOR, True), (PLANNER, NESDC, False), (AGENCY, PLANNER, False)]
)
def test_somebody_who_waits_reads_only_within_their_own_office(product, sender, holder, reads):
    task = give_task(product, holder, sender=sender)
    note = act(product, holder, add_comment, task.id, "Inside")
    person = product.holder(sender).actor.id

    with product.engine.reading() as read:
        waiting = participant_in(read, task, person, [sender])
        assert waiting.sides
        assert waiting.may_read(read.session.get(CaseNote, note)) is reads
        told = read.session.scalars(select(Notification.person_id).where(Notification.kind == "task_note")).all()
        assert (person in told) is reads


def test_a_question_stays_in_the_province_and_closes_with_its_task(product):
    task = give_task(product)
    with pytest.raises(errors.NotAColleague):
        act(product, AGENCY, ask_colleague, task.id, product.holder(NESDC).actor.id, "Why?")
    question = act(product, AGENCY, ask_colleague, task.id, product.holder(HEAD).actor.id, "Why?")
    assert asked(product, HEAD) == [question]

    product.engine.complete(task.id, {}, product.holder(AGENCY).actor)

    assert asked(product, HEAD) == []
    with pytest.raises(errors.ConversationClosed):
        act(product, HEAD, answer_question, question, "Too late")


@pytest.mark.parametrize(("holder", "granter"), [(AGENCY, PLANNER), (PLANNER, HEAD), (GOVERNOR, HEAD)])
def test_time_is_granted_locally_and_its_texts_stay_out_of_the_audit_log_and_messages(product, holder, granter):
    task = give_task(product, holder)
    request = act(product, holder, request_time, task.id, LATER, Cause.DISASTER, "Private words")
    assert asked(product, granter) == [request]
    for other in (holder, "governor@TH-51", NESDC):
        with pytest.raises(NotAuthorized):
            act(product, other, grant_time, task.id, LATER)

    act(product, granter, grant_time, task.id, LATER, "Private words", request_id=request)

    assert asked(product, granter) == []
    with product.engine.reading() as read:
        deadline = find_deadline(read.session, task.id)
        assert (day_of(deadline.due), deadline.original_due) == (LATER, task.due_at)
        facts = read.session.scalars(select(Notification.facts)).all()
        assert "Private" not in repr([deadline, read.history.of_instance(task.instance_id), facts])


def test_a_superior_who_takes_the_task_over_is_no_longer_asked_for_time(product):
    task = give_task(product, PLANNER)
    request = act(product, PLANNER, request_time, task.id, LATER, Cause.DISASTER)
    assert asked(product, HEAD) == [request]

    with product.engine.unit_of_work(SYSTEM) as uow:
        assert queries.asked_of(uow.session, product.holder(HEAD).actor.id, [HEAD, PLANNER]) == []
        uow.tasks.assign(task.id, product.holder(HEAD).actor.id)

    assert asked(product, HEAD) == []


def test_only_the_governor_passes_the_latest_safe_date(product, monkeypatch):
    monkeypatch.setattr(time_requests, "find_safe_date", lambda *_: SimpleNamespace(latest=dt.date(2026, 3, 19)))
    task = give_task(product)

    with pytest.raises(errors.PastSafeDate):
        act(product, HEAD, grant_time, task.id, LATER)
    assert act(product, GOVERNOR, grant_time, task.id, LATER)


def test_a_cycle_date_needs_an_order_which_answers_the_request(product):
    task = product.task(f"{product.open_cycle(['TH-52'])}/TH-52", "work_plan")
    request = act(product, PLANNER, request_time, task.id, LATER, Cause.CIRCULAR)
    assert asked(product, NESDC) == [request]
    assert reading_roles(product, task, request) == SUPERIORS | {"province_strategy", "nesdc", "system_admin"}
    with pytest.raises(errors.DeadlineIsFixed):
        act(product, GOVERNOR, grant_time, task.id, LATER)

    order = Order(number="1/2569", dated=product.day(), authority="NESDC", reason="Flood")
    act(product, NESDC, extend_by_order, task.id, order, dt.date(2026, 3, 18))

    assert asked(product, NESDC) == []


def test_a_period_with_a_legal_basis_takes_a_cause_but_no_more_time(product):
    task = give_task(product)
    with product.engine.unit_of_work() as uow:
        uow.session.execute(update(TaskDeadline).values(basis="Section 12"))
        for key in (None, "FY2571-NEW/TH-52"):
            rule = time_rule_for(uow, replace(task, business_key=key), find_deadline(uow.session, task.id))
            assert rule.extension is Extension.FIXED

    with pytest.raises(errors.DeadlineIsFixed):
        act(product, AGENCY, request_time, task.id, LATER, Cause.STAFF)
    with pytest.raises(errors.DeadlineIsFixed):
        act(product, GOVERNOR, grant_time, task.id, LATER)
    assert act(product, AGENCY, request_time, task.id, None, Cause.STAFF)


def test_a_full_conversation_can_be_settled(product, monkeypatch):
    monkeypatch.setattr(commands, "MAX_NOTES", 1)
    task = give_task(product)

    act(product, AGENCY, add_comment, task.id, "First")
    with pytest.raises(errors.TooManyNotes):
        act(product, AGENCY, add_comment, task.id, "Second")
    assert act(product, HEAD, grant_time, task.id, LATER)


@pytest.mark.both_databases
def test_two_simultaneous_answers_give_one_result(database_url, tmp_path):
    with closing(Product(database_url, tmp_path)) as product:
        task = give_task(product)
        request = act(product, AGENCY, request_time, task.id, LATER, Cause.DISASTER)
        assert asked(product, HEAD) == [request]

        granted, declined = at_once(
            lambda: act(product, GOVERNOR, grant_time, task.id, LATER, request_id=request),
            lambda: act(product, HEAD, decline_time, task.id, request),
        )

        assert {type(granted), type(declined)} == {int, errors.NoteAlreadyAnswered}
        with product.engine.reading() as read:
            assert len(queries.task_notes(read.session, task.id)) == 2
            assert (day_of(read.tasks.get(task.id).due_at) == LATER) is isinstance(granted, int)


def test_a_superior_who_may_do_the_task_gives_it_no_time_while_a_colleague_has_it(product):
    task = give_task(product, PLANNER)
    planner = product.holder(PLANNER).actor.id
    with product.engine.unit_of_work() as uow:
        uow.tasks.offer(task.id, [HEAD])
        uow.tasks.assign(task.id, planner, reason="Busy")

    with pytest.raises(NotAuthorized):
        act(product, HEAD, grant_time, task.id, LATER)
    assert act(product, GOVERNOR, grant_time, task.id, LATER)


def test_a_note_stays_in_its_body_when_the_task_reaches_another(product):
    task = give_task(product, PLANNER)
    before = act(product, PLANNER, add_comment, task.id, "Before")
    with product.engine.unit_of_work() as uow:
        shared = uow.tasks.offer(task.id, [NESDC, "province_strategy@TH-51"])
    after = act(product, PLANNER, add_comment, task.id, "After")
    moved = replace(task, candidate_groups=(), assignee=product.holder("province_strategy@TH-51").actor.id)

    for note in (before, after):
        assert reading_roles(product, shared, note) == SUPERIORS | {"province_strategy"}
        assert reading_roles(product, moved, note) == SUPERIORS


def test_a_new_request_replaces_the_open_one_and_one_without_a_date_withdraws_it(product):
    task = give_task(product)
    first = act(product, AGENCY, request_time, task.id, LATER, Cause.STAFF)
    for _ in range(2):
        second = act(product, AGENCY, request_time, task.id, dt.date(2026, 3, 25), Cause.STAFF)
        assert asked(product, HEAD) == [second]
    with pytest.raises(errors.NoteAlreadyAnswered):
        act(product, HEAD, grant_time, task.id, LATER, request_id=first)

    act(product, AGENCY, request_time, task.id, None, Cause.STAFF)

    assert asked(product, HEAD) == []


def test_a_reopened_task_does_not_ask_again(product):
    task = give_task(product)
    act(product, AGENCY, request_time, task.id, LATER, Cause.STAFF)
    act(product, AGENCY, ask_colleague, task.id, product.holder(HEAD).actor.id, "Why?")

    with product.engine.unit_of_work() as uow:
        close_unanswered_notes(uow.session, Mock(events.TaskReopened, task_id=task.id), uow.now)

    assert asked(product, HEAD) == []


def test_anonymisation_replaces_a_name_in_notes(product):
    note = act(product, AGENCY, add_comment, give_task(product).id, "Ask Somsak Invented first")

    with product.engine.unit_of_work() as uow:
        reference = anonymise(uow, named_subject("Somsak Invented"), reason="On request").reference

    with product.engine.reading() as read:
        assert read.session.get(CaseNote, note).text == f"Ask {reference} first"


def test_anonymisation_keeps_only_the_files_of_submitted_forms(product):
    task = give_task(product)
    note = act(product, AGENCY, add_comment, task.id, "See the file")
    file = {"author": "retired", "name": "Somsak Invented.pdf", "sha256": "0" * 64, "size": 1, "media_type": ""}

    with product.engine.unit_of_work() as uow:
        uow.session.add(Person(id="retired", name="Somsak Invented"))
        replaced = CaseFile(task_id=int(task.id), **file)
        submitted = CaseFile(task_id=int(task.id), **file)
        uow.session.add_all([CaseFile(note_id=note, **file), replaced, submitted])
        uow.session.flush()
        submitted_id = submitted.id
    with product.engine.unit_of_work(product.holder(AGENCY).actor) as uow:
        uow.tasks.complete(task.id, {"evidence": file_answer(submitted_id)})
    with product.engine.unit_of_work() as uow:
        reference = anonymise(uow, find_subject(uow.session, "retired"), reason="On request").reference
        kept = uow.session.execute(select(CaseFile.id, CaseFile.name)).all()

    assert kept == [(submitted_id, f"{reference}.pdf")]


def test_a_local_task_that_names_a_person_escalates_within_their_province(product):
    ownership = Ownership(product.holder(PLANNER).actor.id, (), (), "TH", stays_local=True)

    with product.engine.reading() as read:
        positions = CachedPositions(OrganizationPositions(), read.session, read.now)
        recipients = find_recipients(positions, ownership, ("superior", "role:governor", "role:nesdc"))

    assert {recipient.group for recipient in recipients} == {HEAD, GOVERNOR}


def test_a_moved_due_date_of_a_vacant_governor_is_not_reported_outside_the_province(product):
    task = give_task(product, GOVERNOR)
    national = SimpleNamespace(person=product.holder(NESDC).actor.id)
    positions = OrganizationPositions()
    positions.holders_of = lambda *_: {NESDC: [national]}

    with product.engine.unit_of_work() as uow:
        notified = notify_rescheduled_owners(
            uow.session, {task.id: None}, task.due_at, key="moved", reason="", positions=positions, now=uow.now
        )

    assert notified == 0


def test_planners_give_time_for_the_plan_parts_that_they_assign(product):
    task = give_task(product)
    with product.engine.unit_of_work() as uow:
        part = replace(task, process_id="plan-part", business_key="Tourism · Lampang", instance_id="999999")
        rule = time_rule_for(uow, part, find_deadline(uow.session, task.id))

    assert rule.extension is Extension.LOCAL
    assert PLANNER in rule.deciders
