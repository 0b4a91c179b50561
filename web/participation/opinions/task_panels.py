"""Adds a consultation round's progress and warnings to the pages of its tasks and its plan.

An effect is a change to the plan that a published answer promised, and it is lost if a later edition does not contain
it. A book is a plan that was uploaded as a file. `round_page.owner` is set for an office that only answers the topics
assigned to it. Steps such as `HOLD_MEETING_STEP` are pairs of a process ID and an element ID.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from contextlib import suppress
from dataclasses import asdict
from typing import Final, NamedTuple

from flask_login import current_user

from saanphaen.engine import NotAuthorized, Task
from saanphaen.web.core.composition import Reading, composition, current_or_new_reading
from saanphaen.web.core.task_panels.registry import Panels
from saanphaen.web.core.task_panels.slots import Contribution
from saanphaen.web.participation.opinions.blueprint import blueprint
from saanphaen.web.participation.opinions.current_round import RoundPage, load_round_page
from saanphaen.web.participation.opinions.queue import steps_left
from saanphaen.web.plans.attachments.personal_data import book_concerns
from saanphaen.web.plans.attachments.read_permissions import readable_file
from saanphaen.web.plans.plan_page.page import may_draft
from saanphaen.web.processes.tasks.page_sections.required_files import EditionCheck
from saanphaen.workflows.core.form_values import mapping, text
from saanphaen.workflows.organization.assignees import ANSWERS_OF_AN_OFFICE
from saanphaen.workflows.participation.opinions.answers.effect_status import EffectState, current_edition
from saanphaen.workflows.participation.opinions.answers.lost_effects import (
    LostEffect,
    list_effect_statuses,
    list_lost_effects,
    rounds_with_effects,
    rounds_with_possible_losses,
)
from saanphaen.workflows.participation.opinions.answers.report import AnswerRow, answer_rows
from saanphaen.workflows.participation.opinions.process.closing import open_rounds
from saanphaen.workflows.participation.opinions.process.guards import GUARDED_TASKS
from saanphaen.workflows.participation.opinions.process.unanswered_check import tally_opinions
from saanphaen.workflows.participation.opinions.process.waivers import is_publication_waived
from saanphaen.workflows.participation.opinions.public_queries import PublicRound, as_public, sealed_hash
from saanphaen.workflows.participation.opinions.rounds import Round, find_round_of_task, round_of
from saanphaen.workflows.plans.access.masked_variables import masked_variables
from saanphaen.workflows.plans.content.errors import SealBroken
from saanphaen.workflows.plans.content.publication.rule import books_of, private_pictures_of
from saanphaen.workflows.plans.editions.lifecycle import find_document, last_edition
from saanphaen.workflows.plans.editions.required_files import (
    AMEND_DRAFT_STEP,
    ANSWER_OPINIONS_STEP,
    HOLD_MEETING_STEP,
    PLAN_MEETING_STEP,
    PUBLISH_ANSWERS_STEP,
    SIGN_INVITATION_STEP,
    SIGN_SUBMISSION_STEP,
)
from saanphaen.workflows.plans.editions.task_edition import editions_for_task
from saanphaen.workflows.plans.errors import PlanNotFound
from saanphaen.workflows.plans.models import Document, OpinionGroup, PlanFile

_ROUND_STEPS: Final = frozenset({HOLD_MEETING_STEP, ANSWER_OPINIONS_STEP, AMEND_DRAFT_STEP, PUBLISH_ANSWERS_STEP})
_MAX_QUOTED_TOPICS: Final = 3


class LostTopics(NamedTuple):
    """The topics of one round that have lost an effect in an edition."""

    round_page: RoundPage
    edition: int
    topic_count: int
    # the IDs of the topics whose loss has no reason yet
    unexplained: Sequence[int]
    rows: Sequence[AnswerRow]  # the first few


def install_panels(panels: Panels) -> None:
    """Register this package's panels for the task page."""
    panels.contribute(register_slots, order=1, details=[])
    panels.contribute(books_slots, order=1, details=[])
    panels.contribute(lambda _read, _task: Contribution("opinions/slots/lost_effects.html"), order=1, details=[])
    # `least_window` is the minimum length of the public comment period, in days.
    panels.add_live_variables(
        *PLAN_MEETING_STEP, lambda _read, _task: {"least_window": composition().settings.least_window_days}
    )


def books_slots(read: Reading, task: Task) -> Contribution | None:
    """Show the signer of an invitation or submission which files become public, and their personal data."""
    published = _edition_to_publish(read, task) if task.ended_at is None else None
    if published is None:
        return None
    books = books_of(read.session, *published)
    readable = (book for book in books if _may_read(read, published[0], book.original))
    picture_count = 0
    with suppress(SealBroken):  # The task's own checks report that, and the signer must be able to return the plan.
        picture_count = len(private_pictures_of(read.session, *published))
    context = {
        "names": [book.name for book in books if task.element_id == SIGN_INVITATION_STEP and not book.hold],
        "checks": [
            asdict(concern) for book in readable for concern in book_concerns(book.name, book.check, book.rulings)
        ],
        "picture_count": picture_count,
        "has_content": task.element_id == SIGN_INVITATION_STEP and sealed_hash(read.session, *published) is not None,
    }
    return Contribution("opinions/slots/books.html", context)


def _edition_to_publish(read: Reading, task: Task) -> tuple[Document, int | None] | None:
    """Return the edition that becomes public with this signature, or after the approval that it asks for."""
    if not composition().settings.public_site:
        return None
    if (task.process_id, task.element_id) == (HOLD_MEETING_STEP[0], SIGN_INVITATION_STEP):
        opens_window = "last_day" in mapping(task.variables.get("meeting"))
        round_ = find_round_of_task(read.session, task) if opens_window else None
        return (round_.document, round_.consultation.edition_number) if round_ else None
    document = find_document(read.session, task.business_key or "") if task.element_id == SIGN_SUBMISSION_STEP else None
    if document is None or document.is_action_plan:
        return None
    return document, editions_for_task(read.session, task).get(document.plan_key)


def _may_read(read: Reading, document: Document, book: PlanFile) -> bool:
    try:
        readable_file(read, document.plan_key, book.id)
    except (NotAuthorized, PlanNotFound):
        return False
    return True


def register_slots(read: Reading, task: Task) -> Contribution | None:
    """Return the panel that shows the progress of the answers and the remaining steps."""
    step = (task.process_id, task.element_id)
    key = text(task.variables, "round") if task.process_id == ANSWERS_OF_AN_OFFICE else ""
    if step in _ROUND_STEPS and (round_ := find_round_of_task(read.session, task)):
        key = round_.key
    elif task.element_id in GUARDED_TASKS and task.ended_at is None:
        key = _blocking_round_key(read, task.business_key or "")
    if (round_page := _find_readable_round(read, key)) is None:
        return None
    is_due = task.ended_at is None and step != HOLD_MEETING_STEP and (round_page.is_drafter or round_page.may_answer)
    context = {
        "opened": round_page,
        "done": round_page.progress(read),
        "steps": steps_left(
            read, round_page, None if round_page.owner else tally_opinions(read.session, round_page.round)
        )
        if is_due
        else [],
        "request": text(masked_variables(task.process_id, task.variables), "request"),
        "announces": step == HOLD_MEETING_STEP
        and round_page.may_edit_round
        and round_page.round.consultation.window_opens_at,
        "publishes": step == PUBLISH_ANSWERS_STEP and not round_page.owner,
    }
    return Contribution("opinions/slots/register.html", context)


@blueprint.app_template_global()
def register_of(plan_key: str, number: int) -> RoundPage | None:
    """Return a round if the current user may open its register."""
    with current_or_new_reading() as read:
        return _find_readable_round(read, f"{plan_key}/{number}")


@blueprint.app_template_global()
def lost_effects(task: Task, submission: EditionCheck | None) -> tuple[list[LostTopics], list[RoundPage]]:
    """Return the lost effects in an open task's editions and, for approvers, the rounds that cannot be checked."""
    lost_topics = []
    unchecked = []
    # A task submits an edition if its form has a field for one.
    submits = submission and submission.field
    with current_or_new_reading() as read:
        for round_, edition in _rounds_to_check(read, task, submission):
            statuses = list_effect_statuses(read.session, round_, edition=edition)
            losses = [LostEffect(effect, status) for effect, status in statuses if status.loss_hash]
            # `OTHER_BOOK` means that the editions cannot be compared.
            is_unchecked = not submits and any(status.state is EffectState.OTHER_BOOK for _effect, status in statuses)
            round_page = _find_readable_round(read, round_.key) if losses or is_unchecked else None
            if round_page is None or round_page.owner:
                continue
            if is_unchecked:
                unchecked.append(round_page)
            if losses:
                lost_topics.append(_lost_topics(read, round_page, losses))
    return lost_topics, unchecked


@blueprint.app_template_global()
def lost_in_edition(plan_key: str, edition: int) -> list[LostTopics]:
    """Return the lost effects in an edition. An older edition has lost none, unless the plan went back to it."""
    lost_topics = []
    with current_or_new_reading() as read:
        for round_ in rounds_with_effects(read.session, [plan_key]):
            is_older = edition < (round_.consultation.amended_number or round_.consultation.edition_number or 0)
            if is_older and edition != current_edition(read.session, round_.document):
                continue
            losses = list_lost_effects(read.session, round_, edition=edition)
            if losses and (round_page := _find_readable_round(read, round_.key)) and not round_page.owner:
                lost_topics.append(_lost_topics(read, round_page, losses))
    return lost_topics


@blueprint.app_template_global()
def round_as_public(round_id: int) -> PublicRound:
    """Return the public details of a round."""
    with current_or_new_reading() as read:
        return as_public(read.session, round_of(read.session, round_id), now=read.now)


def _lost_topics(read: Reading, round_page: RoundPage, losses: Sequence[LostEffect]) -> LostTopics:
    unexplained = [loss.effect.group_id for loss in losses if loss.status.needs_reason]
    topics = list(dict.fromkeys([*unexplained, *(loss.effect.group_id for loss in losses)]))
    edition = losses[0].status.edition
    rows = answer_rows(
        read.session, round_page.round, OpinionGroup.id.in_(topics[:_MAX_QUOTED_TOPICS]), edition=edition
    )
    return LostTopics(round_page, edition, len(topics), unexplained, rows)


def _rounds_to_check(read: Reading, task: Task, submission: EditionCheck | None) -> Iterator[tuple[Round, int | None]]:
    session = read.session
    key = task.business_key
    if task.ended_at is not None or not key:
        return
    if submission and submission.field:
        for round_ in rounds_with_effects(session, [key]):
            if newest := last_edition(session, round_.document):
                requested_edition = min(submission.edition or newest.number, newest.number)
                yield round_, requested_edition if may_draft(current_user, round_.document) else None
    elif task.element_id in GUARDED_TASKS:
        yield from ((round_, None) for round_ in rounds_with_effects(session, [key]))
    elif editions := editions_for_task(session, task):
        yield from (
            (round_, editions[round_.document.plan_key]) for round_ in rounds_with_possible_losses(session, editions)
        )


def _blocking_round_key(read: Reading, plan_key: str) -> str:
    """Return the key of the unfinished round that is most likely to block a plan, or an empty string."""
    rounds = (
        round_ for round_ in open_rounds(read.session, plan_key) if not is_publication_waived(read.session, round_)
    )
    counts_by_key = {round_.key: tally_opinions(read.session, round_) for round_ in rounds}
    candidates = [key for key, counts in counts_by_key.items() if counts.to_account_for]
    return max(candidates, key=lambda key: counts_by_key[key].held + counts_by_key[key].unanswered, default="")


def _find_readable_round(read: Reading, key: str) -> RoundPage | None:
    match key.split("/"):
        case [cycle, unit, number] if number.isdecimal():
            try:
                return load_round_page(read, cycle, unit, int(number), allow_assigned_office=True)
            except (NotAuthorized, PlanNotFound):
                return None
    return None
