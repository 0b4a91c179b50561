"""The one small interface behind which every channel leaves, and mail as the first of them."""

from __future__ import annotations

import datetime as dt
from collections.abc import Callable, Iterator, Sequence
from contextlib import AbstractContextManager, contextmanager
from dataclasses import dataclass
from email.message import EmailMessage
from typing import Final, Protocol

from web.core.config.settings import Settings
from web.core.outbound.smtp import LONGEST_HAND_IN, MailRefused, MailUnavailable, connected, write
from web.notifications.messages.email_rendering import Letter
from workflows.notifications.channels import Channel


@dataclass(frozen=True, slots=True)
class Target:
    """Where a channel finds a person; `secret` is what both sides know."""

    address: str
    secret: str = ""
    id: int = 0  # of the person's entry, 0 for what stands in the organisation


class Refused(Exception):
    """Expected the other side to take a letter, but it does not; `final` says whether it ever will."""

    def __init__(
        self,
        code: str,
        *,
        final: bool = False,
        answer: str = "",
        reached: bool = True,
        gone: Sequence[Target] = (),
        taken: Sequence[Target] = (),
    ) -> None:
        self.code, self.final = code, final
        self.answer = answer  # the numbers that a mail server said
        self.reached = reached  # else nobody was asked, and it counts as no attempt
        self.gone = tuple(gone)  # addresses that no longer exist
        self.taken = tuple(taken)  # those of several that have it
        super().__init__(code)


class Unreachable(Exception):
    """Expected the channel to work, but nobody can be reached by it at present; `args[0]` is the code of why.

    `over_letter` says that it happened over a letter, which may have arrived, or be the cause.
    """

    def __init__(self, code: str, *, over_letter: bool = False, answer: str = "") -> None:
        self.over_letter, self.answer = over_letter, answer
        super().__init__(code)


Deliver = Callable[[Letter, Sequence[Target]], Sequence[Target]]
"""Hands over a letter; when it returns, the other side has taken it. Returns addresses that no longer exist.

Raises Refused or Unreachable.
"""


class Transport(Protocol):
    """A channel that leaves the application; `longest` is what handing over one letter may take."""

    longest: dt.timedelta

    def open(self) -> AbstractContextManager[Deliver]:
        """Open a line for a few letters.

        Raises:
            Unreachable: There is none at present.
        """
        ...


class Mail:
    """Letters by SMTP, several over one line."""

    longest = LONGEST_HAND_IN

    def __init__(self, settings: Settings) -> None:
        self._server = settings.mail_server
        self._sender = settings.mail_from

    @contextmanager
    def open(self) -> Iterator[Deliver]:
        """Open a line to the mail server."""
        try:
            with connected(self._server) as line:

                def deliver(letter: Letter, targets: Sequence[Target]) -> Sequence[Target]:
                    try:
                        line.hand_in(self._written(letter, targets))
                    except MailRefused as error:
                        raise Refused(error.code, final=error.final, answer=error.answer) from error
                    except MailUnavailable as error:
                        raise Unreachable(error.reason, over_letter=error.over_letter, answer=error.answer) from error
                    return ()

                yield deliver
        except MailUnavailable as error:
            raise Unreachable(error.reason, over_letter=error.over_letter, answer=error.answer) from error

    def _written(self, letter: Letter, targets: Sequence[Target]) -> EmailMessage:
        return write(
            sender=self._sender,
            name=SENDER,
            receivers=[target.address for target in targets],
            subject=letter.subject,
            text=letter.text,
            html=letter.html,
            message_id=f"saanphaen.{letter.parcel.key.hex}",
            headers=_headers(letter),
        )


SENDER: Final = "สานแผน Saanphaen"
SEALED_FOR: Final = {Channel.WEBHOOK: "webhook", Channel.PUSH: "push"}
"""For what the secret of an address is sealed."""


def _headers(letter: Letter) -> dict[str, str]:
    """Say to programs what this is: nobody's holiday answers it, and where the person can end or change it."""
    headers = {"Auto-Submitted": "auto-generated", "X-Auto-Response-Suppress": "All"}
    if letter.settings_url:
        headers["List-Unsubscribe"] = f"<{letter.settings_url}>"
    return headers
