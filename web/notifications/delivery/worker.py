"""Brings messages to their people: after each beat of a worker, outside of transactions, each channel in a thread."""

from __future__ import annotations

import datetime as dt
import logging
import threading
from collections.abc import Callable, Mapping, Sequence
from contextlib import AbstractContextManager, nullcontext
from functools import partial
from typing import Final

from flask import Flask
from sqlalchemy import delete, select
from sqlalchemy.orm import Session
from typing_extensions import override

from engine import DatabaseUnavailable, ProcessEngine
from web.core.encryption import SealBroken
from web.notifications.delivery.transports import Deliver, Refused, Target, Transport, Unreachable
from web.notifications.messages.account_emails import write_account_letter
from web.notifications.messages.email_rendering import Letter, write_letter
from workflows.core.jobs.backoff import Backoff
from workflows.core.jobs.runner import Runner
from workflows.notifications.channels import OUTWARD, Channel
from workflows.notifications.delivery.dispatch import (
    Parcel,
    close_channel,
    drop,
    earliest,
    give_back,
    hold,
    note_taken,
    put_off,
    sent,
    take,
    wait,
)
from workflows.notifications.delivery.line_quota import QUOTA_EXHAUSTED, reroute
from workflows.notifications.delivery.log import trouble_of
from workflows.notifications.kinds import reaches_who_left
from workflows.notifications.models import Address
from workflows.organization.models import Person

log = logging.getLogger("web.notifications.worker")

_FOR_THE_DATABASE: Final = 2.0  # seconds
_LEASE_MARGIN: Final = dt.timedelta(seconds=30)
_CHANNEL_BACKOFF: Final = Backoff(first=dt.timedelta(seconds=30), factor=2, longest=dt.timedelta(minutes=15))


class Courier(Runner):
    """Delivers notifications. When stopped, it finishes the current message and releases the others."""

    failure_event = "delivery_failed"
    failure_level = logging.ERROR
    offline_event = "delivery_without_database"

    def __init__(
        self,
        engine: ProcessEngine,
        transports: Mapping[Channel, Transport],
        make_app: Callable[[], Flask],
        *,
        site: str = "",
    ) -> None:
        super().__init__(engine)
        self._site = site
        self._transports = transports
        self._make_app = make_app
        self._app: Flask | None = None
        self._making = threading.Lock()
        self._failures = dict.fromkeys(transports, 0)

    @override
    def __call__(self, now: dt.datetime, /) -> None:
        """Begin to deliver what is due, by every channel that is not at it already."""
        with self._engine.reading() as read:
            moments = {channel: earliest(read.session, channel) for channel in OUTWARD}
        for channel in [channel for channel, moment in moments.items() if moment is not None and moment <= now]:
            if channel not in self._transports:
                with self._engine.unit_of_work() as uow:
                    close_channel(uow.session, channel, now=uow.now)
            else:
                self._start(partial(self.deliver, channel), channel=channel)

    def deliver(self, channel: Channel) -> int:
        """Deliver all that is due by a channel; returns how many parcels arrived."""
        arrived = 0
        while not self._stopping.is_set() and (parcels := self._take(channel)):
            done = self._deliver(self._transports[channel], parcels)
            arrived += done
            if not done and self._failures[channel]:
                break
        return arrived

    def _take(self, channel: Channel) -> list[Parcel]:
        with self._engine.unit_of_work() as uow:
            return take(uow.session, channel, now=uow.now)

    def _deliver(self, transport: Transport, parcels: Sequence[Parcel]) -> int:
        """Hand over a few letters over one line; what was not even tried is given back."""
        channel = parcels[0].channel
        ready = self._ready(parcels)
        in_hand: Parcel | None = None
        waiting: list[Parcel] = []
        arrived = 0
        try:
            with transport.open() if ready else nullcontext() as hand_over:
                while ready and hand_over is not None and not self._stopping.is_set():
                    parcel, letter, targets = ready.pop(0)
                    in_hand = self._hold(parcel, transport.longest)
                    if in_hand is not None:
                        arrived += self._hand_over(hand_over, in_hand, letter, targets)
                    in_hand = None
            self._failures[channel] = 0
            trouble, pause = "", dt.timedelta()
        except Unreachable as error:
            self._failures[channel] += 1
            trouble, pause = trouble_of(str(error), error.answer), self._pause(channel)
            if in_hand is not None and error.over_letter:
                with self._engine.unit_of_work() as uow:
                    put_off(uow.session, in_hand, trouble, now=uow.now)
            elif in_hand is not None:
                waiting.append(in_hand)
            log.warning("channel_unreachable", extra={"channel": channel, "reason": str(error), "answer": error.answer})
        except DatabaseUnavailable:
            raise
        except Exception as error:  # whatever it is, it is told beside the letter, and keeps no other waiting for long
            self._failures[channel] += 1
            trouble, pause = "not_sent", self._pause(channel)
            if in_hand is not None:
                with self._engine.unit_of_work() as uow:
                    put_off(uow.session, in_hand, trouble, now=uow.now)
            log.exception("letter_not_sent", extra={"channel": channel}, exc_info=error)
        waiting += [parcel for parcel, _letter, _targets in ready]
        if waiting:
            with self._engine.unit_of_work() as uow:
                give_back(uow.session, waiting, at=uow.now + pause, trouble=trouble)
        return arrived

    def _hold(self, parcel: Parcel, longest: dt.timedelta) -> Parcel | None:
        """Keep a parcel for as long as handing it over may take: nobody else shall send it meanwhile."""
        now = self._engine.clock.now()
        if parcel.until - now > longest:
            return parcel
        with self._engine.unit_of_work() as uow:
            return hold(uow.session, parcel, until=uow.now + longest + _LEASE_MARGIN)

    def _ready(self, parcels: Sequence[Parcel]) -> list[tuple[Parcel, Letter, Sequence[Target]]]:
        """Write the letters; what nobody can get, or nobody can write, ends here."""
        ready: list[tuple[Parcel, Letter, Sequence[Target]]] = []
        ended: list[tuple[Parcel, str]] = []
        unwritten: list[tuple[Parcel, str]] = []
        with self._pages(), self._engine.reading() as read:
            for parcel in parcels:
                targets = _targets(read.session, parcel, read.now)
                if not targets or _is_over(parcel, read.now):
                    ended.append((parcel, "link_over" if targets else "no_address"))
                    continue
                try:
                    write = write_account_letter if parcel.enclosed else write_letter
                    ready.append((parcel, write(read, parcel), targets))
                except SealBroken:
                    unwritten.append((parcel, "other_key"))
                except Exception as error:  # one that cannot be written keeps no other waiting
                    log.exception("letter_not_written", extra={"parcel": parcel.id}, exc_info=error)
                    unwritten.append((parcel, "not_written"))
        if ended or unwritten:
            with self._engine.unit_of_work() as uow:
                for parcel, reason in ended:
                    if parcel.taken_by:  # the address that did not take it is no longer there, the others have it
                        sent(uow.session, parcel, now=uow.now)
                    else:
                        drop(uow.session, parcel, reason)
                for parcel, trouble in unwritten:
                    put_off(uow.session, parcel, trouble, now=uow.now)
        return ready

    def _hand_over(self, hand_over: Deliver, parcel: Parcel, letter: Letter, targets: Sequence[Target]) -> bool:
        try:
            gone = hand_over(letter, targets)
        except Refused as error:
            trouble = trouble_of(error.code, error.answer)
            with self._engine.unit_of_work() as uow:
                if error.taken:
                    note_taken(uow.session, parcel, [target.id for target in error.taken])
                is_dead = error.code == QUOTA_EXHAUSTED
                if is_dead:
                    reroute(uow.session, parcel, self._transports.keys(), now=uow.now)
                elif error.reached:
                    is_dead = put_off(uow.session, parcel, trouble, now=uow.now, final=error.final)
                else:
                    wait(uow.session, parcel, error.code, now=uow.now)
                _forget(uow.session, error.gone)
            log.warning(
                "not_delivered",
                extra={
                    "channel": parcel.channel,
                    "parcel": parcel.id,
                    "reason": error.code,
                    "answer": error.answer,
                    "final": is_dead,
                },
            )
            return False
        self._note_sent(parcel, letter, gone)
        log.info("delivered", extra={"channel": parcel.channel, "parcel": parcel.id, "count": len(parcel.messages)})
        return True

    def _note_sent(self, parcel: Parcel, letter: Letter, gone: Sequence[Target]) -> None:
        """Write down that a letter has arrived, as soon as the database answers: else it would be sent again."""
        while True:
            try:
                with self._engine.unit_of_work() as uow:
                    sent(uow.session, parcel, now=uow.now, texts=letter.version)
                    _forget(uow.session, gone)
            except DatabaseUnavailable:
                if self._stopping.wait(_FOR_THE_DATABASE):
                    raise
            else:
                return

    def _pause(self, channel: Channel) -> dt.timedelta:
        return _CHANNEL_BACKOFF.after(self._failures[channel])

    def _pages(self) -> AbstractContextManager[object]:
        """Return a request of the application whose words the letters have; made when the first one is written."""
        with self._making:
            if self._app is None:
                self._app = self._make_app()
        return self._app.test_request_context(base_url=self._site or None)


def _forget(session: Session, gone: Sequence[Target]) -> None:
    """Take out addresses that no longer exist."""
    if gone:
        session.execute(delete(Address).where(Address.id.in_([target.id for target in gone])))


def _is_over(parcel: Parcel, now: dt.datetime) -> bool:
    """Tell whether what a letter encloses has ended while nobody took it."""
    until = parcel.messages[-1].facts.get("until") if parcel.enclosed else None
    return isinstance(until, str) and dt.datetime.fromisoformat(until) <= now


def _targets(session: Session, parcel: Parcel, now: dt.datetime) -> list[Target]:
    """Return where a channel finds its person now; nowhere, where they have left or closed it."""
    person = session.get(Person, parcel.person)
    says_so = all(reaches_who_left(one.kind, one.facts) for one in parcel.messages)
    if person is None or (person.left_at is not None and person.left_at <= now and not says_so):
        return []
    if parcel.channel is Channel.EMAIL:
        return [Target(person.email)] if person.email else []
    entries = select(Address).where(Address.person_id == parcel.person, Address.channel == str(parcel.channel))
    found = session.scalars(entries.order_by(Address.id))
    return [Target(entry.address, entry.secret, entry.id) for entry in found if entry.id not in parcel.taken_by]
