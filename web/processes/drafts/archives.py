"""Exports and imports the files of a version or draft as a ZIP archive."""

from __future__ import annotations

import io
import zipfile
import zlib
from collections.abc import Mapping
from pathlib import PureWindowsPath
from typing import Final

SUFFIX: Final = ".zip"
_FIXED_TIMESTAMP: Final = (1980, 1, 1, 0, 0, 0)
"""The timestamp of every entry, so that the same files always produce the same archive."""
_SAFE_COMPRESSION: Final = frozenset({zipfile.ZIP_STORED, zipfile.ZIP_DEFLATED})
"""The accepted compression methods. With others, `zipfile` ignores the read limit when it decompresses."""


class UnreadableArchive(Exception):
    """Expected a ZIP archive within the limits, but it is invalid, encrypted or too large."""


def pack_archive(files: Mapping[str, bytes]) -> bytes:
    """Return an archive with these files."""
    content = io.BytesIO()
    with zipfile.ZipFile(content, "w") as archive:
        for name, data in sorted(files.items()):
            archive.writestr(zipfile.ZipInfo(name, _FIXED_TIMESTAMP), data, zipfile.ZIP_DEFLATED)
    return content.getvalue()


def unpack_archive(content: bytes, *, max_files: int, max_bytes: int) -> list[tuple[str, bytes]]:
    """Return the name, without folders, and the content of each file in an archive.

    Raises:
        UnreadableArchive: The content is not a readable archive, or exceeds `max_files` or `max_bytes` in total.
    """
    files: list[tuple[str, bytes]] = []
    remaining_bytes = max_bytes
    try:
        with zipfile.ZipFile(io.BytesIO(content)) as archive:
            entries = [entry for entry in archive.infolist() if not entry.is_dir()]
            if len(entries) > max_files:
                raise UnreadableArchive(f"Expected at most {max_files} files, but there are {len(entries)}.")
            for entry in entries:
                if entry.compress_type not in _SAFE_COMPRESSION:
                    raise UnreadableArchive(f"Expected deflated files, but one is packed by {entry.compress_type}.")
                with archive.open(entry) as file:
                    data = file.read(remaining_bytes + 1)
                remaining_bytes -= len(data)
                if remaining_bytes < 0:
                    raise UnreadableArchive(f"Expected at most {max_bytes} bytes, but there are more.")
                files.append((PureWindowsPath(entry.filename).name, data))
    except (zipfile.BadZipFile, zlib.error, EOFError, RuntimeError, OSError, ValueError) as error:
        raise UnreadableArchive(f"Expected a ZIP archive, but {error}.") from error
    return files
