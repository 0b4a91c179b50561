"""Which channels an installation offers: those that its operator has set up."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from typing import Final

from web.core.config.settings import Settings
from web.notifications.delivery.http_transports import Line, Webhook
from web.notifications.delivery.transports import Mail, Transport
from web.notifications.delivery.web_push import Push
from workflows.notifications.channels import Channel

_READY: Final[Mapping[Channel, tuple[Callable[[Settings], bool], Callable[[Settings], Transport]]]] = {
    Channel.EMAIL: (lambda settings: bool(settings.smtp_url), Mail),
    Channel.WEBHOOK: (lambda settings: bool(settings.webhook_hosts), Webhook),
    Channel.LINE: (lambda settings: bool(settings.line_token), Line),
    Channel.PUSH: (lambda settings: settings.push_key is not None, Push),
}


def offered(settings: Settings) -> tuple[Channel, ...]:
    """Return the channels that leave the application and are set up here."""
    return tuple(channel for channel, (is_ready, _make) in _READY.items() if is_ready(settings))


def transports_of(settings: Settings) -> dict[Channel, Transport]:
    """Return what brings messages out by these channels."""
    return {channel: _READY[channel][1](settings) for channel in offered(settings)}
