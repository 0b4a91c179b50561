"""The deadlines of open tasks, without the people who hold them."""

from __future__ import annotations

from marshmallow.fields import Boolean, Integer

from saanphaen.web.api.common.authentication import caller
from saanphaen.web.api.v1.fields import (
    Id,
    Json,
    Moment,
    Paging,
    Schema,
    choice,
    field,
    offset,
    optional_text,
    page_by_position,
    page_schema,
    text,
)
from saanphaen.web.api.v1.routing import operation
from saanphaen.web.core.composition import reading
from saanphaen.web.deadlines.overview.filters import unit_holidays_lookup
from saanphaen.workflows.administration.exchange.queries import masked_deadline, readable_deadline_units
from saanphaen.workflows.deadlines.overview.board import Lateness
from saanphaen.workflows.deadlines.overview.worklist import WorklistFilter, worklist


class Deadline(Schema):
    """An open task's due date."""

    id = field(Id, attribute="deadline_id")
    name = text()
    unit = text("The unit or office that has the task. For another partner's opinion, only its province.")
    business_key = text("For a step of a plan, the plan's `key`.")
    process_id = text()
    element_id = text()
    started_at = field(Moment)
    due = field(Moment)
    lateness = choice(Lateness)
    working_days = field(Integer, "Working days overdue if it is late, and otherwise working days left.")


class _Filter(Paging):
    unit = optional_text("A province with its offices, or a cluster.")
    late = field(Boolean, "True lists only overdue tasks.", required=False, truthy={"true"}, falsy={"false"})


@operation("GET /deadlines", page_schema(Deadline), query=_Filter)
def list_deadlines(query: Json) -> Json:
    """List the deadlines of open tasks, earliest first."""
    criteria = WorklistFilter(lateness=Lateness.LATE if query.get("late") else None)
    with reading() as read:
        extent = readable_deadline_units(read.session, caller(), read.now, query.get("unit", ""))
        days_off = unit_holidays_lookup(read.session)
        size = query["limit"] + 1
        page = worklist(
            read.session, extent, criteria, now=read.now, days_off_of=days_off, size=size, skip=offset(query)
        )
    return page_by_position([masked_deadline(caller(), deadline) for deadline in page.items], query)
