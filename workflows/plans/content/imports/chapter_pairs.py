"""Describes the new headings of a document, and the chapters that the document lacks, to the rule that pairs them."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping, Sequence
from typing import Final

from saanphaen.workflows.core.thai import comparison_key
from saanphaen.workflows.imports.pairing import Pair, Record, pair_records, replaced_places
from saanphaen.workflows.plans.content.imports.near_headings import heading_key
from saanphaen.workflows.plans.content.imports.paragraphs import text_of, was_imported
from saanphaen.workflows.plans.content.objects.kinds import Section
from saanphaen.workflows.plans.content.objects.tree import Content, Item, by_parent, walk
from saanphaen.workflows.plans.content.storage.working_copy import derive_uid

KEEP_NAME: Final = ",keep-name"
"""Follows a chapter's uid in an answer if the chapter keeps its name instead of taking the heading."""
_MIN_TELLING_LENGTH: Final = 20
"""A shorter paragraph, such as "None", may stand in any chapter."""


def is_named_by_import(content: Content, chapter: Item[Section]) -> bool:
    """Return whether a chapter still has the name with which an import created it."""
    return chapter.uid == derive_uid(content.frame.plan, chapter.parent, heading_key(chapter.body.name), 1)


def came_from_document(content: Content, chapter: Item[Section], *, is_book: bool) -> bool:
    """Return whether an earlier version of a document may have had a chapter. A plan book has every written one."""
    sections = (item.body for item in content.subtree(chapter.uid) if isinstance(item.body, Section))
    blocks = (block for section in sections for block in section.blocks)
    return any(is_book or was_imported(block) for block in blocks) or is_named_by_import(content, chapter)


def pair_chapters(
    content: Content,
    document: Sequence[Item[Section]],
    *,
    new: Collection[str],
    gone: Collection[str],
    answers: Mapping[str, str],
) -> dict[str, Pair]:
    """Return the pairs of a document by the uid that their heading has in `document`.

    A subchapter is not asked about while its chapter is, because that answer usually settles it too.

    Args:
        content: The plan.
        document: The document's chapters with its own headings and text, under the uids that they were matched to.
        new: The uids in `document` that may be a chapter in `gone`.
        gone: The uids of the plan's chapters that no heading matches.
        answers: The user's answers by the uids in `new`.
    """
    kept = {chapter.uid for chapter in document if chapter.revision}
    first_version = [chapter for chapter in content.every(Section) if chapter.uid in kept or chapter.uid in gone]
    pairs = pair_records(_records(first_version, gone, kept), _records(document, new, kept), answers)
    waiting: set[str | None] = set()
    for chapter in document:
        if chapter.parent in waiting:
            pairs.pop(chapter.uid, None)
        if chapter.parent in waiting or (chapter.uid in pairs and pairs[chapter.uid].is_open):
            waiting.add(chapter.uid)
    return pairs


def _records(version: Sequence[Item[Section]], uids: Collection[str], kept: Collection[str]) -> list[Record]:
    """Describe some chapters of one version. A chapter's text includes that of its subchapters."""
    children = by_parent(version)
    places: dict[str, str] = {}
    for siblings in children.values():
        places |= replaced_places([sibling.uid for sibling in siblings], kept)
    records = []
    for chapter in (chapter for chapter in version if chapter.uid in uids):
        paragraphs = _paragraphs((chapter, *walk(children, chapter.uid))) or [""]
        fields = {
            "parent": chapter.parent or "",
            "subchapters": " ".join(heading_key(child.body.name) for child in children[chapter.uid]),
            "first paragraph": paragraphs[0],
            "last paragraph": paragraphs[-1],
        }
        anchors = [places[chapter.uid]] if chapter.uid in places else []
        if paragraphs[0]:
            anchors.append(f"text:{''.join(paragraphs)}")
        if len(longest := max(paragraphs, key=len)) >= _MIN_TELLING_LENGTH:
            anchors.append(f"paragraph:{longest}")
        records.append(Record(chapter.uid, heading_key(chapter.body.name), fields, anchors))
    return records


def _paragraphs(chapters: Iterable[Item[Section]]) -> list[str]:
    return [text for chapter in chapters for block in chapter.body.blocks if (text := comparison_key(text_of(block)))]
