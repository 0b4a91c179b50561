"""The page on which writers fix all findings of one cause in a table, with its labels and error messages.

A finding is a problem that an automatic check found in a plan's content, such as a missing amount. The form field
"seen" carries the version of each row, so that concurrent changes are detected.
"""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Iterable, Mapping, Sequence
from http import HTTPStatus
from typing import Final

from flask import flash, redirect, render_template, request, url_for
from flask_babel import LazyString
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from werkzeug.wrappers import Response

from saanphaen.web.core.composition import reading, transact
from saanphaen.web.core.forms.confirm_questions import GO_BACK, amount_question, require_confirmation
from saanphaen.web.core.inputs import Action, Button, Code, Many, Query
from saanphaen.web.core.pagination import PAGE_SIZE, offset_page
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.route_guards import signed_in
from saanphaen.web.core.record_forms import Form
from saanphaen.web.core.text.finding_kinds import cause_title
from saanphaen.web.core.text.formatting import number
from saanphaen.web.core.text.plan_content import KINDS, LIKENESSES, field_title
from saanphaen.web.core.text.value_messages import INVALID_AMOUNT, INVALID_NUMBER, INVALID_YEAR
from saanphaen.web.core.text.years import year_label
from saanphaen.web.plans.checks.blueprint import blueprint
from saanphaen.web.plans.checks.display import FindingView
from saanphaen.web.plans.editions.object_descriptions import describe_object
from saanphaen.web.plans.working_copy import load_workspace, plan_to_write
from saanphaen.workflows.core.money import is_implausible
from saanphaen.workflows.core.thai import shortened
from saanphaen.workflows.core.typed_values.numbers import parse_baht
from saanphaen.workflows.plans.content.checks.findings import REQUIRED_BRIEF_FIELDS, Gap
from saanphaen.workflows.plans.content.checks.fixes.command import FixRefused, apply_bulk_fix, rows_to_fix
from saanphaen.workflows.plans.content.checks.fixes.edits import FixAction, FixInputProblem
from saanphaen.workflows.plans.content.checks.fixes.table import CORRECTION, DISMISSAL, LIKENESS, FixRow
from saanphaen.workflows.plans.content.errors import FindingGone

PROBLEMS: Final[Mapping[FixInputProblem, LazyString]] = {
    FixInputProblem.AMOUNT: INVALID_AMOUNT,
    FixInputProblem.SMALL_AMOUNT: _l("Enter 0 or at least 1,000 baht, such as 250,000 or 2.5 ล้าน."),
    FixInputProblem.NUMBER: INVALID_NUMBER,
    FixInputProblem.YEAR: INVALID_YEAR,
    FixInputProblem.CHOICE: _l("This option is no longer available. Choose another."),
    FixInputProblem.REASON: _l("Enter a reason in words, with at most 5,000 characters."),
    FixInputProblem.LENGTH: _l("Shorten the text to 10,000 characters."),
}
_AMOUNT_COLUMN: Final = re.compile(r"total|money\.[0-9]{4}")
_COLUMNS: Final[Mapping[str, LazyString]] = {
    **KINDS,
    CORRECTION: _l("How to fix it"),
    DISMISSAL: _l("Dismiss with a reason"),
    LIKENESS: _l("These projects are"),
    "source": _l("Source of the indicator's data"),
}
_CHOICES: Final[Mapping[str, LazyString]] = {
    **{str(likeness): label for likeness, label in LIKENESSES.items()},
    FixAction.REMOVE: _l("Remove this value"),
    FixAction.SWAP: _l("Swap the two values"),
    FixAction.USE_SUM: _l("Use the sum of the years as the total"),
    FixAction.SPREAD: _l("Spread the total evenly over the plan's years"),
    FixAction.FOLLOW_GUIDELINE: _l("Move the project to its guideline's issue"),
}
_MAX_OPTION_LENGTH: Final = 120

_SHARED: Final = "shared"
"""The row key of the inputs that apply to several rows. An input is named `ROW:COLUMN`."""
_INDIVIDUAL_GAPS: Final = (Gap.NO_NAME, Gap.UNREADABLE, Gap.SMALL_AMOUNT, Gap.SET_WITHOUT_PROJECT, Gap.TARGET_SURPASSED)
"""The causes for which one value cannot suit several rows."""
# The page size shrinks so that its select boxes have about this many options at most.
_MAX_OPTIONS: Final = 5_000


class FixTable(Action):
    """The selected rows of the table, and the versions that it showed."""

    seen = Code()
    unlisted = Code()
    ticked = Many(str, name="row")
    whole_page = Button(name="all")
    other_pages = Button(name="rest")
    goes_back = Button(name=GO_BACK)


class CauseQuery(Query):
    """The cause whose findings are fixed."""

    cause = Code()


@blueprint.get("/plans/<cycle>/<unit>/findings/fix")
@signed_in
@describe_route(_l("Fix all findings of one cause"), expect.PLAN_STAFF)
def fix_form(cycle: str, unit: str) -> str:
    """Show the table for the cause in the query string."""
    return _page(cycle, unit, {})


@blueprint.post("/plans/<cycle>/<unit>/findings/fix")
@signed_in
@describe_route(_l("Fix all findings of one cause"), expect.DRAFT_EDITORS.checked)
def fix_cause(cycle: str, unit: str) -> Response | tuple[str, int]:
    """Save the whole table, or nothing. A row's own value takes precedence over the shared one."""
    with reading() as read:
        plan = plan_to_write(read, cycle, unit).plan_key
    row_values = _entered()
    shared = row_values.pop(_SHARED, {})
    seen_versions = dict(token.partition(":")[::2] for token in FixTable().seen.split())
    row_values = {key: cells for key, cells in row_values.items() if key in seen_versions}
    selected = _selected(seen_versions)
    if not (selected if shared else row_values):
        error = _("Select the rows that get this value.") if shared else _("Enter at least one value.")
        return _page(cycle, unit, {}, error), HTTPStatus.UNPROCESSABLE_ENTITY
    values = row_values | {key: shared | row_values.get(key, {}) for key in selected if shared}
    if FixTable().goes_back:
        return _page(
            cycle, unit, {}, _("Not submitted yet. Your input is still below")
        ), HTTPStatus.UNPROCESSABLE_ENTITY
    require_confirmation(Form().bound, _amount_questions(values))
    try:
        saved = transact(
            lambda uow: apply_bulk_fix(uow, plan, CauseQuery().cause, values, seen_versions=set(seen_versions.values()))
        )
    except FindingGone:
        error = _("Somebody has changed some of this in the meantime. Review it again, then save.")
        return _page(cycle, unit, {}, error), HTTPStatus.CONFLICT
    except FixRefused as refused:
        problems = {
            f"{key if column in row_values.get(key, ()) else _SHARED}:{column}": problem
            for (key, column), problem in refused.problems.items()
        }
        return _page(cycle, unit, problems), HTTPStatus.UNPROCESSABLE_ENTITY
    flash(_("Rows saved: %(count)s", count=number(saved)), "done")
    return redirect(url_for("findings.index", cycle=cycle, unit=unit), code=303)


def _selected(seen: Iterable[str]) -> list[str]:
    """Return the keys of the ticked rows. `all` adds the rows of this page, and `rest` those of the other pages."""
    table = FixTable()
    unlisted = set(table.unlisted.split())
    added = [key for key in seen if (table.other_pages if key in unlisted else table.whole_page)]
    return [*table.ticked, *added]


def _amount_questions(values: Mapping[str, Mapping[str, str]]) -> list[str]:
    """Return one question for each implausible amount, however many rows share it."""
    questions = {
        amount_question(column_label(column), satang)
        for cells in values.values()
        for column, text in cells.items()
        if _AMOUNT_COLUMN.fullmatch(column) and (satang := parse_baht(text)) and is_implausible(satang)
    }
    return sorted(questions)


def _entered() -> dict[str, dict[str, str]]:
    """Return the non-empty inputs by row key and column."""
    entered: defaultdict[str, dict[str, str]] = defaultdict(dict)
    for name, text in request.form.items():
        key, _colon, column = name.partition(":")
        if column and text.strip():
            entered[key][column] = text
    return dict(entered)


def _shared_columns(rows: Sequence[FixRow]) -> dict[str, Mapping[str, str] | None]:
    """Return each column with the choices that all its rows offer, or None for free text."""
    if len(rows) <= 1 or rows[0].findings[0].code in _INDIVIDUAL_GAPS:
        return {}
    columns: dict[str, Mapping[str, str] | None] = {}
    for row in rows:
        for column, cell in row.cells.items():
            known = columns.setdefault(column, cell.choices)
            if known and cell.choices and known is not cell.choices:
                columns[column] = {value: name for value, name in known.items() if value in cell.choices}
    return columns


def _page(cycle: str, unit: str, problems: Mapping[str, FixInputProblem], error: str = "") -> str:
    cause = CauseQuery().cause
    entered = _entered()
    with reading() as read:
        workspace = load_workspace(read, cycle, unit)
        rows = rows_to_fix(read.session, workspace.document, workspace.content, cause)
        options = max((len(cell.choices) for row in rows for cell in row.cells.values() if cell.choices), default=1)
        url = url_for("findings.fix_form", cycle=cycle, unit=unit, cause=cause)
        pagination = offset_page("page", len(rows), size=max(1, min(PAGE_SIZE, _MAX_OPTIONS // options)))
        selected = set(FixTable().ticked)
        shared = _shared_columns(rows)
        visible = {row.key for row in pagination.slice(rows)} | entered.keys() | selected
        inputs = {(row.key, column) for row in rows for column in row.cells} | {(_SHARED, column) for column in shared}
        names = (
            {uid: content_object.body.display_name for uid, content_object in workspace.content.items.items()}
            if entered
            else {}
        )
        return render_template(
            "findings/fix.html",
            space=workspace,
            cause=cause,
            title=cause_title(rows[0].findings[0]) if rows else _("Content findings"),
            action=f"{url}&page={pagination.number}",
            rows=[
                (row, [FindingView(finding, workspace.content) for finding in row.findings])
                for row in rows
                if row.key in visible
            ],
            pagination=pagination,
            shared_columns=shared,
            selected=selected,
            fix_table=FixTable(),
            entered={f"{key}:{column}": text for key, cells in entered.items() for column, text in cells.items()},
            row_versions=[f"{row.key}:{row.version}" for row in rows if row.cells],
            other_page_keys=[row.key for row in rows if row.cells and row.key not in visible],
            unsaved_inputs=[
                names.get(text, text)
                for key, texts in entered.items()
                for column, text in texts.items()
                if (key, column) not in inputs and error
            ],
            error=error,
            problems=problems,
            messages=PROBLEMS,
            long_columns=REQUIRED_BRIEF_FIELDS,
            column_label=column_label,
            choice_label=choice_label,
            describe_project=lambda uid: describe_object(workspace.content, workspace.content.items[uid]),
        )


def column_label(column: str) -> str:
    """Return the label of a column's inputs."""
    return str(_COLUMNS.get(column) or field_title(column))


def choice_label(column: str, value: str, name: str) -> str:
    """Return the label of an option."""
    if name:
        return shortened(name, _MAX_OPTION_LENGTH)
    if value in _CHOICES:
        return str(_CHOICES[value])
    if column == CORRECTION:
        return str(_("Keep the total and put the difference in %(year)s", year=year_label(int(value))))
    return str(_("Move the amount to %(year)s", year=year_label(int(value))))
