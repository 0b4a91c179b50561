"""Reads the process and the filters from the URL, and builds links that keep them."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from functools import cached_property
from typing import Final
from urllib.parse import urlencode

from flask import abort, current_app
from flask_babel import gettext as _

from saanphaen.engine import ProcessDefinition
from saanphaen.web.core.composition import Reading, present_user
from saanphaen.web.core.http.url_cache import cached_url_for
from saanphaen.web.core.inputs import Code, Parameter, Query
from saanphaen.web.core.pagination import int_cursor
from saanphaen.web.core.permissions.route_guards import may_open
from saanphaen.web.core.permissions.visibility import user_visibility
from saanphaen.web.core.text.areas import area_name, region_name
from saanphaen.web.core.text.translated_names import translated
from saanphaen.workflows.core.names.name_order import name_order
from saanphaen.workflows.core.places.geography import clusters
from saanphaen.workflows.deadlines.analytics import Selection, filter_choices, visible_processes
from saanphaen.workflows.deadlines.impact.diagrams import definitions

_FILTERS: Final = ("version", "cycle", "region", "unit")


class AnalyticsQuery(Query):
    """The process and the filters of an analytics page."""

    process = Code()
    previous = Parameter(str)
    cycle = Code()
    region = Code()
    unit = Code()


@dataclass(frozen=True, slots=True)
class FilterField:
    """One filter, with the label of each value."""

    name: str
    label: str
    value: str
    options: Mapping[str, str]


@dataclass(frozen=True)
class Filters:
    """The selected history, the version whose diagram shows it, and the names of the processes on offer."""

    selection: Selection
    definition: ProcessDefinition
    processes: Mapping[str, str]

    @cached_property
    def active(self) -> dict[str, str]:
        """The filters that have a value."""
        return {name: str(value) for name in _FILTERS if (value := getattr(self.selection, name))}

    def url(self, page: str = "index", **changes: str | int | None) -> str:
        """Return the URL of an analytics page with these filters. None removes a parameter."""
        query = {"process": self.selection.process_id, **self.active, **changes}
        return f"{cached_url_for(f'analytics.{page}')}?{urlencode({k: v for k, v in query.items() if v is not None})}"


def read_filters(read: Reading) -> Filters:
    """Read the request. A process or version that the user cannot choose gives 404."""
    visibility = user_visibility()
    query = AnalyticsQuery()
    home_process = "cluster-plan" if visibility.home in clusters() else "provincial-plan"
    latest = {definition.key: definition for definition in definitions(read)}
    default = home_process if home_process in latest else next(iter(latest), None) or abort(404)
    offered = {
        key: latest[key] for key in dict.fromkeys((default, *visible_processes(read, visibility))) if key in latest
    }
    process = query.process or default
    if process not in offered:
        if not process.isprintable() or not may_open(current_app, "processes.index", present_user()):
            abort(404)
        offered[process] = read.deployments.latest(process)
    # The form names its previous process, whose version numbers mean nothing in another one.
    version = int_cursor("version") if query.previous in {None, process} else None
    definition = offered[process]
    if version is not None:
        definition = next(
            (candidate for candidate in _versions(read, process) if candidate.version == version), None
        ) or abort(404)
    selection = Selection(
        process,
        visibility,
        version,
        cycle=query.cycle,
        region=query.region,
        unit=query.unit,
    )
    return Filters(
        selection, definition, {key: translated(candidate.name) or key for key, candidate in offered.items()}
    )


def filter_fields(read: Reading, filters: Filters) -> list[FilterField]:
    """Return the filters that are set or that offer a choice."""
    choices = filter_choices(read, filters.selection)
    active = filters.active
    units = sorted(((code, area_name(code)) for code in choices.units), key=lambda unit: name_order(unit[1]))
    fields = []
    for name, label, options in (
        ("version", _("Version"), {str(number): str(number) for number in choices.versions}),
        ("cycle", _("Cycle"), {code: translated(title) for code, title in choices.cycles}),
        ("region", _("Region"), {code: region_name(code) for code in choices.regions}),
        ("unit", _("Unit"), dict(units)),
    ):
        if value := active.get(name, ""):
            options.setdefault(value, area_name(value))
        if value or len(options) > 1:
            fields.append(FilterField(name, label, value, options))
    return fields


def _versions(read: Reading, process: str) -> Iterator[ProcessDefinition]:
    after = None
    while page := read.deployments.find(process_id=process, after=after):
        yield from page
        after = page[-1].id
