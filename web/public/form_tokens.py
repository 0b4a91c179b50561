"""What a form for an opinion carries in place of a session: a signed ticket, with work for the browser to do."""

from __future__ import annotations

import datetime as dt
import hmac
import secrets
from dataclasses import dataclass
from typing import Any, Final, NamedTuple

from altcha import Challenge, Payload, Solution, create_challenge, verify_solution
from itsdangerous import BadData, URLSafeSerializer

from workflows.participation.opinions.intake.rate_limits import Doubt

_COST: Final = 1_000  # rounds of PBKDF2 for one try
_TRIES: Final = range(150, 350)
_WORK_LASTS: Final = dt.timedelta(days=1)  # so that nobody lays in a stock


class Ticket(NamedTuple):
    """A ticket as a page has it."""

    token: str
    challenge: dict[str, Any]


class Shown(NamedTuple):
    """What the ticket of a sent form proves."""

    nonce: str  # only its sender knows it
    doubt: Doubt | None
    was_open: bool = False  # the round, when the form was shown
    ticket: Ticket | None = None


@dataclass(frozen=True, slots=True)
class Tickets:
    """Gives out and checks the tickets of one round."""

    secret: str
    round_id: int

    def new(self, now: dt.datetime, *, is_open: bool, tries: range = _TRIES) -> Ticket:
        """Return a ticket that nobody else has; nothing is stored."""
        key, counter = self.mark("work"), secrets.choice(tries)
        work = create_challenge("PBKDF2/SHA-256", _COST, counter=counter, hmac_secret=key, hmac_key_secret=key)
        return Ticket(self._signing.dumps([work.to_dict(), now.isoformat(), is_open]), work.to_dict())

    def check(self, token: str, solution: str, now: dt.datetime) -> Shown:
        """Read what a form has sent; whatever is wrong with that is a doubt, never a refusal."""
        try:
            challenge, given, was_open = self._signing.loads(token)
        except BadData:
            return Shown(secrets.token_hex(16), Doubt.NO_FORM)
        key, work = self.mark("work"), Challenge.from_dict(challenge)
        if now - dt.datetime.fromisoformat(given) > _WORK_LASTS:
            return Shown(work.parameters.nonce, Doubt.NO_WORK, was_open)
        is_done = verify_solution(Payload(work, Solution(0, solution)), key, hmac_key_secret=key).verified
        return Shown(work.parameters.nonce, None if is_done else Doubt.NO_WORK, was_open, Ticket(token, challenge))

    def mark(self, purpose: str, *facts: str | int | None) -> bytes:
        """Return what is the same for the same facts, and tells nothing of them without the installation's key."""
        return hmac.digest(self.secret.encode(), ascii((purpose, self.round_id, facts)).encode(), "sha256")

    @property
    def _signing(self) -> URLSafeSerializer:
        return URLSafeSerializer(self.mark("ticket"))
