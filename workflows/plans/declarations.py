"""The form of declaration for an area that has shipped processes."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from typing import TYPE_CHECKING, Any, TypeAlias

from workflows.core.ordering import Ordered
from workflows.organization.declarations import Area
from workflows.plans.consultation.parties import Parties
from workflows.plans.tracking.progress import WorkingDays
from workflows.processes.bindings.binding import Binding
from workflows.processes.contracts import Contract

if TYPE_CHECKING:
    from engine import EventListener, Inverse, TaskHandler

HandlerTable: TypeAlias = Mapping[str, "TaskHandler"]


@dataclass(frozen=True, kw_only=True)
class PlanningArea(Area):
    """An area that also contributes what its shipped processes need in order to run."""

    handlers: Callable[[HandlerTable, Parties], HandlerTable]
    """Takes the handlers of the lower areas by task type, and returns them with its own. It may wrap them."""
    inverses: Mapping[str, Inverse] = field(default_factory=dict)
    """The functions that undo its handlers, by task type."""
    planning_listeners: Callable[[WorkingDays], Iterable[Ordered[EventListener]]] = lambda _working_days: ()
    """The listeners without which its processes cannot run. Unlike `listeners`, `open_with` includes them."""
    bindings: Sequence[Ordered[Binding[Any]]] = ()
    contracts: Sequence[Ordered[Contract]] = ()
    """The contracts of its processes that have no binding."""
