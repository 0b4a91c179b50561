"""Decides which flows a token takes and when a join continues, by the rules of the interpreter.

This module is part of the search that simulates a process to find where an instance can get stuck. It works with
symbols, which stand for values that are known only at run time. A path is "certain" if it can really occur, and a fault
is the reason why a token cannot continue. An outcome is the choice with which a user completes a task.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace

from saanphaen.engine.bpmn.model import ElementKind
from saanphaen.engine.feel.json_values import format_literal
from saanphaen.engine.feel.tree import Literal, Node, walk_nodes
from saanphaen.engine.validation.catalogue.structure import CASE_MISSING, JOIN_NEVER_FIRES
from saanphaen.engine.validation.condition_cases import OTHER_TEXT, is_variable, variable_path_text
from saanphaen.engine.validation.stuck.constraints import Solution, related_constraints, solve_constraints
from saanphaen.engine.validation.stuck.data import Branch, PathData, branch_on_conditions
from saanphaen.engine.validation.stuck.states import Fault, Move, State, Token, Visit, ending_move
from saanphaen.engine.validation.stuck.steps import Graph, Step
from saanphaen.engine.validation.stuck.symbols import UNKNOWN, Symbol, SymbolOrigin


def departure_moves(step: Step, state: State) -> Iterator[Move]:
    """Yield the ways in which a token leaves a completed step. `state` has only the other tokens."""
    element = step.element
    data = state.data
    is_modelled_exactly = element.kind is not ElementKind.COMPLEX_GATEWAY and element.start_quantity == 1
    if not is_modelled_exactly or step.tests_volatile_variables or UNKNOWN in step.conditions:
        data = PathData(certain=False)
    if element.kind is ElementKind.EVENT_BASED_GATEWAY and element.event_gateway_type != "Parallel":
        # Above 1, the gateway's events may depend on the other tokens.
        data = data.as_uncertain() if step.wait_rank > 1 and state.tokens else data
        yield from (_move_along(step, [flow], state, data) for flow in element.outgoing)
    elif element.kind is ElementKind.PARALLEL_GATEWAY or step.is_unconditional:
        yield _move_along(step, element.outgoing, state, data)
    else:
        default = [flow for flow in element.outgoing if flow == element.default_flow]
        is_exclusive = element.kind is ElementKind.EXCLUSIVE_GATEWAY
        for branch in branch_on_conditions(data, step.conditions, first_only=is_exclusive, has_default=bool(default)):
            flows = [step.flows[position] for position in branch.true_conditions] or default
            if flows and not branch.failed:
                yield _move_along(step, flows, state, branch.data)
            else:
                yield _missing_case_move(step, state, branch)


def _move_along(step: Step, flows: Sequence[str], state: State, data: PathData) -> Move:
    tokens = [Token(step.target(flow).id, flow if step.target(flow).is_join else "") for flow in flows]
    if step.id in step.graph.links:
        tokens = [Token(step.graph.links[step.id])]
    after = State((*state.tokens, *tokens * step.element.completion_quantity), data, state.escalated)
    return Move(after, (Visit(step, tuple(flows), data.answers, data.constraints),))


def _missing_case_move(step: Step, state: State, branch: Branch) -> Move:
    """Return the faulty move of a token that has no flow to take. It is certain only if the case can occur."""
    data = branch.data
    solution = (
        solve_constraints(related_constraints(data.constraints, branch.assumed).union(branch.assumed)) or Solution()
    )
    example = dict(solution.example)
    user_inputs = {
        term: value for term, value in example.items() if isinstance(term, Symbol) and term.origin is SymbolOrigin.TYPED
    }
    external = example.keys() - user_inputs.keys()
    # The diagram does not say which combinations of external values occur, nor what a function can return.
    occurs = solution.expected and len(external) <= 1 and all(map(is_variable, external))
    occurs |= solution.certain and step.expects_other_cases
    # A default flow does not help a condition that is neither true nor false; other rules report those.
    if (branch.assumed and not occurs) or (branch.failed and step.element.default_flow):
        data = data.as_uncertain()
    elif not branch.assumed and any(symbol.is_outcome for symbol, _value in data.answers):
        data = replace(data, certain=True)  # The outcome alone decides, whichever path led to its task.
    fault = Fault(CASE_MISSING, step, {"case": _describe_case(step, data, example)})
    return ending_move(
        state._replace(data=data), (Visit(step, (), (*data.answers, *user_inputs.items()), data.constraints),), fault
    )


def _describe_case(step: Step, data: PathData, example: dict[Node, object]) -> str:
    """Describe a missed case by its variable values, or as the negated conditions if it has no real values."""
    values = {}
    for term in (part for condition in step.conditions for part in walk_nodes(condition) if is_variable(part)):
        value = data.value(term)
        if isinstance(value, Literal) or value in example:
            values[variable_path_text(term)] = value.value if isinstance(value, Literal) else example[value]
    case = ", ".join(f"{name} = {format_literal(value)}" for name, value in sorted(values.items()))
    if case and OTHER_TEXT not in case:
        return case
    conditions = (step.graph.process.flows[flow].condition for flow in step.flows)
    return " and ".join(f"not({condition.text.strip()})" for condition in conditions if condition)


def tokens_after_join(join: Step, tokens: Sequence[Token]) -> tuple[Token, ...] | None:
    """Return the tokens that remain when a join continues, or None if it must wait."""
    flows_with_token = {token.flow for token in tokens if token.at == join.id}
    if flows_without_token := set(join.element.incoming) - flows_with_token:
        if join.element.kind is ElementKind.PARALLEL_GATEWAY:
            return None
        # An inclusive join waits for a token that can reach an empty flow but no flow that already has a token.
        for step in {join.graph.steps[token.at] for token in tokens} - {join}:
            if flows_without_token & step.flows_before(join) and not flows_with_token & step.flows_before(
                join, with_boundary_events=False
            ):
                return None
    return without_tokens(tokens, (Token(join.id, flow) for flow in flows_with_token))


def is_dead_join(join: Step, tokens: Sequence[Token], triggers: Iterable[Step]) -> bool:
    """Return whether no token can reach a flow that a parallel join needs.

    Waiting until another token or an event ends the scope is sound, but only at a join that continues in other cases.
    """
    if join.element.kind is not ElementKind.PARALLEL_GATEWAY:
        return False
    others = {join.graph.steps[token.at] for token in tokens} - {join}
    reachable = {flow for step in others for flow in step.flows_before(join)}
    if reachable.union(token.flow for token in tokens).issuperset(join.element.incoming):
        return False
    passed = others.union(map(join.target, reachable))
    may_end = any(step.aborts for step in passed) or any(start.element.interrupting for start in triggers)
    return not may_end or join.never_joins


def without_tokens(tokens: Sequence[Token], removed: Iterable[Token]) -> tuple[Token, ...]:
    """Return the tokens without one occurrence of each removed token."""
    rest = list(tokens)
    for token in removed:
        rest.remove(token)
    return tuple(rest)


def dead_join_fault(graph: Graph, tokens: Sequence[Token]) -> Fault:
    """Return the fault of tokens that wait at joins forever. It names the join that holds up the others."""
    joins = [graph.steps[name] for name in dict.fromkeys(token.at for token in tokens)]
    missing = {join: [flow for flow in join.element.incoming if Token(join.id, flow) not in tokens] for join in joins}

    def count_blocking_joins(join: Step) -> int:
        others = (other for other in joins if other is not join)
        return sum(not other.flows_before(join).isdisjoint(missing[join]) for other in others)

    first = min(joins, key=count_blocking_joins)
    return Fault(JOIN_NEVER_FIRES, first, {"flows": ", ".join(missing[first])})
