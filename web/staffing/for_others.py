"""What somebody does in offices that are not their own: it takes a second person, and says in words what it is."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Final

from flask_babel import gettext as _
from flask_babel import ngettext
from flask_login import current_user
from sqlalchemy import select

from web.core.composition import Reading, account_owners, directory
from web.core.second_person import Way, author, way_of, with_positions
from web.staffing.paging import AT_ONCE
from web.staffing.terms import as_terms
from web.task_forms import BoundForm
from web.text.areas import area_name
from web.text.formatting import long_date, period
from web.text.template_texts import language
from workflows.organization.acting import ActingKind
from workflows.organization.authority import administers, appoints_outside
from workflows.organization.models import ActingOrder, Holding, Position, Unit
from workflows.organization.staff import count_members, members_of
from workflows.organization.staff_lists.people import differs
from workflows.organization.staff_lists.proposal import Proposal
from workflows.organization.titles import acting_title, unit_name
from workflows.plans.values import as_day

ACTS: Final = {
    **dict.fromkeys(("appoint", "move", "go_on", "return"), "appoint"),
    **dict.fromkeys(("end", "leave", "term", "call_off"), "dismiss"),
    "order": "acting_order",
    "correct": "account_access",
}
"""Which acts of the pages are for two, by the table of these (workflows/organization/second_person.py)."""


def for_others() -> bool:
    """Tell whether the signed-in person staffs as administrator, and not as head of the office or its superior."""
    return administers(current_user.actor.groups)


def outside(*positions: str) -> bool:
    """Tell whether it is for two that the signed-in person appoints to these positions."""
    return appoints_outside(current_user.actor.groups, positions)


def list_is_outside(read: Reading, found: Proposal) -> bool:
    """Tell the same of all that a list of staff would let begin."""
    return outside(*(term.position for term in found.terms if term.written_from(read.now)))


def said_of(read: Reading, position: str, bound: BoundForm, *, person: str = "") -> list[str]:
    """Return in words who is to be in a position, how, and when; somebody new is known by the name alone."""
    values = bound.values
    who = person or str(values.get("person") or values.get("name") or "")
    name = directory().names_of(read.session, [who]).get(who, who)
    title = directory().group_title(read.session, position)
    if not values.get("number"):
        return [f"{name}: {title}", *said_days(values), *said_reason(values)]
    title = acting_title(ActingKind(str(values["kind"])), title, language=language())
    order = _("Order %(number)s of %(date)s", number=values["number"], date=long_date(as_day(values["dated"])))
    return [f"{name}: {title}", order, *said_days(values)]


def said_days(values: Mapping[str, object]) -> list[str]:
    """Return the first and the last day of a form, each called so; that there is no last one is said, too."""
    first, last = (long_date(as_day(values[day])) if values.get(day) else "" for day in ("start", "end"))
    ends = _("Last day: %(date)s", date=last) if last else _("No last day: it goes on until somebody ends it.")
    return [_("First day: %(date)s", date=first), ends] if first else [ends]


def said_reason(values: Mapping[str, object]) -> list[str]:
    """Return the reason of a form, if it has one."""
    return [_("Reason: %(reason)s", reason=values["reason"])] if values.get("reason") else []


def said_of_term(read: Reading, row: Holding | ActingOrder, becomes: str) -> list[str]:
    """Return in words what becomes of a holding or an order, and how it stands now."""
    (term,) = as_terms(read, [row])
    title = directory().group_title(read.session, term.position)
    now = " · ".join(filter(None, [term.words, period(term.start, term.end)]))
    return [f"{becomes}: {term.person} · {title}", f"{_('Until now:')} {now}"]


def said_of_closing(read: Reading, office: Unit, bound: BoundForm) -> list[str]:
    """Return in words whose positions end with an office; nothing where a head closes it, or nobody is there."""
    positions = read.session.scalars(select(Position.code).where(Position.unit == office.code)).all()
    count = count_members(read.session, positions, read.now) if for_others() and office.closed_at is None else 0
    if not count:
        return []
    names = [one.name for one in members_of(read.session, positions, read.now, limit=AT_ONCE)]
    if more := count - len(names):
        names.append(ngettext("and %(num)d more person", "and %(num)d more people", more))
    closes = f"{_('Close the office')}: {unit_name(office, language=language())}"
    return [closes, f"{_('Ends at once')}: {', '.join(names)}", *said_reason(bound.values)]


def said_of_addresses(read: Reading, addresses: Mapping[str, str]) -> list[str]:
    """Return in words whose new address is a way into an account that is in use; nobody is asked about the own."""
    return [
        _(
            "Links for the account of %(name)s go to another address: %(address)s",
            name=with_positions(read, person),
            address=addresses[person] or "–",
        )
        for person in sorted(account_owners(read, addresses.keys()) - {author().id})
    ]


def said_of_list(read: Reading, province: str, found: Proposal) -> tuple[str, list[str]]:
    """Return as which act a list of staff is for two, and in words what it is; no words where a head takes it alone."""
    moved = {one.person.id: one.email for one in found.people if one.person and "email" in differs(one)}
    addresses = said_of_addresses(read, moved)
    said = _("List of staff of %(province)s: %(count)s lines", province=area_name(province), count=len(found.lines))
    appoints = list_is_outside(read, found)
    way = way_of(read, "appoint") if appoints else Way.FREE
    if addresses and (way is Way.FREE or (way is Way.ALONE and way_of(read, "account_access") is Way.TWO)):
        return "account_access", [said, *addresses]
    return "appoint", [said, *addresses] if appoints else []
