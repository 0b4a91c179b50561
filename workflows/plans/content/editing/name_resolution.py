"""Resolves typed names throughout a plan, to existing offices, areas and objects or to new objects.

A typed name is free text, usually from an imported list, that is not linked to anything yet. An issue is one of the
plan's strategic themes, and a guideline is an approach to an issue.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Mapping, Sequence
from typing import TYPE_CHECKING, Final

from sqlalchemy.orm import Session

from saanphaen.workflows.core.places.area_names import thai_area_name
from saanphaen.workflows.core.places.geography import provinces_overlapping
from saanphaen.workflows.organization.structure.offices import offices_by_name
from saanphaen.workflows.plans.content.objects.issue_numbers import item_label, stored_name
from saanphaen.workflows.plans.content.objects.kinds import BODIES, Issue
from saanphaen.workflows.plans.content.objects.name_matching import NameIndex, OfficeAndAreaMatcher
from saanphaen.workflows.plans.content.objects.project_issues import issue_ids_of
from saanphaen.workflows.plans.content.objects.tree import Content, Item
from saanphaen.workflows.plans.content.objects.unmatched_names import (
    OFFICE_FIELD,
    PLACE_FIELD,
    TARGET_KINDS,
    TypedName,
    issue_number,
    link_targets_for,
    typed_names_in_plan_order,
    with_area,
    with_object,
    with_office,
)
from saanphaen.workflows.plans.content.objects.values import Kind
from saanphaen.workflows.plans.content.storage.working_copy import WorkingCopy, edit_working_copy, new_uid

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork

CREATE_PREFIX: Final = "new:"
"""The prefix of a choice that creates an object. The ID of the parent issue follows, if there is one."""


def match_candidates(session: Session, content: Content, field: str) -> dict[str, str]:
    """Return the labels of everything that a name in this field could refer to, by ID or code."""
    from geothai import districts

    provinces = provinces_overlapping(content.frame.unit)
    if field == OFFICE_FIELD:
        offices = (office for code in provinces for office in offices_by_name(session, code).values())
        return {
            office.code: office.name_th
            for office in sorted(offices, key=lambda office: office.name_th)
            if not office.closed_at
        }
    if field == PLACE_FIELD:
        codes = (
            area
            for code in provinces
            for area in (code, *(district.code for district in districts(code[len("TH-") :])))
        )
        return {code: thai_area_name(code) for code in codes}
    return {item.uid: item_label(content, item) for item in link_targets_for(content, field) if item.body.name.strip()}


def find_certain_matches(session: Session, content: Content, typed: Sequence[TypedName]) -> dict[str, str]:
    """Return the unambiguous match of each typed name by its key, allowing for spelling and abbreviation."""
    fields = {typed_name.field for typed_name in typed}
    matcher = OfficeAndAreaMatcher.of(session, content.frame.unit) if OFFICE_FIELD in fields else None
    objects = {name: NameIndex(link_targets_for(content, name)) for name in fields}
    matches = {}
    for typed_name in typed:
        target, is_guessed = objects[typed_name.field].find(typed_name.text)
        if target is None or is_guessed:
            target, is_guessed = objects[typed_name.field].find(typed_name.stem)
        if target is not None and not is_guessed:
            matches[typed_name.key] = target.uid
        elif matcher is not None and typed_name.field == OFFICE_FIELD and (code := matcher.office(typed_name.text)):
            matches[typed_name.key] = code
    return matches


def creation_choices(content: Content, field: str) -> dict[str, str]:
    """Return the choices that create an object from a name, each with the label of its parent issue."""
    if field in (Kind.GUIDELINE, Kind.INDICATOR):
        return {f"{CREATE_PREFIX}{issue.uid}": item_label(content, issue) for issue in content.every(Issue)}
    return {CREATE_PREFIX: ""} if TARGET_KINDS[field] else {}


def default_addition(content: Content, typed: TypedName) -> str | None:
    """Return the choice that adds a name to the plan; a guideline or indicator goes under its projects' main issue."""
    if typed.field not in (Kind.GUIDELINE, Kind.INDICATOR):
        return CREATE_PREFIX if TARGET_KINDS[typed.field] else None
    issues = Counter(issue for uid in typed.uids for issue in issue_ids_of(content, content.items[uid]))
    return f"{CREATE_PREFIX}{issues.most_common(1)[0][0]}" if issues else None


def resolve_names(uow: UnitOfWork, plan_key: str, chosen: Mapping[str, str]) -> tuple[int, int]:
    """Apply the choice for each name's key, and return how many choices were applied and how many were invalid.

    A name that is already matched counts as neither. Raises the same errors as `writable`.
    """
    with edit_working_copy(uow, plan_key) as copy:
        content = copy.content()
        requested = [typed_name for typed_name in typed_names_in_plan_order(content) if chosen.get(typed_name.key)]
        offered = {
            name: match_candidates(uow.session, content, name) | creation_choices(content, name)
            for name in {typed_name.field for typed_name in requested}
        }
        valid = [typed_name for typed_name in requested if chosen[typed_name.key] in offered[typed_name.field]]
        for typed in sorted(
            valid, key=lambda typed_name: issue_number(typed_name.text) if typed_name.field == Kind.ISSUE else 0
        ):
            _apply_choice(copy, typed, chosen[typed.key], offered[typed.field][chosen[typed.key]])
    return len(valid), len(requested) - len(valid)


def _apply_choice(copy: WorkingCopy, typed: TypedName, choice: str, label: str) -> None:
    if choice.startswith(CREATE_PREFIX):
        parent = choice.removeprefix(CREATE_PREFIX) or None
        choice = new_uid()
        name = stored_name(typed.text) if typed.field == Kind.ISSUE else typed.text
        copy.add(Item(uid=choice, parent=parent, body=BODIES[Kind(typed.field)](name=name)))
    target = copy.find(choice)
    # Matching a name is not a review, so each object keeps its `unseen` mark.
    for item in filter(None, map(copy.find, typed.uids)):
        if typed.field == OFFICE_FIELD:
            copy.change(item.uid, with_office(item.body, typed, choice, label), reviewed=not item.unseen)
        elif typed.field == PLACE_FIELD:
            copy.change(item.uid, with_area(item.body, typed, choice), reviewed=not item.unseen)
        elif target is not None:
            copy.change(item.uid, with_object(item.body, typed, target), reviewed=not item.unseen)
