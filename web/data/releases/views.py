"""The pages that release a measure (a statistic) as open data after a preview, or withdraw it."""

from __future__ import annotations

from typing import Final

from flask import Blueprint, redirect, render_template, url_for
from flask.typing import ResponseReturnValue
from flask_babel import lazy_gettext as _l
from sqlalchemy import select

from saanphaen.web.core.composition import Reading, current_or_new_reading, directory, reading
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route, set_access_heading
from saanphaen.web.core.permissions.route_guards import signed_in
from saanphaen.web.data.catalogues import editable_measure
from saanphaen.web.data.releases.forms import ReleaseForm
from saanphaen.web.data.releases.submission import MeasureSubmission
from saanphaen.workflows.data.models import Measure
from saanphaen.workflows.data.releases.models import Release
from saanphaen.workflows.data.releases.preview import default_terms
from saanphaen.workflows.data.releases.queries import find_release

blueprint = Blueprint("data_releases", __name__, url_prefix="/data/measures/<int:measure_id>")
set_access_heading(blueprint, "data")

_HISTORY_LENGTH: Final = 10


@blueprint.app_template_global()
def current_release(measure: Measure) -> Release | None:
    """Return the public release of a measure, if it has one."""
    with current_or_new_reading() as read:
        return find_release(read.session, measure.id)


@blueprint.get("/release")
@signed_in
@describe_route(_l("Open data"), expect.MEASURE_OWNERS)
def show(measure_id: int) -> str:
    """Show whether a measure is public, and the prefilled form."""
    with reading() as read:
        measure = editable_measure(read, measure_id)
        return _render_form(read, measure, ReleaseForm(read, measure))


@blueprint.post("/release")
@signed_in
@describe_route(_l("Release to the public"), expect.MEASURE_OWNERS.checked)
def release(measure_id: int) -> ResponseReturnValue:
    """Preview the release, or publish the preview whose hash the form confirms."""
    with reading() as read:
        measure = editable_measure(read, measure_id)
        form = ReleaseForm(read, measure)
        submission = MeasureSubmission(form)
        if form.validate():
            submission.add(read, measure, default_terms(read.session, measure))
        if form.errors or form.back:
            return _render_form(read, measure, form), form.status
        if not form.preview_hashes:
            return submission.preview_page(url_for(".release", measure_id=measure_id))
    if submission.release():
        return redirect(url_for(".show", measure_id=measure_id), code=303)
    with reading() as read:
        return _render_form(read, editable_measure(read, measure_id), form), form.status


def _render_form(read: Reading, measure: Measure, form: ReleaseForm) -> str:
    newest = select(Release).filter_by(measure_id=measure.id).order_by(Release.id.desc())
    history = read.session.scalars(newest.limit(_HISTORY_LENGTH)).all()
    names = directory().names_then(read.session, {entry.recorded_by for entry in history})
    return render_template(
        "data/releases/form.html",
        measure=measure,
        form=form,
        history=history,
        names=names,
    )
