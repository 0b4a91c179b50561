"""Scans the parts of a document for macros, programs and external content while they are unpacked.

An uploaded office document is a ZIP archive, and its parts are the files in that archive.
"""

from __future__ import annotations

import io
import re
from collections.abc import Callable, Mapping
from functools import partial
from typing import Final, Protocol
from xml.parsers import expat

from saanphaen.workflows.core.files.archives import ZIP_SIGNATURE, broken_file_error
from saanphaen.workflows.core.files.errors import FileRefused
from saanphaen.workflows.core.files.external_content import ExternalReferences, is_chart
from saanphaen.workflows.core.files.image_size import check_pixels
from saanphaen.workflows.core.files.limits import Limits, oversized_file_error

_MAX_XML_TOKEN_BYTES: Final = 8 * 1024 * 1024
_OLE_SIGNATURE: Final = b"\xd0\xcf\x11\xe0\xa1\xb1\x1a\xe1"
_PROGRAM_SIGNATURES: Final = (b"MZ", b"\x7fELF", b"#!", b"\xca\xfe\xba\xbe")
_FORBIDDEN_OLE_STREAMS: Final = (
    ("Ole10Native".encode("utf-16-le"), "program"),
    ("_VBA_PROJECT".encode("utf-16-le"), "macros"),
)
_MAX_STREAM_NAME_BYTES: Final = max(len(stream_name) for stream_name, _reason in _FORBIDDEN_OLE_STREAMS)
_MACRO_TYPES: Final = re.compile(
    r"macroEnabled|vbaProject|ms-office\.activeX|excel\.macrosheet|intlmacrosheet", re.IGNORECASE
)
_EVENT: Final = re.compile(r"(?:^| )(?:event-listener|script)$")

Attributes = Mapping[str, str]


class PartScanner(Protocol):
    """Receives one part of a document in chunks, and raises an error if the content is not allowed."""

    def feed(self, chunk: bytes) -> None:
        """Scan the next chunk."""
        ...

    def close(self) -> None:
        """Finish the scan after the last chunk."""
        ...


class XmlScanner:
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
        self._parser.StartDoctypeDeclHandler = _reject_doctype
        self._parser.XmlDeclHandler = _check_encoding
        if element is not None:
            self._parser.StartElementHandler = element
        if end is not None:
            self._parser.EndElementHandler = end
        if text is not None:
            self._parser.CharacterDataHandler = text
        self._bytes_fed = 0

    def feed(self, chunk: bytes) -> None:
        """Parse the next chunk without keeping it."""
        self._bytes_fed += len(chunk)
        try:
            self._parser.Parse(chunk, False)  # noqa: FBT003 (the library's own signature)
        except expat.ExpatError as error:
            raise broken_file_error("an XML part of it is not well-formed") from error
        # The parser buffers an unfinished token, so one huge token could fill the memory.
        if self._bytes_fed - self._parser.CurrentByteIndex > _MAX_XML_TOKEN_BYTES:
            raise oversized_file_error("an XML part of it has a token that is too long")

    def close(self) -> None:
        """Parse to the end."""
        try:
            self._parser.Parse(b"", True)  # noqa: FBT003 (the library's own signature)
        except expat.ExpatError as error:
            raise broken_file_error("an XML part of it is not well-formed") from error


class OleScanner:
    """Rejects an embedded OLE object that contains a program or macros."""

    def __init__(self) -> None:
        self._tail = b""

    def feed(self, chunk: bytes) -> None:
        """Search for the names of forbidden streams, including names that span two chunks."""
        text = self._tail + chunk
        for stream_name, reason in _FORBIDDEN_OLE_STREAMS:
            if stream_name in text:
                raise _active_content_error(reason)
        self._tail = text[-_MAX_STREAM_NAME_BYTES:]

    def close(self) -> None:
        """Do nothing, because `feed` has already scanned every chunk."""


class NestedDocumentScanner:
    """Buffers an embedded document, up to a size limit, and then checks it as a whole."""

    def __init__(self, limits: Limits, check: Callable[[io.BytesIO], None]) -> None:
        self._limits = limits
        self._check = check
        self._buffer = io.BytesIO()

    def feed(self, chunk: bytes) -> None:
        """Add the chunk to the buffer."""
        if self._buffer.tell() + len(chunk) > self._limits.nested_bytes:
            raise oversized_file_error(f"a document in it is larger than {self._limits.nested_bytes} bytes")
        self._buffer.write(chunk)

    def close(self) -> None:
        """Check the buffered document."""
        self._check(self._buffer)
        self._buffer.close()


class NullScanner:
    """Accepts any content. It is used for parts of which only the size and checksum are verified."""

    def feed(self, chunk: bytes) -> None:
        """Ignore the chunk."""

    def close(self) -> None:
        """Do nothing."""


def choose_scanner(
    name: str,
    first_bytes: bytes,
    limits: Limits,
    check_nested_document: Callable[[io.BytesIO], None],
    references: ExternalReferences,
) -> PartScanner:
    """Choose the scanner for a part from its name and its first bytes.

    Raises:
        FileRefused: The part is a program, or an image with too many pixels.
    """
    if first_bytes.startswith(ZIP_SIGNATURE):
        return NestedDocumentScanner(limits, check_nested_document)
    if first_bytes.startswith(_OLE_SIGNATURE):
        return OleScanner()
    lower_name = name.lower()
    if lower_name.endswith(".rels"):
        return XmlScanner(partial(references.check_relationship, lower_name))
    if is_chart(lower_name):
        return XmlScanner(
            partial(references.start_chart_element, lower_name), end=partial(references.end_chart_element, lower_name)
        )
    if lower_name.endswith(_XML_EXTENSIONS):
        return XmlScanner(
            next((element_check for pattern, element_check in _ELEMENT_CHECKS if pattern.search(lower_name)), None)
        )
    if first_bytes.startswith(_PROGRAM_SIGNATURES):
        raise _active_content_error("program")
    check_pixels(first_bytes, limits)
    return NullScanner()


def _reject_doctype(*_declaration: object) -> None:
    raise FileRefused("Expected XML without a document type, but a part defines one.", reason="xml")


def _check_encoding(_version: str, encoding: str | None, _standalone: int) -> None:
    """Test the encoding in a separate parser. In the main parser, its error would look like a handler's."""
    try:
        expat.ParserCreate(encoding).Parse(b"<")
    except (LookupError, ValueError, expat.ExpatError) as error:
        raise broken_file_error("an XML part of it names an unknown encoding") from error


def _check_content_type(_name: str, attributes: Attributes) -> None:
    if _MACRO_TYPES.search(attributes.get("ContentType", "")):
        raise _active_content_error("macros")


def _check_external_link(name: str, _attributes: Attributes) -> None:
    if name.endswith(" ddeLink"):
        raise _active_content_error("program")


def _check_script_element(name: str, _attributes: Attributes) -> None:
    if _EVENT.search(name) and "script" in name.lower():
        raise _active_content_error("macros")


def _active_content_error(reason: str) -> FileRefused:
    description = "macros" if reason == "macros" else "a program"
    return FileRefused(f"Expected a document without {description}, but it holds some.", reason=reason)


_XML_EXTENSIONS: Final = (".xml", ".vml", ".rdf", ".svg")
_ELEMENT_CHECKS: Final = (
    (re.compile(r"^\[content_types\]\.xml$"), _check_content_type),
    (re.compile(r"^xl/externallinks/.*\.xml$"), _check_external_link),
    (re.compile(r"^(?:content|styles|settings)\.xml$|/content\.xml$"), _check_script_element),
)
"""Patterns for the names of XML parts, each with the function that checks the part's elements."""
