"""Writes changes to many projects as one step that can be undone."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from typing import TYPE_CHECKING, NamedTuple

from saanphaen.workflows.plans.content.objects.kinds import Body
from saanphaen.workflows.plans.content.objects.tree import Item
from saanphaen.workflows.plans.content.storage.cache import get_working_content
from saanphaen.workflows.plans.content.storage.change_log import Log, last_entry_id
from saanphaen.workflows.plans.content.storage.working_copy import WorkingCopy, get_writable_plan_and_share

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork


class SavedStep(NamedTuple):
    """The range of change log entries that one step wrote, in the form that `history.undo` expects."""

    first: int
    last: int


class ProjectBatch:
    """Edits a plan, which is locked until the transaction ends. An office sees only the projects that it may change."""

    def __init__(self, uow: UnitOfWork, plan_key: str) -> None:
        self._uow = uow
        self._document, self.share = get_writable_plan_and_share(uow, plan_key, lock=True)
        full_content = get_working_content(uow.session, self._document)
        self.content = self.share.visible_content(full_content) if self.share else full_content

    def write(self, items: Iterable[Item[Body]], label: Mapping[str, object] | None = None) -> SavedStep | None:
        """Add, change and move objects, with a label for the undo list. Return None if nothing differs."""
        copy = WorkingCopy(self._uow, self._document, share=self.share)
        previous_entry = self._last_entry()
        for item in items:
            old = self.content.items.get(item.uid)
            if old is None:
                copy.add(item)
            elif item != old:
                copy.change(item.uid, item.body)
                if item.parent != old.parent:
                    copy.move(item.uid, item.parent)
        copy.save()
        last = self._last_entry()
        if label and last > previous_entry:
            Log(self._uow.session, self._document.id).label(last, label)
        return SavedStep(previous_entry + 1, last) if last > previous_entry else None

    def remove(self, uid: str) -> SavedStep:
        """Remove an object with its parts."""
        copy = WorkingCopy(self._uow, self._document, share=self.share)
        previous_entry = self._last_entry()
        copy.remove(uid)
        copy.save()
        return SavedStep(previous_entry + 1, self._last_entry())

    def _last_entry(self) -> int:
        return last_entry_id(self._uow.session, self._document.id)
