"""The errors of the call for projects."""

from __future__ import annotations

from saanphaen.workflows.core.errors import N_, DomainError


class CallClosed(DomainError):
    """Expected an office with an open invitation, but it has none; ask a planner."""

    code = "call_closed"
    user_message = N_("Your office can no longer send new proposals. Ask a planner to invite it again.")


class SenderUnknown(DomainError):
    """Expected a draft that an office of the province leads, but it names none; choose one."""

    code = "proposal_sender_unknown"
    user_message = N_(
        "Some ticked projects name no registered office. Choose one. If it is not listed, ask the head of the "
        "provincial office or an administrator to add it."
    )


class ProposedByAnother(DomainError):
    """Expected a project that no other office has proposed, but one has; decline that proposal first."""

    code = "proposed_by_another_office"
    user_message = N_("Another office has already proposed a ticked project. That proposal must be declined first.")


class DraftsUnsent(DomainError):
    """Expected an office that has sent all its drafts, but some are left; send or remove them."""

    code = "proposal_drafts_unsent"
    user_message = N_("Some drafts have not been sent. Send them, or open each one and remove it under “More”.")
