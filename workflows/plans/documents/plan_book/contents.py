"""The plan book as a layout has it: the written chapters, the plan's other objects among them, the forms behind."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from itertools import count
from typing import Final

from workflows.core.richtext.numbering import Numbers, number_book
from workflows.imports.readers.formats.docx import bookmarks
from workflows.plans.content.imports.edited_book import printed
from workflows.plans.content.objects.issue_numbers import label_of, without_number
from workflows.plans.content.objects.kinds import Body, Indicator, Need, ProjectSet, Section, Target
from workflows.plans.content.objects.linked_goals import linked_items, links_chapter
from workflows.plans.content.objects.tree import Item
from workflows.plans.content.objects.values import Run
from workflows.plans.documents.form_pages import by_issue, left_out, subjects
from workflows.plans.documents.form_tables import table_of
from workflows.plans.documents.plan_book.blocks import is_plain, passages_of, without_stranded_lines
from workflows.plans.documents.plan_book.text import numbered
from workflows.plans.documents.rendering import layout as keys
from workflows.plans.documents.rendering.fields import Subject, is_yearly, told, worded
from workflows.plans.documents.rendering.filled_forms import NOTHING, SMALL, Forms, Sheet, Table
from workflows.plans.documents.rendering.layout import Layout, layout_of
from workflows.plans.documents.rendering.paragraphs import CAPTION_LABELS, Paragraph
from workflows.plans.documents.rendering.passages import Appendix, Book, Passage, heading
from workflows.plans.documents.rendering.style import Style, shipped_layout
from workflows.plans.documents.rendering.wording import Wording, target_of

_TYPED_NUMBER: Final = re.compile(r"^\s*บทที่\s*\d+[\s.:]+(?=[^\s\d.:])")  # the layout adds its own
_LETTERS: Final = "กข"
_YEARS_AT_ONCE: Final = (5, 3)
_ITS_PROJECTS: Final = "ประเด็นการพัฒนานี้มีโครงการ {จำนวนโครงการ} โครงการ\nงบประมาณรวม {งบรวม} {บาท}"
_WITHOUT_ISSUE: Final = "โครงการที่ยังไม่อยู่ในประเด็นการพัฒนาข้างต้น"
_OTHER_PROJECTS: Final = "มีโครงการ {จำนวนโครงการ} โครงการ\nงบประมาณรวม {งบรวม} {บาท}"


@dataclass(slots=True)
class _Chapter:
    name: str
    passages: list[Passage]
    parts: list[_Chapter] = field(default_factory=list)
    has_number: bool = True  # else its name counts it, as that of an issue
    written: Item[Section] | None = None


def book_of(words: Wording, layout: Layout, forms: Forms) -> Book:
    """Return the book of a plan whose forms are filled in."""
    page, plan, imprint = layout[keys.BOOK], Subject(words), forms.imprint
    sections = [(one.uid, one.body.blocks) for one in _sections(words, None)]
    chapters = _written(words, None, number_book(sections))
    written = list(_walk(chapters))
    for part, name, within in _parts_of(words, page):
        made = _PARTS[part](words, layout)
        if made.passages or made.parts:
            made.name, start = worded(name, plan), worded(within, plan)
            host = next((one for one in written if is_host(one.name, start)), None)
            (host.parts if host else chapters).append(made)
    if words.style.sets_rich_books or not words.style.sets_books:  # an older template cannot list captions
        numbers = count(1)
        for one in (one for one in _walk(chapters) if one.written is None):
            one.passages = _with_captions(one, numbers, words.style)
    sheets = {keys.SUMMARY: forms.summary, keys.BRIEFS: forms.briefs}
    appendices = [(title, sheets[which]) for which, title in page[keys.APPENDIX] if sheets[which]]
    return Book(
        forms=forms,
        title=words.style.number(imprint.title),
        cover=[
            *(line for (text,) in page[keys.COVER] for line in worded(text, plan).split("\n")),
            words.style.number(f"ฉบับที่ {imprint.edition}"),
            *([f"รหัสตรวจสอบ {imprint.code}"] if imprint.code else []),
            *imprint.signature,
        ],
        contents=worded(page[keys.CONTENTS][0][0], plan),
        passages=without_stranded_lines(_passages(chapters, page, plan, ())),
        is_plain=all(is_plain(block) for _uid, blocks in sections for block in blocks),
        appendices=[
            Appendix(worded(title, Subject(words, number=letter)), some)
            for letter, (title, some) in zip(_LETTERS, appendices, strict=False)
        ],
    )


def is_host(chapter_name: str, start: str) -> bool:
    """Tell whether a written chapter takes a generated part, which the layout places by the start of a name."""
    return bool(start) and _TYPED_NUMBER.sub("", chapter_name).strip().startswith(start)


def with_annex(book: Book, answers: Sequence[Sheet]) -> Book:
    """Return a book with the answers of its consultations as the last appendix, whatever its layout."""
    annex = Appendix(f"ภาคผนวก {(_LETTERS + 'ค')[len(book.appendices)]} ผลการรับฟังความคิดเห็น", answers)
    return replace(book, appendices=[*book.appendices, annex]) if answers else book


def _parts_of(words: Wording, page: keys.Section) -> list[Sequence[str]]:
    """A layout that does not place the table of links still gets it, if the plan has a chapter for it."""
    parts = list(page[keys.PART])
    if links_chapter(words.content) and all(part[0] != keys.BOOK_LINKS for part in parts):
        parts += [part for part in layout_of(shipped_layout())[keys.BOOK][keys.PART] if part[0] == keys.BOOK_LINKS]
    return parts


def _sections(words: Wording, parent: str | None) -> Iterator[Item[Section]]:
    for one in words.content.parts(parent, Section):
        yield one
        yield from _sections(words, one.uid)


def _written(words: Wording, parent: str | None, numbers: Numbers) -> list[_Chapter]:
    return [
        _Chapter(
            _TYPED_NUMBER.sub("", one.body.name),
            passages_of(one.body.blocks, words.style, numbers, one.uid),
            _written(words, one.uid, numbers),
            written=one,
        )
        for one in words.content.parts(parent, Section)
    ]


def _walk(chapters: Sequence[_Chapter]) -> Iterator[_Chapter]:
    for one in chapters:
        yield one
        yield from _walk(one.parts)


def _with_captions(chapter: _Chapter, numbers: Iterator[int], style: Style) -> list[Passage]:
    """Caption the tables of a generated chapter. A heading directly above a table becomes part of its caption."""
    made: list[Passage] = []
    title = chapter.name
    for one in chapter.passages:
        if isinstance(one, Table):
            if made and isinstance(above := made[-1], Paragraph) and above.level:
                title = f"{above.text}: {chapter.name}"
                made.pop()
            texts = (f"{CAPTION_LABELS['summary']} ", style.number(next(numbers)), " " + " ".join(title.split()))
            made.append(Paragraph([Run(text=text) for text in texts], role="summary", stays=True))
        made.append(one)
    return made


def _passages(
    chapters: Sequence[_Chapter], page: keys.Section, plan: Subject, above: Sequence[int]
) -> Iterator[Passage]:
    for place, one in enumerate(chapters, 1):
        path = (*above, place)
        it = Subject(plan.words, one.name, plan.words.style.number(".".join(map(str, path))) * one.has_number)
        # The marks identify the text as it is printed, so its digits are converted here.
        title = plan.words.style.text(f"{it.number} {it.name}" if above else worded(page[keys.CHAPTER][0][0], it))
        yield replace(
            heading(title, len(path)), mark=printed(one.written, title).mark if one.written else bookmarks.PART
        )
        yield from one.passages
        yield from _passages(one.parts, page, plan, path)
        if not one.passages and not one.parts:
            notes = (plan.words.style.text(worded(text, plan)) for (text,) in page[keys.EMPTY])
            yield from (Paragraph([Run(text=note)], mark=bookmarks.of_line(note)) for note in notes if note.strip())


def _plain(texts: Iterable[str]) -> list[Passage]:
    return [Paragraph([Run(text=text)]) for text in texts if text.strip()]


def _needs(words: Wording, layout: Layout) -> _Chapter:
    rows = subjects(words, words.content.every(Need))
    table = table_of(layout[keys.BOOK_NEEDS], Subject(words), rows).fitted(wide=False)
    return _Chapter("", [table] if rows else [])


def _links(words: Wording, layout: Layout) -> _Chapter:
    links = [(item, link) for item in linked_items(words.content) for link in item.body.alignments]
    rows = [
        Subject(words, " ".join(label_of(words.content, item).split()), words.style.number(row), item=item, link=link)
        for row, (item, link) in enumerate(links, 1)
    ]
    table = table_of(layout[keys.BOOK_LINKS], Subject(words), rows).fitted(wide=False)
    return _Chapter("", [table] if rows else [])


def _targets(words: Wording, layout: Layout) -> _Chapter:
    return _each(layout, layout[keys.BOOK_TARGETS], subjects(words, words.content.every(Target)))


def _issues(words: Wording, layout: Layout) -> _Chapter:
    """Return the issues of the plan, and by name the projects that serve none of them, so that all add up."""
    issues = by_issue(words, layout)
    made = _each(layout, layout[keys.BOOK_ISSUES], [one for one, _projects in issues if one.item.uid])
    others = [project for one, projects in issues if not one.item.uid for project in projects]
    if made.parts and others:
        rest = Subject(words, projects=[one.item for one in others])
        names = numbered([[Run(text=one.name)] for one in others], words.style)
        total = _plain([told(_OTHER_PROJECTS, rest).replace("\n", " "), *left_out(rest)])
        made.parts.append(_Chapter(_WITHOUT_ISSUE, [*total, *names], has_number=False))
    return made


def _each(layout: Layout, section: keys.Section, some: Sequence[Subject]) -> _Chapter:
    """Return a part for each object, with its lines, its lists, the indicators below it, and how many projects."""
    parts = []
    for it in some:
        made: list[Passage] = []
        for key in (keys.LINE, keys.LIST):
            for label, text in section[key]:
                if (said := told(text, it)) != NOTHING:
                    lines = said.split("\n")
                    made += [heading(worded(label, it))] if label else []
                    listed = numbered([[Run(text=without_number(line))] for line in lines], it.words.style)
                    made += listed if key == keys.LIST else _plain(lines)
        made += _measured(it.words, layout, it.words.content.within(it.item.uid))
        if it.projects:
            made += [heading(keys.PROJECTS), *_plain([told(_ITS_PROJECTS, it).replace("\n", " "), *left_out(it)])]
        parts.append(_Chapter(worded(section[keys.TITLE][0][0], it), made, has_number=False))
    return _Chapter("", [], parts)


def _data(words: Wording, layout: Layout) -> _Chapter:
    return _Chapter("", list(_measured(words, layout, words.content.parts(None, Indicator))))


def _measured(words: Wording, layout: Layout, items: Sequence[Item[Body]]) -> Iterator[Passage]:
    """Yield the targets of indicators, then what was measured; one that was only measured stands only there.

    Data for development need no targets. Those that have none come first and without years, unless what was
    measured says all of them.
    """
    bare, aimed, measured, past, years = [], [], [], set[int](), words.content.frame.years
    for one in items:
        if isinstance(body := one.body, Indicator):
            past |= (own := {value.year for value in body.values if value.actual is not None})
            if own:
                measured.append(one)
            has_target = any(target_of(body, year) is not None for year in years)
            if has_target or (one.parent is not None and (not own or body.baseline)):
                aimed.append(one)
            elif not own or not _has_measured_baseline(body):
                bare.append(one)
    if bare:
        first, *others = layout[keys.BOOK_INDICATORS][keys.COLUMN]
        columns = {keys.COLUMN: [first, *(one for one in others if not is_yearly(one[0]))]}
        yield table_of(columns, Subject(words), subjects(words, bare)).fitted(wide=False)
    for name, some, its_years in ((keys.BOOK_INDICATORS, aimed, years), (keys.BOOK_RESULTS, measured, sorted(past))):
        if some:
            yield from (heading(worded(title, Subject(words))) for (title,) in layout[name][keys.TITLE])
            yield from _by_years(layout[name], subjects(words, some), its_years)
    yield from (Paragraph([Run(text=text)], role="source") for one in items if (text := _baseline_source(one.body)))


def _baseline_source(body: Body) -> str:
    if not isinstance(body, Indicator) or not body.citation or not body.citation.source:
        return ""
    measure = f"{body.measure.name} จาก " if body.measure and body.measure.name else ""
    return f"ที่มาของค่าฐาน “{body.called}”: {measure}{body.citation.source}"


def _has_measured_baseline(body: Indicator) -> bool:
    """Tell whether its baseline, if any, is one of the values that were measured."""
    base = body.baseline
    return base is None or any((one.year, one.actual) == (base.year, base.value) for one in body.values)


def _by_years(section: keys.Section, rows: Sequence[Subject], years: Sequence[int]) -> list[Table]:
    """Return a table, or one for each few years where their figures would be set too small."""
    tables: list[Table] = []
    for most in _YEARS_AT_ONCE:
        parts = (years[first : first + most] for first in range(0, len(years), most))
        tables = [table_of(section, Subject(rows[0].words), rows, some).fitted(wide=False) for some in parts]
        if all(table.scale >= SMALL for table in tables):
            break
    return tables


def _projects(words: Wording, layout: Layout) -> _Chapter:
    """Return the projects in the order of the plan's sets, each with the number of its brief; then sets without any."""
    rows = [one for _issue, projects in by_issue(words, layout) for one in projects]
    rows.sort(key=lambda one: words.content.places.get(one.item.parent or "", 0))
    whole = Subject(words, projects=[one.item for one in rows])
    table = table_of(layout[keys.BOOK_PROJECTS], whole, rows).fitted(wide=False)
    taken, notes = {one.item.parent for one in rows}, [worded(text, whole) for (text,) in layout[keys.BOOK][keys.EMPTY]]
    empty = (" ".join([one.body.name, *notes]) for one in words.content.every(ProjectSet) if one.uid not in taken)
    return _Chapter("", [*([table] if rows else []), *_plain((*left_out(whole), *empty))])


_PARTS: Final[Mapping[str, Callable[[Wording, Layout], _Chapter]]] = {
    keys.BOOK_INDICATORS: _data,
    keys.BOOK_NEEDS: _needs,
    keys.BOOK_TARGETS: _targets,
    keys.BOOK_ISSUES: _issues,
    keys.BOOK_PROJECTS: _projects,
    keys.BOOK_LINKS: _links,
}
