"""What writers say to a finding: they set it aside with a reason, say what two projects are, or link to a node.

An answer stands in its object, so it is logged and sealed with it. Each verb raises what `writing` raises.
"""

from __future__ import annotations

from collections.abc import Collection
from dataclasses import replace
from typing import TYPE_CHECKING

from workflows.core.calendar import BANGKOK
from workflows.core.errors import DomainError
from workflows.plans.content.checks.alignment import judgements_for, trees_of
from workflows.plans.content.checks.cited_baselines import baseline_findings
from workflows.plans.content.checks.findings import Finding, all_findings
from workflows.plans.content.checks.lesson_findings import lesson_findings
from workflows.plans.content.checks.live_findings import live_findings
from workflows.plans.content.commands import StaleRevision, version_of
from workflows.plans.content.objects.kinds import Body
from workflows.plans.content.objects.values import Alignment, Answer, Likeness
from workflows.plans.content.offers.merged import strays_in
from workflows.plans.content.storage.working_copy import WorkingCopy, writing
from workflows.plans.errors import PlanNotFound, ReasonRequired

if TYPE_CHECKING:
    from engine import UnitOfWork


class FindingGone(DomainError):
    """Expected the finding that was looked at, but it was mended, changed or answered meanwhile."""

    code = "finding_gone"


class NodeRefused(DomainError):
    """Expected a node that can be chosen in a tree that holds for the plan, but got another."""

    code = "node_refused"


def answer(uow: UnitOfWork, plan_key: str, key: str, *, reason: str, likeness: Likeness | None = None) -> None:
    """Set the finding of a key aside, or say what its pair is; it holds for as long as the finding stays the same.

    Raises:
        FindingGone: There is no such finding now, or it has another answer.
        ReasonRequired: Nothing says why.
    """
    with writing(uow, plan_key) as copy:
        finding = _finding(uow, copy, key)
        likeness, reason = likeness if finding.other else None, reason.strip()
        if likeness is None and not reason:
            raise ReasonRequired("Expected a reason why the finding is set aside, but got none.")
        if (said := finding.answer) is not None:
            if (said.likeness, said.reason) == (likeness, reason):
                return
            raise FindingGone
        record_answer(uow, copy, finding, reason=reason, likeness=likeness)


def record_answer(
    uow: UnitOfWork, copy: WorkingCopy, finding: Finding, *, reason: str, likeness: Likeness | None = None
) -> None:
    """Store the actor's answer in the item that a finding is about."""
    given = Answer(
        code=finding.code, field=finding.field, about=finding.about, likeness=likeness, reason=reason,
        by=uow.actor.id, capacity=uow.actor.capacity, on=uow.now.astimezone(BANGKOK).date(),
    )  # fmt: skip
    body = _body(copy, finding.uid)
    copy.change(finding.uid, replace(body, answers=(*body.answers, given)))


def reopen(uow: UnitOfWork, plan_key: str, key: str, *, seen: str | None = None) -> None:
    """Take the answer to a finding back.

    Raises:
        FindingGone: There is no such finding now, or the `version_of` its answer is not the one that was `seen`.
    """
    with writing(uow, plan_key) as copy:
        finding = _finding(uow, copy, key)
        if seen and finding.answer is not None and version_of(finding.answer) != seen:
            raise FindingGone
        for uid in filter(None, (finding.uid, finding.other)):
            body = _body(copy, uid)
            copy.change(uid, replace(body, answers=tuple(one for one in body.answers if one != finding.answer)))


def lock_alignments(uow: UnitOfWork, plan_key: str, uid: str) -> tuple[Alignment, ...]:
    """Lock a plan, and return an object's present links to nodes."""
    with writing(uow, plan_key) as copy:
        item = copy.find(uid)
        return item.body.alignments if item else ()


def align(
    uow: UnitOfWork, plan_key: str, uid: str, *wanted: Alignment, serves: bool, seen: Collection[str] | None = None
) -> None:
    """Say that an object serves nodes above the plan, or that it does so no longer.

    Raises:
        NodeRefused: One cannot be chosen, or is judged in a level that the table has not.
        ReasonRequired: One is judged, and nothing says why.
        StaleRevision: It would replace or remove a link whose `version_of` is not among those `seen`.
    """
    with writing(uow, plan_key) as copy:
        named = {(one.tree, one.node): one for one in wanted}
        known = trees_of(uow.session, copy.content(), also=named).nodes
        if serves and not all(one in known and known[one].selectable and not known[one].dropped for one in named):
            raise NodeRefused
        if any(one.judgement not in {"", *judgements_for(copy.frame)} for one in wanted):
            raise NodeRefused
        if any(one.judgement and not one.reason.strip() for one in wanted):
            raise ReasonRequired("Expected a reason for the judgement, but got none.", field="reason")
        body = _body(copy, uid)
        others = tuple(one for one in body.alignments if (one.tree, one.node) not in named)
        added = [replace(one, name=known[key].name) for key, one in named.items()] if serves else []
        replaced = set(body.alignments).difference(others, added)
        if seen is not None and any(version_of(link) not in seen for link in replaced):
            raise StaleRevision(uid, theirs=copy.find(uid), yours=None)
        copy.change(uid, replace(body, alignments=(*others, *added)))


def _finding(uow: UnitOfWork, copy: WorkingCopy, key: str) -> Finding:
    content = copy.content()
    strays, baselines = strays_in(uow.session, content), baseline_findings(uow.session, content)
    live = live_findings(uow.session, content) + lesson_findings(uow.session, content)
    every = all_findings(content, trees_of(uow.session, content), strays=strays, baselines=baselines, live=live)
    found = next((one for one in every if one.key == key), None)
    if found is None:
        raise FindingGone
    return found


def _body(copy: WorkingCopy, uid: str) -> Body:
    if (item := copy.find(uid)) is None:
        raise PlanNotFound(f"Expected an object {uid!r} in {copy.frame.plan}, but there is none.", uid=uid)
    return item.body
