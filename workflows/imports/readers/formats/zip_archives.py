"""Workbooks are archives of XML: their parts are unpacked and parsed a piece at a time, never written out."""

from __future__ import annotations

import io
from collections.abc import Callable
from typing import Final

from workflows.core.files.active_content import Attributes, XmlWatcher
from workflows.core.files.archives import Archive
from workflows.core.files.errors import FileRefused
from workflows.core.files.limits import Budget, Limits
from workflows.imports.readers.errors import FileUnreadable, Reason, too_large
from workflows.imports.readers.sheets import LARGEST

_REASONS: Final = {"encrypted": Reason.ENCRYPTED, "unpacks_too_large": Reason.TOO_LARGE}


class Package:
    """The parts of a workbook by name."""

    def __init__(self, content: bytes) -> None:
        """Read the table of contents.

        Raises:
            FileUnreadable: It is broken, locked or too large.
        """
        try:
            self._archive = Archive(io.BytesIO(content), Budget(Limits(unpacked_bytes=LARGEST), len(content)))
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
        """Return the bytes that a part says it has; 0 where it lacks."""
        return self._entries[name.lower()].file_size if name in self else 0

    def read(self, name: str) -> bytes:
        """Return a part that the package contains.

        Raises:
            FileUnreadable: It is broken or too large.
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
        """Tell of the elements of a part; their names are `namespace local` (see `LocalNames`).

        Raises:
            FileUnreadable: It is broken, declares entities, or is too large.
        """
        entry = self._entries.get(name.lower())
        if entry is None:
            raise broken(f"its part {name!r} is missing")
        watcher = XmlWatcher(start, end=end, text=text)
        try:
            for piece in self._archive.content(entry):
                watcher.feed(piece)
            watcher.close()
        except FileRefused as error:
            raise _unreadable(error) from error


class LocalNames(dict[str, str]):
    """The names of elements without their namespaces: those of Strict Open XML are others than the usual ones."""

    def __missing__(self, name: str) -> str:
        self[name] = found = name.rpartition(" ")[2]
        return found


def local(attributes: Attributes, name: str) -> str | None:
    """Return an attribute whatever prefix its namespace has."""
    if name in attributes:
        return attributes[name]
    return next((value for key, value in attributes.items() if key.endswith(f" {name}")), None)


def broken(why: str) -> FileUnreadable:
    """Return the refusal of a damaged workbook."""
    return FileUnreadable(f"Expected a workbook, but {why}.", reason=Reason.BROKEN)


def _unreadable(error: FileRefused) -> FileUnreadable:
    reason = _REASONS.get(str(error.facts.get("reason")), Reason.BROKEN)
    return too_large() if reason is Reason.TOO_LARGE else FileUnreadable(error.message, reason=reason)
