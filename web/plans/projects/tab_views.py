"""The views of a plan's Projects tab. A list of proposals is under More until it is used."""

from __future__ import annotations

from functools import partial

from flask import url_for
from flask_babel import gettext as _

from saanphaen.web.core.composition import current_or_new_reading
from saanphaen.web.core.navigation import Link
from saanphaen.web.plans.projects.blueprint import blueprint
from saanphaen.web.plans.projects.cluster_offers.page import offers_title
from saanphaen.web.plans.projects.cluster_offers.task_panels import has_offers
from saanphaen.workflows.plans.content.offers.usage import proposal_usage
from saanphaen.workflows.plans.models import Document
from saanphaen.workflows.plans.states import PlanLevel


@blueprint.app_template_global()
def project_views(plan: Document, current: str) -> list[Link]:
    """Return the views. `current` is projects, proposals or offers."""
    cycle, _separator, unit = plan.plan_key.partition("/")
    url = partial(url_for, cycle=cycle, unit=unit)
    with current_or_new_reading() as read:
        usage = proposal_usage(read.session, plan)
    views = [Link(_("Projects"), url("projects.index"), current == "projects")]
    if plan.can_call_for_projects and not plan.is_registered:
        is_used = usage.has_call or usage.has_received
        title = _("Proposals from offices")
        views.append(Link(title, url("projects.proposals"), current == "proposals", is_folded=not is_used))
    is_used = usage.has_received if plan.level == PlanLevel.CLUSTER else usage.has_sent
    if is_used or current == "offers" or has_offers(plan.plan_key):
        views.append(Link(offers_title(plan.level), url("projects.offers"), current == "offers", is_folded=not is_used))
    return views
