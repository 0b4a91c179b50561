"""The texts of notifications about a budget year. `MessageKind` documents the keys of their facts."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Final

from flask_babel import LazyString
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l

from saanphaen.web.core.text.areas import area_name
from saanphaen.web.core.text.formatting import long_date
from saanphaen.web.core.text.years import format_year
from saanphaen.web.notifications.messages.new_task_texts import shorten_to_line
from saanphaen.workflows.core.form_values import as_day, mapping, number, text
from saanphaen.workflows.core.money import format_baht

_EVENTS: Final[Mapping[str, LazyString]] = {
    "screening": _l("Screening has rejected, reduced or put in reserve a request of your office."),
    "act": _l("The budget act has cut or left out a project of your office."),
    "allotment": _l("Money has been allotted to your office's projects. You can begin to spend the allotted amounts."),
    "corrected": _l("A budget record of your office's projects was corrected or withdrawn. Check the current amounts."),
}
_CHANGES: Final[Mapping[str, LazyString]] = {
    "lapsed": _l("The year's lapse went from %(old)s to %(new)s baht."),
    "carried": _l("The year's carry-over went from %(old)s to %(new)s baht."),
    "paid": _l("The year's payments went from %(old)s to %(new)s baht."),
}


def describe_budget_event(facts: Mapping[str, object], _unit: str) -> str:
    """Name the budget year, and describe what has happened to its money."""
    if lapsing := number(facts, "lapsing"):
        sentence = _(
            "%(amount)s baht will lapse unless it is committed, paid or carried over by %(date)s.",
            amount=format_baht(lapsing),
            date=long_date(as_day(facts["day"])),
        )
        return f"{area_name(text(facts, 'unit'))}: {sentence}"
    year = _("Fiscal year %(year)s", year=format_year(number(facts, "fiscal_year")))
    return f"{year} ({area_name(text(facts, 'unit'))}): {' '.join(_sentences(facts))}"


def _sentences(facts: Mapping[str, object]) -> Iterator[str]:
    if (event := text(facts, "how")) in _EVENTS:
        yield str(_EVENTS[event])
    project = shorten_to_line(text(facts, "project"))
    if (affected := number(facts, "affected") or 0) > 1:
        yield _("So far, %(count)s projects are affected, including “%(name)s”.", count=affected, name=project)
    elif project:
        yield _("The projects affected include “%(name)s”.", name=project)
    if carried := number(facts, "carried"):
        yield _(
            "Your office can pay %(amount)s baht of carried money until %(date)s.",
            amount=format_baht(carried),
            date=long_date(as_day(facts["day"])),
        )
    if lapsed := number(facts, "lapsed"):
        yield _("In total, %(amount)s baht of your office's budget have lapsed.", amount=format_baht(lapsed))
    if count := number(facts, "count"):
        yield _(
            "Figures were changed after the year end for “%(name)s” (projects affected: %(count)s).",
            name=shorten_to_line(text(facts, "name")),
            count=count,
        )
    for name, sentence in _CHANGES.items():
        old, new = (number(mapping(facts.get(moment)), name) for moment in ("before", "after"))
        if old != new:
            yield str(sentence) % {"old": format_baht(old), "new": format_baht(new)}
