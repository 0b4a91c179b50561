"""The public page to which the QR code of a paper leads."""

from __future__ import annotations

from flask import render_template

from web.core.composition import reading
from web.core.route_guards import public
from web.papers.views import blueprint
from workflows.papers.queries import checked


@blueprint.get("/check/<mark>")
@public
def check(mark: str) -> tuple[str, int]:
    """Tell whose paper bears a code, of which edition, its state, and which body had it last."""
    with reading() as read:
        found = checked(read.session, mark.strip().lower())
        return render_template("papers/check.html", found=found), 200 if found else 404
