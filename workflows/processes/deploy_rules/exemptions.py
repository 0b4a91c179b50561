"""Where the version in force lets runs pass a step that the law asks for, and which steps say that they may."""

from __future__ import annotations

from collections.abc import Collection
from functools import cache
from typing import TYPE_CHECKING

from engine import validate
from workflows.core.process_ids import ORDER
from workflows.processes.definitions import bundle
from workflows.processes.deploy_rules.lost_results import names_read
from workflows.processes.deploy_rules.paths import Line, Ways

if TYPE_CHECKING:
    from engine import Element


class Exemptions:
    """The ways past one step. Each may get further steps and ways back, but leads to nothing new behind it."""

    def __init__(self, step: str, old: Ways, new: Ways, required: Collection[str]) -> None:
        self._step, self._old, self._new = step, old, new
        self._shipped = shipped = shipped_ways(old.process.id) or old
        self._marks = {*required, *old.ends()} & new.process.elements.keys()
        asked = {old.when(flow) for flow in old.exceptions(step)}
        if step in shipped.process.elements:  # they stay exemptions, whatever was put between choice and step
            asked |= {shipped.when(flow) for flow in shipped.exceptions(step)}
        self._gateways = {when[0] for when in asked}
        flows = [
            flow for flow in old.process.flows.values() if flow.source in self._gateways and old.when(flow) in asked
        ]
        lines = {(flow.source, flow.target) for flow in flows}
        shut = old.leaving(step) | lines
        earlier = old.reached(shut) & old.leading_to({step}, shut) & self._marks
        back = {step, *self._gateways, *earlier}
        self._allowed = {old.when(flow): old.first(flow.target, self._marks, back) for flow in flows}
        joined = old.reached(lines, step).intersection(flow.target for flow in flows) - self._marks
        self._back = back | joined  # from there on, those that were exempted go the ways of all
        texts = {text for _at, own, others in self._allowed for text in (own, *others) if text}
        self._names = {name.partition(".")[0] for text in texts for name in names_read(text)}

    def shut(self, ways: Ways) -> set[Line]:
        """Return the lines of a version that are no way around the step."""
        return ways.shut(self._step, self._allowed, self._marks, self._back)

    @property
    def names(self) -> frozenset[str]:
        """The values that the exemptions ask for."""
        return frozenset(self._names)

    def reworded(self) -> str | None:
        """Return a step that works out differently what the exemptions ask for; as it is shipped is lawful."""
        for one in self._writers(self._old):
            now, shipped = (ways.process.elements.get(one) for ways in (self._new, self._shipped))
            lawful = (self._says(step) for step in (self._old.process.elements[one], shipped) if step is not None)
            if now is not None and self._says(now) not in lawful:
                return one
        return None

    def out_of_turn(self) -> str | None:
        """Return a step that can now overwrite what the exemptions ask for, while the step is still owed."""
        if not self._names:
            return None
        known = [self._old.process.id, *self._writers(self._old)]
        new = self._overwritten(self._new, known) - self._overwritten(self._old, known)
        return min((writer for _first, writer in new), default=None)

    def _overwritten(self, ways: Ways, firsts: Collection[str]) -> set[Line]:
        """Return after what which other step can say it anew, before a run has done the step or is exempted."""
        shut = self.shut(ways)
        heard = ways.leading_to(self._gateways, shut).intersection(self._writers(ways))
        return {(first, writer) for first in firsts for writer in heard & ways.reached(shut, first) if writer != first}

    def _writers(self, ways: Ways) -> list[str]:
        return [one.id for one in ways.elements if self._says(one)] if self._names else []

    def _says(self, element: Element) -> dict[str, list[str]]:
        """Return what an element writes of the names asked for; that the step is still owed frees nobody of it."""
        model = self._shipped.process.elements.get(self._step)
        owed = {f"{one.target} = true" for one in model.outputs} if model is not None else set()
        results = (one.result_variable for one in (element.decision, element.script) if one is not None)
        written = [(name, "") for name in results if name]
        written += [(one.target, " ".join(one.source.text.split())) for one in (*element.outputs, *element.keeps)]
        return {
            name: [part for part in text.split(" or ") if part not in owed]
            for name, text in written
            if name.partition(".")[0] in self._names
        }


@cache
def shipped_ways(process_id: str) -> Ways | None:
    """Return the paths of a shipped process, or None for any other process."""
    if process_id not in ORDER:
        return None
    file = f"{process_id}.bpmn"
    return Ways(validate({file: bundle(process_id)[file]}).definitions[0].processes[0])
