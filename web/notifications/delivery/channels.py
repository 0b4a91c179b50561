"""Determines the channels that the operator has configured for this installation."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from typing import Final

from saanphaen.web.core.config.settings import Settings
from saanphaen.web.notifications.delivery.http_transports import LineTransport, Webhook
from saanphaen.web.notifications.delivery.transports import Mail, Transport
from saanphaen.web.notifications.delivery.web_push import Push
from saanphaen.workflows.notifications.channels import Channel

# For each channel, the test whether it is configured, and the factory of its transport.
_TRANSPORTS: Final[Mapping[Channel, tuple[Callable[[Settings], bool], Callable[[Settings], Transport]]]] = {
    Channel.EMAIL: (lambda settings: bool(settings.smtp_url), Mail),
    Channel.WEBHOOK: (lambda settings: bool(settings.webhook_hosts), Webhook),
    Channel.LINE: (lambda settings: bool(settings.line_token), LineTransport),
    Channel.PUSH: (lambda settings: settings.push_key is not None, Push),
}


def configured_channels(settings: Settings) -> tuple[Channel, ...]:
    """Return the external channels that are configured."""
    return tuple(channel for channel, (is_ready, _make) in _TRANSPORTS.items() if is_ready(settings))


def transports_of(settings: Settings) -> dict[Channel, Transport]:
    """Return a transport for each configured channel."""
    return {channel: _TRANSPORTS[channel][1](settings) for channel in configured_channels(settings)}
