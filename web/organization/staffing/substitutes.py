"""Describes the absences and acting orders of an office for its page."""

from __future__ import annotations

from collections.abc import Collection
from dataclasses import dataclass

from flask_babel import gettext as _

from saanphaen.web.core.composition import Reading, directory
from saanphaen.web.core.display.acting_orders import cover_gap_message_for_office
from saanphaen.web.core.text.formatting import period
from saanphaen.web.core.text.template_texts import language
from saanphaen.workflows.core.thai import canonical
from saanphaen.workflows.organization.delegation.absences import (
    absences_in_positions,
    first_uncovered_period,
    orders_without_absence,
)
from saanphaen.workflows.organization.models import ActingOrder
from saanphaen.workflows.organization.positions.acting_orders import displayed_acting_kind
from saanphaen.workflows.organization.positions.titles import acting_title


@dataclass(frozen=True, slots=True)
class SubstitutionNotice:
    """The description of an absence, an acting order, or a period without a substitute (`is_gap`)."""

    words: str
    is_gap: bool = False


def list_substitutions(read: Reading, positions: Collection[str]) -> list[SubstitutionNotice]:
    """Return the current and future absences and other acting orders for some positions."""
    absences = absences_in_positions(read.session, positions, read.now)
    names = directory().names_of(
        read.session, {person_id for absence in absences for person_id in (absence.person_id, absence.substitute_id)}
    )
    notices = []
    for absence in absences:
        absent = names[absence.person_id]
        substitute = names[absence.substitute_id]
        if absence.valid_to is not None and absence.valid_to > max(absence.valid_from, read.now):
            dates = period(absence.valid_from, absence.valid_to)
            notices.append(
                SubstitutionNotice(
                    _("%(away)s is away, %(time)s; named: %(who)s.", away=absent, time=dates, who=substitute)
                )
            )
        if gap := first_uncovered_period(read.session, absence, read.now):
            notices.append(SubstitutionNotice(cover_gap_message_for_office(absent, substitute, gap[0]), is_gap=True))
    return [
        *notices,
        *(
            SubstitutionNotice(describe_acting_order(read, order))
            for order in orders_without_absence(read.session, positions, read.now)
        ),
    ]


def describe_acting_order(read: Reading, order: ActingOrder) -> str:
    """Describe who acts under an order, in which capacity and for which period."""
    name = directory().names_of(read.session, [order.person_id])[order.person_id]
    title = directory().group_title(read.session, order.position)
    capacity = acting_title(displayed_acting_kind(order.kind, order.position), title, language=language())
    sentence = _("%(who)s: %(how)s, %(time)s.", who=name, how=capacity, time=period(order.valid_from, order.valid_to))
    return f"{sentence} {_('By order %(number)s.', number=canonical(order.number))}" if order.number else str(sentence)
