"""Which finding keeps an edition back at which step: a table that administrators change."""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterable, Iterator, Mapping
from typing import Final

from sqlalchemy import func, select
from sqlalchemy.orm import Session

from engine import Actor, Prepared, UnitOfWork
from workflows.core.database.read_cache import once_per_reading
from workflows.core.errors import DomainError
from workflows.organization.safeguards.last_administrator import take_turns
from workflows.organization.safeguards.two_person_rule import guard
from workflows.plans.content.checks.alignment import trees_of
from workflows.plans.content.checks.cited_baselines import baseline_findings
from workflows.plans.content.checks.findings import Finding, Gap, all_findings
from workflows.plans.content.checks.lesson_findings import lesson_findings
from workflows.plans.content.checks.live_findings import live_findings
from workflows.plans.content.editing.comments import CommentsOpen, open_comments
from workflows.plans.content.errors import ImageUnavailable, SealBroken
from workflows.plans.content.models import FindingRule
from workflows.plans.content.objects.rows import from_file
from workflows.plans.content.objects.tree import Content
from workflows.plans.content.offers.merged import strays_in
from workflows.plans.content.queries import EditionContent, content_file
from workflows.plans.content.storage.images import ensure_images_intact
from workflows.plans.content.storage.sealing import bytes_of
from workflows.plans.editions.required_files import (
    MEETING,
    RANKING,
    RESOLVING,
    SENDING_STEPS,
    Demand,
    Rule,
    RuleChanged,
    SendingStep,
    signing_of,
)
from workflows.plans.models import Document, Edition, PlanFile

HANDING_OVER: Final = (*SENDING_STEPS, MEETING, RESOLVING)
MISPRINTS: Final = (
    Gap.NO_NAME, Gap.UNREADABLE, Gap.SMALL_AMOUNT, Gap.SUM_MISMATCH, Gap.YEAR_OUTSIDE, Gap.PERIOD_REVERSED,
)  # fmt: skip
"""What would print wrongly. Gaps of the chain only warn, until an administrator says otherwise."""
_STRICTEST_FIRST: Final = (Demand.REQUIRED, Demand.REASON, Demand.FREE)
_FREE: Final = Rule(Demand.FREE)
_SHIPPED: Final = dict.fromkeys((*MISPRINTS, Gap.BASELINE_EXPIRED, Gap.BASELINE_PART_YEAR), Rule(Demand.REASON)) | {
    Gap.OPEN_COMMENT: Rule(Demand.REQUIRED),
    Gap.LIVE_UNRELEASED: Rule(Demand.REQUIRED),
    Gap.LIVE_BROKEN: Rule(Demand.REQUIRED),
    Gap.LIVE_BEHIND: Rule(Demand.REASON),
}
_LATEST: Final = select(func.max(FindingRule.id)).group_by(
    FindingRule.process_id, FindingRule.element_id, FindingRule.code
)
_IN_FORCE: Final = Prepared(select(FindingRule.__table__).where(FindingRule.id.in_(_LATEST)))


class FindingsBlock(DomainError):
    """Expected content without findings that block this step, but it has some; mend them, or set them aside."""

    code = "findings_block"


def rules_at(session: Session, step: SendingStep) -> dict[Gap, Rule]:
    """Return what a step asks of each kind of finding: that it is mended, mended or set aside, or nothing."""
    return _rules(step, _changed(session))


@once_per_reading
def _changed(session: Session) -> dict[tuple[str, str, str], Rule]:
    """Return what administrators have set, by process, element and kind of finding."""
    session.flush()
    return {
        (row["process_id"], row["element_id"], row["code"]): Rule(
            Demand(row["demand"]), row["actor"], row["at"], row["request_id"]
        )
        for row in _IN_FORCE.rows(session.connection(), {})
    }


def _rules(step: SendingStep, changed: Mapping[tuple[str, str, str], Rule]) -> dict[Gap, Rule]:
    step = RESOLVING if step == RANKING else step  # the planner learns before the meeting what would block it
    shipped = _SHIPPED if step in HANDING_OVER else {}
    return {gap: changed.get((step.process_id, step.element_id, gap)) or shipped.get(gap, _FREE) for gap in Gap}


def rules_on_the_way(session: Session, document: Document) -> dict[Gap, Rule]:
    """Return the strictest that any step on a plan's way asks of each kind of finding."""
    signing = signing_of(document)
    steps = [one for one in HANDING_OVER if one.process_id in {signing.process_id, "consultation"}]
    changed = _changed(session)
    tables = [_rules(step, changed) for step in (*steps, signing)]
    return {gap: min((one[gap] for one in tables), key=lambda rule: _STRICTEST_FIRST.index(rule.demand)) for gap in Gap}


def change_rule(
    session: Session,
    step: SendingStep,
    gap: Gap,
    demand: Demand,
    *,
    seen: Demand | None,
    actor: Actor,
    now: dt.datetime,
) -> bool:
    """Let a kind of finding block a step more or less than until now; False when it is so already.

    Raises:
        RuleChanged: What was `seen` holds no longer, and somebody else has changed it to a third.
    """
    take_turns(session)
    guard(session, actor, "findings")
    present = rules_at(session, step)[gap].demand
    if present is demand:
        return False
    if seen not in {None, present}:
        raise RuleChanged(f"Expected {gap} to be {seen} at {step.element_id}, but it is {present}.")
    who = {"actor": actor.id, "capacity": actor.capacity, "at": now}
    session.add(FindingRule(process_id=step.process_id, element_id=step.element_id, code=gap, demand=demand, **who))
    session.flush()
    return True


def blocking(findings: Iterable[Finding], rules: Mapping[Gap, Rule]) -> list[Finding]:
    """Return those that keep an edition back; two projects that were told apart are no finding any more."""
    return [
        one
        for one in findings
        if (rules[one.code].demand is Demand.REASON and one.is_open)
        or (rules[one.code].demand is Demand.REQUIRED and not one.is_told_apart)
    ]


def comments_block(rules: Mapping[Gap, Rule]) -> bool:
    """Tell whether open comments keep an edition back; to settle one is to set it aside."""
    return rules[Gap.OPEN_COMMENT].demand is not Demand.FREE


def examined(session: Session, file: PlanFile, written: bytes | None = None) -> tuple[Content, list[Finding]]:
    """Return a file of content with all its findings, answered ones too; `written` is its `bytes_of`, if at hand.

    Raises:
        SealBroken: It is not what was sealed.
    """
    content = from_file(written or bytes_of(session, file))
    sealed_at = session.get_one(Edition, file.edition_id).sealed_at
    strays = strays_in(session, content, sealed_at=sealed_at)
    baselines = baseline_findings(session, content, sealed=sealed_at is not None)
    trees = trees_of(session, content, sealed_at=sealed_at)
    live = live_findings(session, content, sealed=sealed_at is not None)
    live += [] if sealed_at else lesson_findings(session, content)
    return content, all_findings(content, trees, strays=strays, baselines=baselines, live=live)


def open_findings(read: UnitOfWork, found: EditionContent) -> list[Finding]:
    """Return what is to mend in an edition, measured by the trees that hold for it."""
    _edition, file = content_file(read, found.content.frame.plan, found.edition)
    return [one for one in examined(read.session, file, found.file)[1] if one.is_open]


def objections(session: Session, file: PlanFile, step: SendingStep) -> Iterator[DomainError]:
    """Yield for what a file of content does not pass a step (plans.written.Examiner)."""
    rules = rules_at(session, step)
    if comments_block(rules) and (waiting := open_comments(session, file.document_id)):
        yield CommentsOpen(count=len(waiting))
    try:
        written = bytes_of(session, file)
        ensure_images_intact(session, file, written)
        may_block = any(rule.demand is not Demand.FREE for rule in rules.values())
        if may_block and (found := blocking(examined(session, file, written)[1], rules)):
            codes = ", ".join(dict.fromkeys(one.code for one in found))
            yield FindingsBlock(
                f"Expected no finding that blocks {step.element_id}, but got: {codes}.", count=len(found)
            )
    except (SealBroken, ImageUnavailable) as broken:
        yield broken
