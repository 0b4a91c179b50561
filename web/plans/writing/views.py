"""The pages of the workspace, which show and save the form of each object in a plan.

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
from flask_login import current_user
from werkzeug.wrappers import Response

from web.core.composition import Reading, directory, reading, transact
from web.core.error_pages.error_messages import ERROR_MESSAGES
from web.core.http.request_limits import takes_long_form
from web.core.pagination import offset_page
from web.core.permissions.route_guards import signed_in
from web.core.text.formatting import clock_time
from web.core.text.plan_content import KINDS
from web.plans.editions.object_descriptions import name_of
from web.plans.working_copy import content_address, workspace, written_plan
from web.plans.writing import labels
from web.plans.writing.offices import AssignmentForm, office_names, said_on_handing_in
from web.plans.writing.page import Desk
from workflows.core.charts import Line, LineChart, Point
from workflows.core.fiscal_years import to_buddhist_year
from workflows.core.richtext.plain_text import as_lines
from workflows.imports.readers.values.areas import names_within
from workflows.organization.geography import provinces_around
from workflows.plans.content.annual.requests import basis_of
from workflows.plans.content.baselines.listing import all_indicators
from workflows.plans.content.checks.alignment import trees_of
from workflows.plans.content.editing import chapter_text, form_fields, merging_save
from workflows.plans.content.editing.form_fields import BLOCKS
from workflows.plans.content.editing.merging_save import Outcome
from workflows.plans.content.errors import ChapterTooLarge, ImageUnavailable
from workflows.plans.content.imports.lines import TARGETS, VALUES
from workflows.plans.content.new_plan.copying import can_carry_over, follows_earlier_period
from workflows.plans.content.objects.codec import dumps
from workflows.plans.content.objects.kinds import BODIES, Body, Indicator, Issue, Need, Section, Target
from workflows.plans.content.objects.merging import Clash
from workflows.plans.content.objects.tree import Content, Item
from workflows.plans.content.objects.values import Block, Kind, Link
from workflows.plans.content.offers.queries import held_in
from workflows.plans.content.queries import last_writer
from workflows.plans.content.storage.working_copy import new_uid

_YEARS_BEFORE: Final = 5

blueprint = Blueprint("writing", __name__, url_prefix="/plans/<cycle>/<unit>/content")
blueprint.add_app_template_global(content_address)


@dataclass(frozen=True, slots=True)
class Tick:
    """An object to which another may be linked."""

    key: str  # empty: the other one holds the link
    name: str  # empty: it has been removed
    uid: str = ""


@dataclass(frozen=True, slots=True)
class PartForm:
    """The fields of an object with their texts."""

    item: Item[Body]
    prefix: str  # of the ids of its fields; none for the object of the page
    values: Mapping[str, str]
    base: str
    ticks: Sequence[Tick]
    clashes: Sequence[Clash[Any]]

    @property
    def blocks(self) -> list[Block]:
        """The text of a chapter."""
        return chapter_text.from_json(self.values[BLOCKS])

    @property
    def lines(self) -> str:
        """The same in a plain field."""
        return as_lines(self.blocks)

    def years(self, row: str) -> list[tuple[str, int]]:
        """Return the fields of targets or of actual values, each with its year."""
        return sorted((key, int(key.partition(".")[2])) for key in self.values if key.startswith(f"{row}."))


def whole_form(content: Content, whole: Content, item: Item[Body], refused: Outcome | None) -> PartForm:
    """Return the form with all fields of an object; where a save has met another's, as that left it."""
    body, ticks = item.body, _ticks(content, whole, item)
    keys = [*form_fields.OWN[body.kind], *(one.key for one in ticks if one.key)]
    if isinstance(body, Indicator):
        last = content.frame.fiscal_year
        keys += [*_years(body, TARGETS, content.frame.years), *_years(body, VALUES, range(last - _YEARS_BEFORE, last))]
    return _form(item, "", keys, ticks, refused if refused and refused.uid == item.uid else None)


def short_form(content: Content, item: Item[Body]) -> PartForm:
    """Return the form that stands on the page above an object: the targets of an indicator, else the name."""
    body = item.body
    keys = _years(body, TARGETS, content.frame.years) if isinstance(body, Indicator) else ["name"]
    return _form(item, f"{item.uid}-", keys, (), None)


def _form(item: Item[Body], prefix: str, keys: Sequence[str], ticks: Sequence[Tick], left: Outcome | None) -> PartForm:
    said = {key: form_fields.shown(item.body, key) for key in keys if key != BLOCKS}
    if isinstance(item.body, Section) and BLOCKS in keys:
        said[BLOCKS] = chapter_text.as_json(chapter_text.tidied(item.body.blocks))
    values, base = ({key: side.get(key, said[key]) for key in said} for side in _sides(left))
    return PartForm(item, prefix, values, dumps(base), ticks, left.clashes if left else ())


def _sides(left: Outcome | None) -> tuple[Mapping[str, str], Mapping[str, str]]:
    return (left.values, left.base) if left else ({}, {})


def _years(body: Indicator, row: str, usual: range) -> list[str]:
    had = (one.year for one in body.values if (one.target if row == TARGETS else one.actual) is not None)
    typed = (
        one.field for one in body.typed if one.field.startswith(f"{row}.") and form_fields.is_field(body, one.field)
    )
    return sorted({*(f"{row}.{year}" for year in (*usual, *had)), *typed})


def _ticks(content: Content, whole: Content, item: Item[Body]) -> list[Tick]:
    """Return what the person may link an object to, then its links that lead nowhere."""
    kind = form_fields.LINKS_TO.get(item.body.kind)
    if kind is None:
        return []
    own = {link.uid for link in item.body.links}
    ticks = []
    for other in content.every(BODIES[kind]):
        is_theirs = other.uid not in own and any(link.uid == item.uid for link in other.body.links)
        key = "" if is_theirs else form_fields.link_key(Link(kind=kind, uid=other.uid))
        ticks.append(Tick(key, name_of(other, whole), other.uid))
    return [
        *ticks,
        *(Tick(form_fields.link_key(one), one.typed) for one in item.body.links if whole.linked(one) is None),
    ]


@blueprint.context_processor
def _for_templates() -> dict[str, Any]:
    told = {"KINDS": KINDS, "words": labels, "name_of": name_of, "differences": chapter_text.differences}
    return {**told, "Kind": Kind, "part_fields": form_fields, "ticket": new_uid()}


@blueprint.get("")
@signed_in
def index(cycle: str, unit: str) -> str | Response:
    """Show what stands directly in a plan, a kind at a time; to an office, its parts."""
    with reading() as read:
        desk = Desk(read, workspace(read, cycle, unit, or_parts=True))
        if desk.space.document.is_action_plan:
            return redirect(url_for("proposals.index", document_id=desk.space.document.id), code=303)
        kind = next((one for one in labels.LISTS if one == request.args.get("list")), Kind.SECTION)
        items = desk.content.parts(None, Body) if desk.is_office else desk.parts(None, kind)
        if kind is Kind.INDICATOR and not desk.is_office:
            items = all_indicators(desk.content)
        paged = offset_page("page", len(items))
        listed = paged.slice(items)
        is_empty = desk.space.may_write and not desk.content.items
        return render_template(
            "writing/index.html",
            desk=desk,
            kind=kind,
            items=listed,
            paged=paged,
            findings=desk.findings(None),
            is_new_period=is_empty and follows_earlier_period(read.session, desk.space.document),
            has_last_year=is_empty and can_carry_over(read.session, desk.space.document),
        )


@blueprint.get("/<uid>")
@signed_in
def part(cycle: str, unit: str, uid: str) -> Response:
    """Show one object with what stands below it."""
    return part_page(cycle, unit, uid)


@blueprint.post("/<uid>")
@signed_in
@takes_long_form
def save(cycle: str, unit: str, uid: str) -> Response:
    """Save a form; the page's script is told how it goes on, a browser without one gets the page."""
    key, sent = plan_of(cycle, unit), merging_save.Sent.of(request.form)
    is_script = request.accept_mimetypes.best == "application/json"
    try:
        outcome, now = transact(lambda uow: (merging_save.save(uow, key, uid, sent), uow.now))
    except (ChapterTooLarge, ImageUnavailable) as error:
        if not is_script:
            raise
        return make_response(jsonify(title=str(ERROR_MESSAGES[error.code])), HTTPStatus.UNPROCESSABLE_ENTITY)
    if outcome is None:
        return gone(cycle, unit, sent, is_script=is_script)
    if not is_script and outcome.clashes:
        return part_page(cycle, unit, uid, refused=outcome, status=HTTPStatus.CONFLICT)
    if not is_script:
        flash(_("Saved at %(time)s", time=clock_time(now)), "done")
        return redirect(url_for(".part", cycle=cycle, unit=unit, uid=request.form.get("page") or uid), code=303)
    both = ""
    if outcome.clashes:
        with reading() as read:
            who = rival(read, key, uid)
            both = render_template("writing/_clashes.html", clashes=outcome.clashes, kind=outcome.kind, rival=who)
    return jsonify(
        values=outcome.values, base=outcome.base, behind=outcome.behind, revision=outcome.revision, clashes=both,
        said=_("Saved at %(time)s", time=clock_time(now)),
    )  # fmt: skip


def id_asked(name: str) -> int:
    """Return the id in a field of the request, as one that a database can hold; 0 where there is none."""
    return min(max(request.values.get(name, 0, type=int), 0), 2**63 - 1)


def plan_of(cycle: str, unit: str) -> str:
    """Return the key of the plan of an address; raises PlanNotFound for those who do not know of it."""
    with reading() as read:
        return written_plan(read, cycle, unit)[0].plan_key


def part_page(
    cycle: str,
    unit: str,
    uid: str,
    *,
    refused: merging_save.Outcome | None = None,
    assignment: AssignmentForm | None = None,
    status: HTTPStatus = HTTPStatus.OK,
) -> Response:
    """Return the page of an object; of one that is not there for this person, the way to the others."""
    with reading() as read:
        space = workspace(read, cycle, unit, or_parts=True)
        basis = basis_of(space.whole)
        desk = Desk(read, replace(space, may_write=False) if basis and basis.source_plan else space)
        content, item = desk.content, desk.content.items.get(uid)
        if item is None or item.body is basis or not desk.is_written_here(item):
            if item is None:
                flash(_("This part has been removed, or is not given to your office."), "due")
            return redirect(content_address(content, uid), code=303)
        if assignment is None and desk.space.may_write:
            assignment = AssignmentForm(read, desk.space.document, uid, desk.given.get(uid))
        below = desk.on_page_of(item)
        page = render_template(
            "writing/part.html",
            desk=desk,
            item=item,
            form=whole_form(content, desk.space.whole, item, refused),
            rival=rival(read, desk.space.key, uid) if refused else "",
            short={one.uid: short_form(content, one) for one in below[1:]},
            findings=desk.findings(content.within(uid) if isinstance(item.body, Section) else below),
            assignment=assignment,
            said=said_on_handing_in(read, desk.given.get(uid)),
            chart=chart_of(item.body) if isinstance(item.body, Indicator) else None,
            offered=_offered(read, desk, item),
            held=held_in(read.session, desk.space.document, content.within(uid)) if desk.space.may_write else (),
            nodes=trees_of(read.session, content).nodes if item.body.alignments else {},
            loose=desk.parts(None, Kind.INDICATOR) if isinstance(item.body, Issue | Target) else [],
        )
    return make_response(page, status)


def _offered(read: Reading, desk: Desk, item: Item[Body]) -> dict[str, list[str]]:
    """Return the names from which a field is filled."""
    unit = desk.space.document.unit
    if not isinstance(item.body, Need | Indicator) or not desk.may_change(item):
        return {}
    offices = office_names(read, unit)
    return {"place": names_within(provinces_around(unit)), "owner": offices, "who_can_act": offices}


def rival(read: Reading, key: str, uid: str) -> str:
    """Return who else has changed an object last."""
    person = last_writer(read, key, uid, but=current_user.person_id)
    return directory().names_of(read.session, [person]).get(person, "") if person else ""


def gone(cycle: str, unit: str, sent: merging_save.Sent, *, is_script: bool) -> Response:
    """Answer that the object was removed, with all that was typed into it."""
    told = _("Somebody has removed this part. What you typed is below: copy it into another part.")
    texts = (
        chapter_text.as_text(tuple(chapter_text.from_json(text))) if key == form_fields.BLOCKS else text
        for key, text in sent.values.items()
    )
    typed = "\n".join(filter(None, texts))
    if is_script:
        return make_response(jsonify(title=told), HTTPStatus.CONFLICT)
    back = url_for("writing.index", cycle=cycle, unit=unit)
    return make_response(render_template("writing/gone.html", told=told, typed=typed, back=back), HTTPStatus.CONFLICT)


def chart_of(body: Indicator) -> LineChart | None:
    """Return the chart of an indicator, or None until it has values for two years."""
    actual = {one.year: _point(one.year, one.actual) for one in body.values if one.actual is not None}
    if (baseline := body.baseline) is not None and baseline.year is not None:
        actual.setdefault(baseline.year, _point(baseline.year, baseline.value, provisional=baseline.provisional))
    targets = {one.year: _point(one.year, one.target) for one in body.values if one.target is not None}
    if len({*actual, *targets}) <= 1:
        return None
    lines = (
        Line(_("Actual values"), tuple(actual.values())),
        Line(_("Target values"), tuple(targets.values()), target=True),
    )
    return LineChart(_("Actual values and targets by year; the fields below have the numbers"), lines, body.unit)


def _point(year: int, value: Decimal, *, provisional: bool = False) -> Point:
    day = dt.date(min(max(year, dt.MINYEAR), dt.MAXYEAR), 1, 1)
    return Point(day, str(to_buddhist_year(year)), value, provisional)
