"""Exports and imports the files of a version or draft as a ZIP archive."""

from __future__ import annotations

import io
import zipfile
from collections.abc import Mapping
from contextlib import suppress
from pathlib import PureWindowsPath
from typing import Final

from saanphaen.workflows.core.files.archives import Archive
from saanphaen.workflows.core.files.limits import Limits, UnpackBudget, oversized_file_error

SUFFIX: Final = ".zip"
_FIXED_TIMESTAMP: Final = (1980, 1, 1, 0, 0, 0)
"""The timestamp of every entry, so that the same files always produce the same archive."""
_SYSTEM_FILES: Final = frozenset({".ds_store", "desktop.ini", "thumbs.db"})
_NAME_IS_UTF_8: Final = 0x800  # a flag bit of an entry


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
        FileRefused: The content is not a readable archive, or exceeds `max_files` or `max_bytes` in total.
    """
    budget = UnpackBudget(Limits(unpacked_bytes=max_bytes), len(content))
    archive = Archive(io.BytesIO(content), budget, is_document=False)
    entries = [entry for entry in archive.entries if _is_users_file(entry)]
    if len(entries) > max_files:
        raise oversized_file_error(f"it has {len(entries)} files")
    return [(_name_of(entry), b"".join(archive.content(entry))) for entry in entries]


def _is_users_file(entry: zipfile.ZipInfo) -> bool:
    """Return False for a folder, and for what macOS and Windows add, such as `__MACOSX/._plan.bpmn`."""
    name = PureWindowsPath(entry.filename).name
    return not (entry.filename.endswith(("/", "\\")) or name.startswith("._") or name.lower() in _SYSTEM_FILES)


def _name_of(entry: zipfile.ZipInfo) -> str:
    """Return an entry's name without folders. macOS writes names in UTF-8 without setting the flag for it."""
    name = PureWindowsPath(entry.filename).name
    if not entry.flag_bits & _NAME_IS_UTF_8:
        with suppress(UnicodeError):
            return name.encode("cp437").decode()
    return name
