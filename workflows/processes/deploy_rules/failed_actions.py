"""Names the missing step when a service task fails under a diagram that was deployed before its contract applied.

A feature's contract lists its actions (the steps that it relies on) and their required order. New versions are checked
against it at deployment, but older ones may bypass a required step.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import replace
from functools import partial

from saanphaen.engine import DecidedByOthers, HandlerContext, Process, TaskHandler
from saanphaen.workflows.core.errors import DomainError
from saanphaen.workflows.processes.bindings.missing_steps import missing_step_message
from saanphaen.workflows.processes.contracts import Action, Contract, Required, shipped_process
from saanphaen.workflows.processes.decision_tasks import DECISION_INPUTS, tasks_deciding
from saanphaen.workflows.processes.definitions import bundle
from saanphaen.workflows.processes.deploy_rules.case_paths import CasePaths
from saanphaen.workflows.processes.deploy_rules.declared_steps import order_breach


class StepMissing(Exception):
    """A handler has failed, and its diagram leads around a step that it needs. The message becomes the incident's."""


def with_missing_step_errors(
    handlers: Mapping[str, TaskHandler], contracts: Mapping[str, Contract]
) -> dict[str, TaskHandler]:
    """Return the handlers, each of which adds the missing step to its error if the diagram explains the failure."""
    return {name: partial(_handle, handler, contracts) for name, handler in handlers.items()}


def _handle(
    handler: TaskHandler, contracts: Mapping[str, Contract], context: HandlerContext
) -> Mapping[str, object] | None:
    try:
        return handler(context)
    except (DomainError, DecidedByOthers) as error:
        contract = contracts.get(context.process_id)
        process = context.process
        if contract is None or process is None:
            raise
        missing = next(_avoidable_steps(contract, process, context.element_id), None)
        if missing is None:
            raise
        raise StepMissing(f"{error} {missing_step_message(contract.title(missing))}") from error


def _avoidable_steps(contract: Contract, process: Process, step: str) -> Iterator[Action]:
    """Yield the actions that a step needs, but without which a case can reach it."""
    action = contract.action_at(process, step)
    if action is None:
        return
    # Uses the shipped forms instead of the version's own.
    paths = CasePaths(contract, process, bundle(process.id))
    for required in contract.requirements:
        if not isinstance(required, Required) or action not in required.before:
            continue
        if order_breach(paths, replace(required, before=(action,), to_finish=False)):
            yield required.action
    deciding = tasks_deciding(shipped_process(process.id), action.step) if action.name in DECISION_INPUTS else []
    for decision in contract.actions:  # the law requires most of these, so the contract does not
        if decision.step in deciding and step in paths.reached_without(decision, {}):
            yield decision
