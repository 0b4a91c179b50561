"""The route that reopens the intake, which collects submitted plans into a batch for national review."""

from __future__ import annotations

from flask import abort, flash, redirect, url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from werkzeug.wrappers import Response

from saanphaen.web.core.composition import transact
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.route_guards import signed_in
from saanphaen.web.plans.cycles.views import blueprint, may_manage_all_cycles
from saanphaen.workflows.plans import commands
from saanphaen.workflows.plans.errors import IntakeOpen


@blueprint.post("/<code>/intake")
@signed_in
@describe_route(_l("Reopen the intake for national review"), expect.CYCLE_MANAGERS)
def open_intake(code: str) -> Response:
    """Open the next batch for plans that are still expected."""
    if not may_manage_all_cycles():
        abort(403)
    try:
        transact(lambda uow: commands.reopen_intake(uow, code))
    except IntakeOpen:
        flash(_("The intake is already open."), "done")
    else:
        flash(_("The intake is open again. The national desk has the task of closing it."), "done")
    return redirect(url_for("cycles.cycle", code=code), code=303)
