"""Warns about possible substitutes who could not sign a plan because they helped to write it."""

from __future__ import annotations

from collections.abc import Collection

from flask_babel import gettext as _

from saanphaen.web.core.composition import Reading, directory
from saanphaen.workflows.organization.positions.capacities import holders_of_any
from saanphaen.workflows.organization.positions.substitutes import eligible_now_or_later
from saanphaen.workflows.organization.safeguards.barred_signers import find_barred_signers, includes_signer


def barred_signer_warnings(read: Reading, positions: Collection[str], people: Collection[str]) -> list[str]:
    """Return a warning for each of these people who could not sign a plan in one of these positions."""
    barred = {
        person_and_plan
        for position in positions
        for person_and_plan in find_barred_signers(read.session, position, people).items()
    }
    names = directory().names_of(read.session, {person for person, _plan in barred})
    return sorted(
        _("%(who)s has helped to write “%(plan)s” and cannot sign it in another's place.", who=names[person], plan=plan)
        for person, plan in barred
    )


def warnings_about_eligible_substitutes(
    read: Reading, positions: Collection[str], *, unavailable_people: Collection[str]
) -> list[str]:
    """Return the warnings about barred signers for everybody who is eligible to substitute in these positions."""
    signing = [position for position in positions if includes_signer([position])]
    eligible = (
        eligible_now_or_later(read.session, signing, read.now, unavailable_people=unavailable_people) if signing else ()
    )
    people = {holder.person for holder in holders_of_any(read.session, eligible, read.now) if holder.order is None}
    return barred_signer_warnings(read, signing, people.difference(unavailable_people))
