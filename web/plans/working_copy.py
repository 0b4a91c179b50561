"""The working copy of a plan as a request finds it, and the address of each field in it."""

from __future__ import annotations

from dataclasses import dataclass
from typing import Any, Final

from flask import url_for
from flask_login import current_user
from sqlalchemy import ColumnElement

from engine import NotAuthorized
from web.core.composition import Reading
from web.plans.plan_page.page import is_kept_from_drafts, may_draft, visible
from workflows.plans.content.objects.tree import Content
from workflows.plans.content.objects.values import Kind
from workflows.plans.content.ownership.assigned_parts import assigned_parts
from workflows.plans.content.queries import copy_of, whole_and_parts
from workflows.plans.content.storage.working_copy import POLICY, writable
from workflows.plans.editions.lifecycle import get_document, last_number
from workflows.plans.models import Document
from workflows.plans.schedule.cycles import plan_key
from workflows.plans.states import FINAL_STATES

OF_PROJECTS: Final = frozenset({Kind.PROJECT_SET, Kind.PROJECT, Kind.ACTIVITY})
"""What is written on the pages of projects, with all that stands below it."""


@dataclass(frozen=True, slots=True)
class Workspace:
    """A working copy, and what the signed-in person may do in it; each command asks the policy again."""

    document: Document
    content: Content  # what the person sees of it
    whole: Content  # to reckon with, never to show
    may_write: bool  # all of it
    edition: int  # the number of the edition into which a change goes
    sealed: int | None  # the number of the last edition, where it is sealed and the next one not begun

    @property
    def key(self) -> str:
        """That of the plan."""
        return self.document.plan_key

    @property
    def place(self) -> dict[str, Any]:
        """The `cycle` and `unit` of its addresses."""
        return place_of(self.key)


def written_plan(read: Reading, cycle: str, unit: str) -> tuple[Document, bool]:
    """Return the plan of an address, and whether parts of it are given to the person's office.

    Raises:
        PlanNotFound: There is no such plan, or the person neither sees it nor has a part of it.
    """
    document = get_document(read.session, plan_key(cycle, unit))
    if not may_draft(current_user, document) and assigned_parts(read, document, to=current_user.actor.groups):
        return document, True
    return visible(read, current_user, document), False


def plan_to_write(read: Reading, cycle: str, unit: str) -> Document:
    """Return the plan of an address to one of its writers; a reading is the system's own, so the person is named.

    Raises:
        PlanNotFound: There is no such plan, or the person does not know of it.
        NotAuthorized: They do not write it.
        PlanClosed: It has come to its end.
    """
    return writable(read, written_plan(read, cycle, unit)[0].plan_key, actor=current_user.actor)


def workspace(read: Reading, cycle: str, unit: str, *only: ColumnElement[bool], or_parts: bool = False) -> Workspace:
    """Return the working copy of the plan of an address; with `or_parts`, to an office the parts that it was given.

    Raises:
        PlanNotFound: There is no such plan, or the person does not see it.
        NotAuthorized: They see the plan, but its working copy is not for them.
    """
    document, has_parts = written_plan(read, cycle, unit)
    if has_parts and or_parts:
        whole, content = whole_and_parts(read, document.plan_key, current_user.actor)
    else:
        _ensure_reads_copy(read, document)
        whole = content = copy_of(read.session, document, *only)
    last, is_draft = last_number(read.session, document)
    return Workspace(
        document=document,
        content=content,
        whole=whole,
        may_write=may_draft(current_user, document) and document.state not in FINAL_STATES,
        edition=last + (not is_draft),
        sealed=last if last and not is_draft else None,
    )


def reads_working_copy(read: Reading, document: Document) -> bool:
    """Tell whether the signed-in person reads all of the working copy of a plan."""
    try:
        _ensure_reads_copy(read, document)
    except NotAuthorized:
        return False
    return True


def _ensure_reads_copy(read: Reading, document: Document) -> None:
    POLICY.check_unit(read.session, "read_working_copy", current_user.actor, read.now, unit=document.unit)
    if is_kept_from_drafts(current_user, document):
        raise NotAuthorized("Expected a sealed edition, but this is the working copy.", act="read_working_copy")


def content_address(plan: Content, uid: str, field: str = "") -> str:
    """Return where a field of an object is written; the workspace itself for an object that is gone."""
    place, item = place_of(plan.frame.plan), plan.items.get(uid)
    if item is None or item.body.kind is Kind.ANNUAL_BASIS:
        return url_for("writing.index", **place)
    above = plan.above(item)
    if above is not None and item.body.kind is Kind.INDICATOR and above.body.kind in OF_PROJECTS:
        item, field = above, Kind.INDICATOR
    if item.body.kind is Kind.PROJECT_SET:
        return url_for("projects.index", **place, set=item.uid)
    page = "projects.show" if item.body.kind in OF_PROJECTS else "writing.part"
    return url_for(page, **place, uid=item.uid, _anchor=field or None)


def place_of(plan_key: str) -> dict[str, Any]:
    """Return the `cycle` and `unit` of the addresses of a plan."""
    cycle, _, unit = plan_key.partition("/")
    return {"cycle": cycle, "unit": unit}
