"""The errors of visits and checks."""

from __future__ import annotations

from saanphaen.workflows.core.errors import N_, DomainError


class IncompleteCheck(DomainError):
    """A check lacks its result or its finding."""

    code = "completion_check_incomplete"
    user_message = N_("A project has no valid answer. Open the report again and complete it.")


class FollowUpAssigned(DomainError):
    """Expected a visit without a follow-up task."""

    code = "visit_follow_up_assigned"
    user_message = N_("This visit already has a follow-up task. Withdraw that task first, or record another visit.")


class FollowUpDone(DomainError):
    """Expected a follow-up task that is not completed."""

    code = "visit_follow_up_done"
    user_message = N_("The office has already reported on this task. To ask for more, record another visit.")


class CheckNotOpen(DomainError):
    """No check of the project can be recorded for that day."""

    code = "completion_check_not_open"
    user_message = N_("No check is open for that date. Change the date, or save without a result.")
