"""Renders forms, books and letters as PDF with Typst, which runs in a process of its own.

Typst gets all texts as data for a template. It may not open files and accepts only text as input, so images are
converted for it first. An `order` is the request to that process: the template's source, its inputs and the timestamp
(`at`) of the output.

Thai has no spaces between words, so the `_mark_*` functions insert invisible word boundaries at which lines may break.
With `places=True`, they also recognise place names.
"""

from __future__ import annotations

import base64
import calendar
import datetime as dt
import io
import re
import signal
import subprocess
import time
from collections.abc import Callable, Mapping, Sequence
from contextlib import suppress
from dataclasses import replace
from functools import lru_cache
from itertools import islice
from pathlib import Path
from typing import TYPE_CHECKING, Any, Final, NamedTuple

import orjson

from saanphaen.workflows.core.files.limited_process import LimitedScript
from saanphaen.workflows.core.files.scratch import scratch_folder
from saanphaen.workflows.core.richtext.blocks import Run
from saanphaen.workflows.core.richtext.line_breaks import mark_word_boundaries
from saanphaen.workflows.plans.documents.errors import FontRefused, NotPrinted, PrintProblem
from saanphaen.workflows.plans.documents.rendering.filled_forms import DRAFT, Cell, Forms, Row, Sheet, Table
from saanphaen.workflows.plans.documents.rendering.letter_layout import Letter, LetterBlock
from saanphaen.workflows.plans.documents.rendering.paragraphs import Paragraph, encoded_url
from saanphaen.workflows.plans.documents.rendering.style import (
    BUNDLED_FONT,
    DocumentStyle,
    font_size_in_points,
    shipped_source,
)
from saanphaen.workflows.plans.documents.rendering.turns import printing_turn

if TYPE_CHECKING:
    from saanphaen.workflows.plans.documents.rendering.passages import Book, Passage

_PIXELS_PER_POINT: Final = 250 / 72
_OVERSIZED: Final = 1.5  # a smaller excess is not worth encoding the image again

CPU_SECONDS: Final = 30
"""The CPU time allowed for every 500 projects and for a book's chapters.

The wall-clock limit is four times as long.
"""
MAX_MEMORY: Final = 2 * 1024**3
_PROJECTS_PER_ALLOWANCE: Final = 500
_WALL_CLOCK_FACTOR: Final = 4
_POLL_SECONDS: Final = 0.1
_HERE: Final = Path(__file__).parent
_IMPORTS: Final = re.compile(r"""\b(?:import|include)\s*\(?\s*"|"@\w+/""")
_ERROR_LINE: Final = re.compile(r"┌─ .*?:(\d+):\d+")
_MAX_MESSAGE_LENGTH: Final = 300
_TOC_PAGES: Final = re.compile(rb"<pdf:Keywords>contents([ 0-9]*)</pdf:Keywords>")
"""The book template reports the page numbers of its contents in the PDF keywords.

Querying Typst afterwards would typeset all pages again.
"""
_CHARTS: Final = """#set page(width: auto, height: auto, margin: 0pt)
#for svg in json(bytes(sys.inputs.charts)) { page(image(bytes(svg), format: "svg", width: 17cm)) }"""
_CHART_PPI: Final = 220
_MAX_REPORTED: Final = 20

Warn = Callable[[NotPrinted], None]
"""Receives a warning about a book that is printed nevertheless."""


class _Output(NamedTuple):
    files: list[bytes]
    missing_characters: frozenset[str]  # the characters that no font has
    pdfa_error: str  # why the file is not PDF/A


def as_pdf(forms: Forms, style: DocumentStyle, content: bytes) -> bytes:
    """Return the project summary form and the project briefs as one PDF.

    `content` is the plan's content as JSON, which the template may read.

    Raises:
        NotPrinted: The template fails, or needs too much time or memory.
    """
    sheets = [_mark_sheet(sheet) for sheet in (*forms.summary, *forms.briefs)]
    return _render_template(forms, style, content, {"sheets": sheets}, CPU_SECONDS).files[0]


def as_pdf_book(
    book: Book, style: DocumentStyle, content: bytes, warn: Warn = lambda _warning: None, earlier: Sequence[bytes] = ()
) -> tuple[bytes, list[int]]:
    """Return a plan book, and the page of each entry of its contents.

    If one of the `earlier` PDFs differs from the book only in lacking the signature, only the cover is typeset.

    Raises:
        NotPrinted: The template fails, or needs too much time or memory.
    """
    from saanphaen.workflows.plans.documents.rendering.reused_pages import FINGERPRINT_KEY, book_fingerprint, find_book

    is_plain = book.is_plain and not any(passage.landscape for passage in book.passages)
    if not (style.supports_books if is_plain else style.supports_rich_books):
        if style.supports_books:
            warn(NotPrinted(PrintProblem.OLD_TEMPLATE, style.version))
        style = replace(style, source=shipped_source())
    output = None
    information = {}
    if style.has_builtin_template:
        fingerprint = book_fingerprint(book, style)
        if unsigned := find_book(earlier, fingerprint):
            output = _reuse_book(unsigned, book, style)
        if not book.forms.imprint.signature:
            information[FINGERPRINT_KEY] = fingerprint
    (pdf,), missing, not_archival = output or _typeset_book(book, style, content, information)
    pages = [int(page) for keywords in _TOC_PAGES.findall(pdf)[-1:] for page in keywords.split()]
    if len(pages) != len(book.entries):
        raise NotPrinted(PrintProblem.TEMPLATE, f"its keywords name {len(pages)} pages of {len(book.entries)}")
    if missing and (places := _describe_missing_characters(missing, book)):
        warn(NotPrinted(PrintProblem.CHARACTER, places))
    if not_archival:
        warn(NotPrinted(PrintProblem.NOT_ARCHIVAL, not_archival[:_MAX_MESSAGE_LENGTH]))
    return pdf, pages


def _typeset_book(book: Book, style: DocumentStyle, content: bytes, information: Mapping[str, str]) -> _Output:
    from saanphaen.workflows.plans.documents.rendering.passages import CAPTION_LISTS, Appendix

    book_data = {
        "title": mark_word_boundaries(book.title),
        "cover": [*map(mark_word_boundaries, book.cover)],
        "contents": book.contents,
        "lists": [(role, title) for role, title in CAPTION_LISTS.items() if book.captions(role)],
        "passages": [*map(_mark_passage, book.passages)],
        "appendices": [
            Appendix(mark_word_boundaries(appendix.title), [*map(_mark_sheet, appendix.sheets)])
            for appendix in book.appendices
        ],
    }
    images = svg_images(book)
    seconds = 2 * CPU_SECONDS + len(images)
    return _render_template(
        book.forms, style, content, {"book": book_data}, seconds, images=images, information=information
    )


def _reuse_book(unsigned: bytes, book: Book, style: DocumentStyle) -> _Output | None:
    """Return an earlier print with the book's signature, if any, on its cover. None means that it cannot be used."""
    from saanphaen.workflows.plans.documents.rendering.reused_pages import with_cover

    if not book.forms.imprint.signature:
        return _Output([unsigned], frozenset(), "")
    empty = _typeset_book(replace(book, passages=(), appendices=()), style, b"{}", {})
    signed = with_cover(unsigned, empty.files[0])
    return empty._replace(files=[signed]) if signed and not empty.pdfa_error else None


def _describe_missing_characters(characters: frozenset[str], book: Book) -> str:
    occurrences = dict.fromkeys(
        f"{character} [U+{ord(character):04X}] {place}"
        for place, text in book.texts()
        for character in sorted(characters.intersection(text))
        if not character.isspace()
    )
    description = "; ".join(islice(occurrences, _MAX_REPORTED))
    if len(occurrences) > _MAX_REPORTED:
        description += " …"
    return description


def as_pdf_letter(letter: Letter, style: DocumentStyle) -> bytes:
    """Return an official letter as PDF.

    Raises:
        NotPrinted: The template fails, or needs too much time or memory.
    """
    blocks = letter_blocks(letter)
    style = style if style.supports_letters else replace(style, source=shipped_source())
    return _render_template(
        letter.forms, style, b"{}", {"letter": {"blocks": blocks, "emblem": list(letter.emblem)}}, CPU_SECONDS
    ).files[0]


def letter_blocks(letter: Letter) -> list[LetterBlock | Table]:
    """Return a letter's blocks with the word boundaries that the template needs."""
    return [
        _mark_table(block)
        if isinstance(block, Table)
        else replace(block, text=mark_word_boundaries(block.text, places=True), label=mark_word_boundaries(block.label))
        for block in letter.blocks
    ]


def as_pdf_copies(letter: Letter, copies: Sequence[Mapping[str, object]], style: DocumentStyle) -> bytes:
    """Return one PDF with a personalised copy of a letter for each recipient, or raise `NotPrinted`.

    `copies` has the structure that the template `personal_letters.typ` expects.
    """
    source = shipped_source() + (_HERE / "personal_letters.typ").read_text("utf-8")
    data = {"personal": {"copies": copies, "emblem": list(letter.emblem)}}
    return _render_template(letter.forms, replace(style, source=source), b"{}", data, CPU_SECONDS).files[0]


def as_pdf_report(page: Mapping[str, object], passages: Sequence[Passage], forms: Forms, style: DocumentStyle) -> bytes:
    """Return a report with the `page` settings that `report.typ` reads, or raise `NotPrinted`."""
    data = {**page, "passages": [*map(_mark_passage, passages)]}
    source = shipped_source() + (_HERE / "report.typ").read_text("utf-8")
    return _render_template(forms, replace(style, source=source), b"{}", {"report": data}, 2 * CPU_SECONDS).files[0]


def _render_template(
    forms: Forms,
    style: DocumentStyle,
    content: bytes,
    pages: Mapping[str, object],
    seconds: int,
    *,
    images: Mapping[str, bytes] | None = None,
    information: Mapping[str, str] | None = None,
) -> _Output:
    """Render the style's template with the title, the footer and the data in `pages`.

    A template may not import files.
    """
    if match := _IMPORTS.search(style.source):
        line = style.source.count("\n", 0, match.start()) + 1
        raise NotPrinted(PrintProblem.IMPORTS, "a template may not import anything", line)
    data = {
        "title": forms.imprint.title,
        "foot": forms.foot,
        "mark": DRAFT if forms.is_draft else None,
        "qr": list(qr_code(forms.imprint.address)) if forms.has_qr else None,
        "fonts": [style.font, BUNDLED_FONT],
        "points": font_size_in_points(style.font),
        "digits": list(style.number("0123456789")),
        "sheets": [],
        "book": None,
        "letter": None,
        **pages,
    }
    order = {
        "source": style.source,
        "inputs": {"forms": orjson.dumps(data, default=str).decode(), "content": content.decode()},
        "at": calendar.timegm(forms.imprint.day.timetuple()),
    }
    seconds += CPU_SECONDS * (len(forms.briefs) // _PROJECTS_PER_ALLOWANCE)
    return _render_files(order, style.font_files, seconds, images, information)


def render_builtin_template(source: str, template_data: Mapping[str, object], suffix: str, day: dt.date) -> bytes:
    """Render a built-in template as `pdf` or `png`. The same data and day give the same bytes.

    Raises:
        NotPrinted: The template fails, or needs too much time or memory.
    """
    order = {
        "source": source,
        "inputs": {"said": orjson.dumps(template_data).decode()},
        "at": calendar.timegm(day.timetuple()),
        "format": suffix,
    }
    return _render_files(order, (), CPU_SECONDS).files[0]


def as_pngs(charts: Sequence[str]) -> list[bytes]:
    """Return SVG drawings as PNG files, or raise `NotPrinted`."""
    inputs = {"charts": orjson.dumps(charts).decode()}
    order = {"source": _CHARTS, "inputs": inputs, "at": 0, "format": "png", "ppi": _CHART_PPI}
    return _render_files(order, (), CPU_SECONDS + len(charts)).files if charts else []


def _render_files(
    order: Mapping[str, object],
    custom_fonts: Sequence[bytes],
    seconds: int,
    images: Mapping[str, bytes] | None = None,
    information: Mapping[str, str] | None = None,
) -> _Output:
    """Typeset an order with the given and the bundled fonts, and make the text of any PDFs searchable.

    Only a PDF without warnings gets the document `information`, which marks it for reuse.
    """
    fonts = [*custom_fonts, *(path.read_bytes() for path in sorted(_HERE.glob("fonts/*.ttf")))]
    report, output = _typeset(order, fonts, seconds, images)
    if "error" in report:
        line_match = _ERROR_LINE.search(report["where"])
        raise NotPrinted(
            PrintProblem.TEMPLATE, report["error"][:_MAX_MESSAGE_LENGTH], int(line_match[1]) if line_match else None
        )
    files = [*map(io.BytesIO(output).read, report["sizes"])]
    if order.get("format", "pdf") == "pdf":
        from saanphaen.workflows.plans.documents.rendering.searchable_text import with_searchable_text

        if not information or report["missing"] or "not_archival" in report:
            information = {}
        files = [with_searchable_text(file, information) for file in files]
    return _Output(files, frozenset(report["missing"]), report.get("not_archival", ""))


def read_font_family(font: bytes) -> str:
    """Return the name of the font in a file.

    Raises:
        FontRefused: The file contains no font.
    """
    try:
        families: list[str] = _typeset({}, [font], CPU_SECONDS)[0]["families"]
    except NotPrinted as error:
        raise FontRefused from error
    if not families or not families[0].isprintable():
        raise FontRefused
    return families[0]


@lru_cache(maxsize=1)
def qr_code(url: str) -> bytes:
    """Return the QR code of a URL as PNG."""
    import segno

    file = io.BytesIO()
    segno.make(url, error="m", micro=False).save(file, kind="png", scale=8, border=2, light="#fff")
    return file.getvalue()


def _mark_passage(passage: Passage) -> Passage:
    return _mark_table(passage) if isinstance(passage, Table) else _mark_paragraph(passage, places=True)


def _mark_paragraph(paragraph: Paragraph, *, places: bool = False) -> Paragraph:
    runs = [
        replace(
            run,
            text=mark_word_boundaries(run.text.replace("\t", " "), places=places),
            footnote=mark_word_boundaries(run.footnote),
            link=encoded_url(run.link),
        )
        for run in paragraph.runs
    ]
    return replace(paragraph, runs=runs)


def _mark_cell(cell: Cell) -> Cell:
    if cell.parts:
        # Plain text is faster to typeset.
        is_plain = cell.parts == [Paragraph((Run(text=cell.text),))] and "\t" not in cell.text
        cell = replace(cell, parts=() if is_plain else [*map(_mark_paragraph, cell.parts)])
    marked_text = mark_word_boundaries(cell.text, places=cell.places)
    # The template prints `words`, the text with word boundaries, if it is set.
    return replace(cell, words=marked_text) if marked_text != cell.text else cell


def _mark_table(table: Table) -> Table:
    def mark_rows(rows: Sequence[Row]) -> list[Row]:
        return [[*map(_mark_cell, row)] for row in rows]

    return replace(table, head=mark_rows(table.head), rows=mark_rows(table.rows))


def _mark_sheet(sheet: Sheet) -> Sheet:
    tables = [*map(_mark_table, sheet.tables)]
    return replace(
        sheet,
        tables=tables,
        words=[*map(mark_word_boundaries, (*(text for _label, text in sheet.lines), *sheet.notes))],
    )


def _typeset(
    order: Mapping[str, object], fonts: Sequence[bytes], seconds: int, images: Mapping[str, bytes] | None = None
) -> tuple[dict[str, Any], bytes]:
    """Run the typesetter in a temporary folder, and return its JSON report and the bytes of its files."""
    try:
        with printing_turn(), scratch_folder() as folder:
            (folder / "fonts").mkdir()
            for number, font in enumerate(fonts):
                (folder / "fonts" / f"{number}.ttf").write_bytes(font)
            (folder / "images").mkdir()
            for sha256, image in (images or {}).items():
                (folder / "images" / sha256).write_bytes(image)
            (folder / "order.json").write_bytes(orjson.dumps(order))
            process = _run_typesetter(folder, seconds)
    except OSError as error:
        raise NotPrinted(PrintProblem.MACHINE, error.strerror or type(error).__name__) from error
    if b"memory allocation" in process.stderr or b"MemoryError" in process.stderr:
        raise _out_of_memory()
    if -process.returncode in {signal.SIGKILL, signal.SIGXCPU}:
        raise NotPrinted(PrintProblem.TIME, f"not done after {seconds} s")
    if process.returncode:
        raise NotPrinted(PrintProblem.MACHINE, f"the typesetter ended with {process.returncode}")
    report, _newline, output = process.stdout.partition(b"\n")
    return orjson.loads(report), output


def _run_typesetter(folder: Path, seconds: int) -> subprocess.CompletedProcess[bytes]:
    """Run the typesetter and watch its time and memory, because macOS does not enforce a memory limit."""
    import psutil

    typesetter = LimitedScript(_HERE / "typesetter.py", library="typst", cpu_seconds=seconds, memory_bytes=MAX_MEMORY)
    deadline = time.monotonic() + seconds * _WALL_CLOCK_FACTOR
    with subprocess.Popen(  # noqa: S603 (our own file; what people wrote is in the folder)
        typesetter.command(folder),
        # The typesetter must not inherit the installation's secrets.
        env={"RAYON_NUM_THREADS": "1", "MALLOC_ARENA_MAX": "1"},
        cwd=folder,
        stdin=subprocess.DEVNULL,
        stdout=subprocess.PIPE,
        stderr=subprocess.PIPE,
    ) as process:
        try:
            while time.monotonic() < deadline:
                with suppress(subprocess.TimeoutExpired):
                    output, errors = process.communicate(timeout=_POLL_SECONDS)
                    return subprocess.CompletedProcess(process.args, process.returncode, output, errors)
                # The process may have just ended, or the service may not be allowed to inspect processes.
                with suppress(psutil.Error, OSError):
                    if psutil.Process(process.pid).memory_info().rss > MAX_MEMORY:
                        raise _out_of_memory()
        finally:
            process.kill()
    raise NotPrinted(PrintProblem.TIME, f"not done after {seconds * _WALL_CLOCK_FACTOR} s")


def _out_of_memory() -> NotPrinted:
    return NotPrinted(PrintProblem.MEMORY, f"more than {MAX_MEMORY // 1024**2} MB of memory")


def svg_images(book: Book) -> dict[str, bytes]:
    """Return each image inside an SVG file, by hash. Large ones are reduced to print resolution."""
    widths = {picture.sha256: picture.width for picture in sorted(book.pictures(), key=lambda picture: picture.width)}
    return {sha256: _as_svg(book.images[sha256], width) for sha256, width in widths.items() if sha256}


def _as_svg(data: bytes, points: float) -> bytes:
    """Wrap a PNG or JPEG in SVG, shrinking it if it is too detailed for a width of `points`."""
    from PIL import Image

    with Image.open(io.BytesIO(data), formats=("PNG", "JPEG")) as image:
        kind = str(image.format).lower()
        pixels = max(round(points * _PIXELS_PER_POINT), 1)
        if image.width > pixels * _OVERSIZED:
            smaller = image if kind == "jpeg" else image.convert("RGBA" if image.has_transparency_data else "RGB")
            smaller.thumbnail((pixels, image.height), reducing_gap=1)
            smaller.save(file := io.BytesIO(), kind, quality=88, compress_level=3)
            data = file.getvalue()
    return (
        b'<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 100 100"><image width="100" height="100" '
        b'preserveAspectRatio="none" href="data:image/%b;base64,%b"/></svg>' % (kind.encode(), base64.b64encode(data))
    )
