"""What a draft touches: what new runs would do otherwise, and which runs under way stay on which version."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from engine import Bundle, DiagramSteps, InstanceState, Process, ProcessDefinition
from web.core.composition import Reading
from web.processes.changes.diagram import Sentence
from web.processes.changes.versions import changes_between, marks_of
from web.processes.text.choices import choices_of
from web.processes.text.expressions.known_values import KnownValues
from web.processes.text.step_rows import StepLine, step_lines


@dataclass(frozen=True, slots=True)
class RunsOfVersion:
    """A version with how many of its runs go on or will go on."""

    definition: ProcessDefinition
    under_way: int


@dataclass(frozen=True, slots=True)
class Touched:
    """A process of a draft beside the version that new runs use now."""

    name: str
    file: str  # of the diagram in the draft
    newest: ProcessDefinition | None
    changes: Sequence[Sentence]
    staying: Sequence[RunsOfVersion]  # which stay on their version
    calling: Sequence[RunsOfVersion]  # of other processes that call this one, from then on the new version
    steps: Sequence[StepLine]  # of a new process, which is read whole

    @property
    def marks(self) -> dict[str, list[str]]:
        """The shapes that changed, by what became of them."""
        return marks_of(self.changes)


def touched_by(read: Reading, bundles: Sequence[Bundle]) -> list[Touched]:
    """Return every process that a draft would put in force, with what that means for the runs there are."""
    counts = under_way(read) if bundles else {}
    versions = [
        (RunsOfVersion(read.deployments.get(version), counts[version]), read.deployments.process(version))
        for version in sorted(counts, reverse=True)
    ]
    return [_touched(read, bundle, versions) for bundle in bundles]


def left_behind(read: Reading, versions: Sequence[ProcessDefinition]) -> list[RunsOfVersion]:
    """Return the versions before these by which runs still go on, the newest first."""
    return [
        RunsOfVersion(earlier, count)
        for version in versions
        for definition_id, count in sorted(under_way(read, version.key).items(), reverse=True)
        if (earlier := read.deployments.get(definition_id)).version < version.version
    ]


def under_way(read: Reading, process_id: str | None = None) -> Mapping[int, int]:
    """Return how many runs go on, or will go on, by each version that has any."""
    going = (InstanceState.ACTIVE, InstanceState.SUSPENDED)
    counts = read.instances.count_by_version(process_id)
    found = {version: sum(count.get(state, 0) for state in going) for version, count in counts.items()}
    return {version: count for version, count in found.items() if count}


def _touched(read: Reading, bundle: Bundle, versions: Sequence[tuple[RunsOfVersion, Process]]) -> Touched:
    key = bundle.process.id
    deployed = read.deployments.find(process_id=key, limit=1)
    newest = deployed[0] if deployed else None
    return Touched(
        name=bundle.process.name or key,
        file=bundle.file,
        newest=newest,
        changes=changes_between(read, read.deployments.bundle(newest.id), bundle) if newest is not None else (),
        staying=[runs for runs, process in versions if process.id == key],
        calling=[runs for runs, process in versions if _calls(process, key)],
        steps=_steps(read, bundle) if newest is None else (),
    )


def _steps(read: Reading, bundle: Bundle) -> list[StepLine]:
    files = {name: file.content for name, file in bundle.files.items()}
    steps = [one for one in DiagramSteps(files[bundle.file], bundle.file).steps() if one.id in bundle.process.elements]
    return step_lines(steps, (), choices_of(read, files), KnownValues([bundle.process], files))


def _calls(process: Process, key: str) -> bool:
    """Tell whether a process calls whichever version of another is the newest."""
    calls = (element.call for element in process.elements.values() if process.id != key)
    return any(call is not None and call.binding == "latest" and call.process_id.text.strip() == key for call in calls)
