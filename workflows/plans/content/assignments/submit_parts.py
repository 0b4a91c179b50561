"""An office hands its part in: not with what would print wrongly, and the plan's writers are told."""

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
    """What an office would hand in."""

    uid: str
    document: Document
    whole: Content
    share: Share
    in_the_way: list[Finding]  # what blocks the plan, and the office can mend by itself
    others: list[Finding]  # further open findings
    comments: int  # open ones on it that the office is to see to
    comments_block: bool


def is_for_an_office(finding: Finding) -> bool:
    """Tell whether an office has a field in which to mend a finding; it has no links to the levels above."""
    return finding.code not in (*OF_THE_PLAN, Gap.ISSUE_WITHOUT_NEED) and finding.field != "alignments"


def part_of_run(session: Session, run: str) -> Part | None:
    """Return the part that a run is about; None where no office has it any more."""
    row = session.scalar(select(ContentAssignment).filter_by(run=run).where(ContentAssignment.position != NOBODY))
    if row is None:
        return None
    document = session.get_one(Document, row.document_id)
    whole = content_of(session, document)
    share = Share.of(session, whole, {row.uid: Assigned(row.uid, row.position, run, None)})
    found = all_findings(whole, trees_of(session, whole), baselines=baseline_findings(session, whole))
    own = [one for one in found if one.is_open and share.has(whole, one.uid)]
    own = list(filter(is_for_an_office, own))
    rules = rules_on_the_way(session, document)
    blocks = [one for one in blocking(own, rules) if one.code in MISPRINTS]
    owned = (one for one in open_comments(session, document.id) if one.owner_position == row.position)
    comments = sum(share.has(whole, one.uid) for one in owned)
    others = [one for one in own if one.is_reported and one not in blocks]
    return Part(row.uid, document, whole, share, blocks, others, comments, comments_block(rules))


def _hand_in(acting: Acting, assignment: ContentAssignment, event: engine.events.TaskCompleted) -> None:
    """Tell the plan's writers that a part is handed in.

    Raises:
        FindingsBlock: The part has findings that would block the plan.
        CommentsOpen: It has comments that the office is to see to.
    """
    if (part := part_of_run(acting.session, assignment.run)) is None:
        return
    if found := part.in_the_way:
        codes = ", ".join(dict.fromkeys(one.code for one in found))
        raise FindingsBlock(f"Expected a part without findings that block, but got: {codes}.", count=len(found))
    if part.comments and part.comments_block:
        raise CommentsOpen(count=part.comments)
    facts = {"name": part.whole.items[part.uid].body.name, "part": part.uid, "office": part.share.office.name}
    facts["reason"] = str(event.variables.get("comment") or "")
    tell_of_part(acting.session, part.document, drafters_of(part.document), facts, run=assignment.run, now=acting.now)


def tell_of_part(
    session: Session, document: Document, position: str, facts: dict[str, str], *, run: str, now: dt.datetime
) -> None:
    """Tell those in a position what has become of a part."""
    said = {"business_key": document.plan_key, "group": position, "as": "concerned", **facts}
    people = sorted({one.person for one in holders_of_any(session, [position], now)})
    key = f"part:{run}:{now.isoformat()}"
    notify(session, [Notice(person_id=one, kind=MessageKind.PLAN_PART, key=key, facts=said) for one in people], now=now)


PART: Final[Binding[ContentAssignment]] = Binding(
    CONTRACT,
    ContentAssignment.run,
    {HAND_IN: Effects(completed=_hand_in)},
)
