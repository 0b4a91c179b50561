"""Tokens, flow nodes and scopes on SpiffWorkflow's classes: the only file of the engine that imports the library.

It is subclassed, never patched. It keeps the trees of tokens and specs; the scheduler moves the tokens, so none of the
library's hooks is called. A test names each private member used here and fails when an upgrade moves one.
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

from engine.bpmn.model import Element, Expression
from engine.interpreter.compensation_records import Records
from engine.interpreter.contract import Variables, WaitKind
from engine.interpreter.scopes import Scope

_ROOT_SPEC = "()"  # no XML id looks like this
_ROOT_TOKEN = "root"  # noqa: S105 - no password

ON_ITS_WAY = TaskState.FUTURE  # a flow was taken, its element does not know yet
AT_A_JOIN = TaskState.WAITING  # waits for tokens on other flows
DUE = TaskState.READY  # arrived, its work is next
LIVE = TaskState.STARTED  # waits for something from outside, or for what is inside it
DONE = TaskState.COMPLETED  # its work is over, it leaves next

ITEMS_IN_A_PART = 100  # of a multi-instance's collection, while bodies are still to come; stands in saved state


@dataclass(slots=True)
class Many:
    """How far an activity is that runs several times."""

    total: int
    spawned: int = 0
    done: int = 0
    chunks: int = 0  # parts in the store that hold items
    kept: int = 0  # bodies whose parts may stand in the store
    items: list[Any] | None = None  # all of them, in the step that read the collection
    outputs: dict[int, Any] = field(default_factory=dict)  # of bodies that this step has finished or loaded


class Token(Task):
    """One token: of the library's task only place, state and tree are used.

    Fields that most tokens never need stand on the class.
    """

    task_spec: Any
    workflow: Any
    id: str
    scope: Scope

    part: str = ""  # the state part that holds it
    flow: str | None = None  # the flow it came along; a join's label
    results: Variables | None = None  # what its work brought
    brought: bool = False  # and whether that has gone to its scopes
    wait: WaitKind | None = None  # what it waits for, while it does
    name: str | None = None  # of the signal it waits for; of the variable that will tell its message's key
    held: bool | None = None  # whether the condition it waits for held when it was last looked at
    started_by: str | None = None  # of an event sub-process with several start events: the one that fired
    closing: bool | None = None  # of an ad-hoc sub-process: it waits only for what still runs
    asks: bool | None = None  # of an ad-hoc sub-process: it goes on until somebody says that it is done
    queued: list[str] | None = None  # of an ad-hoc sub-process: elements that begin next, one after another
    taken_in: list[str] | None = None  # at a complex gateway: flows whose tokens it has taken in
    firing: int = 0  # how often its timer has fired
    cycle: Any = None  # the timer's repetition
    many: Many | None = None  # of a multi-instance: how far it is
    wrapper: Token | None = None  # of a body: its multi-instance
    index: int = 0  # of a body: its number
    entered: bool = False
    driver: str | None = None  # of a compensation handler: the token, by id, that goes on when it is over
    pending: list[Any] | None = None  # of such a driver: what is still to be undone
    records: list[Any] | None = None  # of what is inside and can be undone, until they go to the scope around
    has_place: bool | None = None  # one is kept for its record among those of what can be undone
    own_scope: bool = False
    alive: bool = True

    def __init__(self, workflow: Any, spec: Any, parent: Task | None, token_id: str, state: int = ON_ITS_WAY) -> None:
        super().__init__(workflow, spec, parent, state=state, id=token_id)
        self.scope = workflow.scope

    @property
    def wait_id(self) -> str:
        """The name of the present wait; each firing of a repeated timer has its own."""
        return f"{self.id}:{self.firing}" if self.firing else self.id

    def mark(self, state: int) -> None:
        """Set the state directly: the library would build a log record."""
        self._state = state


def order_of(token_id: str) -> tuple[int, ...]:
    """Sort key of ids: by age, whatever was loaded when."""
    return tuple(int(number) for number in token_id[1:].split("."))


@dataclass(frozen=True, slots=True, eq=False)
class Flow:
    """A sequence flow, joined to its target's spec; without an id it is the jump from a link to its other half."""

    id: str
    target: FlowNode
    condition: Expression | None
    is_default: bool


class RootSpec(TaskSpec):
    """The root of a scope's tokens; it never moves."""

    def __init__(self, scope_spec: ScopeSpec) -> None:
        super().__init__(scope_spec, _ROOT_SPEC)


class FlowNode(TaskSpec):
    """A flow node as a place in the diagram; what it does with a token stands in `elements`."""

    joins = False
    ends_when_empty = True  # of a sub-process: it is over when no token is left inside
    beside_scope = False  # a listener of the scope itself: a scope in which nothing else is left is over
    handles_events = False  # an event sub-process: when no other token is left, its scope only waits for it
    holds_choice = False  # what follows from one choice in an ad-hoc sub-process stands inside it

    def __init__(self, scope_spec: ScopeSpec, element: Element, name: str | None = None) -> None:
        super().__init__(scope_spec, name or element.id, description=str(element.kind))
        self.place = len(scope_spec.task_specs)  # in the diagram's order
        self.host: FlowNode | None = None  # of a boundary event
        self.door: FlowNode | None = None  # where tokens wait until there are enough for it to begin
        self.scope_spec = scope_spec
        self.element = element
        self.flows: tuple[Flow, ...] = ()
        self.incoming: tuple[str, ...] = element.incoming
        self.boundary: tuple[FlowNode, ...] = ()
        self.undone_by: FlowNode | None = None  # the activity that undoes this one
        self.opens_again = False  # a sub-process in which a handler of its own undoes it
        self.undoable = False  # whether it is recorded when it is completed
        self.cancelled_by: FlowNode | None = None  # of a transaction: where it is left when it is cancelled
        self.inner: FlowNode | None = None  # of a multi-instance: the activity that each body runs
        self.linked_from: list[FlowNode] = []  # throws that lead to this link

    def listen(self, token: Token) -> None:
        """Open what stands beside the element."""
        for boundary in self.boundary:
            boundary.listen(token)


class ScopeSpec(BpmnProcessSpec):
    """A process or sub-process, over when only listeners are left: without the library's Start, End and EndJoin."""

    def __init__(self, scope_id: str) -> None:
        WorkflowSpec.__init__(self, name=scope_id)
        self.data_objects: dict[str, Any] = {}
        self.start = RootSpec(self)
        self.end = None
        self.starts: list[FlowNode] = []  # where tokens begin when nobody says where
        self.begins: list[FlowNode] = []  # elements without incoming flow: they begin with the scope, however it starts
        self.compensation: FlowNode | None = None  # undoes the whole sub-process
        self.handlers: list[FlowNode] = []  # its event sub-processes, in the diagram's order
        self.sources: dict[str, FlowNode] = {}  # of flows by id

    def _add_notify(self, task_spec: TaskSpec) -> None:
        WorkflowSpec._add_notify(self, task_spec)  # noqa: SLF001 - past BpmnProcessSpec, which looks for its own starts

    def nodes(self) -> Iterator[FlowNode]:
        """All flow nodes."""
        return (spec for spec in self.task_specs.values() if isinstance(spec, FlowNode))


class ScopeTokens:
    """What both kinds of workflow share: a root, its tokens in order, lines at joins."""

    spec: Any
    tasks: dict[str, Token]
    task_tree: Any
    scope: Scope
    part: str
    joining: dict[Any, dict[str | None, list[Token]]]
    host: Token | None
    records: Records  # of what is completed here and can be undone
    top_workflow: Any

    def plant(self, scope: Scope, part: str, host: Token | None) -> None:
        """Make the root of the tokens."""
        self.scope = scope
        self.part = part
        self.host = host
        self.joining = {}
        self.records = Records(self.top_workflow.parts, "" if host is None else host.id)
        self.task_tree = Token(self, self.spec.start, None, _ROOT_TOKEN, LIVE)

    def root_tokens(self) -> list[Token]:
        """Return the tokens of this scope, without what is inside or beside them."""
        found: list[Token] = self.task_tree.children
        return found

    def is_busy(self) -> bool:
        """Tell whether anything runs here but event sub-processes, which stand beside the scope's own flow."""
        return not all(one.task_spec.beside_scope or one.task_spec.handles_events for one in self.root_tokens())


class InstanceTree(ScopeTokens, BpmnWorkflow):
    """The tokens of a process, and its open sub-processes by the ids of their hosts."""

    subprocesses: dict[str, ScopeWorkflow]

    def __init__(self, root: ScopeSpec, scopes: Mapping[str, ScopeSpec]) -> None:
        # The first token is left to us. No script is run, but without a script engine the library would make its own.
        super().__init__(root, scopes, script_engine=root, deserializing=True)

    def create_subprocess(self, token: Token, spec_name: str) -> ScopeWorkflow:
        """Open the inside of a sub-process."""
        inside = self.subprocesses[token.id] = ScopeWorkflow(self.subprocess_specs[spec_name], token, self)
        return inside

    def remove(self, token: Token) -> None:
        """Take a token out, with the listeners beside it."""
        token.workflow._remove_task(token.id)  # noqa: SLF001 - the library's own way to drop a branch

    def forget(self, token: Token) -> None:
        """Note that a token is removed."""
        raise NotImplementedError

    def _task_removed_notify(self, task: Token) -> None:
        self.forget(task)


class ScopeWorkflow(ScopeTokens, BpmnSubWorkflow):
    """The inside of a sub-process."""

    def __init__(self, spec: ScopeSpec, host: Token, top: InstanceTree) -> None:
        super().__init__(spec, host.id, top, deserializing=True)
        self.plant(host.scope, host.part, host)
        self.data = host.scope.values

    def _calculate_depth(self) -> int:
        return 0  # nobody asks; the library would walk over all hosts

    def _task_removed_notify(self, task: Token) -> None:
        self.top_workflow.forget(task)


def quiet() -> None:
    """Keep the library from building log records that nobody reads: a quarter of its time."""
    logging.getLogger("spiff").setLevel(logging.WARNING)
    for name in ("spiff.task", "spiff.workflow"):
        logging.getLogger(name).setLevel(logging.WARNING)
