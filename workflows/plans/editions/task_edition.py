"""Which edition of which plan a task decides on: an open one by its variables, one that is over by the records."""

from __future__ import annotations

import datetime as dt
from collections.abc import Mapping
from typing import Final

from sqlalchemy import select
from sqlalchemy.orm import Session

from engine import Task
from workflows.core.database.read_cache import once_per_reading
from workflows.core.form_values import mapping, number, rows, text
from workflows.plans.editions.lifecycle import drafters_of, find_document, last_number
from workflows.plans.editions.required_files import RESOLVING
from workflows.plans.models import Cycle, Decision, Document
from workflows.plans.records import EDITIONS, SENDINGS

_MOST_PLANS: Final = 200  # of one meeting: all provinces and clusters are fewer


def editions_before(session: Session, task: Task) -> dict[str, int]:
    """Return by plan the edition that lies or lay before a task; none where it belongs to those who write the plan."""
    own = find_document(session, task.business_key) if task.business_key else None
    if own is not None and drafters_of(own) in task.candidate_groups:
        return {}
    if own is not None and own.is_action_plan and task.element_id == "propose":
        return {}
    listed: Mapping[str, int | None]
    if own is not None and task.ended_at is None and (task.process_id, task.element_id) == RESOLVING:
        listed = {own.plan_key: last_number(session, own)[0] or None}
    elif task.ended_at is None:
        listed = _named(task, own)
    elif own is None:
        listed = _decided(session, task.id, task.business_key, task.ended_at, task.completed_by)
    else:
        decided = _decided(session, task.id, task.business_key, task.ended_at, task.completed_by)
        listed = decided or {own.plan_key: sent_until(session, own, task.ended_at)}
    return {key: edition for key, edition in listed.items() if key and edition is not None}


def _named(task: Task, own: Document | None) -> Mapping[str, int | None]:
    """Return what an open task names: the edition of its own plan, that which came in, or all of a national item."""
    known = task.variables
    if own is not None:
        return {own.plan_key: number(known, "edition")}
    if arrival := mapping(known.get("arrival")):
        return {text(mapping(known.get("plan")), "plan_key"): number(arrival, "edition")}
    return {text(row, "plan_key"): number(row, "edition") for row in rows(known.get("plans"))}


@once_per_reading
def _decided(
    session: Session, task_id: str, key: str | None, ended_at: dt.datetime, person: str | None
) -> Mapping[str, int | None]:
    """Return the decisions of a task, which keeps no variables; those that name no task by their moment and person."""
    of_cycle = select(Cycle.id).where(Cycle.code == key)
    then = (Decision.at == ended_at) & (Decision.actor == person)
    found = session.execute(
        select(Document.plan_key, Decision.edition_number)
        .join(Decision, Decision.document_id == Document.id)
        .where((Document.plan_key == key) | Document.cycle_id.in_(of_cycle))
        .where((Decision.task_id == task_id) | (Decision.task_id.is_(None) & then))
        .order_by(Decision.id)
        .limit(_MOST_PLANS)
    )
    return {row.plan_key: row.edition_number for row in found}


def sent_until(session: Session, document: Document, moment: dt.datetime) -> int | None:
    """Return the number of the edition that had been sent on last at a moment."""
    if document.is_action_plan:
        sealed = (
            edition
            for edition in EDITIONS.of(session, document.id)
            if edition.sealed_at and edition.sealed_at <= moment
        )
        return max((edition.number for edition in sealed), default=None)
    sendings = reversed(SENDINGS.of(session, document.id))
    return next((sending.edition_number for sending in sendings if sending.at <= moment), None)
