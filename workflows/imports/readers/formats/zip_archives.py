"""Reads the XML parts of a zipped workbook. Parts are parsed in chunks and never written to disk."""

from __future__ import annotations

import io
from collections.abc import Callable
from typing import Final

from saanphaen.workflows.core.files.active_content import Attributes, XmlScanner
from saanphaen.workflows.core.files.archives import Archive
from saanphaen.workflows.core.files.errors import FileRefused
from saanphaen.workflows.core.files.limits import Limits, UnpackBudget
from saanphaen.workflows.imports.readers.errors import FileUnreadable, SizeLimit, UnreadableReason, too_large
from saanphaen.workflows.imports.readers.sheets import MAX_FILE_BYTES

_REASONS: Final = {"encrypted": UnreadableReason.ENCRYPTED, "unpacks_too_large": UnreadableReason.TOO_LARGE}


class ZipPackage:
    """The parts of a workbook by name."""

    def __init__(self, content: bytes) -> None:
        """Read the table of contents.

        Raises:
            FileUnreadable: The archive is damaged, encrypted or too large.
        """
        try:
            self._archive = Archive(
                io.BytesIO(content), UnpackBudget(Limits(unpacked_bytes=MAX_FILE_BYTES), len(content))
            )
        except FileRefused as error:
            raise _unreadable(error) from error
        self._entries = {entry.filename.lower(): entry for entry in self._archive.entries}

    def __contains__(self, name: str) -> bool:
        return name.lower() in self._entries

    @property
    def names(self) -> list[str]:
        """The names of all parts, in lower case."""
        return list(self._entries)

    def size_of(self, name: str) -> int:
        """Return the declared size of a part in bytes, or 0 if the part is missing."""
        return self._entries[name.lower()].file_size if name in self else 0

    def read(self, name: str) -> bytes:
        """Return a part that the package contains.

        Raises:
            FileUnreadable: The part is damaged or too large.
        """
        try:
            return b"".join(self._archive.content(self._entries[name.lower()]))
        except FileRefused as error:
            raise _unreadable(error) from error

    def parse(
        self,
        name: str,
        start: Callable[[str, Attributes], None],
        end: Callable[[str], None] | None = None,
        text: Callable[[str], None] | None = None,
    ) -> None:
        """Parse a part, and pass its elements and text to the callbacks.

        Element names have the form `namespace local`. See `LocalNames`.

        Raises:
            FileUnreadable: The part is missing, damaged or too large, or it declares entities.
        """
        entry = self._entries.get(name.lower())
        if entry is None:
            raise broken_workbook(f"its part {name!r} is missing")
        watcher = XmlScanner(start, end=end, text=text)
        try:
            for chunk in self._archive.content(entry):
                watcher.feed(chunk)
            watcher.close()
        except FileRefused as error:
            raise _unreadable(error) from error


class LocalNames(dict[str, str]):
    """Caches element names without their namespaces, because Strict Open XML uses different namespaces."""

    def __missing__(self, name: str) -> str:
        self[name] = local_name = name.rpartition(" ")[2]
        return local_name


def local_attribute(attributes: Attributes, name: str) -> str | None:
    """Return the value of an attribute, regardless of its namespace."""
    if name in attributes:
        return attributes[name]
    return next((value for key, value in attributes.items() if key.endswith(f" {name}")), None)


def broken_workbook(problem: str) -> FileUnreadable:
    """Return the error for a damaged workbook."""
    return FileUnreadable(f"Expected a workbook, but {problem}.", reason=UnreadableReason.BROKEN)


def _unreadable(error: FileRefused) -> FileUnreadable:
    reason = _REASONS.get(str(error.facts.get("reason")), UnreadableReason.BROKEN)
    return (
        too_large(SizeLimit.UNPACKED)
        if reason is UnreadableReason.TOO_LARGE
        else FileUnreadable(error.message, reason=reason)
    )
