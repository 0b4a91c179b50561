"""Assembles the plan book from a layout: written chapters, generated chapters and the appended forms.

A passage is a paragraph or table. A layout maps each key to its lines, each a list of parts, so `[0][0]` is a key's
only value. Its texts have Thai `{fields}`, which a `FieldSubject` fills in. `page` is the layout's section about the
book as a whole. The shipped layout is `rendering/book.txt`.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from itertools import count
from typing import Final

from saanphaen.workflows.core.richtext.numbering import BookNumbering, number_book
from saanphaen.workflows.imports.readers.formats.docx import bookmarks
from saanphaen.workflows.plans.content.imports.edited_book import make_chapter_bookmark
from saanphaen.workflows.plans.content.objects.issue_numbers import item_label, without_number
from saanphaen.workflows.plans.content.objects.kinds import Body, Indicator, Need, ProjectSet, Section, Target
from saanphaen.workflows.plans.content.objects.linked_goals import find_alignment_chapter, linked_items
from saanphaen.workflows.plans.content.objects.tree import Item
from saanphaen.workflows.plans.content.objects.values import Run
from saanphaen.workflows.plans.documents.form_pages import (
    group_projects_by_issue,
    numbered_subjects,
    unreadable_amount_notes,
)
from saanphaen.workflows.plans.documents.form_tables import build_table
from saanphaen.workflows.plans.documents.plan_book.blocks import chapter_passages, is_plain, without_stranded_lines
from saanphaen.workflows.plans.documents.plan_book.text import numbered_list
from saanphaen.workflows.plans.documents.rendering import layout as layout_keys
from saanphaen.workflows.plans.documents.rendering.fields import FieldSubject, fill_text, fill_text_or_dash, is_yearly
from saanphaen.workflows.plans.documents.rendering.filled_forms import EMPTY_DASH, SMALL_TEXT_SCALE, Forms, Sheet, Table
from saanphaen.workflows.plans.documents.rendering.layout import Layout, parse_layout
from saanphaen.workflows.plans.documents.rendering.paragraphs import CAPTION_LABELS, Paragraph
from saanphaen.workflows.plans.documents.rendering.passages import Appendix, Book, Passage, heading
from saanphaen.workflows.plans.documents.rendering.style import DocumentStyle, shipped_layout
from saanphaen.workflows.plans.documents.rendering.wording import ContentFormatter, target_for_year

# The layout adds its own chapter number.
_TYPED_NUMBER: Final = re.compile(r"^\s*บทที่\s*\d+[\s.:]+(?=[^\s\d.:])")
_APPENDIX_LETTERS: Final = "กข"
_YEARS_PER_TABLE: Final = (5, 3)
_ISSUE_PROJECTS_TEXT: Final = "ประเด็นการพัฒนานี้มีโครงการ {จำนวนโครงการ} โครงการ\nงบประมาณรวม {งบรวม} {บาท}"
_WITHOUT_ISSUE: Final = "โครงการที่ยังไม่อยู่ในประเด็นการพัฒนาข้างต้น"
_OTHER_PROJECTS_TEXT: Final = "มีโครงการ {จำนวนโครงการ} โครงการ\nงบประมาณรวม {งบรวม} {บาท}"


@dataclass(slots=True)
class _Chapter:
    name: str
    passages: list[Passage]
    subchapters: list[_Chapter] = field(default_factory=list)
    has_number: bool = True  # False if the name has its own number, as an issue's name does.
    # The section that the planners wrote. None for a generated chapter.
    written: Item[Section] | None = None


def build_book(formatter: ContentFormatter, layout: Layout, forms: Forms) -> Book:
    """Return the book of a plan whose forms are filled in: its cover, its chapters and the forms as appendices."""
    page = layout[layout_keys.BOOK]
    plan = FieldSubject(formatter)
    imprint = forms.imprint
    sections = [(section.uid, section.body.blocks) for section in _walk_sections(formatter, None)]
    chapters = _build_written_chapters(formatter, None, number_book(sections))
    _add_generated_chapters(chapters, plan, layout)
    if _can_list_captions(formatter.style):
        _caption_generated_tables(chapters, formatter.style)
    sheets = {layout_keys.SUMMARY: forms.summary, layout_keys.BRIEFS: forms.briefs}
    appendices = [(title, sheets[sheet_kind]) for sheet_kind, title in page[layout_keys.APPENDIX] if sheets[sheet_kind]]
    return Book(
        forms=forms,
        title=formatter.style.number(imprint.title),
        cover=[
            *(line for (text,) in page[layout_keys.COVER] for line in fill_text(text, plan).split("\n")),
            formatter.style.number(f"ฉบับที่ {imprint.edition}"),
            *([f"รหัสตรวจสอบ {imprint.code}"] if imprint.code else []),
            *imprint.signature,
        ],
        contents=fill_text(page[layout_keys.CONTENTS][0][0], plan),
        passages=without_stranded_lines(_flatten_chapters(chapters, page, plan, ())),
        is_plain=all(is_plain(block) for _uid, blocks in sections for block in blocks),
        appendices=[
            Appendix(fill_text(title, FieldSubject(formatter, number=letter)), appendix_sheets)
            for letter, (title, appendix_sheets) in zip(_APPENDIX_LETTERS, appendices, strict=False)
        ],
    )


def _add_generated_chapters(chapters: list[_Chapter], plan: FieldSubject, layout: Layout) -> None:
    """Add the chapters that are made from the plan's data, such as its table of needs, unless they are empty.

    The layout names each one's host, which is the written chapter at whose end it goes. If the plan has no such
    chapter, the generated one goes at the end of the book.
    """
    written_chapters = list(_walk(chapters))
    for part, name, host_name in _generated_parts(plan.formatter, layout[layout_keys.BOOK]):
        generated = _CHAPTER_BUILDERS[part](plan.formatter, layout)
        if generated.passages or generated.subchapters:
            generated.name = fill_text(name, plan)
            host_prefix = fill_text(host_name, plan)
            host = next((chapter for chapter in written_chapters if is_host(chapter.name, host_prefix)), None)
            (host.subchapters if host else chapters).append(generated)


def _can_list_captions(style: DocumentStyle) -> bool:
    """Return whether the book's template can list captions, which an office's older template cannot."""
    uses_builtin_template = not style.supports_books
    return uses_builtin_template or style.supports_rich_books


def _caption_generated_tables(chapters: Sequence[_Chapter], style: DocumentStyle) -> None:
    """Give the tables of all generated chapters captions, numbered through the book."""
    numbers = count(1)
    for chapter in _walk(chapters):
        if chapter.written is None:
            chapter.passages = _with_captions(chapter, numbers, style)


def is_host(chapter_name: str, prefix: str) -> bool:
    """Return whether a written chapter receives the generated part that the layout places by name prefix."""
    return bool(prefix) and _TYPED_NUMBER.sub("", chapter_name).strip().startswith(prefix)


def with_annex(book: Book, answers: Sequence[Sheet]) -> Book:
    """Return a book with the answers of its consultations as the last appendix, whatever its layout."""
    annex = Appendix(f"ภาคผนวก {(_APPENDIX_LETTERS + 'ค')[len(book.appendices)]} ผลการรับฟังความคิดเห็น", answers)
    return replace(book, appendices=[*book.appendices, annex]) if answers else book


def _generated_parts(formatter: ContentFormatter, page: layout_keys.Section) -> list[Sequence[str]]:
    """Return the layout's generated parts, plus the table of links if the plan has a chapter for it."""
    parts = list(page[layout_keys.PART])
    if find_alignment_chapter(formatter.content) and all(part[0] != layout_keys.BOOK_LINKS for part in parts):
        parts += [
            part
            for part in parse_layout(shipped_layout())[layout_keys.BOOK][layout_keys.PART]
            if part[0] == layout_keys.BOOK_LINKS
        ]
    return parts


def _walk_sections(formatter: ContentFormatter, parent: str | None) -> Iterator[Item[Section]]:
    for section in formatter.content.parts(parent, Section):
        yield section
        yield from _walk_sections(formatter, section.uid)


def _build_written_chapters(formatter: ContentFormatter, parent: str | None, numbers: BookNumbering) -> list[_Chapter]:
    return [
        _Chapter(
            _TYPED_NUMBER.sub("", section.body.name),
            chapter_passages(section.body.blocks, formatter.style, numbers, section.uid),
            _build_written_chapters(formatter, section.uid, numbers),
            written=section,
        )
        for section in formatter.content.parts(parent, Section)
    ]


def _walk(chapters: Sequence[_Chapter]) -> Iterator[_Chapter]:
    for chapter in chapters:
        yield chapter
        yield from _walk(chapter.subchapters)


def _with_captions(chapter: _Chapter, numbers: Iterator[int], style: DocumentStyle) -> list[Passage]:
    """Caption the tables of a generated chapter. A heading directly above a table becomes part of its caption."""
    passages: list[Passage] = []
    title = chapter.name
    for passage in chapter.passages:
        if isinstance(passage, Table):
            if passages and isinstance(above := passages[-1], Paragraph) and above.level:
                title = f"{above.text}: {chapter.name}"
                passages.pop()
            texts = (f"{CAPTION_LABELS['summary']} ", style.number(next(numbers)), " " + " ".join(title.split()))
            passages.append(Paragraph([Run(text=text) for text in texts], role="summary", stays=True))
        passages.append(passage)
    return passages


def _flatten_chapters(
    chapters: Sequence[_Chapter], page: layout_keys.Section, plan: FieldSubject, parent_path: Sequence[int]
) -> Iterator[Passage]:
    """Yield the numbered heading and the passages of each chapter and its subchapters."""
    for position, chapter in enumerate(chapters, 1):
        path = (*parent_path, position)
        number = plan.formatter.style.number(".".join(map(str, path))) if chapter.has_number else ""
        subject = FieldSubject(plan.formatter, chapter.name, number)
        # The bookmarks identify the title as it is printed, so its digits are converted here.
        title = plan.formatter.style.text(
            f"{subject.number} {subject.name}" if parent_path else fill_text(page[layout_keys.CHAPTER][0][0], subject)
        )
        yield replace(
            heading(title, len(path)),
            mark=make_chapter_bookmark(chapter.written, title).mark if chapter.written else bookmarks.PART,
        )
        yield from chapter.passages
        yield from _flatten_chapters(chapter.subchapters, page, plan, path)
        if not chapter.passages and not chapter.subchapters:
            notes = (plan.formatter.style.text(fill_text(text, plan)) for (text,) in page[layout_keys.EMPTY])
            yield from (Paragraph([Run(text=note)], mark=bookmarks.line_mark(note)) for note in notes if note.strip())


def _plain_paragraphs(texts: Iterable[str]) -> list[Passage]:
    return [Paragraph([Run(text=text)]) for text in texts if text.strip()]


def _needs_chapter(formatter: ContentFormatter, layout: Layout) -> _Chapter:
    rows = numbered_subjects(formatter, formatter.content.every(Need))
    table = build_table(layout[layout_keys.BOOK_NEEDS], FieldSubject(formatter), rows).fitted(wide=False)
    return _Chapter("", [table] if rows else [])


def _links_chapter(formatter: ContentFormatter, layout: Layout) -> _Chapter:
    links = [(item, link) for item in linked_items(formatter.content) for link in item.body.alignments]
    rows = [
        FieldSubject(
            formatter,
            " ".join(item_label(formatter.content, item).split()),
            formatter.style.number(row),
            item=item,
            link=link,
        )
        for row, (item, link) in enumerate(links, 1)
    ]
    table = build_table(layout[layout_keys.BOOK_LINKS], FieldSubject(formatter), rows).fitted(wide=False)
    return _Chapter("", [table] if rows else [])


def _targets_chapter(formatter: ContentFormatter, layout: Layout) -> _Chapter:
    return _chapter_with_subchapters(
        layout, layout[layout_keys.BOOK_TARGETS], numbered_subjects(formatter, formatter.content.every(Target))
    )


def _issues_chapter(formatter: ContentFormatter, layout: Layout) -> _Chapter:
    """Return the chapter of issues. It also lists the projects without an issue, so that the totals add up."""
    issues = group_projects_by_issue(formatter, layout)
    chapter = _chapter_with_subchapters(
        layout, layout[layout_keys.BOOK_ISSUES], [issue for issue, _projects in issues if issue.item.uid]
    )
    others = [project for issue, projects in issues if not issue.item.uid for project in projects]
    if chapter.subchapters and others:
        rest = FieldSubject(formatter, projects=[project.item for project in others])
        names = numbered_list([[Run(text=project.name)] for project in others], formatter.style)
        total = _plain_paragraphs(
            [fill_text_or_dash(_OTHER_PROJECTS_TEXT, rest).replace("\n", " "), *unreadable_amount_notes(rest)]
        )
        chapter.subchapters.append(_Chapter(_WITHOUT_ISSUE, [*total, *names], has_number=False))
    return chapter


def _chapter_with_subchapters(
    layout: Layout, section: layout_keys.Section, subchapter_subjects: Sequence[FieldSubject]
) -> _Chapter:
    """Return a chapter in which each subject has a subchapter of texts, indicators and project totals."""
    parts = []
    for subject in subchapter_subjects:
        passages: list[Passage] = []
        for key in (layout_keys.LINE, layout_keys.LIST):
            for label, text in section[key]:
                if (filled_text := fill_text_or_dash(text, subject)) != EMPTY_DASH:
                    lines = filled_text.split("\n")
                    if label:
                        passages.append(heading(fill_text(label, subject)))
                    list_paragraphs = numbered_list(
                        [[Run(text=without_number(line))] for line in lines], subject.formatter.style
                    )
                    passages += list_paragraphs if key == layout_keys.LIST else _plain_paragraphs(lines)
        passages += _indicator_passages(subject.formatter, layout, subject.formatter.content.subtree(subject.item.uid))
        if subject.projects:
            passages += [
                heading(layout_keys.PROJECTS),
                *_plain_paragraphs(
                    [
                        fill_text_or_dash(_ISSUE_PROJECTS_TEXT, subject).replace("\n", " "),
                        *unreadable_amount_notes(subject),
                    ]
                ),
            ]
        parts.append(_Chapter(fill_text(section[layout_keys.TITLE][0][0], subject), passages, has_number=False))
    return _Chapter("", [], parts)


def _data_chapter(formatter: ContentFormatter, layout: Layout) -> _Chapter:
    return _Chapter("", list(_indicator_passages(formatter, layout, formatter.content.parts(None, Indicator))))


def _indicator_passages(formatter: ContentFormatter, layout: Layout, items: Sequence[Item[Body]]) -> Iterator[Passage]:
    """Yield the tables of the indicators' targets, followed by the tables of their actual values.

    An indicator that has only actual values appears only in the latter. Top-level indicators are background statistics
    and need no targets. They come first, in a table without years, unless their actual values already show everything
    about them.
    """
    without_targets: list[Item[Body]] = []
    with_targets: list[Item[Body]] = []
    with_actuals: list[Item[Body]] = []
    all_actual_years: set[int] = set()
    years = formatter.content.frame.years
    for indicator in items:
        body = indicator.body
        if not isinstance(body, Indicator):
            continue
        actual_years = {value.year for value in body.values if value.actual is not None}
        all_actual_years |= actual_years
        if actual_years:
            with_actuals.append(indicator)
        has_target = any(target_for_year(body, year) is not None for year in years)
        if has_target or (indicator.parent is not None and (not actual_years or body.baseline)):
            with_targets.append(indicator)
        elif not actual_years or not _has_measured_baseline(body):
            without_targets.append(indicator)
    if without_targets:
        first, *others = layout[layout_keys.BOOK_INDICATORS][layout_keys.COLUMN]
        columns = {layout_keys.COLUMN: [first, *(column for column in others if not is_yearly(column[0]))]}
        yield build_table(columns, FieldSubject(formatter), numbered_subjects(formatter, without_targets)).fitted(
            wide=False
        )
    for name, indicators, table_years in (
        (layout_keys.BOOK_INDICATORS, with_targets, years),
        (layout_keys.BOOK_RESULTS, with_actuals, sorted(all_actual_years)),
    ):
        if indicators:
            yield from (
                heading(fill_text(title, FieldSubject(formatter))) for (title,) in layout[name][layout_keys.TITLE]
            )
            yield from _tables_by_years(layout[name], numbered_subjects(formatter, indicators), table_years)
    yield from (
        Paragraph([Run(text=text)], role="source") for indicator in items if (text := _baseline_source(indicator.body))
    )


def _baseline_source(body: Body) -> str:
    if not isinstance(body, Indicator) or not body.citation or not body.citation.source:
        return ""
    measure = f"{body.measure.name} จาก " if body.measure and body.measure.name else ""
    return f"ที่มาของค่าฐาน “{body.display_name}”: {measure}{body.citation.source}"


def _has_measured_baseline(body: Indicator) -> bool:
    """Return whether an indicator has no baseline, or a baseline that is one of its actual values."""
    baseline = body.baseline
    return baseline is None or any(
        (yearly.year, yearly.actual) == (baseline.year, baseline.value) for yearly in body.values
    )


def _tables_by_years(section: layout_keys.Section, rows: Sequence[FieldSubject], years: Sequence[int]) -> list[Table]:
    """Return a table for each group of years, with smaller groups if the text would be too small."""
    tables: list[Table] = []
    for max_years in _YEARS_PER_TABLE:
        year_groups = (years[first : first + max_years] for first in range(0, len(years), max_years))
        tables = [
            build_table(section, FieldSubject(rows[0].formatter), rows, year_group).fitted(wide=False)
            for year_group in year_groups
        ]
        if all(table.scale >= SMALL_TEXT_SCALE for table in tables):
            break
    return tables


def _projects_chapter(formatter: ContentFormatter, layout: Layout) -> _Chapter:
    """Return the chapter that lists the projects by set, with the numbers of their briefs.

    Sets without projects are named at the end.
    """
    rows = [project for _issue, projects in group_projects_by_issue(formatter, layout) for project in projects]
    rows.sort(key=lambda project: formatter.content.index_by_uid.get(project.item.parent or "", 0))
    whole = FieldSubject(formatter, projects=[project.item for project in rows])
    table = build_table(layout[layout_keys.BOOK_PROJECTS], whole, rows).fitted(wide=False)
    used_set_uids = {project.item.parent for project in rows}
    notes = [fill_text(text, whole) for (text,) in layout[layout_keys.BOOK][layout_keys.EMPTY]]
    empty_set_lines = (
        " ".join([project_set.body.name, *notes])
        for project_set in formatter.content.every(ProjectSet)
        if project_set.uid not in used_set_uids
    )
    return _Chapter(
        "", [*([table] if rows else []), *_plain_paragraphs((*unreadable_amount_notes(whole), *empty_set_lines))]
    )


_CHAPTER_BUILDERS: Final[Mapping[str, Callable[[ContentFormatter, Layout], _Chapter]]] = {
    layout_keys.BOOK_INDICATORS: _data_chapter,
    layout_keys.BOOK_NEEDS: _needs_chapter,
    layout_keys.BOOK_TARGETS: _targets_chapter,
    layout_keys.BOOK_ISSUES: _issues_chapter,
    layout_keys.BOOK_PROJECTS: _projects_chapter,
    layout_keys.BOOK_LINKS: _links_chapter,
}
