"""Exports and imports the files of a version or draft as a ZIP archive."""

from __future__ import annotations

import io
import zipfile
import zlib
from collections.abc import Mapping
from pathlib import PureWindowsPath
from typing import Final

SUFFIX: Final = ".zip"
_BEGINNING: Final = (1980, 1, 1, 0, 0, 0)
"""The timestamp of every entry, so that the same files always produce the same archive."""
_BOUNDED: Final = frozenset({zipfile.ZIP_STORED, zipfile.ZIP_DEFLATED})
"""The accepted compression methods. With others, `zipfile` ignores the read limit when it decompresses."""


class UnreadableArchive(Exception):
    """Expected a ZIP archive within the limits, but it is none, is locked, or holds more."""


def packed(files: Mapping[str, bytes]) -> bytes:
    """Return an archive with these files."""
    content = io.BytesIO()
    with zipfile.ZipFile(content, "w") as archive:
        for name, data in sorted(files.items()):
            archive.writestr(zipfile.ZipInfo(name, _BEGINNING), data, zipfile.ZIP_DEFLATED)
    return content.getvalue()


def unpacked(content: bytes, *, most: int, largest: int) -> list[tuple[str, bytes]]:
    """Return the name, without folders, and the content of each file in an archive.

    Raises:
        UnreadableArchive: The content is not a readable archive, or exceeds `max_files` or `max_bytes` in total.
    """
    files: list[tuple[str, bytes]] = []
    remaining_bytes = largest
    try:
        with zipfile.ZipFile(io.BytesIO(content)) as archive:
            entries = [entry for entry in archive.infolist() if not entry.is_dir()]
            if len(entries) > most:
                raise UnreadableArchive(f"Expected at most {most} files, but there are {len(entries)}.")
            for entry in entries:
                if entry.compress_type not in _BOUNDED:
                    raise UnreadableArchive(f"Expected deflated files, but one is packed by {entry.compress_type}.")
                with archive.open(entry) as file:
                    data = file.read(remaining_bytes + 1)
                remaining_bytes -= len(data)
                if remaining_bytes < 0:
                    raise UnreadableArchive(f"Expected at most {largest} bytes, but there are more.")
                files.append((PureWindowsPath(entry.filename).name, data))
    except (zipfile.BadZipFile, zlib.error, EOFError, RuntimeError, OSError, ValueError) as error:
        raise UnreadableArchive(f"Expected a ZIP archive, but {error}.") from error
    return files
