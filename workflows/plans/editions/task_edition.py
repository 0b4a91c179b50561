"""Finds the editions that a task decides on, from an open task's variables or an ended task's records.

An edition is a numbered version of a plan (`Document`). A task's business key is the key of one plan or, in national
review, the code of a planning cycle with many plans.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Mapping
from typing import Final

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.engine import Task
from saanphaen.workflows.core.database.read_cache import once_per_reading
from saanphaen.workflows.core.form_values import mapping, number, rows, text
from saanphaen.workflows.plans.editions.lifecycle import find_document, latest_edition_status, planner_group_of
from saanphaen.workflows.plans.editions.required_files import ACTION_PLAN_RESOLUTION_STEP
from saanphaen.workflows.plans.models import Cycle, Decision, Document
from saanphaen.workflows.plans.records import EDITIONS, SENDINGS

_MAX_PLANS: Final = 200  # per meeting; more than all provinces and clusters together


def editions_for_task(session: Session, task: Task) -> dict[str, int]:
    """Return the edition that a task decides or decided on, by plan key. The planners' own tasks have none."""
    business_key = task.business_key or ""
    document = find_document(session, business_key) if "/" in business_key else None  # Only a plan's key has a slash.
    if document is not None and planner_group_of(document) in task.candidate_groups:
        return {}
    if document is not None and document.is_action_plan and task.element_id == "propose":
        return {}
    editions: Mapping[str, int | None]
    if (
        document is not None
        and task.ended_at is None
        and (task.process_id, task.element_id) == ACTION_PLAN_RESOLUTION_STEP
    ):
        # An action plan stays a draft until the committee's resolution, so the latest edition counts.
        editions = {document.plan_key: latest_edition_status(session, document)[0] or None}
    elif task.ended_at is None:
        editions = _editions_in_variables(task, document)
    elif document is None:
        editions = _editions_in_decisions(session, task.id, task.business_key, task.ended_at, task.completed_by)
    else:
        decided_editions = _editions_in_decisions(session, task.id, task.business_key, task.ended_at, task.completed_by)
        editions = decided_editions or {document.plan_key: last_submitted_edition_at(session, document, task.ended_at)}
    return {key: edition for key, edition in editions.items() if key and edition is not None}


def _editions_in_variables(task: Task, document: Document | None) -> Mapping[str, int | None]:
    """Return the editions that an open task's variables name.

    These are the edition of the task's own plan, the edition submitted for screening, or all editions on a national
    agenda item.
    """
    variables = task.variables
    if document is not None:
        return {document.plan_key: number(variables, "edition")}
    if submission := mapping(variables.get("arrival")):
        return {text(mapping(variables.get("plan")), "plan_key"): number(submission, "edition")}
    return {text(row, "plan_key"): number(row, "edition") for row in rows(variables.get("plans"))}


@once_per_reading
def _editions_in_decisions(
    session: Session, task_id: str, business_key: str | None, ended_at: dt.datetime, completed_by: str | None
) -> Mapping[str, int | None]:
    """Return the editions on which an ended task decided. An ended task no longer has variables.

    Decisions without a task ID are matched by time and person.
    """
    cycle_ids = select(Cycle.id).where(Cycle.code == business_key)
    same_time_and_person = (Decision.at == ended_at) & (Decision.actor == completed_by)
    decision_rows = session.execute(
        select(Document.plan_key, Decision.edition_number)
        .join(Decision, Decision.document_id == Document.id)
        .where((Document.plan_key == business_key) | Document.cycle_id.in_(cycle_ids))
        .where((Decision.task_id == task_id) | (Decision.task_id.is_(None) & same_time_and_person))
        .order_by(Decision.id)
        .limit(_MAX_PLANS)
    )
    return {row.plan_key: row.edition_number for row in decision_rows}


def last_submitted_edition_at(session: Session, document: Document, moment: dt.datetime) -> int | None:
    """Return the number of the last edition that had been submitted by a given time."""
    if document.is_action_plan:
        sealed = (
            edition
            for edition in EDITIONS.of(session, document.id)
            if edition.sealed_at and edition.sealed_at <= moment
        )
        return max((edition.number for edition in sealed), default=None)
    sendings = reversed(SENDINGS.of(session, document.id))
    return next((sending.edition_number for sending in sendings if sending.at <= moment), None)
