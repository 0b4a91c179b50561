"""The one phrase with which each row of the board says how a plan, or a group of plans, stands."""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Mapping, Sequence
from typing import Final, NamedTuple

from flask_babel import gettext as _
from flask_babel import ngettext

from saanphaen.web.core.text import labels
from saanphaen.web.core.text.formatting import describe_received_overdue
from saanphaen.web.core.text.translated_names import translated
from saanphaen.web.plans.cycles.labels import STATUS_TONES
from saanphaen.workflows.plans.queries import BoardCell, CellState, UnitBoardStatus
from saanphaen.workflows.plans.queries.stage_board import UnitPosition
from saanphaen.workflows.plans.states import DocumentState, PlanLevel
from saanphaen.workflows.plans.tracking.plan_status import SETBACK_STATUSES

# The statuses that a group's phrase counts, with the worst first.
_TROUBLES: Final[Mapping[UnitBoardStatus, Callable[[int], str]]] = {
    UnitBoardStatus.LATE: lambda num: ngettext("%(num)d plan is late", "%(num)d plans are late", num),
    UnitBoardStatus.CAME_LATE: lambda num: ngettext("%(num)d arrived overdue", "%(num)d arrived overdue", num),
    UnitBoardStatus.DUE_SOON: lambda num: ngettext("%(num)d plan due soon", "%(num)d plans due soon", num),
    UnitBoardStatus.REJECTED: lambda num: ngettext("%(num)d not approved", "%(num)d not approved", num),
    UnitBoardStatus.REVIEW_SKIPPED: lambda num: ngettext("%(num)d skipped a review", "%(num)d skipped a review", num),
}


class StatusPhrase(NamedTuple):
    """A whole phrase. `tone` is that of a status."""

    text: str
    tone: str


def describe_unit(unit: UnitPosition) -> StatusPhrase:
    """Return a plan's delay, or else its setback or skipped review, or else how its next step or the plan stands."""
    row = unit.row
    step = unit.most_urgent
    tone = STATUS_TONES[row.overall_status]
    if row.overall_status is UnitBoardStatus.CANCELLED:
        return _phrase(labels.STANDINGS[row.overall_status], tone)
    if step and step.state is CellState.LATE:
        return _phrase(_describe_delay(step), tone)
    if row.plan_state in SETBACK_STATUSES or row.has_skipped_review:
        return _phrase(labels.label(labels.PLAN_STANDINGS, row.plan_state), "due")
    if step and step.state is CellState.DUE_SOON:
        days = step.working_days
        soon = ngettext("Due in %(num)d working day", "Due in %(num)d working days", days) if days else _("Due today")
        return _phrase(soon, tone)
    if step or row.plan_state == DocumentState.DRAFTING:
        return _phrase(labels.STANDINGS[row.overall_status], tone)
    return _phrase(labels.label(labels.PLAN_STANDINGS, row.plan_state), tone)


def describe_group(units: Sequence[UnitPosition]) -> StatusPhrase:
    """Return how many plans have the group's worst trouble. A single late province is named."""
    late = [unit.row for unit in units if unit.is_late]
    if len(late) == 1 and late[0].level == PlanLevel.PROVINCE:
        return _phrase(_("%(province)s is late", province=translated(late[0].name)), "late")
    counts = Counter(unit.row.overall_status for unit in units)
    # A plan that is not yet announced has another overall status, but its row names the skipped review.
    counts[UnitBoardStatus.REVIEW_SKIPPED] = sum(unit.row.has_skipped_review for unit in units)
    for status, describe in _TROUBLES.items():
        if counts[status]:
            return _phrase(describe(counts[status]), STATUS_TONES[status])
    status = next(status for status in UnitBoardStatus if counts[status])
    return _phrase(labels.STANDINGS[status], STATUS_TONES[status])


def _describe_delay(step: BoardCell) -> str:
    days = step.working_days
    if step.arrived_overdue:
        return describe_received_overdue(days)
    return str(ngettext("%(num)d working day late", "%(num)d working days late", days) if days else _("Late"))


def _phrase(text: object, tone: str) -> StatusPhrase:
    words = str(text)
    return StatusPhrase(words[:1].upper() + words[1:], tone)
