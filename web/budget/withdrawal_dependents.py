"""Words what a withdrawal in a budget year takes with it, and the questions about later reports."""

from __future__ import annotations

from collections.abc import Hashable, Sequence

from flask_babel import gettext as _
from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.web.budget.labels import MILESTONES, amount
from saanphaen.web.core.text.formatting import long_date
from saanphaen.web.core.text.years import format_year
from saanphaen.web.core.withdrawals.kinds import RepeatQuestion
from saanphaen.workflows.budget.ledger.balances import load_year_positions
from saanphaen.workflows.budget.ledger.balances.reported_amounts import ReportedAmount
from saanphaen.workflows.budget.ledger.models import BudgetYear, LedgerRecord, YearProject
from saanphaen.workflows.budget.monitoring.releases.queries import current_release
from saanphaen.workflows.budget.project_changes.compensation import compensated_shares, compensations
from saanphaen.workflows.budget.project_changes.values import ChangeState
from saanphaen.workflows.budget.withdrawals.repeats import Repeat, find_repeats
from saanphaen.workflows.budget.withdrawals.rule import whole_entry


def year_dependents(year_id: int, session: Session, *, itself: str = "") -> dict[Hashable, str]:
    """Return `Entry.dependents` for an entry of a year. `itself` is the entry's kind, which is left out."""
    unit = session.get_one(BudgetYear, year_id).unit
    years = session.scalars(select(BudgetYear).filter_by(unit=unit).order_by(BudgetYear.fiscal_year)).all()
    positions = load_year_positions(session, [year.id for year in years])
    sentences: dict[Hashable, str] = {}
    for year in years:
        position = positions[year.id]
        for project_id, money in position.projects.items():
            if money.released and itself != "leftover":
                sentences["leftover", project_id, money.released] = _(
                    "The release of leftover money by “%(name)s” rests on this entry, and is withdrawn with it.",
                    name=session.get_one(YearProject, project_id).name,
                )
        if position.year_end and itself != "year-end":
            total = position.total
            sentences["year-end", year.id, total.carried, total.lapsed, total.lapsed_contract] = _(
                "The year end of fiscal year %(year)s rests on this entry. What it carries over and lets lapse is "
                "worked out again.",
                year=format_year(year.fiscal_year),
            )
        if release := current_release(session, year.id):
            sentences["release", release.id] = _(
                "The public figures of fiscal year %(year)s rest on this entry, and leave the public site with it. "
                "Release them again afterwards.",
                year=format_year(year.fiscal_year),
            )
    for change in compensations(session, unit, years[0].fiscal_year).values():
        if change.state == ChangeState.APPLIED and (compensation := change.proposal.compensation):
            committed = sum(move.amount for _contract, move in compensated_shares(session, change))
            sentences["compensation", change.id, committed] = _(
                "The compensation for “%(name)s” rests on this entry. What it commits follows the debt.",
                name=compensation.name,
            )
    return sentences


def repeat_questions(session: Session, records: Sequence[LedgerRecord]) -> list[RepeatQuestion]:
    """Ask whether each figure stands that later reports repeat from these rows."""
    return [_question(repeat) for repeat in find_repeats(session, whole_entry(session, records))]


def _question(repeat: Repeat) -> RepeatQuestion:
    days = ", ".join(dict.fromkeys(long_date(report.as_of) for report in repeat.reports))
    text = _(
        "A later report on “%(name)s” (%(dates)s) repeats this entry: %(figures)s. Does that figure stand?",
        name=repeat.name,
        dates=days,
        figures=_figure(repeat),
    )
    return RepeatQuestion(repeat.key, text)


def _figure(repeat: Repeat) -> str:
    if repeat.amount == ReportedAmount.PAID:
        return str(_("%(baht)s baht paid", baht=amount(repeat.satang)))
    if repeat.amount == ReportedAmount.TOTAL:
        return str(_("%(baht)s baht paid and committed together", baht=amount(repeat.satang)))
    report = repeat.reports[0]
    if report.percent is None:
        return str(MILESTONES[report.milestone or ""])
    return str(_("%(share)s done", share=f"{report.percent}%"))
