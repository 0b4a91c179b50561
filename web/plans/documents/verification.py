"""The public page to which the QR code of a paper leads."""

from __future__ import annotations

import re

from flask import redirect, render_template, request, url_for
from werkzeug.wrappers import Response

from web.core.composition import reading
from web.core.permissions.route_guards import public
from web.plans.documents.views import blueprint
from workflows.core.thai import canonical
from workflows.plans.documents.print_orders import CODE
from workflows.plans.documents.queries import checked


@blueprint.get("/check/", strict_slashes=False)
@public
def ask_code() -> Response | tuple[str, int]:
    """Ask for the code; the whole address from the foot of a paper does as well."""
    typed = request.args.get("code", "").strip()
    code = "".join(canonical(typed).rstrip("/").rpartition("/")[2].split())
    if re.fullmatch(r"[0-9A-Za-z]{1,64}", code):
        return redirect(url_for("papers.check", mark=code))
    return render_template("papers/check.html", found=(), typed=typed), 404 if typed else 200


@blueprint.get("/check/<mark>")
@public
def check(mark: str) -> tuple[str, int]:
    """Tell whose paper bears a code, of which edition, its state, and which body had it last."""
    with reading() as read:
        found = checked(read.session, canonical(mark).lower())
        return render_template("papers/check.html", found=found, typed=mark), 200 if found else 404


@blueprint.app_template_filter()
def paper_code(sha256: str) -> str:
    """Return the code that the papers of a content bear."""
    return sha256[:CODE]
