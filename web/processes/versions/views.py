"""The list of deployed processes, and the history page of one version.

The list shows the processes that are shipped with the application, grouped by feature area, and then those that the
office has added.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass
from typing import Final

from flask import render_template
from flask_babel import LazyString
from flask_babel import lazy_gettext as _l

from saanphaen.engine import InstanceState, ProcessDefinition
from saanphaen.web.core.composition import Reading, reading
from saanphaen.web.core.pagination import CursorPage, cursor_page, int_cursor
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.approvals import waiting_proposals
from saanphaen.web.core.permissions.route_guards import requires_admin_or_auditor
from saanphaen.web.core.text.translated_names import translated
from saanphaen.web.processes.blueprint import blueprint
from saanphaen.web.processes.versions.page import VersionRow, build_version_rows, show_history
from saanphaen.workflows.core.process_ids import PROCESSES_BY_AREA, SHIPPED, ProcessArea

CUSTOM_PROCESSES_PER_PAGE: Final = 50
_TITLES: Final[Mapping[ProcessArea, LazyString]] = {
    ProcessArea.STATUTORY_PLAN: _l("Statutory plan"),
    ProcessArea.PLAN: _l("Writing and registering plans"),
    ProcessArea.BUDGET: _l("Action plan and budget"),
    ProcessArea.MONITORING: _l("Monitoring"),
    ProcessArea.PARTICIPATION: _l("Participation"),
    ProcessArea.DATA: _l("Data"),
}
_OWN_TITLE: Final = _l("Your office's own processes")


@dataclass(frozen=True, slots=True)
class ProcessRow:
    """A process with the version in force, and the earlier versions on which cases are still under way."""

    newest: VersionRow
    earlier: Sequence[VersionRow]

    @property
    def open_instance_count(self) -> int:
        """The number of running or paused cases on all versions."""
        return sum(version.open_instance_count for version in (self.newest, *self.earlier))

    @property
    def stuck(self) -> int:
        """The number of cases with an incident on all versions."""
        return sum(version.stuck for version in (self.newest, *self.earlier))


@dataclass(frozen=True, slots=True)
class ProcessGroup:
    """The processes under one heading."""

    code: str
    title: LazyString
    lines: Sequence[ProcessRow]


@dataclass(frozen=True, slots=True)
class ProcessListPage:
    """One page of the list. Only the office's own processes continue on further pages."""

    groups: Sequence[ProcessGroup]
    running: int
    pagination: CursorPage


def read_overview(read: Reading, after: int | None) -> ProcessListPage:
    """Return the first page, or the office's own processes that follow the version `after`."""
    latest = read.deployments.find(latest_only=True, limit=len(SHIPPED) + CUSTOM_PROCESSES_PER_PAGE + 1, after=after)
    custom = [version for version in latest if version.key not in SHIPPED]
    custom, pagination = cursor_page("after", custom, CUSTOM_PROCESSES_PER_PAGE, lambda version: version.id)
    custom.sort(key=lambda version: translated(version.name) or version.key)
    counts = read.instances.count_by_version()
    rows = _process_rows(read, [*(_shipped(read, latest) if after is None else ()), *custom], counts)
    groups = [
        ProcessGroup(area, _TITLES[area], [rows[key] for key in keys if key in rows])
        for area, keys in PROCESSES_BY_AREA.items()
    ]
    groups.append(ProcessGroup("own", _OWN_TITLE, [rows[version.key] for version in custom]))
    running = sum(count.get(InstanceState.ACTIVE, 0) for count in counts.values())
    return ProcessListPage([group for group in groups if group.lines], running, pagination)


def _shipped(read: Reading, latest: Iterable[ProcessDefinition]) -> list[ProcessDefinition]:
    """Return the shipped processes in force, loading any that many custom processes pushed out of `latest`."""
    versions = {version.key: [version] for version in latest}
    return [
        version for key in SHIPPED for version in versions.get(key) or read.deployments.find(process_id=key, limit=1)
    ]


def _process_rows(
    read: Reading, newest: Sequence[ProcessDefinition], counts: Mapping[int, Mapping[str, int]]
) -> dict[str, ProcessRow]:
    in_use = {
        definition_id
        for definition_id, count in counts.items()
        if count.get(InstanceState.ACTIVE) or count.get(InstanceState.SUSPENDED)
    }
    earlier_ids = sorted(in_use - {version.id for version in newest}, reverse=True)
    earlier = build_version_rows(read, [read.deployments.get(definition_id) for definition_id in earlier_ids], counts)
    return {
        row.definition.key: ProcessRow(row, [old for old in earlier if old.definition.key == row.definition.key])
        for row in build_version_rows(read, newest, counts)
    }


@blueprint.get("/processes")
@requires_admin_or_auditor
@describe_route(_l("The deployed processes"), expect.ADMINS_AND_AUDITORS)
def index() -> str:
    """List the deployed processes by area."""
    after = int_cursor("after", strict=True)
    with reading() as read:
        overview = read_overview(read, after)
        return render_template("processes/index.html", overview=overview, waiting=len(waiting_proposals(read)))


@blueprint.get("/processes/<int:definition_id>/history")
@requires_admin_or_auditor
@describe_route(_l("History and files"), expect.RECORD_ADMINS_AND_AUDITORS)
def history(definition_id: int) -> str:
    """Show the cases and files of a version, and the other versions."""
    with reading() as read:
        return show_history(read, definition_id)
