"""Groups validation problems by the gap in the diagram that causes them.

A gap is a missing flow or node that disconnects the diagram. It is found by comparison with the previous version, or
guessed from the loose ends.

A problem follows from a gap if it disappears when the gap is closed. The files are validated again to find out, so the
grouping also covers the application's own rules.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass
from itertools import islice
from typing import Final

from saanphaen.engine.bpmn.hardened_xml import parse
from saanphaen.engine.bpmn.limits import Limits
from saanphaen.engine.bpmn.rules import UnreadableXml
from saanphaen.engine.problems import Problem, Severity, StuckProblem
from saanphaen.engine.validation.gaps import Gap, Graph, find_deletion_gaps, guess_gaps
from saanphaen.engine.validation.validator import is_resource

_MAX_GAPS: Final = 6  # each one costs a validation
_DISCONNECTED_RULES: Final = frozenset({"implicit_start", "unreachable"})
_DEAD_END_RULES: Final = frozenset(
    {"way_stops", "event_without_outgoing", "gateway_idle", "case_missing", "default_missing", "event_gateway_one"}
)


@dataclass(frozen=True, slots=True)
class ProblemGroup:
    """Validation problems that have one cause."""

    problems: tuple[Problem, ...]
    beside: tuple[str, ...] = ()  #: The ids of the nodes before and after the gap, if a gap is the cause.
    deleted_nodes: tuple[str, ...] = ()  #: The names of the deleted nodes; empty text for a node without a name.
    deleted_flow: tuple[str, str] | None = None  #: The ids of the source and target, if only a flow was deleted.


def group_by_cause(
    problems: Sequence[Problem],
    files: Mapping[str, bytes],
    *,
    check: Callable[[Mapping[str, bytes]], Sequence[Problem]],
    previous: Callable[[str], bytes | None],
) -> list[ProblemGroup]:
    """Group the problems that follow from the same missing flow or node. Each problem is in exactly one group.

    Args:
        problems: What `check` found in the files.
        files: The content of the files, by name.
        check: The validation. It runs at most eight more times, for the first six gaps.
        previous: Returns the BPMN file of a process before the change, given its id, or None for a new process.
    """
    names = sorted({problem.file for problem in problems} & files.keys()) if len(problems) > 1 else []
    graphs = {name: graph for name in names if not is_resource(name) and (graph := _parse_graph(name, files[name]))}

    def problems_after_closing(closed: Sequence[Gap]) -> Sequence[Problem]:
        changed = {
            name: graph.with_gaps_closed(gap for gap in closed if gap.file == name) for name, graph in graphs.items()
        }
        return check({**files, **changed})

    gaps = [gap for graph in graphs.values() for gap in _deletion_gaps(graph, previous)]
    gaps = sorted(gaps, key=lambda gap: not any(_touches(gap, problem) for problem in problems))[:_MAX_GAPS]
    remaining = problems_after_closing(gaps) if gaps else problems
    if guesses := list(islice(_guessed_gaps(graphs, remaining), _MAX_GAPS - len(gaps))):
        gaps += guesses
        remaining = problems_after_closing(gaps)
    keys_unrelated_to_gaps = set(map(_problem_key, remaining))
    errors = (
        problem for problem in remaining if problem.severity is Severity.ERROR and not isinstance(problem, StuckProblem)
    )
    if set(map(_problem_key, errors)) - set(map(_problem_key, problems)):
        # Closing a gap brought a new error. The search for paths on which an instance gets stuck is skipped after an
        # error, so the absence of such problems proves nothing.
        stuck = (problem for problem in problems if isinstance(problem, StuckProblem))
        keys_unrelated_to_gaps |= {
            _problem_key(problem) for problem in stuck if not any(_touches(gap, problem) for gap in gaps)
        }
    caused_by_gap = {gap: set(map(_problem_key, problems)) - keys_unrelated_to_gaps for gap in gaps}
    if len(gaps) > 1 and any(caused_by_gap.values()):
        # Leave each gap open in turn, to see which problems it causes by itself.
        caused_by_gap = {
            gap: set(map(_problem_key, problems_after_closing([other for other in gaps if other is not gap])))
            for gap in gaps
        }

    # A problem that no gap causes forms a group of its own, keyed by its position.
    problems_by_cause: dict[Gap | int, list[Problem]] = {}
    for number, problem in enumerate(problems):
        cause = None if _problem_key(problem) in keys_unrelated_to_gaps else _choose_cause(problem, caused_by_gap)
        problems_by_cause.setdefault(cause or number, []).append(problem)
    return [
        _build_group(key, grouped) if isinstance(key, Gap) else ProblemGroup(tuple(grouped))
        for key, grouped in problems_by_cause.items()
    ]


def _choose_cause(problem: Problem, caused_by_gap: Mapping[Gap, set[tuple[object, ...]]]) -> Gap | None:
    """Prefer a gap that causes the problem by itself, and among those the one beside it."""
    return max(
        caused_by_gap,
        key=lambda gap: (_problem_key(problem) in caused_by_gap[gap], _touches(gap, problem)),
        default=None,
    )


def _parse_graph(name: str, data: bytes) -> Graph | None:
    with suppress(UnreadableXml):
        return Graph(name, parse(data, name, Limits()))
    return None


def _deletion_gaps(graph: Graph, previous: Callable[[str], bytes | None]) -> Iterator[Gap]:
    for process in graph.root.iterchildren("{*}process"):
        if (data := previous(process.get("id", ""))) and (old := _parse_graph(graph.file, data)):
            scopes = {xml.get("id") for xml in process.iter("{*}*")}
            # `additions` holds (scope ID, XML) pairs. Only the gaps within this process count.
            yield from (gap for gap in find_deletion_gaps(old, graph) if gap.additions[0][0] in scopes)


def _guessed_gaps(graphs: Mapping[str, Graph], problems: Sequence[Problem]) -> Iterator[Gap]:
    for name, graph in graphs.items():
        file_problems = [
            (problem.rule, problem.element_id) for problem in problems if problem.file == name and problem.element_id
        ]
        dead_ends, cut_off = (
            [key for rule, key in file_problems if rule in rules] for rules in (_DEAD_END_RULES, _DISCONNECTED_RULES)
        )
        yield from guess_gaps(graph, dead_ends, cut_off)


def _problem_key(problem: Problem) -> tuple[object, ...]:
    """Identify a problem across validations, in which its line and the paths that it names can differ."""
    return problem.rule, problem.file, problem.element_id, problem.facts.get("name"), problem.facts.get("value")


def _touches(gap: Gap, problem: Problem) -> bool:
    return problem.file == gap.file and problem.element_id in (*gap.sources, *gap.targets)


def _build_group(gap: Gap, problems: Sequence[Problem]) -> ProblemGroup:
    names = (
        " ".join(xml.get("name", "").split()) for _scope, xml in gap.additions if xml.get("id") in gap.deleted_node_ids
    )
    is_flow = len(gap.additions) == 1 and not (gap.is_guess or gap.deleted_node_ids)
    flow = (gap.sources[0], gap.targets[0]) if is_flow else None
    return ProblemGroup(tuple(problems), (*gap.sources, *gap.targets), tuple(names), flow)
