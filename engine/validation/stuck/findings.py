"""Turns the faults that `StateSpaceSearch` finds into validation problems with a path.

The search simulates a process. A fault is the reason why a token cannot continue, and the visits are the steps that led
there. A fault is reported only if its path is certainly possible, or if the flows alone prove it.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import asdict, dataclass, replace
from functools import lru_cache

from saanphaen.engine.bpmn.model import ElementKind
from saanphaen.engine.feel.tree import In, ListLiteral, Literal, Node, Quantified
from saanphaen.engine.problems import PathAnswer, PathStep, Problem, Severity, StuckProblem
from saanphaen.engine.validation.catalogue.structure import JOIN_NEVER_FIRES
from saanphaen.engine.validation.condition_cases import OTHER_TEXT, is_variable, variable_path_text
from saanphaen.engine.validation.stuck.constraints import related_constraints, solve_constraints
from saanphaen.engine.validation.stuck.search import StateSpaceSearch
from saanphaen.engine.validation.stuck.states import Fault, Visit
from saanphaen.engine.validation.stuck.steps import ProcessSource, Step
from saanphaen.engine.validation.stuck.symbols import symbols_in


@dataclass(frozen=True, slots=True)
class StuckFinding:
    """A problem in the searched process or in one that it calls. Its path ends at the step where the token stays."""

    process_name: str
    problem: StuckProblem
    ahead: frozenset[str]  #: That step and the steps that follow it.

    @property
    def outer_step(self) -> str:
        """The ID of that step, or of the searched process's call activity that leads to it."""
        path = self.problem.path
        return next(step.element_id for step in reversed(path) if step.process_id == path[0].process_id)

    @property
    def place(self) -> tuple[str, str]:
        """The IDs of the process and the step."""
        return self.problem.path[-1].process_id, self.problem.path[-1].element_id


@lru_cache(maxsize=64)
def find_stuck_steps(source: ProcessSource) -> tuple[StuckFinding, ...]:
    """Return one problem for each step at which an instance certainly gets stuck."""
    try:
        ends = StateSpaceSearch(source).run()
    except RecursionError:  # Forms, expressions or calls are nested too deeply to prove anything.
        return ()
    findings: dict[Fault, StuckFinding] = {}
    # Certain paths come first, and among those the shortest, because each fault is reported once.
    for move in sorted(ends, key=lambda move: (not move.state.data.certain, len(move.visits))):
        fault = move.end
        if isinstance(fault, Fault) and fault not in findings and (move.state.data.certain or _is_structural(fault)):
            step = fault.step
            process = fault.step.graph.process
            problem = fault.rule.problem(element_id=step.id, file="", line=step.element.line, **_facts(fault))
            ahead = frozenset(after.id for after in step.reachable_steps)
            visits = list(_visits_leading_to(step, move.visits)) if _is_structural(fault) else move.visits
            findings[fault] = StuckFinding(process.name or process.id, with_path(problem, describe_path(visits)), ahead)
    return tuple(findings.values())


def with_path(problem: Problem, path: Sequence[PathStep]) -> StuckProblem:
    """Return a problem as an error with the path that proves it."""
    return StuckProblem(**asdict(replace(problem, severity=Severity.ERROR)), path=tuple(path))


def _facts(fault: Fault) -> dict[str, str]:
    """Add to a dead join's facts whether several of its flows can be taken together, which decides the remedy."""
    is_mixed = fault.rule is JOIN_NEVER_FIRES and fault.step.has_concurrent_inputs
    return {**fault.facts, "join": "inclusive"} if is_mixed else fault.facts


def _is_structural(fault: Fault) -> bool:
    """Return whether the fault is a join that can never fire, whatever the data is."""
    return fault.rule is JOIN_NEVER_FIRES and fault.step.never_joins


def _visits_leading_to(join: Step, visits: Sequence[Visit]) -> Iterator[Visit]:
    """Leave out the branches that cannot reach a top-level join, with the steps inside their sub-processes."""
    graph = visits[0].step.graph
    leads_there = True
    for visit in visits:
        step = visit.step
        flows = visit.flows
        if step.graph is join.graph is graph and step.element.scope == join.element.scope == graph.process.id:
            leads_there = join in step.reachable_steps
            flows = tuple(flow for flow in flows if join in step.target(flow).reachable_steps) or flows
        if leads_there:
            yield visit._replace(flows=flows)


def describe_path(visits: Sequence[Visit]) -> list[PathStep]:
    """Describe visits. The search picks an answer when a gateway reads it, but the path shows it at its form."""
    path: list[PathStep] = []
    position_by_step: dict[str, int] = {}
    constraints: frozenset[Node] = frozenset()
    for visit in visits:
        step = visit.step
        element = visit.step.element
        if visit.flows or step.key not in position_by_step:
            position_by_step[step.key] = len(path)
        process_id = step.graph.process.id
        path.append(
            PathStep(
                process_id, step.id, element.name or "", element.kind, visit.flows, tuple(_chosen_flow_names(visit))
            )
        )
        for symbol, value in visit.answers:
            position = position_by_step.get(symbol.writer, -1)
            label = next((label for option, label in symbol.options if option == value), "")
            answer = PathAnswer(symbol.name, value, "" if symbol.is_outcome else symbol.label, label)
            path[position] = replace(path[position], answers=(*path[position].answers, answer))
        for writer, name, value in _example_values(visit.constraints, constraints):
            position = position_by_step.get(writer, 0)
            examples = {**dict(path[position].examples), name: value}
            path[position] = replace(path[position], examples=tuple(examples.items()))
        constraints = visit.constraints
    return path


def _example_values(constraints: frozenset[Node], earlier: frozenset[Node]) -> Iterator[tuple[str, str, object]]:
    """Yield the step that sets each newly constrained variable, the variable's name, and a value that fits."""
    for constraint in sorted(constraints - earlier, key=repr):
        solution = solve_constraints(related_constraints(constraints, [constraint]))
        example = dict[Node, object](solution.example if solution else ())
        example |= dict(_example_lists(term for term, value in example.items() if value is True))
        for term, value in example.items():
            if is_variable(term) and symbols_in(term) and value not in (None, OTHER_TEXT):
                yield symbols_in(term)[0].writer, variable_path_text(term), value


def _example_lists(conditions: Iterable[Node]) -> Iterator[tuple[Node, object]]:
    """Yield the list that each condition of the form `some x in list satisfies x in […]` reads, and fitting items."""
    for condition in conditions:
        match condition:
            case Quantified(False, (iterator,), In(_, (ListLiteral((Literal(first), *_)) | Literal([first, *_]),))):
                yield iterator.source, (first,)


def _chosen_flow_names(visit: Visit) -> Iterator[str]:
    step = visit.step
    if len(step.element.outgoing) > 1 and step.element.kind is not ElementKind.PARALLEL_GATEWAY:
        names = (step.graph.process.flows[flow].name or step.target(flow).element.name for flow in visit.flows)
        yield from filter(None, names)
