"""Event sub-processes, and the listeners that start them.

A scope is the process or a sub-process. A `workflow` holds a scope's tokens, and its `host` is the sub-process's own
token, or None for the process. A token's `task_spec` is the node at which it stands.
"""

from __future__ import annotations

from typing import Any

from typing_extensions import override

from saanphaen.engine.bpmn.model import Element, EventKind
from saanphaen.engine.interpreter.compensation import interrupt, is_reopened
from saanphaen.engine.interpreter.contract import CloseReason
from saanphaen.engine.interpreter.elements.listening import ListeningNode
from saanphaen.engine.interpreter.elements.sub_process import SubProcess
from saanphaen.engine.interpreter.instance import Instance
from saanphaen.engine.interpreter.spiffworkflow import ScopeSpec, Token


class EventSubProcess(SubProcess):
    """An event sub-process, which gets one token each time its start event fires."""

    handles_events = True
    triggers: tuple[Element, ...] = ()  # its start events, a compensation start event first

    def trigger_of(self, token: Token) -> Element:
        """Return the start event that started this token."""
        return next((start for start in self.triggers if start.id == token.started_by), self.triggers[0])

    def interrupts(self, token: Token) -> bool:
        """Return whether this token has replaced the other tokens of its scope."""
        start = self.trigger_of(token)
        return start.interrupting or start.event_kind is EventKind.COMPENSATE

    @override
    def execute(self, token: Token) -> bool:
        results = token.results
        token.results = None
        subprocess = self.open(token)
        trigger = self.trigger_of(token)
        start = next(spec for spec in subprocess.spec.starts if spec.element.id == trigger.id)
        # `begins` are the elements without an incoming flow, which start together with the start event.
        tokens = token.workflow.top_workflow.begin(subprocess, [start, *subprocess.spec.begins])
        tokens[0].results = results  # the start event writes them to variables
        return False


class ScopeListener(ListeningNode):
    """Waits in the enclosing scope, while that is open, for the start event of an event sub-process."""

    # A listener's token does not keep its scope open.
    beside_scope = True

    def __init__(self, scope_spec: ScopeSpec, start: Element, handler: EventSubProcess) -> None:
        super().__init__(scope_spec, start)
        self.handler = handler

    @override
    def arrive(self, token: Token) -> bool:
        return True

    @override
    def start(self, token: Token) -> None:
        self.open(token, token.scope, token.id)

    def begin_listening(self, workflow: Any) -> None:
        """Wait for the event in a scope that is open already."""
        token = workflow.top_workflow.new_token(self, workflow)
        self.open(token, token.scope, token.id)

    @override
    def happened(self, token: Token, cause: Token | None, results: dict[str, Any]) -> None:
        """Start the event sub-process. An interrupting one replaces all other tokens of the scope."""
        instance: Instance = token.workflow.top_workflow
        if not self.element.interrupting:
            self.keep_waiting(token, cause, token.id)
        elif cause is not None:
            instance.close_wait(cause, CloseReason.COMPLETED)
        self.catch(token.workflow, results)

    def catch(self, workflow: Any, results: dict[str, Any]) -> None:
        """Start the handler in a scope."""
        instance: Instance = workflow.top_workflow
        if self.element.interrupting:
            interrupt(workflow)
            if workflow.host is not None and not workflow.host.task_spec.ends_when_empty:
                workflow.host.closing = True  # nothing else may start in the ad-hoc sub-process
        token = instance.new_token(self.handler, workflow)
        token.results = results
        if len(self.handler.triggers) > 1:
            token.started_by = self.element.id
        instance.moving.append(token)


def is_interrupted(workflow: Any) -> bool:
    """Return whether an interrupting event sub-process is running, so that no other may start."""
    return any(
        isinstance(token.task_spec, EventSubProcess) and token.task_spec.interrupts(token)
        for token in workflow.root_tokens()
    )


def find_scope_listeners(workflow: Any, running: Token) -> list[ScopeListener]:
    """Return the listeners of a scope that may catch an event thrown from one of its tokens.

    An event sub-process does not catch its own events. None starts if only event sub-processes are left in the scope
    (BPMN 2.0.2, 13.5.4).
    """
    listeners: list[ScopeListener] = workflow.spec.handlers
    # A sub-process that was reopened for compensation has no listeners.
    if not listeners or is_reopened(workflow.host) or is_interrupted(workflow):
        return []
    if workflow.host is not None and workflow.host.task_spec.holds_choice:
        return []  # the listeners belong to the enclosing ad-hoc sub-process
    if running.task_spec.handles_events and workflow.top_workflow.only_handlers_left(workflow):
        return []
    return [listener for listener in listeners if listener.handler is not running.task_spec]
