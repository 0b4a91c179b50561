"""Summarises in one sentence how a process draft changes the schedule of the version in force.

A milestone is a point that plans must reach by a deadline. Its slack is the number of working days to spare, which is
negative if the deadline is missed.
"""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass
from enum import IntEnum
from typing import Final

from flask_babel import gettext as _
from flask_babel import ngettext

from saanphaen.web.core.text.translated_names import translated
from saanphaen.workflows.deadlines.impact.results import (
    DurationSource,
    Milestone,
    MilestoneChange,
    MilestoneVerdict,
    NoScheduleReason,
    ScheduleComparison,
    StepDates,
)

# The code of the milestone at which a plan is submitted for national review.
SUBMISSION: Final = "submission"


class AttentionLevel(IntEnum):
    """How much attention a result needs."""

    UNCHANGED = 0
    CHANGED = 1
    WARNING = 2
    MISSED = 3


@dataclass(frozen=True, slots=True)
class ImpactSummary:
    """One sentence, and the milestone that it is about."""

    level: AttentionLevel
    text: str
    milestone: Milestone | None = None
    advice: str = ""
    step_id: str = ""  # the step that the advice is to shorten


def summarise_comparison(comparison: ScheduleComparison) -> ImpactSummary:
    """Return the most serious effect of a draft. A delay that the version in force already has raises no alarm."""
    changed = [change for change in comparison.milestones if has_changed(change)]
    if missed := _main_milestone(
        change for change in changed if change.verdict in {MilestoneVerdict.NEWLY_MISSED, MilestoneVerdict.LATER}
    ):
        cause = _delaying_step(comparison)
        advice = _advise_on_duration(comparison, cause) if cause else ""
        step_id = cause.element_id if cause else ""
        return ImpactSummary(AttentionLevel.MISSED, _describe_missed(missed), missed.after, advice, step_id)
    if skipped := _main_milestone(change for change in changed if change.after is None):
        text = _("With this draft, plans no longer reach “%(name)s”.", name=translated(skipped.name))
        return ImpactSummary(AttentionLevel.WARNING, text)
    if late := _main_milestone(change for change in changed if change.verdict is MilestoneVerdict.ALREADY_LATE):
        return ImpactSummary(AttentionLevel.WARNING, _describe_missed(late), late.after)
    if tight := _main_milestone(change for change in changed if _same_day_step(change)):
        advice = _("“%(name)s” must be done on the day that it arrives.", name=translated(_same_day_step(tight)))
        return ImpactSummary(AttentionLevel.WARNING, _describe_met(tight), tight.after, advice)
    if met := _main_milestone(changed):
        return ImpactSummary(AttentionLevel.CHANGED, _describe_met(met), met.after)
    return _summarise_duration(comparison)


def has_changed(change: MilestoneChange) -> bool:
    """Return whether the draft changes a milestone's date, slack or risk."""
    before = change.before
    after = change.after
    if before is None or after is None:
        return True
    return (before.date, before.slack, before.at_risk) != (after.date, after.slack, after.at_risk)


def not_calculable(reason: NoScheduleReason, element: str) -> ImpactSummary:
    """Return a summary that explains why a draft's schedule cannot be calculated."""
    causes = {
        NoScheduleReason.NO_PROCESS: _("The deadline impact is unknown, because the draft has no readable diagram."),
        NoScheduleReason.BROKEN_PATH: _(
            "The deadline impact is unknown, because the path does not lead from start to end."
        ),
        NoScheduleReason.UNKNOWN_CALL: _(
            "The deadline impact is unknown, because a called process is missing or calls itself."
        ),
        NoScheduleReason.TOO_LARGE: _(
            "The deadline impact is unknown, because the process has too many or too long steps."
        ),
    }
    remedy = _("Check the step “%(name)s”.", name=translated(element)) if element else ""
    return ImpactSummary(AttentionLevel.WARNING, f"{causes[reason]} {remedy}".strip())


def _main_milestone(changes: Iterable[MilestoneChange]) -> MilestoneChange | None:
    """Choose the milestone to report: the submission, or else the one with the earliest deadline.

    The submission comes first because a plan that misses it also misses the national review.
    """
    return min(changes, key=lambda change: (change.code != SUBMISSION, change.deadline), default=None)


def _same_day_step(change: MilestoneChange) -> str:
    """Return the name of a milestone's own task if the draft leaves it no day."""
    return "" if change.after is None or change.after.slack else _step_without_days(change.after)


def _step_without_days(milestone: Milestone) -> str:
    """Return the name of the last step before a milestone if it has a fixed due date and no days left, or else ""."""
    if not milestone.path.steps:
        return ""
    last = milestone.path.steps[-1]
    return last.name if last.source is DurationSource.FIXED_DATE and not last.days else ""


def _delaying_step(comparison: ScheduleComparison) -> StepDates | None:
    """Return the new or longer step that causes a delay, if there is only one."""
    before = comparison.before
    if before is None or any(milestone.missed for milestone in before.milestones):
        return None
    previous_days = {
        (step.process_id, step.element_id): step.days for step in before.steps if step.source is DurationSource.PERIOD
    }
    late = [step for step in comparison.after.steps if step.source is DurationSource.PERIOD and (step.slack or 0) < 0]
    new = [step for step in late if (step.process_id, step.element_id) not in previous_days]
    causes = new or [step for step in late if step.days > previous_days[step.process_id, step.element_id]]
    return causes[0] if len(causes) == 1 else None


def _advise_on_duration(comparison: ScheduleComparison, cause: StepDates) -> str:
    """Return advice on how long the step that causes a delay may take."""
    # A milestone's own task, such as the signature, keeps one day if it had any.
    had_slack = (
        change.after
        for change in comparison.milestones
        if change.after and (change.before is None or change.before.slack)
    )
    slacks = [milestone.slack - 1 for milestone in had_slack if milestone.missed and _step_without_days(milestone)]
    name = translated(cause.name)
    max_days = cause.days + min([cause.slack or 0, *slacks])
    if max_days <= 0:
        return str(_("The calendar leaves no time for “%(name)s” at this place.", name=name))
    text: str = ngettext(
        "At most %(num)d working day fits for “%(name)s”.",
        "At most %(num)d working days fit for “%(name)s”.",
        max_days,
        name=name,
    )
    return text


def _deadline_name(change: MilestoneChange) -> str:
    if change.code == SUBMISSION:
        return str(_("the submission date"))
    return str(_("the date for “%(name)s”", name=translated(change.name)))


def _describe_missed(change: MilestoneChange) -> str:
    assert change.after is not None
    text: str = ngettext(
        "With this draft, plans miss %(deadline)s by %(num)d working day.",
        "With this draft, plans miss %(deadline)s by %(num)d working days.",
        -change.after.slack,
        deadline=_deadline_name(change),
    )
    if change.before is None or not change.before.missed:
        return text
    already = ngettext(
        "The version in force misses it by %(num)d working day.",
        "The version in force misses it by %(num)d working days.",
        -change.before.slack,
    )
    return f"{text} {already}"


def _describe_met(change: MilestoneChange) -> str:
    assert change.after is not None
    if change.after.at_risk:
        name = _deadline_name(change)
        return str(_("With this draft, plans meet %(deadline)s only if they make up an earlier delay.", deadline=name))
    text: str = ngettext(
        "With this draft, plans meet %(deadline)s with %(num)d working day to spare.",
        "With this draft, plans meet %(deadline)s with %(num)d working days to spare.",
        change.after.slack,
        deadline=_deadline_name(change),
    )
    return text


def _summarise_duration(comparison: ScheduleComparison) -> ImpactSummary:
    before = comparison.before
    after = comparison.after
    if before is None:
        text = ngettext("The process takes %(num)d working day.", "The process takes %(num)d working days.", after.days)
        return ImpactSummary(AttentionLevel.CHANGED, text)
    if before.end != after.end:
        text = ngettext(
            "With this draft, the process takes %(num)d working day instead of %(before)s.",
            "With this draft, the process takes %(num)d working days instead of %(before)s.",
            after.days,
            before=before.days,
        )
        return ImpactSummary(AttentionLevel.CHANGED, text)
    if comparison.milestones:
        return ImpactSummary(AttentionLevel.UNCHANGED, _("This draft changes no milestone date."))
    return ImpactSummary(AttentionLevel.UNCHANGED, _("This draft does not change how long the process takes."))
