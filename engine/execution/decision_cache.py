"""A cache of parsed DMN files, which all threads share. Deployed files never change."""

from __future__ import annotations

from collections.abc import Mapping
from typing import TYPE_CHECKING, Final

from sqlalchemy import bindparam, select

from saanphaen.engine.bpmn.limits import Limits
from saanphaen.engine.cache import Cache
from saanphaen.engine.decisions import DecisionFiles, read_decisions
from saanphaen.engine.store import ResourceRow

if TYPE_CHECKING:
    from sqlalchemy import Connection

_RESOURCE: Final = ResourceRow.__table__.c
_CONTENT: Final = select(_RESOURCE.sha256, _RESOURCE.content).where(
    _RESOURCE.sha256.in_(bindparam("hashes", expanding=True))
)

Hashes = Mapping[str, str]
"""The SHA-256 hash of each file's content, by file name."""


class DecisionCache:
    """Caches the most recently used DMN files. The keys are content hashes, so an entry is never outdated."""

    def __init__(self, size: int, limits: Limits) -> None:
        self._limits = limits
        self._cache: Cache[tuple[tuple[str, str], ...], DecisionFiles] = Cache(size)

    def get(self, connection: Connection, hashes: Hashes) -> DecisionFiles:
        """Return the parsed files, and load them from the database if they are not cached."""
        key = tuple(sorted(hashes.items()))
        if (cached := self._cache.get(key)) is not None:
            return cached
        contents = {
            row.sha256: bytes(row.content) for row in connection.execute(_CONTENT, {"hashes": [*hashes.values()]})
        }
        files = read_decisions({name: contents[sha] for name, sha in key}, self._limits)
        self._cache.put(key, files)
        return files
