"""A field of a form can overwrite what frees a run of a step that the law asks for; no diagram shows that."""

from __future__ import annotations

from collections.abc import Collection, Iterator
from typing import TYPE_CHECKING

from workflows.processes.deploy_rules.exemptions import Exemptions
from workflows.processes.deploy_rules.lost_results import Given, names_read
from workflows.processes.deploy_rules.paths import Ways
from workflows.processes.deploy_rules.required_steps import REQUIRED_STEP_EXEMPTED, laws_of

if TYPE_CHECKING:
    from engine import Problem, Process
    from workflows.processes.deploy_rules.lost_results import Version


def exempting_answers(file: str, new: Version, in_force: Version) -> list[Problem]:
    """Return the steps of the law whose exemptions read what a form now answers, and did not (engine.VersionRule)."""
    laws = laws_of(in_force[0])
    if not laws:
        return []
    before, now = Given(*in_force), Given(*new)
    tasks = (one.id for one in new[0].elements.values() if one.user_task is not None)
    added = {task: now.own[task] & now.outwards[task] - before.outwards.get(task, set()) for task in tasks}
    if not any(added.values()):
        return []
    old, ways, found = Ways(in_force[0]), Ways(new[0]), []
    for step in (one for one in new[0].elements.values() if one.id in laws):
        asked = Exemptions(step.id, old, ways, laws).names
        asked |= set(_made_from(asked, new[0], now))
        if source := next((task for task, names in added.items() if names & asked), None):
            facts = {"name": " ".join((step.name or step.id).split()), "law": laws[step.id], "source": source}
            found.append(REQUIRED_STEP_EXEMPTED.problem(element_id=step.id, file=file, line=step.line, **facts))
    return found


def _made_from(names: Collection[str], process: Process, given: Given) -> Iterator[str]:
    """Yield what steps read, beside their own answers, to work some values out."""
    for step in process.elements.values():
        for mapping in (one for one in step.outputs if one.target in names):
            yield from {name.partition(".")[0] for name in names_read(mapping.source.text)} - given.own[step.id]
