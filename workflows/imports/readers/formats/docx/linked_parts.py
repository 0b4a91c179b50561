"""Reads what the text of a Word document refers to: link targets, footnotes, comments and page headers."""

from __future__ import annotations

import posixpath
import re
from collections.abc import Iterator
from typing import Final

from saanphaen.workflows.imports.readers.formats.docx.elements import parse_xml_part
from saanphaen.workflows.imports.readers.formats.docx.passages import NoteCode, TextFragment, flat_text
from saanphaen.workflows.imports.readers.formats.docx.runs import Annotation, ParagraphContent, RunReader, merge_pieces
from saanphaen.workflows.imports.readers.formats.docx.styles import Styles
from saanphaen.workflows.imports.readers.formats.xlsx import related_parts
from saanphaen.workflows.imports.readers.formats.zip_archives import ZipPackage

_PAGE_WORDS: Final = re.compile(r"หน้า(?:ที่)?|จาก|page|\b(?:of|[ivx]+|[ก-ฮ])\b", re.IGNORECASE)


def links_of(package: ZipPackage, part: str) -> dict[str, str]:
    """Return the link targets of a part by their IDs."""
    folder, file = posixpath.split(part)
    related = parse_xml_part(package, posixpath.join(folder, "_rels", f"{file}.rels")).parts
    return {
        relation.attribute("Id"): relation.attribute("Target")
        for relation in related
        if relation.attribute("Type").endswith("/hyperlink")
    }


def read_annotations(package: ZipPackage, main: str, styles: Styles) -> Iterator[tuple[tuple[str, str], Annotation]]:
    """Yield footnotes, endnotes and comments as plain text, by the name and ID of their reference."""
    parts = dict(related_parts(package, main, optional=True).values())
    for name in ("footnote", "endnote", "comment"):
        part = parts.get(f"{name}s")
        links = links_of(package, part) if part else {}
        for annotation in parse_xml_part(package, part).parts:
            runs = RunReader(styles, {}, links)
            gathered = ParagraphContent()
            for paragraph in annotation.find_descendants(("p",)):
                runs.collect_content(paragraph, {}, gathered)
                gathered.fragments.append(TextFragment(" "))
            text = flat_text(merge_pieces(gathered.fragments))
            targets = dict.fromkeys(piece.link for piece in gathered.fragments)
            text += "".join(f" ({link})" for link in targets if link.rstrip("/") not in text)
            notes = list(gathered.notes)
            if gathered.drawings:
                notes.append((NoteCode.PICTURE, ""))
            yield (f"{name}Reference", annotation.attribute("id")), (text, notes)


def page_headers(package: ZipPackage, main: str) -> str:
    """Return the texts of the headers and footers that have more than a page number."""
    related = related_parts(package, main, optional=True).values()
    parts = sorted({name for kind, name in related if kind in {"header", "footer"}}, reverse=True)
    texts = dict.fromkeys(
        paragraph.plain_text() for part in parts for paragraph in parse_xml_part(package, part).find_descendants(("p",))
    )
    return " · ".join(text for text in texts if any(map(str.isalpha, _PAGE_WORDS.sub("", text))))
