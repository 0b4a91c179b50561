"""Assesses whether a change to a plan is substantive, for its drafters and its reviewers.

A substantive change needs a new public consultation. The assessment compares an edition (version) with earlier ones,
called baselines.
"""

from __future__ import annotations

from collections.abc import Sequence
from typing import Final, NamedTuple

from flask import url_for
from flask_babel import gettext as _

from saanphaen.engine import Task
from saanphaen.web.core.composition import Reading, composition, current_or_new_reading
from saanphaen.web.core.config.settings import Settings
from saanphaen.web.plans.checks.blueprint import blueprint
from saanphaen.web.plans.checks.comparison.changes import compare_cached, load_readable_content
from saanphaen.web.plans.checks.comparison.earlier_editions import BaselineFinder
from saanphaen.web.plans.checks.comparison.summaries import explain_assessment
from saanphaen.web.plans.working_copy import plan_url_arguments
from saanphaen.workflows.plans.content.diff.file_comparison import ContentComparison
from saanphaen.workflows.plans.content.diff.substance import (
    Thresholds,
    assess_against_thresholds,
    find_baseline_editions,
    has_changed_tables,
)
from saanphaen.workflows.plans.editions.lifecycle import find_edition, get_document, has_content
from saanphaen.workflows.plans.editions.required_files import COMMITTEE_STEP, SIGN_SUBMISSION_STEP
from saanphaen.workflows.plans.models import Document, Edition, PlanFile

_STEPS_THAT_CAN_RETURN: Final = (COMMITTEE_STEP, SIGN_SUBMISSION_STEP, "screen", "regional_review")


class SubstanceAssessment(NamedTuple):
    """The automatic assessment of whether a change is substantive, with its reasons."""

    has_changed: bool
    reasons: Sequence[str]
    called: str = ""  # the label of the baseline
    address: str = ""  # the URL of the comparison
    others: Sequence[SubstanceAssessment] = ()  # further comparisons with the same result
    has_changed_tables: bool = False

    @property
    def needs_reading(self) -> bool:
        """Whether nothing that is measured has changed enough, but a person must judge changed tables."""
        return not self.has_changed and any(assessment.has_changed_tables for assessment in (self, *self.others))

    @property
    def headline(self) -> str:
        """The assessment in one line."""
        if self.needs_reading:
            return str(
                _("Tables in chapters have changed and are not assessed. Check whether the change is substantive.")
            )
        return str(_("Assessment: substantive change") if self.has_changed else _("Assessment: no substantive change"))


def assess_substance(compared: ContentComparison, settings: Settings) -> SubstanceAssessment:
    """Assess a comparison against the installation's thresholds."""
    thresholds = Thresholds(settings.substance_kinds, settings.substance_money, settings.substance_projects)
    substance = assess_against_thresholds(compared, thresholds)
    return SubstanceAssessment(
        substance.has_changed,
        explain_assessment(compared, substance, thresholds.kinds),
        has_changed_tables=has_changed_tables(compared),
    )


def assess_edition(read: Reading, document: Document, edition: Edition | None) -> SubstanceAssessment | None:
    """Compare an edition with each baseline that the person may read. A change against any of them counts."""
    baselines = find_baseline_editions(read.session, document, edition) if edition else []
    if edition is None or not baselines or not (new := load_readable_content(read, edition)):
        return None
    finder = BaselineFinder(read, document, edition, read.session.get_one(PlanFile, new.file_id))
    assessments = []
    for baseline in baselines:
        if old := finder.baseline_for_edition(baseline.edition):
            url = url_for(
                "findings.compare", **plan_url_arguments(document.plan_key), file_id=new.file_id, since=old.key
            )
            label = f"{old.label} ({_('approved by the committee')})" if baseline.is_approved else old.label
            assessment = assess_substance(compare_cached(old.content_bytes, new.file), composition().settings)
            assessments.append(assessment._replace(called=label, address=url))
    # Below the thresholds only the first comparison shows its figures, and the committee's edition is the newer one.
    deciding = [result for result in assessments if result.has_changed] or assessments[::-1]
    return deciding[0]._replace(others=deciding[1:]) if deciding else None


@blueprint.app_template_global()
def way_to_consult(task: Task) -> str:
    """Explain how a reviewer can request a new consultation. Return "" if the task cannot return the plan."""
    if task.element_id not in _STEPS_THAT_CAN_RETURN:
        return ""
    advice = _(
        "To have this edition consulted on, send the plan back and say so. "
        "Its writers are then asked whether the substance has changed; if they say yes, a consultation follows."
    )
    return str(advice)


@blueprint.app_template_global()
def substance_proposed(task: Task, number: int | None) -> SubstanceAssessment | None:
    """Assess the edition that is selected in a task's form."""
    with current_or_new_reading() as read:
        if number is None or not task.business_key or not has_content(read.session, task.business_key):
            return None
        document = get_document(read.session, task.business_key)
        return assess_edition(read, document, find_edition(read.session, document, number))
