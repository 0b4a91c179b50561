"""Defines what an application area (a feature package) declares if it ships BPMN processes.

A contract lists the rules that a process's diagram must follow. A binding adds the code that runs for its tasks.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from typing import TYPE_CHECKING, Any, TypeAlias

from saanphaen.engine import HandlerContext
from saanphaen.workflows.core.ordering import Ordered
from saanphaen.workflows.organization.declarations import AreaDeclarations
from saanphaen.workflows.plans.consultation.parties import Parties
from saanphaen.workflows.plans.tracking.progress import WorkingDays
from saanphaen.workflows.processes.bindings.binding import Binding
from saanphaen.workflows.processes.contracts import Contract

if TYPE_CHECKING:
    from saanphaen.engine import EventListener, Inverse, TaskHandler

HandlerTable: TypeAlias = Mapping[str, "TaskHandler"]


@dataclass(frozen=True, kw_only=True)
class PlanningArea(AreaDeclarations):
    """An area that also contributes what its shipped processes need in order to run."""

    handlers: Callable[[HandlerTable, Parties], HandlerTable]
    """Adds this area's handlers to those of the lower areas, by task type. It may wrap the lower areas' handlers."""
    inverses: Mapping[str, Inverse] = field(default_factory=dict)
    """The functions that undo the area's handlers, by task type."""
    planning_listeners: Callable[[WorkingDays], Iterable[Ordered[EventListener]]] = lambda _working_days: ()
    """The listeners without which the area's processes cannot run, as opposed to the optional `listeners`."""
    bindings: Sequence[Ordered[Binding[Any]]] = ()
    contracts: Sequence[Ordered[Contract]] = ()
    """The contracts of the area's processes that have no binding."""


HandlerResult = Mapping[str, object] | None


def only_reads(_context: HandlerContext) -> None:
    """Do nothing, because a handler that only reads leaves nothing to undo."""
