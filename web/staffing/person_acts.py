"""What is done on the page of a person, in words for whoever approves it; no words where it is not for two."""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection, Sequence

from flask_babel import gettext as _

from web.core.composition import Reading
from web.core.second_person import author, with_positions
from web.staffing.for_others import (
    acts_of,
    as_one,
    for_others,
    named_by_two,
    said_days,
    said_given_up,
    said_of,
    said_of_addresses,
    said_of_names,
    said_of_term,
    said_reason,
)
from web.staffing.periods import last_day
from web.staffing.person_corrections import CALL_OFF, CORRECT, GO_ON, RETURN, chosen_holding, typed_reason
from web.task_forms import BoundForm
from web.text.formatting import bangkok_date
from workflows.organization.appointments import address_of
from workflows.organization.departures import home_of
from workflows.organization.geography import province_of
from workflows.organization.models import ActingOrder, Holding, Person
from workflows.organization.reversals import ended_by_leave, gives_way_to, moved_from, moved_to
from workflows.organization.staff import terms_of
from workflows.plans.values import as_day
from workflows.thai import tidy


def said_of_change(read: Reading, person: Person, act: str, bound: BoundForm) -> tuple[str, list[str]]:
    """Return as which act another name or address, a move or a leave is for two, and its words."""
    values = bound.values
    if act == "correct":
        address = address_of(str(values.get("email") or ""))
        acts, said = said_of_addresses(read, {person.id: address or ""} if address != person.email else {})
        name = tidy(str(values["name"]))
        by_two = said_of_names(read, {person.id: name} if name != person.name else {})
        renamed = by_two or ([f"{_('Name')}: {person.name} → {name}"] if name != person.name else [])
        return as_one(read, [*acts, "appoint"] if by_two else acts, [*said, *renamed, *said_reason(values)])
    if act == "move":
        position = str(values["position"])
        left = read.session.get_one(Holding, int(str(values["holding"])))
        said = [*said_of(read, position, bound, person=person.id), *said_given_up(read, [left])]
        return as_one(read, acts_of(begins=[position], ends=[left.position], gaining=[person.id]), said)
    leaves = f"{_('Leaves the service')}: {with_positions(read, person.id)}"
    return as_one(read, _acts_of_leaving(read, person), [leaves, *said_days(values), *said_reason(values)])


def said_of_mending(read: Reading, person: Person, act: str, bound: BoundForm | None) -> tuple[str, list[str]]:
    """Return the same of what is put right: whatever gives somebody more time in a position is an appointment."""
    if act == RETURN:
        rows = ended_by_leave(read.session, person)
        said = [f"{_('Undo departure')}: {person.name}", *_said_going_on(read, rows)]
        return as_one(read, _acts_of_return(read, person), said)
    holding = chosen_holding(read, person)
    if holding is None:
        return "", []
    if bound is None:
        becomes = {GO_ON: _("Undo the end of term"), CALL_OFF: _("Undo the appointment")}[act]
        back = moved_from(read.session, holding) if act == CALL_OFF else ()
        said = [*said_of_term(read, holding, becomes), *_said_going_on(read, back)]
        said += said_reason({"reason": typed_reason()})
        return as_one(read, _acts_of_undoing(read, holding, act), said)
    start, end = as_day(bound.values["start"]), as_day(bound.values["end"]) if bound.values.get("end") else dt.date.max
    first, last = bangkok_date(holding.valid_from), last_day(holding.valid_to) or dt.date.max
    before = gives_way_to(read.session, holding) if start > first else None  # whoever was there stays longer
    gain = [row.person_id for row in (holding if start < first or end > last else None, before) if row is not None]
    here = [holding.position]
    acts = acts_of(begins=here if gain else None, ends=here if start > first or end < last else None, gaining=gain)
    anew = [_("New:"), *said_days(bound.values), *said_reason(bound.values)]
    return as_one(read, acts, [*said_of_term(read, holding, _("Term dates changed")), *anew])


def hints_of(read: Reading, person: Person, chosen: Holding | None, staffed: Collection[str]) -> dict[str, str]:
    """Return as which acts each form of the page can be for two, so that it says where one does that alone."""
    acts = {
        "correct": ["account_access", *(["appoint"] if named_by_two(read, [person.id]) else [])],
        "move": ["appoint"] if for_others() or any(province_of(home_of(one)) for one in staffed) else [],
        RETURN: _acts_of_return(read, person),
        "leave": _acts_of_leaving(read, person),
    }
    if chosen is not None:
        acts[CORRECT] = acts_of(begins=[chosen.position], ends=[chosen.position])
        acts |= {act: _acts_of_undoing(read, chosen, act) for act in (GO_ON, CALL_OFF)}
    return {form: " ".join(names) for form, names in acts.items()}


def _acts_of_leaving(read: Reading, person: Person) -> list[str]:
    """Return as which acts it is for two that the signed-in person lets somebody leave; nobody asks for themselves."""
    held = [
        one.position
        for one in terms_of(read.session, person.id)[0]
        if not one.valid_to or one.valid_to > max(read.now, one.valid_from)
    ]
    return acts_of(ends=held) if person.id != author().id else []


def _acts_of_return(read: Reading, person: Person) -> list[str]:
    """Return as which acts it is for two that the signed-in person takes a leaving back."""
    if person.left_at is None:
        return []
    rows = ended_by_leave(read.session, person)
    orders = [row.position for row in rows if isinstance(row, ActingOrder)]
    held = [row.position for row in rows if isinstance(row, Holding)]
    return acts_of(begins=held, orders=orders or None, gaining=[person.id])


def _acts_of_undoing(read: Reading, holding: Holding, act: str) -> list[str]:
    """Return the same of taking back an end, or an appointment: who came to that by a move goes on where they were."""
    if act == GO_ON:
        going_on, ending = [holding], moved_to(read.session, holding)
    else:
        going_on, ending = [*moved_from(read.session, holding)], [holding]
    begins, ends = ([row.position for row in rows] or None for rows in (going_on, ending))
    return acts_of(begins=begins, ends=ends, gaining=[holding.person_id])


def _said_going_on(read: Reading, rows: Sequence[Holding | ActingOrder]) -> list[str]:
    return [line for row in rows for line in said_of_term(read, row, _("Undo the end of term"))]
