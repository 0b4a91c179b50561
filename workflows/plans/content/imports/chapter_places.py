"""Finds the places and numbers that a document's new and moved chapters get in a plan.

A chapter with revision 0 is not in the plan yet.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace

from saanphaen.workflows.plans.content.imports.imported_chapter import ImportedChapter
from saanphaen.workflows.plans.content.imports.lines import ImportOutcomeState
from saanphaen.workflows.plans.content.new_plan.default_chapters import numbered_chapters
from saanphaen.workflows.plans.content.objects.kinds import Section
from saanphaen.workflows.plans.content.objects.tree import Content, Item, by_parent, walk


def move_paired_chapters(content: Content, chapters: Sequence[ImportedChapter], writable: set[str | None]) -> None:
    """Mark the paired chapters that the document has elsewhere. `writable` has the parents that the user may change.

    A document may cover only a part of the plan. A main heading therefore leaves its parent only if the document has
    that parent too.
    """
    placed = [(chapter, chapter.item) for chapter in chapters if chapter.item is not None]
    positions = {section.uid: position for position, section in enumerate(content.every(Section))}
    parents = {item.uid: item.parent for item in (*content.every(Section), *(item for _chapter, item in placed))}
    in_document = {item.uid for _chapter, item in placed}
    writable = writable | {item.uid for _chapter, item in placed if not item.revision}
    paired = {chapter.at for chapter, _item in placed if chapter.pair and chapter.pair.is_same}
    next_positions: dict[int, int] = {}  # that of the next sibling in the document that is sure to stay
    following: dict[str | None, int] = {}
    for chapter, item in reversed(placed):
        next_positions[chapter.at] = following.get(item.parent, len(positions))
        if item.revision and chapter.at not in paired:
            following[item.parent] = positions[item.uid]
    previous: dict[str | None, int] = {}
    for chapter, item in placed:
        if chapter.at in paired and chapter.state is not ImportOutcomeState.LEFT:
            parent = chapter.parent if chapter.parent or item.parent in in_document else item.parent
            is_in_order = previous.get(parent, -1) < positions[item.uid] < next_positions[chapter.at]
            may_move = {parent, item.parent} <= writable and item.uid not in _lineage(parent, parents)
            if may_move and not (parent == item.parent and is_in_order):
                parents[item.uid] = parent
                chapter.item = replace(item, parent=parent)
                chapter.state = ImportOutcomeState.CHANGED
                chapter.is_moved = True
        if item.revision and not chapter.is_moved:
            previous[item.parent] = positions[item.uid]


def _lineage(uid: str | None, parents: Mapping[str, str | None]) -> Iterator[str]:
    while uid is not None:
        yield uid
        uid = parents.get(uid)


def arrange_chapters(content: Content, chapters: Sequence[ImportedChapter]) -> list[Item[Section]]:
    """Position and number the new and moved chapters, and return all chapters as they would be after the import.

    A new chapter goes before the document's next chapter that the plan already has, or else last. Within a parent, it
    goes before any trailing empty subchapters, so that it keeps its number from the document. A new parent is added
    whenever one of its subchapters is.
    """
    moved = {chapter.item.uid for chapter in chapters if chapter.item and chapter.is_moved}
    parts = by_parent(section for section in content.every(Section) if section.uid not in moved)
    target_uids = {chapter.item.uid for chapter in chapters if chapter.item}
    following: dict[str | None, str] = {}
    for parent in filter(None, parts):
        for part in reversed(parts[parent]):
            if part.body.blocks or part.uid in target_uids or part.uid in parts:
                break
            following[parent] = part.uid
    needed: set[str | None] = set()
    for chapter in reversed(chapters):
        if chapter.item is not None and chapter.item.revision and not chapter.is_moved:
            following[chapter.item.parent] = chapter.item.uid
        elif chapter.item is not None and (chapter.state is not ImportOutcomeState.LEFT or chapter.item.uid in needed):
            chapter.state = chapter.state if chapter.is_moved else ImportOutcomeState.NEW
            chapter.before = following.get(chapter.item.parent)
            needed.add(chapter.item.parent)
    for chapter in chapters:
        if chapter.item is not None and (chapter.is_moved or chapter.state is ImportOutcomeState.NEW):
            siblings = parts[chapter.item.parent]
            siblings.insert([*(sibling.uid for sibling in siblings), None].index(chapter.before), chapter.item)
    numbers = {section.uid: number for number, section in numbered_chapters(Content(content.frame, walk(parts, None)))}
    for chapter in chapters:
        chapter.number = numbers.get(chapter.item.uid, "") if chapter.item else ""
    imported = {chapter.item.uid: chapter.item for chapter in chapters if chapter.item}
    return [imported.get(section.uid, section) for section in walk(parts, None)]
