"""Writes the plan book as a Word file, with Word's heading styles and an updatable table of contents.

A passage's `mark` and `live` become bookmarks, by which a later import of the edited file recognises chapters and
generated content. `wide` means landscape, and a text size of 0 leaves the size to the paragraph's style.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from itertools import count, groupby, islice
from typing import Final

from saanphaen.workflows.imports.readers.formats.docx.bookmarks import PART, bookmark_name, line_mark
from saanphaen.workflows.plans.content.objects.values import Run
from saanphaen.workflows.plans.documents.plan_book.word_text import FIELD_END, WordText, field_start
from saanphaen.workflows.plans.documents.rendering import word
from saanphaen.workflows.plans.documents.rendering.filled_forms import Table
from saanphaen.workflows.plans.documents.rendering.paragraphs import CAPTION_LABELS, Paragraph
from saanphaen.workflows.plans.documents.rendering.passages import (
    CAPTION_LISTS,
    DEEPEST_HEADING,
    MAX_TOC_LEVEL,
    Book,
    Passage,
)
from saanphaen.workflows.plans.documents.rendering.pdf import as_pngs
from saanphaen.workflows.plans.documents.rendering.style import DocumentStyle
from saanphaen.workflows.plans.documents.rendering.word import (
    ALIGNMENT_XML,
    LINE_HEIGHT,
    paragraph,
    spacing,
    text_run_xml,
)

_INDENT_STEP: Final = 567  # One centimetre, in twips.
_ACCENT: Final = "1F3864"
_TAB: Final = "<w:r><w:tab/></w:r>"
_HEADINGS: Final = ((1.375, 0, 240), (1.125, 240, 60), (1, 160, 0), (1, 120, 0))
"""For each heading level: the size relative to the body text, the space above and the space below."""


def as_word_book(book: Book, style: DocumentStyle, pages: Sequence[int]) -> bytes:
    """Return a book as a Word file.

    The table of contents shows the PDF's page numbers (`pages`) until a reader updates the fields in Word.

    Raises:
        NotPrinted: The book's charts could not be drawn.
    """
    charts = [picture.svg for picture in book.pictures() if picture.svg]
    text = WordText(style, {**book.images, **dict(zip(charts, as_pngs(charts), strict=True))})
    body = "".join(_Writer(book, style, text).body(pages))
    return word.build_docx(body, book.forms, style, book=text.parts(book_styles(word.body_text_size(style))))


class _Writer:
    """Writes the body of one book."""

    def __init__(self, book: Book, style: DocumentStyle, text: WordText) -> None:
        self._book = book
        self._style = style
        self._text = text
        self._size = word.body_text_size(style)
        entries = book.entries
        self._bookmark_ids = count(len(entries))  # the bookmarks of the entries have the first IDs
        self._entry_ids = {
            role: iter([index for index, entry in enumerate(entries) if entry.role == role])
            for role in ("", *CAPTION_LISTS)
        }
        self._sections = count()
        self._wide = False
        self._is_auto_landscape = False

    def body(self, pages: Sequence[int]) -> Iterator[str]:
        yield from self._cover()
        yield from self._lists(pages)
        for wide, same_orientation in groupby(self._book.passages, lambda passage: bool(passage.landscape)):
            passages = list(same_orientation)
            if wide != self._wide:
                yield self._end_section()
            self._wide = wide
            self._is_auto_landscape = all(passage.landscape == "automatic" for passage in passages)
            for live, group in groupby(passages, lambda passage: passage.live):
                yield from self._passages(group, live)
        for appendix in self._book.appendices:
            yield self._end_section()
            title = Paragraph([Run(text=appendix.title)], level=1, mark=PART)
            yield self._paragraph(title, '<w:pageBreakBefore w:val="0"/><w:spacing w:before="5000"/>')
            yield self._end_section()
            yield from word.render_sheets(appendix.sheets, self._style)
            self._wide = appendix.sheets[-1].wide
        yield self._end_section(is_last=True)

    def _end_section(self, *, is_last: bool = False) -> str:
        wide = self._wide
        properties = '<w:pStyle w:val="AutoLandscape"/>' if self._is_auto_landscape else ""
        self._wide = self._is_auto_landscape = False
        return word.section_end(
            self._style, wide=wide, has_cover=not next(self._sections), is_last=is_last, properties=properties
        )

    def _cover(self) -> Iterator[str]:
        title = self._book.title
        yield paragraph(
            self._wrap_in_bookmark(text_run_xml(title, 0), line_mark(title)), '<w:pStyle w:val="CoverTitle"/>'
        )
        for index, line in enumerate(self._book.cover):
            runs = text_run_xml(line, round(self._size * (1.125 if index else 1.5)), bold=not index)
            yield paragraph(self._wrap_in_bookmark(runs, line_mark(line)), spacing(1.5) + ALIGNMENT_XML["center"])

    def _lists(self, pages: Sequence[int]) -> Iterator[str]:
        """Yield the table of contents and the lists of captions."""
        page_numbers = enumerate(map(self._style.number, pages))
        lists = [(self._book.contents, rf'\o "1-{MAX_TOC_LEVEL}"', self._book.headings)] + [
            (title, rf'\c "{CAPTION_LABELS[role]}"', captions)
            for role, title in CAPTION_LISTS.items()
            if (captions := self._book.captions(role))
        ]
        for index, (title, switch, entries) in enumerate(lists):
            same_page = '<w:pageBreakBefore w:val="0"/><w:spacing w:before="480"/>' if index > 1 else ""
            yield paragraph(text_run_xml(title, 0), f'<w:pStyle w:val="TOCHeading"/>{same_page}')
            for entry, (entry_index, page) in zip(entries, islice(page_numbers, len(entries)), strict=True):
                number = (
                    field_start(rf"PAGEREF {_toc_bookmark_name(entry_index)} \h") + text_run_xml(page, 0) + FIELD_END
                )
                line = (
                    f'<w:hyperlink w:anchor="{_toc_bookmark_name(entry_index)}">'
                    f"{text_run_xml(entry.text, 0)}{_TAB}{number}</w:hyperlink>"
                )
                start = field_start(rf"TOC {switch} \h \z") if entry is entries[0] else ""
                end = FIELD_END if entry is entries[-1] else ""
                name = f"TOC{entry.level}" if entry.level else "TableofFigures"
                yield paragraph(start + line + end, f'<w:pStyle w:val="{name}"/>')

    def _passages(self, passages: Iterable[Passage], live: str) -> Iterator[str]:
        start, end = self._new_bookmark(live)
        for passage in passages:
            if isinstance(passage, Table):
                yield paragraph(start, "<w:keepNext/>" + spacing(0.2))
                yield from word.render_table(
                    passage, word.usable_width(wide=self._wide), int(self._size * passage.scale), self._text.cell
                )
                yield paragraph("", spacing(0.2))
            else:
                yield self._paragraph(passage, before=start)
            start = ""
        if end:
            yield paragraph(end, spacing(0.05))

    def _paragraph(self, passage: Paragraph, properties: str = "", before: str = "") -> str:
        runs = self._wrap_in_bookmark(self._text.paragraph_content_xml(passage), passage.mark)
        if 0 < passage.level <= MAX_TOC_LEVEL or passage.role in CAPTION_LISTS:
            number = next(self._entry_ids[passage.role])
            start, end = _bookmark(number, _toc_bookmark_name(number))
            runs = start + runs + end
        return paragraph(before + runs, self._text.properties(passage) + properties)

    def _wrap_in_bookmark(self, runs: str, mark: str) -> str:
        start, end = self._new_bookmark(mark)
        return start + runs + end

    def _new_bookmark(self, mark: str) -> tuple[str, str]:
        """Return the start and end tags of a bookmark for a mark, or two empty strings if there is no mark."""
        if not mark:
            return "", ""
        number = next(self._bookmark_ids)
        return _bookmark(number, bookmark_name(mark, number))


def _toc_bookmark_name(entry_index: int) -> str:
    return f"_Toc{entry_index + 1:09}"


def _bookmark(number: int, name: str) -> tuple[str, str]:
    return f'<w:bookmarkStart w:id="{number}" w:name="{name}"/>', f'<w:bookmarkEnd w:id="{number}"/>'


def book_styles(size: int) -> str:
    """Return Word's style definitions for text of this size."""

    def style(name: str, properties: str, share: float = 1, *, bold: bool = False, colour: str = "auto") -> str:
        key = name.title().replace("Toc", "TOC").replace(" Of ", "of").replace(" ", "")
        return (
            f'<w:style w:type="paragraph" w:styleId="{key}"><w:name w:val="{name}"/><w:basedOn w:val="Normal"/>'
            f"<w:qFormat/><w:pPr>{properties}</w:pPr>"
            f'<w:rPr>{word.character_properties(0, bold=bold)}<w:color w:val="{colour}"/>'
            f"{word.character_properties(round(size * share))}</w:rPr></w:style>"
        )

    def character_style(name: str, properties: str) -> str:
        return (
            f'<w:style w:type="character" w:styleId="{name.title().replace(" ", "")}"><w:name w:val="{name}"/>'
            f"<w:rPr>{properties}</w:rPr></w:style>"
        )

    def borders(space: int, eighths: int, *sides: str) -> str:
        lines = (f'<w:{side} w:val="single" w:sz="{eighths}" w:space="{space}" w:color="{_ACCENT}"/>' for side in sides)
        return f"<w:pBdr>{''.join(lines)}</w:pBdr>"

    def heading(name: str, level: int, outline: str = "") -> str:
        share, above, below = _HEADINGS[min(level, len(_HEADINGS)) - 1]
        chapter_start = centred = ""
        if level == 1:
            chapter_start = "<w:pageBreakBefore/>" + borders(4, 8, "bottom")
            centred = ALIGNMENT_XML["center"]
        heading_spacing = (
            f'<w:spacing w:before="{above}" w:after="{below}"'
            f' w:line="{round(LINE_HEIGHT * share)}" w:lineRule="exact"/>'
        )
        indent = f'<w:ind w:left="{max(level - MAX_TOC_LEVEL - 1, 0) * _INDENT_STEP // 2}"/>'
        properties = f"<w:keepNext/><w:keepLines/>{chapter_start}{heading_spacing}{indent}{centred}{outline}"
        return style(name, properties, share, bold=True, colour=_ACCENT if level <= MAX_TOC_LEVEL else "auto")

    cover_spacing = f'<w:spacing w:before="3600" w:after="800" w:line="{2 * LINE_HEIGHT}" w:lineRule="exact"/>'
    dotted_tab = f'<w:tabs><w:tab w:val="right" w:leader="dot" w:pos="{word.usable_width(wide=False)}"/></w:tabs>'
    return "".join(
        (
            '<w:style w:type="paragraph" w:default="1" w:styleId="Normal"><w:name w:val="Normal"/></w:style>',
            style("Body Text", f'<w:widowControl/><w:ind w:firstLine="{_INDENT_STEP}"/>'),
            style("List", f'<w:widowControl/><w:ind w:left="{2 * _INDENT_STEP}" w:hanging="{_INDENT_STEP}"/>'),
            style(
                "Cover Title",
                borders(24, 16, "top", "bottom") + cover_spacing + ALIGNMENT_XML["center"],
                2,
                bold=True,
                colour=_ACCENT,
            ),
            style("caption", '<w:keepLines/><w:spacing w:before="100"/>', bold=True),
            style("Source", '<w:spacing w:after="120" w:line="340" w:lineRule="exact"/>', 0.85),
            style("Figure", f'<w:spacing w:before="120" w:line="240" w:lineRule="auto"/>{ALIGNMENT_XML["center"]}'),
            style("Table Text", ""),
            style("Table Number", ALIGNMENT_XML["right"]),
            style("Table Heading", "<w:keepNext/>" + ALIGNMENT_XML["center"], bold=True),
            style("Auto Landscape", ""),
            style("table of figures", dotted_tab),
            style("footnote text", spacing(0.7), 0.8),
            character_style("footnote reference", '<w:vertAlign w:val="superscript"/>'),
            character_style("Hyperlink", f'<w:color w:val="{_ACCENT}"/><w:u w:val="single"/>'),
            heading("TOC Heading", 1),
            *(
                heading(f"heading {depth + 1}", depth + 1, f'<w:outlineLvl w:val="{depth}"/>')
                for depth in range(DEEPEST_HEADING)
            ),
            *(
                style(f"toc {depth + 1}", f'{dotted_tab}<w:ind w:left="{depth * _INDENT_STEP}"/>', bold=not depth)
                for depth in range(MAX_TOC_LEVEL)
            ),
        )
    )
