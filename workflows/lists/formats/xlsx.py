"""Workbooks of Excel (.xlsx, .xlsm, also Strict Open XML): which sheets they have, their texts and formats."""

from __future__ import annotations

import posixpath
from dataclasses import dataclass, field
from typing import Final

from workflows.files.watching import Attributes
from workflows.lists.errors import FileUnreadable, not_a_list, old_format
from workflows.lists.formats.collector import Collector
from workflows.lists.formats.xlsx_cells import Book, SheetParser
from workflows.lists.formats.xlsx_styles import TRUE, read_shared_strings, read_styles
from workflows.lists.formats.zip_archives import LocalNames, Package, broken, local
from workflows.lists.sheets import Opened

_OTHERS: Final = {"ppt": "slides", "visio": "picture"}


def read_workbook(package: Package) -> Opened:
    """Return its sheets.

    Raises:
        FileUnreadable: It is broken or too large.
    """
    main = next((target for kind, target in related_parts(package, "").values() if kind == "officeDocument"), None)
    if main is None:
        raise broken("it names no main part")
    if (kind := _OTHERS.get(main.partition("/")[0])) is not None:
        raise not_a_list(kind)
    if not main.endswith(".xml"):
        raise old_format("spreadsheet")  # .xlsb, which only Excel itself reads well
    book, named = Book(), _sheets(package, main)
    related = related_parts(package, main)
    for kind, target in related.values():
        if kind == "sharedStrings" and target in package:
            book.texts = read_shared_strings(package, target)
        elif kind == "styles" and target in package:
            book.styles = read_styles(package, target)
    book.since_1904, book.is_to_compute = named.since_1904, named.is_to_compute
    return _opened(package, book, named, related)


def _opened(package: Package, book: Book, named: _Named, related: dict[str, tuple[str, str]]) -> Opened:
    collector = Collector()
    sheets, hidden = [], []
    for name, key, is_visible in named.sheets:
        kind, target = related.get(key, ("", ""))
        if kind != "worksheet":  # others hold charts
            continue
        if is_visible:
            sheets.append(SheetParser(book, collector).read(package, target, name))
        elif _has_content(package, target):
            hidden.append(name)
    return Opened(sheets, hidden)


class _Found(Exception):
    """Ends the parsing of a part."""


def _has_content(package: Package, part: str) -> bool:
    """Tell whether a sheet may have anything in it; it is read up to its first value, so its size refuses no file."""
    names = LocalNames()

    def start(name: str, _said: Attributes) -> None:
        if names[name] in ("v", "is", "f"):
            raise _Found

    try:
        package.parse(part, start)
    except (_Found, FileUnreadable):
        return True
    return False


@dataclass(slots=True)
class _Named:
    sheets: list[tuple[str, str, bool]] = field(default_factory=list)
    """Name, id of the part, and whether people see it."""
    is_to_compute: bool = False
    since_1904: bool = False


def _sheets(package: Package, main: str) -> _Named:
    names, found = LocalNames(), _Named()

    def start(name: str, said: Attributes) -> None:
        if names[name] == "sheet":
            is_visible = said.get("state", "visible") == "visible"
            found.sheets.append((said.get("name", ""), local(said, "id") or "", is_visible))
        elif names[name] == "calcPr":
            found.is_to_compute = said.get("fullCalcOnLoad") in TRUE
        elif names[name] == "workbookPr":
            found.since_1904 = said.get("date1904") in TRUE

    package.parse(main, start)
    return found


def related_parts(package: Package, part: str, *, optional: bool = False) -> dict[str, tuple[str, str]]:
    """Return the parts that a part refers to, by id: the last word of their kind, and their name."""
    folder, file = posixpath.split(part)
    names, found = LocalNames(), dict[str, tuple[str, str]]()

    def start(name: str, said: Attributes) -> None:
        if names[name] == "Relationship" and said.get("TargetMode") != "External":
            target = said.get("Target", "")
            whole = target.lstrip("/") if target.startswith("/") else posixpath.normpath(posixpath.join(folder, target))
            found[said.get("Id", "")] = said.get("Type", "").rpartition("/")[2], whole

    relationships = posixpath.join(folder, "_rels", f"{file}.rels")
    if relationships in package or not optional:
        package.parse(relationships, start)
    return found
