"""The states of a delivery."""

from __future__ import annotations

from enum import StrEnum


class DeliveryState(StrEnum):
    """The state of a notification's delivery through one channel."""

    WAITING = "waiting"  # queued for its first or next attempt
    SENT = "sent"  # accepted by the receiving service
    DEAD = "dead"  # abandoned, unless an administrator resends it
    DROPPED = "dropped"  # cancelled, for example because the recipient has left or removed the channel
    REPEATED = "repeated"  # abandoned and then resent
