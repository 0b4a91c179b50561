"""Tokens, flow nodes and scopes based on SpiffWorkflow, which no other engine module imports.

In the library's terms, a task is a token, a task spec is a node of the diagram, and a workflow holds the tokens of one
scope (the process or a sub-process). An instance's state is stored in named parts.

The library is subclassed and never patched. It maintains the trees of tokens and specs, but the scheduler moves the
tokens, so none of the library's hooks is called. A test lists each private member used here, and fails if an upgrade
moves one.

This avoids several habits of the library. It would create predicted tasks, add Start and End nodes to every process,
continue a task that an event has removed, start all children of a completed task, and build a log record for each
change of state.
"""

from __future__ import annotations

import logging
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field
from typing import Any

from SpiffWorkflow.bpmn.specs.bpmn_process_spec import BpmnProcessSpec
from SpiffWorkflow.bpmn.util.subworkflow import BpmnSubWorkflow
from SpiffWorkflow.bpmn.workflow import BpmnWorkflow
from SpiffWorkflow.specs.base import TaskSpec
from SpiffWorkflow.specs.WorkflowSpec import WorkflowSpec
from SpiffWorkflow.task import Task
from SpiffWorkflow.util.task import TaskState

from saanphaen.engine.bpmn.model import Element, Expression
from saanphaen.engine.interpreter.compensation_records import Records
from saanphaen.engine.interpreter.contract import FailedVariables, Variables, WaitKind
from saanphaen.engine.interpreter.scopes import Scope

_ROOT_SPEC = "()"  # no XML id looks like this
_ROOT_TOKEN = "root"  # noqa: S105 - not a password

IN_TRANSIT = TaskState.FUTURE  # has taken a flow, but has not yet arrived at the element
AT_A_JOIN = TaskState.WAITING  # waits for tokens on other flows
READY = TaskState.READY  # has arrived, and the element is ready to execute
STARTED = TaskState.STARTED  # waits for an external event or for nested tokens
DONE = TaskState.COMPLETED  # has finished its work and is about to leave

ITEMS_PER_PART = 100  # chunk size of a stored multi-instance collection; saved state depends on it


@dataclass(slots=True)
class Many:
    """The progress of a loop or multi-instance activity, whose repetitions are called bodies."""

    total: int
    spawned: int = 0
    done: int = 0
    chunks: int = 0  # the number of stored parts that hold items
    kept: int = 0  # the number of bodies that may have a stored part
    items: list[Any] | None = None  # set only in the step that evaluated the collection
    outputs: dict[int, Any] = field(default_factory=dict)  # of bodies that this step has finished or loaded


class Token(Task):
    """A BPMN token. It uses only the spec, state and tree of SpiffWorkflow's `Task`.

    Fields that most tokens never need have class-level defaults.
    """

    task_spec: Any
    workflow: Any
    id: str
    scope: Scope

    part: str = ""  # the state part that stores the token
    flow: str | None = None  # the incoming flow, which selects the queue at a join
    results: Variables | None = None  # the variables that the element's work produced
    failed: FailedVariables | None = None  # the results, or a wrapper's items and outputs, that an error produced
    brought: bool = False  # whether the results have been written to their scopes
    wait: WaitKind | None = None  # the kind of the open wait
    name: str | None = None  # the awaited signal, or the variable that will hold the awaited message's key
    held: bool | None = None  # the value of the awaited condition at the last check
    started_by: str | None = None  # event sub-process with several start events: the one that fired
    closing: bool | None = None  # ad-hoc sub-process: only waits for its running activities
    asks: bool | None = None  # ad-hoc sub-process: stays open until a user ends it
    queued: list[str] | None = None  # sequential ad-hoc sub-process: the elements to start next
    taken_in: list[str] | None = None  # complex gateway: the flows whose tokens were consumed
    firing: int = 0  # how often the wait was reopened, for example by a repeating timer
    cycle: Any = None  # the timer's repetition
    many: Many | None = None  # wrapper of a repeated activity: its progress
    wrapper: Token | None = None  # body (one repetition): the token of the whole activity
    index: int = 0  # body: its position, from 0
    # whether entering the element has been recorded
    entered: bool = False
    driver: str | None = None  # compensation handler: the ID of the token to resume afterwards
    pending: list[Any] | None = None  # compensation driver: the records still to be undone
    records: list[Any] | None = None  # nested compensation records, until they move to the enclosing scope
    has_place: bool | None = None  # whether the compensation records have a placeholder for this token
    # whether `scope` holds the element's own variables
    own_scope: bool = False
    alive: bool = True

    def __init__(self, workflow: Any, spec: Any, parent: Task | None, token_id: str, state: int = IN_TRANSIT) -> None:
        super().__init__(workflow, spec, parent, state=state, id=token_id)
        self.scope = workflow.scope

    @property
    def wait_id(self) -> str:
        """The ID of the current wait. Each firing of a repeating timer has its own."""
        return f"{self.id}:{self.firing}" if self.firing else self.id

    def set_state(self, state: int) -> None:
        """Set the state directly, because the library's setter would build a log record."""
        self._state = state


def token_sort_key(token_id: str) -> tuple[int, ...]:
    """Return a key that sorts token IDs by age, regardless of the order in which they were loaded."""
    return tuple(int(number) for number in token_id[1:].split("."))


@dataclass(frozen=True, slots=True, eq=False)
class Flow:
    """A sequence flow with its target node. An empty ID marks the jump between two link events."""

    id: str
    target: FlowNode
    condition: Expression | None
    is_default: bool


class RootSpec(TaskSpec):
    """The root of a scope's tokens; it never moves."""

    def __init__(self, scope_spec: ScopeSpec) -> None:
        super().__init__(scope_spec, _ROOT_SPEC)


class FlowNode(TaskSpec):
    """A flow node and its connections in the diagram. The subclasses in `elements` add the behaviour."""

    joins = False
    ends_when_empty = True  # whether a sub-process ends when no token is left in it
    beside_scope = False  # true for the listener of an event sub-process, which does not keep its scope open
    handles_events = False  # true for an event sub-process, for which an otherwise empty scope waits
    holds_choice = False  # true for the node that encloses one choice in an ad-hoc sub-process

    def __init__(self, scope_spec: ScopeSpec, element: Element, name: str | None = None) -> None:
        super().__init__(scope_spec, name or element.id, description=str(element.kind))
        self.place = len(scope_spec.task_specs)  # the position in the diagram's order
        self.host: FlowNode | None = None  # the activity that a boundary event is attached to
        # The join at which tokens wait until `startQuantity` is reached.
        self.start_quantity_join: FlowNode | None = None
        self.scope_spec = scope_spec
        self.element = element
        self.flows: tuple[Flow, ...] = ()
        self.incoming: tuple[str, ...] = element.incoming
        self.boundary: tuple[FlowNode, ...] = ()
        self.undone_by: FlowNode | None = None  # the compensation handler
        self.opens_again = False  # whether a sub-process is reopened to run its own compensation handler
        self.undoable = False  # whether completion is recorded for compensation
        self.cancelled_by: FlowNode | None = None  # the cancel boundary event of a transaction
        self.inner: FlowNode | None = None  # the node that each body of a repeated activity runs
        self.linked_from: list[FlowNode] = []  # the link throw events that lead here

    def listen(self, token: Token) -> None:
        """Start the element's boundary events listening."""
        for boundary in self.boundary:
            boundary.listen(token)


class ScopeSpec(BpmnProcessSpec):
    """The spec of a process or sub-process, which ends when only listeners are left.

    It omits the library's Start, End and EndJoin specs.
    """

    def __init__(self, scope_id: str) -> None:
        WorkflowSpec.__init__(self, name=scope_id)
        self.data_objects: dict[str, Any] = {}
        self.start = RootSpec(self)
        self.end = None
        self.starts: list[FlowNode] = []  # the default start events
        self.begins: list[FlowNode] = []  # elements without an incoming flow, which always start with the scope
        self.compensation: FlowNode | None = None  # the event sub-process that compensates this scope
        self.handlers: list[FlowNode] = []  # the listeners of event sub-processes, in the diagram's order
        self.sources: dict[str, FlowNode] = {}  # the source node of each flow, by flow ID

    def _add_notify(self, task_spec: TaskSpec) -> None:
        WorkflowSpec._add_notify(self, task_spec)  # noqa: SLF001 - bypasses BpmnProcessSpec's search for starts

    def nodes(self) -> Iterator[FlowNode]:
        """Return all flow nodes of the scope."""
        return (spec for spec in self.task_specs.values() if isinstance(spec, FlowNode))


class ScopeTokens:
    """The token tree and join queues of a process or sub-process.

    `host` is the sub-process's own token in the enclosing scope, or None for the process.
    """

    spec: Any
    tasks: dict[str, Token]
    task_tree: Any
    scope: Scope
    part: str
    joining: dict[Any, dict[str | None, list[Token]]]
    host: Token | None
    records: Records  # completed activities that can be compensated
    top_workflow: Any

    def plant(self, scope: Scope, part: str, host: Token | None) -> None:
        """Initialise the scope and create the root of its token tree."""
        self.scope = scope
        self.part = part
        self.host = host
        self.joining = {}
        self.records = Records(self.top_workflow.parts, "" if host is None else host.id)
        self.task_tree = Token(self, self.spec.start, None, _ROOT_TOKEN, STARTED)

    def root_tokens(self) -> list[Token]:
        """Return the top-level tokens of this scope, without their listeners and nested tokens."""
        tokens: list[Token] = self.task_tree.children
        return tokens

    def is_busy(self) -> bool:
        """Return whether the scope has tokens other than event sub-processes and their listeners."""
        return not all(token.task_spec.beside_scope or token.task_spec.handles_events for token in self.root_tokens())


class InstanceTree(ScopeTokens, BpmnWorkflow):
    """The tokens of a process, and its open sub-processes by the ids of their hosts."""

    subprocesses: dict[str, ScopeWorkflow]

    def __init__(self, root: ScopeSpec, scopes: Mapping[str, ScopeSpec]) -> None:
        # `deserializing` stops the library from creating a first token. No script is run, but the library would create
        # a script engine if it were given none.
        super().__init__(root, scopes, script_engine=root, deserializing=True)

    def create_subprocess(self, token: Token, spec_name: str) -> ScopeWorkflow:
        """Create the workflow that holds the tokens of a sub-process."""
        subprocess = self.subprocesses[token.id] = ScopeWorkflow(self.subprocess_specs[spec_name], token, self)
        return subprocess

    def remove(self, token: Token) -> None:
        """Remove a token and the listeners attached to it."""
        token.workflow._remove_task(token.id)  # noqa: SLF001 - the library's own way to drop a branch

    def forget(self, token: Token) -> None:
        """Update the instance after a token has been removed."""
        raise NotImplementedError

    def _task_removed_notify(self, task: Token) -> None:
        self.forget(task)


class ScopeWorkflow(ScopeTokens, BpmnSubWorkflow):
    """The tokens inside a running sub-process."""

    def __init__(self, spec: ScopeSpec, host: Token, top: InstanceTree) -> None:
        super().__init__(spec, host.id, top, deserializing=True)
        self.plant(host.scope, host.part, host)
        self.data = host.scope.values

    def _calculate_depth(self) -> int:
        return 0  # the depth is unused, and the library would visit every host to calculate it

    def _task_removed_notify(self, task: Token) -> None:
        self.top_workflow.forget(task)


def silence_library_logs() -> None:
    """Stop the library from building unused log records, which take a quarter of its time."""
    logging.getLogger("spiff").setLevel(logging.WARNING)
    for name in ("spiff.task", "spiff.workflow"):
        logging.getLogger(name).setLevel(logging.WARNING)
