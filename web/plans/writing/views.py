"""The pages for writing a plan, which show and save the form of each object, such as a chapter.

A form sends its original values back as `base`, so that concurrent edits can be merged. A clash is a field that two
users changed. Templates get the `WorkspaceView` as `desk`.

A form has either all fields of its object, or only those that appear on the page of its parent. An indicator also gets
a chart of its actual values and targets.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from decimal import Decimal
from http import HTTPStatus
from typing import Any, Final

from flask import Blueprint, flash, jsonify, make_response, redirect, render_template, request, url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from flask_login import current_user
from werkzeug.wrappers import Response

from saanphaen.web.core.composition import Reading, directory, reading, transact
from saanphaen.web.core.error_pages.user_messages import user_message
from saanphaen.web.core.http.request_limits import takes_long_form
from saanphaen.web.core.inputs import Code, Parameter, Query
from saanphaen.web.core.pagination import offset_page
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route, set_access_heading
from saanphaen.web.core.permissions.route_guards import signed_in
from saanphaen.web.core.text.formatting import clock_time
from saanphaen.web.core.text.plan_content import KINDS
from saanphaen.web.core.text.years import format_year, reader_year
from saanphaen.web.plans.checks.display import remarks_at
from saanphaen.web.plans.editions.object_descriptions import name_of
from saanphaen.web.plans.editions.outline import Outline
from saanphaen.web.plans.plan_page.shown_version import shows_edition
from saanphaen.web.plans.working_copy import content_edit_url, load_workspace, resolve_plan_access
from saanphaen.web.plans.writing import labels
from saanphaen.web.plans.writing.inputs import ReturnTarget
from saanphaen.web.plans.writing.name_forms import NewObjectForm
from saanphaen.web.plans.writing.offices import AssignmentForm, offered_share, office_names, submission_comment
from saanphaen.web.plans.writing.page import WorkspaceView
from saanphaen.web.plans.writing.passages import commented_passages
from saanphaen.workflows.core.charts import Line, LineChart, Point
from saanphaen.workflows.core.places.area_names import names_within
from saanphaen.workflows.core.places.geography import provinces_overlapping
from saanphaen.workflows.core.richtext.plain_text import blocks_to_lines
from saanphaen.workflows.plans.content.annual.requests import basis_of
from saanphaen.workflows.plans.content.baselines.listing import all_indicators
from saanphaen.workflows.plans.content.checks.alignment import load_reference_trees
from saanphaen.workflows.plans.content.editing import chapter_text, form_fields, merging_save
from saanphaen.workflows.plans.content.editing.form_fields import BLOCKS
from saanphaen.workflows.plans.content.editing.merging_save import SaveOutcome
from saanphaen.workflows.plans.content.errors import ChapterTooLarge, ImageUnavailable
from saanphaen.workflows.plans.content.imports.lines import TARGETS, VALUES
from saanphaen.workflows.plans.content.new_plan.copying import can_carry_over, follows_earlier_period
from saanphaen.workflows.plans.content.objects.codec import dumps
from saanphaen.workflows.plans.content.objects.kinds import BODIES, Body, Indicator, Issue, Need, Section, Target
from saanphaen.workflows.plans.content.objects.merging import Clash
from saanphaen.workflows.plans.content.objects.tree import Content, Item
from saanphaen.workflows.plans.content.objects.values import Block, Kind, Link
from saanphaen.workflows.plans.content.offers.queries import offers_in_projects
from saanphaen.workflows.plans.content.queries import last_writer

_YEARS_BEFORE: Final = 5

blueprint = Blueprint("writing", __name__, url_prefix="/plans/<cycle>/<unit>/content")
set_access_heading(blueprint, "plans")
blueprint.add_app_template_global(content_edit_url)
blueprint.add_app_template_global(commented_passages)
blueprint.add_app_template_global(NewObjectForm)
blueprint.add_app_template_global(remarks_at)


class WorkspaceQuery(Query):
    """The list to edit, or the chapter to read."""

    list_name = Parameter(str, name="list")
    chapter = Code(name="read")


@dataclass(frozen=True, slots=True)
class LinkCheckbox:
    """A checkbox for an object to which the edited object can be linked."""

    key: str  # The field name. It is empty if the link is stored on the other object.
    name: str  # Empty if the other object has been removed.
    uid: str = ""


@dataclass(frozen=True, slots=True)
class PartForm:
    """The fields of an object with their texts."""

    item: Item[Body]
    prefix: str  # The prefix of the fields' HTML IDs. It is empty for the page's main object.
    values: Mapping[str, str]
    # The original values as JSON.
    base: str
    link_checkboxes: Sequence[LinkCheckbox]
    clashes: Sequence[Clash[Any]]

    @property
    def blocks(self) -> list[Block]:
        """The text of a chapter."""
        return chapter_text.from_json(self.values[BLOCKS])

    @property
    def lines(self) -> str:
        """The text of a chapter as plain text, for a simple text field."""
        return blocks_to_lines(self.blocks)

    def years(self, row: str) -> list[tuple[str, int]]:
        """Return the fields of targets or of actual values, each with its year."""
        return sorted((key, int(key.partition(".")[2])) for key in self.values if key.startswith(f"{row}."))


def whole_form(content: Content, whole: Content, item: Item[Body], conflict: SaveOutcome | None) -> PartForm:
    """Return the form with all fields of an object. After a conflicting save, it has that save's values."""
    body = item.body
    ticks = _link_checkboxes(content, whole, item)
    keys = [*form_fields.FIELDS_BY_KIND[body.kind], *(checkbox.key for checkbox in ticks if checkbox.key)]
    if isinstance(body, Indicator):
        fiscal_year = content.frame.fiscal_year
        keys += [
            *_year_fields(body, TARGETS, content.frame.years),
            *_year_fields(body, VALUES, range(fiscal_year - _YEARS_BEFORE, fiscal_year)),
        ]
    return _build_form(item, "", keys, ticks, conflict if conflict and conflict.uid == item.uid else None)


def short_form(content: Content, item: Item[Body]) -> PartForm:
    """Return an object's form on its parent's page: an indicator's targets, or else only the name."""
    body = item.body
    keys = _year_fields(body, TARGETS, content.frame.years) if isinstance(body, Indicator) else ["name"]
    return _build_form(item, f"{item.uid}-", keys, (), None)


def _build_form(
    item: Item[Body], prefix: str, keys: Sequence[str], ticks: Sequence[LinkCheckbox], conflict: SaveOutcome | None
) -> PartForm:
    stored = {key: form_fields.format_field(item.body, key) for key in keys if key != BLOCKS}
    if isinstance(item.body, Section) and BLOCKS in keys:
        stored[BLOCKS] = chapter_text.as_json(chapter_text.tidied(item.body.blocks))
    values, base = ({key: side.get(key, stored[key]) for key in stored} for side in _values_and_base(conflict))
    return PartForm(
        item=item,
        prefix=prefix,
        values=_in_reader_era(values),
        base=dumps(_in_reader_era(base)),
        link_checkboxes=ticks,
        clashes=conflict.clashes if conflict else (),
    )


def _in_reader_era(fields: Mapping[str, str]) -> dict[str, str]:
    return {key: format_year(text) if key == "baseline_year" else text for key, text in fields.items()}


def _values_and_base(conflict: SaveOutcome | None) -> tuple[Mapping[str, str], Mapping[str, str]]:
    return (conflict.values, conflict.base) if conflict else ({}, {})


def _year_fields(body: Indicator, row: str, usual: range) -> list[str]:
    """Return the field names for a row of targets or actual values: the usual years and any with a value."""
    filled_years = (
        year_value.year
        for year_value in body.values
        if (year_value.target if row == TARGETS else year_value.actual) is not None
    )
    typed = (
        unparsed.field
        for unparsed in body.typed
        if unparsed.field.startswith(f"{row}.") and form_fields.is_field(body, unparsed.field)
    )
    return sorted({*(f"{row}.{year}" for year in (*usual, *filled_years)), *typed})


def _link_checkboxes(content: Content, whole: Content, item: Item[Body]) -> list[LinkCheckbox]:
    """Return a checkbox for each possible link target, then one for each link that has no target."""
    kind = form_fields.LINKS_TO.get(item.body.kind)
    if kind is None:
        return []
    linked_uids = {link.uid for link in item.body.links}
    ticks = []
    for other in content.every(BODIES[kind]):
        is_reverse_link = other.uid not in linked_uids and any(link.uid == item.uid for link in other.body.links)
        key = "" if is_reverse_link else form_fields.link_key(Link(kind=kind, uid=other.uid))
        ticks.append(LinkCheckbox(key, name_of(other, whole), other.uid))
    return [
        *ticks,
        *(
            LinkCheckbox(form_fields.link_key(link), link.typed)
            for link in item.body.links
            if whole.linked(link) is None
        ),
    ]


@blueprint.context_processor
def _for_templates() -> dict[str, Any]:
    helpers = {"KINDS": KINDS, "words": labels, "name_of": name_of, "differences": chapter_text.diff_segments}
    return {**helpers, "Kind": Kind, "part_fields": form_fields}


@blueprint.get("")
@signed_in
@describe_route(_l("The workspace in which a plan is written"), expect.PLAN_STAFF)
@shows_edition
def index(cycle: str, unit: str) -> str | Response:
    """Show the text to read or, with `list`, the objects of one kind to edit. An office sees its assigned parts."""
    with reading() as read:
        workspace_view = WorkspaceView(read, load_workspace(read, cycle, unit, allow_assigned_parts=True))
        if workspace_view.space.document.is_action_plan:
            return redirect(url_for("proposals.index", document_id=workspace_view.space.document.id), code=303)
        document = workspace_view.space.document
        is_empty = workspace_view.space.may_write and not workspace_view.content.items
        start_choices = {
            "is_new_period": is_empty and follows_earlier_period(read.session, document),
            "has_last_year": is_empty and can_carry_over(read.session, document),
        }
        query = WorkspaceQuery()
        if query.list_name is None and not workspace_view.is_office:
            outline = Outline(workspace_view.content, query.chapter)
            return render_template("writing/text.html", desk=workspace_view, outline=outline, **start_choices)
        kind = next((list_kind for list_kind in labels.LISTS if list_kind == query.list_name), Kind.SECTION)
        items = (
            workspace_view.content.parts(None, Body) if workspace_view.is_office else workspace_view.parts(None, kind)
        )
        if kind is Kind.INDICATOR and not workspace_view.is_office:
            items = all_indicators(workspace_view.content)
        page = offset_page("page", len(items))
        page_items = page.slice(items)
        return render_template(
            "writing/index.html",
            desk=workspace_view,
            kind=kind,
            items=page_items,
            pagination=page,
            findings=workspace_view.findings(None),
            **start_choices,
        )


@blueprint.get("/<uid>")
@signed_in
@describe_route(_l("One part of a plan that is being written"), expect.PLAN_STAFF)
@shows_edition
def part(cycle: str, unit: str, uid: str) -> Response:
    """Show one object with its children."""
    return part_page(cycle, unit, uid)


@blueprint.post("/<uid>")
@signed_in
@takes_long_form
@describe_route(_l("Save a part of a plan"), expect.DRAFT_EDITORS.conflict)
def save(cycle: str, unit: str, uid: str) -> Response:
    """Save a form. The page's script gets the result as JSON, and a plain form submission gets the page."""
    key = visible_plan_key(cycle, unit)
    submitted = merging_save.SubmittedForm.of(request.form)
    is_script = request.accept_mimetypes.best == "application/json"
    try:
        outcome, now = transact(lambda uow: (merging_save.save(uow, key, uid, submitted), uow.now))
    except (ChapterTooLarge, ImageUnavailable) as error:
        if not is_script:
            flash(user_message(error), "late")
            unsaved = SaveOutcome(uid, Kind.SECTION, values=dict(submitted.values), base=dict(submitted.base))
            return part_page(cycle, unit, uid, conflict=unsaved, status=HTTPStatus.UNPROCESSABLE_ENTITY)
        return make_response(jsonify(title=user_message(error)), HTTPStatus.UNPROCESSABLE_ENTITY)
    if outcome is None:
        return removed_object_response(cycle, unit, submitted, is_script=is_script)
    if not is_script and outcome.clashes:
        return part_page(cycle, unit, uid, conflict=outcome, status=HTTPStatus.CONFLICT)
    if not is_script:
        flash(_("Saved at %(time)s", time=clock_time(now)), "done")
        return redirect(url_for(".part", cycle=cycle, unit=unit, uid=ReturnTarget().part_uid or uid), code=303)
    conflicts_html = ""
    if outcome.clashes:
        with reading() as read:
            editor_name = last_other_editor(read, key, uid)
            conflicts_html = render_template(
                "writing/_clashes.html", clashes=outcome.clashes, kind=outcome.kind, rival=editor_name
            )
    return jsonify(
        values=_in_reader_era(outcome.values),
        base=_in_reader_era(outcome.base),
        behind=_in_reader_era(outcome.behind),
        revision=outcome.revision,
        clashes=conflicts_html,
        said=_("Saved at %(time)s", time=clock_time(now)),
    )


def visible_plan_key(cycle: str, unit: str) -> str:
    """Return the key of the plan that a URL names. Raises `PlanNotFound` if the user may not see it."""
    with reading() as read:
        return resolve_plan_access(read, cycle, unit)[0].plan_key


def part_page(
    cycle: str,
    unit: str,
    uid: str,
    *,
    conflict: merging_save.SaveOutcome | None = None,
    assignment: AssignmentForm | None = None,
    status: HTTPStatus = HTTPStatus.OK,
) -> Response:
    """Render the page of an object. Redirect if the object is missing, hidden or edited elsewhere."""
    with reading() as read:
        space = load_workspace(read, cycle, unit, allow_assigned_parts=True, about=uid)
        basis = basis_of(space.whole)
        workspace_view = WorkspaceView(read, replace(space, may_write=False) if basis and basis.source_plan else space)
        content = workspace_view.content
        item = workspace_view.content.items.get(uid)
        if item is None or item.body is basis or not workspace_view.is_written_here(item):
            if item is None:
                # "due" is the warning style.
                flash(_("This part has been removed, or is not given to your office."), "due")
            return redirect(content_edit_url(content, uid), code=303)
        if assignment is None and workspace_view.space.may_write:
            assignment = AssignmentForm(read, workspace_view.space.document, uid, workspace_view.assignments.get(uid))
        page_objects = workspace_view.on_page_of(item)
        page = render_template(
            "writing/part.html",
            desk=workspace_view,
            item=item,
            form=whole_form(content, workspace_view.space.whole, item, conflict),
            # the other editor's name
            rival=last_other_editor(read, workspace_view.space.key, uid) if conflict else "",
            child_forms={child.uid: short_form(content, child) for child in page_objects[1:]},
            findings=workspace_view.findings(content.subtree(uid) if isinstance(item.body, Section) else page_objects),
            assignment=assignment,
            offered=offered_share(read, space, uid) if assignment else None,
            submission_comment=submission_comment(read, workspace_view.assignments.get(uid)),
            chart=chart_of(item.body) if isinstance(item.body, Indicator) else None,
            field_suggestions=_field_suggestions(read, workspace_view, item),
            contained_offers=offers_in_projects(read.session, workspace_view.space.document, content.subtree(uid))
            if workspace_view.space.may_write
            else (),
            # the national and regional goals
            nodes=load_reference_trees(read.session, content).nodes if item.body.alignments else {},
            top_level_indicators=workspace_view.parts(None, Kind.INDICATOR)
            if isinstance(item.body, Issue | Target)
            else [],
        )
    return make_response(page, status)


def _field_suggestions(read: Reading, workspace_view: WorkspaceView, item: Item[Body]) -> dict[str, list[str]]:
    """Return the suggested names for each field that takes a place or an office."""
    unit = workspace_view.space.document.unit
    if not isinstance(item.body, Need | Indicator) or not workspace_view.may_change(item):
        return {}
    offices = office_names(read, unit)
    return {"place": names_within(provinces_overlapping(unit)), "owner": offices, "who_can_act": offices}


def last_other_editor(read: Reading, key: str, uid: str) -> str:
    """Return the name of the last person, other than the user, who changed an object."""
    person = last_writer(read, key, uid, excluding=current_user.person_id)
    return directory().names_of(read.session, [person]).get(person, "") if person else ""


def removed_object_response(
    cycle: str, unit: str, submitted: merging_save.SubmittedForm, *, is_script: bool
) -> Response:
    """Respond that the object was removed, showing the entered text so that it is not lost."""
    message = _("Somebody has removed this part. What you typed is below: copy it into another part.")
    texts = (
        chapter_text.as_text(tuple(chapter_text.from_json(text))) if key == form_fields.BLOCKS else text
        for key, text in submitted.values.items()
    )
    typed = "\n".join(filter(None, texts))
    if is_script:
        return make_response(jsonify(title=message), HTTPStatus.CONFLICT)
    back = url_for("writing.index", cycle=cycle, unit=unit)
    return make_response(
        render_template("writing/gone.html", message=message, typed=typed, back=back), HTTPStatus.CONFLICT
    )


def chart_of(body: Indicator) -> LineChart | None:
    """Return the chart of an indicator, or None until it has values for two years."""
    actual = {
        year_value.year: _point(year_value.year, year_value.actual)
        for year_value in body.values
        if year_value.actual is not None
    }
    if (baseline := body.baseline) is not None and baseline.year is not None:
        actual.setdefault(baseline.year, _point(baseline.year, baseline.value, provisional=baseline.provisional))
    targets = {
        year_value.year: _point(year_value.year, year_value.target)
        for year_value in body.values
        if year_value.target is not None
    }
    if len({*actual, *targets}) <= 1:
        return None
    lines = (
        Line(_("Actual values"), tuple(actual.values())),
        Line(_("Target values"), tuple(targets.values()), target=True),
    )
    return LineChart(_("Actual values and targets by year; the fields below have the numbers"), lines, body.unit)


def _point(year: int, value: Decimal, *, provisional: bool = False) -> Point:
    day = dt.date(min(max(year, dt.MINYEAR), dt.MAXYEAR), 1, 1)
    return Point(day, str(reader_year(year)), value, provisional)
