"""Issues and checks the signed tickets that public forms use instead of a session.

A ticket includes a proof-of-work challenge for the browser to solve.
"""

from __future__ import annotations

import datetime as dt
import hmac
import secrets
from dataclasses import dataclass
from typing import Any, Final, NamedTuple

from altcha import Challenge, Payload, Solution, create_challenge, verify_solution
from itsdangerous import BadData, URLSafeSerializer

from saanphaen.web.core.http.signing import SIGN_WITH_SHA_256
from saanphaen.workflows.participation.opinions.intake.rate_limits import Doubt

_COST: Final = 1_000  # rounds of PBKDF2 for one try
# the range for the number of tries that a solution takes
_TRIES: Final = range(150, 350)
_CHALLENGE_LIFETIME: Final = dt.timedelta(days=1)  # so that nobody can stockpile solved challenges


class Ticket(NamedTuple):
    """The signed token and the proof-of-work challenge that a form contains."""

    token: str
    challenge: dict[str, Any]


class TicketCheck(NamedTuple):
    """The result of checking the ticket of a submitted form."""

    nonce: str  # known only to the sender
    # the reason for holding the submission for a moderator, if any
    doubt: Doubt | None
    was_open: bool = False  # whether the round was open when the form was shown
    ticket: Ticket | None = None


@dataclass(frozen=True, slots=True)
class TicketIssuer:
    """Issues and checks the tickets of one round."""

    secret: str
    round_id: int

    def new(self, now: dt.datetime, *, is_open: bool, tries: range = _TRIES) -> Ticket:
        """Return a unique ticket. Nothing is stored."""
        key = self.keyed_hash("work")
        counter = secrets.choice(tries)
        work = create_challenge("PBKDF2/SHA-256", _COST, counter=counter, hmac_secret=key, hmac_key_secret=key)
        return Ticket(self._serializer.dumps([work.to_dict(), now.isoformat(), is_open]), work.to_dict())

    def check(self, token: str, solution: str, now: dt.datetime) -> TicketCheck:
        """Check a submitted ticket and its solution. A problem is reported as a `Doubt`, and never raises an error."""
        try:
            challenge, issued_at, was_open = self._serializer.loads(token)
        except BadData:
            return TicketCheck(secrets.token_hex(16), Doubt.NO_FORM)
        key = self.keyed_hash("work")
        work = Challenge.from_dict(challenge)
        if now - dt.datetime.fromisoformat(issued_at) > _CHALLENGE_LIFETIME:
            return TicketCheck(work.parameters.nonce, Doubt.NO_WORK, was_open)
        is_done = verify_solution(Payload(work, Solution(0, solution)), key, hmac_key_secret=key).verified
        return TicketCheck(
            work.parameters.nonce, None if is_done else Doubt.NO_WORK, was_open, Ticket(token, challenge)
        )

    def keyed_hash(self, purpose: str, *facts: str | int | None) -> bytes:
        """Return a keyed hash of the facts, which reveals nothing about them without the installation's secret key."""
        return hmac.digest(self.secret.encode(), ascii((purpose, self.round_id, facts)).encode(), "sha256")

    @property
    def _serializer(self) -> URLSafeSerializer:
        return URLSafeSerializer(self.keyed_hash("ticket"), signer_kwargs=SIGN_WITH_SHA_256)
