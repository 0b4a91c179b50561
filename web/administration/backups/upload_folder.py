"""Checks, copies and removes the files of the data folder's uploads and of the backups' file store."""

from __future__ import annotations

import hashlib
import os
from collections.abc import Generator
from contextlib import suppress
from pathlib import Path
from typing import Final

from saanphaen.web.administration.backups.file_ownership import copy_ownership
from saanphaen.workflows.core.files.layout import INCOMING_PREFIX, HashFolder, sync_directory, uploads_root

_CHUNK: Final = 1024 * 1024


class UploadFolder(HashFolder):
    """A folder of uploads, as a backup or a restore reads and writes it."""

    @classmethod
    def of_installation(cls, data_dir: Path) -> UploadFolder:
        """Return the folder of an installation's uploads."""
        return cls(uploads_root(data_dir))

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
        temporary_path = self.root / f"{INCOMING_PREFIX}{os.getpid()}"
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
