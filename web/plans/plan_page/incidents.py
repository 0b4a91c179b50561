"""Builds the notice for a plan whose process has stopped: at which step, why, and who can fix it."""

from __future__ import annotations

from dataclasses import dataclass
from typing import Final

from flask import url_for

from saanphaen.web.core.composition import Reading
from saanphaen.web.core.display.incident_links import rescue_url
from saanphaen.web.core.display.instance_labels import describe_incident, element_names
from saanphaen.web.core.permissions.route_guards import opens
from saanphaen.workflows.organization.positions.capacities import holders_of_any
from saanphaen.workflows.organization.roles import ADMIN
from saanphaen.workflows.plans.models import Document
from saanphaen.workflows.plans.tracking.incidents import find_stuck_instance

_MAX_ADMINISTRATORS_SHOWN: Final = 3


@dataclass(frozen=True, slots=True)
class StuckNotice:
    """The notice that a plan has stopped. The links are empty for a user who may not open them."""

    step: str
    cause: str
    administrators: list[str]
    incident_url: str
    # The page on which an administrator gets the instance moving again.
    rescue_url: str


def stuck_notice(read: Reading, document: Document) -> StuckNotice | None:
    """Return the notice for a plan, or None if the plan is not stuck."""
    stuck = find_stuck_instance(read, document.plan_key)
    if stuck is None:
        return None
    process = read.deployments.process(stuck.instance.definition_id)
    incident = stuck.incident
    return StuckNotice(
        step=element_names(process).get(incident.element_id or "") or process.name or process.id,
        cause=describe_incident(incident),
        administrators=sorted({holder.name for holder in holders_of_any(read.session, {ADMIN}, read.now)})[
            :_MAX_ADMINISTRATORS_SHOWN
        ],
        incident_url=url_for("operations.show", incident_id=incident.id) if opens("operations.show") else "",
        rescue_url=rescue_url(read, stuck.instance),
    )
