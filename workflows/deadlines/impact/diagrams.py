"""Finds the process diagrams from which a schedule is forecast."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from contextlib import suppress

from saanphaen.engine import Element, Process, ProcessDefinition, ProcessNotFound, UnitOfWork
from saanphaen.workflows.processes.deploy_rules.exemptions import shipped_graph


def shipped_process(process_id: str) -> Process | None:
    """Return a process as this release ships it."""
    paths = shipped_graph(process_id)
    return paths.process if paths else None


def definitions(read: UnitOfWork, process_id: str | None = None) -> Iterator[ProcessDefinition]:
    """Yield all versions of one process, or the version in force of every process."""
    after = None
    while page := read.deployments.find(process_id=process_id, latest_only=process_id is None, after=after):
        yield from page
        after = page[-1].id


class ProcessLibrary:
    """Looks up and caches the current version of each process, except where `replaced` gives another diagram."""

    def __init__(self, read: UnitOfWork, replaced: Mapping[str, Process | None] | None = None) -> None:
        self._read = read
        self._cache = dict(replaced or {})

    def get(self, process_id: str) -> Process | None:
        """Return a process. A shipped one counts even before the first cycle deploys it."""
        if process_id not in self._cache:
            deployed = None
            with suppress(ProcessNotFound):
                deployed = self._read.deployments.process(self._read.deployments.latest(process_id).id)
            self._cache[process_id] = deployed or shipped_process(process_id)
        return self._cache[process_id]

    def called_process(self, element: Element, process_id: str) -> Process | None:
        """Return the process that a call activity starts, which may be bound to an older version."""
        call = element.call
        if call is None or call.binding not in {"version", "versionTag"}:
            return self.get(process_id)
        for definition in definitions(self._read, process_id):
            if call.binding == "version":
                matches = definition.version == call.version
            else:
                matches = definition.version_tag == call.version_tag
            if matches:
                return self._read.deployments.process(definition.id)
        return self.get(process_id)
