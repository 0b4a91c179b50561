"""Notes on a draft's new steps for its author and approver: paths that bypass them, and vacant roles."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass

from flask import url_for
from flask_babel import gettext as _

from saanphaen.engine import Bundle, Element, Process
from saanphaen.web.core.composition import Reading
from saanphaen.web.core.text.translated_names import translated
from saanphaen.web.processes.roles import describe_role_shortage, describe_role_vacancies
from saanphaen.workflows.organization.assignees import candidate_groups_of, has_task_per_role, list_items
from saanphaen.workflows.organization.roles import is_custom_role
from saanphaen.workflows.processes.deploy_rules.added_roles import roles_of
from saanphaen.workflows.processes.deploy_rules.added_steps import Bypass, find_bypasses


@dataclass(frozen=True, slots=True)
class StepNote:
    """A sentence. If it is about a vacant role, `url` is the page from which to appoint somebody."""

    text: str
    url: str = ""


def step_notes(read: Reading, bundles: Iterable[Bundle], *, only_step_id: str = "") -> list[StepNote]:
    """Return the notes on all new steps, or on one step.

    Only roles that administrators added are checked for vacancies, and those that must answer a step more than
    once for a shortage of people.
    """
    notes = list[StepNote]()
    roles = set[str]()
    for process in (bundle.process for bundle in bundles):
        deployed = read.deployments.find(process_id=process.id, limit=1)
        steps = [step for step in process.elements.values() if only_step_id in ("", step.id)]
        notes += (note for step in steps for note in _shortage_notes(read, step))
        bypasses = find_bypasses(process, read.deployments.process(deployed[0].id) if deployed else None)
        selected = [bypass for bypass in bypasses if only_step_id in ("", bypass.step.id)]
        notes += map(StepNote, _describe_bypasses(selected, process))
        roles.update(role for step in steps for role in roles_of(step) if is_custom_role(role))
    vacant = ((role, describe_role_vacancies(read, role)) for role in sorted(roles))
    return notes + [StepNote(message, url_for("processes.role", role=role)) for role, message in vacant if message]


def _shortage_notes(read: Reading, step: Element) -> Iterator[StepNote]:
    from saanphaen.workflows.processes.step_edits import first_role_in

    groups = candidate_groups_of(step) if has_task_per_role(step) else None
    positions = list_items(groups.text) if groups else None
    for position, needed in Counter(positions or ()).items():
        if needed > 1 and (message := describe_role_shortage(read, first_role_in(position), needed)):
            yield StepNote(f"“{translated(step.name)}”: {message}")


def _describe_bypasses(bypasses: Sequence[Bypass], process: Process) -> Iterator[str]:
    """Describe the bypasses that may be intended, once for each path. The validation results list the others."""

    def name(step: str) -> str:
        return translated(process.elements[step].name) or _("an unnamed step")

    branching = dict[tuple[str, str], list[str]]()
    repeating = dict[tuple[str, str], list[str]]()
    for bypass in bypasses:
        for edge in bypass.branching:
            branching.setdefault(edge, []).append(name(bypass.step.id))
        for flow in bypass.repeating:
            repeating.setdefault((flow.source, flow.target), []).append(name(bypass.step.id))
    for (source, target), steps in branching.items():
        yield _(
            "A case that goes from “%(source)s” to “%(target)s” bypasses “%(step)s”.",
            source=name(source),
            target=name(target),
            step="”, “".join(steps),
        )
    for (source, target), steps in repeating.items():
        yield _(
            "A case that comes back from “%(source)s” to “%(target)s” does not repeat “%(step)s”.",
            source=name(source),
            target=name(target),
            step="”, “".join(steps),
        )
