"""The API's operations for plan editions with their projects and indicators, and the project search.

An edition is a numbered version of a plan. It is frozen when it is submitted, and a hash shows whether its stored
content is damaged. Money is in satang (1/100 baht), and `year_be` is the Buddhist Era year.
"""

from __future__ import annotations

from typing import Final

from flask import request
from marshmallow.fields import Boolean, Integer, String

from saanphaen.web.api.common.authentication import caller, transact_as_caller
from saanphaen.web.api.common.problems import ApiProblem
from saanphaen.web.api.v1.fields import (
    Id,
    Json,
    Moment,
    Number,
    Paging,
    Schema,
    WithExtraFields,
    choice,
    field,
    nullable,
    offset,
    optional_text,
    page_by_position,
    page_schema,
    text,
)
from saanphaen.web.api.v1.routing import operation
from saanphaen.web.core.composition import reading
from saanphaen.web.plans.attachments.integrity_alerts import report_broken_seal
from saanphaen.workflows.administration.exchange.queries import (
    get_readable_plan,
    readable_sealed_editions,
    searchable_editions,
)
from saanphaen.workflows.core.fiscal_years import to_buddhist_year
from saanphaen.workflows.plans import models
from saanphaen.workflows.plans.access.read_log import FileAccessMethod, record_file_read
from saanphaen.workflows.plans.content.errors import SealBroken
from saanphaen.workflows.plans.content.objects import kinds
from saanphaen.workflows.plans.content.objects.rows import content_from_file
from saanphaen.workflows.plans.content.objects.tree import Content, Item
from saanphaen.workflows.plans.content.objects.values import Baseline as StoredBaseline
from saanphaen.workflows.plans.content.objects.values import Part, YearValue
from saanphaen.workflows.plans.content.projects.budget_totals import omitted_amounts_in_file
from saanphaen.workflows.plans.content.projects.project_search import ProjectFilter, ProjectSearch
from saanphaen.workflows.plans.content.storage.sealing import read_content_bytes
from saanphaen.workflows.plans.errors import PlanNotFound
from saanphaen.workflows.plans.states import EditionState

_EDITION: Final = "GET /plans/<id:plan_id>/editions/<id:number>"
_UNREAD: Final = "How many amounts are text instead of numbers, and so are missing from the total."


class Edition(Schema):
    """A frozen edition."""

    number = field(Integer)
    state = choice([EditionState.SUBMITTED, EditionState.DECIDED])
    hash = text("Identifies the edition's files.")
    sealed_at = nullable(Moment)
    has_content = field(Boolean, "False if it has only uploaded files, and so no projects or indicators to read.")


class YearAmount(Schema):
    """The request for one fiscal year."""

    year = field(Integer)
    year_be = field(Integer)
    satang = field(Integer)


class Office(Schema):
    """An office that leads a project or takes part in it."""

    name = text()
    unit = nullable()
    part = choice(Part)


class Place(Schema):
    """Where work is done."""

    name = text(attribute="text")
    area = nullable(String, "Such as `TH-52`, or the digits of a district or tambon.")
    latitude = nullable(Number)
    longitude = nullable(Number)


class Activity(Schema):
    """A part of a project."""

    uid = text("Stays the same across editions.")
    name = text()
    offices = field(Office, many=True, attribute="parties")
    places = field(Place, many=True)
    requested_satang = field(Integer)
    years = field(YearAmount, many=True)


class Project(Activity):
    """A project as an edition states it."""

    unread_amounts = field(Integer, _UNREAD)
    objectives = text()
    output = text()
    outcome = text()
    activities = field(Activity, many=True)


class Baseline(Schema):
    """An indicator's starting value."""

    year = nullable(Integer)
    year_be = nullable(Integer)
    value = field(Number)
    provisional = field(Boolean)


class IndicatorYear(Schema):
    """An indicator's values in one year."""

    year = field(Integer)
    year_be = field(Integer)
    target = nullable(Number)
    actual = nullable(Number, "As it was when the edition was frozen. Later values are in the linked measure.")
    provisional = field(Boolean)


class Indicator(Schema):
    """An indicator as an edition states it."""

    uid = text()
    name = text(attribute="display_name")
    unit_of_measure = text(attribute="unit")
    direction = nullable(String, "`up` or `down`, whichever is better.")
    measure_id = nullable(Id)
    baseline = nullable(Baseline)
    years = field(IndicatorYear, many=True)


class FoundProject(Schema):
    """A search result."""

    plan_id = field(Id, attribute="source.document.id")
    unit = text(attribute="source.document.unit")
    edition = field(Integer, attribute="source.edition")
    uid = text()
    name = text()
    lead_offices = text(attribute="leads")
    places = text()
    requested_satang = field(Integer, attribute="satang")
    unread_amounts = field(Integer, _UNREAD)


class _Filter(Paging):
    q = optional_text("Words to search for.")
    unit = optional_text("The province or cluster whose plan is searched.")
    area = optional_text("The digits of a province, district or tambon.")
    cycle = optional_text("Without it, each unit's newest development plan is searched.")


@operation("GET /plans/<id:plan_id>/editions", page_schema(Edition), query=Paging)
def list_editions(query: Json, plan_id: int) -> Json:
    """List the frozen editions that the account may read."""
    editions = [WithExtraFields(edition, has_content=file is not None) for edition, file in _editions(plan_id).values()]
    return page_by_position(editions[offset(query) :], query)


@operation(_EDITION, Edition)
def get_edition(_query: Json, plan_id: int, number: int) -> object:
    """Get one frozen edition."""
    edition, file = _edition(plan_id, number)
    return WithExtraFields(edition, has_content=file is not None)


@operation(f"{_EDITION}/projects", page_schema(Project), query=Paging)
def list_edition_projects(query: Json, plan_id: int, number: int) -> Json:
    """List an edition's projects. The plan's read log records the request."""
    content_bytes = _read_content(plan_id, number, query)
    content = content_from_file(content_bytes)
    unreadable_amount_counts = omitted_amounts_in_file(content_bytes)
    page = page_by_position(content.every(kinds.Project)[offset(query) :], query)
    items = []
    for project in page["items"]:
        activities = [_with_money(content, activity) for activity in content.parts(project.uid, kinds.Activity)]
        items.append(
            WithExtraFields(
                _with_money(content, project),
                activities=activities,
                unread_amounts=unreadable_amount_counts[project.uid],
            )
        )
    return page | {"items": items}


@operation(f"{_EDITION}/indicators", page_schema(Indicator), query=Paging)
def list_edition_indicators(query: Json, plan_id: int, number: int) -> Json:
    """List an edition's indicators. The plan's read log records the request."""
    indicators = [
        WithExtraFields(
            indicator.body,
            uid=indicator.uid,
            measure_id=indicator.body.measure.id if indicator.body.measure else None,
            baseline=_in_both_eras(indicator.body.baseline) if indicator.body.baseline else None,
            years=[_in_both_eras(value) for value in indicator.body.values],
        )
        for indicator in content_from_file(_read_content(plan_id, number, query)).every(kinds.Indicator)[
            offset(query) :
        ]
    ]
    return page_by_position(indicators, query)


@operation("GET /projects", page_schema(FoundProject), query=_Filter)
def search_projects(query: Json) -> Json:
    """Search the newest readable edition of each unit. The largest request comes first."""
    with reading() as read:
        sources = searchable_editions(read.session, caller(), query.get("cycle", ""))
        sources = {key: source for key, source in sources.items() if query.get("unit") in {None, source.document.unit}}
        search = ProjectSearch(
            read.session, sources, ProjectFilter(text=query.get("q", ""), area=query.get("area", ""))
        )
        rows = search.page(skip=offset(query), limit=query["limit"] + 1)
        projects = [
            WithExtraFields(row, source=sources[row.sha256], unread_amounts=search.count_unreadable(row))
            for row in rows
        ]
    return page_by_position(projects, query)


def _editions(plan_id: int) -> dict[int, tuple[models.Edition, models.PlanFile | None]]:
    with reading() as read:
        return readable_sealed_editions(read.session, caller(), get_readable_plan(read.session, caller(), plan_id))


def _edition(plan_id: int, number: int) -> tuple[models.Edition, models.PlanFile | None]:
    if (edition_and_file := _editions(plan_id).get(number)) is None:
        raise PlanNotFound(f"This account can read no edition {number} of this plan.")
    return edition_and_file


def _read_content(plan_id: int, number: int, query: Json) -> bytes:
    """Return an edition's frozen content, and record the access in the plan's read log."""
    if (file := _edition(plan_id, number)[1]) is None:
        raise PlanNotFound(f"Edition {number} has only uploaded files, which the API does not serve.")
    try:
        with reading() as read:
            content_bytes = read_content_bytes(read.session, file)
    except SealBroken as error:
        report_broken_seal(file, caller().actor)
        raise ApiProblem(409, error.code, "This edition is damaged. Ask the operator to restore a backup.") from error
    if request.method != "HEAD":
        is_later_page = "after" in query
        transact_as_caller(
            lambda uow: record_file_read(
                uow.session,
                file,
                access_method=FileAccessMethod.SHOWN,
                is_continuation=is_later_page,
                actor=uow.actor,
                now=uow.now,
            )
        )
    return content_bytes


def _with_money(content: Content, content_object: Item[kinds.Body]) -> WithExtraFields:
    money = content.money(content_object.uid)
    years = [{"year": year, "year_be": to_buddhist_year(year), "satang": money[year]} for year in sorted(money)]
    return WithExtraFields(
        content_object.body, uid=content_object.uid, requested_satang=sum(money.values()), years=years
    )


def _in_both_eras(value: StoredBaseline | YearValue) -> WithExtraFields:
    return WithExtraFields(value, year_be=value.year and to_buddhist_year(value.year))
