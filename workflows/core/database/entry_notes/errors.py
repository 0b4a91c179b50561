"""The errors that withdrawals of several kinds share."""

from __future__ import annotations

from saanphaen.workflows.core.errors import N_, DomainError


class NothingToWithdraw(DomainError):
    """Expected an entry that is in effect, but it has been withdrawn or has ended."""

    code = "entry_not_in_effect"
    user_message = N_("This entry is no longer in effect, so there is nothing to withdraw.")
