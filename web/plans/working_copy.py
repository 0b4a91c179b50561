"""Loads a plan's working copy (its editable draft) for the current user, and builds its fields' URLs.

The plan's own unit sees all of it. Another office sees only the parts that are assigned to it.
"""

from __future__ import annotations

from contextlib import suppress
from dataclasses import dataclass
from typing import Any, Final

from flask import url_for
from flask_login import current_user
from sqlalchemy import ColumnElement

from saanphaen.engine import NotAuthorized
from saanphaen.web.core.composition import Reading
from saanphaen.web.plans.plan_page.page import are_drafts_hidden_from, may_draft, require_visible_plan
from saanphaen.web.plans.plan_page.shown_version import follow_change_to_draft, open_draft, requested_version
from saanphaen.workflows.plans.content.assignments.assigned_content import assigned_content
from saanphaen.workflows.plans.content.objects.tree import Content
from saanphaen.workflows.plans.content.objects.values import Kind
from saanphaen.workflows.plans.content.ownership.assigned_parts import assigned_parts
from saanphaen.workflows.plans.content.queries import load_shown_content, load_working_copy
from saanphaen.workflows.plans.content.storage.working_copy import (
    POLICY,
    get_writable_plan,
    get_writable_plan_and_share,
)
from saanphaen.workflows.plans.editions.lifecycle import get_document, plan_behind
from saanphaen.workflows.plans.errors import PlanClosed
from saanphaen.workflows.plans.handover.shown_edition import ShownVersion
from saanphaen.workflows.plans.models import Document
from saanphaen.workflows.plans.schedule.cycles import plan_key
from saanphaen.workflows.plans.states import FINAL_STATES

PROJECT_PAGE_KINDS: Final = frozenset({Kind.PROJECT_SET, Kind.PROJECT, Kind.ACTIVITY})
"""The kinds of object that are edited on the project pages, together with their descendants."""


@dataclass(frozen=True, slots=True)
class Workspace:
    """The content that a page shows, with the user's permissions. Each command checks them again."""

    document: Document
    content: Content  # The part that the user may see.
    whole: Content  # The complete content, for calculations only. It must never be displayed.
    may_write: bool  # Whether the user may edit all of `content`.
    version: ShownVersion

    @property
    def edition(self) -> int:
        """The number of the edition that receives changes to the working copy."""
        return self.version.number + 1 if self.sealed else max(self.version.number, 1)

    @property
    def sealed(self) -> int | None:
        """The number of the edition shown, if it is sealed."""
        return self.version.sealed_number

    @property
    def key(self) -> str:
        """The key of the plan."""
        return self.document.plan_key

    @property
    def place(self) -> dict[str, Any]:
        """The `cycle` and `unit` arguments for the plan's URLs."""
        return plan_url_arguments(self.key)


def resolve_plan_access(read: Reading, cycle: str, unit: str) -> tuple[Document, bool]:
    """Return the plan that a URL names, and whether parts of it are assigned to the user's office.

    Raises:
        PlanNotFound: There is no such plan, or the person neither sees it nor has a part of it.
    """
    document = get_document(read.session, plan_key(cycle, unit))
    follow_change_to_draft(read.session, document)
    if not may_draft(current_user, document) and assigned_parts(read, document, positions=current_user.actor.groups):
        return document, True
    require_visible_plan(read, current_user, plan_behind(read.session, document))
    return document, False


def plan_to_write(read: Reading, cycle: str, unit: str) -> Document:
    """Return the plan that a URL names, if the user may edit it.

    A read transaction runs as the system, so the user is passed explicitly as the actor.

    Raises:
        PlanNotFound: There is no such plan, or the user may not see it.
        NotAuthorized: The user may not edit the plan.
        PlanClosed: The plan is in a final state.
    """
    return get_writable_plan(read, resolve_plan_access(read, cycle, unit)[0].plan_key, actor=current_user.actor)


def load_workspace(
    read: Reading,
    cycle: str,
    unit: str,
    *conditions: ColumnElement[bool],
    allow_assigned_parts: bool = False,
    about: str = "",
) -> Workspace:
    """Return the working copy of the plan that a URL names, or the submitted edition if the page shows that.

    With `allow_assigned_parts`, an office gets the parts that are assigned to it. `about` is the page's object.

    Raises:
        PlanNotFound: There is no such plan, or the person does not see it.
        NotAuthorized: The user may see the plan but not its working copy.
    """
    session = read.session
    document, has_parts = resolve_plan_access(read, cycle, unit)
    is_office = has_parts and allow_assigned_parts
    if not is_office:
        _ensure_reads_copy(read, document)
    version = requested_version(session, document)
    if not version.is_working_copy and _needs_draft(read, document, version, about, is_office=is_office):
        version = open_draft(session, document)
    if is_office:
        whole = load_shown_content(session, document, version)
        content = assigned_content(read, document, whole, current_user.actor)
    else:
        whole = content = load_shown_content(session, document, version, *conditions)
    is_editable = version.is_working_copy and document.state not in FINAL_STATES
    return Workspace(document, content, whole, is_editable and may_draft(current_user, document), version)


def _needs_draft(read: Reading, document: Document, submitted: ShownVersion, uid: str, *, is_office: bool) -> bool:
    """Return whether the user's office is still writing a part, or the page is about an object of the draft alone."""
    if is_office and document.state not in FINAL_STATES:
        parts = assigned_parts(read, document, positions=current_user.actor.groups)
        if any(part.is_open for part in parts.values()):
            return True
    is_missing = bool(uid) and uid not in load_shown_content(read.session, document, submitted).items
    return is_missing and uid in load_working_copy(read.session, document).items


def load_writable_workspace(read: Reading, cycle: str, unit: str) -> Workspace:
    """Return the whole working copy of a plan that the user may edit. Raises the errors of `plan_to_write`."""
    space = load_workspace(read, cycle, unit)
    get_writable_plan(read, space.key, actor=current_user.actor)
    return space


def ensure_writer(read: Reading, key: str) -> None:
    """Raise `NotAuthorized` unless the user writes the plan or a part of it.

    A closed plan passes, so that the command refuses it and the form keeps its entries.
    """
    with suppress(PlanClosed):
        get_writable_plan_and_share(read, key, actor=current_user.actor)


def reads_working_copy(read: Reading, document: Document) -> bool:
    """Return whether the current user may read the whole working copy of a plan."""
    try:
        _ensure_reads_copy(read, document)
    except NotAuthorized:
        return False
    return True


def _ensure_reads_copy(read: Reading, document: Document) -> None:
    POLICY.check_unit(read.session, "read_working_copy", current_user.actor, read.now, unit=document.unit)
    if are_drafts_hidden_from(current_user, document):
        raise NotAuthorized("Expected a frozen edition, but this is the working copy.", act="read_working_copy")


def content_edit_url(plan: Content, uid: str, field: str = "") -> str:
    """Return the URL at which an object's field is edited, or the workspace's URL if the object is gone."""
    url_arguments = plan_url_arguments(plan.frame.plan)
    item = plan.items.get(uid)
    if item is None or item.body.kind is Kind.ANNUAL_BASIS:
        return url_for("writing.index", **url_arguments)
    parent = plan.parent_of(item)
    if parent is not None and item.body.kind is Kind.INDICATOR and parent.body.kind in PROJECT_PAGE_KINDS:
        item = parent
        field = Kind.INDICATOR
    if item.body.kind is Kind.PROJECT_SET:
        return url_for("projects.index", **url_arguments, set=item.uid)
    endpoint = "projects.show" if item.body.kind in PROJECT_PAGE_KINDS else "writing.part"
    return url_for(endpoint, **url_arguments, uid=item.uid, _anchor=field or None)


def plan_url_arguments(plan_key: str) -> dict[str, Any]:
    """Return the `cycle` and `unit` arguments for the URLs of a plan."""
    cycle, _, unit = plan_key.partition("/")
    return {"cycle": cycle, "unit": unit}
