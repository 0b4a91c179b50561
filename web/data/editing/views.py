"""The pages that change a measure (a statistic) or its values.

A series holds a measure's values for one area and category. If two sources report different numbers for a period, the
disagreement stays open until the measure's owner chooses one of them.
"""

from __future__ import annotations

from decimal import Decimal
from typing import Final

from flask import Blueprint, flash, redirect, render_template, url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from sqlalchemy import select
from werkzeug.wrappers import Response

from saanphaen.engine import UnitOfWork
from saanphaen.web.core.composition import Reading, current_access, directory, reading, unit_of_work
from saanphaen.web.core.forms.confirmations import confirm_edit, confirm_outcome
from saanphaen.web.core.inputs import Action, Button
from saanphaen.web.core.pagination import offset_page
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route, set_access_heading
from saanphaen.web.core.permissions.route_guards import requires_role, signed_in
from saanphaen.web.data.catalogues import current_catalogue, editable_measure
from saanphaen.web.data.editing.decision_forms import SourcesForm
from saanphaen.web.data.editing.measure_form import EditMeasureForm, NewMeasureForm, change_log
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.data.decisions import (
    choose_versions,
    disagreements,
    open_disagreements,
)
from saanphaen.workflows.data.measures import (
    MeasureDescription,
    add_measure,
    archive_measure,
    edit_measure,
    lock_measure,
)
from saanphaen.workflows.data.models import Batch, Measure, Series
from saanphaen.workflows.data.permissions import DataAccess
from saanphaen.workflows.data.recording import preview, record

PAGE_SIZE: Final = 50

blueprint = Blueprint("data_editing", __name__, url_prefix="/data/measures")
set_access_heading(blueprint, "data")
_PLANNING_ROLES = ("province_strategy", "cluster_office")


class ArchiveAction(Action):
    """The button that restores a measure instead of archiving it."""

    restore = Button()


@blueprint.get("/new")
@requires_role(*_PLANNING_ROLES)
@describe_route(_l("Add a measure"), expect.PLANNING_OFFICES)
def new() -> str:
    """Show the form for a new measure."""
    with reading() as read:
        catalogue = _require_managed_catalogue(read)
        form = NewMeasureForm(read, catalogue)
        return render_template("data/editing/new.html", form=form, unit=catalogue)


@blueprint.post("/new")
@requires_role(*_PLANNING_ROLES)
@describe_route(_l("Add a measure"), expect.PLANNING_OFFICES.checked)
def add() -> Response | tuple[str, int]:
    """Add a measure, and redirect to the form for its first value."""
    with reading() as read:
        catalogue = _require_managed_catalogue(read)
        form = NewMeasureForm(read, catalogue)

    def create_measure(uow: UnitOfWork) -> int:
        return add_measure(uow.session, catalogue, MeasureDescription(**form.values), actor=uow.actor, now=uow.now).id

    if saved := form.submit(create_measure):
        flash(_("The measure was added. You can enter its first value now."), "done")
        return redirect(url_for(".value", measure_id=saved.result), 303)
    return form.render("data/editing/new.html", unit=catalogue)


@blueprint.get("/<int:measure_id>/edit")
@signed_in
@describe_route(_l("Edit the measure"), expect.MEASURE_OWNERS)
def edit(measure_id: int) -> str:
    """Show a measure's description and recent changes."""
    with reading() as read:
        measure = editable_measure(read, measure_id)
        return _edit_page(read, measure, EditMeasureForm(read, measure))


@blueprint.post("/<int:measure_id>/edit")
@signed_in
@describe_route(_l("Edit the measure"), expect.MEASURE_OWNERS.checked)
def save(measure_id: int) -> Response | tuple[str, int]:
    """Save a measure's description."""
    with reading() as read:
        form = EditMeasureForm(read, editable_measure(read, measure_id))

    def save_description(uow: UnitOfWork) -> bool:
        description = form.description(uow)
        return edit_measure(uow.session, measure_id, description, actor=uow.actor, now=uow.now)

    if saved := form.submit(save_description):
        confirm_edit(saved.result, _("The measure was saved."))
        return redirect(url_for("data.measure", measure_id=measure_id), 303)
    with reading() as read:
        return _edit_page(read, editable_measure(read, measure_id), form), form.status


@blueprint.post("/<int:measure_id>/archive")
@signed_in
@describe_route(_l("Archive the measure"), expect.MEASURE_OWNERS)
def archive(measure_id: int) -> Response:
    """Archive or restore a measure."""
    archived = not ArchiveAction().restore
    with unit_of_work() as uow:
        is_changed = archive_measure(uow.session, measure_id, actor=uow.actor, now=uow.now, archived=archived)
    message = _("The measure was archived.") if archived else _("The archiving is undone.")
    confirm_outcome(is_changed, message)
    return redirect(url_for(".edit", measure_id=measure_id), 303)


@blueprint.get("/<int:measure_id>/value")
@signed_in
@describe_route(_l("Enter a value"), expect.MEASURE_OWNERS)
def value(measure_id: int) -> str:
    """Show the form for one value."""
    from saanphaen.web.data.editing.value_form import ValueForm

    with reading() as read:
        measure = editable_measure(read, measure_id)
        return render_template("data/editing/value.html", measure=measure, form=ValueForm(read, measure))


@blueprint.post("/<int:measure_id>/value")
@signed_in
@describe_route(_l("Enter a value"), expect.MEASURE_OWNERS.checked)
def save_value(measure_id: int) -> Response | tuple[str, int]:
    """Record one value, after asking about anything implausible."""
    from saanphaen.web.data.editing.value_form import ValueForm, require_confirmation

    with reading() as read:
        measure = editable_measure(read, measure_id)
        form = ValueForm(read, measure)

    def record_value(uow: UnitOfWork) -> tuple[bool, str]:
        observation, origin = form.to_observation()
        catalogue = lock_measure(uow.session, measure_id, actor=uow.actor, now=uow.now).catalogue
        changes = preview(uow.session, catalogue, [observation], origin, actor=uow.actor, now=uow.now)
        require_confirmation(form, changes.items[0], day_of(uow.now))
        changes = record(uow.session, catalogue, [observation], origin, actor=uow.actor, now=uow.now, confirmed=True)
        url = url_for("data.measure", measure_id=measure_id, series=changes.series_ids[0], period=observation.period)
        return bool(changes.written_count), url

    if saved := form.submit(record_value):
        is_written, url = saved.result
        confirm_edit(is_written, _("The value was saved."))
        return redirect(url, 303)
    return form.render("data/editing/value.html", measure=measure)


@blueprint.get("/<int:measure_id>/sources")
@signed_in
@describe_route(_l("Choose between sources"), expect.MEASURE_OWNERS)
def sources(measure_id: int) -> str:
    """List the periods for which sources disagree."""
    with reading() as read:
        measure = editable_measure(read, measure_id)
        page = sources_page(read, measure)
        return render_template("data/editing/sources.html", measure=measure, form=SourcesForm(), **page)


@blueprint.post("/<int:measure_id>/sources")
@signed_in
@describe_route(_l("Choose between sources"), expect.MEASURE_OWNERS)
def choose_sources(measure_id: int) -> Response | tuple[str, int]:
    """Record the chosen sources, and stay on the page while other periods are open."""
    with reading() as read:
        measure = editable_measure(read, measure_id)
    form = SourcesForm()

    def choose(uow: UnitOfWork) -> tuple[int, str]:
        lock_measure(uow.session, measure_id, actor=uow.actor, now=uow.now)
        choices = form.choices(uow.session, measure_id)
        count = choose_versions(uow.session, measure_id, choices, actor=uow.actor, now=uow.now, note=form.note)
        return count, ".sources" if open_disagreements(uow.session, measure_id) else "data.measure"

    if not (saved := form.submit(choose)):
        with reading() as read:
            return form.render("data/editing/sources.html", measure=measure, **sources_page(read, measure))
    count, endpoint = saved.result
    confirm_edit(count, _("Your choice of sources was saved."))
    return redirect(url_for(endpoint, measure_id=measure_id), 303)


def _require_managed_catalogue(read: Reading) -> str:
    catalogue = current_catalogue(read)
    current_access(DataAccess).require_manage(catalogue)
    return catalogue


def _edit_page(read: Reading, measure: Measure, form: EditMeasureForm) -> str:
    page = {"changes": change_log(read, measure), "has_choices": bool(disagreements(read.session, measure.id))}
    return render_template("data/editing/edit.html", measure=measure, form=form, **page)


def sources_page(read: Reading, measure: Measure) -> dict[str, object]:
    """Return one page of disagreements, the open ones first, with their series and sources."""
    all_disagreements = sorted(
        disagreements(read.session, measure.id), key=lambda disagreement: not disagreement.is_open
    )
    pagination = offset_page("page", len(all_disagreements), size=PAGE_SIZE)
    on_page = pagination.slice(all_disagreements)
    versions = [version for disagreement in on_page for version in disagreement.candidates]
    batch_ids = {version.batch_id for version in versions} | {
        version.decision_id for version in versions if version.decision_id
    }
    batches = {batch.id: batch for batch in read.session.scalars(select(Batch).where(Batch.id.in_(batch_ids)))}
    page_series = read.session.scalars(
        select(Series).where(Series.id.in_({disagreement.series_id for disagreement in on_page}))
    )
    return {
        "disagreements": on_page,
        "series": {series.id: series for series in page_series},
        "batches": batches,
        "numbers": {version: None if version.number is None else Decimal(version.number) for version in versions},
        "names": directory().names_of(read.session, {batch.recorded_by for batch in batches.values()}),
        "open_count": sum(disagreement.is_open for disagreement in all_disagreements),
        "sources": sorted({batch.source for batch in batches.values() if batch.source}),
        "last_batch_id": max(
            (version.batch_id for disagreement in all_disagreements for version in disagreement.candidates), default=0
        ),
        "pagination": pagination,
    }
