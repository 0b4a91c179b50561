"""Ad-hoc sub-processes, whose activities start whenever a user or an expression chooses them.

A `workflow` holds the tokens inside a sub-process, and `workflow.spec.begins` are the activities that can be chosen.
`workflow.host` is the sub-process's own token, which has its state: `asks` if a user must end it, `closing` if it only
waits for running activities, and `queued` for the elements that start next.
"""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from typing_extensions import override

from saanphaen.engine.bpmn.model import AdHoc, Element
from saanphaen.engine.errors import InvalidArgument, StateConflict
from saanphaen.engine.interpreter.contract import StepFailed
from saanphaen.engine.interpreter.elements.multi_instance import (
    MultiInstanceActivity,
    body_scopes,
    output_variable_name,
)
from saanphaen.engine.interpreter.elements.node import RoutingNode
from saanphaen.engine.interpreter.elements.sub_process import SubProcess
from saanphaen.engine.interpreter.expressions import compute, evaluate_condition, evaluate_strictly
from saanphaen.engine.interpreter.failed_values import at_target, below, distinct
from saanphaen.engine.interpreter.instance import Instance
from saanphaen.engine.interpreter.mappings import ensure_own_scope, result_at_path, write_variables
from saanphaen.engine.interpreter.spiffworkflow import STARTED, ScopeSpec, Token

_DEFAULT_SETTINGS = AdHoc()
_CHOICE_SUFFIX = "+"  # appended to the sub-process ID to name its choice node; not valid in an XML ID


class ChosenActivityScope(RoutingNode):
    """The scope of one chosen activity and its successors, in a sub-process that collects results.

    Each choice has its own variables, so that choices cannot overwrite each other's results.
    """

    holds_choice = True
    ends_when_empty = False

    def __init__(self, inner_spec: ScopeSpec, element: Element, settings: AdHoc) -> None:
        super().__init__(inner_spec, element, f"{element.id}{_CHOICE_SUFFIX}")
        self.settings = settings

    def begin(self, workflow: Any, chosen: RoutingNode) -> None:
        """Start the chosen activity in a new scope."""
        instance: Instance = workflow.top_workflow
        token = instance.new_token(self, workflow)
        token.set_state(STARTED)
        scope = ensure_own_scope(token)
        output_variable = output_variable_name(self.settings.output_element)
        if output_variable is not None:
            scope.values[output_variable] = None
        # `set_out` creates a token at each of the given nodes.
        instance.set_out(instance.create_subprocess(token, self.element.id), [chosen])

    @override
    def inner_left(self, workflow: Any) -> None:
        """Close the choice if it is empty, and otherwise let the sub-process check its own completion."""
        outer_workflow = workflow.host.workflow
        if workflow.top_workflow.is_empty(workflow):
            workflow.top_workflow.close_scope(workflow)
        else:
            outer_workflow.host.task_spec.inner_left(outer_workflow)

    @override
    def write_results(self, token: Token) -> None:
        """Do nothing, because the output mappings belong to the sub-process."""

    @override
    def leave(self, token: Token) -> None:
        """Append the result of this choice to the output collection."""
        instance: Instance = token.workflow.top_workflow
        outer_workflow = token.workflow
        name = self.settings.output_collection
        if name is not None and self.settings.output_element is not None:
            output, failures = compute(self.settings.output_element, token.scope, instance.context, self.element.id)
            collected = outer_workflow.scope.values.get(name)
            outer_workflow.scope.values[name] = [*(collected if isinstance(collected, list) else ()), output]
            failures = distinct([*outer_workflow.scope.failed.get(name, ()), *below([None], failures)])
            instance.note_variable(outer_workflow.scope, name)
            if failures:
                outer_workflow.scope.failed[name] = failures
        # Pass the records of completed activities outwards, so that they can still be compensated.
        outer_workflow.records.add(token.records or ())
        instance.move_on(token, ())


class AdHocSubProcess(SubProcess):
    """An ad-hoc sub-process, which runs until its completion condition is true or a user ends it.

    If it has no condition and an expression chooses its elements, it ends when they all have, as in Camunda 8.

    The condition is checked whenever an element inside ends. If the expression returns an empty list, the sub-process
    stays open and waits for a user.
    """

    ends_when_empty = False

    def __init__(self, scope_spec: ScopeSpec, element: Element, name: str | None = None) -> None:
        super().__init__(scope_spec, element, name)
        self.settings = element.ad_hoc or _DEFAULT_SETTINGS
        self._choice: ChosenActivityScope | None = None

    def collect(self, inner_spec: ScopeSpec) -> None:
        """Create the `ChosenActivityScope` node if the sub-process has an output collection."""
        if self.settings.output_collection is not None:
            self._choice = ChosenActivityScope(inner_spec, self.element, self.settings)

    @override
    def execute(self, token: Token) -> bool:
        instance: Instance = token.workflow.top_workflow
        self.make_scope(token)
        name = self.settings.output_collection
        if name is not None and name not in token.scope.values:
            token.scope.values[name] = []
        chosen = self._chosen_by_expression(instance, token)
        subprocess = instance.create_subprocess(token, self.element.id)
        token.set_state(STARTED)
        if not subprocess.spec.begins:  # nothing can be chosen, so there is nothing to wait for
            instance.close_scope(subprocess)
            return False
        needs_manual_end = self.settings.completion_condition is None and self.settings.active_elements is None
        token.asks = True if needs_manual_end else None  # None is omitted from the saved state
        instance.listen(subprocess)
        self._start_elements(instance, subprocess, chosen)
        return False

    @override
    def write_results(self, token: Token) -> None:
        """Write the output collection to the outer scope, then apply the output mappings.

        In the body of a multi-instance activity, the collection stays local.
        """
        name = self.settings.output_collection
        is_body = token.wrapper is not None and isinstance(token.wrapper.task_spec, MultiInstanceActivity)
        # `brought` means that the token's results have already been written.
        if name is not None and not is_body and not token.brought:
            collected = result_at_path(token, name, token.scope.values.get(name))
            write_variables(
                token.workflow.top_workflow,
                token.workflow.scope,
                collected,
                within=body_scopes(token),
                failed=at_target(name, token.scope.failed.get(name, ()), token.workflow.scope),
            )
        super().write_results(token)

    @override
    def inner_left(self, workflow: Any) -> None:
        """Check whether the sub-process is complete, each time an element inside it ends."""
        instance: Instance = workflow.top_workflow
        host = workflow.host
        completion_condition = self.settings.completion_condition
        if completion_condition is not None and not host.closing:
            is_complete = evaluate_condition(completion_condition, workflow.scope, instance.context, self.element.id)
            if is_complete and self.settings.cancel_remaining:
                instance.terminate_scope(workflow)
            host.closing = is_complete or None
            host.queued = None if is_complete else host.queued
        if host.queued and not workflow.is_busy():
            self._start_elements(instance, workflow, host.queued)
        elif instance.is_empty(workflow) and (host.closing or (completion_condition is None and not host.asks)):
            instance.close_scope(workflow)

    def may_conclude(self, workflow: Any) -> bool:
        """Return whether a user may end the sub-process: it has no condition and is not already closing."""
        return self.settings.completion_condition is None and not workflow.host.closing

    def conclude(self, workflow: Any) -> None:
        """End the sub-process on request. Running activities are cancelled or awaited, as the diagram sets.

        Raises:
            StateConflict: The sub-process has a completion condition or is already closing.
        """
        instance: Instance = workflow.top_workflow
        if not self.may_conclude(workflow):
            raise StateConflict(
                f"Expected {self.element.id!r} to be ended manually, but it has a completion condition or is about to "
                "end.",
                ad_hoc=self.element.id,
            )
        workflow.host.closing = True
        workflow.host.queued = None
        if self.settings.cancel_remaining:
            instance.terminate_scope(workflow)
        if instance.is_empty(workflow):
            instance.close_scope(workflow)

    def choices(self, workflow: Any) -> list[RoutingNode]:
        """Return the nodes that can start now. A closing or busy sequential sub-process has none."""
        host: Token = workflow.host
        busy = self.settings.sequential and workflow.is_busy()
        return [] if busy or host.closing else list(workflow.spec.begins)

    def activate(self, workflow: Any, element_ids: Sequence[str]) -> None:
        """Start the elements that a user chose.

        Raises:
            InvalidArgument: No element is given, or one is not among the choices.
            StateConflict: Nothing can start now, or several elements were chosen in a sequential sub-process.
        """
        available_ids = {spec.element.id for spec in workflow.spec.begins}
        if not element_ids or not available_ids.issuperset(element_ids):
            raise InvalidArgument(
                f"Expected some of {', '.join(sorted(available_ids))}, but got {', '.join(element_ids) or 'nothing'}.",
                ad_hoc=self.element.id,
            )
        if not self.choices(workflow) or (self.settings.sequential and len(element_ids) > 1):
            raise StateConflict(
                f"Expected {self.element.id!r} to be able to start {', '.join(element_ids)}, but it runs one activity "
                "at a time or is about to end.",
                ad_hoc=self.element.id,
            )
        self._start_elements(workflow.top_workflow, workflow, list(element_ids))

    def _start_elements(self, instance: Instance, workflow: Any, element_ids: list[str]) -> None:
        """Start the elements. A sequential sub-process starts the first and queues the rest."""
        starting_ids = element_ids[:1] if self.settings.sequential else element_ids
        workflow.host.queued = element_ids[len(starting_ids) :] or None
        specs = {spec.element.id: spec for spec in workflow.spec.begins}
        if self._choice is None:
            instance.set_out(workflow, [specs[element_id] for element_id in starting_ids])
            return
        for element_id in starting_ids:
            self._choice.begin(workflow, specs[element_id])

    def _chosen_by_expression(self, instance: Instance, token: Token) -> list[str]:
        expression = self.settings.active_elements
        if expression is None:
            return []
        chosen_ids = evaluate_strictly(expression, token.scope, instance.context, self.element.id)
        available_ids = {spec.element.id for spec in instance.subprocess_specs[self.element.id].begins}
        if not isinstance(chosen_ids, list) or not all(
            isinstance(element_id, str) and element_id in available_ids for element_id in chosen_ids
        ):
            raise StepFailed(
                self.element.id,
                "ad_hoc_elements",
                f"Expected a list of some of {', '.join(sorted(available_ids))} from {expression.text!r}, "
                f"but got {chosen_ids!r}.",
            )
        return chosen_ids
