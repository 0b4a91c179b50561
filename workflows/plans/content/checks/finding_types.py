"""The kinds of finding, and the value that describes one finding."""

from __future__ import annotations

import hashlib
from dataclasses import dataclass
from enum import StrEnum
from typing import Final

from workflows.plans.content.objects.values import Answer, Kind, Likeness

NO_YEARS: Final = "sum_mismatch.no_years"
"""The cause of a mismatch when a project has a total but no yearly amounts."""


class Gap(StrEnum):
    """What was found."""

    NO_NAME = "no_name"
    UNREADABLE = "unreadable"  # `text` was typed where it cannot stand
    UNMATCHED = "unmatched"  # `text` names nothing that the plan, the register or the province has
    LINK_BROKEN = "link_broken"  # what it served was removed
    EMPTY_CHAPTER = "empty_chapter"  # it has neither text nor subchapters
    TABLE_TOTAL = "table_total"  # `text` is "caption, row, column: stated total ≠ sum"
    PERSONAL_DATA = "personal_data"  # `text` names a column or paragraph of a chapter, never the number
    STALE_MENTION = "stale_mention"  # `text` is the mention of a table or figure
    LIVE_UNRELEASED = "live_unreleased"  # `text` names the measure
    LIVE_BEHIND = "live_behind"  # the measure changed after its release
    LIVE_BROKEN = "live_broken"
    LESSONS_UNANSWERED = "lessons_unanswered"  # `text` is their number
    PLAN_WITHOUT_TARGET = "plan_without_target"  # it stands at the first issue
    PLAN_WITHOUT_ISSUE = "plan_without_issue"  # it stands at the first target
    PLAN_ONLY_PROJECTS = "plan_only_projects"  # neither target nor issue; it stands at the first project
    NEED_WITHOUT_ISSUE = "need_without_issue"
    ISSUE_WITHOUT_NEED = "issue_without_need"
    ISSUE_WITHOUT_GUIDELINE = "issue_without_guideline"
    ISSUE_WITHOUT_INDICATOR = "issue_without_indicator"
    ISSUE_NOT_ALIGNED = "issue_not_aligned"
    ISSUE_NOT_REGIONAL = "issue_not_regional"
    ISSUE_NOT_NATIONAL = "issue_not_national"
    NODE_DROPPED = "node_dropped"  # by a newer version of its tree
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
    TARGET_GOES_BACK = "target_goes_back"  # that of the year of `field` is worse than the one before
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
    ONE_PROVINCE = "one_province"  # of a cluster's project
    NO_MONEY = "no_money"
    SMALL_AMOUNT = "small_amount"  # millions were meant
    SUM_MISMATCH = "sum_mismatch"
    YEAR_OUTSIDE = "year_outside"
    PERIOD_REVERSED = "period_reversed"
    DUPLICATE = "duplicate"  # of `other`, which is called `text`
    ALIKE = "alike"  # the same works as `other`, in another stretch or close by; or a namesake, or alike as offers are
    LEFT_OF_OFFER = "left_of_offer"  # it came with an offer whose answer does not put it there
    OPEN_COMMENT = "open_comment"  # it stands in no content, but has its rule at each step as the others have


OF_THE_PLAN: Final = {
    Gap.PLAN_WITHOUT_TARGET: Kind.TARGET,
    Gap.PLAN_WITHOUT_ISSUE: Kind.ISSUE,
    Gap.PLAN_ONLY_PROJECTS: Kind.TARGET,
}
"""What the plan's writers mend, not in the object at which it stands: by adding one of this kind."""
OF_CITATIONS: Final = (
    Gap.BASELINE_NEWER,
    Gap.BASELINE_REVISED,
    Gap.BASELINE_WITHDRAWN,
    Gap.BASELINE_EXPIRED,
    Gap.BASELINE_PART_YEAR,
)
"""Their `text` is a period and version. It never holds a number, because a dismissal is sealed with it."""
ON_THE_TOTAL: Final = (Gap.DUPLICATE, Gap.ALIKE, Gap.LEFT_OF_OFFER, Gap.SUM_MISMATCH, Gap.SMALL_AMOUNT, Gap.NO_MONEY)
_ON_THE_DECISION: Final = frozenset({
    *OF_THE_PLAN, Gap.TARGET_GOES_BACK, Gap.NEED_WITHOUT_ISSUE, Gap.ISSUE_WITHOUT_INDICATOR, Gap.ISSUE_NOT_ALIGNED,
    Gap.ISSUE_NOT_REGIONAL, Gap.ISSUE_NOT_NATIONAL, Gap.PROJECT_WITHOUT_ISSUE, Gap.ONE_PROVINCE, Gap.TARGET_SURPASSED,
    Gap.GUIDELINE_OF_OTHER_ISSUE, *OF_CITATIONS,
})  # fmt: skip


@dataclass(frozen=True, slots=True)
class Finding:
    """One thing to mend, and the field of the object to which it leads."""

    code: Gap
    uid: str
    field: str = ""
    text: str = ""
    difference: int | None = None  # written less computed, in satang
    other: str | None = None
    likely: Likeness | None = None  # what it and `other` seem to be
    answer: Answer | None = None
    computed: int = 0  # the satang from which `difference` is counted
    is_consequence: bool = False  # another open finding explains it

    @property
    def cause(self) -> str:
        """The key that it shares with the findings that are fixed in the same way."""
        if self.code is Gap.UNMATCHED:
            return f"{self.code}.{self.field}"
        return NO_YEARS if self.code is Gap.SUM_MISMATCH and not self.computed else str(self.code)

    @property
    def is_reported(self) -> bool:
        """Whether pages list it even when it blocks nothing."""
        return self.is_open and not self.is_consequence

    @property
    def about(self) -> str:
        """What tells it from others of its code and field."""
        return self.other or (self.text if self.difference is None else str(self.difference))

    @property
    def key(self) -> str:
        """What a form calls it."""
        return hashlib.sha256(f"{self.uid} {self.code} {self.field} {self.about}".encode()).hexdigest()[:20]

    @property
    def bears_on_total(self) -> bool:
        """Whether mending it can change what the plan asks for."""
        return self.code in ON_THE_TOTAL or (self.code is Gap.UNREADABLE and self.field.startswith("money"))

    @property
    def bears_on_decision(self) -> bool:
        """Whether a committee or signer should weigh it. The other findings are clerical work for the writers."""
        is_money_outside = self.code is Gap.YEAR_OUTSIDE and self.field.startswith("money")
        lacks_issue = self.code in {Gap.UNMATCHED, Gap.LINK_BROKEN} and self.field == Kind.ISSUE
        matters = self.bears_on_total or is_money_outside or lacks_issue or self.code in _ON_THE_DECISION
        return matters and not self.is_consequence

    @property
    def is_open(self) -> bool:
        """Whether it is still to be mended; of two projects that were called the same, one has to go."""
        return self.answer is None or self.counts_twice

    @property
    def counts_twice(self) -> bool:
        """Whether somebody has said that its two projects are one."""
        return self.answer is not None and self.answer.likeness is Likeness.SAME

    @property
    def is_told_apart(self) -> bool:
        """Whether somebody has said that its two projects are two."""
        return self.answer is not None and self.answer.likeness not in {None, Likeness.SAME}
