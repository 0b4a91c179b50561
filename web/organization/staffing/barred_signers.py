"""Warns of those who can be named to act in a position, and could not sign there a plan that they have written."""

from __future__ import annotations

from collections.abc import Collection

from flask_babel import gettext as _

from web.core.composition import Reading, directory
from workflows.organization.positions.capacities import holders_of_any
from workflows.organization.positions.substitutes import able_from_now_on
from workflows.organization.safeguards.barred_signers import barred_among, signs


def barred_words(read: Reading, positions: Collection[str], people: Collection[str]) -> list[str]:
    """Return a sentence for each of some people who could not sign a plan in one of these positions."""
    found = {each for one in positions for each in barred_among(read.session, one, people).items()}
    names = directory().names_of(read.session, {person for person, _plan in found})
    return sorted(
        _("%(who)s has helped to write “%(plan)s” and cannot sign it in another's place.", who=names[person], plan=plan)
        for person, plan in found
    )


def barred_choices(read: Reading, positions: Collection[str], *, without: Collection[str]) -> list[str]:
    """Return the same of all who can be chosen for them."""
    signing = [one for one in positions if signs([one])]
    able = able_from_now_on(read.session, signing, read.now, without=without) if signing else ()
    people = {one.person for one in holders_of_any(read.session, able, read.now) if one.order is None}
    return barred_words(read, signing, people.difference(without))
