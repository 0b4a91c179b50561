"""Finds the receiver's development issues to which proposals belong."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace

from sqlalchemy.orm import Session

from saanphaen.workflows.plans.content.linking.issues import find_issue
from saanphaen.workflows.plans.content.objects.kinds import Body, Issue
from saanphaen.workflows.plans.content.objects.project_issues import issues_of
from saanphaen.workflows.plans.content.objects.rows import read_file
from saanphaen.workflows.plans.content.objects.tree import Content, Item
from saanphaen.workflows.plans.content.objects.values import Kind, Link
from saanphaen.workflows.plans.content.offers.record import Proposal
from saanphaen.workflows.plans.content.storage.sealing import intact_files
from saanphaen.workflows.plans.content.storage.working_copy import WorkingCopy


def issues_by_proposal(session: Session, plan: Content, proposals: Sequence[Proposal]) -> dict[Proposal, set[str]]:
    """Return the uids of each proposal's issues. Once it is in the plan, the plan's project decides."""
    hashes = [proposal.current.row.sha256 for proposal in proposals]
    revisions = {sha256: read_file(body.encode()) for sha256, body in intact_files(session, hashes)}
    issues = {}
    for proposal in proposals:
        project = plan.items.get(proposal.acceptance.target) if proposal.acceptance else None
        if project is None and (issue := _named_issue(plan, proposal)):
            issues[proposal] = {issue.uid}
            continue
        if project is None and (revision := revisions.get(proposal.current.row.sha256)):
            links = tuple(link for item in revision.items.values() for link in item.body.links)
            project = Item(uid=proposal.uid, body=replace(revision.items[proposal.uid].body, links=links))
        issues[proposal] = _issue_uids(plan, project) if project else set()
    return issues


def link_to_named_issue(copy: WorkingCopy, plan: Content, proposal: Proposal, uid: str) -> None:
    """Link an accepted project to the issue that its sender chose, unless the receiver has already placed it."""
    if (issue := _named_issue(plan, proposal)) is None:
        return
    body = copy.subtree_content(uid).items[uid].body
    if not any(link.kind is Kind.ISSUE and link.uid for link in body.links):
        other_links = (link for link in body.links if link.kind is not Kind.ISSUE)
        copy.change(uid, replace(body, links=(Link(kind=Kind.ISSUE, uid=issue.uid), *other_links)))


def _named_issue(plan: Content, proposal: Proposal) -> Item[Issue] | None:
    return find_issue(plan, proposal.issue_name) if proposal.issue_name else None


def _issue_uids(plan: Content, project: Item[Body]) -> set[str]:
    issues = (find_issue(plan, issue) if isinstance(issue, str) else issue for issue in issues_of(plan, project))
    return {issue.uid for issue in issues if issue}
