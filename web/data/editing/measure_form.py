"""The form that describes a measure, and the log of its changes.

A measure is one statistic in the catalogue of a province or cluster. Its owner is the office that keeps it up to date.
The catalogue's own code as the owner stands for its planning office.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Mapping
from dataclasses import asdict, replace
from typing import Final

from flask_babel import LazyString
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from typing_extensions import override

from saanphaen.engine import UnitOfWork
from saanphaen.web.core.composition import Reading, current_access, directory
from saanphaen.web.core.record_forms import (
    Checkbox,
    Choice,
    EditForm,
    Form,
    LongText,
    PlannedDay,
    Text,
    WholeNumber,
)
from saanphaen.web.core.text.formatting import long_date
from saanphaen.web.core.text.translated_names import translated
from saanphaen.web.data.labels import AGGREGATIONS, PERIOD_KINDS
from saanphaen.workflows.data.expiry import DEFAULT_DELAY_DAYS
from saanphaen.workflows.data.measures import (
    MAX_LENGTHS,
    RANGES,
    MeasureDescription,
    description_of,
    lock_measure,
    possible_owners,
    recent_changes,
)
from saanphaen.workflows.data.models import Measure, MeasureChange
from saanphaen.workflows.data.permissions import DataAccess, is_catalogue
from saanphaen.workflows.data.states import Direction
from saanphaen.workflows.organization.structure.installation_scope import planner_of
from saanphaen.workflows.organization.units import get_unit

_LABELS: Final = {
    "name": _l("Name of the measure"),
    "unit": _l("Unit of measure"),
    "meaning": _l("Definition"),
    "owner": _l("Data owner"),
    "direction": _l("Desired direction"),
    "period_kind": _l("Reporting period"),
    "method": _l("Collection method"),
    "method_since": _l("Method changed on"),
    "every": _l("Periods between values"),
    "delay_days": _l("Days until publication"),
    "grace_days": _l("Days of grace"),
    "discontinued": _l("No longer collected"),
    "reference_only": _l("For reference only"),
    "aggregation": _l("How the values make a year"),
    "archived": _l("Archived"),
    "created": _l("Measure added"),
}
_DIRECTIONS: Final[Mapping[str, LazyString]] = {
    Direction.NONE: _l("No preferred direction"),
    Direction.UP: _l("Higher is better"),
    Direction.DOWN: _l("Lower is better"),
}


class CountField(WholeNumber[int | None]):
    """A field for a number of periods or days, which stays collapsed even when it is filled in."""

    def __init__(self, key: str, hint: str | LazyString = "") -> None:
        low, high = RANGES[key]
        super().__init__(
            _LABELS[key], required=False, within=range(low, high + 1), hint=hint, folded=True, stays_folded=True
        )


class MeasureFields(Form):
    """The fields that the forms for adding and editing a measure share."""

    # The HTML inputs are named "v:<field>", as in task forms.
    name_prefix = "v:"

    name = Text(_LABELS["name"], limit=MAX_LENGTHS["name"])
    unit = Text(_LABELS["unit"], limit=MAX_LENGTHS["unit"], required=False)
    meaning = LongText(_LABELS["meaning"], limit=MAX_LENGTHS["meaning"], required=False)
    direction = Choice(_LABELS["direction"], _DIRECTIONS)
    owner = Choice[str](_LABELS["owner"])
    period_kind = Choice(_LABELS["period_kind"], PERIOD_KINDS)

    def offer_owners(self, read: Reading, catalogue: str, owner: str) -> None:
        """Offer a choice of owner if the user manages the catalogue, and otherwise omit the field."""
        if not current_access(DataAccess).may_manage(catalogue):
            self.omit("owner")
            return
        owners = {code: _owner_name(read, code) for code in (catalogue, owner)}
        owners |= {office.code: translated(office.name_th) for office in possible_owners(read.session, catalogue)}
        self.change("owner", choices=owners)


class NewMeasureForm(MeasureFields):
    """Adds a measure."""

    def __init__(self, read: Reading, catalogue: str) -> None:
        super().__init__(asdict(MeasureDescription("", owner=catalogue)))
        self.offer_owners(read, catalogue, catalogue)


class EditMeasureForm(MeasureFields, EditForm[Measure]):
    """Changes a measure's description."""

    aggregation = Choice(
        _LABELS["aggregation"],
        AGGREGATIONS,
        required=False,
        empty="",
        hint=_l(
            "Revenue is summed, a rate is averaged, and a population has a year-end value. If empty, the name decides."
        ),
    )
    reference_only = Checkbox(
        _LABELS["reference_only"],
        hint=_l(
            "Nobody gets a task when the values expire, but a plan's data request can include the measure. "
            "To maintain it, untick this or give it to another office."
        ),
    )
    discontinued = Checkbox(_LABELS["discontinued"])
    method = LongText(_LABELS["method"], limit=MAX_LENGTHS["method"], required=False, folded=True)
    method_since = PlannedDay(
        _LABELS["method_since"],
        required=False,
        hint=_l("Values from before and after this day are not compared."),
        folded=True,
    )
    every = CountField("every", _l("Enter 2 for a survey in every second year. If empty, the gaps in the data decide."))
    delay_days = CountField("delay_days")
    grace_days = CountField(
        "grace_days", _l("The latest value expires this many days after the next one was expected.")
    )

    def __init__(self, read: Reading, measure: Measure) -> None:
        super().__init__(measure)
        self.offer_owners(read, measure.catalogue, measure.owner)
        if measure.latest_period is not None:
            self.omit("period_kind")
        self.change("name", hint=_("Imports still recognise the earlier name."))
        self.change("unit", hint=_("Changing it does not convert the stored values."))
        days = DEFAULT_DELAY_DAYS[measure.period_kind]
        hint = _("Counted from the end of a period. If empty, %(days)s days apply.", days=days)
        self.change("delay_days", hint=hint)

    @override
    def lock(self, uow: UnitOfWork) -> Measure:
        measure = lock_measure(uow.session, self.record.id, actor=uow.actor, now=uow.now)
        uow.session.refresh(measure)
        return measure

    def description(self, uow: UnitOfWork) -> MeasureDescription:
        """Return the description to save. Omitted fields and empty `grace_days` keep their stored values."""
        values = {key: value for key, value in self.values.items() if key != "grace_days" or value is not None}
        return replace(description_of(self.lock(uow)), **values)


def change_log(read: Reading, measure: Measure) -> list[tuple[dt.datetime, str, str]]:
    """Return the time, author and wording of each recent change."""
    changes = recent_changes(read.session, measure.id)
    names = directory().names_of(read.session, {change.recorded_by for change in changes})
    return [
        (change.recorded_at, names.get(change.recorded_by, _("System")), change_text(read, change))
        for change in changes
    ]


def change_text(read: Reading, change: MeasureChange) -> str:
    """Return the field that changed, with its old and new value."""
    values = [change.after] if change.field == "created" else [change.before, change.after]
    return f"{_LABELS[change.field]}: {' → '.join(_format_logged_value(read, change.field, value) for value in values)}"


def _format_logged_value(read: Reading, field: str, value: str) -> str:
    if not value:
        return "–"
    if field == "owner":
        return _owner_name(read, value)
    if field == "method_since":
        return long_date(dt.date.fromisoformat(value))
    if field in {"archived", "discontinued", "reference_only"}:
        return str(_("Yes") if value == "True" else _("No"))
    return str(
        {"direction": _DIRECTIONS, "period_kind": PERIOD_KINDS, "aggregation": AGGREGATIONS}.get(field, {}).get(
            value, value
        )
    )


def _owner_name(read: Reading, code: str) -> str:
    if is_catalogue(code):
        return directory().group_title(read.session, planner_of(code))
    return translated(get_unit(read.session, code).name_th)
