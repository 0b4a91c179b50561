"""The five tabs of a plan, and the parts that they contain."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass
from functools import partial

from flask import url_for
from flask_babel import LazyString
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l

from workflows.plans.queries import PlanPage
from workflows.plans.states import ObservationState, PlanLevel, is_action_key


@dataclass(frozen=True, slots=True)
class PlanPagePart:
    """A part of the plan's page that has its own URL."""

    code: str
    name: LazyString
    section: str  # The code of the tab that contains the part.
    find_count: Callable[[], int | str | None] = lambda: None

    @property
    def count(self) -> int | str | None:
        """The number of entries in the part. It is read only for the parts that the page links to."""
        return self.find_count()


def plan_tabs(plan_key: str, *, reads_working_copy: bool) -> list[tuple[str, str, str]]:
    """Return the code, name and URL of each tab. Readers without the working copy are led to their edition."""
    cycle, unit = plan_key.split("/", 1)
    url = partial(url_for, cycle=cycle, unit=unit)
    return [
        ("overview", _("Overview"), url("plans.plan")),
        ("chapters", _("Content"), url("writing.index") if reads_working_copy else url("plans.plan", tab="chapters")),
        ("projects", _("Projects"), url("projects.index") if reads_working_copy else url("plans.plan", tab="projects")),
        ("opinions", _("Opinions"), url("plans.plan", tab="consultations")),
        ("documents", _("Documents"), url("plans.plan", tab="documents")),
    ]


def plan_page_parts(page: PlanPage, open_step_count: int = 0) -> list[PlanPagePart]:
    """Return the parts, each with the number of its entries."""

    def count_files() -> int:
        return sum(len(edition.files) for edition in page.editions) + len(page.files)

    def count_open_remarks() -> int:
        return sum(remark.state == ObservationState.OPEN for remark in page.observations)

    def count_opinions() -> int:
        return sum(sum(consultation.answers.values()) for consultation in page.consultations)

    is_cluster = page.summary.level == PlanLevel.CLUSTER
    is_action_plan = is_action_key(page.summary.plan_key)
    parts = [
        PlanPagePart("documents", _l("Editions and files"), "documents", count_files),
        *([PlanPagePart("tasks", _l("Open tasks"), "overview", lambda: open_step_count)] if open_step_count else []),
        PlanPagePart("history", _l("History"), "overview"),
        PlanPagePart("consultations", _l("Consultation"), "opinions", count_opinions),
        PlanPagePart("observations", _l("Remarks"), "overview" if is_action_plan else "opinions", count_open_remarks),
        PlanPagePart(
            "data",
            _l("Provincial input") if is_cluster else _l("Data requests"),
            "overview",
            partial(_describe_reply_count, page),
        ),
        PlanPagePart("diagram", _l("Diagram"), "overview"),
        PlanPagePart("dates", _l("Due dates"), "overview"),
        PlanPagePart("proof", _l("Evidence"), "documents"),
    ]
    unused = {"consultations", "data"} if is_action_plan else set()
    return [part for part in parts if part.code not in unused]


def _describe_reply_count(page: PlanPage) -> str | None:
    """Return how many of the offices or provinces that were asked have replied."""
    is_cluster = page.summary.level == PlanLevel.CLUSTER
    if any(stage.paper for stage in page.stages if stage.code == ("cluster_inputs" if is_cluster else "data_returns")):
        # The replies were collected before the unit used the application, so their number is unknown.
        return None
    # A province may also have sent addenda.
    received_by_province = {row.province: row.received_at for row in page.inputs}
    reply_times = list(received_by_province.values()) if is_cluster else [row.returned_at for row in page.owed]
    return (
        _(
            "%(sent)s/%(asked)s sent",
            sent=sum(replied_at is not None for replied_at in reply_times),
            asked=len(reply_times),
        )
        if reply_times
        else None
    )
