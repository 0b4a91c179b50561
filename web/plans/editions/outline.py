"""Divides a plan's text into pages to read: one for each chapter, and one for each list of its strategy."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Final

from flask_babel import LazyString
from flask_babel import lazy_gettext as _l

from saanphaen.web.core.pagination import PAGE_SIZE, offset_page
from saanphaen.web.plans.editions.object_descriptions import ObjectDescription, describe_object, name_of
from saanphaen.workflows.plans.content.baselines.listing import all_indicators
from saanphaen.workflows.plans.content.new_plan.default_chapters import numbered_chapters
from saanphaen.workflows.plans.content.objects.kinds import BODIES, Body, Section
from saanphaen.workflows.plans.content.objects.tree import Content, Item
from saanphaen.workflows.plans.content.objects.values import Kind

_STRATEGY_TITLES: Final[Mapping[Kind, LazyString]] = {
    Kind.NEED: _l("Problems and needs"),
    Kind.TARGET: _l("Development targets"),
    Kind.ISSUE: _l("Issues and guidelines"),
    Kind.INDICATOR: _l("Indicators"),
    Kind.PROGRAMME: _l("Programmes of work"),
}


@dataclass(frozen=True, slots=True, eq=False)
class OutlineEntry:
    """A page of the text. Its `key` is a chapter's UID or the kind of a list, and only a list has a `count`."""

    key: str
    title: str
    objects: Sequence[Item[Body]]
    is_written: bool
    chapter: Item[Section] | None = None
    count: int = 0


class Outline:
    """The entries of a plan's text, opened at `key`. An unknown key opens the first entry that has any text."""

    def __init__(self, content: Content, key: str) -> None:
        self.content = content
        self.chapters = [
            OutlineEntry(chapter.uid, f"{number} {name_of(chapter)}", [chapter], chapter.body.is_written, chapter)
            for number, chapter in numbered_chapters(content)
        ]
        self.strategy = [_strategy_entry(content, kind) for kind in _STRATEGY_TITLES]
        self._entries = [*self.chapters, *self.strategy]
        self.current = min(self._entries, key=lambda entry: (entry.key != key, not entry.is_written))
        self.is_blank = self.current.key != key and not self.current.objects
        self.pagination = offset_page("page", len(self.current.objects))
        position = self._entries.index(self.current)
        self.previous = next(filter(self._is_stop, reversed(self._entries[:position])), None)
        self.following = next(filter(self._is_stop, self._entries[position + 1 :]), None)

    def subchapters(self, parent: OutlineEntry) -> list[OutlineEntry]:
        """Return the entries directly below a chapter."""
        return [entry for entry in self.chapters if entry.chapter and entry.chapter.parent == parent.key]

    def descriptions(self) -> list[ObjectDescription]:
        """Describe the objects on the requested page of the open list."""
        return [describe_object(self.content, part) for part in self.pagination.slice(self.current.objects)]

    def locate(self, uid: str) -> dict[str, str | int | None] | None:
        """Return the URL arguments that show an object, or None if the text does not contain it."""
        for entry in self._entries:
            for position, part in enumerate(entry.objects):
                if part.uid == uid:
                    page = position // PAGE_SIZE + 1
                    return {"read": entry.key, "page": page if page > 1 else None, "_anchor": f"object-{uid}"}
        return None

    def _is_stop(self, entry: OutlineEntry) -> bool:
        """Return whether paging stops here. It skips empty lists and chapters that only group others."""
        return entry.is_written or (entry.chapter is not None and not self.subchapters(entry))


def _strategy_entry(content: Content, kind: Kind) -> OutlineEntry:
    roots: Sequence[Item[Body]] = (
        all_indicators(content) if kind is Kind.INDICATOR else content.parts(None, BODIES[kind])
    )
    objects = [part for root in roots for part in content.subtree(root.uid)]
    return OutlineEntry(kind, str(_STRATEGY_TITLES[kind]), objects, bool(objects), count=len(roots))
