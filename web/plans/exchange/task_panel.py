"""Adds a link to the sealed files to tasks that wait for a letter between a province and its cluster.

A sealed file is a digitally signed PDF that carries plan data between installations.
"""

from __future__ import annotations

from flask import url_for
from flask_babel import gettext as _
from flask_login import current_user

from saanphaen.engine import Task
from saanphaen.web.core.composition import Reading
from saanphaen.web.core.task_panels.slots import Contribution
from saanphaen.web.plans.paper_records.letter_fields import plan_url
from saanphaen.workflows.core.form_values import mapping, text
from saanphaen.workflows.organization.approvals.queries import waiting_request_about
from saanphaen.workflows.plans.editions.lifecycle import find_document, includes_planner_group
from saanphaen.workflows.plans.models import PackageKind
from saanphaen.workflows.plans.paper_records.exchange.importing import import_request_subject
from saanphaen.workflows.plans.rules.paper_source import FROM_MEMBER, TO_CLUSTER


def exchange_slots(read: Reading, task: Task) -> Contribution | None:
    """Return the link for a planner's open task."""
    step = (task.process_id, task.element_id)
    if task.ended_at is not None or step not in {TO_CLUSTER, FROM_MEMBER}:
        return None
    document = find_document(read.session, task.business_key or "")
    if document is None or not includes_planner_group(current_user.actor.groups, document.level, document.unit):
        return None
    if step == TO_CLUSTER:
        return _link(_("Offer projects in a sealed file"), plan_url("projects.offers", document.plan_key))
    member = text(mapping(task.variables.get("member")), "unit")
    for kind in (PackageKind.OFFERS, PackageKind.EDITION):
        if waiting := waiting_request_about(read.session, import_request_subject(document, kind, member)):
            url = url_for("confirmations.show", number=waiting.id)
            return _link(_("See the record that is waiting for confirmation"), url)
    return _link(_("Import a sealed file"), plan_url("plan_exchange.import_file", document.plan_key))


def _link(title: str, url: str) -> Contribution:
    return Contribution("plan_exchange/slots/link.html", {"url": url}, title)
