"""Repairs of running cases that need two-person approval."""

from __future__ import annotations

from workflows.processes.repairs.requests import (
    RepairRequested,
    approve_request,
    as_it_stands,
    ask_for_repair,
    close_request,
    needs_second,
    request_of,
    requests,
    same_request,
)

__all__ = [
    "RepairRequested",
    "approve_request",
    "as_it_stands",
    "ask_for_repair",
    "close_request",
    "needs_second",
    "request_of",
    "requests",
    "same_request",
]
