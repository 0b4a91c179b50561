"""Describes a draft's impact: what changes for new instances, and which versions running instances stay on."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from saanphaen.engine import Bundle, DiagramSteps, InstanceState, Process, ProcessDefinition
from saanphaen.web.core.composition import Reading
from saanphaen.web.core.display.whole_process import ProcessMap
from saanphaen.web.processes.changes.diagram import ChangeDescription
from saanphaen.web.processes.changes.versions import changed_ids_by_kind, changes_between
from saanphaen.web.processes.changes.whole_process import map_of_draft
from saanphaen.web.processes.text.choices import load_picker_choices
from saanphaen.web.processes.text.expressions.known_values import KnownValues
from saanphaen.web.processes.text.step_rows import StepRow, build_step_rows


@dataclass(frozen=True, slots=True)
class VersionUsage:
    """A process version and the number of its active or suspended instances."""

    definition: ProcessDefinition
    under_way: int


@dataclass(frozen=True, slots=True)
class AffectedProcess:
    """A process in a draft, compared with the version that new instances currently use."""

    name: str
    file: str  # The name of the diagram file in the draft.
    newest: ProcessDefinition | None
    changes: Sequence[ChangeDescription]
    versions_in_use: Sequence[VersionUsage]  # Versions of this process whose running instances stay on them.
    calling_versions: Sequence[VersionUsage]  # Versions of other processes, which will call the new version.
    steps: Sequence[StepRow]  # All steps, for a new process that has no version to compare with.
    map: ProcessMap

    @property
    def marks(self) -> dict[str, list[str]]:
        """The IDs of the changed elements, grouped by the kind of change."""
        return changed_ids_by_kind(self.changes)


def affected_processes(read: Reading, bundles: Sequence[Bundle]) -> list[AffectedProcess]:
    """Return every process that a draft would deploy, with the effect on running instances."""
    counts = count_running_instances(read) if bundles else {}
    versions = [
        (VersionUsage(read.deployments.get(version), counts[version]), read.deployments.process(version))
        for version in sorted(counts, reverse=True)
    ]
    return [_affected_process(read, bundle, bundles, versions) for bundle in bundles]


def older_versions_in_use(read: Reading, versions: Sequence[ProcessDefinition]) -> list[VersionUsage]:
    """Return the versions older than these that still have running instances, newest first."""
    return [
        VersionUsage(earlier, count)
        for version in versions
        for definition_id, count in sorted(count_running_instances(read, version.key).items(), reverse=True)
        if (earlier := read.deployments.get(definition_id)).version < version.version
    ]


def count_running_instances(read: Reading, process_id: str | None = None) -> Mapping[int, int]:
    """Count the active and suspended instances of each version that has any."""
    running_states = (InstanceState.ACTIVE, InstanceState.SUSPENDED)
    counts = read.instances.count_by_version(process_id)
    totals = {version: sum(count.get(state, 0) for state in running_states) for version, count in counts.items()}
    return {version: count for version, count in totals.items() if count}


def _affected_process(
    read: Reading, bundle: Bundle, bundles: Sequence[Bundle], versions: Sequence[tuple[VersionUsage, Process]]
) -> AffectedProcess:
    key = bundle.process.id
    deployed = read.deployments.find(process_id=key, limit=1)
    newest = deployed[0] if deployed else None
    return AffectedProcess(
        name=bundle.process.name or key,
        file=bundle.file,
        newest=newest,
        changes=changes_between(read, read.deployments.bundle(newest.id), bundle) if newest is not None else (),
        versions_in_use=[usage for usage, process in versions if process.id == key],
        calling_versions=[usage for usage, process in versions if _calls_latest_version(process, key)],
        steps=_build_all_step_rows(read, bundle) if newest is None else (),
        map=map_of_draft(read, bundle.process, bundles),
    )


def _build_all_step_rows(read: Reading, bundle: Bundle) -> list[StepRow]:
    files = {name: file.content for name, file in bundle.files.items()}
    steps = [
        step for step in DiagramSteps(files[bundle.file], bundle.file).steps() if step.id in bundle.process.elements
    ]
    return build_step_rows(steps, (), load_picker_choices(read, files), KnownValues([bundle.process], files))


def _calls_latest_version(process: Process, key: str) -> bool:
    """Return whether a process calls the latest version of the process `key`."""
    calls = (element.call for element in process.elements.values() if process.id != key)
    return any(call is not None and call.binding == "latest" and call.process_id.text.strip() == key for call in calls)
