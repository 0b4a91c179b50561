"""Words a unit's money against the national target and the other units."""

from __future__ import annotations

import datetime as dt
from dataclasses import dataclass
from decimal import Decimal

from flask import url_for
from flask_babel import gettext as _

from web.budget.monitoring.overview.labels import dated_source, millions, percent
from web.budget.monitoring.overview.sections import Line, register_step, step
from web.core.composition import Reading
from web.core.text.formatting import short_date
from workflows.budget.monitoring.national.targets import Target, targets_of
from workflows.budget.monitoring.overview import Money, Overview
from workflows.core.calendar import day_of
from workflows.organization.geography import clusters


@dataclass(frozen=True, slots=True)
class MoneySection:
    """The leading source's figures. `target` is the share at which the bar is marked."""

    heading: Line
    notes: list[Line]
    money: Money | None = None
    target: Decimal | None = None


def rows_url(overview: Overview, money: Money, scope: str = "") -> str:
    """Return the page that lists the rows of a source."""
    if overview.year and not money.report:
        return url_for("budget.projects", year_id=overview.year.id)
    return url_for("spending.units", scope=scope or overview.unit, fiscal_year=overview.fiscal_year)


def money_section(read: Reading, overview: Overview) -> MoneySection:
    """Lead with the newer source and name the other one. The two are never added."""
    money, notes = overview.money, [*_other_source(overview), *_standing(overview)]
    if money is None:
        return MoneySection(Line(_("Budget")), notes)
    targets = targets_of(read.session, overview.unit, overview.fiscal_year)
    measures = [name for name in ("used", "paid") if money.percent(name) is not None]
    stated = [(name, one) for name in measures if (one := targets.at(money.as_of, name))]
    measure, target = stated[0] if stated else (next(iter(measures), ""), None)
    heading = _("Budget: %(total)s million baht", total=millions(money.budget))
    if measure:
        values = {"share": percent(money.percent(measure)), "total": millions(money.budget)}
        heading = _("%(share)s of %(total)s million baht used", **values)
        if measure == "paid":
            heading = _("%(share)s of %(total)s million baht paid", **values)
        notes.insert(0, _target(overview, money, measure, target))
    if measure and money.unreported:
        text = _("No spending data for %(amount)s million baht", amount=millions(money.unreported))
        notes.append(Line(text, rows_url(overview, money)))
    notes += _year_end(overview, day_of(read.now))
    line = Line(heading, rows_url(overview, money), dated_source(money))
    return MoneySection(line, notes, money, target.percent if target else None)


def _year_end(overview: Overview, today: dt.date) -> list[Line]:
    if overview.year is None or overview.own is None:
        return []
    url, lines = url_for("year_end.show", year_id=overview.year.id), []
    if carried := overview.carry_over:
        text = _("Carried over: %(amount)s million baht", amount=millions(carried.amount))
        rest = _(
            "%(amount)s unpaid, last day %(date)s", amount=millions(carried.unpaid), date=short_date(carried.until)
        )
        tone = "late" if today > carried.until else "due"
        lines.append(Line(text, url, value=rest if carried.unpaid else "", tone=tone))
    elif overview.awaits_year_end:
        lines.append(Line(_("Carry-over and lapse are not recorded yet"), url))
    if overview.own.lost:
        lines.append(Line(_("Returned or lapsed: %(amount)s million baht", amount=millions(overview.own.lost)), url))
    return lines


def _target(overview: Overview, money: Money, measure: str, target: Target | None) -> Line:
    url = url_for("spending.targets", scope=overview.unit, fiscal_year=overview.fiscal_year)
    if target is None:
        return step(overview, _("Enter the national target"), url)
    text = _("National target %(share)s by %(date)s", share=percent(target.percent), date=short_date(target.due_on))
    missing = int(target.percent * (money.budget or 0) / 100) - getattr(money, measure)
    if missing <= 0:
        return Line(text, url, value=_("Target reached"), tone="done")
    return Line(text, url, value=_("%(amount)s million baht to go", amount=millions(missing)), tone="due")


def _standing(overview: Overview) -> list[Line]:
    if (control := overview.control) is None or control.report is None:
        return [step(overview, _("Import the Comptroller General's workbook to compare"), url_for("spending.upload"))]
    if (standing := control.report.standing(overview.unit)) is None:
        return []
    values = {"rank": standing.rank, "count": standing.count}
    text = _("Rank %(rank)s of %(count)s provinces in budget used", **values)
    if overview.unit in clusters():
        text = _("Rank %(rank)s of %(count)s clusters in budget used", **values)
    median = _("median %(share)s", share=percent(standing.median))
    basis = _("%(share)s by the Comptroller General", share=percent(standing.percent))
    return [Line(text, rows_url(overview, control), value=f"{basis} · {median}")]


def _other_source(overview: Overview) -> list[Line]:
    year, own, lines = overview.year, overview.own, []
    if year is None or own is None:
        return [register_step(overview)]
    other = overview.control if overview.money is own else own
    if other and other.paid is not None:
        paid = _("%(amount)s million baht paid", amount=millions(other.paid))
        lines.append(Line(dated_source(other), rows_url(overview, other), value=paid))
    if own.used is None:
        url = url_for("progress_sheet.upload", year_id=year.id)
        lines.append(step(overview, _("Import the projects' payments and commitments"), url))
    return lines
