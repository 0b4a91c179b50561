"""Describes the statements, contracts, year ends, leftovers and change requests that can be taken back."""

from __future__ import annotations

from collections.abc import Iterator
from functools import partial
from typing import Final

from flask import abort, url_for
from flask_babel import gettext as _
from sqlalchemy import select

from saanphaen.web.budget.layout import load_readable_year, load_writable_year
from saanphaen.web.budget.ledger.labels import KINDS
from saanphaen.web.budget.monitoring.withdrawal_figures import (
    linked_figures,
    project_figures,
    year_figures,
)
from saanphaen.web.budget.withdrawal_dependents import repeat_questions, year_dependents
from saanphaen.web.core.composition import Reading, current_access
from saanphaen.web.core.text.formatting import long_date
from saanphaen.web.core.text.years import format_year
from saanphaen.web.core.withdrawals.kinds import Entry, Repeats, Withdrawable
from saanphaen.workflows.budget.contracts.commands import withdraw_contract_version
from saanphaen.workflows.budget.ledger.models import ContractVersion, LedgerStatement, Withdrawal, YearProject
from saanphaen.workflows.budget.ledger.permissions import BudgetAccess, readable_project
from saanphaen.workflows.budget.ledger.spans import load_spans
from saanphaen.workflows.budget.ledger.statements import withdraw_statement
from saanphaen.workflows.budget.monitoring.year_end.commands import reverse_year_end, withdraw_leftover
from saanphaen.workflows.budget.project_changes.commands import withdraw_change
from saanphaen.workflows.budget.project_changes.queries import readable_change
from saanphaen.workflows.budget.withdrawals.sheets import sheet_of
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.money import format_baht


def _statement(read: Reading, statement_id: int) -> Entry:
    statement = read.session.get(LedgerStatement, statement_id) or abort(404)
    year_id = load_writable_year(read, statement.year_id).year.id
    return Entry(
        action=_("Withdraw this statement"),
        name=f"{KINDS[statement.kind]} · {long_date(statement.as_of)}",
        url=url_for("budget.statement", year_id=year_id, statement_id=statement_id),
        done=_("The statement was withdrawn."),
        done_url=url_for("budget.overview", year_id=year_id),
        withdraw=lambda uow, reason: withdraw_statement(uow, year_id, statement_id, reason),
        consequences=[
            _(
                "A withdrawn statement stays readable but no longer counts. "
                "The totals of later statements do not change."
            ),
            *_rest_of_sheet(read, statement),
        ],
        dependents=partial(year_dependents, year_id),
        repeats=Repeats(
            repeat_questions(read.session, [statement]),
            lambda uow, reason, wrong: withdraw_statement(uow, year_id, statement_id, reason, wrong),
        ),
        figures=partial(year_figures, year_id),
        is_in_effect=not read.session.scalar(select(Withdrawal.id).filter_by(statement_id=statement_id)),
    )


def _rest_of_sheet(read: Reading, statement: LedgerStatement) -> Iterator[str]:
    statements, reports = sheet_of(read.session, statement)
    if days := [long_date(other.as_of) for other in statements if other is not statement]:
        yield _("The same sheet's spending of %(dates)s is withdrawn with it.", dates=", ".join(days))
    if count := len({report.project_id for report in reports}):
        yield _("The progress that this sheet reported is withdrawn with it. Projects: %(count)s.", count=count)


def _contract(read: Reading, version_id: int) -> Entry:
    version = read.session.get(ContractVersion, version_id) or abort(404)
    year_id = version.year_id
    project_id = version.project_id
    frame = load_readable_year(read, year_id, require_full_access=False)
    project = readable_project(read.session, frame.year, project_id, frame.access)
    change = _("Withdraw the cancellation") if version.is_cancelled else _("Withdraw the amendment")
    values = {contract.id: contract.terms.value for contract in frame.ledger(read).contracts.in_force(project_id)}
    value = _("%(baht)s baht", baht=format_baht(values.get(version_id, version.value)))
    linked = load_spans(read.session, [year_id], all_links=True).linked.get(project_id, ())
    others = [year for year in linked if year.id != project_id and frame.may_read_project(year)]
    today = day_of(read.now)
    return Entry(
        action=change if version.first_id else _("Withdraw this contract"),
        name=" · ".join(filter(None, (project.name, version.number, value))),
        url=url_for("budget.project", year_id=year_id, project_id=project_id, _anchor="contracts"),
        done=_("The entry is withdrawn."),
        withdraw=lambda uow, reason: withdraw_contract_version(uow, project_id, version_id, reason),
        consequences=[_("The figures of every year will be as if this had never been entered.")],
        dependents=partial(year_dependents, year_id),
        repeats=Repeats(
            repeat_questions(read.session, [version]),
            lambda uow, reason, wrong: withdraw_contract_version(uow, project_id, version_id, reason, wrong),
        ),
        figures=lambda session: project_figures(project_id, today, session) | linked_figures(others, session),
    )


def _year_end(read: Reading, year_id: int) -> Entry:
    frame = load_writable_year(read, year_id)
    return Entry(
        action=_("Withdraw the year end"),
        name=_("Budget for fiscal year %(year)s", year=format_year(frame.year.fiscal_year)),
        url=url_for("year_end.show", year_id=year_id),
        done=_("The entry is withdrawn."),
        withdraw=lambda uow, reason: reverse_year_end(uow, year_id, reason),
        consequences=[
            _("This withdraws every carry-over and lapse, so that you can start again. The history keeps them."),
        ],
        dependents=partial(year_dependents, year_id, itself="year-end"),
        figures=partial(year_figures, year_id),
        is_in_effect=frame.ledger(read).has_year_end,
    )


def _leftover(read: Reading, project_id: int) -> Entry:
    year_id = (read.session.get(YearProject, project_id) or abort(404)).year_id
    frame = load_readable_year(read, year_id, require_full_access=False)
    return Entry(
        action=_("Withdraw the release of leftover money"),
        name=readable_project(read.session, frame.year, project_id, frame.access).name,
        url=url_for("budget.project", year_id=year_id, project_id=project_id),
        done=_("The entry is withdrawn."),
        withdraw=lambda uow, reason: withdraw_leftover(uow, year_id, project_id, reason),
        dependents=partial(year_dependents, year_id, itself="leftover"),
        figures=partial(project_figures, project_id, day_of(read.now)),
    )


def _change_request(read: Reading, change_id: int) -> Entry:
    change, _year = readable_change(read.session, change_id, current_access(BudgetAccess))
    return Entry(
        action=_("Withdraw the request"),
        name=f"{_('Change request')} · {long_date(change.recorded_at)}",
        url=url_for("project_changes.show", change_id=change_id),
        done=_("The request is withdrawn, and its funds are no longer reserved."),
        withdraw=lambda uow, reason: withdraw_change(uow, change_id, reason),
        consequences=[_("The projects stay as they are, and the funds held for this request become free.")],
    )


LEDGER_ENTRIES: Final = (
    Withdrawable("statement", _statement),
    Withdrawable("contract", _contract),
    Withdrawable("year-end", _year_end),
    Withdrawable("leftover", _leftover),
    Withdrawable("change-request", _change_request),
)
