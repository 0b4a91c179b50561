"""Defines the limits on the size and nesting depth of uploaded files."""

from __future__ import annotations

from dataclasses import dataclass
from typing import Final

from saanphaen.workflows.core.files.errors import FileRefused

MEGABYTE: Final = 1024 * 1024
CHUNK: Final = 64 * 1024
"""The number of bytes of a file, packed or unpacked, that are held in memory at a time."""


@dataclass(frozen=True, slots=True, kw_only=True)
class Limits:
    """Limits of one file."""

    file_bytes: int = 50 * MEGABYTE
    unpacked_bytes: int = 500 * MEGABYTE  # the total for an archive, counted during unpacking
    entries: int = 5_000  # in all archives of the file together
    directory_bytes: int = MEGABYTE  # of the table of contents of an archive
    ratio: int = 250  # unpacked to packed size; applies above `ratio_from`, as small files can be all spaces
    ratio_from: int = 32 * MEGABYTE
    depth: int = 3  # levels of embedded documents
    nested_bytes: int = 16 * MEGABYTE  # per embedded document, which is held in memory
    pixels: int = 100_000_000  # per image


@dataclass(slots=True)
class UnpackBudget:
    """Counts the bytes and entries unpacked from one file, including its nested archives."""

    limits: Limits
    # The size of the uploaded file, in bytes.
    packed: int
    unpacked: int = 0
    entries: int = 0

    def unpack(self, size: int) -> None:
        """Count unpacked bytes.

        Raises:
            FileRefused: The total size or the compression ratio exceeds its limit.
        """
        self.unpacked += size
        too_large = self.unpacked > self.limits.unpacked_bytes
        if too_large or (self.unpacked > self.limits.ratio_from and self.unpacked > self.packed * self.limits.ratio):
            raise oversized_file_error(f"it unpacks to more than {self.unpacked - 1} bytes")

    def count_entries(self, count: int) -> None:
        """Count entries of an archive.

        Raises:
            FileRefused: The file has too many entries.
        """
        self.entries += count
        if self.entries > self.limits.entries:
            raise oversized_file_error(f"it has {self.entries} parts")


def oversized_file_error(problem: str) -> FileRefused:
    """Return the error for content that is far larger than any document needs."""
    return FileRefused(f"Expected a document of ordinary size, but {problem}.", reason="unpacks_too_large")
