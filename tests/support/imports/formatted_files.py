"""One project list in several file formats, with formatting that changes what its cells mean."""

import io

from openpyxl import Workbook
from openpyxl.cell.rich_text import CellRichText, TextBlock
from openpyxl.cell.text import InlineFont
from openpyxl.styles import Font, PatternFill

from tests.support.imports.list_files import open_document, rewritten

HEADINGS = ("ที่", "ชื่อโครงการ", "หน่วยงานรับผิดชอบ", "งบประมาณ ปี 2571 (ล้านบาท)", "งบประมาณ ปี 2572 (ล้านบาท)")
WEIR = "โครงการก่อสร้างฝายห้วยทราย"
ROAD = "โครงการปรับปรุงถนนสายบ้านใหม่"
MARKET = "โครงการส่งเสริมตลาดชุมชน"
OFFICE = "สำนักงานจังหวัดลำปาง"
STRUCK = {"font": Font(strike=True)}
WHITE = {"font": Font(color="FFFFFFFF")}
MILLIONS = {"number_format": "#,##0.00,,"}
STRAY_QUOTES = f'{";".join(HEADINGS)}\n1;"{WEIR};{OFFICE};2,525;1,5\n2;ท่อ 4";";4,25;"\n="3";{MARKET};";\'1,2;6¹\n'


def styled(rows, styles, edit=None):
    """Return an Excel workbook. `styles` gives the attributes of cells by range."""
    book = Workbook()
    for row in rows:
        book.active.append(row)
    for cells, attributes in styles.items():
        for row in book.active[cells if ":" in cells else f"{cells}:{cells}"]:
            for cell in row:
                for name, value in attributes.items():
                    setattr(cell, name, value)
    if edit:
        edit(book.active)
    written = io.BytesIO()
    book.save(written)
    return written.getvalue()


def with_superscript(before, mark, after=""):
    """Return a cell's text with a superscript part."""
    return CellRichText(*filter(None, [before, TextBlock(InlineFont(vertAlign="superscript"), mark), after]))


_XLSX = styled(
    [
        HEADINGS,
        (1, WEIR, OFFICE, 2_512_345.67, CellRichText(TextBlock(InlineFont(strike=True), "9"), " 3")),
        (2, ROAD, OFFICE, 4, 4),
        (3, MARKET, OFFICE, with_superscript("6", "1"), 77),
    ],
    {"A1:E1": {**WHITE, "fill": PatternFill("solid", fgColor="000080")}, "D2": MILLIONS, "A3:E3": STRUCK, "E4": WHITE},
)
_ODS_STYLES = b"""<office:automatic-styles xmlns:s="urn:style" xmlns:n="urn:number">
<n:number-style s:name="N1"><n:number n:decimal-places="2" n:display-factor="1000000"/></n:number-style>
<s:style s:name="millions" s:data-style-name="N1"/>
<s:style s:name="struck"><s:text-properties s:text-line-through-style="solid"/></s:style>
<s:style s:name="old"><s:text-properties s:text-line-through-type="single"/></s:style>
<s:style s:name="cancelled" s:parent-style-name="struck"/>
<s:style s:name="raised"><s:text-properties s:text-position="33% 58%"/></s:style>
<s:style s:name="white"><s:text-properties s:color="#ffffff"/></s:style>
</office:automatic-styles><office:body>"""
_SECOND = b'><table:table-cell office:value-type="float" office:value="2"'
_ODS = rewritten(
    open_document(HEADINGS, (1, WEIR, OFFICE, 25, "OLD 3"), (2, ROAD, OFFICE, 4, 4), (3, MARKET, OFFICE, "6MARK", 77)),
    (b"<office:body>", _ODS_STYLES),
    (b'"25"', b'"2512345.67"'),
    (
        b"<table:table-column ",
        (
            b'<table:table-column table:number-columns-repeated="3"/>'
            b'<table:table-column table:default-cell-style-name="millions"/><table:table-column '
        ),
    ),
    (_SECOND, b' table:default-cell-style-name="cancelled"' + _SECOND),
    (b'"77"', b'"77" table:style-name="white"'),
    (b"OLD", b'<text:span text:style-name="old">9</text:span>'),
    (b"<text:p>6", b"<office:annotation><text:p>8</text:p></office:annotation><text:p>6"),
    (b"MARK", b'<text:span text:style-name="raised">1</text:span>'),
)
_HTML = f"""<html><head><style><!-- .cancelled {{text-decoration: line-through}} th {{color: white; background: navy}}
@media print {{ td {{display: none}} }} --></style></head><table><tr><th>{"<th>".join(HEADINGS)}
<tr><td>1<td>{WEIR}<td>{OFFICE}<td>2.51234567<td><del>9</del> 3
<tr class=cancelled><td>2<td>{ROAD}<td>{OFFICE}<td>4<td>4
<tr><td>3<td>{MARKET}<td>{OFFICE}<td>6<sup>1</sup><td style="color:#FFF">77</table></html>"""
FORMATTED = {"xlsx": _XLSX, "ods": _ODS, "html": _HTML.encode()}
