"""Forms as a Word file, for reading and for the folders of committees; texts go in escaped, never as markup."""

from __future__ import annotations

import io
import zipfile
from collections.abc import Iterator
from html import escape
from itertools import groupby
from typing import Final

from workflows.papers.pdf import qr_code
from workflows.papers.sheets import DRAFT, Cell, Forms, Sheet, Table
from workflows.papers.style import BUNDLED_FONT, Digits, Style, points_of

USUAL_FONT: Final = "TH SarabunPSK"
"""What the computers of offices have; Word and Excel only name their font."""

_OPEN: Final = "http://schemas.openxmlformats.org"
_RELATED: Final = f"{_OPEN}/officeDocument/2006/relationships"
_NAMES: Final = (
    f'xmlns:w="{_OPEN}/wordprocessingml/2006/main" xmlns:r="{_RELATED}" xmlns:v="urn:schemas-microsoft-com:vml"'
)
_PARTS: Final = ("styles", "header", "footer")
_SHORT, _LONG = 11906, 16838  # A4, in twentieths of a point
_LINE: Final = 426  # 21.3 points, whatever the font says
_UNBROKEN: Final = 300  # signs of a row that is kept on one page
_MARGINS: Final = {True: 680, False: 1134}
_ALIGNED: Final = {"left": "", "center": '<w:jc w:val="center"/>', "right": '<w:jc w:val="right"/>'}
_BORDERS: Final = "".join(
    f'<w:{side} w:val="single" w:sz="4"/>' for side in ("top", "left", "bottom", "right", "insideH", "insideV")
)


def named_font(style: Style) -> str:
    """Return the font that Word and Excel are asked for."""
    return USUAL_FONT if style.font == BUNDLED_FONT else style.font


def as_word(forms: Forms, style: Style) -> bytes:
    """Return both forms as one file."""
    font = named_font(style)
    size = round(2 * points_of(font))
    digits = "thaiNumbers" if style.digits is Digits.THAI else "decimal"
    body = "".join(_body(forms, size, digits))
    parts = {
        "[Content_Types].xml": _types(),
        "_rels/.rels": _relations({"officeDocument": "word/document.xml"}),
        "word/_rels/document.xml.rels": _relations({name: f"{name}.xml" for name in _PARTS}),
        "word/document.xml": f"<w:document {_NAMES}><w:body>{body}</w:body></w:document>",
        "word/styles.xml": _styles(escape(font), size),
        "word/header.xml": _header(forms, escape(font), _run(style.number(1), size)),
        "word/footer.xml": _footer(forms, size),
    }
    file = io.BytesIO()
    with zipfile.ZipFile(file, "w") as packed:
        if not forms.is_draft:
            parts["word/_rels/footer.xml.rels"] = _relations({"image": "qr.png"})
        for name, xml in parts.items():
            declared = f'<?xml version="1.0" encoding="UTF-8" standalone="yes"?>\n{xml}'
            packed.writestr(zipfile.ZipInfo(name), declared, zipfile.ZIP_DEFLATED)
        if not forms.is_draft:
            packed.writestr(zipfile.ZipInfo("word/qr.png"), qr_code(forms.imprint.address))
    return file.getvalue()


def _body(forms: Forms, size: int, digits: str) -> Iterator[str]:
    """Yield the sheets; those that lie the same way are a section, which is described at its end."""
    sheets = [*forms.summary, *forms.briefs]
    for place, (wide, alike) in enumerate(groupby(sheets, lambda sheet: sheet.wide)):
        if place:
            yield f"<w:p><w:pPr>{_spacing(0.05)}{_section(digits, wide=not wide)}</w:pPr></w:p>"
        for number, sheet in enumerate(alike):
            yield from _sheet(sheet, size, breaks=number > 0)
    yield f"{_paragraph('', _spacing(0.05))}{_section(digits, wide=sheets[-1].wide)}"


def _section(digits: str, *, wide: bool) -> str:
    page = f'w:w="{_LONG}" w:h="{_SHORT}" w:orient="landscape"' if wide else f'w:w="{_SHORT}" w:h="{_LONG}"'
    return (
        '<w:sectPr><w:headerReference w:type="default" r:id="header"/>'
        f'<w:footerReference w:type="default" r:id="footer"/><w:pgSz {page}/>'
        f'<w:pgMar w:top="1020" w:right="{_MARGINS[wide]}" w:bottom="1470" w:left="{_MARGINS[wide]}" '
        f'w:header="450" w:footer="400" w:gutter="0"/><w:pgNumType w:fmt="{digits}"/></w:sectPr>'
    )


def _sheet(sheet: Sheet, size: int, *, breaks: bool) -> Iterator[str]:
    yield _paragraph(_run(sheet.form, size, bold=True), ("<w:pageBreakBefore/>" if breaks else "") + _ALIGNED["right"])
    for title in sheet.title:
        yield _paragraph(_run(title, round(size * 1.125), bold=True), _ALIGNED["center"])
    for label, said in sheet.lines:
        yield _paragraph(
            _run(f"{label}: ", size, bold=True) + _run(said, size), '<w:ind w:left="400" w:hanging="400"/>'
        )
    room = (_LONG if sheet.wide else _SHORT) - 2 * _MARGINS[sheet.wide]
    for table in sheet.tables:
        yield _paragraph("", _spacing(0.4))
        yield from _table(table, room, int(size * table.scale))
    for note in sheet.notes:
        yield _paragraph(_run(note, size), '<w:spacing w:before="160"/>')


def _table(table: Table, room: int, size: int) -> Iterator[str]:
    widths = [room * share // sum(table.widths) for share in table.widths]
    yield (
        f'<w:tbl><w:tblPr><w:tblW w:w="{room}" w:type="dxa"/><w:tblBorders>{_BORDERS}</w:tblBorders>'
        '<w:tblLayout w:type="fixed"/><w:tblCellMar><w:left w:w="60" w:type="dxa"/><w:right w:w="60" w:type="dxa"/>'
        "</w:tblCellMar></w:tblPr><w:tblGrid>"
    )
    yield from (f'<w:gridCol w:w="{width}"/>' for width in widths)
    yield "</w:tblGrid>"
    rows: list[dict[int, str]] = [{} for _row in (*table.head, *table.rows)]
    said = (*table.head, *table.rows)
    spacing = _spacing(table.scale * 0.9)
    for row, column, cell in table.placed():
        stays = "<w:keepNext/>" if row < len(table.head) or said[row][0].leads else ""
        width = sum(widths[column : column + cell.across])
        span = f'<w:tcW w:w="{width}" w:type="dxa"/><w:gridSpan w:val="{cell.across}"/>'
        rows[row][column] = _cell(cell, span, size, stays + spacing, head=row < len(table.head))
        for below in range(1, cell.down):
            rows[row + below][column] = f"<w:tc><w:tcPr>{span}<w:vMerge/></w:tcPr><w:p/></w:tc>"
    for number, cells in enumerate(rows):
        whole = "<w:cantSplit/>" if all(len(one.text) <= _UNBROKEN for one in said[number]) else ""
        repeats = "<w:tblHeader/>" if number < len(table.head) else ""
        yield f"<w:tr><w:trPr>{whole}{repeats}</w:trPr>{''.join(cells[column] for column in sorted(cells))}</w:tr>"
    yield "</w:tbl>"


def _cell(cell: Cell, span: str, size: int, looks: str, *, head: bool) -> str:
    merged = '<w:vMerge w:val="restart"/>' if cell.down > 1 else ""
    shaded = '<w:shd w:val="clear" w:fill="EBEBEB"/><w:vAlign w:val="center"/>' if head else ""
    size, indent = max(int(size * cell.shrink), 2), 200 * max(cell.leads - 1, 0)
    lines = (
        _paragraph(
            _run(line.lstrip("\t"), size, bold=head or cell.bold or (cell.outlined and not line.startswith("\t"))),
            looks + _indent(400 if line.startswith("\t") else indent) + _ALIGNED["center" if head else cell.align],
        )
        for line in cell.text.split("\n")
    )
    return f"<w:tc><w:tcPr>{span}{merged}{shaded}</w:tcPr>{''.join(lines)}</w:tc>"


def _indent(width: int) -> str:
    return f'<w:ind w:left="{width}"/>' if width else ""


def _spacing(share: float) -> str:
    return f'<w:spacing w:line="{round(_LINE * share)}" w:lineRule="exact"/>'


def _paragraph(runs: str, looks: str = "") -> str:
    return f"<w:p><w:pPr>{looks}</w:pPr>{runs}</w:p>"


def _run(text: str, size: int, *, bold: bool = False) -> str:
    """Return a text; Word takes Thai for a complex script, and breaks it into words only where it is marked as one."""
    looks = f'{"<w:b/><w:bCs/>" if bold else ""}<w:sz w:val="{size}"/><w:szCs w:val="{size}"/><w:cs/>'
    lines = "<w:br/>".join(f'<w:t xml:space="preserve">{escape(line)}</w:t>' for line in text.split("\n"))
    return f"<w:r><w:rPr>{looks}</w:rPr>{lines}</w:r>"


def _header(forms: Forms, font: str, first_page: str) -> str:
    mark = (
        '<w:r><w:pict><v:shapetype id="_x0000_t136" coordsize="21600,21600" path="m0,0l21600,0m0,21600l21600,21600e" '
        'xmlns:o="urn:schemas-microsoft-com:office:office" o:spt="136"><v:path textpathok="t"/>'
        '<v:textpath on="t" fitshape="t"/></v:shapetype>'
        '<v:shape id="PowerPlusWaterMarkObject1" type="#_x0000_t136" fillcolor="silver" stroked="f" '
        'style="position:absolute;width:300pt;height:200pt;rotation:325;z-index:-1;mso-position-horizontal:center;'
        "mso-position-horizontal-relative:margin;mso-position-vertical:center;"
        f'mso-position-vertical-relative:margin"><v:fill opacity=".5"/><v:textpath style="font-family:&quot;{font}'
        f'&quot;;font-size:1pt" string="{DRAFT}"/></v:shape></w:pict></w:r>'
    )
    page = f'<w:fldSimple w:instr="PAGE">{first_page}</w:fldSimple>'
    return f"<w:hdr {_NAMES}>{_paragraph(page + (mark if forms.is_draft else ''), _ALIGNED['center'])}</w:hdr>"


def _footer(forms: Forms, size: int) -> str:
    code = (
        '<w:r><w:pict><v:rect stroked="f" alt="QR" style="position:absolute;margin-top:-14pt;width:48pt;height:48pt;'
        'mso-position-horizontal:right;mso-position-horizontal-relative:margin"><v:imagedata r:id="image"/>'
        "</v:rect></w:pict></w:r>"
    )
    said = _run("\n".join(forms.foot), round(size * 0.75))
    return f"<w:ftr {_NAMES}>{_paragraph(('' if forms.is_draft else code) + said, _spacing(0.7))}</w:ftr>"


def _styles(font: str, size: int) -> str:
    return (
        f'<w:styles {_NAMES}><w:docDefaults><w:rPrDefault><w:rPr><w:rFonts w:ascii="{font}" w:hAnsi="{font}" '
        f'w:cs="{font}"/><w:sz w:val="{size}"/><w:szCs w:val="{size}"/><w:lang w:val="en-US" w:bidi="th-TH"/>'
        f"</w:rPr></w:rPrDefault><w:pPrDefault><w:pPr>{_spacing(1)}</w:pPr></w:pPrDefault></w:docDefaults></w:styles>"
    )


def _relations(targets: dict[str, str]) -> str:
    each = (f'<Relationship Id="{kind}" Type="{_RELATED}/{kind}" Target="{to}"/>' for kind, to in targets.items())
    return f'<Relationships xmlns="{_OPEN}/package/2006/relationships">{"".join(each)}</Relationships>'


def _types() -> str:
    start = "application/vnd.openxmlformats-"
    kinds = {"document": "document.main", **{name: name for name in _PARTS}}
    each = (
        f'<Override PartName="/word/{name}.xml" ContentType="{start}officedocument.wordprocessingml.{kind}+xml"/>'
        for name, kind in kinds.items()
    )
    return (
        f'<Types xmlns="{_OPEN}/package/2006/content-types"><Default Extension="png" ContentType="image/png"/>'
        f'<Default Extension="rels" ContentType="{start}package.relationships+xml"/>'
        f'<Default Extension="xml" ContentType="application/xml"/>{"".join(each)}</Types>'
    )
