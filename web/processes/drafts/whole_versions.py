"""Proposes uploaded or restored process versions, which either await approval or take effect immediately.

These versions arrive complete, without passing through the editor. Their scenarios (saved test runs) must still give
the expected results.
"""

from __future__ import annotations

from collections.abc import Callable
from typing import Final

from flask import flash
from flask_babel import LazyString
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l

from saanphaen.engine import Draft, DraftChanged, DraftNotEditable, DraftOvertaken, DraftState, UnitOfWork
from saanphaen.web.core.composition import composition, reading, transact
from saanphaen.web.core.permissions.visibility import user_visibility
from saanphaen.web.processes.drafts.approvers import approves_alone
from saanphaen.web.processes.test_runs.scenarios import replay_scenarios
from saanphaen.workflows.simulation.test_runs.draft_approval import approve_draft

_PROPOSED_TO_SECOND_PERSON: Final = _l("Proposed. It is locked until a second person has reviewed it.")
_PROPOSED_TO_SELF: Final = _l("Proposed. Check it, and approve it yourself at the end of this page.")
PROPOSED: Final = LazyString(lambda: _PROPOSED_TO_SELF if approves_alone() else _PROPOSED_TO_SECOND_PERSON)
APPROVED: Final = _l("Approved. Running cases stay on their version; new ones use this one from its effective date.")
_STATE_MESSAGES: Final[dict[DraftState, LazyString]] = {
    DraftState.PROPOSED: PROPOSED,
    DraftState.APPROVED: APPROVED,
    DraftState.DEPLOYED: APPROVED,
}


def submit_version(propose: Callable[[UnitOfWork], Draft]) -> Draft:
    """Propose a version and run its scenarios.

    With a single administrator, the version is approved immediately if all scenarios pass and it needs no review.
    """

    def create_proposal(uow: UnitOfWork) -> Draft:
        draft = propose(uow)
        # A repeated request returns the first request's result, which may be out of date.
        return uow.drafts.get(draft.id) if uow.replayed else draft

    draft = transact(create_proposal)
    if draft.state is DraftState.PROPOSED:
        if replay_scenarios(draft.id):
            # The category "due" displays the message as a warning.
            flash(
                _("It is proposed, but not in force: a scenario gives a different result. See below."),
                "due",
            )
            return draft
        if composition().settings.single_administrator and not _needs_review(draft):
            draft = _approve_alone(draft)
    if draft.state in _STATE_MESSAGES:
        flash(str(_STATE_MESSAGES[draft.state]), "done")
    return draft


def _needs_review(draft: Draft) -> bool:
    """Return whether even a sole administrator must review a draft: it cites a legal change or misses a deadline."""
    from saanphaen.web.processes.deadline_impact.page import impact_view
    from saanphaen.web.processes.deadline_impact.verdicts import AttentionLevel
    from saanphaen.workflows.deadlines.impact.impact import meets_all_milestones

    with reading() as read:
        if read.proposals.grounds(draft.id):
            return True
        bundles = read.drafts.bundles(draft.id)
        if meets_all_milestones(read, bundles, user_visibility()):
            return False
        return impact_view(read, bundles).summary.level is AttentionLevel.MISSED


def _approve_alone(draft: Draft) -> Draft:
    try:
        return transact(lambda uow: approve_draft(uow, draft.id, revision=draft.revision))
    # A duplicate request or another version came first.
    except (DraftChanged, DraftNotEditable, DraftOvertaken):
        with reading() as read:
            return read.drafts.get(draft.id)
