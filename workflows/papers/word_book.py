"""The plan book as a Word file: headings have Word's styles, and the contents are a field that Word can renew."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from itertools import count
from typing import Final

from workflows.content.values import Run
from workflows.lists.formats.docx.marks import PART, bookmark_name, of_line
from workflows.papers import word
from workflows.papers.passages import LISTED, Book, Paragraph
from workflows.papers.sheets import Table
from workflows.papers.style import Style
from workflows.papers.word import ALIGNED, LINE, paragraph, run, spacing

_STEP: Final = 567  # a centimetre, by which lines are set in
_FIELD: Final = '<w:r><w:fldChar w:fldCharType="{}"/></w:r>'
_TAB: Final = "<w:r><w:tab/></w:r>"
_HEADINGS: Final = ((1.375, 0, 240), (1.125, 240, 60), (1, 160, 0), (1, 120, 0))
"""By level: the size as a share of the usual one, the room above and below."""


def as_word_book(book: Book, style: Style, pages: Sequence[int]) -> bytes:
    """Return a book; its contents have the `pages` of the PDF until Word has counted its own."""
    size = word.size_of(style)
    return word.packed("".join(_body(book, style, pages, size)), book.forms, style, book_styles=_styles(size))


def _body(book: Book, style: Style, pages: Sequence[int], size: int) -> Iterator[str]:
    tall = f'<w:spacing w:before="3600" w:after="600" w:line="{2 * LINE}" w:lineRule="exact"/>'
    marks = _Bookmarks(len(book.entries))
    title = marks.own(run(book.title, round(size * 1.75), bold=True), of_line(book.title))
    yield paragraph(title, tall + ALIGNED["center"])
    for line in book.cover:
        yield paragraph(marks.own(run(line, round(size * 1.125)), of_line(line)), spacing(1.5) + ALIGNED["center"])
    yield paragraph(run(book.contents, 0), '<w:pStyle w:val="TOCHeading"/>')
    yield from _contents(book.entries, [style.number(page) for page in pages])
    for one in book.passages:
        if isinstance(one, Table):
            yield paragraph("", "<w:keepNext/>" + spacing(0.3))
            yield from word.tabled(one, word.room_of(wide=False), int(size * one.scale))
            yield paragraph("", spacing(0.3))
        else:
            yield _heading(one, marks) if one.level else _text(one, marks)
    wide, is_first = False, True
    for appendix in book.appendices:
        yield word.section_end(style, wide=wide, has_cover=is_first)
        named = Paragraph([Run(text=appendix.title)], level=1, mark=PART)
        yield _heading(named, marks, '<w:pageBreakBefore w:val="0"/><w:spacing w:before="5000"/>')
        yield word.section_end(style, wide=False)
        yield from word.sheets(appendix.sheets, style)
        wide, is_first = appendix.sheets[-1].wide, False
    yield word.section_end(style, wide=wide, has_cover=is_first, is_last=True)


def _contents(entries: Sequence[Paragraph], pages: Sequence[str]) -> Iterator[str]:
    for mark, (entry, page) in enumerate(zip(entries, pages, strict=True)):
        number = _begin(rf"PAGEREF {_name(mark)} \h") + run(page, 0) + _FIELD.format("end")
        line = f'<w:hyperlink w:anchor="{_name(mark)}">{run(entry.runs[0].text, 0)}{_TAB}{number}</w:hyperlink>'
        begin = "" if mark else _begin(rf'TOC \o "1-{LISTED}" \h \z')
        end = _FIELD.format("end") if mark == len(entries) - 1 else ""
        yield paragraph(begin + line + end, f'<w:pStyle w:val="TOC{entry.level}"/>')


def _begin(field: str) -> str:
    said = f'<w:r><w:instrText xml:space="preserve"> {field} </w:instrText></w:r>'
    return _FIELD.format("begin") + said + _FIELD.format("separate")


def _name(mark: int) -> str:
    return f"_Toc{mark + 1:09}"


class _Bookmarks:
    """Those of the contents have the first ids."""

    def __init__(self, entries: int) -> None:
        self._listed, self._own = count(), count(entries)

    def listed(self, runs: str) -> str:
        number = next(self._listed)
        return self._around(runs, number, _name(number))

    def own(self, runs: str, mark: str) -> str:
        number = next(self._own) if mark else 0
        return self._around(runs, number, bookmark_name(mark, number)) if mark else runs

    @staticmethod
    def _around(runs: str, number: int, name: str) -> str:
        return f'<w:bookmarkStart w:id="{number}" w:name="{name}"/>{runs}<w:bookmarkEnd w:id="{number}"/>'


def _heading(one: Paragraph, marks: _Bookmarks, looks: str = "") -> str:
    said = marks.own(run(one.runs[0].text, 0), one.mark)
    said = marks.listed(said) if one.level <= LISTED else said
    return paragraph(said, f'<w:pStyle w:val="Heading{one.level}"/>{looks}')


def _text(one: Paragraph, marks: _Bookmarks) -> str:
    runs = marks.own("".join(run(part.text, 0, bold=part.bold, italic=part.italic) for part in one.runs), one.mark)
    looks = f'<w:pStyle w:val="{"List" if one.marker else "BodyText"}"/>{"<w:keepNext/>" * one.stays}'
    return paragraph(run(one.marker, 0) + _TAB + runs if one.marker else runs, looks)


def _styles(size: int) -> str:
    def style(name: str, looks: str, share: float = 1, *, bold: bool = False) -> str:
        return (
            f'<w:style w:type="paragraph" w:styleId="{name.title().replace("Toc", "TOC").replace(" ", "")}">'
            f'<w:name w:val="{name}"/><w:basedOn w:val="Normal"/><w:qFormat/><w:pPr>{looks}</w:pPr>'
            f"<w:rPr>{word.letters(round(size * share), bold=bold)}</w:rPr></w:style>"
        )

    def heading(name: str, level: int, outline: str = "") -> str:
        share, above, below = _HEADINGS[level - 1]
        begins, centred = ("<w:pageBreakBefore/>", ALIGNED["center"]) if level == 1 else ("", "")
        room = f'<w:spacing w:before="{above}" w:after="{below}" w:line="{round(LINE * share)}" w:lineRule="exact"/>'
        return style(name, f"<w:keepNext/><w:keepLines/>{begins}{room}{centred}{outline}", share, bold=True)

    dots = f'<w:tabs><w:tab w:val="right" w:leader="dot" w:pos="{word.room_of(wide=False)}"/></w:tabs>'
    return "".join((
        '<w:style w:type="paragraph" w:default="1" w:styleId="Normal"><w:name w:val="Normal"/></w:style>',
        style("Body Text", f'<w:widowControl/><w:ind w:firstLine="{_STEP}"/>'),
        style("List", f'<w:widowControl/><w:ind w:left="{2 * _STEP}" w:hanging="{_STEP}"/>'),
        heading("TOC Heading", 1),
        *(heading(f"heading {at + 1}", at + 1, f'<w:outlineLvl w:val="{at}"/>') for at in range(LISTED + 1)),
        *(
            style(f"toc {at + 1}", f'{dots}<w:ind w:left="{at * _STEP}"/>', bold=not at)
            for at in range(LISTED)
        ),
    ))  # fmt: skip
