"""The API's operations for plans and their stages.

A plan (`Document`) belongs to one province or cluster and one planning cycle. `fiscal_year_be` is in the Buddhist Era.
"""

from __future__ import annotations

from collections.abc import Sequence

from marshmallow.fields import Date, Integer, String
from sqlalchemy.orm import Session

from saanphaen.web.api.common.authentication import caller
from saanphaen.web.api.v1.fields import (
    Id,
    Json,
    Moment,
    Paging,
    Schema,
    WithExtraFields,
    choice,
    field,
    nullable,
    optional_text,
    page_by_id,
    page_schema,
    text,
)
from saanphaen.web.api.v1.routing import operation
from saanphaen.web.core.composition import directory, reading
from saanphaen.workflows.administration.exchange.queries import get_readable_plan, readable_plans_query
from saanphaen.workflows.core.fiscal_years import to_common_year
from saanphaen.workflows.plans.models import Cycle, Document
from saanphaen.workflows.plans.queries.path import StageState
from saanphaen.workflows.plans.queries.plan import plan_page
from saanphaen.workflows.plans.states import CycleKind, DocumentState, PlanLevel
from saanphaen.workflows.plans.tracking.plan_status import plan_statuses


class Plan(Schema):
    """A unit's plan in one cycle."""

    id = field(Id)
    key = text("Such as `FY2571-NEW/TH-52`.", attribute="plan_key")
    title = text()
    unit = text()
    level = choice(PlanLevel)
    cycle = text(attribute="cycle.code")
    kind = choice(CycleKind, attribute="cycle.kind")
    fiscal_year = field(Integer)
    fiscal_year_be = field(Integer, attribute="cycle.fiscal_year")
    state = choice(DocumentState)
    detailed_state = text("Differs from `state` if a review was deferred, refused, concluded or skipped.")
    announced_on = nullable(Date)
    url = nullable(String, "Where the plan is published.")


class Stage(Schema):
    """A stage of the statutory process."""

    code = text()
    name = text()
    state = choice(StageState)
    original_due = nullable(Moment)
    due = nullable(Moment, "The stage's date in the cycle's calendar. Its tasks may be due earlier.")
    started_at = nullable(Moment)
    finished_at = nullable(Moment)
    working_days_late = field(Integer)


class PlanProgress(Schema):
    """A plan's stages in order."""

    stages = field(Stage, many=True)


class _Filter(Paging):
    unit = optional_text("A province or cluster, such as `TH-52`.")
    cycle = optional_text("Such as `FY2571-NEW`.")
    state = choice(DocumentState, required=False)


@operation("GET /plans", page_schema(Plan), query=_Filter)
def list_plans(query: Json) -> Json:
    """List development plans and annual action plans, oldest first."""
    columns = {"unit": Document.unit, "cycle": Cycle.code, "state": Document.state}
    statement = readable_plans_query(caller()).where(
        *(column == query[name] for name, column in columns.items() if name in query)
    )
    with reading() as read:
        page = page_by_id(read.session, statement, Document.id, query)
        return page | {"items": _with_cycle_and_state(read.session, page["items"])}


@operation("GET /plans/<id:plan_id>", Plan)
def get_plan(_query: Json, plan_id: int) -> object:
    """Get one plan."""
    with reading() as read:
        return _with_cycle_and_state(read.session, [get_readable_plan(read.session, caller(), plan_id)])[0]


@operation("GET /plans/<id:plan_id>/progress", PlanProgress)
def get_plan_progress(_query: Json, plan_id: int) -> object:
    """Get a plan's stages with their planned and actual dates."""
    with reading() as read:
        key = get_readable_plan(read.session, caller(), plan_id).plan_key
        return plan_page(read.session, key, now=read.now, working_days=directory().working_days)


def _with_cycle_and_state(session: Session, documents: Sequence[Document]) -> list[WithExtraFields]:
    states = plan_statuses(session, documents)
    cycles = [session.get_one(Cycle, document.cycle_id) for document in documents]
    return [
        WithExtraFields(
            document, cycle=cycle, fiscal_year=to_common_year(cycle.fiscal_year), detailed_state=states[document.id]
        )
        for document, cycle in zip(documents, cycles, strict=True)
    ]
