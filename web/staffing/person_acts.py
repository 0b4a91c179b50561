"""What is done on the page of a person, in words for whoever approves it; no words where it is not for two."""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection, Sequence

from flask_babel import gettext as _

from web.core.composition import Reading
from web.core.second_person import author, with_positions
from web.staffing.for_others import (
    as_one,
    for_oneself,
    for_others,
    named_by_two,
    not_superior,
    outside,
    said_days,
    said_given_up,
    said_of,
    said_of_addresses,
    said_of_names,
    said_of_term,
    said_reason,
)
from web.staffing.periods import last_day
from web.staffing.person_corrections import CALL_OFF, CORRECT, GO_ON, RETURN, chosen_holding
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
        return "appoint", said if outside(position) or for_oneself(person.id) else []
    leaves = f"{_('Leaves the service')}: {with_positions(read, person.id)}"
    is_for_two = for_others() and person.id != author().id
    return "dismiss", [leaves, *said_days(values), *said_reason(values)] if is_for_two else []


def said_of_mending(read: Reading, person: Person, act: str, bound: BoundForm | None) -> tuple[str, list[str]]:
    """Return the same of what is put right: whatever gives somebody more time in a position is an appointment."""
    if act == RETURN:
        rows = ended_by_leave(read.session, person)
        said = [f"{_('Take the leaving back')}: {person.name}", *_said_going_on(read, rows)]
        return as_one(read, _acts_of_return(read, person), said)
    holding = chosen_holding(read, person)
    if holding is None:
        return "", []
    if bound is None:
        becomes = {GO_ON: _("Take the end back"), CALL_OFF: _("Take the appointment back")}[act]
        back = moved_from(read.session, holding) if act == CALL_OFF else ()
        said = [*said_of_term(read, holding, becomes), *_said_going_on(read, back)]
        return as_one(read, _acts_of_undoing(read, holding, act), said)
    start, end = as_day(bound.values["start"]), as_day(bound.values["end"]) if bound.values.get("end") else dt.date.max
    first, last = bangkok_date(holding.valid_from), last_day(holding.valid_to) or dt.date.max
    before = gives_way_to(read.session, holding) if start > first else None  # whoever was there stays longer
    gain = [row.person_id for row in (holding if start < first or end > last else None, before) if row is not None]
    acts = ["appoint"] if gain and (outside(holding.position) or for_oneself(*gain)) else []
    acts += ["dismiss"] if (start > first or end < last) and for_others() else []
    anew = [_("From then on:"), *said_days(bound.values), *said_reason(bound.values)]
    return as_one(read, acts, [*said_of_term(read, holding, _("Other days in a position")), *anew])


def hints_of(read: Reading, person: Person, chosen: Holding | None, staffed: Collection[str]) -> dict[str, str]:
    """Return as which acts each form of the page can be for two, so that it says where one does that alone."""
    acts = {
        "correct": ["account_access", *(["appoint"] if named_by_two(read, [person.id]) else [])],
        "move": ["appoint"] if for_others() or any(province_of(home_of(one)) for one in staffed) else [],
        RETURN: _acts_of_return(read, person),
        "undo_leave": ["appoint"] if not for_others() and outside(*_present(read, person)) else [],
    }
    if chosen is not None:
        acts[CORRECT] = ["appoint", "dismiss"] if outside(chosen.position) else []
        acts |= {act: _acts_of_undoing(read, chosen, act) for act in (GO_ON, CALL_OFF)}
    return {form: " ".join(names) for form, names in acts.items()}


def _present(read: Reading, person: Person) -> list[str]:
    """Return the positions that would end if somebody left now."""
    return [one.position for one in terms_of(read.session, person.id)[0] if not one.valid_to or one.valid_to > read.now]


def _acts_of_return(read: Reading, person: Person) -> list[str]:
    """Return as which acts it is for two that the signed-in person takes a leaving back."""
    if person.left_at is None:
        return []
    rows = ended_by_leave(read.session, person)
    orders = [row.position for row in rows if isinstance(row, ActingOrder)]
    held = [row.position for row in rows if isinstance(row, Holding)]
    acts = ["appoint"] if outside(*held) or for_oneself(person.id) else []
    return [*acts, "acting_order"] if orders and not_superior(*orders) else acts


def _acts_of_undoing(read: Reading, holding: Holding, act: str) -> list[str]:
    """Return the same of taking back an end, or an appointment: who came to that by a move goes on where they were."""
    if act == GO_ON:
        going_on, ending = [holding], moved_to(read.session, holding)
    else:
        going_on, ending = [*moved_from(read.session, holding)], [holding]
    is_for_two = outside(*(row.position for row in going_on)) or for_oneself(holding.person_id)
    acts = ["appoint"] if going_on and is_for_two else []
    return [*acts, "dismiss"] if ending and for_others() else acts


def _said_going_on(read: Reading, rows: Sequence[Holding | ActingOrder]) -> list[str]:
    return [line for row in rows for line in said_of_term(read, row, _("Take the end back"))]
