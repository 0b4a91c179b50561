"""Groups findings by cause, so that many can be shown as one line with a count and a remedy.

A finding is a problem that an automatic check found in a plan's content, and `Gap` lists the kinds of problem.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping
from dataclasses import dataclass
from typing import Final, Generic, TypeVar

from flask_babel import LazyString
from flask_babel import lazy_gettext as _l

from saanphaen.web.core.text.plan_content import COUNTED_GAPS
from saanphaen.workflows.plans.content.checks.finding_types import CITATION_GAPS, NO_YEARS
from saanphaen.workflows.plans.content.checks.findings import ContentFinding, Gap

T = TypeVar("T")

_MAX_LISTED_SEPARATELY: Final = 3
_CAUSES: Final[Mapping[str, LazyString]] = {
    NO_YEARS: _l("Projects with a total but no yearly amounts, which the plan's total leaves out"),
    "unmatched.issue": _l("Entries that name a development issue that the plan does not have"),
    "unmatched.guideline": _l("Entries that name a guideline that the plan does not have"),
    "unmatched.programme": _l("Entries that name a programme that the plan does not have"),
    "unmatched.unit": _l("Entries whose office is not in the register"),
    "unmatched.place": _l("Entries whose location is not recognised"),
}
_REMEDIES: Final[Mapping[Gap, LazyString]] = {
    Gap.NO_NAME: _l("Give each a name, or remove it."),
    **dict.fromkeys((Gap.UNREADABLE, Gap.SMALL_AMOUNT), _l("Type each number again.")),
    Gap.UNMATCHED: _l("Match each name once, for all projects."),
    **dict.fromkeys((Gap.LINK_BROKEN, Gap.NODE_DROPPED, Gap.NODE_UNKNOWN), _l("Choose again what each serves.")),
    **dict.fromkeys((Gap.LIVE_UNRELEASED, Gap.LIVE_BEHIND), _l("Open any of them to release all the data together.")),
    **dict.fromkeys((Gap.LIVE_BROKEN, Gap.TABLE_TOTAL, Gap.STALE_MENTION), _l("Open each, and correct it.")),
    Gap.PERSONAL_DATA: _l("Open each chapter, and remove the numbers that belong to private persons."),
    Gap.LESSONS_UNANSWERED: _l("Use each lesson, or decline it with a reason."),
    Gap.EMPTY_CHAPTER: _l("Write them, or import their text from Word."),
    **dict.fromkeys(
        (
            Gap.PLAN_WITHOUT_TARGET,
            Gap.PLAN_WITHOUT_ISSUE,
            Gap.PLAN_ONLY_PROJECTS,
            Gap.ISSUE_WITHOUT_GUIDELINE,
            Gap.ISSUE_WITHOUT_INDICATOR,
            Gap.PROJECT_WITHOUT_ACTIVITY,
            Gap.NO_BASELINE,
            Gap.NO_SOURCE,
            Gap.NO_TARGET,
        ),
        _l("Open each, and add what it lacks."),
    ),
    **dict.fromkeys(
        (Gap.NEED_WITHOUT_ISSUE, Gap.ISSUE_WITHOUT_NEED), _l("Choose for each need the issue that answers it.")
    ),
    **dict.fromkeys(
        (Gap.ISSUE_NOT_ALIGNED, Gap.ISSUE_NOT_REGIONAL, Gap.ISSUE_NOT_NATIONAL),
        _l("Link each to the regional and national levels."),
    ),
    **dict.fromkeys(
        (Gap.GUIDELINE_WITHOUT_PROJECT, Gap.INDICATOR_WITHOUT_PROJECT, Gap.SET_WITHOUT_PROJECT),
        _l("Choose each on the page of a project, or remove it."),
    ),
    **dict.fromkeys(
        (Gap.PROJECT_WITHOUT_ISSUE, Gap.PROJECT_WITHOUT_GUIDELINE, Gap.PROJECT_WITHOUT_INDICATOR),
        _l("Match the typed names, or choose one of the plan on each project's page."),
    ),
    **dict.fromkeys(
        (Gap.BRIEF_INCOMPLETE, Gap.NO_PLACE, Gap.NO_OFFICE, Gap.NO_MONEY),
        _l("Fill it in on each project's page, or for many at once in the exported workbook."),
    ),
    **dict.fromkeys(CITATION_GAPS, _l("Update each baseline, or give a reason for keeping it.")),
    Gap.IN_CLUSTER_PLAN: _l("Remove each, or change its funding source."),
    Gap.SUM_MISMATCH: _l("Correct the total or the years of each."),
    **dict.fromkeys(
        (
            Gap.TARGET_GOES_BACK,
            Gap.TARGET_SURPASSED,
            Gap.GUIDELINE_OF_OTHER_ISSUE,
            Gap.POINT_SWAPPED,
            Gap.ONE_PROVINCE,
            Gap.LEFT_OF_OFFER,
            Gap.ABOVE_PLAN,
            Gap.YEAR_OUTSIDE,
            Gap.PERIOD_REVERSED,
            Gap.OPEN_COMMENT,
        ),
        _l("Open each, and correct it."),
    ),
    **dict.fromkeys((Gap.DUPLICATE, Gap.ALIKE), _l("Compare each pair, and record how they are related.")),
}


@dataclass(frozen=True, slots=True)
class FindingGroup(Generic[T]):
    """The findings that share a cause."""

    first: ContentFinding
    # The caller's display item for each finding in the group.
    lines: list[T]

    @property
    def code(self) -> Gap:
        """The kind of the findings."""
        return self.first.code

    @property
    def are_many(self) -> bool:
        """Whether there are so many findings that they are summarised in one line."""
        return len(self.lines) > _MAX_LISTED_SEPARATELY

    @property
    def words(self) -> str:
        """The title of the findings' common cause."""
        return cause_title(self.first)

    @property
    def remedy(self) -> str:
        """Advice on how to fix the findings."""
        return str(_REMEDIES[self.code])


def cause_title(finding: ContentFinding) -> str:
    """Return the title of a finding's cause."""
    return str(_CAUSES.get(finding.cause) or COUNTED_GAPS[finding.code])


def by_cause(lines: Iterable[T], finding_of: Callable[[T], ContentFinding]) -> list[FindingGroup[T]]:
    """Group findings by cause, in the order in which the causes first appear."""
    causes: dict[str, list[T]] = {}
    for line in lines:
        causes.setdefault(finding_of(line).cause, []).append(line)
    return [FindingGroup(finding_of(group[0]), group) for group in causes.values()]
