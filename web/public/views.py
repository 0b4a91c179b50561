"""Where a plan stands: the choice of a province, its lasting address, and each of its years."""

from __future__ import annotations

from flask import Response, render_template

from web.core.composition import reading
from web.core.route_guards import public
from web.public.blueprint import ROUND, blueprint, shared
from workflows.opinions.public import public_round, public_unit


@blueprint.get("/", strict_slashes=False)
@public
def index() -> Response:
    """Offer all provinces and clusters."""
    return shared(render_template("public/frame.html"))


@blueprint.get("/<unit>")
@public
def status(unit: str) -> Response:
    """Say where the present plan of a unit stands."""
    with reading() as read:
        return shared(render_template("public/frame.html", unit=public_unit(read.session, unit)))


@blueprint.get(f"{ROUND}/draft")
@public
def draft(unit: str, cycle: str, number: int) -> Response:
    """Show the draft that was put to consultation."""
    with reading() as read:
        heard = public_round(read.session, unit, cycle, number, now=read.now)
        return shared(render_template("public/frame.html", heard=heard))
