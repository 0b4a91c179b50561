"""Maps the headings of an imported document to a plan's chapters, and calculates the changes.

It also finds the numbers that the document's tables and figures get in the plan. A passage is a paragraph or table of
the Word file. The file may be a plan book that this application printed, whose bookmarks identify the chapters. A
chapter with revision 0 is not in the plan yet.
"""

from __future__ import annotations

import hashlib
import re
from collections import ChainMap, Counter, defaultdict, deque
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import cache, partial
from itertools import count, takewhile
from typing import Final

from saanphaen.workflows.core.richtext.blocks import TEXT_KINDS, Block, BlockKind
from saanphaen.workflows.core.richtext.numbering import Caption, number_book
from saanphaen.workflows.core.richtext.walk import has_content
from saanphaen.workflows.imports.pairing import DIFFERENT, Pair
from saanphaen.workflows.imports.readers.formats.docx.bookmarks import (
    DEEPEST_CHAPTER,
    PrintedChapter,
    digest,
    parse_chapter_mark,
)
from saanphaen.workflows.imports.readers.formats.docx.passages import EMPTY_PASSAGE, LOSSES, Passage, Text, TextFragment
from saanphaen.workflows.imports.readers.kinds.word_documents.blocks import chapter_blocks
from saanphaen.workflows.imports.readers.kinds.word_documents.heading_clues import heading_without_number
from saanphaen.workflows.imports.readers.kinds.word_documents.mentions import Label, mentions_in
from saanphaen.workflows.plans.content.errors import ContentRefused
from saanphaen.workflows.plans.content.imports.chapter_pairs import (
    KEEP_NAME,
    came_from_document,
    is_named_by_import,
    pair_chapters,
)
from saanphaen.workflows.plans.content.imports.chapter_places import arrange_chapters, move_paired_chapters
from saanphaen.workflows.plans.content.imports.edited_book import (
    blocks_of_book,
    make_chapter_bookmark,
    merge_book_edits,
)
from saanphaen.workflows.plans.content.imports.imported_chapter import ImportedChapter
from saanphaen.workflows.plans.content.imports.lines import ImportOutcomeState
from saanphaen.workflows.plans.content.imports.near_headings import NearHeadings, heading_key
from saanphaen.workflows.plans.content.imports.paragraphs import (
    Keep,
    RewrittenText,
    blocks_from_passages,
    merge_paragraphs,
    text_of,
    with_decisions,
)
from saanphaen.workflows.plans.content.new_plan.default_chapters import chapters_for, numbered_chapters
from saanphaen.workflows.plans.content.objects.codec import clean_content_text, validated_body
from saanphaen.workflows.plans.content.objects.kinds import Section
from saanphaen.workflows.plans.content.objects.tree import Content, Item
from saanphaen.workflows.plans.content.ownership.office_shares import OfficeShare
from saanphaen.workflows.plans.content.storage.working_copy import derive_uid

NEW_CHAPTER: Final = "new"
_MAX_NEW_CHAPTER_DEPTH: Final = 2
"""Headings further down stay in the text, unless the plan has them as chapters."""
_MIN_PREFIX_LENGTH: Final = 8
_NUMBERING_PREFIX: Final = re.compile(r"\(?(?:\d+(?:\.\d+)*|[ก-ฮ])[.)]|(?:บท|ส่วน|ตอน)ที่(?:หนึ่ง|สอง|สาม|สี่|ห้า)")
"""Numbering styles that do not by themselves mark a heading, and so remain in its title."""

AsPrinted = Callable[[Item[Section], PrintedChapter], Sequence[Block] | None]
"""Finds the text that a chapter had when a book was printed."""


@dataclass(frozen=True, slots=True, kw_only=True)
class TextImportChoices:
    """The user's choices for importing a document. Its chapters are identified by `ImportedChapter.at`."""

    into: str | None = None  # the chapter that receives the whole document
    # the chapters to skip
    without: Collection[int] = ()
    # the chapters in which the document replaces manual edits
    overriding: Collection[int] = ()
    targets: Mapping[int, str] = field(default_factory=dict)  # a chapter's uid, or NEW_CHAPTER
    # the chapter that a changed heading is paired with: its uid, which `KEEP_NAME` may follow, or `DIFFERENT`
    same: Mapping[int, str] = field(default_factory=dict)
    # the decisions about paragraphs, by the keys of `ImportedChapter.conflicts`
    keep: Mapping[str, Keep] = field(default_factory=dict)


@dataclass(frozen=True, slots=True)
class GoneChapter:
    """A chapter that an earlier version of the document had, and that no heading matches by its name."""

    number: str
    section: Section
    subchapters: Sequence[str]
    has_own_name: bool  # the plan or a person named it, so the user chooses whether a heading renames it


@dataclass(frozen=True, slots=True)
class TextProposal:
    """The changes that importing a document would make, in document order."""

    text: Text
    chapters: Sequence[ImportedChapter]
    opening: Sequence[Passage]  # passages before the first heading, which belong to no chapter
    # the chapters that could receive the whole document, with their numbers
    destinations: Sequence[tuple[str, Item[Section]]]
    # the uid of the chosen destination
    into: str | None
    choices: TextImportChoices
    gone: Mapping[str, GoneChapter]  # by uid
    inner_headings: Mapping[int, str]  # new headings that are too deep for a chapter unless they are paired

    @property
    def open_pairs(self) -> list[ImportedChapter]:
        """The headings that may be a chapter of the plan. Nothing is imported until the user has decided."""
        return [chapter for chapter in self.changes if chapter.pair and chapter.pair.is_open]

    @property
    def open_conflicts(self) -> list[str]:
        """The keys of the conflicting paragraphs. Nothing is imported until the user has decided."""
        return [key for chapter in self.chapters for key in chapter.conflicts if key not in self.choices.keep]

    @property
    def changes(self) -> list[ImportedChapter]:
        """The chapters that are added or changed."""
        return [
            chapter
            for chapter in self.chapters
            if chapter.state in {ImportOutcomeState.NEW, ImportOutcomeState.CHANGED}
        ]

    @property
    def needs_destination(self) -> bool:
        """Whether no text matched a chapter, although the user could choose one for the whole document."""
        return bool(self.destinations and (self.chapters or self.opening)) and all(
            chapter.item is None for chapter in self.chapters
        )

    @property
    def is_whole(self) -> bool:
        """Whether all of the document's content is imported."""
        has_skipped_chapter = any(chapter.state is ImportOutcomeState.LEFT for chapter in self.chapters)
        return not (self.opening or has_skipped_chapter or any(note.code in LOSSES for note in self.text.notes))

    @property
    def stamp(self) -> str:
        """A digest that changes when somebody edits one of the target chapters."""
        revisions = [(chapter.item.uid, chapter.item.revision) if chapter.item else None for chapter in self.chapters]
        return hashlib.sha256(repr(revisions).encode()).hexdigest()[:16]


def propose_text(
    content: Content, text: Text, choices: TextImportChoices, *, share: OfficeShare | None, as_printed: AsPrinted
) -> TextProposal:
    """Return the changes that importing a document would make."""
    writable_sections = {
        section.uid: section for section in content.every(Section) if share is None or share.has(content, section.uid)
    }
    destinations = (
        []
        if text.is_book
        else [(number, section) for number, section in numbered_chapters(content) if section.uid in writable_sections]
    )
    into = writable_sections.get(choices.into or "") if destinations else None
    if into:
        below = (item.uid for item in content.subtree(into.uid))
        writable_sections = {uid: writable_sections[uid] for uid in below if uid in writable_sections}
    targets = choices.targets if destinations and not into else {}

    def match(promoted: Collection[int]) -> tuple[_ChapterMatcher, list[ImportedChapter], dict[str, GoneChapter]]:
        matcher = _ChapterMatcher(content, text, writable_sections, is_office=share is not None, promoted=promoted)
        headings = (at for at, passage in enumerate(text.passages, 1) if matcher.may_start_chapter(passage))
        answers = {at: choices.same[at].removesuffix(KEEP_NAME) for at in headings if at in choices.same}
        paired = {at: uid for at, uid in answers.items() if uid in writable_sections}
        matcher.reserve({**targets, **paired})
        chapters = list(_split_into_chapters(text, matcher, into))
        placed = [(chapter, chapter.item) for chapter in chapters if chapter.item is not None]
        claimed = {item.uid for chapter, item in placed if paired.get(chapter.at) != item.uid}
        gone = _gone_chapters(content, writable_sections.keys() - claimed, paired.values(), is_book=text.is_book)
        _pair_headings(content, placed, gone, replace(choices, targets={**targets, **paired}))
        return matcher, chapters, gone

    matcher, chapters, gone = match(())
    # A heading that is too deep to become a chapter may be a renamed one. It stays a chapter only if it has a pair.
    inner_headings = _new_inner_headings(content, text, matcher.inner_headings) if gone else {}
    promoted = set(inner_headings)
    while promoted:
        tried = match(promoted)
        with_pair = {chapter.at for chapter in tried[1] if chapter.pair}
        if promoted <= with_pair:
            matcher, chapters, gone = tried
            break
        promoted &= with_pair
    placed = [(chapter, chapter.item) for chapter in chapters if chapter.item is not None]
    for chapter, item in placed:
        _fill_chapter(chapter, item, choices, as_printed)
    if not text.is_book:
        move_paired_chapters(content, chapters, {*writable_sections, *([] if share or into else [None])})
    sections = arrange_chapters(content, chapters)
    if not text.is_book and (mentioning := [(chapter, item) for chapter, item in placed if chapter.mentions()]):
        captions = caption_numbers(sections, {item.uid: chapter.passages for chapter, item in mentioning})
        for chapter, item in mentioning:  # the numbers are known only now that every chapter has its place
            chapter.captions = captions[item.uid]
            _fill_chapter(chapter, item, choices, as_printed)
    opening = [] if into else list(takewhile(lambda passage: not matcher.may_start_chapter(passage), text.passages))
    if not into and any(map(has_content, text.leading)):
        opening.insert(0, replace(EMPTY_PASSAGE, attached=text.leading))
    return TextProposal(
        text, chapters, opening, destinations, into.uid if into else None, choices, gone, inner_headings
    )


def _new_inner_headings(content: Content, text: Text, parents: Mapping[int, str | None]) -> dict[int, str]:
    """Return the headings that would stay in the text of a chapter that does not have them yet, by their positions."""
    known = {
        (section.uid, heading_key(text_of(block)))
        for section in content.every(Section)
        for block in section.body.blocks
        if block.kind in TEXT_KINDS
    }
    headings = {at: text.passages[at - 1].text for at in parents}
    return {at: heading for at, heading in headings.items() if (parents[at], heading_key(heading)) not in known}


def _gone_chapters(
    content: Content, unmatched: Collection[str], paired: Iterable[str], *, is_book: bool
) -> dict[str, GoneChapter]:
    """Return the unmatched chapters that came from a document, or that the user has paired with a heading."""
    paired_uids = set(paired)
    return {
        chapter.uid: GoneChapter(
            number,
            chapter.body,
            [part.body.name for part in content.parts(chapter.uid, Section)],
            has_own_name=not is_named_by_import(content, chapter),
        )
        for number, chapter in numbered_chapters(content)
        if chapter.uid in unmatched
        and (chapter.uid in paired_uids or came_from_document(content, chapter, is_book=is_book))
    }


def _pair_headings(
    content: Content,
    placed: Sequence[tuple[ImportedChapter, Item[Section]]],
    gone: Collection[str],
    choices: TextImportChoices,
) -> None:
    """Set the pairs of a document's chapters. A heading for which the user chose a target needs no question."""
    free = set(gone)
    new = set()
    for chapter, item in placed:
        fills_empty_chapter = not item.body.blocks and any(passage.text for passage in chapter.passages)
        chapter.is_pairable = bool(chapter.at) and (item.uid in free or not item.revision or fills_empty_chapter)
        if item.uid in free:
            chapter.pair = Pair(str(chapter.at), item.uid, item.uid)
            free.remove(item.uid)
        elif chapter.is_pairable and choices.targets.get(chapter.at) not in {NEW_CHAPTER, item.uid}:
            new.add(item.uid)
    if not (new and free):
        return
    document = [
        replace(item, body=Section(name=chapter.heading, blocks=tuple(blocks_from_passages(chapter.passages))))
        for chapter, item in placed
    ]
    rejected = {item.uid: DIFFERENT for chapter, item in placed if choices.same.get(chapter.at) == DIFFERENT}
    pairs = pair_chapters(content, document, new=new, gone=free, answers=rejected)
    for chapter, item in placed:
        chapter.pair = pairs.get(item.uid, chapter.pair)


class _ChapterMatcher:
    """Matches each heading to a different chapter. Importing the same document again gives the same matches."""

    def __init__(
        self,
        content: Content,
        text: Text,
        writable_sections: dict[str, Item[Section]],
        *,
        is_office: bool,
        promoted: Collection[int],
    ) -> None:
        """`promoted` has the positions of the headings that may become new chapters at any depth."""
        self.inner_headings: dict[int, str | None] = {}  # the chapter around each heading that is too deep for one
        self._promoted = promoted
        self._existing = content.items
        self._writable = writable_sections
        self._is_office = is_office
        self._is_book = text.is_book
        self._depths = {section.uid: number.count(".") + 1 for number, section in numbered_chapters(content)}
        bookmarked = {bookmark.uid for passage in text.passages if (bookmark := parse_chapter_mark(passage.mark))}
        self._sections_by_bookmark = {
            digest(uid): section for uid, section in writable_sections.items() if digest(uid) in bookmarked
        }
        self._sections_by_title: defaultdict[str, list[Item[Section]]] = defaultdict(list)
        for section in self._writable.values():
            self._sections_by_title[heading_key(section.body.name)].append(section)
        self._standard_titles = set(map(heading_key, chapters_for(content.frame).values()))
        self._heading_counts = Counter(
            heading_key(passage.text) for passage in text.passages if self.may_start_chapter(passage)
        )
        self._occurrences: Counter[tuple[str | None, str]] = Counter()
        self._claimed = {section.uid for section in self._sections_by_bookmark.values()}
        self._derive_uid = cache(partial(derive_uid, content.frame.plan))
        self._near = NearHeadings(content.frame, self._heading_counts)
        self._targets: dict[int, str] = {}

    def reserve(self, targets: Mapping[int, str]) -> None:
        """Reserve the chapters that the user chose for headings. If several have the same one, the first wins."""
        for position, target in sorted(targets.items()):
            if target == NEW_CHAPTER or (target in self._writable and target not in self._claimed):
                self._targets[position] = target
                self._claimed.add(target)

    def may_start_chapter(self, passage: Passage) -> bool:
        """Return whether a passage may begin a chapter."""
        return bool(passage.mark or passage.level) and not (
            self._is_book and not passage.mark and passage.level > DEEPEST_CHAPTER
        )

    def claim_chapter(self, position: int, heading: Passage, parent: str | None) -> Item[Section] | None:
        """Return the chapter for a heading, or None if it does not become one. A new chapter has revision 0."""
        if (bookmark := parse_chapter_mark(heading.mark)) and bookmark.uid in self._sections_by_bookmark:
            return self._sections_by_bookmark.pop(bookmark.uid)
        key = heading_key(heading.text)
        self._occurrences[parent, key] += 1
        if chosen := self._writable.get(self._targets.get(position, "")):
            return chosen
        uids = (self._derive_uid(parent, key, occurrence) for occurrence in count(self._occurrences[parent, key]))
        uid = next(
            new_uid
            for new_uid in uids
            if new_uid not in self._claimed and (new_uid in self._writable or new_uid not in self._existing)
        )
        candidates = (section for section in self._candidates(key, parent) if section.uid not in self._claimed)
        match = self._writable.get(uid) or (
            None if self._targets.get(position) == NEW_CHAPTER else next(candidates, None)
        )
        self._claimed.add(match.uid if match else uid)
        if match is not None:
            return match
        depth = self._depths.get(parent or "", 0) + 1
        if self._is_office and parent is None:
            return None
        if depth > (DEEPEST_CHAPTER if self._is_book else _MAX_NEW_CHAPTER_DEPTH) and position not in self._promoted:
            self.inner_headings[position] = parent
            return None
        self._depths[uid] = depth
        return Item(uid=uid, parent=parent, body=Section(name=clean_content_text(heading_without_number(heading.text))))

    def _candidates(self, key: str, parent: str | None) -> Iterator[Item[Section]]:
        """Yield the chapters that a heading may refer to, the best first.

        These are chapters with the same name and parent, then the only chapter with that name, then standard chapters
        with a similar name.
        """
        if siblings := [section for section in self._sections_by_title[key] if section.parent == parent]:
            occurrence = self._occurrences[parent, key]
            later_uids = {
                self._derive_uid(parent, key, later) for later in range(occurrence + 1, self._heading_counts[key] + 1)
            }
            yield from (section for section in siblings if section.uid not in later_uids)
        if self._heading_counts[key] > 1:
            return
        if len(self._sections_by_title[key]) == 1 and (parent is None or key in self._standard_titles):
            yield from self._sections_by_title[key]
        if numbering := _NUMBERING_PREFIX.match(key):
            title = key[numbering.end() :]
            if title in self._standard_titles - self._heading_counts.keys():
                yield from self._sections_by_title[title]
        for name in sorted(
            self._standard_titles - self._heading_counts.keys() if len(key) >= _MIN_PREFIX_LENGTH else ()
        ):
            if name.startswith(key) or (key.startswith(name) and not any(map(str.isdecimal, key[len(name) :]))):
                yield from (
                    section
                    for section in self._sections_by_title[name]
                    if section.parent == parent or (section.parent and not parent)
                )
        for name in () if self._is_book else self._near.titles(key):
            yield from (chapter for chapter in self._sections_by_title[name] if parent in {None, chapter.parent})


def _split_into_chapters(text: Text, matcher: _ChapterMatcher, into: Item[Section] | None) -> Iterator[ImportedChapter]:
    open_headings: list[tuple[int, ImportedChapter]] = []  # the level of each open heading, and where its text goes
    if into is not None:
        leading = replace(EMPTY_PASSAGE, attached=text.leading)
        open_headings.append((0, ImportedChapter(at=0, heading=into.body.name, item=into, passages=[leading])))
        yield open_headings[0][1]
    last_break: list[Block] = []  # a landscape section may span several chapters
    for position, passage in enumerate(text.passages, 1):
        before = text.passages[position - 2].attached if position > 1 else text.leading
        last_break = [block for block in (*last_break, *before) if block.kind is BlockKind.SECTION_BREAK][-1:]
        if matcher.may_start_chapter(passage):
            open_headings = [heading for heading in open_headings if heading[0] < passage.level]
            outer = open_headings[-1][1] if open_headings else None
            if into and outer and outer.at == 0 and heading_key(passage.text) == heading_key(into.body.name):
                open_headings.append((passage.level, outer))
                outer.passages += _after_title(passage, last_break)
                continue
            parent = outer.item.uid if outer and outer.item else None
            item = matcher.claim_chapter(position, passage, parent)
            if item is not None or outer is None or outer.item is None:
                chapter = ImportedChapter(
                    at=position, heading=passage.text, mark=passage.mark, item=item, parent=parent
                )
                open_headings.append((passage.level, chapter))
                open_headings[-1][1].passages += _after_title(passage, last_break)
                yield open_headings[-1][1]
                continue
            open_headings.append((passage.level, outer))
        if open_headings:
            open_headings[-1][1].passages.append(passage)


def _after_title(heading: Passage, last_break: Sequence[Block]) -> list[Passage]:
    """Return the passages that open a chapter.

    A chapter's name is plain text, so the footnotes and links of its heading become its first paragraph.
    """
    extras = dict.fromkeys(filter(None, (piece.footnote or piece.link for piece in heading.pieces)))
    pieces = [TextFragment("\n".join(extras))] if extras else []
    return [
        replace(EMPTY_PASSAGE, attached=last_break),
        replace(EMPTY_PASSAGE, pieces=pieces, attached=heading.attached),
    ]


def _fill_chapter(
    chapter: ImportedChapter, item: Item[Section], choices: TextImportChoices, as_printed: AsPrinted
) -> None:
    """Set an imported chapter's resulting name, text and state, unless the user excluded it."""
    if chapter.at in choices.without:
        return
    bookmark = parse_chapter_mark(chapter.mark)
    name = item.body.name
    is_renamed_in_book = (
        bookmark
        and bookmark.uid == digest(item.uid)
        and bookmark.title != make_chapter_bookmark(item, chapter.heading).title
    )
    if is_renamed_in_book or (chapter.pair and choices.same.get(chapter.at) == item.uid):
        name = clean_content_text(heading_without_number(chapter.heading))
    printed_blocks = as_printed(item, bookmark) if bookmark and item.revision else None
    text = _merge_imported_text(chapter, item.body.blocks, printed_blocks, overrides=chapter.at in choices.overriding)
    text = with_decisions(item.body.blocks, text, choices.keep, position=chapter.at)
    try:
        body = validated_body(replace(item.body, name=name, blocks=text.blocks))
    except ContentRefused:
        chapter.is_too_long = True
        return
    chapter.item = replace(item, body=body)
    chapter.text = text
    chapter.old_name = None if name == item.body.name else item.body.name
    if not item.revision:
        chapter.state = ImportOutcomeState.NEW
    elif body == item.body:
        chapter.state = ImportOutcomeState.UNCHANGED
    else:
        chapter.state = ImportOutcomeState.CHANGED


def _merge_imported_text(
    chapter: ImportedChapter, present: tuple[Block, ...], printed_blocks: Sequence[Block] | None, *, overrides: bool
) -> RewrittenText:
    """Return a chapter's text after the import. A heading without text empties it only in a plan book."""
    if printed_blocks is not None:
        return merge_book_edits(printed_blocks, present, chapter.passages, overrides=overrides)
    new = (
        blocks_of_book(chapter.passages, present)
        if chapter.mark
        else blocks_from_passages(chapter.passages, chapter.captions)
    )
    return merge_paragraphs(present, new, overrides=overrides) if new else RewrittenText(present)


def caption_numbers(
    sections: Iterable[Item[Section]], imported: Mapping[str, Sequence[Passage]]
) -> dict[str, Mapping[Label, Caption]]:
    """Map each imported chapter's labels to captions. A label used twice applies only in its own chapter."""
    numbers = number_book(
        (section.uid, [replace(block, caption=block.id) if block.live else block for block in section.body.blocks])
        for section in sections  # a live block has a number even before it has a caption
    )
    by_text: defaultdict[tuple[str, str], deque[Caption]] = defaultdict(deque)
    for caption in numbers.captions.values():
        by_text[caption.section, caption.text].append(caption)

    def labelled(uid: str) -> Iterator[tuple[Label, Caption | None]]:
        for block in chapter_blocks(imported[uid]):
            same_text = by_text[uid, block.caption]
            match = same_text.popleft() if same_text else None
            yield from ((mention.label, match) for mention in mentions_in(block.id))

    labels_by_chapter = {uid: list(labelled(uid)) for uid in imported}
    shared = _unique(pair for pairs in labels_by_chapter.values() for pair in pairs)
    return {uid: ChainMap(_unique(pairs), shared) for uid, pairs in labels_by_chapter.items()}


def _unique(pairs: Iterable[tuple[Label, Caption | None]]) -> dict[Label, Caption]:
    captions: dict[Label, Caption | None] = {}
    for label, caption in pairs:
        captions[label] = None if label in captions else caption
    return {label: caption for label, caption in captions.items() if caption}
