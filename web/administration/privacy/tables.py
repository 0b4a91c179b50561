"""Looks up any of the application's tables by name. It imports the models so that their tables are registered."""

from __future__ import annotations

from typing import Final

from sqlalchemy import Table

from engine import Base
from web.administration.backups import models as backups
from web.administration.operations import models as operations
from web.administration.privacy import models as privacy
from web.core.http import models as core
from web.organization.accounts import models as accounts
from workflows.administration.service_accounts import models as service_accounts
from workflows.budget.action_plans.ministries import models as ministries
from workflows.budget.action_plans.screening import models as screening
from workflows.budget.monitoring.national import models as national
from workflows.budget.monitoring.releases import models as delivery
from workflows.budget.project_changes import models as project_changes
from workflows.core.calendar import models as calendar
from workflows.core.files import models as files
from workflows.data.releases import models as releases
from workflows.data.subscriptions import models as subscriptions
from workflows.deadlines.conversation import models as conversation
from workflows.deadlines.due_dates import models as due_dates
from workflows.deadlines.overview import models as deadlines
from workflows.deadlines.recalculation import models as recalculation
from workflows.imports import models as imports
from workflows.notifications import models as notifications
from workflows.organization import models as organization
from workflows.organization.translations import models as translations
from workflows.participation.invitations import models as invitations
from workflows.participation.opinions import models as opinions
from workflows.participation.partnerships import models as partnerships
from workflows.plans import models
from workflows.plans.content import models as content
from workflows.plans.data_requests import models as data_requests
from workflows.plans.seals import models as seals
from workflows.processes.drafts import models as processes
from workflows.processes.tasks import models as tasks
from workflows.simulation.test_runs import models as trials

MODEL_MODULES: Final = (
    accounts,
    backups,
    files,
    operations,
    privacy,
    processes,
    tasks,
    calendar,
    due_dates,
    content,
    deadlines,
    notifications,
    opinions,
    organization,
    models,
    recalculation,
    trials,
    core,
    imports,
    data_requests,
    releases,
    subscriptions,
    invitations,
    national,
    delivery,
    ministries,
    screening,
    project_changes,
    partnerships,
    service_accounts,
    seals,
    conversation,
    translations,
)
"""The modules whose import registers the tables."""


def table(name: str) -> Table:
    """Return a table by its name."""
    return Base.metadata.tables[name]
