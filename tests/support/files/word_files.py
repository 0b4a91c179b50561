"""Documents of Word, made from the XML of their bodies."""

from __future__ import annotations

import io
import zipfile
from collections.abc import Mapping

_SPACES = (
    " ".join(
        f'xmlns:{prefix}="http://schemas.openxmlformats.org/{name}"'
        for prefix, name in (
            ("w", "wordprocessingml/2006/main"),
            ("mc", "markup-compatibility/2006"),
            ("m", "officeDocument/2006/math"),
            ("a", "drawingml/2006/main"),
            ("c", "drawingml/2006/chart"),
            ("pic", "drawingml/2006/picture"),
            ("wp", "drawingml/2006/wordprocessingDrawing"),
            ("r", "officeDocument/2006/relationships"),
        )
    )
    + ' xmlns:v="urn:schemas-microsoft-com:vml"'
)
_KINDS = "http://schemas.openxmlformats.org/officeDocument/2006/relationships"
_PACKAGE = "http://schemas.openxmlformats.org/package/2006"
STYLES = "".join(
    f'<w:style w:type="paragraph" w:styleId="{level}"><w:name w:val="heading {level}"/></w:style>'
    for level in (1, 2, 3, 4)
)
"""Heading styles with the numeric ids that Thai Word uses."""
BOLD = "<w:b/><w:bCs/>"
PICTURE = "<w:r><w:drawing><a:blip/></w:drawing></w:r>"


def document(*body: str, styles: str = "", related: Mapping[str, bytes | str] | None = None, **parts: str) -> bytes:
    """Return a file; further parts are `numbering`, `footnotes`, `endnotes` and `comments`.

    `related` holds embedded files (bytes) and link targets (text) by their relationship IDs.
    """
    parts["styles"] = STYLES + styles
    file = io.BytesIO()
    more = ""
    with zipfile.ZipFile(file, "w", zipfile.ZIP_DEFLATED) as archive:
        for key, target in (related or {}).items():
            if isinstance(target, bytes):
                archive.writestr(f"word/media/{key}", target)
                more += f'<Relationship Id="{key}" Type="{_KINDS}/image" Target="media/{key}"/>'
            else:
                more += f'<Relationship Id="{key}" Type="{_KINDS}/hyperlink" Target="{target}" TargetMode="External"/>'
        archive.writestr("[Content_Types].xml", _content_types(*parts))
        archive.writestr("_rels/.rels", _related({"officeDocument": "word/document.xml"}))
        archive.writestr("word/_rels/document.xml.rels", _related({name: f"{name}.xml" for name in parts}, more))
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
    return f"<w:p><w:pPr>{named}{said}</w:pPr>{''.join(text_run if text_run.startswith('<') else r(text_run) for text_run in runs)}</w:p>"


def table(*rows: tuple[str, ...]) -> str:
    """Return a table; a cell `^` belongs to the one above, `>` before a text spans two columns."""

    def cell(text: str) -> str:
        properties = "<w:vMerge/>" if text == "^" else '<w:gridSpan w:val="2"/>' if text.startswith(">") else ""
        return f"<w:tc><w:tcPr>{properties}</w:tcPr>{text if text.startswith('<') else p(text.lstrip('^>'))}</w:tc>"

    return "<w:tbl>" + "".join(f"<w:tr>{''.join(map(cell, row))}</w:tr>" for row in rows) + "</w:tbl>"


def _related(parts: dict[str, str], more: str = "") -> str:
    relationships = (
        f'<Relationship Id="{kind}" Type="{_KINDS}/{kind}" Target="{name}"/>' for kind, name in parts.items()
    )
    return f'<Relationships xmlns="{_PACKAGE}/relationships">{"".join(relationships)}{more}</Relationships>'


def _content_types(*parts: str) -> str:
    office = "application/vnd.openxmlformats-"
    overrides = (
        f'<Override PartName="/word/{name.partition(".")[0]}.xml"'
        f' ContentType="{office}officedocument.wordprocessingml.{name}+xml"/>'
        for name in ("document.main", *parts)
    )
    return (
        f'<Types xmlns="{_PACKAGE}/content-types"><Default Extension="png" ContentType="image/png"/>'
        f'<Default Extension="rels" ContentType="{office}package.relationships+xml"/>{"".join(overrides)}</Types>'
    )
