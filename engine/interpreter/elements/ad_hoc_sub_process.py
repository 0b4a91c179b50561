"""Ad-hoc sub-processes: what is inside begins when somebody, or an expression, chooses it; any number of times."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from typing_extensions import override

from engine.bpmn.model import AdHoc, Element
from engine.errors import InvalidArgument, StateConflict
from engine.interpreter.contract import StepFailed
from engine.interpreter.elements.multi_instance import MultiInstanceActivity, body_scopes, variable_of
from engine.interpreter.elements.node import Node
from engine.interpreter.elements.sub_process import SubProcess
from engine.interpreter.expressions import condition, evaluate
from engine.interpreter.instance import Instance
from engine.interpreter.mappings import named, own_scope, write
from engine.interpreter.spiffworkflow import LIVE, ScopeSpec, Token

_NOTHING_SAID = AdHoc()
_CHOICE = "+"  # what follows from a choice is named by its sub-process's id and this; no XML id has it


class Choice(Node):
    """What follows from one choice, where results are collected: with variables of its own, so that none get mixed."""

    holds_choice = True
    ends_when_empty = False

    def __init__(self, inside: ScopeSpec, element: Element, settings: AdHoc) -> None:
        super().__init__(inside, element, f"{element.id}{_CHOICE}")
        self.settings = settings

    def begin(self, workflow: Any, chosen: Node) -> None:
        """Begin what is chosen."""
        instance: Instance = workflow.top_workflow
        token = instance.new_token(self, workflow)
        token.mark(LIVE)
        scope, result = own_scope(token), variable_of(self.settings.output_element)
        if result is not None:
            scope.values[result] = None
        instance.set_out(instance.create_subprocess(token, self.element.id), [chosen])

    @override
    def inner_left(self, workflow: Any) -> None:
        """End with the last token; before that the sub-process is asked whether it is complete."""
        around = workflow.host.workflow
        if workflow.top_workflow.is_empty(workflow):
            workflow.top_workflow.close_scope(workflow)
        else:
            around.host.task_spec.inner_left(around)

    @override
    def bring(self, token: Token) -> None:
        """Nothing: the mappings are those of the sub-process."""

    @override
    def leave(self, token: Token) -> None:
        """Add the result to the others."""
        instance: Instance = token.workflow.top_workflow
        around, name = token.workflow, self.settings.output_collection
        if name is not None and self.settings.output_element is not None:
            result = evaluate(self.settings.output_element, token.scope, instance.context, self.element.id)
            others = around.scope.values.get(name)
            around.scope.values[name] = [*(others if isinstance(others, list) else ()), result]
            instance.note_variable(around.scope, name)
        around.records.add(token.records or ())
        instance.move_on(token, ())


class AdHocSubProcess(SubProcess):
    """An ad-hoc sub-process; its token lives until its completion condition holds, or somebody says that it is done.

    Without a condition one whose elements an expression names is over when all of them are (as in Camunda 8).
    """

    ends_when_empty = False

    def __init__(self, scope_spec: ScopeSpec, element: Element, name: str | None = None) -> None:
        super().__init__(scope_spec, element, name)
        self.settings = element.ad_hoc or _NOTHING_SAID
        self._choice: Choice | None = None

    def collect(self, inside: ScopeSpec) -> None:
        """Get ready to collect results, where that is asked for."""
        if self.settings.output_collection is not None:
            self._choice = Choice(inside, self.element, self.settings)

    @override
    def execute(self, token: Token) -> bool:
        instance: Instance = token.workflow.top_workflow
        self.make_scope(token)
        name = self.settings.output_collection
        if name is not None and name not in token.scope.values:
            token.scope.values[name] = []
        chosen = self._chosen_by_expression(instance, token)
        inside = instance.create_subprocess(token, self.element.id)
        token.mark(LIVE)
        if not inside.spec.begins:  # nothing can be chosen, so there is nothing to wait for
            instance.close_scope(inside)
            return False
        token.asks = (self.settings.completion_condition is None and self.settings.active_elements is None) or None
        instance.listen(inside)
        self._begin(instance, inside, chosen)
        return False

    @override
    def bring(self, token: Token) -> None:
        """Hand on what was collected, then what the mappings say; the body of a multi-instance keeps it to itself."""
        name = self.settings.output_collection
        is_body = token.wrapper is not None and isinstance(token.wrapper.task_spec, MultiInstanceActivity)
        if name is not None and not is_body and not token.brought:
            collected = named(token, name, token.scope.values.get(name))
            write(token.workflow.top_workflow, token.workflow.scope, collected, within=body_scopes(token))
        super().bring(token)

    @override
    def inner_left(self, workflow: Any) -> None:
        """Ask whether it is complete: each time that something inside is over."""
        instance: Instance = workflow.top_workflow
        host = workflow.host
        until = self.settings.completion_condition
        if until is not None and not host.closing:
            enough = condition(until, workflow.scope, instance.context, self.element.id)
            if enough and self.settings.cancel_remaining:
                instance.terminate_scope(workflow)
            host.closing = enough or None
            host.queued = None if enough else host.queued
        if host.queued and not workflow.is_busy():
            self._begin(instance, workflow, host.queued)
        elif instance.is_empty(workflow) and (host.closing or (until is None and not host.asks)):
            instance.close_scope(workflow)

    def may_conclude(self, workflow: Any) -> bool:
        """Tell whether somebody may say that it is done: no condition does, and nobody has said so yet."""
        return self.settings.completion_condition is None and not workflow.host.closing

    def conclude(self, workflow: Any) -> None:
        """End because somebody says that it is done; what still runs is called off, or waited for, as the diagram says.

        Raises:
            StateConflict: A condition ends it, or it is about to end.
        """
        instance: Instance = workflow.top_workflow
        if not self.may_conclude(workflow):
            raise StateConflict(
                f"Expected that somebody ends {self.element.id!r}, but its condition does, or it is about to end.",
                ad_hoc=self.element.id,
            )
        workflow.host.closing, workflow.host.queued = True, None
        if self.settings.cancel_remaining:
            instance.terminate_scope(workflow)
        if instance.is_empty(workflow):
            instance.close_scope(workflow)

    def choices(self, workflow: Any) -> list[Node]:
        """Return what may be begun now; nothing while one of a sequence runs, or when it only waits for the rest."""
        host: Token = workflow.host
        busy = self.settings.sequential and workflow.is_busy()
        return [] if busy or host.closing else list(workflow.spec.begins)

    def activate(self, workflow: Any, element_ids: Sequence[str]) -> None:
        """Begin what somebody has chosen.

        Raises:
            InvalidArgument: It is none of what may be chosen.
            StateConflict: Nothing may be begun now, or only one.
        """
        known = {spec.element.id for spec in workflow.spec.begins}
        if not element_ids or not known.issuperset(element_ids):
            raise InvalidArgument(
                f"Expected some of {', '.join(sorted(known))}, but got {', '.join(element_ids) or 'nothing'}.",
                ad_hoc=self.element.id,
            )
        if not self.choices(workflow) or (self.settings.sequential and len(element_ids) > 1):
            raise StateConflict(
                f"Expected that {self.element.id!r} may begin {', '.join(element_ids)}, but it does one after another, "
                "or is about to end.",
                ad_hoc=self.element.id,
            )
        self._begin(workflow.top_workflow, workflow, list(element_ids))

    def _begin(self, instance: Instance, workflow: Any, element_ids: list[str]) -> None:
        now = element_ids[:1] if self.settings.sequential else element_ids
        workflow.host.queued = element_ids[len(now) :] or None
        specs = {spec.element.id: spec for spec in workflow.spec.begins}
        if self._choice is None:
            instance.set_out(workflow, [specs[element_id] for element_id in now])
            return
        for element_id in now:
            self._choice.begin(workflow, specs[element_id])

    def _chosen_by_expression(self, instance: Instance, token: Token) -> list[str]:
        expression = self.settings.active_elements
        if expression is None:
            return []
        found = evaluate(expression, token.scope, instance.context, self.element.id)
        known = {spec.element.id for spec in instance.subprocess_specs[self.element.id].begins}
        if not isinstance(found, list) or not all(isinstance(one, str) and one in known for one in found):
            raise StepFailed(
                self.element.id,
                "ad_hoc_elements",
                f"Expected a list of some of {', '.join(sorted(known))} from {expression.text!r}, but got {found!r}.",
            )
        return found
