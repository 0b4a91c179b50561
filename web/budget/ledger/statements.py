"""The pages that list, show, record and withdraw the statements of a year.

A statement is a dated list of budget lines, such as the budget act. A line's shares belong to activities, and its
remainder is not assigned yet.
"""

from __future__ import annotations

from flask import Blueprint, flash, redirect, render_template, request, url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from sqlalchemy import select
from werkzeug.wrappers import Response

from web.budget.layout import load_readable_year, load_writable_year
from web.budget.ledger.entry_form import EntryForm
from web.core.composition import directory, reading, unit_of_work
from web.core.pagination import offset_page
from web.core.permissions import expect
from web.core.permissions.access_expectations import describe_route
from web.core.permissions.route_guards import signed_in
from workflows.budget.ledger.command_support import lock_year
from workflows.budget.ledger.errors import BudgetChanged
from workflows.budget.ledger.follow_up import DOCUMENTS, lock_year_process
from workflows.budget.ledger.lines import current_statements, load_statement_lines
from workflows.budget.ledger.models import Withdrawal
from workflows.budget.ledger.statements import get_ledger_statement, record_statement, withdraw_statement
from workflows.budget.ledger.years import activities_of


def add_routes(blueprint: Blueprint) -> None:
    """Add these pages to the ledger's blueprint."""
    blueprint.get("/<int:year_id>/statements")(statements)
    blueprint.get("/<int:year_id>/statements/new")(entry)
    blueprint.post("/<int:year_id>/statements/new")(record)
    blueprint.get("/<int:year_id>/statements/<int:statement_id>")(statement)
    blueprint.post("/<int:year_id>/statements/<int:statement_id>/withdraw")(withdraw)


@signed_in
@describe_route(_l("Budget statements"), expect.UNIT_READERS)
def statements(year_id: int) -> Response:
    """Redirect to the tab that lists the statements."""
    with reading() as read:
        load_readable_year(read, year_id)
    return redirect(url_for(".overview", year_id=year_id, page=request.args.get("page"), _anchor="statements"), 303)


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
            current=current_statements(session, [year_id])[year_id],
            withdrawal=session.scalar(select(Withdrawal).filter_by(statement_id=statement_id)),
            author=directory().names_of(session, {stored_statement.recorded_by}).get(stored_statement.recorded_by),
            is_document=stored_statement.kind in DOCUMENTS,
        )


@signed_in
@describe_route(_l("Type a statement"), expect.UNIT_PLANNERS)
def entry(year_id: int) -> str:
    """Show the form for typing or correcting a statement."""
    with reading() as read:
        frame = load_writable_year(read, year_id)
        return render_template("budget/entry.html", frame=frame, entry=EntryForm(read, frame.year))


@signed_in
@describe_route(_l("Type a statement"), expect.UNIT_PLANNERS.checked)
def record(year_id: int) -> Response | tuple[str, int]:
    """Record a manually entered statement, unless the statement that it builds on has changed."""
    with reading() as read:
        frame = load_writable_year(read, year_id)
        form = EntryForm(read, frame.year)
        new_statement = form.submit()
        previous_id = form.previous_id
        if new_statement is None:
            return render_template("budget/entry.html", frame=frame, entry=form), 422
    with unit_of_work() as uow:
        lock_year_process(uow, year_id)
        lock_year(uow, year_id)
        current = current_statements(uow.session, [year_id])[year_id].get(new_statement.kind)
        if (current.id if current else 0) != previous_id:
            raise BudgetChanged
        recorded, created = record_statement(uow, year_id, new_statement)
        url = url_for(".statement", year_id=year_id, statement_id=recorded.id)
    flash(_("The statement was recorded.") if created else _("This statement is already recorded."), "done")
    return redirect(url, 303)


@signed_in
@describe_route(_l("Withdraw this statement"), expect.UNIT_PLANNERS.checked)
def withdraw(year_id: int, statement_id: int) -> Response:
    """Withdraw a statement that was recorded in error."""
    with unit_of_work() as uow:
        load_writable_year(uow, year_id)
        withdraw_statement(uow, year_id, statement_id, request.form.get("reason", ""))
    flash(_("The statement was withdrawn."), "done")
    return redirect(url_for(".overview", year_id=year_id), 303)
