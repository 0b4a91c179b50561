"""Describes a unit's spending in comparison with the national target and with other units.

An overview's `own` figures come from the unit's ledger, and its `control` figures from the Comptroller General's
report. "Used" means paid plus committed. A line's tone is its style: "late" (problem), "due" (warning) or "done".
"""

from __future__ import annotations

import datetime as dt
from dataclasses import dataclass
from decimal import Decimal

from flask import url_for
from flask_babel import gettext as _
from flask_babel import ngettext

from saanphaen.web.budget.monitoring.overview.labels import AMOUNTS, dated_source, millions, percent
from saanphaen.web.budget.monitoring.overview.sections import SummaryLine, next_steps, register_steps
from saanphaen.web.core.composition import Reading
from saanphaen.web.core.text.formatting import short_date
from saanphaen.workflows.budget.monitoring.national.targets import SpendingTarget, load_spending_targets
from saanphaen.workflows.budget.monitoring.overview import MonitoringOverview, UnitMoney
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.money import format_baht
from saanphaen.workflows.core.places.geography import clusters


@dataclass(frozen=True, slots=True)
class MoneySection:
    """The figures of the primary source of spending data. `target` is the share that is marked on the bar."""

    heading: SummaryLine
    notes: list[SummaryLine]
    money: UnitMoney | None = None
    target: Decimal | None = None
    rank: SummaryLine | None = None


def rows_url(overview: MonitoringOverview, money: UnitMoney, scope: str = "") -> str:
    """Return the page that lists the rows of a source."""
    if overview.year and not money.report:
        return url_for("budget.projects", year_id=overview.year.id)
    return url_for("spending.units", scope=scope or overview.unit, fiscal_year=overview.fiscal_year)


def money_section(read: Reading, overview: MonitoringOverview) -> MoneySection:
    """Describe the primary source of spending data.

    The two sources are the unit's own records and the Comptroller General's report. They are never added together.
    The rank comes from that report, so beside the unit's own figures it is only a note that names its source.
    """
    money = overview.money
    notes = [*_excesses(overview), *_disagreements(overview), *_missing_sources(overview)]
    if money is None:
        return MoneySection(SummaryLine(_("Budget")), notes)
    targets = load_spending_targets(read.session, overview.unit, overview.fiscal_year)
    measures = [name for name in ("used", "paid") if money.percent(name) is not None]
    stated_targets = [(name, stated_target) for name in measures if (stated_target := targets.at(money.as_of, name))]
    # Prefer a measure that has a target. No target is shown once the year end is recorded.
    measure, target = (
        stated_targets[0] if stated_targets and not overview.is_settled else (next(iter(measures), ""), None)
    )
    heading = _("Budget: %(total)s million baht", total=millions(money.budget))
    if measure:
        values = {"share": percent(money.percent(measure)), "total": millions(money.budget)}
        heading = _("%(share)s of %(total)s million baht used", **values)
        if measure == "paid":
            heading = _("%(share)s of %(total)s million baht paid", **values)
        if money.without_source > 0:
            heading = _("%(figure)s, as far as recorded", figure=heading)
        if not overview.is_settled:
            notes = [*_target_lines(overview, money, measure, target), *notes]
    notes += _year_end_lines(overview, day_of(read.now))
    line = SummaryLine(heading, rows_url(overview, money), dated_source(money))
    rank = _rank_line(overview, is_primary=money.report is not None)
    if rank and money.report is None:
        notes.append(rank)
    return MoneySection(line, notes, money, target.percent if target else None, rank if money.report else None)


def _year_end_lines(overview: MonitoringOverview, today: dt.date) -> list[SummaryLine]:
    if overview.year is None or overview.own is None:
        return []
    url = url_for("year_end.show", year_id=overview.year.id)
    lines = []
    if carried := overview.carry_over:
        text = _("Carried over: %(amount)s million baht", amount=millions(carried.amount))
        unpaid_text = _(
            "%(amount)s unpaid, last day %(date)s", amount=millions(carried.unpaid), date=short_date(carried.until)
        )
        tone = "late" if today > carried.until else "due"
        lines.append(SummaryLine(text, url, value=unpaid_text, tone=tone if carried.unpaid else "done"))
    elif overview.awaits_year_end:
        lines.append(SummaryLine(_("Carry-over and lapse are not recorded yet"), url))
    if overview.lapsed_contract:
        amount = f"{millions(overview.lapsed_contract)} " + _("million baht")
        lines.append(SummaryLine(_("Lapsed with an unpaid contract"), url, value=amount, tone="late"))
    if overview.outdated_lapses:
        count = ngettext("%(num)d activity", "%(num)d activities", overview.outdated_lapses)
        lines.append(
            SummaryLine(_("The year end must be recorded again with newer figures"), url, value=count, tone="due")
        )
    return lines


def _target_lines(
    overview: MonitoringOverview, money: UnitMoney, measure: str, target: SpendingTarget | None
) -> list[SummaryLine]:
    url = url_for("spending.targets", scope=overview.unit, fiscal_year=overview.fiscal_year)
    if target is None:
        return next_steps(overview, _("Enter the national target"), url)
    text = _("National target %(share)s by %(date)s", share=percent(target.percent), date=short_date(target.due_on))
    missing = int(target.percent * (money.budget or 0) / 100) - getattr(money, measure)
    if missing <= 0:
        return [SummaryLine(text, url, value=_("Target reached"), tone="done")]
    gap = _("%(amount)s million baht to go", amount=millions(missing))
    if money.without_source > 0:
        gap = _("At most %(amount)s million baht to go", amount=millions(missing))
    return [SummaryLine(text, url, value=gap, tone="due")]


def _rank_line(overview: MonitoringOverview, *, is_primary: bool) -> SummaryLine | None:
    control = overview.control
    if (
        control is None
        or control.report is None
        or (peer_rank := control.report.rank_among_peers(overview.unit)) is None
    ):
        return None
    values = {"rank": peer_rank.rank, "count": peer_rank.count}
    text = _("Rank %(rank)s of %(count)s provinces in budget used", **values)
    if overview.unit in clusters():
        text = _("Rank %(rank)s of %(count)s clusters in budget used", **values)
    median = _("median %(share)s", share=percent(peer_rank.median))
    url = rows_url(overview, control)
    if is_primary:
        return SummaryLine(text, url, value=median, tone="late" if peer_rank.percent < peer_rank.median else "done")
    basis = _("%(share)s by the Comptroller General", share=percent(peer_rank.percent))
    return SummaryLine(f"{basis} {short_date(control.as_of)}", url, value=f"{text} · {median}")


def _excesses(overview: MonitoringOverview) -> list[SummaryLine]:
    """Return a line for each kind of spending that has no budget."""
    if overview.own is None:
        return []
    url = rows_url(overview, overview.own)
    return [
        SummaryLine(str(AMOUNTS[name]), url, value=f"{format_baht(satang)} " + _("baht"), tone="late")
        for name, satang in overview.own.excesses.items()
    ]


def _disagreements(overview: MonitoringOverview) -> list[SummaryLine]:
    """Return a line that counts the projects whose reported and imported figures disagree, if there are any."""
    if overview.year is None or not overview.disputed:
        return []
    count = ngettext("%(num)d project", "%(num)d projects", len(overview.disputed))
    return [
        SummaryLine(
            _("Figures disagree"), url_for("budget.projects", year_id=overview.year.id), value=count, tone="due"
        )
    ]


def _missing_sources(overview: MonitoringOverview) -> list[SummaryLine]:
    lines = []
    if overview.year is None or overview.own is None or not overview.funded:
        lines += register_steps(overview)
    elif overview.own.used is None:
        url = url_for("progress_sheet.upload", year_id=overview.year.id)
        lines += next_steps(overview, _("Import the projects' payments and commitments"), url)
    if overview.control is None:
        text = _("Import the Comptroller General's workbook to compare")
        lines += next_steps(overview, text, url_for("spending.upload"))
    return lines
