"""Lets writers dismiss a finding, classify two similar projects, or link an object to a reference node.

A finding is a problem that an automatic check found, and a reference node is a goal of a higher-level plan. An answer
to a finding is stored in its object, so it is logged and submitted with that object. Each command locks the plan's
working copy with `edit_working_copy`, and fails if the actor may not edit it.

A dismissal does not carry over to another year's plan, unless it concerns duplicate projects.
"""

from __future__ import annotations

from dataclasses import replace
from typing import TYPE_CHECKING

from saanphaen.workflows.core.calendar import BANGKOK
from saanphaen.workflows.core.errors import N_, DomainError
from saanphaen.workflows.plans.content.checks.alignment import alignment_ratings_for, load_reference_trees
from saanphaen.workflows.plans.content.checks.cited_baselines import baseline_findings
from saanphaen.workflows.plans.content.checks.findings import ContentFinding, all_findings
from saanphaen.workflows.plans.content.checks.funding_findings import funding_findings
from saanphaen.workflows.plans.content.checks.lesson_findings import lesson_findings
from saanphaen.workflows.plans.content.checks.live_findings import live_findings
from saanphaen.workflows.plans.content.commands import version_digest
from saanphaen.workflows.plans.content.errors import FindingGone
from saanphaen.workflows.plans.content.objects.kinds import Body
from saanphaen.workflows.plans.content.objects.values import Alignment, Answer, Likeness
from saanphaen.workflows.plans.content.offers.merged import find_stray_offer_parts
from saanphaen.workflows.plans.content.storage.working_copy import WorkingCopy, edit_working_copy
from saanphaen.workflows.plans.errors import PlanNotFound, ReasonRequired

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork


class NodeRefused(DomainError):
    """Expected a selectable node in a tree that applies to the plan, but got another."""

    code = "node_refused"
    user_message = N_("This target cannot be chosen for the plan. Choose one from the list.")


def answer_finding(uow: UnitOfWork, plan_key: str, key: str, *, reason: str, likeness: Likeness | None = None) -> bool:
    """Dismiss a finding, or classify its two projects. The answer applies until the finding changes.

    Return False if the finding already has this answer.

    Raises:
        FindingGone: The finding no longer exists, or already has a different answer.
        ReasonRequired: The finding is dismissed without a reason.
    """
    with edit_working_copy(uow, plan_key) as copy:
        finding = _get_finding(uow, copy, key)
        likeness = likeness if finding.other else None
        reason = reason.strip()
        if likeness is None and not reason:
            raise ReasonRequired("Expected a reason why the finding is set aside, but got none.")
        if (existing_answer := finding.answer) is not None:
            if (existing_answer.likeness, existing_answer.reason) == (likeness, reason):
                return False
            raise FindingGone
        record_answer(uow, copy, finding, reason=reason, likeness=likeness)
    return True


def record_answer(
    uow: UnitOfWork, copy: WorkingCopy, finding: ContentFinding, *, reason: str, likeness: Likeness | None = None
) -> None:
    """Store the actor's answer in the item that a finding is about."""
    new_answer = Answer(
        code=finding.code,
        field=finding.field,
        about=finding.about,
        likeness=likeness,
        reason=reason,
        by=uow.actor.id,
        capacity=uow.actor.capacity,
        on=uow.now.astimezone(BANGKOK).date(),
    )
    body = _body(copy, finding.uid)
    copy.change(finding.uid, replace(body, answers=(*body.answers, new_answer)))


def reopen_finding(uow: UnitOfWork, plan_key: str, key: str, *, seen_version: str | None = None) -> bool:
    """Withdraw the answer to a finding.

    Return whether it had an answer.

    Raises:
        FindingGone: The finding no longer exists, or its answer's version differs from `seen_version`.
    """
    with edit_working_copy(uow, plan_key) as copy:
        finding = _get_finding(uow, copy, key)
        if seen_version and finding.answer is not None and version_digest(finding.answer) != seen_version:
            raise FindingGone
        for uid in filter(None, (finding.uid, finding.other)):
            body = _body(copy, uid)
            copy.change(
                uid,
                replace(
                    body,
                    answers=tuple(stored_answer for stored_answer in body.answers if stored_answer != finding.answer),
                ),
            )
    return copy.has_changes


def lock_alignments(uow: UnitOfWork, plan_key: str, uid: str) -> tuple[Alignment, ...]:
    """Lock a plan, and return an object's present links to nodes."""
    with edit_working_copy(uow, plan_key) as copy:
        item = copy.find(uid)
        return item.body.alignments if item else ()


def align(uow: UnitOfWork, plan_key: str, uid: str, *alignments: Alignment, serves: bool) -> bool:
    """Link an object to nodes of higher-level plans, or remove those links if `serves` is false.

    Return whether anything changed.

    Raises:
        NodeRefused: A node cannot be selected, or a judgement (a rating of the link) is unknown.
        ReasonRequired: A judgement has no reason.
    """
    with edit_working_copy(uow, plan_key) as copy:
        alignments_by_key = {(alignment.tree, alignment.node): alignment for alignment in alignments}
        nodes = load_reference_trees(uow.session, copy.content(), extra_nodes=alignments_by_key).nodes
        if serves and not all(
            key in nodes and nodes[key].selectable and not nodes[key].dropped for key in alignments_by_key
        ):
            raise NodeRefused
        if any(alignment.judgement not in {"", *alignment_ratings_for(copy.frame)} for alignment in alignments):
            raise NodeRefused
        if any(alignment.judgement and not alignment.reason.strip() for alignment in alignments):
            raise ReasonRequired("Expected a reason for the judgement, but got none.", field="reason")
        body = _body(copy, uid)
        others = tuple(
            alignment for alignment in body.alignments if (alignment.tree, alignment.node) not in alignments_by_key
        )
        added = (
            [replace(alignment, name=nodes[key].name) for key, alignment in alignments_by_key.items()] if serves else []
        )
        copy.change(uid, replace(body, alignments=(*others, *added)))
    return copy.has_changes


def _get_finding(uow: UnitOfWork, copy: WorkingCopy, key: str) -> ContentFinding:
    content = copy.content()
    strays = find_stray_offer_parts(uow.session, content)
    baselines = baseline_findings(uow.session, content)
    live = live_findings(uow.session, content) + lesson_findings(uow.session, content)
    live += funding_findings(uow.session, content)
    findings = all_findings(
        content, load_reference_trees(uow.session, content), stray_uids=strays, baselines=baselines, live=live
    )
    finding = next((candidate for candidate in findings if candidate.key == key), None)
    if finding is None:
        raise FindingGone
    return finding


def _body(copy: WorkingCopy, uid: str) -> Body:
    if (item := copy.find(uid)) is None:
        raise PlanNotFound(f"Expected an object {uid!r} in {copy.frame.plan}, but there is none.", uid=uid)
    return item.body
