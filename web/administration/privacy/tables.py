"""Looks up any of the application's tables by name. It imports the models so that their tables are registered."""

from __future__ import annotations

from typing import Final

from sqlalchemy import Table

from saanphaen.engine import Base
from saanphaen.web.administration.audit.anchors import models as anchors
from saanphaen.web.administration.backups import models as backups
from saanphaen.web.administration.operations import models as operations
from saanphaen.web.administration.privacy import models as privacy
from saanphaen.web.core.http import models as core
from saanphaen.web.organization.accounts import models as accounts
from saanphaen.workflows.administration.service_accounts import models as service_accounts
from saanphaen.workflows.budget.action_plans.ministries import models as ministries
from saanphaen.workflows.budget.action_plans.screening import models as screening
from saanphaen.workflows.budget.monitoring.national import models as national
from saanphaen.workflows.budget.monitoring.releases import models as delivery
from saanphaen.workflows.budget.project_changes import models as project_changes
from saanphaen.workflows.core import models as settings
from saanphaen.workflows.core.calendar import models as calendar
from saanphaen.workflows.core.files import models as files
from saanphaen.workflows.core.jobs import models as jobs
from saanphaen.workflows.data.releases import models as releases
from saanphaen.workflows.data.subscriptions import models as subscriptions
from saanphaen.workflows.deadlines.analytics import models as analytics
from saanphaen.workflows.deadlines.conversation import models as conversation
from saanphaen.workflows.deadlines.due_dates import models as due_dates
from saanphaen.workflows.deadlines.overview import models as deadlines
from saanphaen.workflows.deadlines.recalculation import models as recalculation
from saanphaen.workflows.imports import models as imports
from saanphaen.workflows.notifications import models as notifications
from saanphaen.workflows.organization import models as organization
from saanphaen.workflows.organization.translations import models as translations
from saanphaen.workflows.participation.invitations import models as invitations
from saanphaen.workflows.participation.opinions import models as opinions
from saanphaen.workflows.participation.partnerships import models as partnerships
from saanphaen.workflows.plans import models
from saanphaen.workflows.plans.content import models as content
from saanphaen.workflows.plans.data_requests import models as data_requests
from saanphaen.workflows.plans.references import models as references
from saanphaen.workflows.plans.seals import models as seals
from saanphaen.workflows.processes.drafts import models as processes
from saanphaen.workflows.processes.tasks import models as tasks
from saanphaen.workflows.simulation.test_runs import models as test_runs

MODEL_MODULES: Final = (
    accounts,
    anchors,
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
    test_runs,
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
    settings,
    jobs,
    analytics,
    references,
)
"""The modules whose import registers the tables."""


def table(name: str) -> Table:
    """Return a table by its name."""
    return Base.metadata.tables[name]
