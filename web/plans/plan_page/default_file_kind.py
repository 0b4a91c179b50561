"""Chooses the kind of file that an upload form preselects."""

from __future__ import annotations

from typing import Final

from saanphaen.workflows.plans.queries import PlanPage
from saanphaen.workflows.plans.states import PERSONAL_DATA_FILE_ROLES, EditionState, FileRole, StepState

_FILE_ROLE_BY_STEP: Final = {
    "survey": FileRole.SURVEY,
    **dict.fromkeys(("hold_meeting", "answer", "publish_answers"), FileRole.MINUTES),
    **dict.fromkeys(
        ("work_plan", "close_collection", "analysis", "close_gathering", "consolidate"), FileRole.ATTACHMENT
    ),
}


def default_file_role(page: PlanPage, step: str) -> FileRole:
    """Return the kind of file that belongs to a step, or else one that the draft still lacks.

    `step` is empty on the plan's page. There, the report of an open survey or meeting step comes first.
    """
    if step in _FILE_ROLE_BY_STEP:
        return _FILE_ROLE_BY_STEP[step]
    newest = page.editions[0] if page.editions else None
    draft = newest if newest is not None and newest.state == EditionState.DRAFT else None
    if not step:
        open_step_roles = {
            _FILE_ROLE_BY_STEP.get(plan_step.element_id)
            for plan_step in page.steps
            if plan_step.state == StepState.OPEN
        }
        for report in (FileRole.SURVEY, FileRole.MINUTES):
            if report in open_step_roles:
                return report
    if draft is None or not any(file.role == FileRole.PLAN and not file.copied for file in draft.files):
        return FileRole.PLAN
    was_meeting_held = any(round_.held_on for round_ in page.rounds)
    missing = (role for role in FileRole if role in draft.missing)
    # Files that list people can exist only after the consultation meeting.
    return next((role for role in missing if was_meeting_held or role not in PERSONAL_DATA_FILE_ROLES), FileRole.PLAN)
