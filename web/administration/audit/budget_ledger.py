"""The auditor's log of who changed the budget ledgers."""

from __future__ import annotations

from typing import Final

from flask import url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from sqlalchemy import select

from saanphaen.engine import SYSTEM
from saanphaen.web.administration.audit.forms import AuditCriteria
from saanphaen.web.administration.audit.search_results import AuditSearchResult, SearchableLog, parse_cursor
from saanphaen.web.budget.ledger import labels
from saanphaen.web.core.composition import Reading, directory
from saanphaen.web.core.text.years import format_fiscal_year
from saanphaen.web.data.labels import area_label
from saanphaen.workflows.budget.ledger.models import BudgetYear, YearEvent


def _find_ledger_events(read: Reading, criteria: AuditCriteria, before: str, limit: int) -> list[AuditSearchResult]:
    query = select(YearEvent, BudgetYear).join(BudgetYear).where(*criteria.date_conditions(YearEvent.recorded_at))
    if criteria.person:
        query = query.where(YearEvent.recorded_by == criteria.person)
    if criteria.action:
        query = query.where(YearEvent.action == criteria.action)
    if cursor := parse_cursor(before, 1):
        query = query.where(YearEvent.id < cursor[0])
    rows = read.session.execute(query.order_by(YearEvent.id.desc()).limit(limit)).all()
    names = directory().names_then(read.session, {event.recorded_by for event, _year in rows})

    def describe_author(event: YearEvent) -> str:
        if event.recorded_by == SYSTEM.id:
            return str(_("System"))
        name = names.at(event.recorded_by, event.recorded_at) or event.recorded_by
        return " · ".join(filter(None, (name, directory().capacity_title(read.session, event.capacity))))

    return [
        AuditSearchResult(
            place=str(event.id),
            at=event.recorded_at,
            action=str(labels.ACTIONS[event.action]),
            actor_name=describe_author(event),
            about=f"{area_label(year.unit)} · {format_fiscal_year(year.fiscal_year)}",
            url=url_for("budget.history", year_id=year.id),
            comment=labels.detail(event),
            facts=[] if event.amount is None else [_("%(baht)s baht", baht=labels.amount(event.amount))],
        )
        for event, year in rows
    ]


BUDGET_LEDGER_LOG: Final = SearchableLog(
    endpoint="audit.budget",
    title=_l("Budget"),
    has_plan_filter=False,
    list_actions=lambda: [(str(action), str(label)) for action, label in labels.ACTIONS.items()],
    find=_find_ledger_events,
)
