"""The layout of a folder in which each file is named by its SHA-256. Uploads and the backups' file store share it.

This module imports only the standard library, so that `saanphaen backup` starts quickly.
"""

from __future__ import annotations

import os
import re
from collections.abc import Iterator
from pathlib import Path
from typing import Final

SHA256: Final = re.compile(r"[0-9a-f]{64}\Z")
INCOMING_PREFIX: Final = "incoming-"  # begins the name of a file that is still being written
_SUBFOLDER: Final = "[0-9a-f][0-9a-f]"  # two digits of a hash, as a glob and as a regular expression
_SUBFOLDER_NAME: Final = re.compile(rf"{_SUBFOLDER}\Z")


class HashFolder:
    """A folder with files such as `ab/cd/abcd…`. It need not exist yet."""

    def __init__(self, root: Path) -> None:
        self.root = root

    def path_of(self, sha256: str) -> Path:
        """Return the path of the file with this hash."""
        return self.root / sha256[:2] / sha256[2:4] / sha256

    def hashes(self) -> Iterator[str]:
        """Yield the names of all files in order. A file whose name does not fit its place is skipped.

        Raises:
            OSError: A folder cannot be read. It is not skipped, because its files would then count as deleted.
        """
        for first in _names_in(self.root, _SUBFOLDER_NAME):
            for second in _names_in(f"{self.root}/{first}", _SUBFOLDER_NAME):
                names = _names_in(f"{self.root}/{first}/{second}", SHA256)
                yield from (name for name in names if name.startswith(first + second))

    def stored_paths(self) -> Iterator[Path]:
        """Yield the paths of all files in the subfolders in order, whatever their names."""
        for folder in sorted(self.root.glob(f"{_SUBFOLDER}/{_SUBFOLDER}")):
            yield from sorted(folder.iterdir())

    def unfinished_uploads(self) -> Iterator[Path]:
        """Yield the files that are still being written, including those left behind by a crash."""
        yield from self.root.glob(f"{INCOMING_PREFIX}*")


def uploads_root(data_dir: Path) -> Path:
    """Return the folder of an installation's uploads."""
    return data_dir / "files"


def sync_directory(folder: Path) -> None:
    """Flush a directory to disk, so that its entries survive a power failure."""
    descriptor = os.open(folder, os.O_RDONLY)
    try:
        os.fsync(descriptor)
    finally:
        os.close(descriptor)


def _names_in(folder: Path | str, pattern: re.Pattern[str]) -> list[str]:
    try:
        return sorted(filter(pattern.match, os.listdir(folder)))  # noqa: PTH208 (a `Path` for each name is slow)
    except FileNotFoundError:
        return []
