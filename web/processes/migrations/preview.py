"""Previews the migration of each running plan to a draft, one batch of plans per request."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from typing import Any, Final

from flask import render_template, url_for
from flask_babel import lazy_gettext as _l

from saanphaen.engine import Draft, Instance, InstanceState, MigrationVerdict
from saanphaen.web.core.composition import Reading, reading
from saanphaen.web.core.display.instance_labels import element_names
from saanphaen.web.core.inputs import Parameter, Query
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.route_guards import requires_role
from saanphaen.web.processes.blueprint import blueprint
from saanphaen.web.processes.drafts.impact import count_running_instances
from saanphaen.web.processes.migrations.labels import StepOutlookGroup, describe_obstacle, group_steps_by_outlook
from saanphaen.web.processes.text.instance_rows import InstanceRow, build_instance_rows
from saanphaen.workflows.organization.roles import ADMINISTRATOR

PLANS_PER_REQUEST: Final = 25
"""The number of plans that one request checks. The page requests more until all are checked."""
_RUNNING_STATES: Final = (InstanceState.ACTIVE, InstanceState.SUSPENDED)


@dataclass(frozen=True, slots=True)
class AffectedPlan:
    """A plan that could not be migrated, or whose steps a migration would change."""

    instance_row: InstanceRow
    reasons: Sequence[str]
    steps: Sequence[StepOutlookGroup]


@dataclass(frozen=True, slots=True)
class PreviewBatch:
    """The totals of the preview so far, and the affected plans of the latest batch."""

    total: int
    checked_count: int
    count: int  # The number of plans that could not be migrated, in all batches so far.
    plans: Sequence[AffectedPlan]
    next_url: str  # The URL of the next batch, or empty when all plans are checked.


def _count(text: str) -> int:
    return max(0, int(text))


class PreviewQuery(Query):
    """The position and totals of the previous batch."""

    query_index = Parameter(_count, default=0, name="list")
    after = Parameter(str)
    tried = Parameter(_count, default=0)
    found = Parameter(_count, default=0)


@blueprint.get("/processes/drafts/<int:draft_id>/held-back")
@requires_role(ADMINISTRATOR)
@describe_route(_l("Running cases that could not be migrated to a draft"), expect.RECORD_ADMINS)
def held_back(draft_id: int) -> str:
    """Show which running plans could not be migrated to a draft, without changing them."""
    with reading() as read:
        draft = read.drafts.get(draft_id)
        return render_template("processes/held_back.html", draft=draft, batch=_check_next_batch(read, draft))


def _check_next_batch(read: Reading, draft: Draft) -> PreviewBatch:
    """Check the next plans. The URL holds the position and totals of the previous batch."""
    migrations = read.drafts.migrations(draft.id)
    queries = [(migration, state) for migration in migrations for state in _RUNNING_STATES]
    previous = PreviewQuery()
    query_index = previous.query_index
    last_id = previous.after
    checked_count = previous.tried
    blocked_count = previous.found
    affected_plans: list[AffectedPlan] = []
    remaining = PLANS_PER_REQUEST
    while query_index < len(queries) and remaining:
        migration, state = queries[query_index]
        instances = read.instances.find(process_id=migration.process.id, state=state, limit=remaining, after=last_id)
        verdicts = [(instance, migration.try_out(instance)) for instance in instances]
        names = element_names(migration.process)
        affected_plans += _describe_affected_plans(
            read,
            [
                (instance, verdict)
                for instance, verdict in verdicts
                if verdict.obstacles or verdict.changes or verdict.resumes_at or verdict.redirected
            ],
            names,
        )
        checked_count += len(instances)
        is_full = len(instances) == remaining
        if is_full:
            last_id = instances[-1].id
        else:
            query_index += 1
            last_id = None
        remaining -= len(instances)
    blocked_count += sum(bool(plan.reasons) for plan in affected_plans)
    next_arguments: dict[str, Any] = {
        "list": query_index,
        "after": last_id,
        "tried": checked_count,
        "found": blocked_count,
    }
    return PreviewBatch(
        total=max(
            checked_count,
            sum(sum(count_running_instances(read, migration.process.id).values()) for migration in migrations),
        ),
        checked_count=checked_count,
        count=blocked_count,
        plans=affected_plans,
        next_url=url_for("processes.held_back", draft_id=draft.id, **next_arguments)
        if query_index < len(queries)
        else "",
    )


def _describe_affected_plans(
    read: Reading, verdicts: Sequence[tuple[Instance, MigrationVerdict]], new_names: dict[str, str]
) -> list[AffectedPlan]:
    rows = build_instance_rows(read, [instance for instance, _verdict in verdicts])
    plans = []
    for row, (instance, verdict) in zip(rows, verdicts, strict=True):
        old_names = element_names(read.deployments.process(instance.definition_id))
        reasons = list(
            dict.fromkeys(describe_obstacle(obstacle, old_names, new_names) for obstacle in verdict.obstacles)
        )
        plans.append(AffectedPlan(row, reasons, group_steps_by_outlook(verdict, old_names, new_names)))
    return plans
