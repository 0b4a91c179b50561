"""Determines which links to national and regional plans the book prints as a table, and in which chapter."""

from __future__ import annotations

from typing import Final

from saanphaen.workflows.plans.content.objects.kinds import Activity, Body, Project, Section
from saanphaen.workflows.plans.content.objects.tree import Content, Item

_CHAPTER_TITLE_PREFIX: Final = "ความเชื่อมโยง"  # "Linkage", as in book.txt


def linked_items(content: Content) -> list[Item[Body]]:
    """Return the items in the table. A project's own links are in the official forms instead."""
    return [item for item in content.aligned if not isinstance(item.body, Project | Activity)]


def find_alignment_chapter(content: Content) -> str | None:
    """Return the uid of the chapter that the table fills, if the plan has both links and such a chapter."""
    chapters = (
        chapter.uid for chapter in content.every(Section) if chapter.body.name.strip().startswith(_CHAPTER_TITLE_PREFIX)
    )
    return next(chapters, None) if linked_items(content) else None
