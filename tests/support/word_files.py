"""Documents of Word, made from the XML of their bodies."""

from __future__ import annotations

import io
import zipfile

_SPACES = " ".join(
    f'xmlns:{prefix}="http://schemas.openxmlformats.org/{name}"'
    for prefix, name in (
        ("w", "wordprocessingml/2006/main"),
        ("mc", "markup-compatibility/2006"),
        ("m", "officeDocument/2006/math"),
        ("a", "drawingml/2006/main"),
    )
)
_KINDS = "http://schemas.openxmlformats.org/officeDocument/2006/relationships"
STYLES = "".join(
    f'<w:style w:type="paragraph" w:styleId="{level}"><w:name w:val="heading {level}"/></w:style>'
    for level in (1, 2, 3, 4)
)
"""Thai Word names their ids so."""
BOLD = "<w:b/><w:bCs/>"
PICTURE = "<w:r><w:drawing><a:blip/></w:drawing></w:r>"


def document(*body: str, styles: str = "", **parts: str) -> bytes:
    """Return a file; further parts are `numbering`, `footnotes` and `comments`."""
    parts["styles"] = STYLES + styles
    file = io.BytesIO()
    with zipfile.ZipFile(file, "w", zipfile.ZIP_DEFLATED) as archive:
        archive.writestr("_rels/.rels", _related({"officeDocument": "word/document.xml"}))
        archive.writestr("word/_rels/document.xml.rels", _related({name: f"{name}.xml" for name in parts}))
        for name, inner in {**parts, "document": f"<w:body>{''.join(body)}</w:body>"}.items():
            archive.writestr(f"word/{name}.xml", f"<w:{name} {_SPACES}>{inner}</w:{name}>")
    return file.getvalue()


def r(text: str, looks: str = "") -> str:
    """Return a run."""
    text = text.replace("\t", "</w:t><w:tab/><w:t>").replace("\n", "</w:t><w:br/><w:t>")
    return f"<w:r><w:rPr>{looks}</w:rPr><w:t>{text}</w:t></w:r>"


def p(*runs: str, style: object = "", said: str = "") -> str:
    """Return a paragraph of runs, or of plain texts."""
    named = f'<w:pStyle w:val="{style}"/>' if style else ""
    return f"<w:p><w:pPr>{named}{said}</w:pPr>{''.join(one if one.startswith('<') else r(one) for one in runs)}</w:p>"


def table(*rows: tuple[str, ...]) -> str:
    """Return a table; a cell `^` belongs to the one above, `>` before a text spans two columns."""

    def cell(text: str) -> str:
        said = "<w:vMerge/>" if text == "^" else '<w:gridSpan w:val="2"/>' if text.startswith(">") else ""
        return f"<w:tc><w:tcPr>{said}</w:tcPr>{text if text.startswith('<') else p(text.lstrip('^>'))}</w:tc>"

    return "<w:tbl>" + "".join(f"<w:tr>{''.join(map(cell, row))}</w:tr>" for row in rows) + "</w:tbl>"


def _related(parts: dict[str, str]) -> str:
    each = (f'<Relationship Id="{kind}" Type="{_KINDS}/{kind}" Target="{name}"/>' for kind, name in parts.items())
    return f"<Relationships>{''.join(each)}</Relationships>"
