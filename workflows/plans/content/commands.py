"""Commands that add, change, move and remove the objects of a plan, each in one unit of work.

Each command raises PlanNotFound if the plan or object does not exist, NotAuthorized unless the actor is one of the
plan's writers or from the office assigned to the part, and PlanClosed if the plan has ended. The first change after a
submission starts the next edition.
"""

from __future__ import annotations

import hashlib
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from http import HTTPStatus
from typing import TYPE_CHECKING, Generic, TypeVar, cast

from saanphaen.workflows.core.errors import N_, DomainError
from saanphaen.workflows.plans.content.errors import ContentHasParts, ContentRefused
from saanphaen.workflows.plans.content.linking.planned_projects import PROPOSAL_LINKER
from saanphaen.workflows.plans.content.objects.codec import validated_body
from saanphaen.workflows.plans.content.objects.kinds import BODIES, Body
from saanphaen.workflows.plans.content.objects.tree import Item
from saanphaen.workflows.plans.content.objects.values import Kind
from saanphaen.workflows.plans.content.storage.working_copy import WorkingCopy, edit_working_copy_or_share, new_uid
from saanphaen.workflows.plans.editions.lifecycle import last_edition

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork

B = TypeVar("B", bound=Body)


def version_digest(*values: object) -> str:
    """Return a digest of some values of an object, for an action that replaces only those."""
    return hashlib.sha256(repr(values).encode()).hexdigest()[:16]


class StaleRevision(DomainError):
    """Expected the revision that the change began from, but somebody has saved another; compare both."""

    code = "stale_revision"
    status = HTTPStatus.CONFLICT
    user_message = N_("Somebody has changed this part in the meantime. Compare both texts, and save again.")

    def __init__(self, uid: str, *, theirs: Item[Body] | None, yours: Body | None) -> None:
        super().__init__(uid=uid, revision=theirs.revision if theirs is not None else None)
        self.theirs = theirs
        """The currently stored object, or None if it was removed."""
        self.yours = yours
        """The submitted fields, or None if the user wanted to remove the object."""


@dataclass(frozen=True, slots=True)
class SavedObject(Generic[B]):
    """An object's state after a command, and the number of the edition that contains it."""

    item: Item[B]
    edition: int


def add(
    uow: UnitOfWork, plan_key: str, body: B, *, parent: str | None = None, before: str | None = None
) -> SavedObject[B]:
    """Add an object below a parent or at the top level, either before a sibling of its kind or last.

    Raises:
        ContentRefused: A field cannot hold its value.
        ContentMisplaced: This kind of object is not allowed there.
        ContentTooLarge: The plan is full.
    """
    uid = new_uid()
    with edit_working_copy_or_share(uow, plan_key) as copy:
        copy.add(Item(uid=uid, body=body, parent=parent), before=before)
        if copy.document.is_action_plan and body.kind is Kind.PROJECT:
            PROPOSAL_LINKER.get()(uow, copy, {uid})
    return cast("SavedObject[B]", _load_saved_object(uow, copy, uid))


def add_named(uow: UnitOfWork, plan_key: str, uid: str, kind: Kind | None, name: str, *, parent: str | None) -> None:
    """Add an object that has only a name. Raises the errors of `add`."""
    with edit_working_copy_or_share(uow, plan_key) as copy:
        if kind is None:
            raise ContentRefused("Expected a kind that is written here, but got another.", field="kind")
        copy.add(Item(uid=uid, body=BODIES[kind](name=name), parent=parent))


def change(uow: UnitOfWork, plan_key: str, uid: str, body: B, *, revision: int) -> SavedObject[B]:
    """Replace the fields of an object that was read at `revision`. Repeating a save has no effect.

    Raises:
        StaleRevision: The object was changed or removed since then. The error holds both versions.
        ContentRefused: A field cannot hold its value, or the object is of another kind.
    """
    with edit_working_copy_or_share(uow, plan_key) as copy:
        stored_item = copy.find(uid)
        if stored_item is None or (stored_item.revision != revision and stored_item.body != validated_body(body)):
            raise StaleRevision(uid, theirs=stored_item, yours=body)
        copy.change(uid, body)
    return cast("SavedObject[B]", _load_saved_object(uow, copy, uid))


def move(
    uow: UnitOfWork, plan_key: str, uid: str, *, parent: str | None, before: str | None = None
) -> SavedObject[Body]:
    """Move an object with its parts, placing it either before a sibling of its kind or last.

    Raises:
        ContentMisplaced: The object is not allowed there.
    """
    with edit_working_copy_or_share(uow, plan_key) as copy:
        copy.move(uid, parent, before=before)
    return _load_saved_object(uow, copy, uid)


def remove(
    uow: UnitOfWork,
    plan_key: str,
    uid: str,
    *,
    revision: int,
    with_parts: bool = False,
    part_revisions: Mapping[str, int] | None = None,
) -> None:
    """Remove an object, provided that it has not changed since the user saw it.

    `part_revisions` holds the expected revision of each descendant. Links to the object remain, and the automatic
    checks report them.

    Raises:
        StaleRevision: The object, or the part that the error names, has since been changed or added.
        ContentHasParts: The object has parts, and `with_parts` is false.
    """
    with edit_working_copy_or_share(uow, plan_key) as copy:
        stored_item = copy.find(uid)
        if stored_item is not None and stored_item.revision != revision:
            raise StaleRevision(uid, theirs=stored_item, yours=None)
        for part in copy.descendants_to_remove(uid):
            if part_revisions is not None and part_revisions.get(part.uid) != part.revision:
                raise StaleRevision(part.uid, theirs=part, yours=None)
        if copy.has_parts(uid) and not with_parts:
            raise ContentHasParts(uid=uid)
        copy.remove(uid)


def mark_all_seen(uow: UnitOfWork, plan_key: str, uids: Sequence[str]) -> None:
    """Mark objects as reviewed, and skip those that have been removed."""
    with edit_working_copy_or_share(uow, plan_key) as copy:
        for uid in filter(copy.find, uids):
            copy.mark_seen(uid)


def mark_seen(uow: UnitOfWork, plan_key: str, uid: str) -> None:
    """Mark an object copied from last year's plan as reviewed, without changing it."""
    with edit_working_copy_or_share(uow, plan_key) as copy:
        copy.mark_seen(uid)


def _load_saved_object(uow: UnitOfWork, copy: WorkingCopy, uid: str) -> SavedObject[Body]:
    item = copy.find(uid)
    edition = last_edition(uow.session, copy.document)
    assert item is not None
    assert edition is not None
    return SavedObject(item, edition.number)
