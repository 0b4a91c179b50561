"""Decides which findings block an edition at each step. Administrators can change these rules.

A finding is a problem that an automatic check found in a plan, and `Gap` is its kind. The rules reuse the types for
required files: with `Demand.REQUIRED` a finding must be fixed, with `REASON` it may instead be dismissed with a reason,
and with `FREE` it never blocks. A sealed edition has been submitted and is read-only.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import Final

from sqlalchemy import func, select
from sqlalchemy.orm import Session

from saanphaen.engine import Actor, Prepared, UnitOfWork
from saanphaen.workflows.core.database.read_cache import once_per_reading
from saanphaen.workflows.core.errors import N_, DomainError
from saanphaen.workflows.organization.safeguards.last_administrator import lock_administration
from saanphaen.workflows.organization.safeguards.two_person_rule import enforce_two_person_rule
from saanphaen.workflows.plans.content.checks.alignment import load_reference_trees
from saanphaen.workflows.plans.content.checks.cited_baselines import baseline_findings
from saanphaen.workflows.plans.content.checks.findings import PLAN_LEVEL_GAPS, ContentFinding, Gap, all_findings
from saanphaen.workflows.plans.content.checks.funding_findings import funding_findings
from saanphaen.workflows.plans.content.checks.lesson_findings import lesson_findings
from saanphaen.workflows.plans.content.checks.live_findings import live_findings
from saanphaen.workflows.plans.content.editing.comments import CommentsOpen, open_comments
from saanphaen.workflows.plans.content.errors import ImageUnavailable, SealBroken
from saanphaen.workflows.plans.content.models import FindingRule
from saanphaen.workflows.plans.content.objects.rows import content_from_file
from saanphaen.workflows.plans.content.objects.tree import Content
from saanphaen.workflows.plans.content.offers.merged import find_stray_offer_parts
from saanphaen.workflows.plans.content.queries import EditionContent, content_file
from saanphaen.workflows.plans.content.storage.funder_answers import FundersUnconfirmed, unconfirmed_sources
from saanphaen.workflows.plans.content.storage.images import ensure_images_intact
from saanphaen.workflows.plans.content.storage.sealing import read_content_bytes
from saanphaen.workflows.plans.editions.required_files import (
    ACTION_PLAN_RESOLUTION_STEP,
    PLAN_MEETING_STEP,
    RANK_PROJECTS_STEP,
    SENDING_STEPS,
    Demand,
    FileRequirement,
    RuleChanged,
    SendingStep,
    signing_step_for,
)
from saanphaen.workflows.plans.models import Document, Edition, PlanFile
from saanphaen.workflows.plans.states import EditionState

SUBMISSION_STEPS: Final = (*SENDING_STEPS, PLAN_MEETING_STEP, ACTION_PLAN_RESOLUTION_STEP)
MISPRINTS: Final = (
    Gap.NO_NAME,
    Gap.UNREADABLE,
    Gap.SMALL_AMOUNT,
    Gap.SUM_MISMATCH,
    Gap.YEAR_OUTSIDE,
    Gap.PERIOD_REVERSED,
)
"""Findings that would print wrongly. Gaps in the plan's logic only warn, unless an administrator changes that."""
_STRICTEST_FIRST: Final = (Demand.REQUIRED, Demand.REASON, Demand.FREE)
_NON_BLOCKING_RULE: Final = FileRequirement(Demand.FREE)
_DEFAULT_RULES: Final = dict.fromkeys(
    (*MISPRINTS, Gap.BASELINE_EXPIRED, Gap.BASELINE_PART_YEAR), FileRequirement(Demand.REASON)
) | {
    Gap.OPEN_COMMENT: FileRequirement(Demand.REQUIRED),
    Gap.LIVE_UNRELEASED: FileRequirement(Demand.REQUIRED),
    Gap.LIVE_BROKEN: FileRequirement(Demand.REQUIRED),
    Gap.LIVE_BEHIND: FileRequirement(Demand.REASON),
}
_LATEST_RULE_IDS: Final = select(func.max(FindingRule.id)).group_by(
    FindingRule.process_id, FindingRule.element_id, FindingRule.code
)
_CURRENT_RULES_QUERY: Final = Prepared(select(FindingRule.__table__).where(FindingRule.id.in_(_LATEST_RULE_IDS)))


class FindingsBlock(DomainError):
    """Expected content without findings that block this step, but it has some; fix them, or set them aside."""

    code = "findings_block"
    user_message = N_("The content has findings that block this step. Fix them, or ask a planner to dismiss them.")


def rules_at(session: Session, step: SendingStep) -> dict[Gap, FileRequirement]:
    """Return a step's rule for each kind of finding: it must be fixed, be fixed or dismissed, or is ignored."""
    return _effective_rules(step, _load_overrides(session))


@once_per_reading
def _load_overrides(session: Session) -> dict[tuple[str, str, str], FileRequirement]:
    """Return the rules that administrators have set, by process, element and kind of finding."""
    session.flush()
    return {
        (row["process_id"], row["element_id"], row["code"]): FileRequirement(
            Demand(row["demand"]), row["actor"], row["at"], row["request_id"]
        )
        for row in _CURRENT_RULES_QUERY.rows(session.connection(), {})
    }


def _effective_rules(
    step: SendingStep, overrides: Mapping[tuple[str, str, str], FileRequirement]
) -> dict[Gap, FileRequirement]:
    # Ranking uses the rules of the committee's resolution, so that the planner learns early what would block it.
    step = ACTION_PLAN_RESOLUTION_STEP if step == RANK_PROJECTS_STEP else step
    defaults = _DEFAULT_RULES if step in SUBMISSION_STEPS else {}
    return {
        gap: overrides.get((step.process_id, step.element_id, gap)) or defaults.get(gap, _NON_BLOCKING_RULE)
        for gap in Gap
    }


def strictest_rules(session: Session, document: Document) -> dict[Gap, FileRequirement]:
    """Return the strictest rule for each kind of finding among the steps that a plan passes through."""
    signing_step = signing_step_for(document)
    steps = [step for step in SUBMISSION_STEPS if step.process_id in {signing_step.process_id, "consultation"}]
    overrides = _load_overrides(session)
    rules_by_step = [_effective_rules(step, overrides) for step in (*steps, signing_step)]
    return {
        gap: min((rules[gap] for rules in rules_by_step), key=lambda rule: _STRICTEST_FIRST.index(rule.demand))
        for gap in Gap
    }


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
    """Change how strictly a kind of finding blocks a step, and return whether the rule changed.

    Raises:
        RuleChanged: Somebody else has changed the rule to a value other than `seen` and `demand`.
    """
    lock_administration(session)
    enforce_two_person_rule(session, actor, "findings")
    present = rules_at(session, step)[gap].demand
    if present is demand:
        return False
    if seen not in {None, present}:
        raise RuleChanged(f"Expected {gap} to be {seen} at {step.element_id}, but it is {present}.")
    actor_columns = {"actor": actor.id, "capacity": actor.capacity, "at": now}
    session.add(
        FindingRule(process_id=step.process_id, element_id=step.element_id, code=gap, demand=demand, **actor_columns)
    )
    session.flush()
    return True


def filter_blocking(findings: Iterable[ContentFinding], rules: Mapping[Gap, FileRequirement]) -> list[ContentFinding]:
    """Return the findings that block an edition. Projects confirmed as distinct never block."""
    return [
        finding
        for finding in findings
        if (rules[finding.code].demand is Demand.REASON and finding.is_open)
        or (rules[finding.code].demand is Demand.REQUIRED and not finding.is_confirmed_distinct)
    ]


def comments_block(rules: Mapping[Gap, FileRequirement]) -> bool:
    """Return whether open comments block an edition. Resolving a comment counts as dismissing it."""
    return rules[Gap.OPEN_COMMENT].demand is not Demand.FREE


def check_content_file(
    session: Session, file: PlanFile, file_bytes: bytes | None = None
) -> tuple[Content, list[ContentFinding]]:
    """Return a file's content and all its findings, including answered ones.

    Callers that already have the result of `read_content_bytes` can pass it as `file_bytes`.

    Raises:
        SealBroken: The file differs from what was sealed.
    """
    content = content_from_file(file_bytes or read_content_bytes(session, file))
    sealed_at = session.get_one(Edition, file.edition_id).sealed_at
    strays = find_stray_offer_parts(session, content, sealed_at=sealed_at)
    baselines = baseline_findings(session, content, sealed=sealed_at is not None)
    trees = load_reference_trees(session, content, sealed_at=sealed_at)
    # Live blocks are the charts and tables that follow the current data.
    live = live_findings(session, content, sealed=sealed_at is not None) + funding_findings(session, content)
    if not sealed_at:
        live += lesson_findings(session, content)
    return content, all_findings(content, trees, stray_uids=strays, baselines=baselines, live=live)


def open_findings(read: UnitOfWork, edition_content: EditionContent) -> list[ContentFinding]:
    """Return an edition's open findings, checked against the reference trees that apply to it."""
    _edition, file = content_file(read, edition_content.content.frame.plan, edition_content.edition)
    return [finding for finding in check_content_file(read.session, file, edition_content.file)[1] if finding.is_open]


def find_submission_errors(session: Session, file: PlanFile, step: SendingStep) -> Iterator[DomainError]:
    """Yield an error for each reason why a content file may not pass a step."""
    rules = rules_at(session, step)
    if comments_block(rules) and (comments := open_comments(session, file.document_id)):
        yield CommentsOpen(count=len(comments), plan=session.get_one(Document, file.document_id).plan_key)
    try:
        file_bytes = read_content_bytes(session, file)
        ensure_images_intact(session, file, file_bytes)
        if session.get_one(Edition, file.edition_id).state == EditionState.DRAFT:
            draft = content_from_file(file_bytes)
            if sources := unconfirmed_sources(session, draft):
                yield FundersUnconfirmed(count=len(sources), plan=draft.frame.plan)
        if any(rule.demand is not Demand.FREE for rule in rules.values()):
            content, findings = check_content_file(session, file, file_bytes)
            if blocking := filter_blocking(findings, rules):
                yield _findings_error(content, blocking, step, session.get_one(Edition, file.edition_id))
    except (SealBroken, ImageUnavailable) as error:
        yield error


def _findings_error(
    content: Content, findings: Sequence[ContentFinding], step: SendingStep, edition: Edition
) -> FindingsBlock:
    """Return the error for blocking findings. Its facts describe the first, so that any page can name it."""
    first = findings[0]
    body = None if first.code in PLAN_LEVEL_GAPS else content.items[first.uid].body
    codes = ", ".join(dict.fromkeys(finding.code for finding in findings))
    return FindingsBlock(
        f"Expected no finding that blocks {step.element_id}, but got: {codes}.",
        count=len(findings),
        plan=content.frame.plan,
        is_sealed=edition.state != EditionState.DRAFT,
        gap=str(first.code),
        uid=first.uid,
        kind=str(body.kind) if body is not None else "",
        name=body.name.strip() if body is not None else "",
    )
