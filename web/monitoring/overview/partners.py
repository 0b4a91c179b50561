"""Words partners' support as one line of the summary, apart from the state's money."""

from __future__ import annotations

from flask import url_for
from flask_babel import gettext as _

from web.core.composition import Reading
from web.monitoring.overview.sections import Line
from workflows.calendar import day_of
from workflows.core.money import format_baht
from workflows.monitoring.overview import Overview
from workflows.partnerships import queries


def partner_lines(read: Reading, overview: Overview) -> list[Line]:
    """Return the totals of the year's commitments, and the number of late ones of any year."""
    unit, lines = overview.unit, []
    url = url_for("partnerships.commitments", unit=unit, year=overview.fiscal_year)
    for one in queries.totals_of(read.session, queries.signed(unit) & queries.in_year(unit, overview.fiscal_year)):
        cash = _(
            "%(delivered)s of %(promised)s baht delivered",
            delivered=format_baht(one.delivered),
            promised=format_baht(one.promised),
        )
        kind = _("Help in kind delivered: %(count)s of %(total)s", count=one.kept, total=one.commitments)
        lines.append(Line(kind if one.in_kind else cash, url))
    if late := queries.late_count(read.session, unit, day_of(read.now)):
        url = url_for("partnerships.commitments", unit=unit, late=1)
        lines.append(Line(_("Overdue commitments: %(count)s", count=late), url, tone="late"))
    return [Line(_("Partners, outside the budget")), *lines] if lines else []
