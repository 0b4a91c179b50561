"""Finds all candidates who may not do a task: those whom its diagram excludes, and a requester's colleagues."""

from __future__ import annotations

from collections.abc import Mapping

from sqlalchemy.orm import Session

from saanphaen.engine import Task
from saanphaen.workflows.organization.positions.capacities import holders_of_any
from saanphaen.workflows.organization.requests.readers import people_kept_from, request_of_task
from saanphaen.workflows.organization.safeguards.excluded_people import Exclusion, excluded_by_diagram


def excluded_people(session: Session, task: Task) -> Mapping[str, Exclusion]:
    """Return who may not do a task in any position. An ordinary task of a shipped process costs no query."""
    by_diagram = excluded_by_diagram(session, task)
    if request_of_task(session, task) is None:
        return by_diagram
    now = session.info["now"]
    holders = (holder.person for holder in holders_of_any(session, task.candidate_groups, now))
    kept_out = people_kept_from(session, task.id, frozenset({*holders, *task.candidate_users}), now)
    return {**by_diagram, **dict.fromkeys(kept_out, Exclusion.OTHERS_REQUEST)}
