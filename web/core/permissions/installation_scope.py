"""Limits menus and pickers to the province or cluster that the installation serves."""

from __future__ import annotations

from saanphaen.web.core.composition import current_or_new_reading
from saanphaen.web.core.text.areas import area_choices
from saanphaen.workflows.core.places.geography import NATION, areas_of_code, provinces
from saanphaen.workflows.organization.structure.installation_scope import served_unit_code, staffed_units


def own_unit() -> str:
    """Return the code of the served province or cluster, or an empty string in a national installation."""
    with current_or_new_reading() as read:
        unit = served_unit_code(read.session)
    return "" if unit == NATION else unit


def serves_one_province() -> bool:
    """Return whether the installation serves a single province, so that its changes affect no other unit."""
    return own_unit() in provinces()


def served_area_choices(*, clusters_too: bool = False) -> list[tuple[str, str]]:
    """Return the areas that a picker offers.

    The nation stays, because administrators belong to it. Pickers without clusters also offer the region around a
    served unit, because a holiday can be declared for a whole region and then applies to that unit.
    """
    with current_or_new_reading() as read:
        units = staffed_units(read.session)
    choices = area_choices(clusters_too=clusters_too)
    if units is None:
        return choices
    enclosing_areas = {NATION} if clusters_too else {area for unit in units for area in areas_of_code(unit)}
    return [(code, name) for code, name in choices if code in units or code in enclosing_areas]
