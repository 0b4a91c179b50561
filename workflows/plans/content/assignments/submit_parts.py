"""Checks a part that an office submits for errors that would print wrongly, and notifies the writers."""

from __future__ import annotations

import datetime as dt
from dataclasses import dataclass
from typing import Final

from sqlalchemy import select
from sqlalchemy.orm import Session

import engine
from workflows.core.database.handler_context import Acting
from workflows.notifications.kinds import MessageKind
from workflows.notifications.messages import Notice, notify
from workflows.organization.positions.capacities import holders_of_any
from workflows.plans.content.checks.alignment import trees_of
from workflows.plans.content.checks.blocking_rules import (
    MISPRINTS,
    FindingsBlock,
    blocking,
    comments_block,
    rules_on_the_way,
)
from workflows.plans.content.checks.cited_baselines import baseline_findings
from workflows.plans.content.checks.findings import OF_THE_PLAN, Finding, Gap, all_findings
from workflows.plans.content.editing.comments import CommentsOpen, open_comments
from workflows.plans.content.models import ContentAssignment
from workflows.plans.content.objects.tree import Content
from workflows.plans.content.ownership.assigned_parts import NOBODY, Assigned
from workflows.plans.content.ownership.contract import CONTRACT, HAND_IN
from workflows.plans.content.ownership.office_shares import Share
from workflows.plans.content.storage.cache import content_of
from workflows.plans.editions.lifecycle import drafters_of
from workflows.plans.models import Document
from workflows.processes.bindings.binding import Binding, Effects


@dataclass(frozen=True, slots=True)
class Part:
    """The part of a plan that an office is about to submit, with its findings and comments."""

    uid: str
    document: Document
    whole: Content
    share: Share
    in_the_way: list[Finding]  # findings that block the plan and that the office can fix by itself
    others: list[Finding]  # further open findings
    comments: int  # the number of open comments on the part that the office must resolve
    comments_block: bool


def is_for_an_office(finding: Finding) -> bool:
    """Return whether an office can fix a finding. Offices cannot edit links to higher-level plans."""
    return finding.code not in (*OF_THE_PLAN, Gap.ISSUE_WITHOUT_NEED) and finding.field != "alignments"


def part_of_run(session: Session, instance_id: str) -> Part | None:
    """Return the part that a process instance is about, or None if it is no longer assigned."""
    assignment = session.scalar(
        select(ContentAssignment).filter_by(run=instance_id).where(ContentAssignment.position != NOBODY)
    )
    if assignment is None:
        return None
    document = session.get_one(Document, assignment.document_id)
    content = content_of(session, document)
    share = Share.of(
        session, content, {assignment.uid: Assigned(assignment.uid, assignment.position, instance_id, None)}
    )
    findings = all_findings(content, trees_of(session, content), baselines=baseline_findings(session, content))
    office_findings = [finding for finding in findings if finding.is_open and share.has(content, finding.uid)]
    office_findings = list(filter(is_for_an_office, office_findings))
    rules = rules_on_the_way(session, document)
    blocking_findings = [finding for finding in blocking(office_findings, rules) if finding.code in MISPRINTS]
    office_comments = (
        comment for comment in open_comments(session, document.id) if comment.owner_position == assignment.position
    )
    comment_count = sum(share.has(content, comment.uid) for comment in office_comments)
    other_findings = [
        finding for finding in office_findings if finding.is_reported and finding not in blocking_findings
    ]
    return Part(
        assignment.uid,
        document,
        content,
        share,
        blocking_findings,
        other_findings,
        comment_count,
        comments_block(rules),
    )


def _hand_in(acting: Acting, assignment: ContentAssignment, event: engine.events.TaskCompleted) -> None:
    """Check a submitted part, and notify the plan's writers.

    Raises:
        FindingsBlock: The part has findings that would block the plan.
        CommentsOpen: The part has open comments that the office must resolve.
    """
    if (part := part_of_run(acting.session, assignment.run)) is None:
        return
    if findings := part.in_the_way:
        codes = ", ".join(dict.fromkeys(finding.code for finding in findings))
        raise FindingsBlock(f"Expected a part without findings that block, but got: {codes}.", count=len(findings))
    if part.comments and part.comments_block:
        raise CommentsOpen(count=part.comments)
    facts = {"name": part.whole.items[part.uid].body.name, "part": part.uid, "office": part.share.office.name}
    facts["reason"] = str(event.variables.get("comment") or "")
    tell_of_part(acting.session, part.document, drafters_of(part.document), facts, run=assignment.run, now=acting.now)


def tell_of_part(
    session: Session, document: Document, position: str, facts: dict[str, str], *, run: str, now: dt.datetime
) -> None:
    """Notify the holders of a position that a part was submitted or withdrawn."""
    notice_facts = {"business_key": document.plan_key, "group": position, "as": "concerned", **facts}
    people = sorted({holder.person for holder in holders_of_any(session, [position], now)})
    key = f"part:{run}:{now.isoformat()}"
    notify(
        session,
        [Notice(person_id=person_id, kind=MessageKind.PLAN_PART, key=key, facts=notice_facts) for person_id in people],
        now=now,
    )


PART: Final[Binding[ContentAssignment]] = Binding(
    CONTRACT,
    ContentAssignment.run,
    {HAND_IN: Effects(completed=_hand_in)},
)
