"""The way to a round's register from its tasks and from the page of its plan."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import asdict
from typing import Final, NamedTuple

from flask_login import current_user

from engine import NotAuthorized, Task
from web.core.composition import Reading, composition, reading_at_hand
from web.core.task_panels.registry import Panels
from web.core.task_panels.slots import Contribution
from web.participation.opinions.blueprint import blueprint
from web.participation.opinions.current_round import Opened, open_round
from web.participation.opinions.queue import steps_left
from web.plans.attachments.personal_data import book_concerns
from web.plans.attachments.read_permissions import readable_file
from web.plans.plan_page.page import may_draft
from web.processes.tasks.page_sections.required_files import Lacking
from workflows.core.form_values import mapping, text
from workflows.organization.assignees import ANSWERS_OF_AN_OFFICE
from workflows.participation.opinions.answers.effect_status import Standing, current_edition
from workflows.participation.opinions.answers.lost_effects import (
    Loss,
    losses_in,
    rounds_in_doubt,
    rounds_with_effects,
    statuses_in,
)
from workflows.participation.opinions.answers.report import Row, rows_of
from workflows.participation.opinions.process.closing import open_rounds
from workflows.participation.opinions.process.guards import GATED
from workflows.participation.opinions.process.unanswered_check import tally
from workflows.participation.opinions.process.waivers import goes_unpublished
from workflows.participation.opinions.public_queries import PublicRound, as_public, sealed_hash
from workflows.participation.opinions.rounds import Round, find_round_of_task, round_of
from workflows.plans.access.masked_variables import masked_variables
from workflows.plans.content.public_editions import sealed_files
from workflows.plans.editions.lifecycle import find_document, last_edition
from workflows.plans.editions.required_files import AMENDING, ANSWERING, INVITING, MEETING, MINUTES, PUBLISHING, SIGNING
from workflows.plans.editions.task_edition import editions_before
from workflows.plans.errors import PlanNotFound
from workflows.plans.models import Document, OpinionGroup, PlanFile
from workflows.plans.states import FileRole

_IN_A_ROUND: Final = frozenset({MINUTES, ANSWERING, AMENDING, PUBLISHING})
_MOST_QUOTED: Final = 3


class LostTopics(NamedTuple):
    """The topics of one round that have lost an effect in an edition."""

    opened: Opened
    edition: int
    topics: int
    unexplained: Sequence[int]
    rows: Sequence[Row]  # the first few


def install_panels(panels: Panels) -> None:
    """Offer to the task page what this room knows of a task."""
    panels.contribute(register_slots, order=1, details=[])
    panels.contribute(books_slots, order=1, details=[])
    panels.contribute(lambda _read, _task: Contribution("opinions/slots/lost_effects.html"), order=1, details=[])
    panels.add_news(*MEETING, lambda _read, _task: {"least_window": composition().settings.least_window_days})


def books_slots(read: Reading, task: Task) -> Contribution | None:
    """Tell whoever signs an invitation or a submission what becomes public, and what personal data is in it."""
    published = _edition_to_publish(read, task) if task.ended_at is None else None
    if published is None:
        return None
    books = sealed_files(read.session, *published, FileRole.PLAN)
    readable = (book for book in books if _may_read(read, published[0], book))
    context = {
        "names": [book.name for book in books if task.element_id == INVITING],
        "checks": [asdict(concern) for book in readable for concern in book_concerns(book.name, book)],
        "has_content": task.element_id == INVITING and sealed_hash(read.session, *published) is not None,
    }
    return Contribution("opinions/slots/books.html", context)


def _edition_to_publish(read: Reading, task: Task) -> tuple[Document, int | None] | None:
    """Return the edition that becomes public with this signature, or after the approval that it asks for."""
    if not composition().settings.public_site:
        return None
    if (task.process_id, task.element_id) == (MINUTES[0], INVITING):
        opens_window = "last_day" in mapping(task.variables.get("meeting"))
        round_ = find_round_of_task(read.session, task) if opens_window else None
        return (round_.document, round_.consultation.edition_number) if round_ else None
    document = find_document(read.session, task.business_key or "") if task.element_id == SIGNING else None
    if document is None or document.is_action_plan:
        return None
    return document, editions_before(read.session, task).get(document.plan_key)


def _may_read(read: Reading, document: Document, book: PlanFile) -> bool:
    try:
        readable_file(read, document.plan_key, book.id)
    except (NotAuthorized, PlanNotFound):
        return False
    return True


def register_slots(read: Reading, task: Task) -> Contribution | None:
    """How far the answers are and what is left."""
    step = (task.process_id, task.element_id)
    key = text(task.variables, "round") if task.process_id == ANSWERS_OF_AN_OFFICE else ""
    if step in _IN_A_ROUND and (round_ := find_round_of_task(read.session, task)):
        key = round_.key
    elif task.element_id in GATED and task.ended_at is None:
        key = _holding_up(read, task.business_key or "")
    if (opened := _find(read, key)) is None:
        return None
    is_due = task.ended_at is None and step != MINUTES and (opened.is_drafter or opened.may_answer)
    context = {
        "opened": opened,
        "done": opened.progress(read),
        "steps": steps_left(read, opened, None if opened.owner else tally(read.session, opened.round))
        if is_due
        else [],
        "request": text(masked_variables(task.process_id, task.variables), "request"),
        "announces": step == MINUTES and opened.may_work and opened.round.consultation.window_opens_at,
        "publishes": step == PUBLISHING and not opened.owner,
    }
    return Contribution("opinions/slots/register.html", context)


@blueprint.app_template_global()
def register_of(plan_key: str, number: int) -> Opened | None:
    """Return a round where the signed-in person may open its register."""
    with reading_at_hand() as read:
        return _find(read, f"{plan_key}/{number}")


@blueprint.app_template_global()
def lost_effects(task: Task, chosen: Lacking | None) -> tuple[list[LostTopics], list[Opened]]:
    """Return the lost effects in an open task's editions, and for deciders the rounds that cannot be checked."""
    found, unchecked, submits = [], [], chosen and chosen.field
    with reading_at_hand() as read:
        for round_, edition in _rounds_to_check(read, task, chosen):
            statuses = statuses_in(read.session, round_, edition=edition)
            losses = [Loss(effect, status) for effect, status in statuses if status.loss]
            is_unchecked = not submits and any(status.standing is Standing.OTHER_BOOK for _effect, status in statuses)
            opened = _find(read, round_.key) if losses or is_unchecked else None
            if opened is None or opened.owner:
                continue
            if is_unchecked:
                unchecked.append(opened)
            if losses:
                found.append(_lost_topics(read, opened, losses))
    return found, unchecked


@blueprint.app_template_global()
def lost_in_edition(plan_key: str, edition: int) -> list[LostTopics]:
    """Return the lost effects in an edition. An older edition has lost none, unless the plan went back to it."""
    found = []
    with reading_at_hand() as read:
        for round_ in rounds_with_effects(read.session, [plan_key]):
            is_older = edition < (round_.consultation.amended_number or round_.consultation.edition_number or 0)
            if is_older and edition != current_edition(read.session, round_.document):
                continue
            losses = losses_in(read.session, round_, edition=edition)
            if losses and (opened := _find(read, round_.key)) and not opened.owner:
                found.append(_lost_topics(read, opened, losses))
    return found


@blueprint.app_template_global()
def round_as_public(round_id: int) -> PublicRound:
    """Return what the public is told about a round."""
    with reading_at_hand() as read:
        return as_public(read.session, round_of(read.session, round_id), now=read.now)


def _lost_topics(read: Reading, opened: Opened, losses: Sequence[Loss]) -> LostTopics:
    unexplained = [one.effect.group_id for one in losses if one.status.needs_reason]
    topics = list(dict.fromkeys([*unexplained, *(one.effect.group_id for one in losses)]))
    edition = losses[0].status.edition
    rows = rows_of(read.session, opened.round, OpinionGroup.id.in_(topics[:_MOST_QUOTED]), edition=edition)
    return LostTopics(opened, edition, len(topics), unexplained, rows)


def _rounds_to_check(read: Reading, task: Task, chosen: Lacking | None) -> Iterator[tuple[Round, int | None]]:
    session, key = read.session, task.business_key
    if task.ended_at is not None or not key:
        return
    if chosen and chosen.field:
        for one in rounds_with_effects(session, [key]):
            if newest := last_edition(session, one.document):
                yield (
                    one,
                    min(chosen.edition or newest.number, newest.number)
                    if may_draft(current_user, one.document)
                    else None,
                )
    elif task.element_id in GATED:
        yield from ((one, None) for one in rounds_with_effects(session, [key]))
    elif editions := editions_before(session, task):
        yield from ((one, editions[one.document.plan_key]) for one in rounds_in_doubt(session, editions))


def _holding_up(read: Reading, plan_key: str) -> str:
    """Return the key of the unfinished round for which the gate is likeliest to refuse a plan; empty where none."""
    rounds = (one for one in open_rounds(read.session, plan_key) if not goes_unpublished(read.session, one))
    counted = {one.key: tally(read.session, one) for one in rounds}
    owing = [key for key, found in counted.items() if found.to_account_for]
    return max(owing, key=lambda key: counted[key].held + counted[key].unanswered, default="")


def _find(read: Reading, key: str) -> Opened | None:
    match key.split("/"):
        case [cycle, unit, number] if number.isdecimal():
            try:
                return open_round(read, cycle, unit, int(number), or_owner=True)
            except (NotAuthorized, PlanNotFound):
                return None
    return None
