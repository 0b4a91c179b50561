"""Defines how an area (a feature package of `workflows`) declares what it adds to the application.

`workflows.install` reads the declarations. `Ordered` gives an entry its rank among those of all areas.

The lowest rank comes first, and the engine does not open if two entries of one kind have the same. A new handler's job
type must begin with `saanphaen.`, because offices may use any other name. After you change a handler's name or a
contract, run `make reference`.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Sequence
from dataclasses import dataclass
from typing import TYPE_CHECKING, Any

from saanphaen.workflows.core.hooks import Provider
from saanphaen.workflows.core.ordering import Ordered
from saanphaen.workflows.core.search.sources import IndexSource
from saanphaen.workflows.organization.approvals.commands import ChangeCommand, Command
from saanphaen.workflows.organization.authority import Authority

if TYPE_CHECKING:
    from saanphaen.engine import Duty, EventListener


@dataclass(frozen=True, kw_only=True)
class AreaDeclarations:
    """The contributions of one area.

    `listeners` and `scheduled_jobs` are functions, so that each engine gets its own objects.

    An area with shipped processes uses the subclass `workflows.plans.declarations.PlanningArea`.
    """

    commands: Sequence[type[Command | ChangeCommand[Any]]] = ()
    """Approval commands, including those that change the configuration or undo an import."""
    provides: Sequence[Provider[Any]] = ()
    """Implementations of the hooks that lower layers define."""
    listeners: Callable[[], Iterable[Ordered[EventListener]]] = tuple
    """Listeners of the engine's events. They run after all `PlanningArea.planning_listeners`."""
    scheduled_jobs: Callable[[Authority], Iterable[Ordered[Duty]]] = lambda _authority: ()
    """Jobs that the worker runs when they are due."""
    session_listeners: Sequence[Ordered[Callable[[], None]]] = ()
    """Functions that subscribe to the events of all database sessions. A second call must change nothing."""
    search_index: Sequence[IndexSource] = ()
    """The records that the search index holds."""
