"""The labels of the fields and lists in the writing workspace."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Final

from flask_babel import LazyString
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l

from saanphaen.web.core.text.plan_content import KINDS, field_title
from saanphaen.web.core.text.years import year_label
from saanphaen.web.plans.editions.object_descriptions import VALUE_LABELS
from saanphaen.workflows.plans.content.imports.lines import VALUES
from saanphaen.workflows.plans.content.objects.values import Direction, Horizon, Kind, NeedSource

LISTS: Final[Mapping[Kind, LazyString]] = {
    Kind.SECTION: _l("Chapters"),
    Kind.NEED: KINDS[Kind.NEED],
    Kind.TARGET: KINDS[Kind.TARGET],
    Kind.ISSUE: _l("Issues and their guidelines"),
    Kind.PROGRAMME: KINDS[Kind.PROGRAMME],
    Kind.INDICATOR: _l("All indicators"),
}
"""The titles of the plan's top-level lists, by kind of object."""
_LABELS: Final[Mapping[str, LazyString]] = {
    "place": _l("Area concerned"),
    "who_can_act": _l("Who can act on it"),
    "horizon": _l("Time frame"),
    "unit": _l("Unit of measure"),
    "direction": _l("Desired direction"),
    "baseline_provisional": _l("The baseline is preliminary"),
    "source": _l("Source of the data"),
    "owner": _l("Office in charge"),
    "formula": _l("How it is computed"),
    "blocks": _l("Chapter text"),
}
_CHOICES: Final[Mapping[tuple[Kind, str], tuple[str, ...]]] = {
    (Kind.NEED, "source"): ("", *NeedSource),
    (Kind.TARGET, "horizon"): tuple(Horizon),
    (Kind.INDICATOR, "direction"): ("", *Direction),
}


def label_of(kind: Kind, key: str) -> str:
    """Return the label of an object's field."""
    if key == "name":
        return str(_("Title of the chapter") if kind is Kind.SECTION else KINDS[kind])
    if (kind, key) == (Kind.NEED, "source"):
        return str(_("Where it was raised"))
    if key.startswith(f"{VALUES}."):
        return str(_("Actual value for %(year)s", year=year_label(int(key.partition(".")[2]))))
    return str(_LABELS.get(key) or field_title(key))


def choices_of(kind: Kind, key: str) -> dict[str, str]:
    """Return the labels of a select field's options. A text field has none."""
    return {value: str(VALUE_LABELS.get(value, "–")) for value in _CHOICES.get((kind, key), ())}
