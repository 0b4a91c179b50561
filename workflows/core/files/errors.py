"""Defines the errors for rejected files, and for failures of the file store and the virus scanner."""

from __future__ import annotations

from saanphaen.workflows.core.errors import N_, DomainError


class FileRefused(DomainError):
    """Expected a document of an accepted kind within the limits, but the content is something else."""

    code = "file_refused"
    user_message = N_(
        "Files must be complete, of an allowed type and size, and free of passwords and macros. Save it as a PDF, or "
        "choose another file."
    )


class ImageRefused(DomainError):
    """Expected an image within the limits, but got something else; the fact `reason` says what."""

    code = "image_refused"
    user_message = N_("This image cannot be used. Save it as a smaller PNG or JPEG file and insert it again.")


class ScannerUnavailable(DomainError):
    """Expected the virus scanner to answer, but it does not; nothing was accepted."""

    code = "scanner_unavailable"
    user_message = N_(
        "The virus scanner is not responding, so the file was not accepted. Try again later, or tell the administrator."
    )


class StoreFull(DomainError):
    """Expected free disk space, but there is none; nothing was accepted."""

    code = "store_full"
    user_message = N_("File storage is full, so this file was not accepted. Tell the administrator.")


class FileGone(Exception):
    """Expected the stored bytes of a file, but they are gone: the store was damaged, or is not the right one."""
