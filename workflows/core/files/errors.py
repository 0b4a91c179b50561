"""Defines the errors for rejected files, and for failures of the file store and the virus scanner."""

from __future__ import annotations

from workflows.core.errors import DomainError


class FileRefused(DomainError):
    """Expected a document of an accepted kind within the limits, but the content is something else."""

    code = "file_refused"


class ImageRefused(DomainError):
    """Expected an image within the limits, but got something else; the fact `reason` says what."""

    code = "image_refused"


class ScannerUnavailable(DomainError):
    """Expected the virus scanner to answer, but it does not; nothing was accepted."""

    code = "scanner_unavailable"


class StoreFull(DomainError):
    """Expected free disk space, but there is none; nothing was accepted."""

    code = "store_full"


class FileGone(Exception):
    """Expected the stored bytes of a file, but they are gone: the store was damaged, or is not the right one."""
