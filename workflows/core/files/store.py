"""Stores accepted files atomically under their SHA-256 hash, outside the directories that are served."""

from __future__ import annotations

import errno
import fcntl
import filecmp
import hashlib
import io
import os
import tempfile
from collections.abc import Callable, Collection, Iterator, Sequence
from contextlib import contextmanager, suppress
from dataclasses import dataclass
from pathlib import Path
from typing import IO, BinaryIO, Final, Protocol

from typing_extensions import override

from saanphaen.workflows.core.files.errors import FileGone, FileRefused, StoreFull
from saanphaen.workflows.core.files.kinds import DEFAULT_KINDS, FileKind, chosen_kinds
from saanphaen.workflows.core.files.layout import INCOMING_PREFIX, HashFolder, sync_directory
from saanphaen.workflows.core.files.limits import CHUNK, Limits
from saanphaen.workflows.core.files.type_detection import recognise_file_kind
from saanphaen.workflows.core.files.virus_scan import NoScanner, Scanner

OPAQUE: Final = "application/octet-stream"
_DISK_FULL_ERRORS: Final = frozenset({errno.ENOSPC, errno.EDQUOT, errno.EFBIG})


@dataclass(frozen=True, slots=True)
class StoredFile:
    """The hash, size and media type of a stored file."""

    sha256: str
    size: int
    media_type: str


class IncomingFile(Protocol):
    """A file that has been received and checked. It enters the store only when `keep` is called."""

    @property
    def stored(self) -> StoredFile:
        """The file's hash, size and media type."""
        ...

    def keep(self) -> None:
        """Move the file into the store. A second call does nothing."""
        ...

    def drop(self) -> None:
        """Delete the file, unless the same content was already stored or has been uploaded again since."""
        ...


class FileStore(Protocol):
    """Keeps bytes under their hash."""

    def receive(
        self, source: IO[bytes], *, name: str = "", declared: str = "", also: Sequence[FileKind] = ()
    ) -> IncomingFile:
        """Receive and check a file without adding it to the store yet."""
        ...

    def put(self, source: IO[bytes]) -> StoredFile:
        """Store an accepted file. Identical content is stored only once."""
        ...

    def put_generated(self, content: bytes, kind: FileKind) -> StoredFile:
        """Store a file that the application generated, without a virus scan."""
        ...

    def open(self, sha256: str) -> BinaryIO:
        """Open stored bytes for reading."""
        ...


class DirectoryStore(HashFolder):
    """Stores files atomically in a directory that no web server serves."""

    def __init__(
        self,
        root: Path,
        *,
        limits: Limits | None = None,
        kinds: Sequence[FileKind] = chosen_kinds(DEFAULT_KINDS),
        scanner: Scanner | None = None,
    ) -> None:
        super().__init__(root)
        self._limits = limits or Limits()
        self._kinds = kinds
        self._scanner = scanner or NoScanner()

    def receive(
        self, source: IO[bytes], *, name: str = "", declared: str = "", also: Sequence[FileKind] = ()
    ) -> IncomingFile:
        """Receive a file in chunks and check it. It remains a temporary file until it is kept or dropped.

        Args:
            source: The file's content.
            name: The uploaded file name. Its extension must not contradict the content.
            declared: The media type that the browser sent. It must not contradict the content.
            also: File types to accept for this upload, in addition to the store's.

        Raises:
            FileRefused: The file is too large, is not of an accepted type, or has harmful content.
            ScannerUnavailable: The virus scanner does not answer.
            StoreFull: The disk is full.
        """

        def inspect(path: Path) -> str:
            kind = recognise_file_kind(
                path, name=name, declared=declared, kinds=(*self._kinds, *also), limits=self._limits
            )
            self._scanner.check(path)
            return kind.media_type

        return self._receive(source, inspect)

    def put_opaque(self, source: IO[bytes]) -> StoredFile:
        """Store bytes that only a parser will read. Their type is not checked, so they must never be served."""
        incoming = self._receive(source, self._inspect_opaque)
        incoming.keep()
        return incoming.stored

    def put_generated(self, content: bytes, kind: FileKind) -> StoredFile:
        """Store a file that the application generated. The virus scanner and the accepted types apply only to uploads.

        Raises:
            FileRefused: The file is too large, is not of this kind, or fails the built-in checks.
            StoreFull: The disk is full.
        """

        def inspect(path: Path) -> str:
            return recognise_file_kind(path, name="", declared="", kinds=[kind], limits=self._limits).media_type

        incoming = self._receive(io.BytesIO(content), inspect)
        incoming.keep()
        return incoming.stored

    def scan(self, content: bytes) -> None:
        """Scan an upload that does not enter the store, if a scanner is set. This raises the errors of `receive`."""
        if not isinstance(self._scanner, NoScanner):
            self._receive(io.BytesIO(content), self._inspect_opaque).drop()

    def _inspect_opaque(self, path: Path) -> str:
        self._scanner.check(path)
        return OPAQUE

    def _receive(self, source: IO[bytes], inspect: Callable[[Path], str]) -> IncomingFile:
        with _open_temporary_file(self.root) as target:
            path = Path(target.name)
            try:
                sha256, size = self._copy(source, target)
                target.flush()
                os.fsync(target.fileno())
                media_type = inspect(path)
            except OSError as error:
                path.unlink(missing_ok=True)
                if error.errno in _DISK_FULL_ERRORS:
                    raise StoreFull("Expected free disk space for files, but the disk is full.") from error
                raise
            except BaseException:
                path.unlink(missing_ok=True)
                raise
        return _Incoming(self, path, StoredFile(sha256, size, media_type))

    def put(self, source: IO[bytes]) -> StoredFile:
        """Check and store a file. This raises the same errors as `receive`."""
        incoming = self.receive(source)
        incoming.keep()
        return incoming.stored

    def open(self, sha256: str) -> BinaryIO:
        """Open stored bytes.

        Raises:
            FileGone: No file is stored under this hash.
        """
        try:
            return self.path_of(sha256).open("rb")
        except FileNotFoundError as error:
            raise FileGone(f"Expected the stored bytes {sha256}, but they are gone.") from error

    def remove_unused(self, paths: Collection[Path], *, before: float) -> list[Path]:
        """Remove those of the given unreferenced files that were last uploaded before a Unix timestamp.

        The lock makes a concurrent upload of the same content safe. If the upload comes first, the file stays. If it
        comes second, the file is stored again.
        """
        removed = []
        with self.locked():
            for path in paths:
                with suppress(FileNotFoundError):
                    if path.stat().st_mtime < before:
                        path.unlink()
                        removed.append(path)
        return removed

    @contextmanager
    def locked(self) -> Iterator[None]:
        """Keep other processes from adding to the store or removing from it."""
        self.root.parent.mkdir(parents=True, exist_ok=True)
        with self.root.with_name(f"{self.root.name}.lock").open("ab") as lock:
            fcntl.flock(lock, fcntl.LOCK_EX)
            yield

    def _copy(self, source: IO[bytes], target: IO[bytes]) -> tuple[str, int]:
        digest = hashlib.sha256()
        size = 0
        while chunk := source.read(CHUNK):
            size += len(chunk)
            if size > self._limits.file_bytes:
                raise FileRefused(
                    f"Expected a file of at most {self._limits.file_bytes} bytes, but it is larger.",
                    reason="too_large",
                    limit=self._limits.file_bytes,
                )
            digest.update(chunk)
            target.write(chunk)
        return digest.hexdigest(), size


class _Incoming(IncomingFile):
    """A temporary file that is waiting to be added to a `DirectoryStore`."""

    def __init__(self, store: DirectoryStore, path: Path, stored: StoredFile) -> None:
        self._store = store
        self._path: Path | None = path
        self._stored = stored
        self._added_mtime_ns: int | None = None  # set only if this upload added the file to the store

    @property
    @override
    def stored(self) -> StoredFile:
        return self._stored

    @override
    def keep(self) -> None:
        if self._path is None:
            return
        final = self._store.path_of(self._stored.sha256)
        with self._store.locked():
            final.parent.mkdir(parents=True, exist_ok=True)
            if final.exists() and filecmp.cmp(final, self._path, shallow=False):  # else the upload repairs it
                os.utime(final)  # prevents a purge while the new reference is being saved
                self._path.unlink()
            else:
                self._path.replace(final)
                os.utime(final)
                sync_directory(final.parent)
                self._added_mtime_ns = final.stat().st_mtime_ns
        self._path = None

    @override
    def drop(self) -> None:
        if self._path is not None:
            self._path.unlink(missing_ok=True)
            self._path = None
        if self._added_mtime_ns is None:
            return
        final = self._store.path_of(self._stored.sha256)
        with self._store.locked(), suppress(FileNotFoundError):
            if final.stat().st_mtime_ns == self._added_mtime_ns:
                final.unlink()
        self._added_mtime_ns = None


@contextmanager
def _open_temporary_file(root: Path) -> Iterator[IO[bytes]]:
    root.mkdir(parents=True, exist_ok=True)
    with tempfile.NamedTemporaryFile(dir=root, prefix=INCOMING_PREFIX, delete=False) as target:
        yield target
