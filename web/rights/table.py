"""Who gets which answer at which address: the table that a test asks line by line and that auditors read as a page.

Each room has its lines in `access.py`: one for each address, method and object; whoever a line does not name is
refused. tests/security/test_access_table.py asks every line as everybody, so that the table cannot say what the product
does not do.
"""

from __future__ import annotations

from collections.abc import Iterable
from typing import Final

from web.accounts import access as accounts
from web.action_plans.ministries import access as ministries
from web.action_plans.overview import access as action_overview
from web.action_plans.proposals import access as proposals
from web.action_plans.ranking import access as ranking
from web.action_plans.rules import access as action_rules
from web.action_plans.screening import access as screening
from web.analytics import access as analytics
from web.approvals import access as approvals
from web.audit import access as audit
from web.budget.ledger import access as budget
from web.budget.statements import access as budget_statements
from web.clocks import access as clocks
from web.committees import access as committees
from web.core import access as core
from web.core.access_terms import Route
from web.cycles import access as cycles
from web.data import access as data
from web.deadlines import access as deadlines
from web.enclosures import access as enclosures
from web.evaluation import access as evaluation
from web.findings import access as findings
from web.first_steps import access as first_steps
from web.help import access as guide
from web.holidays import access as holidays
from web.imports import access as imports
from web.invitations import access as invitations
from web.ladders import access as ladders
from web.monitoring.indicators import access as plan_indicators
from web.monitoring.overview import access as monitoring
from web.monitoring.progress_sheet import access as progress_sheet
from web.monitoring.releases import access as delivery_releases
from web.monitoring.reports import access as progress
from web.monitoring.signals import access as signals
from web.monitoring.spending import access as spending
from web.monitoring.visits import access as visits
from web.monitoring.year_end import access as year_end
from web.notifications import access as notifications
from web.operations import access as operations
from web.opinions import access as opinions
from web.paper_records import access as paper_records
from web.papers import access as papers
from web.partnerships import access as partnerships
from web.plans import access as plans
from web.privacy import access as privacy
from web.processes import access as processes
from web.project_changes import access as project_changes
from web.projects import access as projects
from web.public import access as public
from web.references import access as references
from web.registration import access as registration
from web.rights import access as rights
from web.rights.words import HEADINGS
from web.service_accounts import access as service_accounts
from web.staffing import access as staffing
from web.stakeholders import access as stakeholders
from web.substitutes import access as substitutes
from web.surveys import access as surveys
from web.tasks import access as tasks
from web.writing import access as writing

_ROOMS: Final = (
    core, accounts, tasks, plans, writing, cycles, processes, audit, clocks, deadlines,
    approvals,
    data,
    budget,
    progress_sheet,
    spending,
    plan_indicators,
    delivery_releases,
    budget_statements,
    monitoring,
    progress,
    signals,
    visits,
    year_end,
    findings,
    action_rules,
    guide,
    paper_records,
    opinions,
    papers,
    project_changes,
    partnerships,
    committees,
    evaluation,
    stakeholders,
    invitations,
    surveys,
    projects,
    public,
    screening,
    ministries,
    registration,
    action_overview,
    ranking,
    proposals,
    enclosures, first_steps, holidays, imports, ladders, notifications, operations, privacy, references, rights,
    staffing, substitutes, service_accounts, analytics,
)  # fmt: skip
ROUTES: Final = tuple(
    route for heading in HEADINGS for room in _ROOMS for route in room.ROUTES if route.heading == heading
)


def routes_by_key(routes: Iterable[Route] = ROUTES) -> dict[tuple[str, str], Route]:
    """Return the routes by method and endpoint."""
    return {(route.method, route.endpoint): route for route in routes}
