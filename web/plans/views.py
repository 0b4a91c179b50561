"""The list of plans, filtered as the URL asks, and the page of a plan with its parts."""

from __future__ import annotations

import datetime as dt
from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from flask import Blueprint, Response, make_response, redirect, render_template, url_for
from flask_babel import lazy_gettext as _l
from flask_login import current_user
from werkzeug.wrappers import Response as AnyResponse

from saanphaen.web.core.composition import Reading, directory, reading
from saanphaen.web.core.inputs import Code, Query, SearchText
from saanphaen.web.core.pagination import Page, page_number
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route, set_access_heading
from saanphaen.web.core.permissions.partner_masking import hidden_office_label, is_partner
from saanphaen.web.core.permissions.route_guards import signed_in
from saanphaen.web.core.permissions.visibility import user_visibility
from saanphaen.web.core.task_panels.briefing import Concern, Fact, Severity
from saanphaen.web.core.text.areas import cluster_name, is_within, region_name
from saanphaen.web.core.text.escalation import diagram_for_reader
from saanphaen.web.core.text.labels import pending_step_label
from saanphaen.web.plans.cycles.skipped_step_labels import skipped_step_labels_by_plan
from saanphaen.web.plans.plan_page.header import plan_header
from saanphaen.web.plans.plan_page.overview import find_file
from saanphaen.web.plans.plan_page.page import (
    ALL_PARTS_TAB,
    CONTENT_TABS,
    EVIDENCE,
    PlanQuery,
    PlanView,
    render_page,
    visible_document,
)
from saanphaen.web.plans.plan_page.process_instances import list_plan_instances, select_instance
from saanphaen.web.plans.plan_page.shown_version import install_version_links, shows_edition
from saanphaen.web.plans.plan_page.status import describe_wait_due_date, describe_waiting_time
from saanphaen.web.plans.plan_page.tabs import describe_replies, overview_views, plan_tabs
from saanphaen.workflows.core.money import to_million_baht
from saanphaen.workflows.plans.editions.lifecycle import find_documents
from saanphaen.workflows.plans.editions.required_files import GIVE_OPINION_STEP
from saanphaen.workflows.plans.errors import PlanNotFound
from saanphaen.workflows.plans.queries import PlanFilter, PlanList, PlanRow, choices, cycles, list_plans, next_dues
from saanphaen.workflows.plans.queries.listing import SKIPPED_STATES, without_side_tasks
from saanphaen.workflows.plans.rules.steps import STAGE_NAMES
from saanphaen.workflows.plans.schedule.cycle_permissions import may_open_cycle
from saanphaen.workflows.plans.schedule.cycles import plan_key
from saanphaen.workflows.plans.states import CycleState, DocumentState, FileRole, intake_key

LATE = "late"
ARRIVED_OVERDUE = "came_late"
LATENESS = (LATE, ARRIVED_OVERDUE)
"""The values that the state filter accepts in addition to the states of plans."""
STATES = (*LATENESS, *DocumentState, *SKIPPED_STATES)

blueprint = Blueprint("plans", __name__, url_prefix="/plans")
set_access_heading(blueprint, "plans")
blueprint.record_once(lambda state: install_version_links(state.app))
blueprint.add_app_template_global(plan_header)
blueprint.add_app_template_global(plan_tabs)
blueprint.add_app_template_global(overview_views)
blueprint.add_app_template_global(describe_replies)
blueprint.add_app_template_global(Fact)
blueprint.add_app_template_global(Concern)
blueprint.add_app_template_global(Severity)
blueprint.add_app_template_global(describe_wait_due_date, "wait_due_words")
blueprint.add_app_template_global(describe_waiting_time)
blueprint.add_app_template_filter(to_million_baht)


class PlanListQuery(Query):
    """The arguments in the URL of the plan list."""

    cycle = Code(limit=50)
    region = Code(limit=50)
    cluster = Code(limit=50)
    state = Code()
    text = SearchText(limit=100, name="q")


@dataclass(frozen=True, slots=True)
class PlanListCriteria:
    """The filters and the page number in the URL of the plan list."""

    cycle: str = ""
    region: str = ""
    cluster: str = ""
    state: str = ""
    text: str = ""
    page: int = 1

    @classmethod
    def from_query(cls, query: PlanListQuery) -> PlanListCriteria:
        """Parse a query string, ignoring invalid values."""
        state = query.state
        region = query.region
        cluster = query.cluster if is_within(query.cluster, region) else ""
        return cls(
            cycle=query.cycle,
            region=region,
            cluster=cluster,
            state=state if state in STATES else "",
            text=query.text,
            page=page_number(),
        )

    def query(self, **changes: str | int) -> dict[str, str | int]:
        """Return the query parameters for these filters, with `changes` applied.

        The page number is omitted, so that a changed filter starts at the first page.
        """
        parts: dict[str, str | int] = {
            "cycle": self.cycle,
            "region": self.region,
            "cluster": self.cluster,
            "state": self.state,
            "q": self.text,
            **changes,
        }
        return {name: value for name, value in parts.items() if value}

    @property
    def has_filters(self) -> bool:
        """Whether any filter is set."""
        return bool(self.query())

    def as_filter(self) -> PlanFilter:
        """Return the filter for the database query."""
        return PlanFilter(
            cycle=self.cycle,
            region=self.region,
            cluster=self.cluster,
            state="" if self.state in LATENESS else self.state,
            text=self.text,
            late=self.state == LATE,
            arrived_overdue=self.state == ARRIVED_OVERDUE,
        )


@dataclass(frozen=True, slots=True)
class PlanListRow:
    """A plan's row with its display texts. `stage` and `assignee_names` are empty if no step is pending."""

    row: PlanRow
    stage: str
    # The name of the pending step.
    name: str
    assignee_names: str
    working_days: int | None
    waited_days: int | None
    skipped: str  # A note on who skipped a step of the plan.


@dataclass(frozen=True, slots=True)
class PlanListView:
    """Everything that the list shows."""

    criteria: PlanListCriteria
    matching_plans: PlanList
    lines: list[PlanListRow]
    choices: Mapping[str, Sequence[tuple[str, str]]]  # The options of each filter, as codes and names.
    now: dt.datetime

    @property
    def pagination(self) -> Page:
        """The page that the query selected. The query limits the number of pages, so this counts pages, not rows."""
        return Page("page", self.matching_plans.page, self.matching_plans.pages, size=1)


def read_plan_list(read: Reading, criteria: PlanListCriteria) -> PlanListView:
    """Return the page of the plan list that matches the criteria."""
    session = read.session
    people = directory()
    visibility = user_visibility()
    plans = list_plans(session, visibility, criteria.as_filter(), now=read.now, page=criteria.page)
    # These filters show the overdue task, even if the plan can continue without it.
    if criteria.state not in LATENESS:
        plans = without_side_tasks(read, plans)
    groups = {group for row in plans.rows if row.most_urgent_step for group in row.most_urgent_step.groups}
    titles = people.group_titles(session, groups) if groups else {}
    count_days = people.day_counter(session, read.now)
    marks = skipped_step_labels_by_plan(read, [row.plan.plan_key for row in plans.rows])
    display_rows = []
    for row in plans.rows:
        waiting = row.most_urgent_step
        assignees = ", ".join(titles[group] for group in waiting.groups) if waiting else ""
        # A partner organisation must not learn which office was asked for its opinion.
        if waiting and waiting.element_id == GIVE_OPINION_STEP[1] and is_partner(row.plan):
            assignees = hidden_office_label()
        display_rows.append(
            PlanListRow(
                row=row,
                stage=STAGE_NAMES.get(waiting.stage, "") if waiting else "",
                name=pending_step_label(waiting) if waiting else "",
                assignee_names=assignees,
                working_days=count_days(waiting.counted_from, row.plan.unit) if waiting else None,
                waited_days=count_days(waiting.since, row.plan.unit) if waiting else None,
                skipped=marks.get(row.plan.plan_key, ""),
            )
        )
    available = choices(session, visibility)
    filter_options = {
        "cycles": available.cycles,
        "regions": [(code, region_name(code)) for code in available.regions],
        "clusters": [(code, cluster_name(code)) for code in available.clusters if is_within(code, criteria.region)],
    }
    return PlanListView(criteria, plans, display_rows, filter_options, read.now)


@blueprint.get("")
@signed_in
@describe_route(_l("List the plans you can access"), expect.ANY_USER)
def index() -> str:
    """List the plans that the user may see, under headings that link to their cycles."""
    with reading() as read:
        summaries = {cycle.code: cycle for cycle in cycles(read.session, visibility=user_visibility())}
        running = [code for code, cycle in summaries.items() if cycle.state == CycleState.ISSUED]
        return render_template(
            "plans/index.html",
            view=read_plan_list(read, PlanListCriteria.from_query(PlanListQuery())),
            cycles=summaries,
            next_dues=next_dues(read.session, running, now=read.now),
            states=STATES,
            may_open_cycle=may_open_cycle(read.session, current_user.actor.groups),
        )


@blueprint.get("/<cycle>/<unit>")
@signed_in
@describe_route(_l("The page of a plan"), expect.PLAN_VIEWERS)
@shows_edition
def plan(cycle: str, unit: str) -> str | AnyResponse:
    """Show a plan's status and the part of its page that the URL names."""
    with reading() as read:
        key = plan_key(cycle, unit)
        find_documents(read.session, [key, intake_key(key)])  # One statement loads the plan and its call for projects.
        document = visible_document(read, current_user, key)
        view = PlanView(read, current_user, document)
        requested_tab = PlanQuery().tab
        if requested_tab == EVIDENCE and not document.is_registered:
            evidence_url = url_for(".plan", cycle=cycle, unit=unit, tab="documents", open=EVIDENCE, _anchor=EVIDENCE)
            return redirect(evidence_url, code=303)
        tab = (
            requested_tab
            if requested_tab in {ALL_PARTS_TAB, *CONTENT_TABS, *(part.code for part in view.parts)}
            else ""
        )
        if tab in CONTENT_TABS and (content := find_file(view.shown_edition, FileRole.CONTENT)):
            part = "text" if tab == "chapters" else None
            return redirect(url_for("plans.content.show", cycle=cycle, unit=unit, file_id=content.id, part=part))
        return render_page(read, document, view, tab=tab, instance_id=PlanQuery().instance_id)


@blueprint.get("/<cycle>/<unit>/diagram.bpmn")
@signed_in
@describe_route(_l("The diagram of a plan's process"), expect.PLAN_VIEWERS)
def diagram(cycle: str, unit: str) -> Response:
    """Return the BPMN diagram of one of the plan's process instances."""
    with reading() as read:
        document = visible_document(read, current_user, plan_key(cycle, unit))
        instance = select_instance(list_plan_instances(read, document), PlanQuery().instance_id)
        if instance is None:
            raise PlanNotFound(f"Expected a running process of {document.plan_key}, but there is none.")
        response = make_response(diagram_for_reader(read.deployments.drawing(instance.definition_id)))
    response.mimetype = "application/xml"
    return response
