"""All files of a version or draft in one ZIP archive, to be taken along and brought in again."""

from __future__ import annotations

import io
import zipfile
import zlib
from collections.abc import Mapping
from pathlib import PureWindowsPath
from typing import Final

SUFFIX: Final = ".zip"
_BEGINNING: Final = (1980, 1, 1, 0, 0, 0)
"""The date of each file: the same files make the same archive."""
_BOUNDED: Final = frozenset({zipfile.ZIP_STORED, zipfile.ZIP_DEFLATED})
"""How files may be packed: `zipfile` unpacks all others whole, however little is asked for."""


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
    """Return the files of an archive by their names without folders, never more than `largest` bytes in all.

    Raises:
        UnreadableArchive: It is none, or holds more than `most` files or `largest` bytes.
    """
    found: list[tuple[str, bytes]] = []
    left = largest
    try:
        with zipfile.ZipFile(io.BytesIO(content)) as archive:
            entries = [entry for entry in archive.infolist() if not entry.is_dir()]
            if len(entries) > most:
                raise UnreadableArchive(f"Expected at most {most} files, but there are {len(entries)}.")
            for entry in entries:
                if entry.compress_type not in _BOUNDED:
                    raise UnreadableArchive(f"Expected deflated files, but one is packed by {entry.compress_type}.")
                with archive.open(entry) as file:
                    data = file.read(left + 1)
                left -= len(data)
                if left < 0:
                    raise UnreadableArchive(f"Expected at most {largest} bytes, but there are more.")
                found.append((PureWindowsPath(entry.filename).name, data))
    except (zipfile.BadZipFile, zlib.error, EOFError, RuntimeError, OSError, ValueError) as error:
        raise UnreadableArchive(f"Expected a ZIP archive, but {error}.") from error
    return found
