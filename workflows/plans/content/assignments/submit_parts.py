"""Checks a part that an office submits for errors that would print wrongly, and notifies the writers.

A part is a piece of a plan that was assigned to an office, in a process instance whose ID is stored as `run`. A finding
is a problem that an automatic check found, and `Gap` lists the kinds of findings.
"""

from __future__ import annotations

from dataclasses import dataclass
from typing import Final

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen import engine
from saanphaen.workflows.core.database.entry_notes.commands import note_withdrawal
from saanphaen.workflows.core.database.handler_context import ActorContext
from saanphaen.workflows.notifications.muting import withdraw
from saanphaen.workflows.organization.positions.capacities import holders_of_any
from saanphaen.workflows.plans.content.assignments.open_returns import last_closed_at
from saanphaen.workflows.plans.content.checks.alignment import load_reference_trees
from saanphaen.workflows.plans.content.checks.blocking_rules import (
    MISPRINTS,
    FindingsBlock,
    comments_block,
    filter_blocking,
    strictest_rules,
)
from saanphaen.workflows.plans.content.checks.cited_baselines import baseline_findings
from saanphaen.workflows.plans.content.checks.findings import PLAN_LEVEL_GAPS, ContentFinding, Gap, all_findings
from saanphaen.workflows.plans.content.editing.comments import CommentsOpen, open_comments
from saanphaen.workflows.plans.content.models import ContentAssignment
from saanphaen.workflows.plans.content.objects.tree import Content
from saanphaen.workflows.plans.content.ownership.assigned_parts import NO_POSITION, AssignedPart
from saanphaen.workflows.plans.content.ownership.contract import CONTRACT, SUBMIT_PART
from saanphaen.workflows.plans.content.ownership.notifications import notify_about_part, part_notice_key
from saanphaen.workflows.plans.content.ownership.office_shares import OfficeShare
from saanphaen.workflows.plans.content.ownership.withdrawals import PART_SUBMISSION_ENTRY
from saanphaen.workflows.plans.content.storage.cache import get_working_content
from saanphaen.workflows.plans.editions.lifecycle import planner_group_of
from saanphaen.workflows.plans.models import Document, Edition
from saanphaen.workflows.plans.states import FINAL_STATES
from saanphaen.workflows.processes.bindings.binding import ActionEffects, Binding
from saanphaen.workflows.processes.final_steps import Dependent, built_on


@dataclass(frozen=True, slots=True)
class PartSubmission:
    """The part of a plan that an office is about to submit, with its findings and comments."""

    uid: str
    document: Document
    plan_content: Content
    # the objects of the plan that belong to the office
    share: OfficeShare
    blocking_findings: list[ContentFinding]  # findings that block the plan and that the office can fix by itself
    other_findings: list[ContentFinding]  # further open findings
    open_comment_count: int  # the number of open comments on the part that the office must resolve
    # whether open comments prevent the submission
    comments_block: bool


def is_fixable_by_office(finding: ContentFinding) -> bool:
    """Return whether an office can fix a finding. Offices cannot edit links to higher-level plans."""
    return finding.code not in (*PLAN_LEVEL_GAPS, Gap.ISSUE_WITHOUT_NEED) and finding.field != "alignments"


def find_part_submission(session: Session, instance_id: str) -> PartSubmission | None:
    """Return the part that a process instance is about, or None if it is no longer assigned."""
    assignment = session.scalar(
        select(ContentAssignment).filter_by(run=instance_id).where(ContentAssignment.position != NO_POSITION)
    )
    if assignment is None:
        return None
    document = session.get_one(Document, assignment.document_id)
    content = get_working_content(session, document)
    share = OfficeShare.of(
        session, content, {assignment.uid: AssignedPart(assignment.uid, assignment.position, instance_id, None)}
    )
    findings = all_findings(
        content, load_reference_trees(session, content), baselines=baseline_findings(session, content)
    )
    office_findings = [finding for finding in findings if finding.is_open and share.has(content, finding.uid)]
    office_findings = list(filter(is_fixable_by_office, office_findings))
    rules = strictest_rules(session, document)
    blocking_findings = [finding for finding in filter_blocking(office_findings, rules) if finding.code in MISPRINTS]
    office_comments = (
        comment for comment in open_comments(session, document.id) if comment.owner_position == assignment.position
    )
    comment_count = sum(share.has(content, comment.uid) for comment in office_comments)
    other_findings = [
        finding for finding in office_findings if finding.is_reported and finding not in blocking_findings
    ]
    return PartSubmission(
        assignment.uid,
        document,
        content,
        share,
        blocking_findings,
        other_findings,
        comment_count,
        comments_block(rules),
    )


def _submit_part(acting: ActorContext, assignment: ContentAssignment, event: engine.events.TaskCompleted) -> None:
    """Check a submitted part, and notify the plan's writers.

    Raises:
        FindingsBlock: The part has findings that would block the plan.
        CommentsOpen: The part has open comments that the office must resolve.
    """
    if (part := find_part_submission(acting.session, assignment.run)) is None:
        return
    if findings := part.blocking_findings:
        codes = ", ".join(dict.fromkeys(finding.code for finding in findings))
        raise FindingsBlock(f"Expected a part without findings that block, but got: {codes}.", count=len(findings))
    if part.open_comment_count and part.comments_block:
        raise CommentsOpen(count=part.open_comment_count)
    facts = {"name": part.plan_content.items[part.uid].body.name, "part": part.uid, "office": part.share.office.name}
    facts["reason"] = str(event.variables.get("comment") or "")
    notify_about_part(
        acting.session,
        part.document,
        planner_group_of(part.document),
        facts,
        instance_id=assignment.run,
        now=acting.now,
    )


def _withdraw_submission(
    acting: ActorContext, assignment: ContentAssignment, event: engine.events.TaskReopened
) -> None:
    """Withdraw the writers' notification, or raise `TaskFollowed` if the plan has moved on since the submission."""
    if event.completed_at is None:
        return
    session = acting.session
    sealing_times = select(Edition.sealed_at).filter_by(document_id=assignment.document_id).with_for_update()
    if any(sealed_at and sealed_at >= event.completed_at for sealed_at in session.scalars(sealing_times).all()):
        raise built_on(Dependent.RECORD)
    plan = session.get_one(Document, assignment.document_id)
    closed_at = last_closed_at(session, plan.id)
    if plan.state in FINAL_STATES or (closed_at and closed_at >= event.completed_at):
        raise built_on(Dependent.RECORD)
    note_withdrawal(acting, PART_SUBMISSION_ENTRY, f"{plan.id}:{assignment.uid}", event.reason)
    writers = planner_group_of(plan)
    people = {holder.person for holder in holders_of_any(session, [writers], acting.now)}
    withdraw(session, people, part_notice_key(assignment.run, event.completed_at), now=acting.now)


PART_BINDING: Final[Binding[ContentAssignment]] = Binding(
    CONTRACT,
    ContentAssignment.run,
    {SUBMIT_PART: ActionEffects(completed=_submit_part, undone=_withdraw_submission)},
    can_resume=True,
)
