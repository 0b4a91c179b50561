"""The header that the pages of a process version share."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Final

from saanphaen.engine import InstanceState, ProcessDefinition
from saanphaen.web.core.composition import Reading
from saanphaen.web.processes.start import find_startable_process

_VERSIONS_IN_MENU: Final = 20


@dataclass(frozen=True, slots=True)
class VersionHeader:
    """The version shown, with the newest versions of its process for the menu."""

    definition: ProcessDefinition
    versions: Sequence[ProcessDefinition]  # newest first
    running: Mapping[int, int]  # the number of running or paused cases, by definition ID
    may_start: bool


def read_header(read: Reading, definition: ProcessDefinition) -> VersionHeader:
    """Return the header of a version."""
    versions = read.deployments.find(process_id=definition.key, limit=_VERSIONS_IN_MENU)
    running = {
        definition_id: count.get(InstanceState.ACTIVE, 0) + count.get(InstanceState.SUSPENDED, 0)
        for definition_id, count in read.instances.count_by_version(definition.key).items()
    }
    return VersionHeader(
        definition,
        versions,
        running,
        definition.id == versions[0].id and bool(find_startable_process(read, definition)),
    )
