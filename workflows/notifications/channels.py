"""The channels through which notifications reach their recipients."""

from __future__ import annotations

from enum import StrEnum
from typing import Final


class Channel(StrEnum):
    """A notification channel. The operator decides which channels an installation offers."""

    IN_APP = "in_app"  # Always enabled, because the notification list records what a user was sent.
    EMAIL = "email"
    WEBHOOK = "webhook"  # Signed requests to a URL that the user has chosen.
    LINE = "line"  # LINE Messaging API
    PUSH = "push"  # web push to the person's browsers


EXTERNAL_CHANNELS: Final = tuple(channel for channel in Channel if channel is not Channel.IN_APP)
"""The channels outside the application, for which a delivery is stored for each notification."""
