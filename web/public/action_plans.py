"""Publishes announced action plans, and fills in a plan's public URL in the task that announces it."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Final

from flask import Response, abort, render_template, url_for

from saanphaen.engine import Task
from saanphaen.web.core.composition import Reading, reading
from saanphaen.web.core.task_panels.registry import Panels
from saanphaen.web.plans.working_copy import plan_url_arguments
from saanphaen.web.public.blueprint import cacheable_response, full_address, public_site
from saanphaen.web.public.labels import format_public_amount
from saanphaen.web.public.paging import paginate_by_length
from saanphaen.workflows.budget.action_plans.screening.results import supported_by_project
from saanphaen.workflows.budget.monitoring.releases.plan_progress import released_progress
from saanphaen.workflows.participation.opinions.public_queries import public_unit
from saanphaen.workflows.plans.content.annual.ranked_list import ranked_list
from saanphaen.workflows.plans.content.publication.editions import (
    announced_action_plans,
    approved_edition,
    find_public_content,
)

_ANNOUNCING_PROCESSES: Final = ("provincial-plan", "cluster-plan", "action-plan")
# Task forms prefix their input names with "v:".
_URL_INPUT: Final = "v:url"


def action_plan_page(code: str, cycle: str) -> Response:
    """List the projects of an announced action plan in rank order, with their requested and supported amounts."""
    with reading() as read:
        session = read.session
        unit = public_unit(session, code)
        document = announced_action_plans(session, unit.code).get(cycle) or abort(404)
        edition_number = approved_edition(session, document) or abort(404)
        content = find_public_content(session, document, edition_number) or abort(404)
        ranking = ranked_list(content)
        page = render_template(
            "public/action_plan.html",
            unit=unit,
            document=document,
            ranking=ranking,
            page=paginate_by_length([*ranking.rows, *ranking.administration], lambda row: len(row.item.body.name)),
            supported=supported_by_project(session, document, edition_number, content),
            progress=released_progress(session, document, content),
            money=format_public_amount,
        )
        return cacheable_response(page)


def install_panels(panels: Panels) -> None:
    """Fill in the URL at which a plan is published."""
    for process_id in _ANNOUNCING_PROCESSES:
        panels.add_inputs(process_id, "announce", _public_url_input)


def _public_url_input(_read: Reading, task: Task, draft: Mapping[str, Sequence[str]]) -> Mapping[str, Sequence[str]]:
    if any(draft.get(_URL_INPUT, ())) or not task.business_key or not public_site():
        return {}
    return {_URL_INPUT: [full_address(url_for("public.year", **plan_url_arguments(task.business_key)))]}
