"""The parts of a plan's page."""

from __future__ import annotations

from dataclasses import dataclass

from flask_babel import LazyString
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l

from workflows.plans.queries import PlanPage
from workflows.plans.states import Level, ObservationState, is_action_key


@dataclass(frozen=True, slots=True)
class Tab:
    """A part of the page that has an address of its own."""

    code: str
    name: LazyString
    count: int | str | None = None


def tabs_of(page: PlanPage, waits: int = 0) -> list[Tab]:
    """Return the tabs with what stands in them counted."""
    files = sum(len(edition.files) for edition in page.editions) + len(page.files)
    remarks = sum(1 for remark in page.observations if remark.state == ObservationState.OPEN)
    opinions = sum(sum(consultation.answers.values()) for consultation in page.consultations)
    is_cluster = page.summary.level == Level.CLUSTER
    of_provinces = {row.province: row.received_at for row in page.inputs}  # one may have sent addenda too
    came = list(of_provinces.values()) if is_cluster else [row.returned_at for row in page.owed]
    if any(stage.paper for stage in page.stages if stage.code == ("cluster_inputs" if is_cluster else "data_returns")):
        came = []  # collected before adoption: the count is unknown
    sent = _("%(sent)s/%(asked)s sent", sent=sum(at is not None for at in came), asked=len(came)) if came else None
    tabs = [
        Tab("documents", _l("Documents"), files),
        *([Tab("tasks", _l("Open tasks"), waits)] if waits else []),
        Tab("history", _l("History")),
        Tab("observations", _l("Remarks"), remarks),
        Tab("consultations", _l("Consultation"), opinions),
        Tab("data", _l("Provincial input") if is_cluster else _l("Data requests"), sent),
        Tab("diagram", _l("Diagram")),
        Tab("dates", _l("Due dates")),
    ]
    unused = {"consultations", "data"} if is_action_key(page.summary.plan_key) else set()
    return [tab for tab in tabs if tab.code not in unused]
