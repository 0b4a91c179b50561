"""The pages that record a site visit and upload its photographs.

A `Site` is a project together with the user's permissions for its visits. Checks are the visits that are due one and
three years after a project is finished.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from typing import Final

from flask import Blueprint, flash, jsonify, redirect, render_template, request, url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from werkzeug.wrappers import Response

from saanphaen.engine import TaskFilter, UnitOfWork
from saanphaen.web.budget.layout import YearFrame
from saanphaen.web.budget.monitoring.visits import labels, task_page
from saanphaen.web.budget.monitoring.visits.forms import CorrectVisitForm, FollowUpForm, NewVisitForm, PhotoForm
from saanphaen.web.budget.monitoring.visits.project_section import load_project_section
from saanphaen.web.budget.project_sections import add_project_section
from saanphaen.web.core.composition import (
    Reading,
    composition,
    current_access,
    directory,
    reading,
    transact,
    unit_of_work,
)
from saanphaen.web.core.forms.confirmations import confirm_count, confirm_edit, confirm_outcome
from saanphaen.web.core.http.request_limits import takes_files
from saanphaen.web.core.http.uploads import describe_file_refusal
from saanphaen.web.core.inputs import Button, Query
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route, set_access_heading
from saanphaen.web.core.permissions.route_guards import signed_in
from saanphaen.web.core.runtime.cpu_slots import heavy_computation
from saanphaen.web.core.task_forms.bound_form import FormError
from saanphaen.web.core.task_panels.registry import Panels
from saanphaen.web.plans.attachments.images import send_image
from saanphaen.workflows.budget.ledger.permissions import BudgetAccess
from saanphaen.workflows.budget.monitoring.visits import commands, photos
from saanphaen.workflows.budget.monitoring.visits.models import Visit
from saanphaen.workflows.core.files.errors import FileRefused, ImageRefused
from saanphaen.workflows.core.files.photographs import Photograph, read_photograph
from saanphaen.workflows.core.files.reencoding import MAX_BYTES

blueprint = Blueprint("visits", __name__, url_prefix="/budget/<int:year_id>")
set_access_heading(blueprint, "monitoring")
blueprint.record_once(lambda state: state.app.jinja_env.globals.update(visit_words=labels))
_MAX_EXIF: Final = 2**16


class VisitQuery(Query):
    """Whether a link asks for the correction form, or for the thumbnail of a photograph."""

    edit = Button()
    small = Button()


def install_panels(panels: Panels) -> None:
    """Supply the form of the check task and the facts of the follow-up task."""
    panels.add_widget("completion_checks", task_page.check_widget_for_task)
    panels.contribute(task_page.follow_up_slots, order=10, details=[])
    panels.contribute(task_page.added_step_slots, order=10, details=[])


@blueprint.get("/projects/<int:project_id>/visits/new")
@signed_in
@describe_route(_l("Record a site visit"), expect.UNIT_PLANNERS_AND_LEADERS)
def new(year_id: int, project_id: int) -> str:
    """Show the form for a visit."""
    with reading() as read:
        site = _load_editable_site(read, year_id, project_id)
        return _render("form", site, form=NewVisitForm(read, site.project))


@blueprint.post("/projects/<int:project_id>/visits")
@signed_in
@describe_route(_l("Record a site visit"), expect.UNIT_PLANNERS_AND_LEADERS.checked)
def record(year_id: int, project_id: int) -> Response | tuple[str, int]:
    """Save a visit's text. Photographs are uploaded later, so the text arrives even on a weak connection."""
    with reading() as read:
        site = _load_editable_site(read, year_id, project_id)
        form = NewVisitForm(read, site.project)
    if saved := form.submit(lambda uow: commands.record_visit(uow, year_id, project_id, form.visit())):
        flash(_("The visit is saved."), "done")
        return _redirect_to_visit(year_id, saved.result)
    with reading() as read:
        return _render("form", _load_editable_site(read, year_id, project_id), form=form), form.status


@blueprint.get("/visits/<int:visit_id>")
@signed_in
@describe_route(_l("Site visits"), expect.UNIT_READERS)
def show(year_id: int, visit_id: int) -> str:
    """Show a visit with its photographs and its follow-up, or the form that corrects it."""
    return _render_correction(year_id, visit_id) if VisitQuery().edit else _render_visit(year_id, visit_id)


@blueprint.post("/visits/<int:visit_id>/correct")
@signed_in
@describe_route(_l("Correct the visit"), expect.UNIT_PLANNERS.checked)
def correct(year_id: int, visit_id: int) -> Response | tuple[str, int]:
    """Correct the record of a visit."""
    with reading() as read:
        site, visit = _load_editable_visit(read, year_id, visit_id)
        form = CorrectVisitForm(read, site.project, visit)
    if saved := form.submit(lambda uow: commands.correct_visit(uow, year_id, visit_id, form.corrected(uow))):
        confirm_edit(saved.result, _("The visit is saved."))
        return _redirect_to_visit(year_id, visit_id)
    return _render_correction(year_id, visit_id, form), form.status


@blueprint.post("/visits/<int:visit_id>/follow-up")
@signed_in
@describe_route(_l("Assign a follow-up task"), expect.UNIT_PLANNERS.checked)
def follow_up(year_id: int, visit_id: int) -> Response | tuple[str, int]:
    """Turn a finding into a task."""
    with reading() as read:
        site, _visit = _load_editable_visit(read, year_id, visit_id)
        form = FollowUpForm(read, site.year.unit)
    if saved := form.submit(lambda uow: commands.assign_follow_up(uow, year_id, visit_id, form.reason, form.due_on)):
        confirm_outcome(saved.result, _("The follow-up task is assigned."))
        return _redirect_to_visit(year_id, visit_id)
    return _render_visit(year_id, visit_id, form), form.status


@blueprint.post("/visits/<int:visit_id>/photos")
@signed_in
@takes_files
@describe_route(_l("Add photographs"), expect.UNIT_PLANNERS.checked)
def upload(year_id: int, visit_id: int) -> Response | tuple[Response | str, int]:
    """Store every usable photograph, and report why the others were rejected."""
    with reading() as read:
        _site, visit = _load_editable_visit(read, year_id, visit_id)
        earlier_ids = {photo.id for photo in visit.photos}
    photo_ids: list[int] = []

    def store(uow: UnitOfWork, picture: Photograph) -> None:
        photo_ids.append(photos.add_photo(uow, composition().files, year_id, visit_id, picture))

    refusals = list(_store_uploads(store))
    if request.accept_mimetypes.best == "application/json":
        return jsonify(message=" ".join(refusals)), 422 if refusals else 200
    if photo_ids:
        count = len(set(photo_ids) - earlier_ids)
        confirm_count(count, len(photo_ids), _("Photographs added: %(count)s", count=count))
    if refusals:
        return _render_visit(year_id, visit_id, refusals=refusals), 422
    return _redirect_to_visit(year_id, visit_id)


@blueprint.post("/projects/<int:project_id>/photos")
@signed_in
@takes_files
@describe_route(_l("Add photographs"), expect.UNIT_PLANNERS_AND_LEADERS.checked)
def report_photo(year_id: int, project_id: int) -> tuple[Response, int]:
    """Store a photograph from the report form, and respond with its links or the reason for rejecting it."""
    with reading() as read:
        _load_editable_site(read, year_id, project_id)
    links = {}

    def store(uow: UnitOfWork, picture: Photograph) -> None:
        added = photos.add_report_photo(uow, composition().files, year_id, project_id, picture)
        links["page"] = url_for(".show", year_id=year_id, visit_id=added.visit_id)
        links["thumbnail"] = url_for(
            ".photo", year_id=year_id, visit_id=added.visit_id, site_photo_id=added.id, small=1
        )

    refusals = list(_store_uploads(store))
    return jsonify(message=" ".join(refusals), **links), 422 if refusals else 200


@blueprint.get("/visits/<int:visit_id>/photos/<int:site_photo_id>")
@signed_in
@describe_route(_l("Photographs"), expect.UNIT_READERS)
def photo(year_id: int, visit_id: int, site_photo_id: int) -> Response:
    """Serve a photograph, or its thumbnail, to the project's readers."""
    with reading() as read:
        _site, visit = commands.readable_visit(read.session, year_id, visit_id, current_access(BudgetAccess))
        site_photo = photos.get_visit_photo(visit, site_photo_id)
        return send_image(site_photo.small_sha256 if VisitQuery().small else site_photo.sha256, "no-store")


@blueprint.post("/visits/<int:visit_id>/photos/<int:site_photo_id>")
@signed_in
@describe_route(_l("Approve for the public"), expect.UNIT_PLANNERS)
def review(year_id: int, visit_id: int, site_photo_id: int) -> Response | tuple[str, int]:
    """Approve a photograph, withdraw its approval, or delete it."""
    form = PhotoForm(instance=site_photo_id)
    if form.action == "approve":
        with reading() as read:
            site, _visit = _load_editable_visit(read, year_id, visit_id)
            site.access.require_write(site.year.unit)
        if not form.submit(
            lambda uow: photos.approve_photo(
                uow, year_id, visit_id, site_photo_id, form.caption, seen_caption=form.seen_caption
            )
        ):
            return _render_visit(year_id, visit_id, refused_photos={site_photo_id: form}), form.status
    else:
        command = photos.delete_photo if form.action == "delete" else photos.withdraw_approval
        transact(lambda uow: command(uow, year_id, visit_id, site_photo_id))
    return redirect(url_for(".show", year_id=year_id, visit_id=visit_id, _anchor=f"photo-{site_photo_id}"), 303)


def _store_uploads(store: Callable[[UnitOfWork, Photograph], object]) -> Iterator[str]:
    """Store each file in its own transaction, and yield an error message for each rejected file."""
    files = [file for file in request.files.getlist("photos") if file.filename]
    # A browser that shrinks a photograph sends its original metadata separately.
    exif = request.files["exif"].stream.read(_MAX_EXIF) if "exif" in request.files else b""
    if not 0 < len(files) <= photos.MAX_PHOTOS:
        yield _("Choose 1 to 20 photographs.")
        return
    for file in files:
        try:
            with heavy_computation():
                picture = read_photograph(file.stream.read(MAX_BYTES + 1), exif)
            with unit_of_work() as uow:
                store(uow, picture)
        except ImageRefused as error:
            yield f"{file.filename}: {labels.REFUSALS[str(error.facts['reason'])]}"
        except FileRefused as error:
            yield describe_file_refusal(error, file.filename or "")


def _redirect_to_visit(year_id: int, visit_id: int) -> Response:
    return redirect(url_for(".show", year_id=year_id, visit_id=visit_id), 303)


def _render(name: str, site: commands.Site, **context: object) -> str:
    frame = YearFrame(site.year, site.access)
    return render_template(f"monitoring/visits/{name}.html", frame=frame, project=site.project, **context)


def _load_editable_site(read: Reading, year_id: int, project_id: int) -> commands.Site:
    site = commands.load_project_site(read.session, year_id, project_id, current_access(BudgetAccess))
    site.require_edit()
    return site


def _load_editable_visit(read: Reading, year_id: int, visit_id: int) -> tuple[commands.Site, Visit]:
    site, visit = commands.readable_visit(read.session, year_id, visit_id, current_access(BudgetAccess))
    site.require_edit(visit)
    return site, visit


def _render_correction(year_id: int, visit_id: int, form: CorrectVisitForm | None = None) -> str:
    with reading() as read:
        site, visit = _load_editable_visit(read, year_id, visit_id)
        return _render("form", site, visit=visit, form=form or CorrectVisitForm(read, site.project, visit))


def _render_visit(
    year_id: int,
    visit_id: int,
    form: FollowUpForm | None = None,
    refusals: Sequence[str] = (),
    refused_photos: dict[int, PhotoForm] | None = None,
) -> str:
    with reading() as read:
        site, visit = commands.readable_visit(read.session, year_id, visit_id, current_access(BudgetAccess))
        photo_forms = {
            site_photo.id: PhotoForm({"caption": site_photo.caption}, instance=site_photo.id)
            for site_photo in visit.photos
        }
        people = {visit.recorded_by, visit.changed_by, *(site_photo.approved_by for site_photo in visit.photos)}
        return _render(
            "show",
            site,
            visit=visit,
            may_edit=site.may_edit(visit),
            form=form or FollowUpForm(read, site.year.unit),
            photo_forms=photo_forms | (refused_photos or {}),
            refusals=[FormError("photos", message) for message in refusals],
            names=directory().names_of(read.session, {person for person in people if person}),
            tasks=read.tasks.find(TaskFilter(instance_id=str(visit.process_instance_id))) if visit.follow_up else [],
            now=read.now,
        )


add_project_section("visits", load_project_section)
