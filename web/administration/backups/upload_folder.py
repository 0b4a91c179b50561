"""Lists, checks and adds the files of a folder in which each file is named by its SHA-256.

The data folder's uploads and the backups' file store both have this layout.
"""

from __future__ import annotations

import hashlib
import os
import re
from collections.abc import Generator, Iterator
from contextlib import suppress
from pathlib import Path
from typing import Final

from saanphaen.web.administration.backups.file_ownership import copy_ownership

SHA256: Final = re.compile(r"[0-9a-f]{64}\Z")
_PREFIX: Final = re.compile(r"[0-9a-f]{2}\Z")
_CHUNK: Final = 1024 * 1024


class UploadFolder:
    """A folder with files such as `ab/cd/abcd…`. It need not exist yet."""

    def __init__(self, root: Path) -> None:
        self.root = root

    @classmethod
    def of_installation(cls, data_dir: Path) -> UploadFolder:
        """Return the folder of an installation's uploads."""
        return cls(data_dir / "files")

    def path_of(self, sha256: str) -> Path:
        """Return the path of the file with this hash."""
        return self.root / sha256[:2] / sha256[2:4] / sha256

    def hashes(self) -> Iterator[str]:
        """Yield the names of all files in order. Unfinished files have other names and are skipped.

        Raises:
            OSError: A folder cannot be read. It is not skipped, because its files would then count as deleted.
        """
        for first in _names_in(self.root, _PREFIX):
            for second in _names_in(f"{self.root}/{first}", _PREFIX):
                names = _names_in(f"{self.root}/{first}/{second}", SHA256)
                yield from (name for name in names if name.startswith(first + second))

    def is_intact(self, sha256: str) -> bool:
        """Return whether the file exists and has the content that its name promises."""
        path = self.path_of(sha256)
        return path.is_file() and sha256_of(path) == sha256

    def read(self, sha256: str) -> Generator[bytes]:
        """Yield a file's content in chunks."""
        with self.path_of(sha256).open("rb") as file:
            while chunk := file.read(_CHUNK):
                yield chunk

    def write(self, sha256: str, content: Generator[bytes], *, accept_altered: bool = False) -> bool:
        """Add or replace a file atomically and durably. Return False, without a change, if the hash does not match."""
        target = self.path_of(sha256)
        self._make_folder(self.root)
        temporary_path = self.root / f"incoming-{os.getpid()}"
        digest = hashlib.sha256()
        try:
            with open(temporary_path, "wb", opener=lambda name, flags: os.open(name, flags, 0o600)) as file:
                for chunk in content:
                    digest.update(chunk)
                    file.write(chunk)
                file.flush()
                os.fsync(file.fileno())
            if digest.hexdigest() != sha256 and not accept_altered:
                return False
            copy_ownership(temporary_path, like=self.root.parent)
            self._make_folder(target.parent.parent)
            self._make_folder(target.parent)
            temporary_path.replace(target)
            sync_directory(target.parent)
        finally:
            content.close()
            temporary_path.unlink(missing_ok=True)
        return True

    def remove(self, sha256: str) -> None:
        """Delete a file, and the two folders above it if they are then empty."""
        path = self.path_of(sha256)
        path.unlink(missing_ok=True)
        with suppress(OSError):
            path.parent.rmdir()
            path.parent.parent.rmdir()

    def _make_folder(self, folder: Path) -> None:
        if not folder.is_dir():
            folder.mkdir(mode=0o700, parents=True, exist_ok=True)
            copy_ownership(folder, like=self.root.parent)
            sync_directory(folder.parent)


def sha256_of(path: Path) -> str:
    """Hash a file."""
    with path.open("rb") as file:
        return hashlib.file_digest(file, "sha256").hexdigest()


def sync_directory(folder: Path) -> None:
    """Flush a directory to disk, so that a rename in it survives a power loss."""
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
