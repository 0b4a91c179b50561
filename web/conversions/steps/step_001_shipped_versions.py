"""Marks the process versions that were shipped and deployed before releases marked their own.

It comes first, because a later conversion may deploy a process, which must tell shipped versions from customised ones.
"""

from __future__ import annotations

from functools import cache
from pathlib import Path
from typing import TYPE_CHECKING, Final

from saanphaen.web.conversions.conversion import Conversion, Installation
from saanphaen.workflows.core.process_ids import SHIPPED
from saanphaen.workflows.processes.shipped.history import deployed_versions, fingerprint, mark_shipped

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork


@cache
def _unmarked_releases() -> frozenset[str]:
    lines = Path(__file__).with_name("unmarked_releases.txt").read_text("utf-8").splitlines()
    return frozenset(line.split()[-1] for line in lines if not line.startswith("#"))


def _mark_versions(uow: UnitOfWork, process_id: str, _installation: Installation) -> None:
    """Mark the first version of each release. A later one with the same files is the office's own rollback."""
    unseen = set(_unmarked_releases())
    for definition, files in deployed_versions(uow, process_id):
        if (release := fingerprint(files)) in unseen:
            unseen.remove(release)
            mark_shipped(uow, definition)


CONVERSION: Final = Conversion("Recognising the shipped processes", lambda _read: SHIPPED, _mark_versions)
