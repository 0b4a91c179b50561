"""What is done on the page of a person, in words for whoever approves it; no words where it is not for two."""

from __future__ import annotations

from flask_babel import gettext as _

from web.core.composition import Reading
from web.core.second_person import author, with_positions
from web.staffing.for_others import (
    for_others,
    outside,
    said_days,
    said_of,
    said_of_addresses,
    said_of_term,
    said_reason,
)
from web.staffing.periods import last_day
from web.staffing.person_corrections import CALL_OFF, GO_ON, RETURN, chosen_holding
from web.task_forms import BoundForm
from web.text.formatting import bangkok_date
from workflows.organization.appointments import address_of
from workflows.organization.models import Person
from workflows.plans.values import as_day


def said_of_change(read: Reading, person: Person, act: str, bound: BoundForm) -> list[str]:
    """Return the words for another address, a move or a leave."""
    values = bound.values
    if act == "correct":
        address = address_of(str(values.get("email") or ""))
        said = said_of_addresses(read, {person.id: address or ""}) if address != person.email else []
        renamed = [f"{_('Name')}: {person.name} → {values['name']}"] if values["name"] != person.name else []
        return [*said, *renamed, *said_reason(values)] if said else []
    if act == "move":
        position = str(values["position"])
        return said_of(read, position, bound, person=person.id) if outside(position) else []
    if not for_others() or person.id == author().id:
        return []
    return [f"{_('Leaves the service')}: {with_positions(read, person.id)}", *said_days(values), *said_reason(values)]


def said_of_mending(read: Reading, person: Person, act: str, bound: BoundForm | None) -> list[str]:
    """Return the words for what is put right, where that changes who is in a position; a title changes nothing."""
    if not for_others():
        return []
    if act == RETURN:
        return [f"{_('Take the leaving back')}: {person.name}"] if person.left_at is not None else []
    holding = chosen_holding(read, person)
    if holding is None:
        return []
    if bound is None:
        becomes = {GO_ON: _("Take the end back"), CALL_OFF: _("Take the appointment back")}[act]
        return said_of_term(read, holding, becomes)
    typed = [as_day(bound.values[day]) if bound.values.get(day) else None for day in ("start", "end")]
    if typed == [bangkok_date(holding.valid_from), last_day(holding.valid_to)]:
        return []
    anew = [_("From then on:"), *said_days(bound.values), *said_reason(bound.values)]
    return [*said_of_term(read, holding, _("Other days in a position")), *anew]
