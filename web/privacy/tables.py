"""All tables of the product at hand, whichever room they belong to."""

from __future__ import annotations

from typing import Final

from sqlalchemy import Table

from engine import Base
from web.accounts import models as accounts
from web.core import models as core
from web.operations import models as operations
from web.privacy import models as privacy
from web.processes import models as processes
from web.tasks import models as tasks
from workflows.action_plans.ministries import models as ministries
from workflows.action_plans.screening import models as screening
from workflows.calendar import models as calendar
from workflows.clocks import models as clocks
from workflows.content import models as content
from workflows.data.releases import models as releases
from workflows.data.subscriptions import models as subscriptions
from workflows.data_requests import models as data_requests
from workflows.deadlines import models as deadlines
from workflows.imports import models as imports
from workflows.invitations import models as invitations
from workflows.monitoring.national import models as national
from workflows.monitoring.releases import models as delivery
from workflows.notifications import models as notifications
from workflows.opinions import models as opinions
from workflows.organization import models as organization
from workflows.partnerships import models as partnerships
from workflows.plans import models as plans
from workflows.project_changes import models as project_changes
from workflows.recounts import models as recounts
from workflows.service_accounts import models as service_accounts
from workflows.trials import models as trials

ROOMS: Final = (
    accounts, operations, privacy, processes, tasks, calendar, clocks, content, deadlines, notifications,
    opinions, organization, plans, recounts, trials, core, imports, data_requests, releases, subscriptions,
    invitations,
    national, delivery,
    ministries, screening,
    project_changes,
    partnerships,
    service_accounts,
)  # fmt: skip
"""The modules whose import registers the tables."""


def table(name: str) -> Table:
    """Return a table by its name."""
    return Base.metadata.tables[name]
