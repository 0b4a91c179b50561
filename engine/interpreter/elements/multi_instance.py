"""Multi-instance activities, which have one wrapper token and one body token for each item.

An instance's state is stored in named parts. The wrapper stores only a few counters (`many`), however many bodies there
are. Each parallel body has its own part, where its output stays until the activity ends. Finishing one body therefore
reads and writes only two small parts. The remaining items of a sequential activity are stored in chunks.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any, Final

from typing_extensions import override

from saanphaen.engine.bpmn.model import Element, ElementKind, Expression, MultiInstance, Process
from saanphaen.engine.bpmn.walks import walk_from
from saanphaen.engine.feel import compile_expression
from saanphaen.engine.feel.checked.faults import faults_in
from saanphaen.engine.interpreter.contract import ElementLeft, FailedValue, StepFailed
from saanphaen.engine.interpreter.elements.multi_instance_behavior import events_due, throw_behavior
from saanphaen.engine.interpreter.elements.node import RoutingNode
from saanphaen.engine.interpreter.elements.repeated_activity import RepeatedActivity
from saanphaen.engine.interpreter.expressions import (
    EXPRESSION_ERROR,
    compute,
    evaluate,
    evaluate_checked,
    evaluate_condition,
    evaluate_strictly,
    explain_null,
    names_in,
    refusal,
    whole_number,
)
from saanphaen.engine.interpreter.failed_values import at_target, below, distinct, failures_in, within
from saanphaen.engine.interpreter.instance import Instance
from saanphaen.engine.interpreter.mappings import result_at_path, write_variables
from saanphaen.engine.interpreter.spiffworkflow import DONE, ITEMS_PER_PART, READY, STARTED, Many, ScopeSpec, Token


class Counters(Mapping[str, Any]):
    """The read-only variables for bodies and the completion condition: counters and the outputs so far."""

    def __init__(self, wrapper: Token, spec: MultiInstanceActivity) -> None:
        self._wrapper = wrapper
        self._spec = spec

    @override
    def __getitem__(self, name: str) -> Any:
        progress = self._wrapper.many
        if progress is None:
            raise KeyError(name)
        if name == "numberOfInstances":
            return progress.total
        if name == "numberOfActiveInstances":
            return (progress.spawned if self._spec.sequential else progress.total) - progress.done
        if name == "numberOfCompletedInstances":
            return progress.done
        if name == "numberOfTerminatedInstances":
            return 0
        if name == self._spec.settings.output_collection:
            return self._spec.gather(self._wrapper)
        raise KeyError(name)

    @override
    def __contains__(self, name: object) -> bool:
        return name in _COUNTER_NAMES or (name is not None and name == self._spec.settings.output_collection)

    @override
    def __iter__(self) -> Iterator[str]:
        return iter(_COUNTER_NAMES)  # omits the outputs, because gathering them is expensive

    @override
    def __len__(self) -> int:
        return len(_COUNTER_NAMES)


_COUNTER_NAMES: Final = (
    "numberOfInstances",
    "numberOfActiveInstances",
    "numberOfCompletedInstances",
    "numberOfTerminatedInstances",
)


class MultiInstanceActivity(RepeatedActivity):
    """The wrapper of a multi-instance activity, which starts the bodies and collects their outputs."""

    collects = True

    def __init__(self, scope_spec: ScopeSpec, element: Element, inner: RoutingNode, settings: MultiInstance) -> None:
        super().__init__(scope_spec, element, inner)
        self.settings = settings
        self.sequential = settings.sequential
        self.keeps_finished = settings.output_element is not None or not settings.sequential
        self._local_output = output_variable_name(settings.output_element)

    # -- from arrival to the last body --------------------------------------------------------------------------------

    @override
    def enter(self, token: Token) -> None:
        """Evaluate the collection, and attach the boundary events to the wrapper."""
        self.announce(token)
        items, total = self._evaluate_collection(token)
        limit = token.workflow.top_workflow.context.max_items
        if total > limit:
            raise StepFailed(
                self.element.id, "item_limit", f"Expected at most {limit} items of a multi-instance, but got {total}."
            )
        if total == 0 and self._has_fixed_candidates():
            raise StepFailed(
                self.element.id, EXPRESSION_ERROR, "Expected somebody who may do the task, but the list is empty."
            )
        token.many = Many(total, items=items)
        token.scope = self.scope_of(token)
        self.listen(token)

    def _has_fixed_candidates(self) -> bool:
        """Return whether a user task takes its candidate groups from a collection that no variable can change."""
        task = self.element.user_task
        if task is None or self.settings.cardinality is not None or names_in(self.settings.input_collection):
            return False
        return self.settings.input_element in names_in(task.candidate_groups)

    @override
    def values_of(self, token: Token) -> Counters:
        return Counters(token, self)

    @override
    def spawn(self, token: Token, limit: int) -> None:
        """Start the next sequential body, or up to `limit` parallel bodies before any other work runs."""
        instance: Instance = token.workflow.top_workflow
        progress = token.many
        assert progress is not None
        target_count = progress.total if not self.sequential else min(progress.total, progress.done + 1)
        target_count = min(target_count, progress.spawned + limit)
        while progress.spawned < target_count:
            self._new_body(instance, token, progress)
        if progress.spawned < progress.total and not self.sequential:
            return  # the next transaction starts the remaining bodies first
        if progress.spawned == progress.total:
            self._drop_items(token, progress)
        instance.work.popleft()
        token.set_state(STARTED)
        if progress.total == 0:
            instance.complete(token)

    @override
    def body_done(self, body: Token) -> None:
        """Store a body's output, then continue, or end if it was the last or the condition is true."""
        instance: Instance = body.workflow.top_workflow
        wrapper = body.wrapper
        progress = None if wrapper is None else wrapper.many
        assert wrapper is not None
        assert progress is not None
        progress.done += 1
        if self.settings.output_element is not None:
            progress.outputs[body.index], failures = compute(
                self.settings.output_element, body.scope, instance.context, self.element.id
            )
            if failures and (name := self.settings.output_collection):
                self._note_failures(wrapper, name, below([None], failures))
        elif not self.sequential:
            progress.outputs[body.index] = None
        instance.note_changed((*_COUNTER_NAMES, self.settings.output_collection or ""))
        completion_condition = self.settings.completion_condition
        is_complete = completion_condition is not None and evaluate_condition(
            completion_condition, body.scope, instance.context, self.element.id
        )
        events = events_due(instance, wrapper, self.settings, body.scope)
        instance.emit(ElementLeft(self.element.id, body.id))
        instance.remove(body)
        for event in events:
            throw_behavior(instance, wrapper, event, {"loopCounter": body.index + 1, **wrapper.scope.values})
            if not wrapper.alive:
                return
        if is_complete or progress.done == progress.total:
            self.end_early(wrapper)
        elif self.sequential:
            wrapper.set_state(READY)
            instance.work.append(wrapper)

    @override
    def leave(self, token: Token) -> None:
        instance: Instance = token.workflow.top_workflow
        name = self.settings.output_collection
        if name is not None:
            outer = token.workflow.scope
            outputs = result_at_path(token, name, self.gather(token))
            failed = at_target(name, (token.failed or {}).get(name, ()), outer)
            write_variables(instance, outer, outputs, within=body_scopes(token), failed=failed)
        super().leave(token)

    def _note_failures(self, wrapper: Token, name: str, failures: list[FailedValue]) -> None:
        """Remember the errors in the items or in the outputs, under the name by which the bodies read them."""
        earlier = wrapper.failed or {}
        wrapper.failed = earlier | {name: distinct([*earlier.get(name, ()), *failures])}
        if wrapper.many is not None:
            wrapper.scope.failed = wrapper.failed

    def repeat_body(self, wrapper: Token, index: int) -> bool:
        """Start a further body for an item whose body has finished, and return whether that was possible.

        It is not if the diagram has used the finished body, in an output, a completion condition or an event.
        """
        settings = self.settings
        progress = wrapper.many
        if not self._takes_further_bodies or progress is None or progress.spawned < progress.total:
            return False
        items, total = self._evaluate_collection(wrapper)
        is_running = any(body.scope.values.get("loopCounter") == index + 1 for body in self.load_bodies(wrapper))
        if is_running or index >= total:
            return False
        values: dict[str, Any] = {"loopCounter": index + 1}
        if settings.input_element is not None and items is not None:
            values[settings.input_element] = items[index]
        progress.total += 1
        self.make_body(wrapper, values)
        return True

    def start_item(self, workflow: Any, item: object) -> bool:
        """Start a further body for an item of the collection as it is now, and return whether that was possible.

        An activity that has finished runs again for this item alone, if that repeats nothing else in its scope.
        """
        instance: Instance = workflow.top_workflow
        collection = self.settings.input_collection
        if collection is None or not self._takes_further_bodies:
            return False
        items = evaluate(collection, workflow.scope, instance.context, self.element.id)
        if not isinstance(items, list) or item not in items:
            return False
        wrapper = next((token for token in workflow.root_tokens() if token.task_spec is self), None)
        if wrapper is None:
            if self.settings.cardinality is not None or not self._is_branch_of_its_own(instance.model.process):
                return False
            wrapper = instance.new_token(self, workflow)
            self.enter(wrapper)
            wrapper.many = Many(0)
            wrapper.set_state(STARTED)
        return self.repeat_body(wrapper, items.index(item))

    @property
    def _takes_further_bodies(self) -> bool:
        """Whether the bodies run in parallel, and the diagram does not use a finished one."""
        settings = self.settings
        is_used = settings.output_element or settings.completion_condition or settings.complex_events
        return not (is_used or settings.none_event or settings.one_event or self.sequential)

    def _is_branch_of_its_own(self, process: Process) -> bool:
        """Return whether the activity always starts together with its scope, and only plain end events follow it."""

        def sources(element_id: str) -> list[str]:
            return [process.flows[flow].source for flow in process.elements[element_id].incoming]

        kinds_before = {process.elements[earlier].kind for earlier in walk_from(sources(self.element.id), sources)}
        following = (process.elements[process.flows[flow].target] for flow in self.element.outgoing)
        return kinds_before <= {ElementKind.START_EVENT, ElementKind.PARALLEL_GATEWAY} and all(
            element.kind is ElementKind.END_EVENT and not element.events for element in following
        )

    # -- bodies and their parts ---------------------------------------------------------------------------------------

    @override
    def load_bodies(self, wrapper: Token) -> list[Token]:
        """Return the running bodies in order, loading their state parts if necessary."""
        instance: Instance = wrapper.workflow.top_workflow
        progress = wrapper.many
        assert progress is not None
        if self.sequential or wrapper.state == DONE:
            return super().load_bodies(wrapper)
        # `kept` is the number of bodies that may have a stored part, and `instance.index` has the loaded tokens.
        without_output = [index for index in range(progress.kept) if index not in progress.outputs]
        missing = [index for index in without_output if self.part_of(wrapper, index) not in instance.index]
        instance.parts.fetch(self.part_of(wrapper, index) for index in missing)
        for index in missing:
            instance.load_body(wrapper, index)
        return sorted(super().load_bodies(wrapper), key=lambda body: body.index)

    def gather(self, wrapper: Token) -> list[Any]:
        """Return the outputs in the order of the items, with null for unfinished bodies."""
        instance: Instance = wrapper.workflow.top_workflow
        progress = wrapper.many
        assert progress is not None
        if self.settings.output_element is not None and len(progress.outputs) < progress.done:
            missing = [index for index in range(progress.kept) if index not in progress.outputs]
            missing = [index for index in missing if self.part_of(wrapper, index) not in instance.index]
            instance.parts.fetch(self.part_of(wrapper, index) for index in missing)
            for index in missing:
                instance.load_body(wrapper, index)
        return [progress.outputs.get(index) for index in range(progress.total)]

    @override
    def drop_parts(self, wrapper: Token) -> None:
        """Delete the state parts of a multi-instance activity that has ended."""
        parts = wrapper.workflow.top_workflow.parts
        progress = wrapper.many
        assert progress is not None
        for index in range(progress.kept):
            parts.remove(self.part_of(wrapper, index), stored=True)
        progress.kept = 0
        self._drop_items(wrapper, progress)

    def _drop_items(self, wrapper: Token, progress: Many) -> None:
        for chunk in range(progress.chunks):
            wrapper.workflow.top_workflow.parts.remove(f"{wrapper.id}.i{chunk}", stored=True)
        progress.chunks = 0

    def _new_body(self, instance: Instance, wrapper: Token, progress: Many) -> None:
        index = progress.spawned
        values: dict[str, Any] = {"loopCounter": index + 1}
        if self.settings.input_element is not None and self.settings.input_collection is not None:
            values[self.settings.input_element] = self._load_item(instance, wrapper, progress, index)
        if self._local_output is not None and self._local_output not in values:
            values[self._local_output] = None
        self.make_body(wrapper, values)

    def _load_item(self, instance: Instance, wrapper: Token, progress: Many, index: int) -> Any:
        if progress.items is not None:
            return progress.items[index]
        chunk, offset = divmod(index, ITEMS_PER_PART)
        return instance.parts.value(f"{wrapper.id}.i{chunk}")[offset]

    def _evaluate_collection(self, token: Token) -> tuple[list[Any] | None, int]:
        """Return the items and the number of instances.

        If there is also a cardinality, the collection is truncated or padded with null to that length.
        """
        context = token.workflow.top_workflow.context
        collection = self.settings.input_collection
        total = None
        if collection is None or self.settings.cardinality is not None:
            if self.settings.cardinality is not None:
                evaluate_strictly(self.settings.cardinality, token.scope, context, self.element.id)
            total = whole_number(self.settings.cardinality, token.scope, context, self.element.id)
            if total is None or total < 0:
                raise StepFailed(self.element.id, EXPRESSION_ERROR, f"Expected a number of instances, but got {total}.")
        if collection is None:
            return None, total or 0
        items = self._evaluate_items(token, collection)
        if not isinstance(items, list):
            kind = explain_null(collection, token.scope) if items is None else type(items).__name__
            raise StepFailed(
                self.element.id, EXPRESSION_ERROR, f"Expected a list of items from {collection.text!r}, but got {kind}."
            )
        if total is None:
            return items, len(items)
        if total > context.max_items:
            return None, total  # the caller rejects this as too many
        return [*items[:total], *[None] * (total - len(items))], total

    def _evaluate_items(self, token: Token, collection: Expression) -> Any:
        """Evaluate the collection. An error in a member of an item matters only if a body relies on that member."""
        context = token.workflow.top_workflow.context
        items, faults = evaluate_checked(collection, token.scope, context, self.element.id)
        if not faults:
            return items
        for path, fault in faults_in(items):
            if len(path) <= 1:
                raise refusal(collection, fault, token.scope, self.element.id)
        if self.settings.input_element is not None:
            self._note_failures(token, self.settings.input_element, within(None, failures_in(items, self.element.id)))
        return evaluate(collection, token.scope, context, self.element.id)


def output_variable_name(element: Expression | None) -> str | None:
    """Return the variable that an output element names, alone or as the start of a path.

    The variable is created in each body's scope, so that parallel bodies do not overwrite each other's value.
    """
    if element is None or not element.is_feel:
        return None
    compiled = compile_expression(element.text)
    # `like_functions` are variables that have the name of a built-in function, such as `count`.
    names = compiled.names | compiled.like_functions
    if len(names) != 1:
        return None
    (name,) = names
    steps = [step.strip() for step in element.text.split(".")]
    is_path = steps[0] == name and not any(character in step for step in steps for character in "()[]{}+-*/<>=,;\"'")
    return name if is_path else None


def body_scopes(token: Token) -> frozenset[str]:
    """Return the IDs of the bodies that enclose a token. A new output collection stays in its body."""
    body_ids = []
    host = token.workflow.host
    while host is not None:
        if host.wrapper is not None and isinstance(host.wrapper.task_spec, MultiInstanceActivity):
            body_ids.append(host.id)
        host = host.workflow.host
    return frozenset(body_ids)
