"""Says for all objects of a plan at once what typed names mean: something that is there, or that is made for them."""

from __future__ import annotations

from collections import Counter
from collections.abc import Mapping, Sequence
from typing import TYPE_CHECKING, Final

from sqlalchemy.orm import Session

from workflows.imports.readers.values.areas import full_name
from workflows.organization.geography import provinces_around
from workflows.organization.structure.offices import offices_by_name
from workflows.plans.content.objects.issue_numbers import label_of, stored_name
from workflows.plans.content.objects.kinds import BODIES, Issue
from workflows.plans.content.objects.name_matching import Names, Surroundings
from workflows.plans.content.objects.tree import Content, Item
from workflows.plans.content.objects.unmatched_names import (
    MEANT,
    OFFICE,
    PLACE,
    TypedName,
    as_named,
    issue_number,
    objects_for,
    with_area,
    with_object,
    with_office,
)
from workflows.plans.content.objects.values import Kind
from workflows.plans.content.projects.project_issues import issue_ids_of
from workflows.plans.content.storage.working_copy import WorkingCopy, new_uid, writing

if TYPE_CHECKING:
    from engine import UnitOfWork

NEW: Final = "new:"
"""Begins the choice to make an object of a name; the uid of its issue follows, where it stands below one."""


def meanings(session: Session, content: Content, name: str) -> dict[str, str]:
    """Return the names of all that a name in a field may mean, by uid or code."""
    from geothai import districts

    provinces = provinces_around(content.frame.unit)
    if name == OFFICE:
        offices = (one for code in provinces for one in offices_by_name(session, code).values())
        return {one.code: one.name_th for one in sorted(offices, key=lambda one: one.name_th) if not one.closed_at}
    if name == PLACE:
        codes = (one for code in provinces for one in (code, *(its.code for its in districts(code[len("TH-") :]))))
        return {code: full_name(code) for code in codes}
    return {one.uid: label_of(content, one) for one in objects_for(content, name) if one.body.name.strip()}


def same_names(session: Session, content: Content, typed: Sequence[TypedName]) -> dict[str, str]:
    """Return by their keys what names mean for certain: the one thing so called, however it is spelt or shortened."""
    fields = {one.field for one in typed}
    around = Surroundings.of(session, content.frame.unit) if OFFICE in fields else None
    objects = {name: Names(objects_for(content, name)) for name in fields}
    found = {}
    for one in typed:
        meant, is_guessed = objects[one.field].find(one.text)
        if meant is None or is_guessed:
            meant, is_guessed = objects[one.field].find(one.stem)
        if meant is not None and not is_guessed:
            found[one.key] = meant.uid
        elif around is not None and one.field == OFFICE and (code := around.office(one.text)):
            found[one.key] = code
    return found


def makings(content: Content, name: str) -> dict[str, str]:
    """Return the choices that make an object of a name, each with the name of the issue below which it would stand."""
    if name in (Kind.GUIDELINE, Kind.INDICATOR):
        return {f"{NEW}{one.uid}": label_of(content, one) for one in content.every(Issue)}
    return {NEW: ""} if MEANT[name] else {}


def default_addition(content: Content, typed: TypedName) -> str | None:
    """Return the choice that adds a name to the plan; a guideline or indicator goes under its projects' main issue."""
    if typed.field not in (Kind.GUIDELINE, Kind.INDICATOR):
        return NEW if MEANT[typed.field] else None
    issues = Counter(issue for uid in typed.uids for issue in issue_ids_of(content, content.items[uid]))
    return f"{NEW}{issues.most_common(1)[0][0]}" if issues else None


def match(uow: UnitOfWork, plan_key: str, chosen: Mapping[str, str]) -> tuple[int, int]:
    """Give names, by their keys, what was chosen; return for how many that was done, and for how many it cannot be.

    A name that is matched already is neither. Raises what `writable` raises.
    """
    with writing(uow, plan_key) as copy:
        content = copy.content()
        asked = [one for one in as_named(content) if chosen.get(one.key)]
        offered = {
            name: meanings(uow.session, content, name) | makings(content, name) for name in {one.field for one in asked}
        }
        done = [one for one in asked if chosen[one.key] in offered[one.field]]
        for typed in sorted(done, key=lambda one: issue_number(one.text) if one.field == Kind.ISSUE else 0):
            _give(copy, typed, chosen[typed.key], offered[typed.field][chosen[typed.key]])
    return len(done), len(asked) - len(done)


def _give(copy: WorkingCopy, typed: TypedName, choice: str, called: str) -> None:
    if choice.startswith(NEW):
        parent, choice = choice.removeprefix(NEW) or None, new_uid()
        name = stored_name(typed.text) if typed.field == Kind.ISSUE else typed.text
        copy.add(Item(uid=choice, parent=parent, body=BODIES[Kind(typed.field)](name=name)))
    meant = copy.find(choice)
    for item in filter(None, map(copy.find, typed.uids)):
        if typed.field == OFFICE:
            copy.change(item.uid, with_office(item.body, typed, choice, called), seen=not item.unseen)
        elif typed.field == PLACE:
            copy.change(item.uid, with_area(item.body, typed, choice), seen=not item.unseen)
        elif meant is not None:
            copy.change(item.uid, with_object(item.body, typed, meant), seen=not item.unseen)
