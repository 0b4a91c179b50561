"""What the writers of a plan have typed as the results of its analysis, its survey, and the consolidating."""

from __future__ import annotations

from dataclasses import dataclass

from flask_login import current_user

from web.core.composition import Reading
from web.processes.tasks.form_drafts.unsent_answers import FINISHED_STEPS
from workflows.core.form_values import mapping, number, text
from workflows.plans.access.edition_access import KNOWS_MATERIAL, READS, Reader, reached, reader_of
from workflows.plans.content.live.task_answers import SWOT
from workflows.plans.models import Document
from workflows.plans.queries import PlanPage


@dataclass(frozen=True, slots=True)
class Findings:
    """The results; empty where the step is not done."""

    analysis: str
    survey: str
    respondents: int | None
    duplicates: str  # among the projects that the members of a cluster have sent
    consolidation: str


def findings_of(read: Reading, document: Document, page: PlanPage) -> Findings | None:
    """Return the results as the history has them, to whoever reads the files of the plan as a whole."""
    reader, run = reader_of(current_user.actor.capacity, document), page.summary.instance_id
    if run is None or not (reader is Reader.OWN or reader in READS[reached(read.session, document).stage_of_plan()]):
        return None
    done = read.history.latest(run, limit=FINISHED_STEPS, kinds=("task_completed",))
    analysis, survey, merged = (
        mapping(next((line.details.get("variables") for line in done if line.element_id == step), None))
        for step in ("analysis", "survey", "consolidate")
    )
    swot = (f"{title}\n{text(analysis, name)}" for name, title in SWOT.items() if text(analysis, name))
    return Findings(
        "\n\n".join((text(analysis, "summary"), *swot)) if reader in KNOWS_MATERIAL else "",
        text(survey, "summary"),
        number(survey, "respondents"),
        text(merged, "duplicates"),
        text(merged, "note"),
    )
