"""Reads and writes a backup file, which is a ZIP archive of the database dump, the uploads and a manifest.

Only its owner can read the file. It holds `database.sqlite` or `database.dump`, the uploads under `files/`, and
`manifest.json` with the versions of Saanphaen, the database and `pg_dump`, the schema revision and each member's
SHA-256. A backup that uses the file store lists the hashes of its uploads in `files.txt` instead.
"""

from __future__ import annotations

import errno
import hashlib
import os
import re
import struct
import zipfile
import zlib
from collections.abc import Callable, Generator, Iterator
from contextlib import closing, contextmanager
from dataclasses import replace
from pathlib import Path
from typing import IO, Final

from saanphaen.web.administration.backups.errors import BackupRefused, NoBackup
from saanphaen.web.administration.backups.manifest import (
    FILE_LIST_NAME,
    MANIFEST_NAME,
    UPLOADS_PREFIX,
    Manifest,
    Member,
)
from saanphaen.web.administration.backups.postgresql_versions import read_dump_version
from saanphaen.workflows.core.files.layout import SHA256, sync_directory

ProgressCallback = Callable[[str, int, int], None]
"""A callback that receives the current activity, the amount done and the total.

Amounts are in bytes, files or hash chains. A total of 0 means that it is unknown.
"""

DUMPS: Final = {"sqlite": "database.sqlite", "postgresql": "database.dump"}
_MEMBER_NAME: Final = re.compile(
    r"(?:database\.(?:sqlite|dump)|files\.txt|files/[0-9a-f]{2}/[0-9a-f]{2}/[0-9a-f]{64})\Z"
)
_CHUNK: Final = 1024 * 1024
_MAX_MANIFEST_BYTES: Final = 512 * 1024 * 1024
_CORRUPTION_ERRORS: Final = (
    zipfile.BadZipFile,
    zlib.error,
    struct.error,
    EOFError,
    NotImplementedError,
    RuntimeError,
    ValueError,
)
"""The exceptions that a corrupt ZIP file can cause. An impossible file offset causes `OSError` (EINVAL) instead."""


class BackupWriter:
    """Adds files to a backup archive, and records their sizes and hashes for the manifest."""

    def __init__(self, file: zipfile.ZipFile) -> None:
        self._file = file
        self.members: list[Member] = []

    def add(self, name: str, source: Path, *, compress: bool, report_progress: Callable[[int], None]) -> Member:
        """Copy a file into the archive. `report_progress` receives the size of each chunk in bytes."""
        compression = zipfile.ZIP_DEFLATED if compress else zipfile.ZIP_STORED
        entry = zipfile.ZipInfo(name)
        entry.compress_type = compression
        digest = hashlib.sha256()
        size = 0
        with source.open("rb") as source_file, self._file.open(entry, "w", force_zip64=True) as target:
            while chunk := source_file.read(_CHUNK):
                digest.update(chunk)
                size += len(chunk)
                target.write(chunk)
                report_progress(len(chunk))
        member = Member(name, size, digest.hexdigest())
        self.members.append(member)
        return member

    def close_with(self, manifest: Manifest) -> None:
        """Write the manifest. This must be the last thing written to the archive."""
        self._file.writestr(zipfile.ZipInfo(MANIFEST_NAME), manifest.encode(), zipfile.ZIP_DEFLATED)


@contextmanager
def write_archive(path: Path) -> Iterator[BackupWriter]:
    """Write a backup under a temporary name and rename it when complete, so that a failure leaves no file.

    Raises:
        BackupRefused: The path already exists.
    """
    if path.exists():
        raise BackupRefused(f"Expected a new file, but {path} already exists; choose another name.")
    temporary_path = path.with_name(f".{path.name}.partial")
    try:
        # Only the owner may read the backup, because it contains everything that users have entered.
        descriptor = os.open(temporary_path, os.O_WRONLY | os.O_CREAT | os.O_TRUNC, 0o600)
        with os.fdopen(descriptor, "wb") as raw:
            with zipfile.ZipFile(raw, "w", compresslevel=1, allowZip64=True) as file:
                yield BackupWriter(file)
            raw.flush()
            os.fsync(raw.fileno())
        temporary_path.rename(path)
        sync_directory(path.parent)
    finally:
        temporary_path.unlink(missing_ok=True)


class BackupReader:
    """An open backup archive. It checks each member against the manifest while reading it."""

    def __init__(self, file: zipfile.ZipFile, manifest: Manifest) -> None:
        self._file = file
        self.manifest = manifest

    @property
    def dump(self) -> Member:
        """The member that holds the database."""
        return next(member for member in self.manifest.members if member.name == DUMPS[self.manifest.store])

    @property
    def files(self) -> list[Member]:
        """The members that are uploaded files."""
        return [member for member in self.manifest.members if member.name.startswith(UPLOADS_PREFIX)]

    def stored_hashes(self) -> list[str]:
        """Return the hashes of the backup's files in the file store. A self-contained backup has none.

        Raises:
            NoBackup: The list is damaged.
        """
        lists = (member for member in self.manifest.members if member.name == FILE_LIST_NAME)
        hashes = b"".join(chunk for member in lists for chunk in self.read(member)).decode("ascii", "replace").split()
        if len(hashes) != self.manifest.stored_files or not all(map(SHA256.match, hashes)):
            raise NoBackup("Expected the list of the backup's files, but it cannot be read.")
        return hashes

    def check(self, report_progress: ProgressCallback) -> None:
        """Read every member once.

        Raises:
            NoBackup: A member does not match the manifest.
        """
        total = sum(member.size for member in self.manifest.members)
        done = 0
        for member in self.manifest.members:
            for chunk in self.read(member):
                done += len(chunk)
                report_progress("Checking the file", done, total)

    def extract(self, member: Member, target: Path) -> None:
        """Extract a member to a new file, verifying its size and hash.

        Raises:
            NoBackup: The member does not match the manifest.
        """
        with target.open("xb") as file, closing(self.read(member)) as chunks:
            for chunk in chunks:
                file.write(chunk)
            file.flush()
            os.fsync(file.fileno())

    def read(self, member: Member) -> Generator[bytes]:
        """Yield a member's content in chunks.

        Raises:
            NoBackup: The member does not match the manifest.
        """
        digest = hashlib.sha256()
        size = 0
        damage_message = f"Expected {member.name} as it was written, but it was damaged."
        with _refuse_if_corrupt(damage_message), self._file.open(member.name) as member_file:
            while chunk := _read_chunk(member_file):
                size += len(chunk)
                if size > member.size:
                    break
                digest.update(chunk)
                yield chunk
        if size != member.size or digest.hexdigest() != member.sha256:
            raise NoBackup(f"Expected {member.name} as it was written, but it was altered.")


@contextmanager
def open_archive(path: Path) -> Iterator[BackupReader]:
    """Open a backup and read its manifest; the members are not read yet.

    Raises:
        NoBackup: The file is not a Saanphaen backup, or its members differ from those in its manifest.
    """
    with _refuse_if_corrupt(f"Expected a backup of Saanphaen, but {path} is something else or was cut off."):
        file = zipfile.ZipFile(path)
    with file:
        yield BackupReader(file, _read_manifest(file, path))


def _read_manifest(file: zipfile.ZipFile, path: Path) -> Manifest:
    entries = [entry.filename for entry in file.infolist()]
    if MANIFEST_NAME not in entries or file.getinfo(MANIFEST_NAME).file_size > _MAX_MANIFEST_BYTES:
        raise NoBackup(f"Expected a backup of Saanphaen, but {path} has no manifest.")
    with _refuse_if_corrupt(f"Expected the manifest of {path} as it was written, but it was damaged."):
        content = file.read(MANIFEST_NAME)
    manifest = Manifest.decode(content)
    names = [member.name for member in manifest.members]
    if sorted([*names, MANIFEST_NAME]) != sorted(entries):
        raise NoBackup(f"Expected {path} to contain what its manifest lists, but its contents differ.")
    if manifest.store not in DUMPS or DUMPS[manifest.store] not in names:
        raise NoBackup(f"Expected a dump of a database in {path}, but there is none.")
    if invalid_names := [name for name in names if not _MEMBER_NAME.match(name)]:
        raise NoBackup(f"Expected members of a backup in {path}, but found {invalid_names[0]!r}.")
    if manifest.store == "postgresql" and not manifest.client_version:  # Manifests up to release 1.0.0 lack it.
        with (
            _refuse_if_corrupt(f"Expected the dump in {path} as it was written, but it was damaged."),
            file.open(DUMPS[manifest.store]) as dump,
        ):
            return replace(manifest, client_version=read_dump_version(dump))
    return manifest


@contextmanager
def _refuse_if_corrupt(message: str) -> Iterator[None]:
    """Convert the errors of a corrupt archive to `NoBackup`. Disk errors pass through unchanged."""
    try:
        yield
    except _CORRUPTION_ERRORS as error:
        raise NoBackup(message) from error
    except OSError as error:
        if error.errno != errno.EINVAL:
            raise
        raise NoBackup(message) from error


def _read_chunk(file: IO[bytes]) -> bytes:
    return file.read(_CHUNK)
