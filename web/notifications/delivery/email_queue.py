"""The base of the queues of email that bypass notifications. It sends all that is due over one connection."""

from __future__ import annotations

import datetime as dt
from abc import abstractmethod
from collections.abc import Callable, Hashable, Mapping
from dataclasses import dataclass, field
from email.message import EmailMessage
from typing import Final, Generic, Protocol, TypeVar

from flask import Flask
from flask_babel import force_locale
from sqlalchemy.orm import Session
from typing_extensions import override

from saanphaen.engine import DatabaseUnavailable, ProcessEngine, UnitOfWork
from saanphaen.web.core.config.settings import Settings
from saanphaen.web.core.encryption import SealBroken
from saanphaen.web.core.outbound.smtp import MAX_SUBMIT_TIME, MailRefused, MailUnavailable, connected
from saanphaen.workflows.core.jobs import uncertain_attempts
from saanphaen.workflows.core.jobs.backoff import DEFAULT_BACKOFF, Backoff
from saanphaen.workflows.core.jobs.runner import Runner

_LEASE: Final = 2 * MAX_SUBMIT_TIME
_MAX_UNCERTAIN_ATTEMPTS: Final = 3  # for an email that may have arrived
_PAUSE: Final = Backoff(first=dt.timedelta(minutes=1), factor=3, longest=dt.timedelta(minutes=15))


class Claim(Protocol):
    """An email that one worker has reserved."""

    @property
    def attempt(self) -> int:
        """The number of this attempt, from 1."""

    @property
    def key(self) -> str:
        """The key of this email in `uncertain_attempts`."""


Key = TypeVar("Key", bound=Hashable)
ClaimedEmail = TypeVar("ClaimedEmail", bound=Claim)
Submit = Callable[[EmailMessage], Mapping[str, MailRefused]]


@dataclass(frozen=True, slots=True)
class Outcome:
    """The result of an attempt. `failure` is a code of the delivery log, and empty if the server took the email."""

    failure: str = ""
    is_final: bool = True
    is_server_down: bool = False
    may_have_arrived: bool = False
    refusals: Mapping[str, MailRefused] = field(default_factory=dict)  # of some recipients, while others were accepted

    def retry_at(self, claim: Claim, now: dt.datetime) -> dt.datetime | None:
        """Return when the email is due again, if ever."""
        return None if self.is_final else now + DEFAULT_BACKOFF.after(claim.attempt)


class EmailQueue(Runner, Generic[Key, ClaimedEmail]):
    """Claims, composes, sends and records each email in turn. A subclass supplies its table and its text.

    The claim is committed before anything else is loaded, so an email that fails later does not stay first in line.
    """

    def __init__(self, engine: ProcessEngine, settings: Settings, app: Callable[[], Flask]) -> None:
        super().__init__(engine)
        self._settings = settings
        self._app = app
        self._outages = 0
        self._last_outage: dt.datetime | None = None

    @override
    def __call__(self, now: dt.datetime, /) -> None:
        is_paused = self._last_outage is not None and abs(now - self._last_outage) < _PAUSE.after(self._outages)
        if not is_paused and self._is_enabled() and self._next_key(now) is not None:
            self._start(self.send_due)

    def send_due(self) -> int:
        """Send emails until none is due or the mail server is down, and return how many it accepted."""
        sent_count = 0
        with connected(self._settings.mail_server, on_first_use=True) as connection:
            while not self._stopping.is_set() and (key := self._next_key(self._engine.clock.now())) is not None:
                outcome = self._process(key, connection.submit_email)
                if outcome is not None and outcome.is_server_down:
                    self._outages += 1
                    self._last_outage = self._engine.clock.now()
                    break
                if outcome is not None and not outcome.failure:
                    self._outages = 0
                    self._last_outage = None
                    sent_count += 1
        return sent_count

    @abstractmethod
    def _is_enabled(self) -> bool:
        """Return whether the installation sends these emails."""

    @abstractmethod
    def _find_due(self, session: Session, now: dt.datetime) -> Key | None:
        """Return the email that has been due the longest, apart from the `_skipped` ones."""

    @abstractmethod
    def _claim(self, uow: UnitOfWork, key: Key, until: dt.datetime) -> ClaimedEmail | None:
        """Reserve an email. Return None if another worker was faster."""

    @abstractmethod
    def _compose(self, claim: ClaimedEmail, /) -> EmailMessage | None:
        """Build the email in Thai, or remove it from the queue and return None if it is no longer wanted."""

    @abstractmethod
    def _record(self, uow: UnitOfWork, claim: ClaimedEmail, outcome: Outcome) -> None:
        """Store the result of an attempt."""

    def _next_key(self, now: dt.datetime) -> Key | None:
        with self._engine.reading() as read:
            return self._find_due(read.session, now)

    def _process(self, key: Key, submit: Submit) -> Outcome | None:
        stored: Outcome | None = None
        with self._isolated(key):
            with self._engine.unit_of_work() as uow:
                claim = self._claim(uow, key, uow.now + _LEASE)
                if claim is None:
                    return None
                count = uncertain_attempts.begin(uow.session, claim.key, uow.now)
            uncertain = Outcome("not_sent", is_final=count >= _MAX_UNCERTAIN_ATTEMPTS, may_have_arrived=True)
            with self._isolated(key, lambda _error: self._store(claim, uncertain)):
                # The count passes the limit only if the last attempt ended without a stored result.
                is_exhausted = count > _MAX_UNCERTAIN_ATTEMPTS
                outcome = uncertain if is_exhausted else self._attempt(claim, submit, is_last=uncertain.is_final)
                self._store(claim, outcome)
                stored = outcome
        return stored

    def _attempt(self, claim: ClaimedEmail, submit: Submit, *, is_last: bool) -> Outcome | None:
        try:
            message = self._write(claim)
            return None if message is None else Outcome(refusals=submit(message))
        except MailRefused as error:
            return Outcome(error.code, is_final=error.final)
        except MailUnavailable as error:
            if error.may_have_arrived:
                return Outcome(error.reason, is_final=is_last, may_have_arrived=True)
            return Outcome(error.reason, is_final=False, is_server_down=True)

    def _write(self, claim: ClaimedEmail) -> EmailMessage | None:
        """Compose an email. Nothing is sent yet, so any unexpected error can be retried without limit."""
        try:
            with self._app().test_request_context(base_url=self._settings.site_url), force_locale("th"):
                return self._compose(claim)
        except (DatabaseUnavailable, MailRefused):
            raise
        except SealBroken as error:
            raise MailRefused("other_key", final=False) from error
        except Exception as error:
            self._log_failure(error)
            raise MailRefused("not_written", final=False) from error

    def _store(self, claim: ClaimedEmail, outcome: Outcome | None) -> None:
        with self._engine.unit_of_work() as uow:
            if outcome is not None:
                self._record(uow, claim, outcome)
            if outcome is None or outcome.is_final:
                uncertain_attempts.forget(uow.session, claim.key)
            elif not outcome.may_have_arrived:
                uncertain_attempts.withdraw(uow.session, claim.key)
