"""The errors of deadlines and escalation policies."""

from __future__ import annotations

from workflows.core.errors import DomainError


class UnitRefused(DomainError):
    """Expected a period in working or calendar days, but it is in neither."""

    code = "unit_refused"


class LadderRefused(DomainError):
    """Expected a valid escalation policy, but it is invalid; the facts say why."""

    code = "ladder_refused"


class OrderRefused(DomainError):
    """Expected an order that can be applied to the due date, but it cannot; the facts say why."""

    code = "clock_order_refused"
