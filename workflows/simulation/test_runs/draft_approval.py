"""Proposes and approves a draft of a process, provided that its scenarios pass and its comments are answered.

The commands compare stored results, because a replay takes too long for a transaction. The caller first stores the
results of `play_scenarios` with `store_outcomes`.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection

from saanphaen.engine import Draft, UnitOfWork
from saanphaen.workflows.core.errors import N_, DomainError, ensure_possible
from saanphaen.workflows.organization.safeguards.two_person_rule import has_single_administrator
from saanphaen.workflows.processes.drafts.comments import why_comments_block
from saanphaen.workflows.simulation.test_runs.scenarios import hash_files, remove_changed_scenarios, scenarios_of


class ScenariosChanged(DomainError):
    """Expected each scenario to give its accepted result, but some results differ."""

    code = "scenarios_changed"
    user_message = N_("A scenario gives a different result: fix the draft, or accept what has changed.")


def why_not_propose(read: UnitOfWork, draft_id: int) -> DomainError | None:
    """Refuse a draft whose present files have given a scenario another result.

    A draft that restores an earlier version is not refused, because it undoes what later scenarios expect. It does not
    check permission.
    """
    changed = {scenario.played_with for scenario in scenarios_of(read.session, draft_id) if scenario.differences}
    if changed and hash_files(read.drafts.files(draft_id)) in changed and read.proposals.goes_back_to(draft_id) is None:
        return ScenariosChanged()
    return None


def why_not_approve(read: UnitOfWork, draft_id: int) -> DomainError | None:
    """Refuse a proposal whose scenarios have changed, or that has an unanswered comment.

    It does not check permission.
    """
    return why_not_propose(read, draft_id) or why_comments_block(read, draft_id)


def propose_draft(
    uow: UnitOfWork,
    draft_id: int,
    *,
    revision: int,
    note: str,
    effective_at: dt.datetime | None,
    version_tag: str | None,
    grounds: str,
) -> Draft:
    """Propose a draft for approval. The engine checks its state and validates it."""
    draft = uow.proposals.propose(
        draft_id, revision=revision, note=note, effective_at=effective_at, version_tag=version_tag, grounds=grounds
    )
    ensure_possible(why_not_propose(uow, draft_id))
    return draft


def approve_draft(
    uow: UnitOfWork, draft_id: int, *, revision: int, note: str = "", confirmed: Collection[str] = ()
) -> Draft:
    """Approve a proposal. If it restores an earlier version, the scenarios that it undoes are set aside.

    Raises:
        NotAuthorized: The actor proposed or edited it, and is not the only administrator.
        DeploymentRejected: The proposal no longer passes the deployment checks.
    """
    if uow.proposals.goes_back_to(draft_id) is not None:
        remove_changed_scenarios(uow, draft_id)
    single = has_single_administrator(uow.session)
    draft = uow.proposals.approve(draft_id, revision=revision, note=note, single=single, confirmed=confirmed)
    ensure_possible(why_not_approve(uow, draft_id))  # The approval has locked the draft against new comments.
    return draft
