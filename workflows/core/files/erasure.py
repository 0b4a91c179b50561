"""Marks stored files as erased, so that they are not kept for the grace period of files that are merely unused."""

from __future__ import annotations

from collections.abc import Iterable
from typing import TYPE_CHECKING

from saanphaen.workflows.core.files.models import UnusedFile

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork


def erase_files(uow: UnitOfWork, hashes: Iterable[str]) -> None:
    """Let the next purge delete these files. A file stays if another record has the same content."""
    for sha256 in set(hashes):
        uow.session.merge(UnusedFile(sha256=sha256, delete_at=uow.now, uploaded_ns=None))
