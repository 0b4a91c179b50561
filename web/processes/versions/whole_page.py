"""Builds the first view of a process's page: the whole process, with the number of cases at each step."""

from __future__ import annotations

import hashlib
from functools import partial

from flask import url_for
from flask_babel import ngettext

from saanphaen.engine import Process, ProcessDefinition, StepCount
from saanphaen.web.core.composition import Reading
from saanphaen.web.core.display.whole_process import Note, process_map
from saanphaen.web.processes.text.step_conditions import name_conditions
from saanphaen.web.processes.versions.forms import StageQuery
from saanphaen.workflows.processes.stages import divide_into_stages
from saanphaen.workflows.processes.stages.marks import declares_stages


def opens_whole(process: Process, query: StageQuery) -> bool:
    """Return whether a URL asks for the whole process. A process without stages opens on its diagram."""
    if query.view:
        return query.view == "whole"
    names_part = query.call is not None or any((query.stage, query.step, query.only, query.cases))
    return declares_stages(process) and not names_part


class WholePage:
    """The map of a version. Each stage and step links to its diagram and its cases."""

    def __init__(self, read: Reading, definition: ProcessDefinition) -> None:
        self.definition = definition
        process = read.deployments.process(definition.id)
        self.map = process_map(read, process)
        name_conditions(read, self.map, versions={process.id: definition.id})
        overview = read.standings.overview(definition.id)
        self.total = overview.total()
        stage_of = {key: stage.code for stage in divide_into_stages(process) for key in stage.elements}
        steps = [card.step for card in self.map.cards]
        counts = {"": overview.count({step.own_id: step.own_id for step in steps})}
        for call in {step.own_id for step in steps if step.calls}.intersection(counts[""]):
            called = {(*step.calls, step.element.id)[1] for step in steps if step.calls[:1] == (call,)}
            counts[call] = read.standings.overview(definition.id, inside=call).count({key: key for key in called})
        url = partial(url_for, "processes.version", definition_id=definition.id)
        for column in self.map.columns:
            column.url = url(stage=column.code)
        for card in self.map.cards:
            # A step of a more deeply called process is counted at, and leads to, the call in the first one.
            call, element_id = (*(card.step.calls or ("",)), card.step.element.id)[:2]
            card.url = url(stage=stage_of[card.step.own_id], call=call, step=element_id)
            if count := counts.get(call, {}).get(element_id):
                card.state = "late" if count.late or count.stuck else ""
                card.notes = _count_notes(count)

    @property
    def fingerprint(self) -> str:
        """A hash that changes whenever a count changes."""
        state = (self.total, [card.notes for card in self.map.cards])
        return hashlib.sha256(repr(state).encode()).hexdigest()[:16]


def _count_notes(count: StepCount) -> list[Note]:
    """Return a step's numbers of cases. The number of all cases is left out if they are all late or all stuck."""
    runs = 0 if count.runs in {count.late, count.stuck} else count.runs
    notes = (
        (runs, Note(ngettext("%(num)d case", "%(num)d cases", runs), "active")),
        (count.late, Note(ngettext("%(num)d case late", "%(num)d cases late", count.late), "late")),
        (count.stuck, Note(ngettext("%(num)d case stuck", "%(num)d cases stuck", count.stuck), "late")),
    )
    return [note for number, note in notes if number]
