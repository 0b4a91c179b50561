"""Who is away in an office, and who acts there, as its page says it."""

from __future__ import annotations

from collections.abc import Collection
from dataclasses import dataclass

from flask_babel import gettext as _

from web.core.composition import Reading, directory
from web.core.display.acting_orders import gap_words
from web.core.text.formatting import period
from web.core.text.template_texts import language
from workflows.core.thai import canonical
from workflows.organization.delegation.absences import absences_in, others_orders, uncovered
from workflows.organization.models import ActingOrder
from workflows.organization.positions.acting_orders import signing_kind
from workflows.organization.positions.titles import acting_title


@dataclass(frozen=True, slots=True)
class StandIn:
    """One absence, one order, or days on which nobody stands in."""

    words: str
    is_gap: bool = False


def stand_ins(read: Reading, positions: Collection[str]) -> list[StandIn]:
    """Return the absences of the holders of some positions, and the other orders there, that are not over."""
    absences = absences_in(read.session, positions, read.now)
    names = directory().names_of(read.session, {who for one in absences for who in (one.person_id, one.substitute_id)})
    found = []
    for one in absences:
        absent, who = names[one.person_id], names[one.substitute_id]
        if one.valid_to is not None and one.valid_to > max(one.valid_from, read.now):
            time = period(one.valid_from, one.valid_to)
            found.append(StandIn(_("%(away)s is away, %(time)s; named: %(who)s.", away=absent, time=time, who=who)))
        if gap := uncovered(read.session, one, read.now):
            found.append(StandIn(gap_words(absent, who, gap[0]), is_gap=True))
    return [*found, *(StandIn(who_acts(read, one)) for one in others_orders(read.session, positions, read.now))]


def who_acts(read: Reading, order: ActingOrder) -> str:
    """Return who acts by an order, as what, and from when to when."""
    name = directory().names_of(read.session, [order.person_id])[order.person_id]
    title = directory().group_title(read.session, order.position)
    how = acting_title(signing_kind(order.kind, order.position), title, language=language())
    said = _("%(who)s: %(how)s, %(time)s.", who=name, how=how, time=period(order.valid_from, order.valid_to))
    return f"{said} {_('By order %(number)s.', number=canonical(order.number))}" if order.number else str(said)
