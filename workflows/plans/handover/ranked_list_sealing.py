"""Validates and seals the ranked list of projects in an annual action plan.

The list stays an editable draft during the committee's meeting. The committee's resolution seals it, which makes it
read-only.
"""

from __future__ import annotations

import datetime as dt
from typing import Final

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen import engine
from saanphaen.workflows.core.errors import N_, DomainError, ensure_possible
from saanphaen.workflows.organization.bodies import DecisionOutcome
from saanphaen.workflows.plans.editions.generated_files import generated_file_errors
from saanphaen.workflows.plans.editions.lifecycle import files_of, last_edition, latest_edition_status, seal_edition
from saanphaen.workflows.plans.editions.printed_documents import find_substituted_roles
from saanphaen.workflows.plans.editions.required_files import (
    ACTION_PLAN_RESOLUTION_STEP,
    COMMITTEE_STEP,
    RANK_PROJECTS_STEP,
    SendingStep,
)
from saanphaen.workflows.plans.handover.seal_on_send import last_submitted_number, submit_edition
from saanphaen.workflows.plans.models import Document, Edition, PlanStep
from saanphaen.workflows.plans.states import EditionState, FileRole, StepState

NOT_APPROVED: Final = frozenset({DecisionOutcome.RETURN, DecisionOutcome.DEFER})


class NoProjects(DomainError):
    """Expected at least one project in the action plan, but it has none. Add or import proposals first."""

    code = "no_projects"
    user_message = N_("The action plan has no projects yet. A planner must add or import them under Proposals.")


def is_in_meeting(session: Session, document: Document) -> bool:
    """Return whether an action plan waits for its committee's resolution."""
    return document.is_action_plan and _meeting_state(session, document) == StepState.OPEN


def resolved_edition(session: Session, document: Document) -> int | None:
    """Return the number of the edition that the latest resolution is about.

    After the meeting, this is the last sealed edition, even if a new draft has begun before the resolution is stored.
    """
    if _meeting_state(session, document) == StepState.DONE:
        return last_submitted_number(session, document)
    session.refresh(document, with_for_update=True)
    return latest_edition_status(session, document)[0] or None


def validate_or_seal_ranked_list(
    session: Session, document: Document, event: engine.events.TaskCompleted, outcome: str, now: dt.datetime
) -> None:
    """Check the list that goes to the committee, or seal the list on which it has resolved.

    Raises:
        DomainError: The list is empty, or something in it blocks this step.
    """
    if SendingStep(event.process_id, event.element_id) != ACTION_PLAN_RESOLUTION_STEP:
        for error in generated_file_errors(
            session, files_of(session, _get_edition_with_projects(session, document)), RANK_PROJECTS_STEP
        ):
            raise error
    elif outcome not in NOT_APPROVED:
        submit_edition(session, document, _get_edition_with_projects(session, document), event, now)
    elif edition := last_edition(session, document):
        for error in generated_file_errors(session, files_of(session, edition), ACTION_PLAN_RESOLUTION_STEP):
            if error.code == "funders_unconfirmed":  # Nothing else keeps the committee from returning a list.
                raise error
        seal_edition(session, edition, EditionState.SUBMITTED, now=now)


def why_not_send_list(document: Document, *, has_projects: bool) -> NoProjects | None:
    """Refuse to send an action plan without projects to the committee. It does not check permission."""
    return None if has_projects else NoProjects(plan=document.plan_key, document_id=document.id)


def _get_edition_with_projects(session: Session, document: Document) -> Edition:
    """Return the latest edition, or raise `NoProjects` if its content yields no plan book."""
    edition = last_edition(session, document)
    generated_roles = find_substituted_roles(session, files_of(session, edition)).values() if edition else ()
    ensure_possible(why_not_send_list(document, has_projects=any(FileRole.PLAN in roles for roles in generated_roles)))
    assert edition is not None
    return edition


def _meeting_state(session: Session, document: Document) -> str | None:
    meetings = select(PlanStep.state).filter_by(document_id=document.id, element_id=COMMITTEE_STEP)
    return session.scalar(meetings.order_by(PlanStep.id.desc()).limit(1))
