"""Steps that the law asks for: a new version keeps them, and has no way around them that the one in force lacks.

They are those of the version in force that are marked (`saanphaen:requiredBy`), there or in the shipped diagram.
The ways of the shipped diagram itself are lawful.
"""

from __future__ import annotations

import re
from collections.abc import Collection, Iterator, Mapping
from dataclasses import replace
from typing import TYPE_CHECKING, Final

from engine import ElementKind, Problem, Rule, Severity
from workflows.organization.assignees import UNIT, fixed_to_a_unit
from workflows.processes.definitions import flows_of, required_by
from workflows.processes.deploy_rules.exemptions import Exemptions, shipped_ways
from workflows.processes.deploy_rules.moved_steps import moved_steps
from workflows.processes.deploy_rules.paths import Line, Ways
from workflows.processes.deploy_rules.recent_findings import RecentFindings

if TYPE_CHECKING:
    from sqlalchemy.orm import Session

    from engine import Element, Process

REQUIRED_STEP_GONE: Final = Rule(
    "required_step_gone",
    "The law requires `{name}` ({law}), but this version removes it or gives it to somebody else.",
    "Undo that. If the law has changed, name the change when you propose this; the second person confirms it.",
    Severity.WARNING,
)
REQUIRED_STEP_AVOIDED: Final = Rule(
    "required_step_avoided",
    "The law requires `{name}` ({law}), but this version has a path from {source} to {target} without it.",
    "Undo that. If the law has changed, name the change when you propose this; the second person confirms it.",
    Severity.WARNING,
)
REQUIRED_STEP_DECIDED_ANEW: Final = Rule(
    "required_step_decided_anew",
    "The law requires `{name}` ({law}), but this version has a new path on which {source} comes before it and decides"
    " again whether it is needed.",
    "Send back to the step that the plan came from, or put your steps after the one that the law requires. If the law"
    " has changed, name the change when you propose this.",
    Severity.WARNING,
)
REQUIRED_STEP_EXEMPTED: Final = Rule(
    "required_step_exempted",
    "The law requires `{name}` ({law}), but this version changes how {source} says whether it is needed.",
    "Undo that. If the law has changed, name the change when you propose this; the second person confirms it.",
    Severity.WARNING,
)
REQUIRED_STEP_MOVED: Final = Rule(
    "required_step_moved",
    "The law requires `{name}` ({law}), but this version moves it: plans would pass it by, or come to it out of turn.",
    "Undo that. If the law has changed, name the change when you propose this; the second person confirms it.",
    Severity.WARNING,
)
REQUIRED_STEP_UNIT: Final = Rule(
    "required_step_unit",
    "The law requires `{name}` ({law}), but this version changes the unit that does it, for the plans of all units.",
    "Undo that. If the law has changed, name the change when you propose this; the second person confirms it.",
    Severity.WARNING,
)
STEP_WITH_BASIS_GONE: Final = Rule(
    "step_with_basis_gone",
    "`{name}` has a legal basis ({law}), but this version removes it.",
    "Undo that, or say in the proposal how the law is complied with without it.",
    Severity.WARNING,
)
_AGAINST_THE_LAW: Final = (
    REQUIRED_STEP_GONE,
    REQUIRED_STEP_AVOIDED,
    REQUIRED_STEP_DECIDED_ANEW,
    REQUIRED_STEP_EXEMPTED,
    REQUIRED_STEP_MOVED,
    REQUIRED_STEP_UNIT,
)
LAW_RULES: Final = (*_AGAINST_THE_LAW, STEP_WITH_BASIS_GONE)
NEED_GROUNDS: Final = frozenset(rule.code for rule in _AGAINST_THE_LAW)
MARK: Final = "saanphaen:requiredBy"
_BASIS: Final = "saanphaen:legalBasis"
_UNIT: Final = re.compile(r'@([\w-]*)"?((?:\s*\+\s*[^\s,\])]+)*)')
_ROLE: Final = re.compile(r"(\w+)@")
_RECENT: Final = RecentFindings()


def required_steps(_session: Session | None, file: str, process: Process, in_force: Process | None) -> list[Problem]:
    """Return the steps that the law asks for, or that rest on one, and a new version goes without (ChangeRule)."""
    if in_force is None:
        return []
    return _RECENT.get_or_check([process, in_force], file, lambda: _compare(file, process, in_force))


def _compare(file: str, process: Process, in_force: Process) -> list[Problem]:
    laws = laws_of(in_force)

    def finding(rule: Rule, step: str, law: str, facts: Mapping[str, str]) -> Problem:
        name, at = " ".join((in_force.elements[step].name or step).split()), process.elements.get(step) or process
        return rule.problem(element_id=at.id, file=file, line=at.line, name=name, law=law, **facts)

    broken = _broken(laws, in_force, process) if laws else {}
    if broken and (lawful := _rerouted_as_shipped(laws, in_force, process)):
        broken = _broken(laws, in_force, process, lawful)
    gone = (one for one in in_force.elements.values() if one.id not in process.elements and one.id not in laws)
    return [
        *(finding(rule, step, laws[step], facts) for step, (rule, facts) in broken.items()),
        *(finding(STEP_WITH_BASIS_GONE, one.id, law, {}) for one in gone if (law := one.properties.get(_BASIS))),
    ]


def _rerouted_as_shipped(laws: Collection[str], in_force: Process, process: Process) -> Collection[str]:
    """Return the steps whose new paths come from the shipped diagram, also if it is merged with an office's changes."""
    ways = Ways(process)
    if {(flow.source, flow.target, ways.when(flow)[1]) for flow in process.flows.values()} == flows_of(process.id):
        return laws
    if (shipped := shipped_ways(process.id)) is None:
        return ()
    shipped_laws = required_by(process.id)
    rerouted = shipped_laws.keys() & _broken(laws, in_force, shipped.process).keys()
    return rerouted if rerouted and not _broken(shipped_laws, shipped.process, process) else ()


def _broken(
    laws: Collection[str], in_force: Process, process: Process, lawful: Collection[str] = ()
) -> dict[str, tuple[Rule, dict[str, str]]]:
    """Return what is wrong with each step that the law asks for; what only follows from a move is said of the moved."""
    old, new, kept = Ways(in_force), Ways(process), laws_of(process)
    cut_off, moved = old.reached() - new.reached(), moved_steps(laws, in_force, process)

    def way_around(step: str, apart: Collection[str] = ()) -> Line | None:
        ways = (_way_around(one, old, new, laws, apart) for one in _with_scopes(step, in_force, process))
        return (process.id, _an_end(process)) if step in cut_off else next(filter(None, ways), None)

    found: dict[str, tuple[Rule, dict[str, str]]] = {}
    for step in laws:
        before, now = in_force.elements[step], process.elements.get(step)
        if now is None or step not in kept or _nature(now) != _nature(before):
            found[step] = REQUIRED_STEP_GONE, {"how": _how_gone(before, now)}
        elif _units(now) != _units(before) and (fixed_to_a_unit(now) or not fixed_to_a_unit(before)):
            found[step] = REQUIRED_STEP_UNIT, {}
        elif step not in lawful and (way := way_around(step)):
            causes = (one for one in moved if one != step and not way_around(step, [one]))
            blamed = next(causes, step if step in moved else None)
            if blamed is None:
                found[step] = REQUIRED_STEP_AVOIDED, {"source": way[0], "target": way[1]}
            else:
                found.setdefault(blamed, (REQUIRED_STEP_MOVED, {}))
        elif source := Exemptions(step, old, new, laws).reworded():
            found[step] = REQUIRED_STEP_EXEMPTED, {"source": source}
        elif step not in lawful and not moved and (source := Exemptions(step, old, new, laws).out_of_turn()):
            found[step] = REQUIRED_STEP_DECIDED_ANEW, {"source": source}
    return found


def _how_gone(before: Element, now: Element | None) -> str:
    """Return whether a step is taken `out`, has another `doer` and is the same besides, or is changed `otherwise`."""
    if now is None:
        return "out"
    same_doer = replace(now, user_task=before.user_task)
    return "doer" if _nature(same_doer) == _nature(before) != _nature(now) else "otherwise"


def _an_end(process: Process) -> str:
    ends = (one for one in process.elements.values() if one.kind is ElementKind.END_EVENT)
    return next((one.id for one in ends if one.scope == process.id), process.id)


def laws_of(process: Process) -> dict[str, str]:
    """Return the steps of a version that the law asks for, each with that law."""
    shipped = required_by(process.id)
    found = ((one.id, one.properties.get(MARK) or shipped.get(one.id)) for one in process.elements.values())
    return {step: law for step, law in found if law}


def lawful_steps(process: Process) -> list[str]:
    """Return the steps that the law asks for, and those that call a shipped process which has such steps."""
    calls = (one for one in process.elements.values() if one.call and required_by(one.call.process_id.text))
    return [*laws_of(process), *(one.id for one in calls)]


def _with_scopes(step: str, old: Process, new: Process) -> Iterator[str]:
    """Yield a step and the sub-processes around it that both versions have: to go around these is to go around it."""
    while step in old.elements:
        if step in new.elements:
            yield step
        step = old.elements[step].scope


def _nature(step: Element) -> tuple[object, ...]:
    """Return what makes a step the one that it is: its kind, whose it is, what it calls or waits for, how often."""
    task = step.user_task
    groups = task.candidate_groups.text if task and task.candidate_groups else ""
    return (
        step.kind,
        frozenset(_ROLE.findall(groups)) or groups,
        task and (task.assignee, task.candidate_users),
        step.call and step.call.process_id.text,
        step.message and step.message.name.text,
        step.multi_instance is not None,
        step.standard_loop is not None and step.standard_loop.test_before,
    )


def _units(step: Element) -> set[str]:
    """Return at which units the roles of a step are: as they are written out, or by what they are worked out."""
    task = step.user_task
    groups = task.candidate_groups.text if task and task.candidate_groups else ""
    said = {"".join((named + added).split()) for named, added in _UNIT.findall(groups)}
    return said | {one.source.text for one in step.inputs if one.target == UNIT and one.source.text.strip() != UNIT}


def _way_around(step: str, old: Ways, new: Ways, laws: Collection[str], apart: Collection[str]) -> Line | None:
    """Return from where a run can now come without a step to what it came to only through it; `apart` do not count.

    Asked is from the beginning, and from every task that leads to the step, so that second rounds count, too. Where a
    gateway of the version in force lets runs pass the step, it may go on doing so under the same conditions.
    """
    required = set(laws).difference(apart)
    ends = {one.id for one in old.elements if one.kind is ElementKind.END_EVENT}
    exemptions = Exemptions(step, old, new, required)
    shut_before = exemptions.shut(old)
    free = old.reached(shut_before)
    guarded = {one.id for one in old.elements if one.id in required or one.id in ends or one.work} - free - {step}
    guarded &= old.reached()
    work = old.work(guarded) - old.work(free)
    scope = old.process.elements[step].scope
    must_pass = not any(old.process.elements[end].scope == scope for end in ends & free)
    guarded_now = {
        one.id
        for one in new.elements
        if one.id in guarded
        or (one.work is not None and one.work.type.text in work)
        or (must_pass and one.scope == scope and one.kind is ElementKind.END_EVENT)
    }
    tasks = {one.id for one in old.elements if one.user_task is not None and one.id not in laws}
    beginnings = ({old.process.id} | tasks) & (
        old.leading_to({step}, shut_before) - old.leading_to(guarded, shut_before)
    )
    return new.shortest(beginnings, guarded_now, exemptions.shut(new))
