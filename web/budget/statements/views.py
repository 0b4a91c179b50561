"""The routes for importing, comparing and matching statements."""

from __future__ import annotations

import re
from collections.abc import Mapping
from typing import Final

from flask import Blueprint, flash, redirect, render_template, request, url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from werkzeug.wrappers import Response

from web.budget.layout import add_tab, writable_frame, year_frame
from web.budget.statements import words
from web.budget.statements.comparison import Comparison, statement_label
from web.budget.statements.importer import BudgetImporter
from web.budget.statements.split_form import SplitForm
from web.core.composition import Reading, reading, transact
from web.core.http.request_limits import takes_files
from web.core.pagination import int_cursor, offset_page
from web.core.route_guards import signed_in
from web.imports import flow, pages
from workflows.budget.errors import BudgetChanged
from workflows.budget.imports import STAGES, stage_statements
from workflows.budget.lines import current_statements, lines_of
from workflows.budget.matching.commands import add_project_for, confirm_matches, statement_around
from workflows.budget.matching.suggestions import Matcher, kind_of, targets_of
from workflows.budget.shares import confirm_shares
from workflows.budget.states import StatementKind
from workflows.budget.writing import MAX_TEXT

blueprint: Final = Blueprint("budget_statements", __name__, url_prefix="/budget/<int:year_id>")
add_tab("budget_statements.matching", _l("Match lines"), 32)
add_tab("budget_statements.comparison", _l("Compare budgets"), 34)

_MATCH: Final = re.compile(r"([0-9]{1,18}):([0-9]{1,18})")
_MATCHED: Final = (*STAGES, StatementKind.REGISTERED, StatementKind.SPENDING)


@blueprint.get("/import")
@signed_in
def upload(year_id: int) -> str:
    """Ask for a budget file."""
    return pages.upload_page(_importer(year_id))


@blueprint.post("/import")
@signed_in
@takes_files
def read_file(year_id: int) -> Response | tuple[str, int]:
    """Read an uploaded file."""
    return flow.upload(_importer(year_id))


@blueprint.post("/import/<int:import_id>")
@signed_in
def apply(year_id: int, import_id: int) -> Response | tuple[str, int]:
    """Record a previewed file in the ledger."""
    importer = _importer(year_id)
    with reading() as read:
        is_valid = not importer.find(read, import_id).is_preview or importer.accepts_details(read)
    return flow.apply(importer, import_id) if is_valid else (pages.import_page(importer, import_id), 422)


@blueprint.get("/comparison")
@signed_in
def comparison(year_id: int) -> str:
    """Compare two statements, by default the last two."""
    with reading() as read:
        frame, compared = year_frame(read, year_id), None
        statements = stage_statements(read.session, year_id)
        pair = [
            next((one for one in statements if one.id == int_cursor(name)), default)
            for name, default in zip(("before", "after"), statements[-2:], strict=False)
        ]
        if pair[1:]:
            before, after = ([one.line for one in lines_of(read.session, statement)] for statement in pair)
            compared = Comparison(before, after, is_instalment=pair[0].kind != pair[1].kind == StatementKind.ALLOTMENT)
        return render_template(
            "budget/statements/comparison.html", frame=frame, tab=request.endpoint, words=words, compared=compared,
            pair=pair, names={one.id: statement_label(one) for one in statements},
        )  # fmt: skip


@blueprint.get("/matching")
@signed_in
def matching(year_id: int) -> str:
    """List a statement's lines with their activities, unmatched ones first."""
    with reading() as read:
        frame, current = year_frame(read, year_id), current_statements(read.session, [year_id])[year_id]
        kinds = [kind for kind in _MATCHED if kind in current]
        wanted = (request.args.get("kind", ""), StatementKind.ACT, StatementKind.ALLOTMENT, *kinds)
        statement = next((current[kind] for kind in wanted if kind in kinds), None)
        lines = lines_of(read.session, statement) if statement else []
        targets = targets_of(read.session, year_id, lines)
        remainders = [one.remainder for one in lines if one.remainder]
        matcher = Matcher(targets if frame.may_write and remainders else [])
        clear = matcher.clear_matches(lines)
        lines.sort(key=lambda one: (not one.remainder, one.line.id not in clear))
        page = offset_page("page", len(lines))
        return render_template(
            "budget/statements/matching.html", frame=frame, tab=request.endpoint, words=words, kinds=kinds,
            statement=statement, lines=page.slice(lines), page=page, clear=clear, matcher=matcher, kind_of=kind_of,
            targets={one.activity.id: one for one in targets}, remainders=remainders,
            unfunded=[one for one in targets if one.is_planned and not one.assigned],
        )  # fmt: skip


@blueprint.post("/matching")
@signed_in
def confirm(year_id: int) -> Response:
    """Confirm the selected suggestions."""
    with reading() as read:
        writable_frame(read, year_id)
    sent = filter(None, map(_MATCH.fullmatch, request.form.getlist("match")))
    matches = {int(one[1]): int(one[2]) for one in sent}
    transact(lambda uow: confirm_matches(uow, year_id, matches))
    flash(_("Matches confirmed: %(count)s.", count=len(matches)), "done" if matches else "due")
    return _to_matching(year_id, request.form.get("kind", ""))


@blueprint.get("/lines/<int:line_id>")
@signed_in
def split(year_id: int, line_id: int) -> str:
    """Ask which activities a line pays for."""
    return _split_page(year_id, line_id, None)


@blueprint.post("/lines/<int:line_id>")
@signed_in
def save_split(year_id: int, line_id: int) -> Response | str | tuple[str, int]:
    """Save a line's shares. Searching and recalculating keep the typed amounts and store nothing."""
    if request.form.get("action") != "save":
        return _split_page(year_id, line_id, request.form)
    with reading() as read:
        form, kind = _split_form(read, year_id, line_id, request.form)
    if form.errors:
        return _split_page(year_id, line_id, request.form), 422
    versions = {line_id: int_cursor("version", request.form) or 0}
    try:
        transact(lambda uow: confirm_shares(uow, year_id, {line_id: form.shares}, versions=versions))
    except BudgetChanged:
        flash(_("Someone changed this line in the meantime. Compare the saved shares with yours."), "due")
        return _split_page(year_id, line_id, {key: text for key, text in request.form.items() if key != "version"}), 409
    flash(_("The shares have been saved."), "done")
    return _to_matching(year_id, kind)


@blueprint.post("/lines/<int:line_id>/project")
@signed_in
def add_project(year_id: int, line_id: int) -> Response:
    """Make a project of a line that the action plan does not have."""
    with reading() as read:
        kind = _split_form(read, year_id, line_id, {})[1]
    transact(lambda uow: add_project_for(uow, year_id, line_id, request.form.get("name", "")))
    flash(_("The project has been added. Enter its responsible office on its page."), "done")
    return _to_matching(year_id, kind)


def _split_form(read: Reading, year_id: int, line_id: int, sent: Mapping[str, str] | None) -> tuple[SplitForm, str]:
    """Return the form of a line, and the kind of its statement."""
    writable_frame(read, year_id)
    statement, by_id = statement_around(read.session, year_id, line_id)
    lines = list(by_id.values())
    return SplitForm(by_id[line_id], lines, targets_of(read.session, year_id, lines), sent), statement.kind


def _split_page(year_id: int, line_id: int, sent: Mapping[str, str] | None) -> str:
    with reading() as read:
        form, kind = _split_form(read, year_id, line_id, sent)
        return render_template(
            "budget/statements/split.html", frame=year_frame(read, year_id), tab="budget_statements.matching",
            words=words, form=form, kind=kind, is_sent=sent is not None, longest=MAX_TEXT,
        )  # fmt: skip


def _to_matching(year_id: int, kind: str) -> Response:
    return redirect(url_for(".matching", year_id=year_id, kind=kind if kind in _MATCHED else None), code=303)


def _importer(year_id: int) -> BudgetImporter:
    with reading(hand_on=True) as read:
        return BudgetImporter(read, year_id)
