"""The kind of file that an upload proposes: what its step is about, or what the draft still lacks."""

from __future__ import annotations

from typing import Final

from workflows.plans.queries import PlanPage
from workflows.plans.states import NAMING_PEOPLE, EditionState, FileRole, StepState

_ABOUT: Final = {
    "survey": FileRole.SURVEY,
    **dict.fromkeys(("hold_meeting", "answer", "publish_answers"), FileRole.MINUTES),
    **dict.fromkeys(
        ("work_plan", "close_collection", "analysis", "close_gathering", "consolidate"), FileRole.ATTACHMENT
    ),
}


def usual_kind(page: PlanPage, step: str) -> FileRole:
    """Return it for the task of a step, or without one for the plan's page, where a report that is at work counts."""
    if step in _ABOUT:
        return _ABOUT[step]
    newest = page.editions[0] if page.editions else None
    draft = newest if newest is not None and newest.state == EditionState.DRAFT else None
    if not step:
        at_work = {_ABOUT.get(one.element_id) for one in page.steps if one.state == StepState.OPEN}
        for report in (FileRole.SURVEY, FileRole.MINUTES):
            if report in at_work:
                return report
    if draft is None or not any(file.role == FileRole.PLAN and not file.copied for file in draft.files):
        return FileRole.PLAN
    has_met = any(one.held_on for one in page.rounds)
    missing = (role for role in FileRole if role in draft.missing)
    return next((role for role in missing if has_met or role not in NAMING_PEOPLE), FileRole.PLAN)
