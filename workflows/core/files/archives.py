"""Reads an untrusted ZIP archive in place. Unpacked bytes are counted and never written to disk."""

from __future__ import annotations

import stat
import struct
import zipfile
import zlib
from collections.abc import Iterator
from typing import IO, Final

from typing_extensions import Buffer

from saanphaen.workflows.core.files.errors import FileRefused
from saanphaen.workflows.core.files.limits import CHUNK, UnpackBudget, oversized_file_error

ZIP_SIGNATURE: Final = b"PK\x03\x04"
_END_RECORD_SIGNATURE: Final = b"PK\x05\x06"
_END_RECORD_SIZE: Final = 22
_MAX_COMMENT_BYTES: Final = 65_535
_LOCAL_HEADER: Final = struct.Struct("<4s5H3I2H")
# The flag bits for encryption, strong encryption and an encrypted table of contents.
_ENCRYPTED: Final = 0x1 | 0x40 | 0x2000
_SLACK: Final = 4_096  # unlisted bytes allowed between entries, such as data descriptors and padding
_METHODS: Final = frozenset({zipfile.ZIP_STORED, zipfile.ZIP_DEFLATED})


class Archive:
    """The entries of a ZIP archive. The constructor rejects features that no document needs."""

    def __init__(self, file: IO[bytes], budget: UnpackBudget, *, is_document: bool = True) -> None:
        """Read and check the table of contents.

        Without `is_document`, the archive is a folder that somebody packed. Archivers add comments and spell paths in
        their own ways, so these are accepted. The caller must then neither keep the archive nor follow its paths.

        Raises:
            FileRefused: The archive is damaged, too large or encrypted, contains links or unsafe paths, or is also
                valid as another file type.
        """
        self._file = file
        self._budget = budget
        size = file.seek(0, 2)
        if is_document:
            budget.count_entries(_declared_entry_count(file, size))
        try:
            with zipfile.ZipFile(_ReadLimitedFile(file, budget.limits.directory_bytes)) as package:
                self.entries = package.infolist()
                start_of_directory = package.start_dir
        except (zipfile.BadZipFile, NotImplementedError, OSError, EOFError, ValueError, struct.error) as error:
            raise broken_file_error("its table of contents cannot be read") from error
        if len(self.entries) > budget.limits.entries:
            raise oversized_file_error(f"it has {len(self.entries)} parts")
        self._check_packing()
        if is_document:
            self._check_names()
            self._check_layout(start_of_directory)

    def content(self, entry: zipfile.ZipInfo) -> Iterator[bytes]:
        """Unpack an entry in chunks. The limits apply to the actual output, not to the declared size.

        Raises:
            FileRefused: The entry exceeds the limits, differs from its declared size or checksum, or cannot be
                unpacked.
        """
        size = checksum = 0
        try:
            for chunk in self._unpack_chunks(entry):
                self._budget.unpack(len(chunk))
                size += len(chunk)
                checksum = zlib.crc32(chunk, checksum)
                yield chunk
        except (zlib.error, struct.error) as error:
            raise broken_file_error(f"its part {entry.filename!r} cannot be unpacked") from error
        if size != entry.file_size or checksum != entry.CRC:
            raise broken_file_error(f"its part {entry.filename!r} is not what the archive says")

    def _unpack_chunks(self, entry: zipfile.ZipInfo) -> Iterator[bytes]:
        offset = self._data_offset(entry)
        remaining = entry.compress_size
        inflate = zlib.decompressobj(-zlib.MAX_WBITS)
        is_uncompressed = entry.compress_type == zipfile.ZIP_STORED
        pending = b""
        while remaining or not (is_uncompressed or inflate.eof):
            if not pending:
                self._file.seek(offset)
                pending = self._file.read(min(remaining, CHUNK))
                offset = offset + len(pending)
                remaining = remaining - len(pending)
                if not pending:
                    raise broken_file_error(f"its part {entry.filename!r} ends in the middle")
            if is_uncompressed:
                yield pending
                pending = b""
                continue
            chunk = inflate.decompress(pending, CHUNK)
            pending = inflate.unconsumed_tail
            while chunk:
                yield chunk
                chunk = b"" if pending else inflate.decompress(b"", CHUNK)
            if inflate.eof and (remaining or inflate.unused_data):
                raise broken_file_error(f"its part {entry.filename!r} has data after its end")

    def _data_offset(self, entry: zipfile.ZipInfo) -> int:
        """Check an entry's local header, and return the offset at which its data begins."""
        self._file.seek(max(entry.header_offset, 0))
        raw = self._file.read(_LOCAL_HEADER.size)
        header = _LOCAL_HEADER.unpack(raw) if len(raw) == _LOCAL_HEADER.size else (b"",)
        if header[0] != ZIP_SIGNATURE:
            raise broken_file_error(f"its part {entry.filename!r} is not where the archive says")
        # Header fields 2 and 3 are the flags and the method. Fields 9 and 10 are the lengths of the name and extra
        # data.
        if header[2] & _ENCRYPTED or header[3] != entry.compress_type:
            raise broken_file_error(f"its part {entry.filename!r} contradicts the table of contents")
        return entry.header_offset + _LOCAL_HEADER.size + int(header[9]) + int(header[10])

    def _check_names(self) -> None:
        seen: set[str] = set()
        for entry in self.entries:
            name = entry.orig_filename
            parts = name.removesuffix("/").split("/")
            if (
                not name
                or any(part in ("", ".", "..") for part in parts)
                or any(_is_forbidden_character(char) for char in name)
            ):
                raise FileRefused("Expected plain names in the archive, but one leads out of it.", reason="names")
            if name.lower() in seen:
                raise FileRefused("Expected each part once in the archive, but one is there twice.", reason="names")
            seen.add(name.lower())
            if stat.S_ISLNK(entry.external_attr >> 16):
                raise FileRefused("Expected no links in the archive, but there is one.", reason="names")

    def _check_packing(self) -> None:
        for entry in self.entries:
            if entry.flag_bits & _ENCRYPTED:
                raise FileRefused("Expected a document without a password, but it has one.", reason="encrypted")
            if entry.compress_type not in _METHODS:
                raise broken_file_error(f"its part {entry.filename!r} is packed by an unknown method")

    def _check_layout(self, start_of_directory: int) -> None:
        """Reject overlapping entries, and bytes outside all entries, which could hide another type of file."""
        end = hidden = 0
        for entry in sorted(self.entries, key=lambda entry: entry.header_offset):
            hidden += entry.header_offset - end
            if entry.header_offset < end:
                raise oversized_file_error("several of its parts overlap")
            if end == 0 and hidden:
                raise mixed_file_error()
            end = self._data_offset(entry) + entry.compress_size
        if end > start_of_directory:
            raise broken_file_error("its parts do not fit into it")
        # Each entry may be followed by a data descriptor of up to 24 bytes.
        if hidden + start_of_directory - end > _SLACK + 24 * len(self.entries):
            raise mixed_file_error()


class _ReadLimitedFile:
    """Limits the size of each read, and so of the table of contents, which `zipfile` reads all at once."""

    def __init__(self, file: IO[bytes], max_bytes: int) -> None:
        self._file = file
        self._max_bytes = max(max_bytes, _MAX_COMMENT_BYTES + _END_RECORD_SIZE)
        self.seek = file.seek
        self.tell = file.tell
        self.seekable = file.seekable

    def read(self, size: int = -1) -> bytes:
        if size > self._max_bytes:
            raise oversized_file_error(f"its table of contents has {size} bytes")
        return self._file.read(size)


def _declared_entry_count(file: IO[bytes], size: int) -> int:
    """Return the number of entries in the archive's end record. No data may follow that record."""
    file.seek(max(0, size - _END_RECORD_SIZE - _MAX_COMMENT_BYTES))
    tail = file.read(_END_RECORD_SIZE + _MAX_COMMENT_BYTES)
    end = tail.rfind(_END_RECORD_SIGNATURE)
    if end < 0 or len(tail) - end < _END_RECORD_SIZE:
        raise broken_file_error("its end record is missing")
    if len(tail) - end != _END_RECORD_SIZE:
        raise mixed_file_error()
    (count,) = struct.unpack_from("<H", tail, end + 10)
    return int(count)


def ends_as_archive(tail: Buffer) -> bool:
    """Return whether a file of another type could also be opened as a ZIP archive."""
    tail_bytes = bytes(tail)
    return _END_RECORD_SIGNATURE in tail_bytes and b"PK\x01\x02" in tail_bytes


def broken_file_error(problem: str) -> FileRefused:
    """Return the error for an archive that cannot be read."""
    return FileRefused(f"Expected a readable document, but {problem}.", reason="broken")


def mixed_file_error() -> FileRefused:
    """Return the error for a file that is valid as two different file types."""
    return FileRefused("Expected one kind of file, but it is two at once.", reason="mixed")


def _is_forbidden_character(char: str) -> bool:
    return char in "\\:" or not char.isprintable()
