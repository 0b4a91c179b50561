"""The errors of deadlines and escalation policies."""

from __future__ import annotations

from saanphaen.workflows.core.errors import N_, DomainError


class UnitRefused(DomainError):
    """Expected a period in working or calendar days, but it is in neither."""

    code = "unit_refused"
    user_message = N_("A period is counted in working days, calendar days, months or years. Choose one of these.")


class EscalationPolicyRefused(DomainError):
    """Expected a valid escalation policy, but it is invalid; the facts say why."""

    code = "ladder_refused"
    user_message = N_(
        "An escalation policy needs a name and a reason, and each level must notify someone or take an action. Check "
        "these."
    )


class OrderRefused(DomainError):
    """Expected an order that can be applied to the due date, but it cannot; the facts say why."""

    code = "clock_order_refused"
    user_message = N_(
        "A due date can only be changed by an issued order that applies to its current status. Check the order and "
        "the new date."
    )
