"""Releases several measures (statistics) as open data with one form and one preview.

The form has a checkbox `use_<id>` for each measure. The terms of a release are its settings, such as the licence.
"""

from __future__ import annotations

import re
from collections.abc import Iterable
from dataclasses import replace
from typing import Final

from flask import Blueprint, redirect, render_template, url_for
from flask.typing import ResponseReturnValue
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from sqlalchemy import select

from saanphaen.web.core.composition import Reading, current_access, reading
from saanphaen.web.core.inputs import Code, Query
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route, set_access_heading
from saanphaen.web.core.permissions.route_guards import requires_role
from saanphaen.web.core.task_forms import BoundForm
from saanphaen.web.data.catalogues import READER_ROLES
from saanphaen.web.data.releases.forms import BulkReleaseForm
from saanphaen.web.data.releases.submission import MeasureSubmission
from saanphaen.workflows.data.models import Measure
from saanphaen.workflows.data.permissions import DataAccess
from saanphaen.workflows.data.releases.preview import default_terms, was_released
from saanphaen.workflows.data.releases.queries import find_release

blueprint = Blueprint("bulk_releases", __name__, url_prefix="/data/releases")
set_access_heading(blueprint, "data")

MAX_MEASURES: Final = 40
_MAX_LISTED: Final = 200


class BulkReleaseQuery(Query):
    """The ids of the measures to release, separated by commas."""

    measures = Code()


@blueprint.app_template_global()
def bulk_release_url(measures: Iterable[Measure]) -> str:
    """Return the URL of the form for these measures."""
    return url_for("bulk_releases.show", measures=",".join([str(measure.id) for measure in measures][:_MAX_LISTED]))


@blueprint.get("")
@requires_role(*READER_ROLES)
@describe_route(_l("Release the data together"), expect.CATALOGUE_READERS)
def show() -> str:
    """Show the form for the measures in the URL whose current data has not been released."""
    with reading() as read:
        releases = ((measure, find_release(read.session, measure.id)) for measure in _requested_measures(read))
        waiting = [measure for measure, last in releases if last is None or last.is_outdated(measure)]
        editable = _editable_measures(waiting)
        return _render_form(waiting, BulkReleaseForm(read, editable) if editable else None)


@blueprint.post("")
@requires_role(*READER_ROLES)
@describe_route(_l("Release the data together"), expect.CATALOGUE_READERS)
def release() -> ResponseReturnValue:
    """Preview the selected measures, or release them if the form confirms the preview."""
    with reading() as read:
        listed = _requested_measures(read)
        if not (editable := _editable_measures(listed)):
            return _render_form(listed, None)
        form = BulkReleaseForm(read, editable)
        url = bulk_release_url(listed)
        form.validate()
        submission = MeasureSubmission(form)
        chosen = [measure for measure in editable if form.values.get(f"use_{measure.id}")]
        _name_measures_in_summary(form.bound, editable)
        if not chosen and not form.errors:
            form.add_error(f"use_{editable[0].id}", _("Select at least one measure."))
        for measure in [] if form.errors else chosen:
            terms = default_terms(read.session, measure)
            terms = replace(terms, contact_email=terms.contact_email or str(form.values["contact_email"]))
            terms = replace(terms, default_source=form.source_of(measure) or terms.default_source)
            if not was_released(read.session, measure):
                terms = replace(terms, licence=str(form.values["licence"]))
            submission.add(read, measure, terms, f"_{measure.id}")
        if form.errors or form.back:
            return _render_form(listed, form), form.status
        if not form.preview_hashes:
            return submission.preview_page(url)
    if submission.release():
        return redirect(url, code=303)
    with reading() as read:
        return _render_form(_requested_measures(read), form), form.status


def _name_measures_in_summary(form: BoundForm, measures: list[Measure]) -> None:
    """Prefix each error in the form's summary with the name of the measure that it concerns."""
    names = {str(measure.id): measure.name for measure in measures}
    measure_names_by_input = {
        bound.first_input_id: names.get(str(bound.field.key).rpartition("_")[2]) for bound in form.walk() if bound.error
    }
    form.errors = tuple(
        replace(error, message=f"{name}: {error.message}")
        if (name := measure_names_by_input.get(error.html_id))
        else error
        for error in form.errors
    )


def _requested_measures(read: Reading) -> list[Measure]:
    """Return the readable measures of the URL by catalogue, which is the order in which they are locked."""
    ids = [int(digits) for digits in re.findall(r"\b[0-9]{1,9}\b", BulkReleaseQuery().measures)[:_MAX_LISTED]]
    query = select(Measure).where(Measure.id.in_(ids), Measure.archived_at.is_(None))
    measures = read.session.scalars(query.order_by(Measure.catalogue, Measure.id))
    return [measure for measure in measures if current_access(DataAccess).may_read(measure.catalogue)]


def _editable_measures(measures: list[Measure]) -> list[Measure]:
    return list(filter(current_access(DataAccess).may_edit, measures))[:MAX_MEASURES]


def _render_form(measures: list[Measure], form: BulkReleaseForm | None) -> str:
    read_only_measures = [measure for measure in measures if not current_access(DataAccess).may_edit(measure)]
    deferred_count = max(len(measures) - len(read_only_measures) - MAX_MEASURES, 0)
    return render_template(
        "data/releases/bulk.html",
        measures=measures,
        form=form,
        others=read_only_measures,
        deferred_count=deferred_count,
    )
