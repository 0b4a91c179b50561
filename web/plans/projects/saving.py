"""Saves a project's page by merging it field by field with the current project.

This is a three-way merge of `base` (what the page loaded), `yours` (what was submitted) and `theirs` (what is stored).
A clash is a field that both sides changed, and `chosen` holds the user's answers to clashes.

Only the changed fields are written to the project and its activities, whose fields are named `<uid>:<field>`. A value
that cannot be parsed is kept as text in the object's `typed`.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Callable, Collection, Iterable, Mapping, Sequence
from dataclasses import replace
from functools import cache
from http import HTTPStatus
from typing import Any, TypeVar, cast

from flask import flash, jsonify, make_response, redirect, render_template, request, url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from werkzeug.wrappers import Response

from saanphaen.engine import UnitOfWork
from saanphaen.web.core.composition import reading, transact
from saanphaen.web.core.error_pages.field_errors import describe_form_refusal
from saanphaen.web.core.http.request_limits import takes_long_form
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.route_guards import signed_in
from saanphaen.web.core.text.formatting import clock_time
from saanphaen.web.core.text.years import year_label
from saanphaen.web.plans.projects.amount_questions import hold_implausible
from saanphaen.web.plans.projects.blueprint import blueprint
from saanphaen.web.plans.projects.fields import (
    CODES,
    FUNDING_FIELDS,
    LINK_KINDS,
    LONG_TEXT_FIELDS,
    PARTIES,
    PERIOD,
    PLACE,
    SERVED_PROVINCE_PREFIX,
    SET,
    UNMATCHED_LINK_PREFIX,
    format_link_entry,
    format_office_entry,
    format_place_entry,
    is_valid_code_entry,
    parse_code_entry,
    parse_place_entry,
    project_form_fields,
)
from saanphaen.web.plans.projects.list_fields import fields_to_inputs, inputs_to_fields, slots_in
from saanphaen.web.plans.projects.project_views import conflicts_context, project_of, render_project_page
from saanphaen.web.plans.projects.working_copy import load_single_project_workspace
from saanphaen.web.plans.writing.views import removed_object_response, visible_plan_key
from saanphaen.workflows.core.typed_values.numbers import parse_baht
from saanphaen.workflows.core.typed_values.years import parse_year
from saanphaen.workflows.plans.content.editing.merging_save import SaveOutcome, SubmittedForm, override_conflicts
from saanphaen.workflows.plans.content.errors import ContentRefused
from saanphaen.workflows.plans.content.imports.lines import MONEY, TOTAL
from saanphaen.workflows.plans.content.imports.project_money import SOURCE
from saanphaen.workflows.plans.content.objects.kinds import Activity, Project
from saanphaen.workflows.plans.content.objects.merging import Clash, MergeResult, merge, years_conflict
from saanphaen.workflows.plans.content.objects.name_matching import OfficeAndAreaMatcher
from saanphaen.workflows.plans.content.objects.tree import Content, Item
from saanphaen.workflows.plans.content.objects.values import Kind, Link, Money, Part, Party, Place, Stage
from saanphaen.workflows.plans.content.storage.working_copy import WorkingCopy, edit_working_copy_or_share
from saanphaen.workflows.plans.errors import PlanNotFound

B = TypeVar("B", Project, Activity)
# Loads the unit's known places and offices. It is called only if one was entered.
_LoadSurroundings = Callable[[], OfficeAndAreaMatcher]


@blueprint.post("/projects/<uid>")
@signed_in
@takes_long_form
@describe_route(_l("Save a project"), expect.DRAFT_EDITORS.conflict)
def save(cycle: str, unit: str, uid: str) -> Response:
    """Save the form. The page's script gets the result as JSON, and a plain form submission gets the page."""
    key = visible_plan_key(cycle, unit)
    submitted = SubmittedForm.of(request.form)
    is_script = request.accept_mimetypes.best == "application/json"
    try:
        outcome, now = transact(lambda uow: (_save_project(uow, key, uid, submitted), uow.now))
    except ContentRefused as error:
        if is_script or error.facts.get("field") == "base":
            raise
        flash(describe_form_refusal(error, HTTPStatus.UNPROCESSABLE_ENTITY), "late")
        return make_response(_unsaved_page(cycle, unit, uid, submitted), HTTPStatus.UNPROCESSABLE_ENTITY)
    message = _("Saved at %(time)s", time=clock_time(now))
    if outcome is None:
        return removed_object_response(cycle, unit, submitted, is_script=is_script)
    questions_html = ""
    if outcome.clashes:
        with reading() as read:
            space, office = load_single_project_workspace(read, cycle, unit, uid)
            clashing = conflicts_context(read, space, outcome)
            if not is_script:
                html = render_project_page(
                    read, space, office, project_of(space, uid), focus=uid, save_outcome=outcome, clashing=clashing
                )
                return make_response(html, HTTPStatus.CONFLICT)
            questions_html = render_template("projects/_questions.html", clashing=clashing)
    if is_script:
        return jsonify(
            values=outcome.values, base=outcome.base, behind=outcome.behind, clashes=questions_html, said=message
        )
    flash(message, "done")
    return redirect(url_for("projects.show", cycle=cycle, unit=unit, uid=uid), code=303)


def _unsaved_page(cycle: str, unit: str, uid: str, submitted: SubmittedForm) -> str:
    unsaved = SaveOutcome(uid, Kind.PROJECT, values=dict(submitted.values), base=dict(submitted.base))
    with reading() as read:
        space, office = load_single_project_workspace(read, cycle, unit, uid)
        return render_project_page(read, space, office, project_of(space, uid), focus=uid, save_outcome=unsaved)


def _save_project(uow: UnitOfWork, plan_key: str, uid: str, submitted: SubmittedForm) -> SaveOutcome | None:
    """Save every field that has no conflict. Return None if the project has been removed."""
    with edit_working_copy_or_share(uow, plan_key) as copy:
        item = copy.find(uid)
        if item is None or not isinstance(item.body, Project):
            return None
        project = cast("Item[Project]", item)
        slots = slots_in(submitted.base)
        content = copy.subtree_content(uid)
        first_activity_uid = next((name.partition(":")[0] for name in slots if ":" in name), "")
        theirs = dict.fromkeys(slots, "") | project_form_fields(content, project, blank=first_activity_uid)
        base = inputs_to_fields(slots, submitted.base)
        yours = inputs_to_fields(slots, submitted.values)
        for name in _activity_name_fields(slots):  # Typing over a name that was copied from the project is no conflict.
            if not base[name] and yours[name] and theirs[name] == theirs.get("name"):
                base[name] = theirs[name]
        # A budget proposal's page asks its own question, which compares the amount with the unit's budget ceiling.
        merge_fields = _merge if copy.document.is_action_plan else _merge_plausible
        merged, questions = merge_fields(base, yours, theirs, submitted.chosen)
        merged = replace(merged, kept={**merged.kept, **_default_activity_name(merged.kept, theirs)})
        if changed := {name: text for name, text in merged.kept.items() if text != theirs[name]}:
            write_project_fields(
                copy, content, project, changed, cache(lambda: OfficeAndAreaMatcher.of(uow.session, copy.frame.unit))
            )
    return SaveOutcome(
        uid,
        Kind.PROJECT,
        values=fields_to_inputs(slots, override_conflicts(merged.kept, yours, merged.clashes), submitted.values),
        base=fields_to_inputs(slots, override_conflicts(merged.kept, base, merged.clashes), submitted.values),
        behind=fields_to_inputs(slots, override_conflicts(yours, base, merged.clashes), submitted.values),
        clashes=questions,
    )


def _merge_plausible(
    base: Mapping[str, str], yours: Mapping[str, str], theirs: Mapping[str, str], chosen: Collection[str]
) -> tuple[MergeResult[str], list[Clash[str]]]:
    """Merge, and ask about implausible amounts. Choosing an amount in a conflict already confirms it."""
    merged, questions = _merge(base, yours, theirs, chosen)
    contested = {clash.key for clash in _merge(base, yours, theirs, ())[0].clashes}
    changed = {name: text for name, text in merged.kept.items() if text != theirs[name] and name not in contested}
    checked = hold_implausible(changed, theirs, chosen)
    return MergeResult(merged.kept | checked.kept, merged.clashes + checked.clashes), questions + checked.clashes


def _merge(
    base: Mapping[str, str], yours: Mapping[str, str], theirs: Mapping[str, str], chosen: Collection[str]
) -> tuple[MergeResult[str], list[Clash[str]]]:
    """Return the merged fields and the questions to ask.

    An activity whose money has moved between years gets one question for all years.
    """
    merged = merge(base, yours, theirs, chosen)
    merged_fields = merged.kept
    unsaved = []
    questions = merged.clashes
    for key in dict.fromkeys(name.rpartition(".")[0] for name in base if ":money." in name):
        names = sorted(name for name in theirs if name.startswith(f"{key}."))
        original, submitted, saved = ({name: side.get(name, "") for name in names} for side in (base, yours, theirs))
        if years_conflict(original, submitted, saved):
            clash = Clash(key, _format_amounts_by_year(submitted), _format_amounts_by_year(saved))
            questions = [question for question in questions if question.key not in names]
            merged_fields |= submitted if clash.is_chosen("yours", chosen) else saved
            if not any(clash.is_chosen(side, chosen) for side in ("yours", "theirs")):
                questions.append(clash)
                unsaved += [Clash(name, submitted[name], saved[name]) for name in names]
    return MergeResult(merged_fields, [*questions, *unsaved]), questions


def _format_amounts_by_year(money: Mapping[str, str]) -> str:
    return "\n".join(f"{year_label(int(name.rpartition('.')[2]))}: {text}" for name, text in money.items() if text)


def _default_activity_name(fields: Mapping[str, str], before: Mapping[str, str]) -> dict[str, str]:
    """Return the field that gives a project's only activity the project's name, if it has had no name."""
    used_name_fields = {f"{name.partition(':')[0]}:name" for name, text in fields.items() if ":" in name and text}
    nameless = [name for name in used_name_fields if name in fields and not fields[name] and not before[name]]
    return dict.fromkeys(nameless, fields.get("name", "")) if len(used_name_fields) == 1 else {}


def _activity_name_fields(fields: Iterable[str]) -> list[str]:
    return [name for name in fields if name.endswith(":name")]


def write_project_fields(
    copy: WorkingCopy,
    content: Content,
    project: Item[Project],
    changed: Mapping[str, str],
    load_surroundings: _LoadSurroundings,
) -> None:
    """Write changed fields to a project and its activities. A new activity is created once it has a value."""
    by_object: defaultdict[str, dict[str, str]] = defaultdict(dict)
    for name, text in changed.items():
        uid, _colon, field = name.rpartition(":")
        by_object[uid][field] = text
    project_fields = by_object.pop("", {})
    body = _apply_project_fields(_apply_common_fields(project.body, project_fields, load_surroundings), project_fields)
    activities = {part.uid: part.body for part in content.parts(project.uid, Activity)}
    for uid, fields in by_object.items():
        if uid not in activities and copy.find(uid) is not None:
            raise PlanNotFound(f"Expected an activity of {project.uid}, but {uid} is not one.", uid=uid)
        # The first activity displays the project's unparsed imported money.
        if uid == next(iter(activities), uid):
            moved = {unparsed.field: unparsed.text for unparsed in body.typed if unparsed.field == SOURCE}
            body = replace(
                body, typed=tuple(unparsed for unparsed in body.typed if unparsed.field not in {*fields, *moved})
            )
            fields.update(moved | fields)
        activity = _apply_money_fields(
            _apply_common_fields(activities.get(uid, Activity()), fields, load_surroundings), fields
        )
        if uid in activities:
            copy.change(uid, activity)
        elif activity != Activity():
            copy.add(Item(uid=uid, body=activity, parent=project.uid))
    copy.change(project.uid, body)
    if SET in project_fields:
        copy.move(project.uid, project_fields[SET] if copy.find(project_fields[SET]) is not None else None)


def _apply_common_fields(body: B, fields: Mapping[str, str], load_surroundings: _LoadSurroundings) -> B:
    """Return a project or an activity with its name, places and offices updated from the fields."""
    body = replace(body, name=fields.get("name", body.name))
    if PLACE in fields:
        known_places = {format_place_entry(place): place for place in body.places if place.area}
        areas = {parse_place_entry(line).text: place.area for line, place in known_places.items()}
        places = (
            known_places.get(line) or _resolve_area(parse_place_entry(line), areas, load_surroundings)
            for line in fields[PLACE].splitlines()
        )
        body = replace(body, places=tuple(places))
    for name, part in PARTIES.items():
        if name in fields:
            units = {format_office_entry(party): party.unit for party in body.parties}
            lines = fields[name].splitlines()
            parties = [
                Party(name=line, unit=units.get(line) or load_surroundings().office(line), part=part) for line in lines
            ]
            body = replace(body, parties=_replace_parties(body.parties, part, parties))
    return body


def _replace_parties(existing: Sequence[Party], part: Part, replacements: Sequence[Party]) -> tuple[Party, ...]:
    """Replace the offices that have the role `part`, and keep the others."""
    return tuple(
        sorted((*replacements, *(party for party in existing if party.part is not part)), key=lambda party: party.part)
    )


def _resolve_area(place: Place, areas_by_name: Mapping[str, str | None], load_surroundings: _LoadSurroundings) -> Place:
    return replace(place, area=areas_by_name.get(place.text) or load_surroundings().place_if_certain(place.text).area)


def _apply_project_fields(body: Project, fields: Mapping[str, str]) -> Project:
    updates: dict[str, Any] = {name: fields[name] for name in LONG_TEXT_FIELDS if name in fields}
    ticks = {
        name.removeprefix(SERVED_PROVINCE_PREFIX): text
        for name, text in fields.items()
        if name.startswith(SERVED_PROVINCE_PREFIX)
    }
    updates["provinces"] = tuple(code for code in sorted({*body.provinces, *ticks}) if ticks.get(code, code))
    for name in sorted(fields.keys() & {*PERIOD, TOTAL}):
        value = parse_baht(fields[name]) if name == TOTAL else parse_year(fields[name])
        updates["stated_total" if name == TOTAL else name] = value
        body = body.with_typed_text(name, fields[name] if value is None else "")
    for kind in (kind for kind in LINK_KINDS if kind in fields):
        existing_links = {format_link_entry(link): link for link in body.links if link.kind is kind}
        links = (existing_links.get(token) or _parse_link_entry(kind, token) for token in fields[kind].splitlines())
        body = replace(body, links=(*(link for link in body.links if link.kind is not kind), *links))
    for name, scheme in CODES.items():
        if name not in fields:
            continue
        lines = fields[name].splitlines()
        codes = (code for line in lines if (code := parse_code_entry(scheme, line)).value)
        body = body.with_typed_text(name, "" if all(map(is_valid_code_entry, lines)) else fields[name])
        body = replace(body, codes=(*(existing for existing in body.codes if existing.scheme != scheme), *codes))
    return replace(body, **updates)


def _parse_link_entry(kind: Kind, token: str) -> Link:
    return (
        Link(kind=kind, typed=token.removeprefix(UNMATCHED_LINK_PREFIX))
        if token[0] == UNMATCHED_LINK_PREFIX
        else Link(kind=kind, uid=token)
    )


def _apply_money_fields(body: Activity, fields: Mapping[str, str]) -> Activity:
    """Return an activity with its requested amounts, funding source and expense category updated."""
    requested = [amount for amount in body.money if amount.stage is Stage.ASKED]
    funding: dict[str, Any] = {
        name: fields.get(name, _default_funding_value(body, name, requested)) for name in FUNDING_FIELDS
    }
    for name in (name for name in fields if name.startswith(MONEY)):
        year = int(name.partition(".")[2])
        amounts = [parse_baht(text) for text in fields[name].splitlines()]
        body = body.with_typed_text(name, fields[name] if None in amounts else "")
        existing = [amount for amount in requested if amount.year == year]
        if None in amounts and len(existing) > 1:
            continue
        parts = [*existing, *[Money(year=year, satang=0, **funding)] * len(amounts)]
        updated = [
            replace(amount, satang=satang) for amount, satang in zip(parts, amounts, strict=False) if satang is not None
        ]
        requested = [*(amount for amount in requested if amount.year != year), *updated]
    for name, text in funding.items():
        requested = [replace(amount, **{name: text}) for amount in requested] if name in fields else requested
        body = body.with_typed_text(name, "" if requested else text)
    money = sorted(
        (*requested, *(amount for amount in body.money if amount.stage is not Stage.ASKED)),
        key=lambda amount: amount.year,
    )
    return replace(body, money=tuple(money))


def _default_funding_value(body: Activity, name: str, requested: Sequence[Money]) -> str:
    """Return the funding source or expense category for a new amount.

    That is the text entered before the activity had any money, or else the value of its first amount.
    """
    pending_texts = (unparsed.text for unparsed in body.typed if unparsed.field == name)
    return next(pending_texts, getattr(requested[0], name) if requested else "")
