"""What waits for a second person, repairs and other acts: asked for, approved, refused or taken back, and kept."""

from __future__ import annotations

from workflows.repairs.acts import (
    ActAsked,
    Sent,
    act_asked,
    acts_asked,
    approve_act,
    ask_for_act,
    close_act,
    note_alone,
)
from workflows.repairs.requests import (
    RepairRequested,
    RequestAnswered,
    RequestNotFound,
    RequestState,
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
    "ActAsked",
    "RepairRequested",
    "RequestAnswered",
    "RequestNotFound",
    "RequestState",
    "Sent",
    "act_asked",
    "acts_asked",
    "approve_act",
    "approve_request",
    "as_it_stands",
    "ask_for_act",
    "ask_for_repair",
    "close_act",
    "close_request",
    "needs_second",
    "note_alone",
    "request_of",
    "requests",
    "same_request",
]
