"""Steps that the law asks for: a new version keeps them, and has no way around them that the one in force lacks.

They are those of the version in force that are marked (`saanphaen:requiredBy`), there or in the shipped diagram.
The ways of the shipped diagram itself are lawful.
"""

from __future__ import annotations

import re
from collections import defaultdict, deque
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from typing import TYPE_CHECKING, Final

from engine import ElementKind, Problem, Rule, Severity, begins_alone, link_targets
from workflows.definitions import flows_of, required_by
from workflows.deploy_rules.moved_steps import moved_steps
from workflows.organization.doers import UNIT, fixed_to_a_unit

if TYPE_CHECKING:
    from sqlalchemy.orm import Session

    from engine import Element, Process, SequenceFlow

REQUIRED_STEP_GONE: Final = Rule(
    "required_step_gone",
    "The law asks for `{name}` ({law}), but this version takes it out or gives it to somebody else.",
    "Undo that. If the law has changed, name the change when you propose this; the second person confirms it.",
    Severity.WARNING,
)
REQUIRED_STEP_AVOIDED: Final = Rule(
    "required_step_avoided",
    "The law asks for `{name}` ({law}), but this version has a way from {source} to {target} without it.",
    "Undo that. If the law has changed, name the change when you propose this; the second person confirms it.",
    Severity.WARNING,
)
REQUIRED_STEP_MOVED: Final = Rule(
    "required_step_moved",
    "The law asks for `{name}` ({law}), but this version moves it: plans would pass it by, or come to it out of turn.",
    "Undo that. If the law has changed, name the change when you propose this; the second person confirms it.",
    Severity.WARNING,
)
REQUIRED_STEP_UNIT: Final = Rule(
    "required_step_unit",
    "The law asks for `{name}` ({law}), but this version changes the unit that does it, for the plans of all units.",
    "Undo that. If the law has changed, name the change when you propose this; the second person confirms it.",
    Severity.WARNING,
)
STEP_WITH_BASIS_GONE: Final = Rule(
    "step_with_basis_gone",
    "`{name}` has a legal basis ({law}), but this version takes it out.",
    "Undo that, or say in the proposal how the law is kept without it.",
    Severity.WARNING,
)
_AGAINST_THE_LAW: Final = (REQUIRED_STEP_GONE, REQUIRED_STEP_AVOIDED, REQUIRED_STEP_MOVED, REQUIRED_STEP_UNIT)
LAW_RULES: Final = (*_AGAINST_THE_LAW, STEP_WITH_BASIS_GONE)
NEED_GROUNDS: Final = frozenset(rule.code for rule in _AGAINST_THE_LAW)
MARK: Final = "saanphaen:requiredBy"
_BASIS: Final = "saanphaen:legalBasis"
_UNIT: Final = re.compile(r'@([\w-]*)"?((?:\s*\+\s*[^\s,\])]+)*)')
_ROLE: Final = re.compile(r"(\w+)@")
_CHOOSING: Final = frozenset({ElementKind.EXCLUSIVE_GATEWAY, ElementKind.INCLUSIVE_GATEWAY})

Line = tuple[str, str]
"""From where to where a run can go in one move."""
When = tuple[str, str, frozenset[str]]
"""At which element a flow is taken, by which condition; without one, which conditions the others have."""


def required_steps(_session: Session | None, file: str, process: Process, in_force: Process | None) -> list[Problem]:
    """Return the steps that the law asks for, or that rest on one, and a new version goes without (ChangeRule)."""
    if in_force is None:
        return []
    laws = laws_of(in_force)

    def finding(rule: Rule, step: str, law: str, facts: Mapping[str, str]) -> Problem:
        name, at = " ".join((in_force.elements[step].name or step).split()), process.elements.get(step) or process
        return rule.problem(element_id=at.id, file=file, line=at.line, name=name, law=law, **facts)

    broken = _broken(laws, in_force, process) if laws else {}
    gone = (one for one in in_force.elements.values() if one.id not in process.elements and one.id not in laws)
    return [
        *(finding(rule, step, laws[step], facts) for step, (rule, facts) in broken.items()),
        *(finding(STEP_WITH_BASIS_GONE, one.id, law, {}) for one in gone if (law := one.properties.get(_BASIS))),
    ]


def _broken(laws: Collection[str], in_force: Process, process: Process) -> dict[str, tuple[Rule, dict[str, str]]]:
    """Return what is wrong with each step that the law asks for; what only follows from a move is said of the moved."""
    old, new, kept = _Ways(in_force), _Ways(process), laws_of(process)
    cut_off, moved = old.reached() - new.reached(), moved_steps(laws, in_force, process)
    flows = {(flow.source, flow.target, new.when(flow)[1]) for flow in process.flows.values()}
    is_shipped = flows == flows_of(process.id)

    def way_around(step: str, apart: Collection[str] = ()) -> Line | None:
        ways = (_way_around(one, old, new, laws, apart) for one in _with_scopes(step, in_force, process))
        return (process.id, _an_end(process)) if step in cut_off else next(filter(None, ways), None)

    found: dict[str, tuple[Rule, dict[str, str]]] = {}
    for step in laws:
        before, now = in_force.elements[step], process.elements.get(step)
        if now is None or step not in kept or _nature(now) != _nature(before):
            found[step] = REQUIRED_STEP_GONE, {}
        elif _units(now) != _units(before) and (fixed_to_a_unit(now) or not fixed_to_a_unit(before)):
            found[step] = REQUIRED_STEP_UNIT, {}
        elif not is_shipped and (way := way_around(step)):
            causes = (one for one in moved if one != step and not way_around(step, [one]))
            blamed = next(causes, step if step in moved else None)
            if blamed is None:
                found[step] = REQUIRED_STEP_AVOIDED, {"source": way[0], "target": way[1]}
            else:
                found.setdefault(blamed, (REQUIRED_STEP_MOVED, {}))
    return found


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


def _way_around(step: str, old: _Ways, new: _Ways, laws: Collection[str], apart: Collection[str]) -> Line | None:
    """Return from where a run can now come without a step to what it came to only through it; `apart` do not count.

    Asked is from the beginning, and from every task that leads to the step, so that second rounds count, too. Where a
    gateway of the version in force lets runs pass the step, it may go on doing so under the same conditions.
    """
    required = set(laws).difference(apart)
    ends = {one.id for one in old.elements if one.kind is ElementKind.END_EVENT}
    marks = {*required, *(end for end in ends if old.process.elements[end].scope == old.process.id)}
    marks &= new.process.elements.keys()
    allowed = {old.when(flow): old.first(flow.target, marks) for flow in old.exceptions(step)}
    shut_before = old.shut(step, allowed, marks)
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
    return new.shortest(beginnings, guarded_now, new.shut(step, allowed, marks))


class _Ways:
    """Where a run can go from each element of a process; the id of the process stands for its beginning."""

    def __init__(self, process: Process) -> None:
        self.process = process
        self.elements = process.elements.values()
        self._ahead: dict[str, list[str]] = defaultdict(list)
        self._behind: dict[str, list[str]] = defaultdict(list)
        for source, target in self._lines():
            self._ahead[source].append(target)
            self._behind[target].append(source)

    def reached(self, shut: Collection[Line] = ()) -> set[str]:
        """Return where a run can come from its beginning without these lines."""
        return _spread([self.process.id], self._ahead, lambda near, far: (near, far) not in shut)

    def leading_to(self, targets: Iterable[str], shut: Collection[Line]) -> set[str]:
        """Return from where a run can come to one of these without these lines."""
        return _spread(targets, self._behind, lambda near, far: (far, near) not in shut)

    def shortest(self, sources: Collection[str], targets: Iterable[str], shut: Collection[Line]) -> Line | None:
        """Return both ends of the shortest way from one of some elements to one of others without these lines."""
        leads_to = {target: target for target in sorted(targets)}
        waiting = deque(leads_to)
        while waiting:
            near = waiting.popleft()
            if near in sources:
                return near, leads_to[near]
            for far in self._behind.get(near, ()):
                if far not in leads_to and (far, near) not in shut:
                    leads_to[far] = leads_to[near]
                    waiting.append(far)
        return None

    def first(self, start: str, marks: Collection[str]) -> set[str]:
        """Return those of some elements to which a run can come first."""
        return self._patiently(start, lambda near, _far: near not in marks)[0].intersection(marks)

    def work(self, among: Collection[str]) -> set[str]:
        """Return the types of work that some elements do."""
        return {one.work.type.text for one in self.elements if one.work is not None and one.id in among}

    def when(self, flow: SequenceFlow) -> When:
        """Return where and when a flow is taken: by its condition, or when none of the others holds."""
        if flow.condition is not None:
            return flow.source, " ".join(flow.condition.text.split()), frozenset()
        beside = (self.process.flows[other] for other in self.process.elements[flow.source].outgoing)
        return flow.source, "", frozenset(self.when(other)[1] for other in beside if other.condition is not None)

    def exceptions(self, step: str) -> Iterator[SequenceFlow]:
        """Yield the other flows of the gateways from which one leads straight to a step."""
        straight = _spread([step], self._behind, lambda _near, far: len(self._ahead[far]) == 1)
        before = self.reached(self._leaving(step))
        for gateway in self.elements:
            flows = [self.process.flows[flow] for flow in gateway.outgoing]
            if gateway.kind in _CHOOSING and gateway.id in before and any(flow.target in straight for flow in flows):
                yield from (flow for flow in flows if flow.target not in straight)

    def shut(self, step: str, allowed: Mapping[When, set[str]], marks: Collection[str]) -> set[Line]:
        """Return the lines that are no way around a step: from it, exceptions, and from joins that wait for it."""
        shut = self._leaving(step)
        for gateway in {when[0] for when in allowed} & self.process.elements.keys():
            flows = [self.process.flows[flow] for flow in self.process.elements[gateway].outgoing]
            others = {
                flow.target
                for flow in flows
                if self.when(flow) not in allowed or not self.first(flow.target, marks) <= allowed[self.when(flow)]
            }
            shut |= {(gateway, flow.target) for flow in flows if flow.target not in others}
        _reached, waiting = self._patiently(self.process.id, lambda near, far: (near, far) not in shut)
        return shut | {line for join in waiting for line in self._leaving(join)}

    def _patiently(self, start: str, passes: Callable[[str, str], bool]) -> tuple[set[str], set[str]]:
        """Return where a run comes when parallel joins wait for all their flows, and the joins that go on waiting."""
        come: dict[str, set[str]] = defaultdict(set)

        def goes_on(near: str, far: str) -> bool:
            if not passes(near, far):
                return False
            if self.process.elements[far].kind is not ElementKind.PARALLEL_GATEWAY:
                return True
            come[far].add(near)
            return come[far].issuperset(self._behind[far])

        reached = _spread([start], self._ahead, goes_on)
        return reached, come.keys() - reached

    def _leaving(self, step: str) -> set[Line]:
        """Return the lines on which a run goes on when a step is done; what is attached to it cuts it short."""
        attached = self.process.elements[step].boundary
        return {(step, target) for target in self._ahead[step] if target not in attached}

    def _lines(self) -> Iterator[Line]:
        """Yield all lines; a sub-process is left from where it ends inside."""
        process, links = self.process, link_targets(self.process)
        yield from links.items()
        for one in self.elements:
            if one.kind is ElementKind.START_EVENT or one.instantiate or one.triggered_by_event or begins_alone(one):
                yield one.scope, one.id
            yield from ((one.id, attached) for attached in one.boundary)
            inside = [process.elements[child] for child in process.children.get(one.id, ())]
            last = [child.id for child in inside if not child.outgoing and _ends_its_scope(child, links)]
            for source in last if last and one.ad_hoc is None else [one.id]:
                yield from ((source, process.flows[flow].target) for flow in one.outgoing)


def _ends_its_scope(element: Element, links: Collection[str]) -> bool:
    return not (element.triggered_by_event or element.for_compensation or element.id in links)


def _spread(starts: Iterable[str], lines: Mapping[str, Sequence[str]], passes: Callable[[str, str], bool]) -> set[str]:
    found = set(starts)
    waiting = list(found)
    while waiting:
        near = waiting.pop()
        for far in lines.get(near, ()):
            if far not in found and passes(near, far):
                found.add(far)
                waiting.append(far)
    return found
