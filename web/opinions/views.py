"""The desk of a round."""

from __future__ import annotations

from web.core.composition import reading
from web.core.route_guards import signed_in
from web.opinions.blueprint import ROUND, blueprint
from web.opinions.opened import open_round


@blueprint.get(ROUND)
@signed_in
def desk(cycle: str, unit: str, number: int) -> str:
    """Lead to the pages of a round."""
    with reading() as read:
        return open_round(read, cycle, unit, number, or_owner=True).render("_frame.html")
