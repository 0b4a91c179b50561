"""Reads the results that planners entered in a plan's analysis, survey and consolidation tasks."""

from __future__ import annotations

from dataclasses import dataclass

from flask_login import current_user

from saanphaen.web.core.composition import Reading
from saanphaen.workflows.core.form_values import mapping, number, text
from saanphaen.workflows.plans.access.edition_access import (
    AGENCY_DATA_READERS,
    READERS_BY_STAGE,
    Reader,
    classify_reader,
    load_plan_milestones,
)
from saanphaen.workflows.plans.content.live.task_answers import SWOT
from saanphaen.workflows.plans.models import Document
from saanphaen.workflows.plans.queries import PlanPage
from saanphaen.workflows.plans.rules.registry_numbers import numbered_completions


@dataclass(frozen=True, slots=True)
class AnalysisResults:
    """The results of the three steps. A field is empty if its step has not been completed."""

    analysis: str
    survey: str
    respondents: int | None
    duplicates: str  # Duplicates among the projects that a cluster's members sent.
    consolidation: str


def read_analysis_results(read: Reading, document: Document, page: PlanPage) -> AnalysisResults | None:
    """Return the results from the audit log, or None if the user may not read the plan-level files."""
    # What the user may read depends on the position in which they work (`capacity`).
    reader = classify_reader(current_user.actor.capacity, document)
    instance_id = page.summary.instance_id
    if instance_id is None or not (
        reader is Reader.OWN or reader in READERS_BY_STAGE[load_plan_milestones(read.session, document).stage_of_plan()]
    ):
        return None
    completions = numbered_completions(read, instance_id)
    analysis, survey, consolidation = (
        mapping(next((entry.details.get("variables") for entry in completions if entry.element_id == step), None))
        for step in ("analysis", "survey", "consolidate")
    )
    swot = (f"{title}\n{text(analysis, name)}" for name, title in SWOT.items() if text(analysis, name))
    return AnalysisResults(
        analysis="\n\n".join((text(analysis, "summary"), *swot)) if reader in AGENCY_DATA_READERS else "",
        survey=text(survey, "summary"),
        respondents=number(survey, "respondents"),
        duplicates=text(consolidation, "duplicates"),
        consolidation=text(consolidation, "note"),
    )
