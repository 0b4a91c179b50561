"""Compares a PDF with its sealed revision, within limits: `revision_process.py LENGTH RANGES`.

The sealed revision is the first LENGTH bytes, which the office's digital signature covers. The script reads the PDF
from standard input and prints a value of `LaterChanges`. Anybody can append to a sealed file, so this runs in its own
process and imports no application module.
"""

from __future__ import annotations

import io
import json
import re
import sys
from typing import Any, Final, TypeAlias

_CHANGED_BY_SIGNING: Final = frozenset({"/AcroForm", "/DSS", "/Extensions", "/Metadata", "/Perms", "/Version"})
_VALIDATION_ENTRIES: Final = ("/DSS", "/Extensions")
_MAX_PAGE_SIZE: Final = 14_400
_ACCEPTED: Final = frozenset({"validation_data", "signature", "visible_signature"})

_GAP: Final = rb"(?:[ \t\r\n]|%[^\r\n]*+)*+"  # white space and comments
_SPACE: Final = re.compile(rb"[ \t\r\n]*+")
_OBJECT_START: Final = re.compile(_GAP + rb"(\d+) 0 obj" + _GAP)
_OBJECT_END: Final = re.compile(_GAP + rb"endobj")
_TABLE: Final = re.compile(_GAP + rb"xref([\d fn\r\n]++)trailer" + _GAP)
_SUBSECTION: Final = re.compile(rb"\s*+(\d+) (\d+)\s++((?:\d{10} \d{5} [fn][ \r][\r\n])*+)\s*+")
_REVISION_END: Final = re.compile(_GAP + rb"startxref\s++(\d+)\s++%%EOF\s*+")
_REPAIR_KEYWORD: Final = re.compile(rb"\d[\s\0]++\d++" + rb"(?:[\s\0]|%[^\r\n]*+)*+obj|trailer")

# By object number: (0, …) if it is free, (1, offset, generation), or (2, object stream, index). See ISO 32000, 7.5.8.3.
_Locations: TypeAlias = dict[int, tuple[int, ...]]


def classify(pdf: bytes, sealed_length: int, intact_ranges: list[list[int]]) -> str:
    """Return what the bytes after the sealed revision change, given the byte ranges of the intact signatures."""
    from pypdf import PdfReader

    sealed_reader = PdfReader(io.BytesIO(pdf[:sealed_length]))
    sealed: Any = sealed_reader.root_object
    reader = PdfReader(io.BytesIO(pdf))
    current: Any = reader.root_object
    if not _are_equal(_attachments(sealed), _attachments(current)):
        return "attachment"
    form = current["/AcroForm"]
    fields = [_resolved(field) for field in form["/Fields"]]
    if (
        not all(map(_is_signature, fields))
        or "/XFA" in form
        or not _are_equal(_without_signing_entries(sealed), _without_signing_entries(current))
    ):
        return "other"
    annotations = [entry for page in reader.pages for entry in _resolved(page.get("/Annots", []))]
    visible = [entry for entry in (*fields, *filter(_is_signature, annotations)) if not _is_invisible(entry)]
    if not all(_is_countersignature(entry, sealed_length) for entry in visible):
        return "appearance"
    addition = _classify_signatures(pdf, reader, sealed_length, intact_ranges, is_visible=bool(visible))
    if addition not in _ACCEPTED:
        return addition
    is_unchanged = _are_equal(
        _seal_and_description(sealed_reader, sealed_length), _seal_and_description(reader, sealed_length)
    )
    return addition if is_unchanged and _is_unambiguous(pdf, sealed_reader, sealed_length) else "other"


def _classify_signatures(
    pdf: bytes, reader: Any, sealed_length: int, intact_ranges: list[list[int]], *, is_visible: bool
) -> str:
    """Return what was added to a file whose pages and attachments are unchanged."""
    fields = [_resolved(field) for field in reader.root_object["/AcroForm"]["/Fields"]]
    added = [field["/V"] for field in fields if _is_countersignature(field, sealed_length)]
    ranges = sorted(list(field["/V"]["/ByteRange"]) for field in fields)
    signed_length = max(start + length for _, _, start, length in intact_ranges)
    is_intact = ranges == sorted(intact_ranges) and _ends_with_validation_data_at_most(pdf, signed_length, reader)
    if not added:
        return "validation_data" if is_intact and not is_visible else "other"
    if not is_intact:
        return "broken_signature"
    if is_visible:
        return "visible_signature"
    return "validation_data" if all(entry.get("/SubFilter") == "/ETSI.RFC3161" for entry in added) else "signature"


def _ends_with_validation_data_at_most(pdf: bytes, signed_length: int, current: Any) -> bool:
    """Return whether nothing but validation data follows the last signature, given that the pages are unchanged.

    PAdES appends certificates and revocation data (`/DSS`) without signing them. The tools that do so also write their
    name and the date into the metadata.
    """
    from pypdf import PdfReader

    unsigned = pdf[signed_length:].strip()
    if not unsigned:
        return True
    signed: Any = PdfReader(io.BytesIO(pdf[:signed_length]))
    return (
        unsigned.endswith(b"%%EOF")
        and any(
            not _are_equal(signed.root_object.get(key), current.root_object.get(key)) for key in _VALIDATION_ENTRIES
        )
        and _are_equal(_signatures_and_description(signed), _signatures_and_description(current))
    )


def _signatures_and_description(reader: Any) -> list[Any]:
    catalog = reader.root_object
    return [catalog["/AcroForm"]["/Fields"], catalog.get("/Perms"), _description(reader)]


def _seal_and_description(reader: Any, sealed_length: int) -> list[Any]:
    catalog = reader.root_object
    fields = map(_resolved, catalog["/AcroForm"]["/Fields"])
    seals = [field["/V"] for field in fields if not _is_countersignature(field, sealed_length)]
    return [seals, catalog["/Perms"]["/DocMDP"], _description(reader)]


def _description(reader: Any) -> list[Any]:
    """Return the texts that PDF readers show in the title bar and as the document's properties."""
    information = reader.metadata or {}
    xmp = reader.xmp_metadata
    return [
        *(information.get(key) for key in ("/Title", "/Author", "/Subject", "/Keywords")),
        xmp and [set(xmp.dc_title.values()), set(xmp.dc_description.values()), xmp.dc_creator],
    ]


def _is_unambiguous(pdf: bytes, sealed: Any, sealed_length: int) -> bool:
    """Return whether each later revision extends the previous one and lists exactly the objects that it contains.

    PDF readers differ in how they treat deleted, unlisted and damaged objects. With any of these, a reader could show
    other pages than the ones that pypdf has compared. A syntax error raises an exception, which also refuses the file.

    A revision may delete objects (ISO 32000, 7.5.6) that the document no longer uses. Hybrid cross-references
    (`/XRefStm`, 7.5.8.4) are refused, as pyHanko does by default, because they hide objects from some readers.
    """
    from pypdf import PdfReader

    reader = PdfReader(io.BytesIO(pdf), strict=True)
    known: _Locations = {number: (1, offset, 0) for number, offset in sealed.xref[0].items()}
    known |= {number: (2, *location) for number, location in sealed.xref_objStm.items()}
    previous = int(_expect(_REVISION_END, pdf, pdf.rindex(b"startxref", 0, sealed_length))[1])
    deleted: set[int] = set()
    start = sealed_length
    while start < len(pdf):
        found, position = _read_objects(pdf, start, reader)
        keywords = sum(location[0] == 1 for location in found.values())
        trailer: Any = None
        if table := _TABLE.match(pdf, position):
            trailer, position = _read_value(pdf, table.end(), reader)
            keywords += 1
        end = _expect(_REVISION_END, pdf, position)
        offset = _expect(_SPACE, pdf, int(end[1])).end()
        if table:
            listed = _table_locations(table[1])
            is_linked = offset == table.start(1) - len(b"xref")
        else:
            header = _expect(_OBJECT_START, pdf, offset)
            trailer, _ = _read_value(pdf, header.end(), reader)
            listed = {int(header[1]): (1, offset, 0), **_stream_locations(trailer)}  # It need not list itself.
            is_linked = found.get(int(header[1])) == (1, offset, 0)
        changed = _changed_locations(pdf, listed, known)
        deleted |= {number for number, location in listed.items() if not location[0] and number in known}
        known |= found
        if (
            not is_linked
            or changed != found
            or trailer.get("/Prev") != previous
            or trailer["/Size"] <= max(number for number in known if known[number] != (1, offset, 0))
            or trailer.keys() & {"/Root", "/Encrypt", "/XRefStm"} != {"/Root"}
            or len(_REPAIR_KEYWORD.findall(pdf, start, end.end())) != keywords  # A repair also searches in streams.
        ):
            return False
        previous = int(end[1])
        start = end.end()
    if deleted and not _are_unused(deleted, reader):
        return False
    return all(
        _is_read_from(location, number, pdf, reader)
        for number, location in known.items()
        if location[0] != 1 or location[1] >= sealed_length
    )


def _are_unused(numbers: set[int], reader: Any) -> bool:
    """Return whether the document looks the same with and without some objects.

    Only dictionaries, streams and arrays can be traced, because pypdf drops a stream's reference to its length.
    """
    from pypdf.generic import IndirectObject

    object_streams = {number for number, _index in reader.xref_objStm.values()}
    pending: list[Any] = [reader.trailer, *(IndirectObject(number, 0, reader) for number in object_streams)]
    used: set[int] = set()
    while pending:
        value = pending.pop()
        if isinstance(value, IndirectObject):
            if value.idnum not in used:
                used.add(value.idnum)
                pending.append(reader.get_object(value.idnum))
        elif isinstance(value, dict):
            pending.extend(value.values())
        elif isinstance(value, list):
            pending.extend(value)
    return used.isdisjoint(numbers) and all(isinstance(reader.get_object(number), dict | list) for number in numbers)


def _is_read_from(location: tuple[int, ...], number: int, pdf: bytes, reader: Any) -> bool:
    """Return whether pypdf uses an object's latest version. It prefers a cross-reference stream of the same number."""
    value = reader.get_object(number)
    if not isinstance(value, dict) or value.get("/Type") != "/XRef":
        return True
    return location[0] == 1 and value == _read_value(pdf, _expect(_OBJECT_START, pdf, location[1]).end(), reader)[0]


def _read_objects(pdf: bytes, position: int, reader: Any) -> tuple[_Locations, int]:
    """Return the objects that follow a position, including the compressed ones, and the position after them."""
    found: list[tuple[int, tuple[int, ...]]] = []
    while header := _OBJECT_START.match(pdf, position):
        number = int(header[1])
        value, position = _read_value(pdf, header.end(), reader)
        position = _expect(_OBJECT_END, pdf, position).end()
        found.append((number, (1, header.start(1), 0)))
        if isinstance(value, dict) and value.get("/Type") == "/ObjStm":
            members = _resolved(value).get_data()[: value["/First"]].split()[::2]
            found.extend((int(member), (2, number, index)) for index, member in enumerate(members))
    return _without_repeats(found), position


def _read_value(pdf: bytes, position: int, reader: Any) -> tuple[Any, int]:
    from pypdf.generic import read_object

    stream = io.BytesIO(pdf)
    stream.seek(position)
    return read_object(stream, reader), stream.tell()


def _table_locations(table: bytes) -> _Locations:
    rows: list[tuple[int, tuple[int, ...]]] = []
    position = 0
    while position < len(table):
        subsection = _expect(_SUBSECTION, table, position)
        numbers = range(int(subsection[1]), int(subsection[1]) + int(subsection[2]))
        for number, (offset, generation, kind) in zip(
            numbers, re.findall(rb"(\d+) (\d+) (.)", subsection[3]), strict=True
        ):
            rows.append((number, (int(kind == b"n"), int(offset), int(generation))))
        position = subsection.end()
    return _without_repeats(rows)


def _stream_locations(stream: Any) -> _Locations:
    data = io.BytesIO(stream.get_data())
    index = stream.get("/Index", [0, stream["/Size"]])
    return _without_repeats(
        [
            (number, tuple(int.from_bytes(data.read(width)) for width in stream["/W"]))
            for first, count in zip(index[::2], index[1::2], strict=True)
            for number in range(first, first + count)
        ]
    )


def _without_repeats(rows: list[tuple[int, tuple[int, ...]]]) -> _Locations:
    locations = dict(rows)
    if len(locations) != len(rows):
        raise ValueError("Expected each object only once in a revision.")
    return locations


def _changed_locations(pdf: bytes, listed: _Locations, known: _Locations) -> _Locations:
    """Return the entries that add or move an object. An offset may point to white space before its object."""
    return {
        number: (kind, _expect(_SPACE, pdf, place).end() if kind == 1 else place, detail)
        for number, (kind, place, detail) in listed.items()
        if kind and (kind, place, detail) != known.get(number)
    }


def _expect(pattern: re.Pattern[bytes], data: bytes, position: int) -> re.Match[bytes]:
    if match := pattern.match(data, position):
        return match
    raise ValueError(f"Expected standard PDF syntax at byte {position}.")


def _is_countersignature(reference: Any, sealed_length: int) -> bool:
    """Return whether a field or widget has no actions and belongs to a signature added after the seal."""
    widget = _resolved(reference)
    field = widget if "/V" in widget else widget["/Parent"]
    return "/A" not in widget and "/AA" not in widget and int(field["/V"]["/ByteRange"][1]) > sealed_length


def _is_invisible(reference: Any) -> bool:
    """Return whether a field and its widgets have no size and no actions, like the seal's field."""
    field = _resolved(reference)
    if "/A" in field or "/AA" in field or ("/AP" in field and "/Rect" not in field):
        return False
    if not _is_clipped(field.get("/AP", {})):
        return False
    left, bottom, right, top = map(_resolved, _resolved(field.get("/Rect", [0, 0, 0, 0])))
    return (left, bottom) == (right, top) and all(map(_is_invisible, _resolved(field.get("/Kids", []))))


def _is_clipped(reference: Any) -> bool:
    """Return whether each picture is empty or has a bounding box, which keeps it inside its widget."""
    appearance = _resolved(reference)
    if not hasattr(appearance, "get_data"):
        return all(map(_is_clipped, appearance.values()))
    match _resolved(appearance.get("/BBox")):
        case [_, _, _, _] as box if all(isinstance(edge, int | float) and abs(edge) <= _MAX_PAGE_SIZE for edge in box):
            return True
    return not appearance.get_data().strip()


def _resolved(value: Any) -> Any:
    return value.get_object() if hasattr(value, "get_object") else value


def _attachments(catalog: Any) -> list[Any]:
    return [catalog.get("/AF"), _resolved(catalog.get("/Names", {})).get("/EmbeddedFiles")]


def _without_signing_entries(catalog: Any) -> dict[str, Any]:
    return {key: value for key, value in catalog.items() if key not in _CHANGED_BY_SIGNING}


def _is_signature(reference: Any) -> bool:
    field = _resolved(reference)
    if field.get("/Subtype", "/Widget") != "/Widget":
        return False
    if "/FT" not in field and "/Parent" in field:
        field = field["/Parent"]
    return field.get("/FT") == "/Sig" and "/ByteRange" in _resolved(field.get("/V", {}))


def _entries(dictionary: Any) -> dict[str, Any]:
    """Return a dictionary's entries and stream data, without the signatures on a page."""
    from pypdf.generic import StreamObject

    entries = dict(dictionary.items())
    entries["/Annots"] = [entry for entry in _resolved(entries.get("/Annots", [])) if not _is_signature(entry)]
    if isinstance(dictionary, StreamObject):
        entries["data"] = StreamObject.get_data(dictionary)
    return entries


def _are_equal(sealed: Any, current: Any) -> bool:
    """Compare everything that can be reached from two objects."""
    from pypdf.generic import NameObject

    pending = [(sealed, current)]
    compared = set()
    while pending:
        old, new = map(_resolved, pending.pop())
        if isinstance(old, dict) and isinstance(new, dict):
            if (id(old), id(new)) in compared:
                continue
            compared.add((id(old), id(new)))
            old_entries = _entries(old)
            new_entries = _entries(new)
            if old_entries.keys() != new_entries.keys():
                return False
            pending.extend((value, new_entries[key]) for key, value in old_entries.items())
        elif isinstance(old, list) and isinstance(new, list) and len(old) == len(new):
            pending.extend(zip(old, new, strict=True))
        elif old != new or isinstance(old, NameObject) != isinstance(new, NameObject):
            return False
    return True


if __name__ == "__main__":
    sys.stdout.write(classify(sys.stdin.buffer.read(), int(sys.argv[1]), json.loads(sys.argv[2])))
