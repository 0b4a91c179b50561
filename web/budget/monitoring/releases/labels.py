"""The wording that the preview and the public pages share."""

from __future__ import annotations

from typing import Final

from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l

from web.budget.monitoring.reports.labels import MILESTONES
from workflows.budget.ledger.states import State
from workflows.budget.monitoring.releases.snapshot import OUTSIDE, SHARED, Amounts, Project
from workflows.core.money import format_baht
from workflows.imports.readers.values.areas import full_name

PARTS: Final = {
    "paid": _l("Paid out"),
    "committed": _l("Under contract, unpaid"),
    "uncommitted": _l("Not under contract"),
    "returned_or_lapsed": _l("Returned or expired"),
    "unreported": _l("No breakdown yet"),
}
_ALWAYS: Final = ("paid", "committed", "uncommitted")
_GROUPS: Final = {
    SHARED: _l("Several districts, or district not stated"),
    OUTSIDE: _l("Administration and money outside projects"),
}


def parts_of(money: Amounts, unused: int = 0) -> list[tuple[str, int | None]]:
    """Return the three main amounts, and the others where there is money in them."""
    amounts = {name: getattr(money, name) for name in PARTS}
    if unused:
        amounts |= {"uncommitted": (money.uncommitted or 0) - unused, "unused": unused}
    return [(name, satang) for name, satang in amounts.items() if name in _ALWAYS or (satang or 0) > 0]


def part_name(name: str, project: Project | None) -> str:
    """Name an amount. What an ended project has not committed no longer awaits a contract."""
    is_unused = name == "unused" or (name == "uncommitted" and project is not None and project.has_ended)
    return str(_("Budget not used") if is_unused else PARTS[name])


def amount(satang: int | None) -> str:
    """Return baht, or say that the amount is unknown."""
    return str(_("Not reported")) if satang is None else format_baht(satang)


def district_name(code: str) -> str:
    """Return the name of a district, or of the money that belongs to none."""
    return str(_GROUPS.get(code) or full_name(code))


def progress(project: Project) -> str:
    """Say how far a project is."""
    if project.status == State.CANCELLED:
        return str(_("The project was cancelled"))
    parts = [str(MILESTONES[project.status])] if project.status else []
    if project.percent is not None and not project.finished_on:
        parts.append(_("%(share)s of the work done", share=f"{project.percent}%"))
    if project.late:
        parts.append(_("Behind its schedule"))
    return " · ".join(parts) or str(_("Progress not reported yet"))
