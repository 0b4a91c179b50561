"""Defines how an area declares what it contributes to the web application.

An area is a feature package, such as plans or budget. Areas are layered, and one may import only those below it.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Sequence
from dataclasses import dataclass
from typing import Any

from flask import Blueprint, Flask

from saanphaen.web.core.navigation import NavigationPage
from saanphaen.web.core.search.sources import SearchSource
from saanphaen.web.core.task_panels.registry import Panels
from saanphaen.web.core.withdrawals.kinds import Withdrawable
from saanphaen.workflows.core.hooks import Provider
from saanphaen.workflows.core.ordering import Ordered, in_order


@dataclass(frozen=True, slots=True, kw_only=True)
class WebArea:
    """The contributions of one area. A declaration imports only from its own area and from lower ones.

    Importing a declaration loads all pages of its area. Commands and the worker must start without the pages, so they
    have their own lists in `web.cli` and `web.cli.worker`.

    Attributes:
        blueprints: The pages.
        navigation: The pages that the navigation offers, each in its section.
        task_panels: Functions that add to the task page. The order decides between contributions that have the same
            order in `Panels.contribute`, and between those that have none.
        search: The kinds of record that the global search finds.
        withdrawable: The kinds of entry that can be taken back.
        provides: The functions behind the hooks of lower areas.
        set_up: Functions that add anything else, such as error handlers and template globals. They run after the
            blueprints of all areas are registered.
    """

    blueprints: Sequence[Blueprint] = ()
    navigation: Sequence[NavigationPage] = ()
    task_panels: Sequence[Ordered[Callable[[Panels], None]]] = ()
    search: Sequence[SearchSource[Any]] = ()
    withdrawable: Sequence[Withdrawable] = ()
    provides: Sequence[Provider[Any]] = ()
    set_up: Sequence[Callable[[Flask], None]] = ()


def declared_navigation_pages(areas: Iterable[WebArea]) -> list[NavigationPage]:
    """Return the navigation entries of these areas in their order."""
    return sorted((page for area in areas for page in area.navigation), key=lambda page: page.order)


def declared_task_panels(areas: Iterable[WebArea]) -> Sequence[Callable[[Panels], None]]:
    """Return the functions that add to the task page in their order."""
    return in_order(entry for area in areas for entry in area.task_panels)
