"""The pages that list, show, record and withdraw the statements of a year.

A statement is a dated list of budget lines, such as the budget act. A line's shares belong to activities, and its
remainder is not assigned yet.
"""

from __future__ import annotations

from typing import TYPE_CHECKING

from flask import Blueprint, redirect, render_template, url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from sqlalchemy import select
from werkzeug.wrappers import Response

from saanphaen.web.budget.layout import load_readable_year, load_writable_year
from saanphaen.web.core.composition import Reading, directory, reading
from saanphaen.web.core.forms.confirmations import confirm_outcome
from saanphaen.web.core.pagination import int_cursor, offset_page
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.route_guards import signed_in
from saanphaen.workflows.budget.ledger.balances import load_year_position
from saanphaen.workflows.budget.ledger.follow_up import DOCUMENTS
from saanphaen.workflows.budget.ledger.lines import load_statement_lines
from saanphaen.workflows.budget.ledger.models import BudgetYear, Withdrawal
from saanphaen.workflows.budget.ledger.statements import (
    get_ledger_statement,
    replacing_letter,
    why_not_withdraw_statement,
)
from saanphaen.workflows.budget.ledger.states import StatementKind
from saanphaen.workflows.budget.ledger.years import activities_of

if TYPE_CHECKING:
    from saanphaen.web.budget.ledger.entry_form import EntryForm


def add_routes(blueprint: Blueprint) -> None:
    """Add these pages to the ledger's blueprint."""
    blueprint.get("/<int:year_id>/statements")(statements)
    blueprint.get("/<int:year_id>/statements/new")(entry)
    blueprint.post("/<int:year_id>/statements/new")(record)
    blueprint.get("/<int:year_id>/statements/<int:statement_id>")(statement)


@signed_in
@describe_route(_l("Budget statements"), expect.UNIT_READERS)
def statements(year_id: int) -> Response:
    """Redirect to the tab that lists the statements."""
    with reading() as read:
        load_readable_year(read, year_id)
    return redirect(url_for(".overview", year_id=year_id, page=int_cursor("page"), _anchor="statements"), 303)


@signed_in
@describe_route(_l("Budget statements"), expect.UNIT_READERS)
def statement(year_id: int, statement_id: int) -> str:
    """Show a statement's lines with their shares and remainders."""
    with reading() as read:
        session = read.session
        frame = load_readable_year(read, year_id)
        stored_statement = get_ledger_statement(session, year_id, statement_id)
        lines = load_statement_lines(session, stored_statement)
        page = offset_page("page", len(lines), size=100)
        return render_template(
            "budget/statement.html",
            frame=frame,
            statement=stored_statement,
            lines=page.slice(lines),
            page=page,
            remainder=sum(line.remainder for line in lines),
            activities={activity.id: activity for activity in activities_of(session, year_id).values()},
            current=frame.ledger(read).counted_statements,
            withdrawal=session.scalar(select(Withdrawal).filter_by(statement_id=statement_id)),
            withdrawal_refusal=why_not_withdraw_statement(
                session, frame.access, frame.year, frame.ledger(read), statement_id
            ),
            author=directory().names_of(session, {stored_statement.recorded_by}).get(stored_statement.recorded_by),
            replacement=replacing_letter(session, statement_id),
            is_document=stored_statement.kind in DOCUMENTS,
        )


@signed_in
@describe_route(_l("Type a statement"), expect.UNIT_PLANNERS)
def entry(year_id: int) -> str:
    """Show the form for typing or correcting a statement."""
    with reading() as read:
        frame = load_writable_year(read, year_id)
        return render_template("budget/entry.html", frame=frame, entry=_entry_form(read, frame.year))


@signed_in
@describe_route(_l("Type a statement"), expect.UNIT_PLANNERS.checked)
def record(year_id: int) -> Response | tuple[str, int]:
    """Record a manually entered statement, unless the statement that it builds on has changed."""
    with reading() as read:
        frame = load_writable_year(read, year_id)
        form = _entry_form(read, frame.year)
        form.validate()
    if not (saved := form.submit(form.save)):
        with reading():
            return render_template("budget/entry.html", frame=frame, entry=form), form.status
    statement_id, created = saved.result
    confirm_outcome(created, _("The statement was recorded."), otherwise=_("This statement is already recorded."))
    return redirect(url_for(".statement", year_id=year_id, statement_id=statement_id), 303)


def _entry_form(read: Reading, year: BudgetYear) -> EntryForm:
    from saanphaen.web.budget.ledger.entry_form import EntryForm, EntryQuery
    from saanphaen.web.budget.ledger.letter_form import LetterForm
    from saanphaen.workflows.budget.ledger.typed.manual_entry import entry_rows

    query = EntryQuery()
    if query.kind == StatementKind.ALLOTMENT:
        return LetterForm(read, year, query.letter)
    position = load_year_position(read.session, year.id)
    rows = entry_rows(position, activities_of(read.session, year.id).values(), query.kind)
    return EntryForm(read, year, query.kind, rows, position.statements.get(query.kind))
