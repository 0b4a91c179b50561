"""Repairs of running cases that need two-person approval."""

from __future__ import annotations

from saanphaen.workflows.processes.repairs.requests import (
    RepairRequested,
    approve_request,
    ask_for_repair,
    close_outdated_requests,
    close_request,
    get_repair_request,
    list_repair_requests,
    needs_second_approver,
    with_current_state,
)

__all__ = [
    "RepairRequested",
    "approve_request",
    "ask_for_repair",
    "close_outdated_requests",
    "close_request",
    "get_repair_request",
    "list_repair_requests",
    "needs_second_approver",
    "with_current_state",
]
