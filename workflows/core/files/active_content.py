"""Scans the parts of a document for macros, programs and external content while they are unpacked."""

from __future__ import annotations

import io
import re
from collections.abc import Callable, Mapping
from typing import Final, Protocol
from urllib.parse import urlsplit
from xml.parsers import expat

from workflows.core.files.archives import START, broken
from workflows.core.files.errors import FileRefused
from workflows.core.files.image_size import check_pixels
from workflows.core.files.limits import Limits, too_much

_LONGEST_TOKEN: Final = 8 * 1024 * 1024
_OLE: Final = b"\xd0\xcf\x11\xe0\xa1\xb1\x1a\xe1"
_PROGRAMS: Final = (b"MZ", b"\x7fELF", b"#!", b"\xca\xfe\xba\xbe")
_IN_OLE: Final = (
    ("Ole10Native".encode("utf-16-le"), "program"),
    ("_VBA_PROJECT".encode("utf-16-le"), "macros"),
)
_LONGEST_SIGN: Final = max(len(stream_name) for stream_name, _reason in _IN_OLE)
_FETCHED_ON_CLICK: Final = frozenset({"hyperlink", "externalLinkPath", "externalLinkLong", "xlPathMissing"})
"""External relationships that are not followed automatically: links, and formulas that use another workbook."""
_USUAL_SCHEMES: Final = frozenset({"", "http", "https", "mailto", "ftp", "tel", "file"})
_DRIVE: Final = re.compile(r"[A-Za-z]:[\\/]")
_MACRO_TYPES: Final = re.compile(
    r"macroEnabled|vbaProject|ms-office\.activeX|excel\.macrosheet|intlmacrosheet", re.IGNORECASE
)
_EVENT: Final = re.compile(r"(?:^| )(?:event-listener|script)$")

Attributes = Mapping[str, str]


class Watcher(Protocol):
    """Receives one part of a document in chunks, and raises an error if the content is not allowed."""

    def feed(self, chunk: bytes) -> None:
        """Scan the next chunk."""
        ...

    def close(self) -> None:
        """Finish the scan after the last chunk."""
        ...


class XmlWatcher:
    """Rejects XML that declares a document type or entities, or is not well-formed.

    The optional callbacks receive element names as `namespace local`, and text in chunks.
    """

    def __init__(
        self,
        element: Callable[[str, Attributes], None] | None = None,
        *,
        end: Callable[[str], None] | None = None,
        text: Callable[[str], None] | None = None,
    ) -> None:
        self._parser = expat.ParserCreate(namespace_separator=" ")
        self._parser.buffer_text = True
        self._parser.StartDoctypeDeclHandler = _no_doctype
        self._parser.XmlDeclHandler = _known_encoding
        if element is not None:
            self._parser.StartElementHandler = element
        if end is not None:
            self._parser.EndElementHandler = end
        if text is not None:
            self._parser.CharacterDataHandler = text
        self._fed = 0

    def feed(self, chunk: bytes) -> None:
        """Parse the next chunk without keeping it."""
        self._fed += len(chunk)
        try:
            self._parser.Parse(chunk, False)  # noqa: FBT003 (the library's own signature)
        except expat.ExpatError as error:
            raise broken("an XML part of it is not well-formed") from error
        if self._fed - self._parser.CurrentByteIndex > _LONGEST_TOKEN:
            raise too_much("an XML part of it is one endless sign")

    def close(self) -> None:
        """Parse to the end."""
        try:
            self._parser.Parse(b"", True)  # noqa: FBT003 (the library's own signature)
        except expat.ExpatError as error:
            raise broken("an XML part of it is not well-formed") from error


class OleWatcher:
    """Rejects an embedded OLE object that contains a program or macros."""

    def __init__(self) -> None:
        self._tail = b""

    def feed(self, chunk: bytes) -> None:
        """Search for the names of forbidden streams, including names that span two chunks."""
        text = self._tail + chunk
        for stream_name, reason in _IN_OLE:
            if stream_name in text:
                raise _active(reason)
        self._tail = text[-_LONGEST_SIGN:]

    def close(self) -> None:
        """Do nothing, because `feed` has already scanned every chunk."""


class NestedWatcher:
    """Buffers an embedded document, up to a size limit, and then checks it as a whole."""

    def __init__(self, limits: Limits, check: Callable[[io.BytesIO], None]) -> None:
        self._limits = limits
        self._check = check
        self._held = io.BytesIO()

    def feed(self, chunk: bytes) -> None:
        """Add the chunk to the buffer."""
        if self._held.tell() + len(chunk) > self._limits.nested_bytes:
            raise too_much(f"a document in it is larger than {self._limits.nested_bytes} bytes")
        self._held.write(chunk)

    def close(self) -> None:
        """Check the buffered document."""
        self._check(self._held)
        self._held.close()


class NoWatcher:
    """Accepts any content. It is used for parts of which only the size and checksum are verified."""

    def feed(self, chunk: bytes) -> None:
        """Ignore the chunk."""

    def close(self) -> None:
        """Do nothing."""


def watcher_of(name: str, start: bytes, limits: Limits, check: Callable[[io.BytesIO], None]) -> Watcher:
    """Choose the scanner for a part from its name and its first bytes.

    Raises:
        FileRefused: The part is a program, or an image with too many pixels.
    """
    if start.startswith(START):
        return NestedWatcher(limits, check)
    if start.startswith(_OLE):
        return OleWatcher()
    lower_name = name.lower()
    if lower_name.endswith(_XML):
        return XmlWatcher(
            next((element_check for pattern, element_check in _LOOKS if pattern.search(lower_name)), None)
        )
    if start.startswith(_PROGRAMS):
        raise _active("program")
    check_pixels(start, limits)
    return NoWatcher()


def _no_doctype(*_declaration: object) -> None:
    raise FileRefused("Expected XML without a document type, but a part defines one.", reason="xml")


def _known_encoding(_version: str, encoding: str | None, _standalone: int) -> None:
    """Test the encoding in a separate parser. In the main parser, its error would look like a handler's."""
    try:
        expat.ParserCreate(encoding).Parse(b"<")
    except (LookupError, ValueError, expat.ExpatError) as error:
        raise broken("an XML part of it names an unknown encoding") from error


def _relationship(name: str, attributes: Attributes) -> None:
    if not name.endswith("Relationship") or attributes.get("TargetMode") != "External":
        return
    kind = attributes.get("Type", "").rpartition("/")[2]
    target = attributes.get("Target", "")
    if kind not in _FETCHED_ON_CLICK:
        raise FileRefused(
            f"Expected a document that is whole in itself, but it fetches a {kind} from elsewhere.", reason="external"
        )
    if not _DRIVE.match(target) and _scheme(target) not in _USUAL_SCHEMES:
        raise FileRefused("Expected links to pages and files, but one starts a program.", reason="external")


def _scheme(target: str) -> str:
    try:
        return urlsplit(target.strip()).scheme.lower()
    except ValueError:
        return ""  # this is not a URL, so nothing can open it


def _content_type(_name: str, attributes: Attributes) -> None:
    if _MACRO_TYPES.search(attributes.get("ContentType", "")):
        raise _active("macros")


def _external_link(name: str, _attributes: Attributes) -> None:
    if name.endswith(" ddeLink"):
        raise _active("program")


def _event(name: str, _attributes: Attributes) -> None:
    if _EVENT.search(name) and "script" in name.lower():
        raise _active("macros")


def _active(reason: str) -> FileRefused:
    description = "macros" if reason == "macros" else "a program"
    return FileRefused(f"Expected a document without {description}, but it holds some.", reason=reason)


_XML: Final = (".rels", ".xml", ".vml", ".rdf", ".svg")
_LOOKS: Final = (
    (re.compile(r"\.rels$"), _relationship),
    (re.compile(r"^\[content_types\]\.xml$"), _content_type),
    (re.compile(r"^xl/externallinks/.*\.xml$"), _external_link),
    (re.compile(r"^(?:content|styles|settings)\.xml$|/content\.xml$"), _event),
)
"""Patterns for the names of XML parts, each with the function that checks the part's elements."""
