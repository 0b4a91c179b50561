"""The icons, texts and colour classes for the board's cells and the units' statuses.

The board shows a planning cycle's progress, with a row for each province or cluster (unit) and a cell for each stage.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Callable, Sequence
from dataclasses import dataclass

from flask_babel import gettext as _
from flask_babel import ngettext
from markupsafe import Markup

from saanphaen.web.core.display.provenance import provenance_label
from saanphaen.web.core.display.signers import skipped_by
from saanphaen.web.core.http.assets import icon
from saanphaen.web.core.text import labels
from saanphaen.web.core.text.formatting import describe_finished_received_overdue, describe_received_overdue, short_date
from saanphaen.web.core.text.translated_names import translated
from saanphaen.web.notifications.messages.new_task_texts import format_reason_note
from saanphaen.workflows.organization.bodies import DecisionOutcome
from saanphaen.workflows.plans.queries import BoardCell, BoardRow, CellState, UnitBoardStatus
from saanphaen.workflows.plans.rules.steps import STAGE_NAMES
from saanphaen.workflows.plans.states import DocumentState
from saanphaen.workflows.plans.tracking.plan_status import DEFERRED, REFUSED, REVIEW_STAGE, SETBACK_STATUSES

MAX_NAMED_UNITS = 3  # per line of text
ICONS = {
    CellState.LATE: "exclamation-circle-fill",
    CellState.DUE_SOON: "clock",
    CellState.ON_TIME: "hourglass-split",
    CellState.LEFT_OUT: "exclamation-triangle",
    CellState.CLOSED: "exclamation-triangle",
    CellState.REJECTED: "x-lg",
    CellState.DONE: "check-lg",
    CellState.DONE_LATE: "check-lg",
}
STATUS_TONES = {
    UnitBoardStatus.LATE: "late",
    UnitBoardStatus.CAME_LATE: "due",
    UnitBoardStatus.DUE_SOON: "due",
    UnitBoardStatus.ON_TIME: "active",
    UnitBoardStatus.REVIEW_SKIPPED: "due",
    UnitBoardStatus.DONE: "done",
    UnitBoardStatus.WAITING: "neutral",
    UnitBoardStatus.REJECTED: "neutral",
    UnitBoardStatus.CANCELLED: "neutral",
}


@dataclass(frozen=True, slots=True)
class CellLabel:
    """The style, icon and text of a board cell."""

    # The suffix of the CSS class.
    kind: str
    icon: Markup
    heading: str  # the state
    text: str  # the days, or the date


class CellLabeller:
    """Builds the labels of one page's cells, reusing the label for identical cells."""

    def __init__(self) -> None:
        self._labels: dict[tuple[CellState, int, bool, dt.datetime | None, str, object], CellLabel] = {}
        self._icons = {state: icon(name) for state, name in ICONS.items()}

    def __call__(self, cell: BoardCell) -> CellLabel:
        """Return the label of a cell."""
        key = (
            cell.state,
            cell.working_days,
            cell.arrived_overdue,
            cell.due if cell.state is CellState.UPCOMING else None,
            cell.body,
            cell.skipped_step or cell.paper,
        )
        label = self._labels.get(key)
        if label is None:
            head, text = _cell_texts(cell)
            if cell.paper is not None:
                text = " · ".join(filter(None, [text, provenance_label(cell.paper)]))
            display_state = CellState.DUE_SOON if cell.arrived_overdue and cell.state is CellState.LATE else cell.state
            label = CellLabel(
                display_state.value.replace("_", "-"), self._icons.get(display_state, Markup()), head, text
            )
            self._labels[key] = label
        return label


def current_step_label(row: BoardRow) -> str:
    """Return a plan's current step for display by its name, because the step's column may be out of view."""
    if not row.pending or row.plan_state not in (DocumentState.DRAFTING, DocumentState.SUBMITTED):
        return labels.label(labels.PLAN_STANDINGS, row.plan_state)
    first = next((wait for wait in row.pending if wait.stage == REVIEW_STAGE), row.pending[0])
    step = labels.pending_step_label(first) if first.step else translated(STAGE_NAMES.get(first.stage, first.name))
    return str(_("Waiting for: %(step)s", step=step))


def set_back_lines(rows: Sequence[BoardRow]) -> list[str]:
    """Describe what returned, rejected and postponed plans are waiting for, and the reason for each rejection."""
    awaited: dict[str, str] = {
        DocumentState.RETURNED: _("correction of what was returned"),
        REFUSED: _("the unit's answer to what was not approved"),
        DEFERRED: _("the next meeting, for what was postponed"),
    }
    waits = [
        (awaited[status], [translated(row.name) for row in rows if row.plan_state == status])
        for status in SETBACK_STATUSES
    ]
    waits.insert(
        -1, (_("the unit's answer to what was postponed"), [translated(row.name) for row in rows if _owes_answer(row)])
    )
    lines = []
    for step, names in waits:
        if names:
            count = ngettext("%(num)d plan", "%(num)d plans", len(names))
            name_list = ", ".join(names[:MAX_NAMED_UNITS]) + (" …" if len(names) > MAX_NAMED_UNITS else "")
            heading = _("Waiting for: %(step)s", step=step)
            lines.append(f"{heading} ({count}) · {name_list}")
    return lines + [_rejection_line(row, cell) for row in rows for cell in row.cells if cell.body]


def _rejection_line(row: BoardRow, cell: BoardCell) -> str:
    parts = [
        translated(row.name),
        f"{labels.label(labels.BODIES, cell.body)}: {labels.word_of(cell.body, DecisionOutcome.REJECT, '')}",
    ]
    return " · ".join(filter(None, [*parts, format_reason_note({"reason": cell.reason})]))


def _owes_answer(row: BoardRow) -> bool:
    """Return whether a postponed plan has its own review task. The next meeting's task belongs to the cycle."""
    return row.plan_state == DEFERRED and any(wait.stage == REVIEW_STAGE and wait.task_id for wait in row.pending)


def _cell_texts(cell: BoardCell) -> tuple[str, str]:
    """Return the heading and the detail text of a cell."""
    days = cell.working_days
    if cell.arrived_overdue and cell.state is CellState.DONE:
        return _("Complete"), describe_finished_received_overdue(days)
    if cell.arrived_overdue:
        heading = describe_received_overdue(0)
        detail = ngettext("here for %(num)d working day", "here for %(num)d working days", days) if days else ""
        return heading, detail
    texts_by_state: dict[CellState, Callable[[], tuple[str, str]]] = {
        CellState.LATE: lambda: (_("Late"), _days_late_text(days)),
        CellState.DUE_SOON: lambda: (_("Due soon"), _days_left_text(days)),
        CellState.ON_TIME: lambda: (_("On time"), _days_left_text(days) if cell.due is not None else _("no due date")),
        CellState.DONE: lambda: (_("Complete"), ""),
        CellState.DONE_LATE: lambda: (
            _("Complete"),
            ngettext("%(num)d working day late", "%(num)d working days late", days)
            if days
            else _("after the due date"),
        ),
        CellState.LEFT_OUT: lambda: ("", skipped_by(cell.skipped_step) if cell.skipped_step else _("Skipped")),
        CellState.RETURNED: lambda: ("", labels.label(labels.PLAN_STANDINGS, cell.state)),
        CellState.REFUSED: lambda: ("", labels.label(labels.PLAN_STANDINGS, cell.state)),
        CellState.REJECTED: lambda: (
            labels.word_of(cell.body, DecisionOutcome.REJECT, ""),
            labels.label(labels.BODIES, cell.body),
        ),
        CellState.CLOSED: lambda: (_("The cluster has closed its inputs"), _("can be sent as an addendum")),
        CellState.SKIPPED: lambda: (_("Not needed"), ""),
        CellState.UPCOMING: lambda: ("", short_date(cell.due) if cell.due is not None else ""),
        CellState.NONE: lambda: ("", ""),
    }
    return texts_by_state[cell.state]()


def _days_late_text(days: int) -> str:
    if days == 0:
        return str(_("less than one working day"))
    return str(ngettext("%(num)d working day", "%(num)d working days", days))


def _days_left_text(days: int) -> str:
    if days == 0:
        return str(_("today"))
    return str(ngettext("%(num)d working day left", "%(num)d working days left", days))
