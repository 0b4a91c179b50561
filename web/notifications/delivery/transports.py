"""The interface that every delivery channel implements, and its implementation for email."""

from __future__ import annotations

import datetime as dt
from collections.abc import Callable, Iterator, Sequence
from contextlib import AbstractContextManager, contextmanager
from dataclasses import dataclass
from email.message import EmailMessage
from typing import Final, Protocol

from werkzeug.urls import iri_to_uri

from saanphaen.web.core.config.settings import Settings
from saanphaen.web.core.outbound.smtp import MAX_SUBMIT_TIME, MailRefused, MailUnavailable, compose_email, connected
from saanphaen.web.notifications.messages.email_rendering import RenderedMessage
from saanphaen.workflows.notifications.channels import Channel


@dataclass(frozen=True, slots=True)
class DeliveryTarget:
    """A recipient's address on a channel. `secret` is shared with the receiving side."""

    address: str
    secret: str = ""
    id: int = 0  # The ID of the stored address, or 0 for the email address in the staff register.


class Refused(Exception):
    """Expected the receiving service to accept a message, but it refused; `final` says whether that is permanent."""

    def __init__(
        self,
        code: str,
        *,
        final: bool = False,
        answer: str = "",
        reached: bool = True,
        gone: Sequence[DeliveryTarget] = (),
        taken: Sequence[DeliveryTarget] = (),
    ) -> None:
        self.code = code
        self.final = final
        self.answer = answer  # The status codes from a mail server.
        self.reached = reached  # If false, no server was reached and no attempt is counted.
        self.gone = tuple(gone)  # addresses that no longer exist
        self.taken = tuple(taken)  # addresses that accepted the message
        super().__init__(code)


class Unreachable(Exception):
    """Expected the channel to work, but it is unavailable; `args[0]` is the reason code.

    `over_letter` means that the failure occurred while sending a message, which may have arrived or caused it.
    """

    def __init__(self, code: str, *, over_letter: bool = False, answer: str = "") -> None:
        self.over_letter = over_letter
        self.answer = answer
        super().__init__(code)


Deliver = Callable[[RenderedMessage, Sequence[DeliveryTarget]], Sequence[DeliveryTarget]]
"""Sends a message and returns once it has been accepted. The result lists addresses that no longer exist.

Raises Refused or Unreachable.
"""


class Transport(Protocol):
    """An external delivery channel. `longest` is the maximum time that sending one message can take."""

    longest: dt.timedelta

    def open(self) -> AbstractContextManager[Deliver]:
        """Open a connection for a batch of messages.

        Raises:
            Unreachable: The channel is currently unavailable.
        """
        ...


class Mail:
    """Sends emails by SMTP, several over one connection."""

    longest = MAX_SUBMIT_TIME

    def __init__(self, settings: Settings) -> None:
        self._server = settings.mail_server
        self._sender = settings.mail_from

    @contextmanager
    def open(self) -> Iterator[Deliver]:
        """Open a connection to the mail server."""
        try:
            with connected(self._server) as connection:

                def deliver(rendered: RenderedMessage, targets: Sequence[DeliveryTarget]) -> Sequence[DeliveryTarget]:
                    try:
                        connection.submit_email(self._build_email(rendered, targets))
                    except MailRefused as error:
                        raise Refused(error.code, final=error.final, answer=error.answer) from error
                    except MailUnavailable as error:
                        raise Unreachable(error.reason, over_letter=error.over_letter, answer=error.answer) from error
                    return ()

                yield deliver
        except MailUnavailable as error:
            raise Unreachable(error.reason, over_letter=error.over_letter, answer=error.answer) from error

    def _build_email(self, rendered: RenderedMessage, targets: Sequence[DeliveryTarget]) -> EmailMessage:
        return compose_email(
            sender=self._sender,
            name=SENDER,
            receivers=[target.address for target in targets],
            subject=rendered.subject,
            text=rendered.text,
            html=rendered.html,
            message_id=f"saanphaen.{rendered.parcel.key.hex}",
            headers=_headers(rendered),
        )


SENDER: Final = "สานแผน Saanphaen"
ENCRYPTION_PURPOSES: Final = {Channel.WEBHOOK: "webhook", Channel.PUSH: "push"}
"""The purpose under which the secret of an address is encrypted, by channel."""


def _headers(rendered: RenderedMessage) -> dict[str, str]:
    """Return the headers that suppress out-of-office replies and link to the recipient's settings."""
    headers = {"Auto-Submitted": "auto-generated", "X-Auto-Response-Suppress": "All"}
    if rendered.settings_url:
        headers["List-Unsubscribe"] = f"<{iri_to_uri(rendered.settings_url)}>"
    return headers
