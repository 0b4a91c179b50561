"""Works out what a document does to a plan's chapters: which heading becomes which chapter, and what is left out.

It also finds the numbers that the document's tables and figures get in the plan.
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

from workflows.core.richtext.blocks import Block, BlockKind
from workflows.core.richtext.numbering import Caption, number_book
from workflows.core.richtext.walk import has_content
from workflows.imports.readers.formats.docx.bookmarks import DEEPEST_CHAPTER, Printed, digest, printed_as
from workflows.imports.readers.formats.docx.passages import LOSSES, NOTHING, Passage, Piece, Text
from workflows.plans.content.document_reader.blocks import chapter_blocks
from workflows.plans.content.document_reader.headings import title_of
from workflows.plans.content.document_reader.mentions import Label, mentions_in
from workflows.plans.content.errors import ContentRefused
from workflows.plans.content.imports.edited_book import blocks_of_book, printed, revised
from workflows.plans.content.imports.lines import State
from workflows.plans.content.imports.near_headings import NearHeadings, heading_key
from workflows.plans.content.imports.paragraphs import Rewritten, blocks_of, rewritten
from workflows.plans.content.new_plan.default_chapters import chapters_for, numbered
from workflows.plans.content.objects.codec import checked, clean
from workflows.plans.content.objects.kinds import Section
from workflows.plans.content.objects.tree import Content, Item, by_parent, walk
from workflows.plans.content.ownership.office_shares import Share
from workflows.plans.content.storage.working_copy import uid_of

NEW_CHAPTER: Final = "new"
_DEEPEST_NEW: Final = 2
"""Headings further down stay in the text, unless the plan has them as chapters."""
_SHORTEST_BEGINNING: Final = 8
_COUNTED: Final = re.compile(r"\(?(?:\d+(?:\.\d+)*|[ก-ฮ])[.)]|(?:บท|ส่วน|ตอน)ที่(?:หนึ่ง|สอง|สาม|สี่|ห้า)")
"""Ways to count that make no heading by themselves, and so stay in its title."""

AsPrinted = Callable[[Item[Section], Printed], Sequence[Block] | None]
"""Finds the text that a chapter had when a book was printed."""


@dataclass(frozen=True, slots=True, kw_only=True)
class Choices:
    """What the sender of a document has said; its chapters are named by `at`."""

    into: str | None = None  # the chapter that all of it belongs to
    without: Collection[int] = ()
    overriding: Collection[int] = ()
    targets: Mapping[int, str] = field(default_factory=dict)  # a chapter's uid, or NEW_CHAPTER


@dataclass(slots=True, kw_only=True)
class Chapter:
    """A heading of a document with the text below it, and the chapter that it becomes."""

    at: int  # the place of the heading among the passages, from 1; 0 of the chapter that was chosen for all
    heading: str
    mark: str = ""
    item: Item[Section] | None  # as it would be; None: it is none of the office's
    passages: list[Passage] = field(default_factory=list)
    state: State = State.LEFT
    number: str = ""  # in the plan
    before: str | None = None  # of a new one, the chapter before which it stands
    text: Rewritten = field(default_factory=lambda: Rewritten(()))
    old_name: str | None = None  # of one that was renamed in the plan book
    is_too_long: bool = False
    captions: Mapping[Label, Caption] = field(default_factory=dict)  # by their labels in the document

    @property
    def is_exact(self) -> bool:
        """Whether it goes into an existing chapter of the same name."""
        return bool(self.item and self.item.revision and heading_key(self.heading) == heading_key(self.item.body.name))

    def mentions(self) -> dict[str, Label]:
        """Return the labels of tables and figures in its text and captions, by the words that were typed."""
        texts = (text for one in self.passages for text in (one.text, *one.lines))
        return {text[one.start : one.end]: one.label for text in texts for one in mentions_in(text)}


@dataclass(frozen=True, slots=True)
class TextProposal:
    """What a document would do, in its order."""

    text: Text
    chapters: Sequence[Chapter]
    opening: Sequence[Passage]  # before the first heading, so of no chapter
    homes: Sequence[tuple[str, Item[Section]]]  # the chapters that may be chosen for all of it, with their numbers
    into: str | None

    @property
    def changes(self) -> list[Chapter]:
        """The chapters that are new or get another text."""
        return [one for one in self.chapters if one.state in {State.NEW, State.CHANGED}]

    @property
    def needs_home(self) -> bool:
        """Whether none of its text has found a chapter, though one could be chosen for all of it."""
        return bool(self.homes and (self.chapters or self.opening)) and all(one.item is None for one in self.chapters)

    @property
    def is_whole(self) -> bool:
        """Whether all that the document says goes into the plan."""
        is_left = any(one.state is State.LEFT for one in self.chapters)
        return not (self.opening or is_left or any(one.code in LOSSES for one in self.text.notes))

    @property
    def stamp(self) -> str:
        """Another as soon as somebody changes a chapter that it means."""
        meant = [(one.item.uid, one.item.revision) if one.item else None for one in self.chapters]
        return hashlib.sha256(repr(meant).encode()).hexdigest()[:16]


def propose_text(
    content: Content, text: Text, choices: Choices, *, share: Share | None, as_printed: AsPrinted
) -> TextProposal:
    """Return what a document does."""
    own = _within(content, share.parts if share else None)
    homes = [] if text.is_book else [(number, one) for number, one in numbered(content) if one.uid in own]
    into = own.get(choices.into or "") if homes else None
    places = _Places(content, text, _within(content, [into.uid]) if into else own, is_office=share is not None)
    places.reserve(choices.targets if homes and not into else {})
    chapters = list(_chapters(text, places, into))
    placed = [(one, one.item) for one in chapters if one.item is not None]
    for one, item in placed:
        _write(one, item, choices, as_printed)
    sections = _arrange(content, chapters)
    if not text.is_book and (mentioning := [(one, item) for one, item in placed if one.mentions()]):
        captions = caption_numbers(sections, {item.uid: one.passages for one, item in mentioning})
        for one, item in mentioning:  # the numbers are known only now that every chapter has its place
            one.captions = captions[item.uid]
            _write(one, item, choices, as_printed)
    opening = [] if into else list(takewhile(lambda one: not places.heads(one), text.passages))
    if not into and any(map(has_content, text.leading)):
        opening.insert(0, replace(NOTHING, attached=text.leading))
    return TextProposal(text, chapters, opening, homes, into.uid if into else None)


def _within(content: Content, uids: Collection[str] | None) -> dict[str, Item[Section]]:
    """Return the chapters that are some objects or stand below them; without any, all."""
    given = {one.uid for uid in uids or () if uid in content.items for one in content.within(uid)}
    return {one.uid: one for one in content.every(Section) if uids is None or one.uid in given}


class _Places:
    """Finds for each heading a chapter that no other heading has got; the same document finds the same ones again."""

    def __init__(self, content: Content, text: Text, own: dict[str, Item[Section]], *, is_office: bool) -> None:
        self._had, self._own, self._is_office, self._is_book = content.items, own, is_office, text.is_book
        self._depths = {one.uid: number.count(".") + 1 for number, one in numbered(content)}
        noted = {found.uid for one in text.passages if (found := printed_as(one.mark))}
        self._printed = {digest(uid): one for uid, one in own.items() if digest(uid) in noted}
        self._named: defaultdict[str, list[Item[Section]]] = defaultdict(list)
        for one in self._own.values():
            self._named[heading_key(one.body.name)].append(one)
        self._standard = set(map(heading_key, chapters_for(content.frame).values()))
        self._headings = Counter(heading_key(one.text) for one in text.passages if self.heads(one))
        self._times: Counter[tuple[str | None, str]] = Counter()
        self._taken = {one.uid for one in self._printed.values()}
        self._uid = cache(partial(uid_of, content.frame.plan))
        self._near = NearHeadings(content.frame, self._headings)
        self._targets: dict[int, str] = {}

    def reserve(self, targets: Mapping[int, str]) -> None:
        """Keep the chapters that the user chose for their headings. The first heading wins a chapter."""
        for at, target in sorted(targets.items()):
            if target == NEW_CHAPTER or (target in self._own and target not in self._taken):
                self._targets[at] = target
                self._taken.add(target)

    def heads(self, one: Passage) -> bool:
        """Tell whether a passage may begin a chapter."""
        return bool(one.mark or one.level) and not (self._is_book and not one.mark and one.level > DEEPEST_CHAPTER)

    def of(self, at: int, heading: Passage, parent: str | None) -> Item[Section] | None:
        """Return the chapter of a heading, if it becomes one; a new one has no revision."""
        if (noted := printed_as(heading.mark)) and noted.uid in self._printed:
            return self._printed.pop(noted.uid)
        key = heading_key(heading.text)
        self._times[parent, key] += 1
        if chosen := self._own.get(self._targets.get(at, "")):
            return chosen
        uids = (self._uid(parent, key, time) for time in count(self._times[parent, key]))
        uid = next(one for one in uids if one not in self._taken and (one in self._own or one not in self._had))
        meant = (one for one in self._meant(key, parent) if one.uid not in self._taken)
        found = self._own.get(uid) or (None if self._targets.get(at) == NEW_CHAPTER else next(meant, None))
        self._taken.add(found.uid if found else uid)
        if found is not None:
            return found
        depth = self._depths.get(parent or "", 0) + 1
        if depth > (DEEPEST_CHAPTER if self._is_book else _DEEPEST_NEW) or (self._is_office and parent is None):
            return None
        self._depths[uid] = depth
        return Item(uid=uid, parent=parent, body=Section(name=clean(title_of(heading.text))))

    def _meant(self, key: str, parent: str | None) -> Iterator[Item[Section]]:
        """Of its name in its place; else the only one of its name; else a standard one that is named more or less."""
        if beside := [one for one in self._named[key] if one.parent == parent]:
            time = self._times[parent, key]
            of_later = {self._uid(parent, key, later) for later in range(time + 1, self._headings[key] + 1)}
            yield from (one for one in beside if one.uid not in of_later)
        if self._headings[key] > 1:
            return
        if len(self._named[key]) == 1 and (parent is None or key in self._standard):
            yield from self._named[key]
        if (counted := _COUNTED.match(key)) and key[counted.end() :] in self._standard - self._headings.keys():
            yield from self._named[key[counted.end() :]]
        for name in sorted(self._standard - self._headings.keys() if len(key) >= _SHORTEST_BEGINNING else ()):
            if name.startswith(key) or (key.startswith(name) and not any(map(str.isdecimal, key[len(name) :]))):
                yield from (one for one in self._named[name] if one.parent == parent or (one.parent and not parent))
        for name in () if self._is_book else self._near.titles(key):
            yield from (chapter for chapter in self._named[name] if parent in {None, chapter.parent})


def _chapters(text: Text, places: _Places, into: Item[Section] | None) -> Iterator[Chapter]:
    above: list[tuple[int, Chapter]] = []  # the level of each open heading, and where its text goes
    if into is not None:
        leading = replace(NOTHING, attached=text.leading)
        above.append((0, Chapter(at=0, heading=into.body.name, item=into, passages=[leading])))
        yield above[0][1]
    last_break: list[Block] = []  # a landscape section may span several chapters
    for at, one in enumerate(text.passages, 1):
        before = text.passages[at - 2].attached if at > 1 else text.leading
        last_break = [block for block in (*last_break, *before) if block.kind is BlockKind.SECTION_BREAK][-1:]
        if places.heads(one):
            above = [each for each in above if each[0] < one.level]
            outer = above[-1][1] if above else None
            if into and outer and outer.at == 0 and heading_key(one.text) == heading_key(into.body.name):
                above.append((one.level, outer))
                outer.passages += _after_title(one, last_break)
                continue
            item = places.of(at, one, outer.item.uid if outer and outer.item else None)
            if item is not None or outer is None or outer.item is None:
                above.append((one.level, Chapter(at=at, heading=one.text, mark=one.mark, item=item)))
                above[-1][1].passages += _after_title(one, last_break)
                yield above[-1][1]
                continue
            above.append((one.level, outer))
        if above:
            above[-1][1].passages.append(one)


def _after_title(heading: Passage, last_break: Sequence[Block]) -> list[Passage]:
    """A chapter's name is plain text, so the footnotes and links of its heading become its first paragraph."""
    extras = dict.fromkeys(filter(None, (piece.footnote or piece.link for piece in heading.pieces)))
    pieces = [Piece("\n".join(extras))] if extras else []
    return [replace(NOTHING, attached=last_break), replace(NOTHING, pieces=pieces, attached=heading.attached)]


def _write(chapter: Chapter, item: Item[Section], choices: Choices, as_printed: AsPrinted) -> None:
    if chapter.at in choices.without:
        return
    noted, name = printed_as(chapter.mark), item.body.name
    if noted and noted.uid == digest(item.uid) and noted.title != printed(item, chapter.heading).title:
        name = clean(title_of(chapter.heading))
    before = as_printed(item, noted) if noted and item.revision else None
    text = _text(chapter, item.body.blocks, before, overrides=chapter.at in choices.overriding)
    try:
        body = checked(replace(item.body, name=name, blocks=text.blocks))
    except ContentRefused:
        chapter.is_too_long = True
        return
    chapter.item, chapter.text = replace(item, body=body), text
    chapter.old_name = None if name == item.body.name else item.body.name
    chapter.state = State.NEW if not item.revision else State.UNCHANGED if body == item.body else State.CHANGED


def _text(
    chapter: Chapter, present: tuple[Block, ...], before: Sequence[Block] | None, *, overrides: bool
) -> Rewritten:
    """Only in a book does a heading without text empty its chapter."""
    if before is not None:
        return revised(before, present, chapter.passages, overrides=overrides)
    new = blocks_of_book(chapter.passages, present) if chapter.mark else blocks_of(chapter.passages, chapter.captions)
    return rewritten(present, new, overrides=overrides) if new else Rewritten(present)


def _arrange(content: Content, chapters: Sequence[Chapter]) -> list[Item[Section]]:
    """A new chapter stands before the next of the document that the plan has, else last; its parts bring it along.

    Within a chapter, last is before the parts at its end that are still empty, so the document's numbers stay.
    Returns all chapters of the plan as they would be.
    """
    parts, meant = by_parent(content.every(Section)), {one.item.uid for one in chapters if one.item}
    following: dict[str | None, str] = {}
    for parent in filter(None, parts):
        for part in reversed(parts[parent]):
            if part.body.blocks or part.uid in meant or part.uid in parts:
                break
            following[parent] = part.uid
    needed: set[str | None] = set()
    for one in reversed(chapters):
        if one.item is not None and one.item.revision:
            following[one.item.parent] = one.item.uid
        elif one.item is not None and (one.state is State.NEW or one.item.uid in needed):
            one.state, one.before = State.NEW, following.get(one.item.parent)
            needed.add(one.item.parent)
    for one in chapters:
        if one.item is not None and one.state is State.NEW:
            beside = parts[one.item.parent]
            beside.insert([*(each.uid for each in beside), None].index(one.before), one.item)
    numbers = {one.uid: number for number, one in numbered(Content(content.frame, walk(parts, None)))}
    for one in chapters:
        one.number = numbers.get(one.item.uid, "") if one.item else ""
    written = {one.item.uid: one.item for one in chapters if one.item}
    return [written.get(one.uid, one) for one in walk(parts, None)]


def caption_numbers(
    sections: Iterable[Item[Section]], imported: Mapping[str, Sequence[Passage]]
) -> dict[str, Mapping[Label, Caption]]:
    """Return what the labels mean in each imported chapter. A label that is used twice holds only in its chapter."""
    numbers = number_book(
        (one.uid, [replace(block, caption=block.id) if block.live else block for block in one.body.blocks])
        for one in sections  # a live block has a number even before it has a caption
    )
    by_text: defaultdict[tuple[str, str], deque[Caption]] = defaultdict(deque)
    for caption in numbers.captions.values():
        by_text[caption.section, caption.text].append(caption)

    def labelled(uid: str) -> Iterator[tuple[Label, Caption | None]]:
        for block in chapter_blocks(imported[uid]):
            alike = by_text[uid, block.caption]
            found = alike.popleft() if alike else None
            yield from ((one.label, found) for one in mentions_in(block.id))

    own = {uid: list(labelled(uid)) for uid in imported}
    shared = _unique(pair for pairs in own.values() for pair in pairs)
    return {uid: ChainMap(_unique(pairs), shared) for uid, pairs in own.items()}


def _unique(pairs: Iterable[tuple[Label, Caption | None]]) -> dict[Label, Caption]:
    found: dict[Label, Caption | None] = {}
    for label, caption in pairs:
        found[label] = None if label in found else caption
    return {label: caption for label, caption in found.items() if caption}
