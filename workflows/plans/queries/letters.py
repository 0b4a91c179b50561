"""The letters of a plan: that by which it went each time it was handed in, and the invitation of a round."""

from __future__ import annotations

import datetime as dt
from collections.abc import Mapping
from dataclasses import dataclass
from itertools import dropwhile
from typing import TYPE_CHECKING, Final

from sqlalchemy import select

from workflows.core.form_values import as_day, day, mapping, text, time_of_day
from workflows.organization.bodies import SIGNERS, Outcome
from workflows.plans.editions.required_files import INVITING, MEETING, SIGNING
from workflows.plans.models import Consultation, Document, Step
from workflows.plans.queries.plan import PlanPage
from workflows.plans.rules.registry_numbers import numbered_completions

if TYPE_CHECKING:
    from engine import Task, UnitOfWork

_MOST_STEPS: Final = 1_000


@dataclass(frozen=True, slots=True)
class HandedIn:
    """One submission; `letter` is empty where it was signed without a number, or nobody has signed."""

    at: dt.datetime
    letter: str


@dataclass(frozen=True, slots=True)
class Called:
    """What an invitation says beyond its register; `planned` is all that those who planned the meeting entered."""

    planned: Mapping[str, object]
    time: dt.time | None
    dated: dt.date | None  # of the letter; None until it is signed
    signed_in: str = ""  # the task


def called_in(read: UnitOfWork, instance_id: str, *, until: str | None = None) -> Called:
    """Return the last invitation of a round as the audit trail knows it, or that which the task `until` dealt with."""
    done = numbered_completions(read, instance_id)
    if until is not None:
        done = list(dropwhile(lambda line: line.details.get("task") != until, done))
    dated, signed_in = None, ""
    for line in done:
        said = mapping(line.details.get("variables"))
        if line.element_id == INVITING and said.get("outcome") == Outcome.SIGN:
            dated, signed_in = day(said, "document_date") or as_day(line.at), text(line.details, "task")
        elif line.element_id == MEETING.element_id:
            return Called(said, time_of_day(said, "meeting_time"), dated, signed_in)
    return Called({}, None, dated)


def invitation_of(read: UnitOfWork, consultation: Consultation) -> Called:
    """Return the last invitation of a round, which is empty if the round has no process instance."""
    instance_id = consultation.process_instance_id
    return called_in(read, str(instance_id)) if instance_id else Called({}, None, None)


def invitation_signed_in(read: UnitOfWork, document: Document, round_: int | None) -> Task | None:
    """Return the task by which the invitation of a round went out, or that of the last; None where none has."""
    invited = select(Consultation).where(
        Consultation.document_id == document.id, Consultation.meeting_date.is_not(None), Consultation.paper_id.is_(None)
    )
    rounds = read.session.scalars(invited.limit(_MOST_STEPS))
    runs = {str(one.process_instance_id) for one in rounds if round_ in {None, one.round}}
    went = select(Step.task_id).where(Step.document_id == document.id, Step.element_id == INVITING)
    went = went.where(Step.outcome.in_((Outcome.SIGN, Outcome.SKIPPED))).order_by(Step.id.desc())
    tasks = (read.tasks.get(one) for one in read.session.scalars(went.limit(_MOST_STEPS)).all())
    return next((task for task in tasks if task.instance_id in runs), None)


def handed_in(read: UnitOfWork, page: PlanPage) -> tuple[HandedIn, ...]:
    """Return the submissions of a plan, oldest first; of several, the audit trail knows each one's letter."""
    if page.submitted_at is None:
        return ()
    went = [one for one in page.decisions if one.body in SIGNERS and one.outcome in (Outcome.SIGN, Outcome.SKIPPED)]
    if len(went) <= 1 or page.summary.instance_id is None:
        return (HandedIn(page.submitted_at, page.submission_number or ""),)
    done = numbered_completions(read, page.summary.instance_id)
    signed = [line for line in done if line.element_id == SIGNING]

    def letter(at: dt.datetime) -> str:
        said = next((line.details.get("variables") for line in signed if line.at <= at), None)
        return text(mapping(said), "document_number")

    return tuple(HandedIn(one.at, letter(one.at) if one.outcome == Outcome.SIGN else "") for one in went)


def letter_of(read: UnitOfWork, task: Task) -> str:
    """Return the number of the letter that was entered in a finished task; empty where none was."""
    done = numbered_completions(read, task.instance_id)
    said = next((line.details.get("variables") for line in done if line.details.get("task") == task.id), None)
    return text(mapping(said), "document_number")


def submission_letters(read: UnitOfWork, document: Document) -> list[tuple[str, dt.date]]:
    """Return the number and date of each letter that submitted a plan, the latest first."""
    done = numbered_completions(read, str(document.process_instance_id))
    signed = ((mapping(line.details.get("variables")), line.at) for line in done if line.element_id == SIGNING)
    return [
        (text(given, "document_number"), day(given, "document_date") or as_day(at))
        for given, at in signed
        if given.get("outcome") != Outcome.RETURN
    ]
