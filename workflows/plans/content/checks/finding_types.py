"""Defines findings, which are the problems that automatic checks find in a plan's content.

A plan has development issues (themes), guidelines (approaches to an issue), indicators and projects. A live block is a
chart or table that is generated from a measure, which is a statistic in the data catalogue.
"""

from __future__ import annotations

import hashlib
from dataclasses import dataclass
from enum import StrEnum
from typing import Final

from saanphaen.workflows.plans.content.objects.values import Answer, Kind, Likeness

NO_YEARS: Final = "sum_mismatch.no_years"
"""The cause of a mismatch when a project has a total but no yearly amounts."""


class Gap(StrEnum):
    """The kind of a finding. The comments say how each kind uses the fields of `ContentFinding`."""

    NO_NAME = "no_name"
    UNREADABLE = "unreadable"  # `text` was typed into a field that cannot store it
    UNMATCHED = "unmatched"  # `text` matches nothing in the plan, the register or the province
    LINK_BROKEN = "link_broken"  # the linked object was removed
    EMPTY_CHAPTER = "empty_chapter"  # the chapter has neither text nor subchapters
    TABLE_TOTAL = "table_total"  # `text` is "caption, row, column: stated total ≠ sum"
    PERSONAL_DATA = "personal_data"  # `text` names a column or paragraph of a chapter, never the number
    STALE_MENTION = "stale_mention"  # `text` is the mention of a table or figure
    LIVE_UNRELEASED = "live_unreleased"  # the measure named in `text` has not been released to the public
    LIVE_BEHIND = "live_behind"  # the measure changed after its release
    LIVE_BROKEN = "live_broken"
    LESSONS_UNANSWERED = "lessons_unanswered"  # `text` counts the unanswered lessons from evaluations
    PLAN_WITHOUT_TARGET = "plan_without_target"  # reported on the first issue
    PLAN_WITHOUT_ISSUE = "plan_without_issue"  # reported on the first target
    PLAN_ONLY_PROJECTS = "plan_only_projects"  # neither target nor issue; reported on the first project
    NEED_WITHOUT_ISSUE = "need_without_issue"
    ISSUE_WITHOUT_NEED = "issue_without_need"
    ISSUE_WITHOUT_GUIDELINE = "issue_without_guideline"
    ISSUE_WITHOUT_INDICATOR = "issue_without_indicator"
    ISSUE_NOT_ALIGNED = "issue_not_aligned"
    ISSUE_NOT_REGIONAL = "issue_not_regional"
    ISSUE_NOT_NATIONAL = "issue_not_national"
    NODE_DROPPED = "node_dropped"  # a newer version of the reference tree has dropped the node
    NODE_UNKNOWN = "node_unknown"
    GUIDELINE_WITHOUT_PROJECT = "guideline_without_project"
    INDICATOR_WITHOUT_PROJECT = "indicator_without_project"
    NO_BASELINE = "no_baseline"
    BASELINE_NEWER = "baseline_newer"
    BASELINE_REVISED = "baseline_revised"
    BASELINE_WITHDRAWN = "baseline_withdrawn"
    BASELINE_EXPIRED = "baseline_expired"
    BASELINE_PART_YEAR = "baseline_part_year"
    NO_SOURCE = "no_source"
    NO_TARGET = "no_target"  # in the year of `field`
    TARGET_GOES_BACK = "target_goes_back"  # the target for the year in `field` is worse than the previous one
    TARGET_SURPASSED = "target_surpassed"  # `text` has the latest measured value and the first worse target
    SET_WITHOUT_PROJECT = "set_without_project"
    PROJECT_WITHOUT_ISSUE = "project_without_issue"  # in a plan that has issues
    PROJECT_WITHOUT_GUIDELINE = "project_without_guideline"
    GUIDELINE_OF_OTHER_ISSUE = "guideline_of_other_issue"  # `text` is the name of the guideline
    PROJECT_WITHOUT_INDICATOR = "project_without_indicator"
    PROJECT_WITHOUT_ACTIVITY = "project_without_activity"
    BRIEF_INCOMPLETE = "brief_incomplete"  # `text` has the fields that are empty
    NO_PLACE = "no_place"
    POINT_SWAPPED = "point_swapped"
    NO_OFFICE = "no_office"
    ONE_PROVINCE = "one_province"  # a cluster's project serves only one province
    NO_MONEY = "no_money"
    SMALL_AMOUNT = "small_amount"  # the amount was probably typed in millions
    SUM_MISMATCH = "sum_mismatch"
    YEAR_OUTSIDE = "year_outside"
    PERIOD_REVERSED = "period_reversed"
    DUPLICATE = "duplicate"  # the project repeats `other`, whose name is `text`
    # `other` is the same work on another stretch or nearby, has the same name, or is a similar offer
    ALIKE = "alike"
    LEFT_OF_OFFER = "left_of_offer"  # left over from a province's proposal, but not accepted by the cluster
    IN_CLUSTER_PLAN = "in_cluster_plan"  # a province's and its cluster's plans request the same money
    ABOVE_PLAN = "above_plan"  # an action plan requests `text` baht, which is more than the development plan has
    OPEN_COMMENT = "open_comment"  # not part of the content, but has a rule at each step like the others


PLAN_LEVEL_GAPS: Final = {
    Gap.PLAN_WITHOUT_TARGET: Kind.TARGET,
    Gap.PLAN_WITHOUT_ISSUE: Kind.ISSUE,
    Gap.PLAN_ONLY_PROJECTS: Kind.TARGET,
}
"""Findings about the plan as a whole, each with the kind of object that writers must add to fix it."""
CITATION_GAPS: Final = (
    Gap.BASELINE_NEWER,
    Gap.BASELINE_REVISED,
    Gap.BASELINE_WITHDRAWN,
    Gap.BASELINE_EXPIRED,
    Gap.BASELINE_PART_YEAR,
)
"""Findings about cited baselines.

Their `text` is a period and version. It never holds the value, because a dismissal stores the text in the submitted
plan.
"""
GAPS_AFFECTING_TOTAL: Final = (
    Gap.DUPLICATE,
    Gap.ALIKE,
    Gap.LEFT_OF_OFFER,
    Gap.IN_CLUSTER_PLAN,
    Gap.ABOVE_PLAN,
    Gap.SUM_MISMATCH,
    Gap.SMALL_AMOUNT,
    Gap.NO_MONEY,
)
_GAPS_AFFECTING_DECISION: Final = frozenset(
    {
        *PLAN_LEVEL_GAPS,
        Gap.TARGET_GOES_BACK,
        Gap.NEED_WITHOUT_ISSUE,
        Gap.ISSUE_WITHOUT_INDICATOR,
        Gap.ISSUE_NOT_ALIGNED,
        Gap.ISSUE_NOT_REGIONAL,
        Gap.ISSUE_NOT_NATIONAL,
        Gap.PROJECT_WITHOUT_ISSUE,
        Gap.ONE_PROVINCE,
        Gap.TARGET_SURPASSED,
        Gap.GUIDELINE_OF_OTHER_ISSUE,
        *CITATION_GAPS,
    }
)


@dataclass(frozen=True, slots=True)
class ContentFinding:
    """One problem in a plan's content, with the object and field in which to fix it."""

    code: Gap
    uid: str
    field: str = ""
    text: str = ""
    difference: int | None = None  # the stated total minus the computed total, in satang
    # the ID of the second project, if the finding is about two similar ones
    other: str | None = None
    likely: Likeness | None = None  # the probable relationship between this project and `other`
    # a writer's dismissal or classification
    answer: Answer | None = None
    computed: int = 0  # the computed total, in satang
    is_consequence: bool = False  # another open finding explains it

    @property
    def cause(self) -> str:
        """The key shared by all findings that are fixed in the same way."""
        if self.code is Gap.UNMATCHED:
            return f"{self.code}.{self.field}"
        return NO_YEARS if self.code is Gap.SUM_MISMATCH and not self.computed else str(self.code)

    @property
    def is_reported(self) -> bool:
        """Whether pages list the finding even when it blocks nothing."""
        return self.is_open and not self.is_consequence

    @property
    def about(self) -> str:
        """The detail that distinguishes the finding from others with the same code and field."""
        return self.other or (self.text if self.difference is None else str(self.difference))

    @property
    def key(self) -> str:
        """The finding's identifier in forms."""
        return hashlib.sha256(f"{self.uid} {self.code} {self.field} {self.about}".encode()).hexdigest()[:20]

    @property
    def bears_on_total(self) -> bool:
        """Whether fixing the finding can change the plan's requested budget."""
        return self.code in GAPS_AFFECTING_TOTAL or (self.code is Gap.UNREADABLE and self.field.startswith("money"))

    @property
    def bears_on_decision(self) -> bool:
        """Whether a committee or signer should consider the finding. The others are clerical work for the writers."""
        is_money_outside = self.code is Gap.YEAR_OUTSIDE and self.field.startswith("money")
        lacks_issue = self.code in {Gap.UNMATCHED, Gap.LINK_BROKEN} and self.field == Kind.ISSUE
        is_significant = self.bears_on_total or is_money_outside or lacks_issue or self.code in _GAPS_AFFECTING_DECISION
        return is_significant and not self.is_consequence

    @property
    def is_open(self) -> bool:
        """Whether the finding still needs a fix. A confirmed duplicate is open until one project is removed."""
        return self.answer is None or self.counts_twice

    @property
    def counts_twice(self) -> bool:
        """Whether a writer has confirmed that the two projects are the same."""
        return self.answer is not None and self.answer.likeness is Likeness.SAME

    @property
    def is_confirmed_distinct(self) -> bool:
        """Whether a writer has confirmed that the two projects are distinct."""
        return self.answer is not None and self.answer.likeness not in {None, Likeness.SAME}
