"""Which values the steps of a new version need that a run does not have, and will not be asked for any more."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import replace

from flask_babel import gettext as _

from engine import MigrationPromise, MigrationVerdict, Process
from web.core.composition import Reading
from web.core.display.instance_labels import element_names
from web.processes.text.expressions.instance_data import words_in
from workflows.organization.assignees import OFFICE
from workflows.processes.deploy_rules.lost_results import Given, expressions_read, names_read


class Lacking:
    """What a version reads to find people, ways and due dates, where the version before did not."""

    def __init__(self, read: Reading, source: int, target: int) -> None:
        self._process, files = _version(read, target)
        before = {(at, place, text) for at, _line, place, text in expressions_read(*_version(read, source))}
        given = Given(self._process, files)
        self._gives = given.outwards
        labels = {value.name: value.label for value in words_in(read.deployments.bundle(target)).everywhere()}
        self._labels = {name: labels.get(name, name) for name in given.everywhere}
        self._labels[OFFICE] = _("Office that owns the case")
        self._names = element_names(self._process)
        flows = self._process.flows
        self._needs = [
            (flows[at].source if at in flows else at, name)
            for at, _line, place, text in expressions_read(self._process, files)
            if not place.startswith("output") and ((at, place, text) not in before or place == "called decision")
            for name in sorted(names_read(text) & self._labels.keys())
        ]

    def of(self, read: Reading, verdict: MigrationVerdict) -> list[str]:
        """Return in words what a run that can go over would lack."""
        if not (self._needs and verdict.moves):
            return []
        ahead = _ahead(self._process, (place for _step, place in verdict.steps))
        coming = {name for step in ahead for name in self._gives[step]}
        variables = read.instances.variables(verdict.instance_id)
        return [
            _(
                "“%(step)s” needs “%(name)s”, which this one does not have: it may get stuck there. Leave it in its "
                "version, or give the value by a repair after the move.",
                step=self._names[step],
                name=self._labels[name],
            )
            for step, name in dict.fromkeys(self._needs)
            if step in ahead and name not in coming and variables.get(name) is None
        ]

    def promise(self, verdict: MigrationVerdict) -> MigrationPromise:
        """Return what a preview promises, including the needed values that steps ahead of the case supply."""
        if not self._needs:
            return verdict.promise
        ahead = _ahead(self._process, (place for _step, place in verdict.steps))
        needed = sorted({name for step, name in self._needs if step in ahead})
        sources = {name: tuple(sorted(step for step in ahead if name in self._gives[step])) for name in needed}
        return replace(verdict.promise, variables={name: steps for name, steps in sources.items() if steps})


def _version(read: Reading, definition_id: int) -> tuple[Process, dict[str, bytes]]:
    files = read.deployments.bundle(definition_id).files
    return read.deployments.process(definition_id), {name: file.content for name, file in files.items()}


def _ahead(process: Process, places: Iterable[str]) -> set[str]:
    """Return the steps to which a run may still come from some places, these included."""
    found, waiting = set[str](), [(place, True) for place in places]
    entered = set[str]()
    while waiting:
        name, from_its_start = waiting.pop()
        element = process.elements.get(name)
        if element is None or name in (entered if from_its_start else found):
            continue
        found.add(name)
        if from_its_start:
            entered.add(name)
            waiting += [(inner, True) for inner in process.children.get(name, ())]
        waiting += [(process.flows[way].target, True) for way in element.outgoing]
        waiting += [*((event, True) for event in element.boundary), (element.scope, False)]
    return found
