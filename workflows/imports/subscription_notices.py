"""The hook through which data subscriptions send notifications.

It is defined here because the data and notifications packages may not import each other.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Mapping
from typing import TYPE_CHECKING, Final, NamedTuple

from saanphaen.workflows.core.hooks import Hook

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork


class SubscriptionNotifier(NamedTuple):
    """The functions that send and dismiss the notifications about a subscription."""

    send: Callable[[UnitOfWork, Collection[str], str, Mapping[str, object]], None]  # people, key and facts
    dismiss: Callable[[UnitOfWork, str, str], None]  # person and key


SUBSCRIPTION_NOTIFIER: Final = Hook[SubscriptionNotifier]("subscription notifier")
