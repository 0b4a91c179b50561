"""Renders forms as a Word file for reading and for committee folders.

A sheet is one filled-in form, and a `wide` sheet is printed in landscape. Lengths are twentieths of a point and text
sizes are half points, as in Word's XML. All text is escaped, never used as markup.
"""

from __future__ import annotations

import io
import zipfile
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from html import escape
from itertools import groupby
from typing import Final

from saanphaen.workflows.core.files.image_size import PNG_START
from saanphaen.workflows.core.files.xml_characters import INVALID_IN_XML
from saanphaen.workflows.plans.documents.rendering.filled_forms import DRAFT, Cell, Forms, Sheet, Table
from saanphaen.workflows.plans.documents.rendering.pdf import qr_code
from saanphaen.workflows.plans.documents.rendering.style import BUNDLED_FONT, Digits, DocumentStyle, font_size_in_points
from saanphaen.workflows.plans.documents.rendering.word_fonts import FONT_TARGETS, font_entry, font_file

OFFICIAL_FONT: Final = "TH SarabunPSK"
"""The font of official letters, which is installed on government computers."""

_OPEN_XML: Final = "http://schemas.openxmlformats.org"
_RELATIONSHIPS: Final = f"{_OPEN_XML}/officeDocument/2006/relationships"
NAMESPACES: Final = (
    f'xmlns:w="{_OPEN_XML}/wordprocessingml/2006/main" xmlns:r="{_RELATIONSHIPS}"'
    ' xmlns:v="urn:schemas-microsoft-com:vml"'
)
_PART_TYPES: Final = {"cover": "header"}  # the types of the parts whose name is not their type
_SETTINGS: Final = (
    f'<w:settings {NAMESPACES}>{{}}<w:compat><w:compatSetting w:name="compatibilityMode" '
    'w:uri="http://schemas.microsoft.com/office/word" w:val="15"/></w:compat></w:settings>'
)
_SEPARATORS: Final = '<w:footnotePr><w:footnote w:id="-1"/><w:footnote w:id="0"/></w:footnotePr>'
_DRAWING: Final = f"{_OPEN_XML}/drawingml/2006"
_DRAWING_UNITS: Final = 635  # drawing units (EMU) per twentieth of a point
# The sides of an A4 page, in twentieths of a point.
_A4_SHORT_SIDE = 11906
_A4_LONG_SIDE = 16838
LINE_HEIGHT: Final = 426  # 21.3 points, regardless of the font
_MAX_UNSPLIT_CELL_LENGTH: Final = 300  # a row stays on one page if no cell has more characters
# The left and right margin, by whether the page is landscape.
_MARGINS: Final = {True: 680, False: 1134}
ALIGNMENT_XML: Final = {
    "left": "",
    "center": '<w:jc w:val="center"/>',
    "right": '<w:jc w:val="right"/>',
    "justify": '<w:jc w:val="thaiDistribute"/>',
}
_BORDERS: Final = "".join(
    f'<w:{side} w:val="single" w:sz="4"/>' for side in ("top", "left", "bottom", "right", "insideH", "insideV")
)


CellWriter = Callable[[Cell, int, str, bool], str]
"""Writes a cell's `parts`, given the text size, the line spacing and whether it is a header."""


@dataclass(frozen=True, slots=True)
class BookParts:
    """The additional parts of a Word file that is a book. The keys are relationship IDs."""

    styles: str
    xml: Mapping[str, str]
    pictures: Mapping[str, bytes]
    links: Mapping[str, str]


def escaped(text: str) -> str:
    """Escape text for use in an XML element or attribute."""
    return escape(INVALID_IN_XML.sub(" ", text))


def named_font(style: DocumentStyle) -> str:
    """Return the font for letters and Excel files, which name a font without embedding it."""
    return OFFICIAL_FONT if style.font == BUNDLED_FONT else style.font


def body_text_size(style: DocumentStyle) -> int:
    """Return the usual size of text, in half points."""
    return round(2 * font_size_in_points(style.font))


def usable_width(*, wide: bool) -> int:
    """Return the width between the margins."""
    return (_A4_LONG_SIDE if wide else _A4_SHORT_SIDE) - 2 * _MARGINS[wide]


def as_word(forms: Forms, style: DocumentStyle) -> bytes:
    """Return the project summary form and the project briefs as one Word file."""
    all_sheets = [*forms.summary, *forms.briefs]
    return build_docx(
        "".join(render_sheets(all_sheets, style)) + section_end(style, wide=all_sheets[-1].wide, is_last=True),
        forms,
        style,
    )


def build_docx(
    body: str, forms: Forms, style: DocumentStyle, *, book: BookParts | None = None, emblem: bytes | None = None
) -> bytes:
    """Package the XML of a document body as a Word file.

    For a book, pass its additional parts as `book`. For a letter, pass `emblem`, even if it is empty. Books and letters
    have no page number on the first page.
    """
    font = escape(style.font)
    size = body_text_size(style)
    page_number = f'<w:fldSimple w:instr="PAGE">{text_run_xml(style.number(1), size)}</w:fldSimple>'
    is_letter = emblem is not None
    fonts = FONT_TARGETS if style.font == BUNDLED_FONT else {}
    header_runs = text_run_xml("- ", size) + page_number + text_run_xml(" -\n", size) if is_letter else page_number
    embed_fonts = "<w:embedTrueTypeFonts/>" if fonts else ""
    word_parts = {
        "styles": _styles(font, size, book.styles if book else ""),
        "header": _header(forms, font, header_runs),
        "footer": _footer(forms, size),
    }
    if book or is_letter:
        word_parts["cover"] = _header(forms, font, "")
    word_parts["settings"] = _SETTINGS.format(embed_fonts + (_SEPARATORS if book else ""))
    if fonts:
        word_parts["fontTable"] = f"<w:fonts {NAMESPACES}>{font_entry()}</w:fonts>"
    pictures_by_relation: Mapping[str, bytes] = {}
    if book:
        word_parts.update(book.xml)
        pictures_by_relation = book.pictures
    elif emblem:
        pictures_by_relation = {"image": emblem}
    targets = {name: f"{name}.xml" for name in word_parts} | dict(book.links if book else {})
    pictures = {}
    for name, picture in pictures_by_relation.items():
        stem = f"media/{name}" if book else "emblem"
        extension = "png" if picture.startswith(PNG_START) else "jpeg"
        targets[name] = f"{stem}.{extension}"
        pictures[targets[name]] = picture
    parts = {
        "[Content_Types].xml": _content_types(word_parts),
        "_rels/.rels": _relations({"officeDocument": "word/document.xml"}),
        "word/_rels/document.xml.rels": _relations(targets),
        "word/document.xml": f"<w:document {NAMESPACES}><w:body>{body}</w:body></w:document>",
        **{f"word/{name}.xml": xml for name, xml in word_parts.items()},
    }
    if fonts:
        parts["word/_rels/fontTable.xml.rels"] = _relations(fonts)
    if forms.has_qr:
        parts["word/_rels/footer.xml.rels"] = _relations({"image": "qr.png"})
        pictures["qr.png"] = qr_code(forms.imprint.address)
    return _zip_parts(parts, pictures, fonts)


def _zip_parts(parts: Mapping[str, str], pictures: Mapping[str, bytes], fonts: Mapping[str, str]) -> bytes:
    """Write the XML parts, the pictures and the embedded fonts into a ZIP archive."""
    file = io.BytesIO()
    with zipfile.ZipFile(file, "w") as archive:
        for name, xml in parts.items():
            declared = f'<?xml version="1.0" encoding="UTF-8" standalone="yes"?>\n{xml}'
            archive.writestr(zipfile.ZipInfo(name), declared, zipfile.ZIP_DEFLATED)
        for name, picture in pictures.items():
            archive.writestr(zipfile.ZipInfo(f"word/{name}"), picture)
        for relation, name in fonts.items():
            archive.writestr(zipfile.ZipInfo(f"word/{name}"), font_file(relation), zipfile.ZIP_DEFLATED)
    return file.getvalue()


def render_sheets(form_sheets: Sequence[Sheet], style: DocumentStyle) -> Iterator[str]:
    """Yield the XML of the sheets.

    Consecutive sheets with the same orientation form a section. The caller must end the last section.
    """
    for section_index, (wide, section_sheets) in enumerate(groupby(form_sheets, lambda sheet: sheet.wide)):
        if section_index:
            yield section_end(style, wide=not wide)
        for number, sheet in enumerate(section_sheets):
            yield from _render_sheet(sheet, body_text_size(style), starts_page=number > 0)


def section_end(
    style: DocumentStyle,
    *,
    wide: bool,
    has_cover: bool = False,
    is_last: bool = False,
    margins: str = "",
    properties: str = "",
) -> str:
    """Return the XML that ends a section and sets up its pages."""
    margins = margins or f'w:top="1020" w:right="{_MARGINS[wide]}" w:bottom="1470" w:left="{_MARGINS[wide]}"'
    digits = "thaiNumbers" if style.digits is Digits.THAI else "decimal"
    page = (
        f'w:w="{_A4_LONG_SIDE}" w:h="{_A4_SHORT_SIDE}" w:orient="landscape"'
        if wide
        else f'w:w="{_A4_SHORT_SIDE}" w:h="{_A4_LONG_SIDE}"'
    )
    cover = '<w:headerReference w:type="first" r:id="cover"/><w:footerReference w:type="first" r:id="footer"/>'
    cover_references = cover if has_cover else ""
    title_page = "<w:titlePg/>" if has_cover else ""
    section = (
        f'<w:sectPr>{cover_references}<w:headerReference w:type="default" r:id="header"/>'
        f'<w:footerReference w:type="default" r:id="footer"/>'
        f'<w:footnotePr><w:numFmt w:val="{digits}"/></w:footnotePr><w:pgSz {page}/>'
        f'<w:pgMar {margins} w:header="450" w:footer="400" w:gutter="0"/><w:pgNumType w:fmt="{digits}"/>'
        f"{title_page}</w:sectPr>"
    )
    properties += spacing(0.05)
    return paragraph("", properties) + section if is_last else paragraph("", properties + section)


def _render_sheet(sheet: Sheet, size: int, *, starts_page: bool) -> Iterator[str]:
    yield paragraph(
        text_run_xml(sheet.form, size, bold=True),
        ("<w:pageBreakBefore/>" if starts_page else "") + ALIGNMENT_XML["right"],
    )
    for title in sheet.title:
        yield paragraph(text_run_xml(title, round(size * 1.125), bold=True), ALIGNMENT_XML["center"])
    for label, text in sheet.lines:
        yield paragraph(
            text_run_xml(f"{label}: ", size, bold=True) + text_run_xml(text, size),
            '<w:ind w:left="400" w:hanging="400"/>',
        )
    for table in sheet.tables:
        yield paragraph("", spacing(0.4))
        yield from render_table(table, usable_width(wide=sheet.wide), int(size * table.scale))
    for note in sheet.notes:
        yield paragraph(text_run_xml(note, size), '<w:spacing w:before="160"/>')


def render_table(table: Table, table_width: int, size: int, write_cell: CellWriter | None = None) -> Iterator[str]:
    """Yield the XML of a table that is `table_width` wide.

    A cell spans `across` columns and `down` rows. If its `leads` is set, the cell is a heading of that level for the
    rows below it, and stays on their page.
    """
    widths = [table_width * share // sum(table.widths) for share in table.widths]
    yield (
        f'<w:tbl><w:tblPr><w:tblW w:w="{table_width}" w:type="dxa"/><w:tblBorders>{_BORDERS}</w:tblBorders>'
        '<w:tblLayout w:type="fixed"/><w:tblCellMar><w:left w:w="60" w:type="dxa"/><w:right w:w="60" w:type="dxa"/>'
        "</w:tblCellMar></w:tblPr><w:tblGrid>"
    )
    yield from (f'<w:gridCol w:w="{width}"/>' for width in widths)
    yield "</w:tblGrid>"
    rows: list[dict[int, str]] = [{} for _row in (*table.head, *table.rows)]
    source_rows = (*table.head, *table.rows)
    line_spacing = spacing(table.scale * 0.9)
    for row, column, cell in table.placed():
        keep_with_next = "<w:keepNext/>" if row < len(table.head) or source_rows[row][0].leads else ""
        width = sum(widths[column : column + cell.across])
        span = f'<w:tcW w:w="{width}" w:type="dxa"/><w:gridSpan w:val="{cell.across}"/>'
        is_header = row < len(table.head)
        content = (
            write_cell(cell, size, line_spacing, is_header)
            if write_cell and cell.parts
            else _cell_paragraphs(cell, size, keep_with_next + line_spacing, is_header=is_header)
        )
        merged = '<w:vMerge w:val="restart"/>' if cell.down > 1 else ""
        shaded = '<w:shd w:val="clear" w:fill="EBEBEB"/><w:vAlign w:val="center"/>' if is_header else ""
        rows[row][column] = f"<w:tc><w:tcPr>{span}{merged}{shaded}</w:tcPr>{content}</w:tc>"
        for below in range(1, cell.down):
            rows[row + below][column] = f"<w:tc><w:tcPr>{span}<w:vMerge/></w:tcPr>{paragraph('', line_spacing)}</w:tc>"
    for number, cells in enumerate(rows):
        keep_on_one_page = (
            "<w:cantSplit/>"
            if all(len(cell.text) <= _MAX_UNSPLIT_CELL_LENGTH and not cell.long for cell in source_rows[number])
            else ""
        )
        repeats = "<w:tblHeader/>" if number < len(table.head) else ""
        cells_xml = "".join(cells[column] for column in sorted(cells))
        yield f"<w:tr><w:trPr>{keep_on_one_page}{repeats}</w:trPr>{cells_xml}</w:tr>"
    yield "</w:tbl>"


def _cell_paragraphs(cell: Cell, size: int, properties: str, *, is_header: bool) -> str:
    """Return one paragraph for each line of a cell's text.

    Lines that begin with a tab are indented. In an `outlined` cell, the other lines are bold.
    """
    indent = 200 * max(cell.leads - 1, 0)
    return "".join(
        paragraph(
            text_run_xml(
                line.lstrip("\t"), size, bold=is_header or cell.bold or (cell.outlined and not line.startswith("\t"))
            ),
            properties
            + _indent(400 if line.startswith("\t") else indent)
            + ALIGNMENT_XML["center" if is_header else cell.align],
        )
        for line in cell.text.split("\n")
    )


def _indent(width: int) -> str:
    return f'<w:ind w:left="{width}"/>' if width else ""


def spacing(share: float) -> str:
    """Return the XML that sets the line height to a share of the usual height."""
    return f'<w:spacing w:line="{round(LINE_HEIGHT * share)}" w:lineRule="exact"/>'


def paragraph(runs: str, properties: str = "") -> str:
    """Return the XML of a paragraph. Both arguments are XML."""
    return f"<w:p><w:pPr>{properties}</w:pPr>{runs}</w:p>"


def character_properties(size: int, *, bold: bool = False, italic: bool = False) -> str:
    """Return the XML for character formatting. With size 0, the paragraph's style sets the size."""
    properties = ""
    if bold:
        properties += "<w:b/><w:bCs/>"
    if italic:
        properties += "<w:i/><w:iCs/>"
    if size:
        properties += f'<w:sz w:val="{size}"/><w:szCs w:val="{size}"/>'
    return properties


def text_run_xml(text: str, size: int, *, bold: bool = False, italic: bool = False) -> str:
    """Return the XML of a run, which is Word's term for text in one size and weight."""
    return formatted_run_xml(text, character_properties(size, bold=bold, italic=italic))


def formatted_run_xml(text: str, properties: str) -> str:
    """Return the XML of a run with the given properties.

    The run is marked as complex script, because Word otherwise does not break Thai text into words.
    """
    lines = "<w:br/>".join(f'<w:t xml:space="preserve">{escaped(line)}</w:t>' for line in text.split("\n"))
    return f"<w:r><w:rPr>{properties}<w:cs/></w:rPr>{lines}</w:r>"


def drawing(relation: str, number: int, width: float, height: float, alt: str) -> str:
    """Return a run with a picture. Its size is in twentieths of a point, and its `number` is unique in the file."""
    extent = f'cx="{round(width * _DRAWING_UNITS)}" cy="{round(height * _DRAWING_UNITS)}"'
    name = f'id="{number}" name="Picture {number}"'
    return (
        f'<w:r><w:drawing><wp:inline xmlns:wp="{_DRAWING}/wordprocessingDrawing" xmlns:a="{_DRAWING}/main" '
        f'xmlns:pic="{_DRAWING}/picture"><wp:extent {extent}/><wp:docPr {name} descr="{escaped(alt)}"/><a:graphic>'
        f'<a:graphicData uri="{_DRAWING}/picture"><pic:pic><pic:nvPicPr><pic:cNvPr {name}/><pic:cNvPicPr/>'
        f'</pic:nvPicPr><pic:blipFill><a:blip r:embed="{relation}"/><a:stretch><a:fillRect/></a:stretch></pic:blipFill>'
        f'<pic:spPr><a:xfrm><a:off x="0" y="0"/><a:ext {extent}/></a:xfrm><a:prstGeom prst="rect"><a:avLst/>'
        "</a:prstGeom></pic:spPr></pic:pic></a:graphicData></a:graphic></wp:inline></w:drawing></w:r>"
    )


def _header(forms: Forms, font: str, page: str) -> str:
    watermark = (
        '<w:r><w:pict><v:shapetype id="_x0000_t136" coordsize="21600,21600" path="m0,0l21600,0m0,21600l21600,21600e" '
        'xmlns:o="urn:schemas-microsoft-com:office:office" o:spt="136"><v:path textpathok="t"/>'
        '<v:textpath on="t" fitshape="t"/></v:shapetype>'
        '<v:shape id="PowerPlusWaterMarkObject1" type="#_x0000_t136" fillcolor="silver" stroked="f" '
        'style="position:absolute;width:300pt;height:200pt;rotation:325;z-index:-1;mso-position-horizontal:center;'
        "mso-position-horizontal-relative:margin;mso-position-vertical:center;"
        f'mso-position-vertical-relative:margin"><v:fill opacity=".5"/><v:textpath style="font-family:&quot;{font}'
        f'&quot;;font-size:1pt" string="{DRAFT}"/></v:shape></w:pict></w:r>'
    )
    header_runs = page + (watermark if forms.is_draft else "")
    return f"<w:hdr {NAMESPACES}>{paragraph(header_runs, ALIGNMENT_XML['center'])}</w:hdr>"


def _footer(forms: Forms, size: int) -> str:
    qr_picture = (
        '<w:r><w:pict><v:rect stroked="f" alt="QR" style="position:absolute;margin-top:-14pt;width:48pt;height:48pt;'
        'mso-position-horizontal:right;mso-position-horizontal-relative:margin"><v:imagedata r:id="image"/>'
        "</v:rect></w:pict></w:r>"
    )
    runs = text_run_xml("\n".join(forms.foot), round(size * 0.75))
    properties = spacing(0.7)
    if forms.has_qr:
        runs = qr_picture + runs
        properties += '<w:ind w:right="1100"/>'
    return f"<w:ftr {NAMESPACES}>{paragraph(runs, properties)}</w:ftr>"


def _styles(font: str, size: int, extra_styles: str) -> str:
    return (
        f'<w:styles {NAMESPACES}><w:docDefaults><w:rPrDefault><w:rPr><w:rFonts w:ascii="{font}" w:hAnsi="{font}" '
        f'w:cs="{font}"/><w:sz w:val="{size}"/><w:szCs w:val="{size}"/><w:lang w:val="en-US" w:bidi="th-TH"/>'
        f"</w:rPr></w:rPrDefault><w:pPrDefault><w:pPr>{spacing(1)}</w:pPr></w:pPrDefault></w:docDefaults>"
        f"{extra_styles}</w:styles>"
    )


def _relations(targets: dict[str, str]) -> str:
    """Return a relationships part. Each relationship's type is derived from its ID."""
    relationships = (
        f'<Relationship Id="{name}" Type="{_RELATIONSHIPS}/{_PART_TYPES.get(name, name.rstrip("0123456789"))}" '
        f'Target="{escaped(target)}"' + (' TargetMode="External"/>' if name.startswith("hyperlink") else "/>")
        for name, target in targets.items()
    )
    return f'<Relationships xmlns="{_OPEN_XML}/package/2006/relationships">{"".join(relationships)}</Relationships>'


def _content_types(parts: Iterable[str]) -> str:
    prefix = "application/vnd.openxmlformats-"
    kinds = {"document": "document.main", **{name: _PART_TYPES.get(name, name) for name in parts}}
    overrides = (
        f'<Override PartName="/word/{name}.xml" ContentType="{prefix}officedocument.wordprocessingml.{kind}+xml"/>'
        for name, kind in kinds.items()
    )
    return (
        f'<Types xmlns="{_OPEN_XML}/package/2006/content-types"><Default Extension="png" ContentType="image/png"/>'
        '<Default Extension="jpeg" ContentType="image/jpeg"/>'
        f'<Default Extension="odttf" ContentType="{prefix}officedocument.obfuscatedFont"/>'
        f'<Default Extension="rels" ContentType="{prefix}package.relationships+xml"/>'
        f'<Default Extension="xml" ContentType="application/xml"/>{"".join(overrides)}</Types>'
    )
