"""Builds the HTML and plain text that Excel and Word for Windows put on the clipboard."""

from __future__ import annotations

import csv
import io
from collections.abc import Sequence
from html import escape

from playwright.sync_api import Page

Rows = Sequence[Sequence[str]]
Flavours = dict[str, str]
_HEAD = """<html xmlns:o="urn:schemas-microsoft-com:office:office" xmlns="http://www.w3.org/TR/REC-html40">
<head>
<meta http-equiv=Content-Type content="text/html; charset=utf-8">
<meta name=Generator content="Microsoft PROGRAM 15">
<link rel=File-List
href="file:///C:/Users/user/AppData/Local/Temp/msohtmlclip1/01/clip_filelist.xml">
<!--[if gte mso 9]><xml><o:OfficeDocumentSettings><o:AllowPNG/></o:OfficeDocumentSettings></xml><![endif]-->
<style>
<!--table
\t{mso-displayed-decimal-separator:"\\.";}
br
\t{mso-data-placement:same-cell;}
-->
</style>
</head>
<body lang=EN-US style='tab-interval:36.0pt'>
"""
_EXCELS_LAST_ROW = """ <![if supportMisalignedColumns]>
 <tr height=0 style='display:none'>
  <td width=64 style='width:48pt'></td>
 </tr>
 <![endif]>
"""
_NUMBER = """<![if !supportLists]><span style='mso-list:Ignore'>{}<span style='font:7.0pt "Times New Roman"'>&nbsp;&nbsp;
  </span></span><![endif]>"""
_ON_COPY = """kinds => document.addEventListener("copy", event => {
  event.preventDefault();
  for (const [kind, text] of Object.entries(kinds)) event.clipboardData.setData(kind, text);
}, {once: true})"""


def from_excel(rows: Rows) -> Flavours:
    """Return the clipboard data for cells. In plain text, a multi-line cell is quoted."""
    plain = io.StringIO()
    csv.writer(plain, dialect="excel-tab").writerows(rows)
    cells = (
        "".join(
            "  <td class=xl65 style='border-top:none;\n  width:48pt'>{}</td>\n".format(
                escape(cell).replace("\n", "<br>\n    ") or "&nbsp;"
            )
            for cell in row
        )
        for row in rows
    )
    lines = "".join(f" <tr height=20 style='height:15.0pt'>\n{row} </tr>\n" for row in cells)
    last = _EXCELS_LAST_ROW if len(rows) > 1 else ""
    table = f"<table border=0 cellpadding=0>\n<!--StartFragment-->\n <col width=64>\n{lines}{last}<!--EndFragment-->\n</table>"
    return _flavours("Excel", table, plain.getvalue())


def from_word(*parts: str | Rows) -> Flavours:
    """Return paragraphs and tables of a document; its plain text ends a paragraph as it ends a row."""
    marked = ""
    plain = ""
    for part in parts:
        if isinstance(part, str):
            marked = marked + _paragraphs(part)
            plain = f"{plain}{part}\n"
            continue
        cells = (
            "".join(f"  <td valign=top style='padding:0cm\n  5.4pt'>\n{_paragraphs(cell)}  </td>\n" for cell in row)
            for row in part
        )
        marked += "<table class=MsoTableGrid border=1>\n{}</table>\n".format(
            "".join(f" <tr>\n{row} </tr>\n" for row in cells)
        )
        plain += "".join("\t".join(row) + "\n" for row in part)
    return _flavours("Word", f"<!--StartFragment-->\n{marked}<!--EndFragment-->", plain.replace("\n", "\r\n"))


def _paragraphs(text: str) -> str:
    """Return a paragraph for each line. Text before a tab is the paragraph's list number."""
    markup = ""
    for number, _tab, words in (line.rpartition("\t") for line in text.split("\n")):
        wrapped = escape(words).replace(" ", "\n  ")  # Word breaks its source at spaces
        inside = (
            f"<span lang=TH style='font-family:\"TH SarabunPSK\"'>{wrapped}</span><o:p></o:p>"
            if words
            else "<o:p>&nbsp;</o:p>"
        )
        markup += f"  <p class=MsoNormal>{_NUMBER.format(number) if number else ''}{inside}</p>\n"
    return markup


def _flavours(program: str, body: str, plain: str) -> Flavours:
    page = f"{_HEAD.replace('PROGRAM', program)}{body}\n</body>\n</html>"
    return {"text/html": page.replace("\n", "\r\n"), "text/plain": plain}


def press_paste(page: Page, flavours: Flavours) -> None:
    """Put the flavours on the browser's clipboard as they are (`navigator.clipboard` would clean them); press Ctrl+V."""
    page.evaluate(_ON_COPY, flavours)
    page.keyboard.press("Control+C")
    page.keyboard.press("Control+V")
