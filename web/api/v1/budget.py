"""The API's operations for budget years, and for their projects with amounts and progress.

Amounts are in satang (1/100 baht). They come from the unit's own ledger of statements, such as the budget bill and act,
or from the national reports of the Comptroller General. Fields that end in `_be` are Buddhist Era years.
"""

from __future__ import annotations

from dataclasses import replace

from marshmallow import validate
from marshmallow.fields import Boolean, Date, Integer
from sqlalchemy import select

from saanphaen.web.api.common.authentication import caller
from saanphaen.web.api.v1.fields import (
    Id,
    Json,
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
from saanphaen.web.core.composition import reading
from saanphaen.workflows.administration.exchange.queries import budget_access
from saanphaen.workflows.budget.ledger import models
from saanphaen.workflows.budget.ledger.balances import BudgetPosition, load_year_position, sum_positions
from saanphaen.workflows.budget.ledger.balances.excerpts import load_excerpts
from saanphaen.workflows.budget.ledger.breakdown import budget_breakdown, project_breakdown
from saanphaen.workflows.budget.ledger.contracts.values import Contract
from saanphaen.workflows.budget.ledger.permissions import readable_year
from saanphaen.workflows.budget.ledger.spans import load_project_spans
from saanphaen.workflows.budget.ledger.states import ProjectState
from saanphaen.workflows.budget.monitoring.national.figures import latest_report
from saanphaen.workflows.budget.monitoring.overview import money_from_ledger, money_from_national_report
from saanphaen.workflows.budget.monitoring.project_status import ProjectStatus, determine_project_status
from saanphaen.workflows.budget.monitoring.reports.queries import spending_dates
from saanphaen.workflows.budget.monitoring.reports.states import Milestone
from saanphaen.workflows.budget.monitoring.reports.status import accepts_reports, reported_statuses
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.fiscal_years import to_buddhist_year, to_common_year


class Amounts(Schema):
    """Money in satang. Null means that no statement gives the amount."""

    requested = nullable(Integer)
    supported = nullable(Integer, "By the screening (Y1).")
    standby = nullable(Integer, "On the screening's reserve list (Y2).")
    bill = nullable(Integer)
    act = nullable(Integer)
    allotted = nullable(Integer)
    budget = nullable(Integer, "In force, after transfers.")
    committed = nullable(Integer, "Under contract and not yet paid.")
    paid = nullable(Integer)
    carried = field(Integer)
    lapsed = field(Integer)
    returned = field(Integer)


class TotalAmounts(Amounts):
    """A year's money in satang, according to the unit's own ledger."""

    uncommitted = nullable(Integer, "Known to be neither paid, committed, returned nor lapsed.")
    unreported = field(Integer, "The budget without spending data. It is not part of `uncommitted`.")
    overspent = field(Integer, "The payments that exceed their activities' budgets.")
    shortfall = field(Integer, "The commitments that their activities' budgets do not cover.")
    paid_from_lapse = field(Integer, "The payments that an outdated year end also counts as lapsed.")
    unmatched = field(Integer, "The spending that is not yet matched with a budget.")


class Breakdown(Schema):
    """A budget and its six parts in satang, which add up to it plus the last four amounts. Null means unknown."""

    budget = nullable(Integer)
    paid = nullable(Integer)
    committed = nullable(Integer, "Under contract and not yet paid.")
    uncommitted = nullable(Integer, "Neither paid nor under contract.")
    returned = field(Integer)
    lapsed = field(Integer)
    unreported = field(Integer, "The rest, which the spending data does not explain.")
    overspent = field(Integer, "The payments that exceed their activities' budgets.")
    shortfall = field(Integer, "The commitments that their activities' budgets do not cover.")
    paid_from_lapse = field(Integer, "The payments that an outdated year end also counts as lapsed.")
    unmatched = field(Integer, "The spending that is not yet matched with a budget.")


class ComptrollerAmounts(Schema):
    """Money in satang, according to the Comptroller General."""

    budget = field(Integer)
    paid = field(Integer)
    committed = field(Integer, "Under contract or reserved, and not yet paid.")
    uncommitted = field(Integer)


class ComptrollerFigures(Schema):
    """The unit's row in the newest imported report of the Comptroller General."""

    as_of = field(Date)
    satang = field(ComptrollerAmounts)


class BudgetYear(Schema):
    """A unit's fiscal year."""

    id = field(Id)
    unit = text()
    fiscal_year = field(Integer)
    fiscal_year_be = field(Integer)
    plan_id = nullable(Id, "The action plan. Null for a year that was registered from a list.", attribute="document_id")


class BudgetTotals(BudgetYear):
    """A year with its totals."""

    whole_unit = field(Boolean, "False for an office, whose totals cover only its own projects.")
    satang = field(TotalAmounts, "For the whole unit, this includes money that is not assigned to a project.")
    breakdown = field(Breakdown)
    spending_as_of = nullable(Date, "The date of the oldest spending figure in the totals.")
    comptroller_general = nullable(ComptrollerFigures, "Null without a report, and for an office.")
    leading_source = choice(["ledger", "comptroller_general"], "The newer source that states payments.")


class Progress(Schema):
    """What the recorded reports say about a project."""

    as_of = field(Date)
    milestone = choice(Milestone, allow_none=True)
    percent = nullable(Integer)
    expected_end = nullable(Date)
    finished_on = nullable(Date)
    days_late = field(Integer)


class ContractShare(Schema):
    """The part of a contract that one fiscal year pays."""

    fiscal_year = field(Integer)
    fiscal_year_be = field(Integer)
    satang = field(Integer)


class ProjectContract(Schema):
    """A contract. It has the same id in each year that pays a share."""

    id = field(Id)
    number = text()
    contractor = text()
    is_company = field(Boolean, "False if the contractor may be an individual, whose name must not be published.")
    satang = field(Integer, "The value for all years.", attribute="value")
    signed_on = field(Date)
    ends_on = nullable(Date)
    cancelled_on = nullable(Date)
    shares = field(ContractShare, "They add up to the value, or to the amount owed after a cancellation.", many=True)


class BudgetProject(Schema):
    """A project in the ledger."""

    id = field(Id)
    uid = text("As in the plan's editions.")
    code = text()
    name = text()
    issue_name = text()
    owner = text("The responsible office's code. Empty if only its name is known.")
    owner_name = text()
    rank = nullable(Integer)
    state = choice(ProjectState)
    status = choice(ProjectStatus, "The status that the pages show, from the money and the reports.")
    satang = field(Amounts)
    breakdown = field(Breakdown)
    spending_as_of = nullable(Date)
    accepts_progress = field(Boolean)
    progress = nullable(Progress)
    planned_end = nullable(Date, "The day on which work that spans years is due, including any extension.")
    original_planned_end = nullable(Date, "That day before any extension.")
    contracts = field(ProjectContract, "Optional details. Do not add them to the amounts.", many=True)


class _Filter(Paging):
    unit = optional_text("A province or cluster.")
    fiscal_year = field(Integer, "In the Common Era.", required=False, validate=validate.Range(1900, 2199))


@operation("GET /budget-years", page_schema(BudgetYear), query=_Filter)
def list_budget_years(query: Json) -> Json:
    """List budget years. An office gets those in which it owns a project."""
    statement = select(models.BudgetYear).where(budget_access(caller()).years())
    if "unit" in query:
        statement = statement.filter_by(unit=query["unit"])
    if "fiscal_year" in query:
        statement = statement.filter_by(fiscal_year=to_buddhist_year(query["fiscal_year"]))
    with reading() as read:
        page = page_by_id(read.session, statement, models.BudgetYear.id, query)
        return page | {"items": [_with_both_eras(year) for year in page["items"]]}


@operation("GET /budget-years/<id:year_id>", BudgetTotals)
def get_budget_year(_query: Json, year_id: int) -> object:
    """Get a year's totals. An office gets those of its own projects."""
    access = budget_access(caller())
    with reading() as read:
        session = read.session
        year = readable_year(session, year_id, access, require_full_access=False)
        balances = load_year_position(session, year_id)
        comptroller_money = None
        money = budget_breakdown(balances)
        if is_whole := access.may_read(year.unit):
            comptroller_money = money_from_national_report(
                latest_report(session, year.unit, year.fiscal_year), year.unit
            )
        else:
            owned_ids = set(session.scalars(select(models.YearProject.id).where(access.projects(year))))
            total = sum_positions(
                amounts for project_id, amounts in balances.projects.items() if project_id in owned_ids
            )
            money = budget_breakdown(balances, total)
            days = {
                day for project_id, day in spending_dates(session, year_id, balances).items() if project_id in owned_ids
            }
            balances = replace(balances, total=total, spending_days=sorted(days))
        ledger_money = money_from_ledger(balances)
        sources = filter(None, (comptroller_money, ledger_money))
        leading = max(sources, key=lambda source: (source.paid is not None, source.as_of), default=None)
        return WithExtraFields(
            _with_both_eras(year),
            whole_unit=is_whole,
            satang=WithExtraFields(balances.total, uncommitted=money.uncommitted, unmatched=money.unmatched),
            breakdown=money,
            spending_as_of=min(balances.spending_days, default=None),
            comptroller_general=WithExtraFields(comptroller_money, satang=comptroller_money)
            if comptroller_money
            else None,
            leading_source="ledger" if leading is ledger_money else "comptroller_general",
        )


@operation("GET /budget-years/<id:year_id>/projects", page_schema(BudgetProject), query=Paging)
def list_budget_projects(query: Json, year_id: int) -> Json:
    """List a year's projects with their money and progress. An office gets its own."""
    access = budget_access(caller())
    with reading() as read:
        session = read.session
        year = readable_year(session, year_id, access, require_full_access=False)
        page = page_by_id(
            session, select(models.YearProject).where(access.projects(year)), models.YearProject.id, query
        )
        project_ids = [project.id for project in page["items"]]
        links = load_project_spans(session, year_id, project_ids)
        balances = load_excerpts(session, [year_id], {*project_ids, *links.linked})[year_id]
        statuses = reported_statuses(session, [year_id], day_of(read.now), links, project_ids=project_ids)
        spans = links.work
        items = [
            WithExtraFields(
                project,
                satang=balances.projects.get(project.id, BudgetPosition()),
                breakdown=project_breakdown(balances, project.id),
                status=determine_project_status(project, balances, statuses.get(project.id)),
                spending_as_of=balances.spending_date(balances.project_activities.get(project.id, ())),
                accepts_progress=accepts_reports(project, balances.projects.get(project.id, BudgetPosition())),
                progress=statuses.get(project.id),
                planned_end=spans[project.id].end if project.id in spans else None,
                original_planned_end=spans[project.id].original_end if project.id in spans else None,
                contracts=list(map(_contract_fields, balances.contracts.in_force(project.id))),
            )
            for project in page["items"]
        ]
    return page | {"items": items}


def _contract_fields(contract: Contract) -> WithExtraFields:
    shares = [
        {"fiscal_year": to_common_year(year), "fiscal_year_be": year, "satang": satang}
        for year, satang in contract.yearly_shares.items()
    ]
    return WithExtraFields(contract.terms, id=contract.id, cancelled_on=contract.cancelled_on, shares=shares)


def _with_both_eras(year: models.BudgetYear) -> WithExtraFields:
    return WithExtraFields(year, fiscal_year=to_common_year(year.fiscal_year), fiscal_year_be=year.fiscal_year)
