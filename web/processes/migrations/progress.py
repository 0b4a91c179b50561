"""The page of a migration batch: its progress, the result for each plan, and undoing the batch.

A batch moves several running instances (plans or cases) from one process version to another in the background.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Final

from flask import abort, flash, redirect, render_template, url_for
from flask_babel import LazyString
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from werkzeug.wrappers import Response

from saanphaen.engine import (
    InstanceState,
    MigrationBatch,
    MigrationItem,
    MigrationState,
    NotAuthorized,
    NotFound,
    ObstacleCode,
    ProcessDefinition,
    StateConflict,
)
from saanphaen.web.core.composition import Reading, directory, reading, transact
from saanphaen.web.core.display.instance_labels import element_names
from saanphaen.web.core.inputs import Code, Parameter, Query
from saanphaen.web.core.pagination import CursorPage, cursor_page
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.route_guards import requires_role
from saanphaen.web.processes.blueprint import blueprint
from saanphaen.web.processes.migrations.forms import UndoAction
from saanphaen.web.processes.migrations.labels import describe_obstacle, describe_undo_refusal
from saanphaen.web.processes.text.instance_rows import InstanceRow, build_instance_rows
from saanphaen.workflows.organization.roles import ADMINISTRATOR

ITEMS_PER_PAGE: Final = 50
STATES: Final[dict[MigrationState, LazyString]] = {
    MigrationState.WAITING: _l("queued for migration"),
    MigrationState.MOVED: _l("migrated to the new version"),
    MigrationState.BACK: _l("reverted to the previous version"),
    MigrationState.STAYS: _l("stays as it was"),
}


@dataclass(frozen=True, slots=True)
class MovedPlan:
    """The result for one plan. `reasons` explain why it was not migrated, or cannot go back."""

    instance_row: InstanceRow
    state: MigrationState
    reasons: Sequence[str]
    can_preview: bool  # The plan was not migrated and still runs on the old version.
    can_undo: bool


@dataclass(frozen=True, slots=True)
class MovedPage:
    """Everything that the page shows."""

    batch: MigrationBatch
    source: ProcessDefinition
    target: ProcessDefinition
    asked_by: str
    counts: Mapping[MigrationState, int]
    plans: Sequence[MovedPlan]
    state: str  # The state by which the plans are filtered, or empty for all.
    pagination: CursorPage
    other_batches: Sequence[MigrationBatch]

    @property
    def total(self) -> int:
        """The number of plans in the batch."""
        return sum(self.counts.values())

    @property
    def processed_count(self) -> int:
        """The number of plans that have been processed."""
        return self.total - self.counts.get(MigrationState.WAITING, 0)

    @property
    def unchanged_count(self) -> int:
        """The number of plans that were left unchanged."""
        return self.counts.get(MigrationState.STAYS, 0)

    @property
    def can_undo(self) -> bool:
        """Whether the batch may have migrations to undo, on this page or on another."""
        final_count = sum(plan.state is MigrationState.MOVED and not plan.can_undo for plan in self.plans)
        return self.batch.undoes is None and self.counts.get(MigrationState.MOVED, 0) > final_count


class BatchQuery(Query):
    """The batch, and which of its plans are listed."""

    batch = Parameter(int)
    state = Code()
    after = Parameter(str)


@blueprint.get("/processes/<int:definition_id>/moved")
@requires_role(ADMINISTRATOR)
@describe_route(_l("Migration results"), expect.RECORD_ADMINS)
def moved(definition_id: int) -> str:
    """Show the results of the latest, or a chosen, migration batch from a version."""
    query = BatchQuery()
    state = query.state
    if state and state not in set(MigrationState):
        abort(404)
    with reading() as read:
        source = read.deployments.get(definition_id)
        batches = read.migration_batches.find(definition_id)
        batch = next((candidate for candidate in batches if query.batch in (None, candidate.id)), None)
        page = _build_page(read, source, batch, batches, state) if batch is not None else None
        return render_template("processes/moved.html", page=page, source=source, states=STATES, query=query)


@blueprint.post("/processes/<int:definition_id>/moved/back")
@requires_role(ADMINISTRATOR)
@describe_route(_l("Withdraw a bulk migration"), expect.RECORD_ADMINS)
def move_back(definition_id: int) -> Response:
    """Undo the migrations of a batch, except for plans that have advanced since."""
    batch = UndoAction().batch or 0
    with reading() as read:
        read.deployments.get(definition_id)  # An unknown version gives the same error as on other pages.
    try:
        transact(lambda uow: uow.migration_batches.undo(batch))
        flash(_("All cases that have not moved on since go back to the previous version."), "done")
    except (NotFound, StateConflict):
        # The category "due" displays the message as a warning.
        flash(_("There is nothing to undo. Nothing was changed."), "due")
    return redirect(url_for("processes.moved", definition_id=definition_id), code=303)


def _build_page(
    read: Reading, source: ProcessDefinition, batch: MigrationBatch, batches: Sequence[MigrationBatch], state: str
) -> MovedPage:
    batch_items = read.migration_batches.items(
        batch.id,
        state=MigrationState(state) if state else None,
        limit=ITEMS_PER_PAGE + 1,
        after=BatchQuery().after,
    )
    page_items, pagination = cursor_page("after", batch_items, ITEMS_PER_PAGE, lambda item: item.instance_id)
    target = read.deployments.get(batch.target)
    names = directory().names_of(read.session, [batch.asked_by])
    return MovedPage(
        batch=batch,
        source=source,
        target=target,
        asked_by=names.get(batch.asked_by, batch.asked_by),
        counts=read.migration_batches.count(batch.id),
        plans=_describe_plans(read, batch.id, page_items, source, target),
        state=state,
        pagination=pagination,
        other_batches=[other for other in batches if other.id != batch.id],
    )


def _describe_plans(
    read: Reading, batch_id: int, items: Sequence[MigrationItem], source: ProcessDefinition, target: ProcessDefinition
) -> list[MovedPlan]:
    old, new = (element_names(read.deployments.process(version.id)) for version in (source, target))
    rows = build_instance_rows(read, [read.instances.get(item.instance_id) for item in items])
    plans = []
    for row, item in zip(rows, items, strict=True):
        is_moved = item.state is MigrationState.MOVED
        refusal = read.migrations.why_not_undo(item.instance_id, batch_id=batch_id) if is_moved else None
        reasons = [describe_undo_refusal(refusal)] if refusal else _reasons_for_staying(item, old, new)
        plans.append(
            MovedPlan(
                row,
                item.state,
                list(dict.fromkeys(reasons)),
                can_preview=item.state is MigrationState.STAYS and _runs_on(row, source),
                can_undo=is_moved and refusal is None,
            )
        )
    return plans


def _runs_on(row: InstanceRow, version: ProcessDefinition) -> bool:
    is_under_way = row.instance.state in (InstanceState.ACTIVE, InstanceState.SUSPENDED)
    return is_under_way and row.instance.definition_id == version.id


def _reasons_for_staying(item: MigrationItem, old: Mapping[str, str], new: Mapping[str, str]) -> Iterator[str]:
    if item.state is MigrationState.STAYS and not item.obstacles:
        yield str(_("It has moved on or was migrated again since."))
    for obstacle in item.obstacles:
        if obstacle.code is ObstacleCode.CANNOT_TELL and NotAuthorized.code in obstacle.message:
            yield str(_("The requester no longer has permission to migrate cases."))
        else:
            yield describe_obstacle(obstacle, old, new)
