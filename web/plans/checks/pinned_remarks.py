"""The page on which a national body goes through the objects of an edition and pins its remarks to them.

The body is a reviewing committee, and the edition is the version of a plan on which it decides. A `Pin` is a draft
remark that is sent with the decision. A reviewer can filter the objects by name ("q"), kind, district ("area"), budget
("least", "most") or a single object ("about").
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection, Mapping
from dataclasses import dataclass
from typing import Any, Final

from flask import make_response, redirect, render_template, url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from flask_login import current_user
from werkzeug.wrappers import Response

from saanphaen.engine import NotAuthorized, Task, UnitOfWork
from saanphaen.web.core.composition import Reading, reading, transact
from saanphaen.web.core.forms.confirmations import confirm_outcome
from saanphaen.web.core.inputs import Action, Code, Parameter, Query, SearchText
from saanphaen.web.core.pagination import offset_page
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.route_guards import signed_in
from saanphaen.web.core.permissions.visibility import visible_task
from saanphaen.web.core.record_forms import Form, LongText
from saanphaen.web.core.text.plan_content import KINDS
from saanphaen.web.core.text.typed_text import close_bidi_controls, normalize_line_endings
from saanphaen.web.plans.attachments.files import log_file_access, respond_to_damaged_file
from saanphaen.web.plans.attachments.read_permissions import readable_file
from saanphaen.web.plans.checks.blueprint import blueprint
from saanphaen.web.plans.checks.comparison.changes import remarks_until
from saanphaen.web.plans.checks.display import build_finding_views
from saanphaen.web.plans.editions.object_descriptions import describe_object, name_of
from saanphaen.web.plans.panels.review_dossiers import deciding_body
from saanphaen.workflows.core.places.area_names import DISTRICT, thai_area_name
from saanphaen.workflows.core.thai import canonical, shortened
from saanphaen.workflows.core.typed_values.numbers import parse_baht
from saanphaen.workflows.imports.readers.values.amounts import is_blank_cell
from saanphaen.workflows.plans.access.read_log import FileAccessMethod
from saanphaen.workflows.plans.content.checks.blocking_rules import check_content_file
from saanphaen.workflows.plans.content.diff.comparison import requested_satang
from saanphaen.workflows.plans.content.errors import SealBroken
from saanphaen.workflows.plans.content.objects.kinds import Activity, Body, Project
from saanphaen.workflows.plans.content.objects.rows import content_from_file
from saanphaen.workflows.plans.content.objects.tree import Content, Item
from saanphaen.workflows.plans.content.storage.sealing import content_files_by_plan, read_content_bytes
from saanphaen.workflows.plans.editions.task_edition import editions_for_task
from saanphaen.workflows.plans.errors import PlanNotFound
from saanphaen.workflows.plans.models import Document, Pin, PlanFile
from saanphaen.workflows.plans.review.pinned_remarks import NothingToPin, add_pin, find_pending_pins, remove_pin
from saanphaen.workflows.plans.states import NATIONAL_BODIES
from saanphaen.workflows.processes.claiming import can_work_on, claim_for_work

MAX_REMARK_LENGTH: Final = 2_000
_MAX_NAME_LENGTH: Final = 200


class PinQuery(Query):
    """The plan under review, and the filters of its objects."""

    plan = Parameter(str)
    page = Parameter(str)
    text = SearchText(name="q")
    kind = SearchText()
    area = SearchText()
    least = SearchText()
    most = SearchText()
    about = SearchText()

    def filters(self) -> dict[str, str]:
        """Return the filters by their names in the URL."""
        return {
            "q": self.text,
            "kind": self.kind,
            "area": self.area,
            "least": self.least,
            "most": self.most,
            "about": self.about,
        }


class PinAction(Action):
    """The object that gets a remark, or the remark to remove."""

    uid = Code()
    removed_id = Parameter(str, name="remove")


class PinForm(Form):
    """A remark on one object."""

    text = LongText(_l("What the unit should improve here"), limit=MAX_REMARK_LENGTH, height=2)


@dataclass(frozen=True, slots=True)
class ReviewedEdition:
    """The edition that a body is reviewing, with its content file."""

    document: Document
    edition: int
    file: PlanFile
    body: str


def pinning_body(task: Task) -> str:
    """Return the national body that decides in an open task offered to the user, or "" otherwise."""
    body = deciding_body(task)
    return (
        body
        if body in NATIONAL_BODIES and task.is_offered_to(current_user.person_id, current_user.actor.groups)
        else ""
    )


@blueprint.get("/pins/<task_id>")
@signed_in
@describe_route(
    _l("The parts of a plan, for whoever reviews it"),
    expect.TASK_VIEWERS.conflict,
    trace=_l("File access is logged."),
    heading="tasks",
)
def pins(task_id: str) -> Response:
    """Show the objects with their findings and pinned remarks."""
    return _page(task_id)


@blueprint.post("/pins/<task_id>")
@signed_in
@describe_route(_l("Pin a remark to a part of a plan"), expect.TASK_VIEWERS.conflict, heading="tasks")
def pin(task_id: str) -> Response:
    """Pin a remark to an object, or remove one."""
    with reading() as read:
        _reviewed_edition(read, visible_task(read, current_user, task_id))
    action = PinAction()
    uid = action.uid
    removes = action.removed_id
    form = PinForm(instance=uid)

    def save(uow: UnitOfWork) -> bool:
        if not can_work_on(uow, uow.tasks.hold(task_id), uow.actor):  # locked, so that the decision includes the remark
            raise NotAuthorized
        task = claim_for_work(uow, task_id)
        reviewed = _reviewed_edition(uow, task)
        if removes is not None:
            return remove_pin(uow.session, reviewed.document, reviewed.edition, reviewed.body, removes)
        if (content_object := content_from_file(read_content_bytes(uow.session, reviewed.file)).items.get(uid)) is None:
            raise PlanNotFound(f"Expected an object of edition {reviewed.edition}, but {uid!r} is not one.")
        new_pin = Pin(
            document_id=reviewed.document.id,
            edition=reviewed.edition,
            body=reviewed.body,
            task_id=task.id,
            uid=uid,
            name=shortened(name_of(content_object), _MAX_NAME_LENGTH),
            text=close_bidi_controls(normalize_line_endings(form.text)),
            actor=uow.actor.id,
            capacity=uow.actor.capacity,
            at=uow.now,
        )
        return add_pin(uow.session, reviewed.document, new_pin)

    if removes is not None:
        confirm_outcome(transact(save), _("The remark has been removed."))
    elif saved := form.submit(save):
        confirm_outcome(saved.result, _("The remark is pinned. It goes to the unit with your decision."))
    else:
        return _page(task_id, form)
    return redirect(_pins_url(task_id, _anchor=f"object-{uid}" if uid.isprintable() else ""), code=303)


def _reviewed_edition(read: Reading, task: Task) -> ReviewedEdition:
    body = pinning_body(task)
    editions = editions_for_task(read.session, task) if body else {}
    key = PinQuery().plan or next(iter(editions), "")
    file = content_files_by_plan(read.session, {key: editions[key]}).get(key) if key in editions else None
    if file is None:
        raise NothingToPin
    return ReviewedEdition(readable_file(read, key, file.id)[0], editions[key], file, body)


def _pins_url(task_id: str, **extra: Any) -> str:
    query = PinQuery()
    filters: dict[str, Any] = {name: text for name, text in query.filters().items() if text}
    return url_for("findings.pins", task_id=task_id, plan=query.plan, **filters, page=query.page, **extra)


def _page(task_id: str, refused_form: PinForm | None = None) -> Response:
    rejected_uid = refused_form.instance if refused_form else ""
    filters = PinQuery().filters()
    with reading() as read:
        task = visible_task(read, current_user, task_id)
        reviewed = _reviewed_edition(read, task)
        try:
            content, findings = check_content_file(read.session, reviewed.file)
        except SealBroken:
            return respond_to_damaged_file(reviewed.file)
        findings_by_uid = defaultdict(list)
        pinned = defaultdict(list)
        for pending_pin in find_pending_pins(read.session, reviewed.document, reviewed.edition, reviewed.body):
            pinned[pending_pin.uid].append(pending_pin)
        earlier_remarks = remarks_until(reviewed.document, reviewed.edition)
        merged_activities = activities_named_like_project(content, excluded={*pinned, *earlier_remarks, rejected_uid})
        objects = filter_objects(
            content, filters, excluded_uids={activity.uid for activity in merged_activities.values()}
        )
        pagination = offset_page("page", len(objects))
        objects = pagination.slice(objects)
        for view in build_finding_views(
            read, content, [finding for finding in findings if finding.bears_on_decision or finding.answer]
        ):
            findings_by_uid[view.finding.uid].append(view)
        page = render_template(
            "findings/pins.html",
            task=task,
            reviewed=reviewed,
            objects=[describe_object(content, content_object) for content_object in objects],
            pagination=pagination,
            found=findings_by_uid,
            pinned=pinned,
            count=sum(map(len, pinned.values())),
            kinds=KINDS,
            filters=filters,
            merged_activities={
                content_object.uid: describe_object(content, merged_activities[content_object.uid])
                for content_object in objects
                if content_object.uid in merged_activities
            },
            earlier=earlier_remarks,
            districts=districts_in(content),
            removed_uids=[uid for uid in earlier_remarks if uid not in content.items],
            invalid_limits=[filters[name] for name, satang in parse_budget_limits(filters).items() if satang is None],
            may_pin=can_work_on(read, task, current_user.actor),
            refused=rejected_uid,
            refused_form=refused_form,
            pin_form=PinForm,
            action=_pins_url(task_id),
        )
    log_file_access(reviewed.file, FileAccessMethod.SHOWN, is_continuation=True)
    return make_response(page, refused_form.status if refused_form else 200)


def parse_budget_limits(filters: Mapping[str, str]) -> dict[str, int | None]:
    """Return the entered budget limits in satang, with None for text that is not an amount."""
    return {name: parse_baht(filters[name]) for name in ("least", "most") if not is_blank_cell(filters[name])}


def districts_in(content: Content) -> list[tuple[str, str]]:
    """Return the codes and names of the districts in which the plan's projects are located."""
    codes = {code for project in content.every(Project) for code in _districts(content, project)}
    return sorted(((code, thai_area_name(code)) for code in codes), key=lambda district: district[1])


def activities_named_like_project(content: Content, excluded: Collection[str]) -> dict[str, Item[Activity]]:
    """Map projects to their only activity if it has no name of its own, so both are shown as one entry."""
    return {
        project.uid: parts[0]
        for project in content.every(Project)
        if len(parts := content.parts(project.uid, Activity)) == 1
        and parts[0].body.name.strip() in {"", project.body.name.strip()}
        and parts[0].uid not in excluded
    }


def filter_objects(content: Content, filters: Mapping[str, str], excluded_uids: Collection[str]) -> list[Item[Body]]:
    """Return the objects that match the filters. A district or amount implies projects, unless a kind is chosen."""
    if filters["about"] in content.items:
        return [candidate for candidate in content.subtree(filters["about"]) if candidate.uid not in excluded_uids]
    search_words = canonical(filters["q"]).lower().split()
    limits = parse_budget_limits(filters)
    minimum = limits.get("least")
    maximum = limits.get("most")
    by_money = minimum is not None or maximum is not None
    kind = filters["kind"] or (Project.kind if filters["area"] or by_money else "")

    def fits(candidate: Item[Body]) -> bool:
        if not all(word in canonical(candidate.body.display_name).lower() for word in search_words):
            return False
        if filters["area"] and filters["area"] not in _districts(content, candidate):
            return False
        if not by_money:
            return True
        satang = requested_satang(content, candidate.uid)
        return satang is not None and (minimum or 0) <= satang and (maximum is None or satang <= maximum)

    of_kind = (
        candidate
        for candidate in content.items.values()
        if (candidate.body.kind == kind if kind else candidate.uid not in excluded_uids)
    )
    return list(filter(fits, of_kind))


def _districts(content: Content, content_object: Item[Body]) -> set[str]:
    bodies = (candidate.body for candidate in content.with_parts_and_set(content_object))
    areas = (place.area or "" for body in bodies if isinstance(body, Project | Activity) for place in body.places)
    return {area[:DISTRICT] for area in areas if area.isdecimal() and len(area) >= DISTRICT}
