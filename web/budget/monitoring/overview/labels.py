"""The labels and number formats of the summary and the comparison."""

from __future__ import annotations

from decimal import Decimal
from typing import Final

from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l

from saanphaen.web.budget.labels import EXCESSES, PARTS
from saanphaen.web.core.text.formatting import number, short_date
from saanphaen.workflows.budget.monitoring.overview import UnitMoney
from saanphaen.workflows.core.money import to_million_baht

AMOUNTS: Final = {"budget": _l("Budget"), **PARTS, **EXCESSES}


def millions(satang: int | None) -> str:
    """Return an amount in millions of baht, or a dash if it is unknown."""
    return "–" if satang is None else number(to_million_baht(satang), 2)


def percent(value: Decimal | None) -> str:
    """Return a share, or a dash if it is unknown."""
    return "–" if value is None else f"{number(value, 1)}%"


def source(money: UnitMoney) -> str:
    """Return the name of the source of the figures."""
    return str(_("Comptroller General") if money.report else _("Own records"))


def dated_source(money: UnitMoney) -> str:
    """Return the source with its date, or with the first and last of several."""
    if money.days[1:]:
        return f"{source(money)} {short_date(money.days[0])} – {short_date(money.days[-1])}"
    return f"{source(money)} {short_date(money.as_of)}"
