"""The tabs of a development plan, and the parts of a plan's page that have their own URL."""

from __future__ import annotations

from dataclasses import dataclass
from functools import partial

from flask import url_for
from flask_babel import LazyString
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l

from saanphaen.web.core.navigation import Link, select_tab
from saanphaen.workflows.plans.queries import PlanPage
from saanphaen.workflows.plans.states import PlanLevel, RemarkState, is_action_key


@dataclass(frozen=True, slots=True)
class PlanPagePart:
    """A part of the plan's page that has its own URL."""

    code: str
    name: LazyString
    section: str  # The code of the tab that contains the part.


def plan_tabs(page: PlanPage, current: str, *, reads_working_copy: bool) -> list[Link]:
    """Return a development plan's tabs. Readers without the working copy are led to their edition."""
    url = partial(url_for, cycle=page.summary.cycle, unit=page.summary.unit)
    content_url = url("writing.index") if reads_working_copy else url("plans.plan", tab="chapters")
    projects_url = url("projects.index") if reads_working_copy else url("plans.plan", tab="projects")
    opinions_url = url("plans.plan", tab="consultations")
    tabs = {
        "overview": Link(_("Overview"), url("plans.plan")),
        "chapters": Link(_("Content"), content_url),
        "projects": Link(_("Projects"), projects_url),
        "opinions": Link(_("Opinions"), opinions_url, is_folded=not page.rounds),
        "documents": Link(_("Documents"), url("plans.plan", tab="documents")),
    }
    return select_tab(tabs, current)


def plan_page_parts(page: PlanPage) -> list[PlanPagePart]:
    """Return the parts in the order in which they are printed."""
    is_cluster = page.summary.level == PlanLevel.CLUSTER
    is_action_plan = is_action_key(page.summary.plan_key)
    parts = [
        PlanPagePart("documents", _l("Editions and files"), "documents"),
        PlanPagePart("history", _l("History"), "overview"),
        PlanPagePart("consultations", _l("Consultation"), "opinions"),
        PlanPagePart("remarks", _l("Remarks"), "overview" if is_action_plan else "chapters"),
        PlanPagePart("data", _l("Provincial input") if is_cluster else _l("Data requests"), "overview"),
        PlanPagePart("diagram", _l("Diagram"), "overview"),
        PlanPagePart("dates", _l("Due dates"), "overview"),
    ]
    unused = {"consultations", "data"} if is_action_plan else set()
    return [part for part in parts if part.code not in unused]


def overview_views(page: PlanPage, current: str) -> list[Link]:
    """Return the summary and the parts under its More menu. An action plan's open remarks get a view."""
    url = partial(url_for, "plans.plan", cycle=page.summary.cycle, unit=page.summary.unit)
    views = [Link(_("Summary"), url(), is_current=not current)]
    for part in plan_page_parts(page):
        if part.section == "overview":
            count = count_open_remarks(page) if part.code == "remarks" else 0
            views.append(Link(part.name, url(tab=part.code), part.code == current, count, is_folded=not count))
    return views


def count_open_remarks(page: PlanPage) -> int:
    """Return the number of remarks that have no answer."""
    return sum(remark.state == RemarkState.OPEN for remark in page.registered_remarks)


def describe_replies(page: PlanPage) -> str:
    """Return how many of the offices or provinces that were asked have replied, or "" if none was asked."""
    is_cluster = page.summary.level == PlanLevel.CLUSTER
    if any(stage.paper for stage in page.stages if stage.code == ("cluster_inputs" if is_cluster else "data_returns")):
        # The replies were collected before the unit used the application, so their number is unknown.
        return ""
    # A province may also have sent addenda.
    received_by_province = {row.province: row.received_at for row in page.inputs}
    reply_times = list(received_by_province.values()) if is_cluster else [row.returned_at for row in page.owed]
    sent = sum(replied_at is not None for replied_at in reply_times)
    return str(_("%(sent)s/%(asked)s sent", sent=sent, asked=len(reply_times))) if reply_times else ""
