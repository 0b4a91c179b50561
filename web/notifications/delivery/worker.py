"""Delivers notifications after each worker poll, outside transactions and with one thread for each channel.

The unit of delivery is a parcel, which holds the notifications that are sent as one message.

If the mail server or LINE is unreachable or rejects the sender, the whole channel waits for 30 seconds to 15 minutes.
An unreachable webhook or push service holds back only its own messages.
"""

from __future__ import annotations

import datetime as dt
import logging
import threading
from collections.abc import Callable, Mapping, Sequence
from contextlib import AbstractContextManager, nullcontext
from functools import partial
from typing import Final, NamedTuple

from flask import Flask
from sqlalchemy import delete, select
from sqlalchemy.orm import Session
from typing_extensions import override

from saanphaen.engine import DatabaseUnavailable, ProcessEngine
from saanphaen.web.core.encryption import SealBroken
from saanphaen.web.notifications.delivery.transports import Deliver, DeliveryTarget, Refused, Transport, Unreachable
from saanphaen.web.notifications.messages.account_emails import render_account_email
from saanphaen.web.notifications.messages.email_rendering import RenderedMessage, preload_facts, render_parcel
from saanphaen.web.organization.accounts.models import closed_accounts_query
from saanphaen.workflows.core.jobs.backoff import Backoff
from saanphaen.workflows.core.jobs.runner import Runner
from saanphaen.workflows.deadlines.outdated_notifications import CheckedParcel, check_parcels, dismiss_outdated
from saanphaen.workflows.notifications.channels import EXTERNAL_CHANNELS, Channel
from saanphaen.workflows.notifications.delivery.dispatch import (
    Parcel,
    close_channel,
    drop_parcel,
    due_delivery_ids,
    extend_lease,
    lease_due_parcels,
    mark_sent,
    next_delivery_time,
    postpone_unreachable,
    record_delivery_failure,
    record_lease_failure,
    record_reached_addresses,
    release_parcels,
)
from saanphaen.workflows.notifications.delivery.line_quota import QUOTA_EXHAUSTED, reroute
from saanphaen.workflows.notifications.delivery.log import encode_failure
from saanphaen.workflows.notifications.kinds import is_security_notice, is_sent_after_departure
from saanphaen.workflows.notifications.models import Address
from saanphaen.workflows.organization.models import Person
from saanphaen.workflows.processes.repairs import close_outdated_requests

log = logging.getLogger(__name__)

_DATABASE_RETRY_DELAY: Final = 2.0  # seconds
_LEASE_MARGIN: Final = dt.timedelta(seconds=30)
_CHANNEL_BACKOFF: Final = Backoff(first=dt.timedelta(seconds=30), factor=2, longest=dt.timedelta(minutes=15))
_ReadyParcel = tuple[Parcel, RenderedMessage, Sequence[DeliveryTarget]]


class _Rendering(NamedTuple):
    """A checked parcel with its addresses. It has no `message` if nothing can or needs to be sent."""

    checked: CheckedParcel
    targets: Sequence[DeliveryTarget]
    message: RenderedMessage | None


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
        self._app_lock = threading.Lock()
        self._failures = dict.fromkeys(transports, 0)

    @override
    def __call__(self, now: dt.datetime, /) -> None:
        """Start delivering due messages on every channel that is not already busy."""
        with self._engine.reading() as read:
            moments = {channel: next_delivery_time(read.session, channel) for channel in EXTERNAL_CHANNELS}
        for channel in [channel for channel, moment in moments.items() if moment is not None and moment <= now]:
            if channel not in self._transports:
                with self._engine.unit_of_work() as uow:
                    close_channel(uow.session, channel, now=uow.now)
            else:
                self._start(partial(self.deliver, channel), channel=channel)

    def deliver(self, channel: Channel) -> int:
        """Deliver everything that is due on a channel, and return the number of parcels sent."""
        # A step also ends by a timer or message, and ending it must not take the lock that approving a repair takes.
        with self._engine.unit_of_work() as uow:
            close_outdated_requests(uow)
        sent_count = 0
        while not self._stopping.is_set() and (delivery_ids := self._due_deliveries(channel)):
            if not (parcels := self._lease_parcels(channel, delivery_ids)):
                if self._due_deliveries(channel) == delivery_ids:
                    break
                continue
            batch_count = self._deliver(self._transports[channel], parcels)
            sent_count += batch_count
            if not batch_count and self._failures[channel]:
                break
        return sent_count

    def _due_deliveries(self, channel: Channel) -> list[int]:
        with self._engine.reading() as read:
            return due_delivery_ids(read.session, channel, now=read.now, skipped=self._skipped())

    def _lease_parcels(self, channel: Channel, delivery_ids: Sequence[int]) -> list[Parcel]:
        """Lease a batch. If that fails, lease its deliveries one by one."""
        try:
            return self._lease(channel, delivery_ids)
        except DatabaseUnavailable:
            raise
        except Exception:  # noqa: BLE001 (the delivery at fault fails again, and is logged then)
            parcels = []
            for delivery_id in delivery_ids:
                with self._isolated(delivery_id, partial(self._record_lease_failure, delivery_id)):
                    parcels += self._lease(channel, [delivery_id])
            return parcels

    def _lease(self, channel: Channel, delivery_ids: Sequence[int]) -> list[Parcel]:
        with self._engine.unit_of_work() as uow:
            return lease_due_parcels(uow.session, channel, now=uow.now, only=delivery_ids)

    def _record_lease_failure(self, delivery_id: int, _error: Exception) -> None:
        with self._engine.unit_of_work() as uow:
            record_lease_failure(uow.session, delivery_id, now=uow.now)

    def _record_not_written(self, parcel: Parcel, _error: Exception) -> None:
        log.error("letter_not_written", extra={"parcel": parcel.id})
        self._record_failure(parcel, "not_written")

    def _record_not_sent(self, parcel: Parcel, _error: Exception) -> None:
        log.error("letter_not_sent", extra={"channel": parcel.channel, "parcel": parcel.id})
        self._record_failure(parcel, "not_sent")

    def _record_failure(self, parcel: Parcel, failure_code: str) -> None:
        with self._engine.unit_of_work() as uow:
            record_delivery_failure(uow.session, parcel, failure_code, now=uow.now)

    def _deliver(self, transport: Transport, parcels: Sequence[Parcel]) -> int:
        """Send a batch over one connection, and release the parcels that were not attempted."""
        channel = parcels[0].channel
        ready = self._render_parcels(parcels)
        current: Parcel | None = None
        waiting: list[Parcel] = []
        sent_count = 0
        try:
            with transport.open() if ready else nullcontext() as send:
                while ready and send is not None and not self._stopping.is_set():
                    parcel, rendered, targets = ready.pop(0)
                    with self._isolated(parcel.id):
                        if self._has_changed(parcel):
                            ready[:0] = self._render_parcels([parcel])
                        else:
                            current = self._ensure_lease(parcel, transport.longest)
                    if current is not None:
                        sent_count += self._send_parcel(send, current, rendered, targets)
                    current = None
            self._failures[channel] = 0
            failure_code = ""
            pause = dt.timedelta()
        except Unreachable as error:
            self._failures[channel] += 1
            failure_code = encode_failure(str(error), error.answer)
            pause = self._pause(channel)
            # The failure happened while this message was being sent, so it counts as an attempt.
            if current is not None and error.over_letter:
                with self._isolated(current.id):
                    self._record_failure(current, failure_code)
            elif current is not None:
                waiting.append(current)
            log.warning("channel_unreachable", extra={"channel": channel, "reason": str(error), "answer": error.answer})
        except DatabaseUnavailable:
            raise
        except Exception as error:  # The channel itself has failed, because `_send_parcel` keeps a parcel's errors.
            self._failures[channel] += 1
            failure_code = "not_sent"
            pause = self._pause(channel)
            log.exception("letter_not_sent", extra={"channel": channel}, exc_info=error)
        waiting += [parcel for parcel, _rendered, _targets in ready]
        for parcel in waiting:
            with self._isolated(parcel.id), self._engine.unit_of_work() as uow:
                release_parcels(uow.session, [parcel], at=uow.now + pause, trouble=failure_code)
        return sent_count

    def _has_changed(self, parcel: Parcel) -> bool:
        """Return whether a rendered parcel became outdated while it waited for the server or for earlier parcels."""
        with self._engine.reading() as read:
            return check_parcels(read, [parcel])[0].parcel != parcel

    def _ensure_lease(self, parcel: Parcel, longest: dt.timedelta) -> Parcel | None:
        """Extend the lease if sending could outlast it, so that no other worker sends the parcel meanwhile."""
        now = self._engine.clock.now()
        if parcel.until - now > longest:
            return parcel
        with self._engine.unit_of_work() as uow:
            return extend_lease(uow.session, parcel, until=uow.now + longest + _LEASE_MARGIN)

    def _render_parcels(self, parcels: Sequence[Parcel]) -> list[_ReadyParcel]:
        """Render the parcels. Undeliverable ones are closed, and rendering failures are recorded for a retry."""
        with self._request_context():
            renderings = self._render_or_isolate(parcels)
        ready = []
        for checked, targets, message in renderings:
            parcel = checked.parcel
            with self._isolated(parcel.id, partial(self._record_not_written, parcel)):
                if checked.outdated:
                    with self._engine.unit_of_work() as uow:
                        dismiss_outdated(uow, checked.outdated)
                if message is not None:
                    ready.append((parcel, message, targets))
                elif parcel.messages:
                    self._close_undeliverable(parcel, targets)
        return ready

    def _render_or_isolate(self, parcels: Sequence[Parcel]) -> list[_Rendering]:
        """Render a batch. If that fails, render its parcels one by one."""
        if len(parcels) > 1:
            try:
                return self._render(parcels)
            except DatabaseUnavailable:
                raise
            except Exception:  # noqa: BLE001, S110 (the parcel at fault fails again, and is logged then)
                pass
        renderings = []
        for parcel in parcels:
            with self._isolated(parcel.id, partial(self._record_not_written, parcel)):
                try:
                    renderings += self._render([parcel])
                except SealBroken:
                    self._record_failure(parcel, "other_key")
        return renderings

    def _render(self, parcels: Sequence[Parcel]) -> list[_Rendering]:
        """Check and render parcels in one transaction, so that they share what they read."""
        with self._engine.reading() as read:
            checked_parcels = check_parcels(read, parcels)
            preload_facts(read, [message for checked in checked_parcels for message in checked.parcel.messages])
            people = read.session.scalars(select(Person).where(Person.id.in_({parcel.person for parcel in parcels})))
            people_by_id = {person.id: person for person in people}
            renderings = []
            for checked in checked_parcels:
                parcel = checked.parcel
                targets = _targets(read.session, parcel, people_by_id.get(parcel.person), read.now)
                is_deliverable = parcel.messages and targets and not _link_has_expired(parcel, read.now)
                # Only account emails have `enclosed` content: their encrypted link.
                render = render_account_email if parcel.enclosed else render_parcel
                renderings.append(_Rendering(checked, targets, render(read, parcel) if is_deliverable else None))
            return renderings

    def _close_undeliverable(self, parcel: Parcel, targets: Sequence[DeliveryTarget]) -> None:
        with self._engine.unit_of_work() as uow:
            if parcel.taken_by:  # The failing address was removed, and the others have the message.
                mark_sent(uow.session, parcel, now=uow.now)
            else:
                drop_parcel(uow.session, parcel, "link_over" if targets else "no_address")

    def _send_parcel(
        self, send: Deliver, parcel: Parcel, rendered: RenderedMessage, targets: Sequence[DeliveryTarget]
    ) -> bool:
        """Send a parcel and record the result. Only `Unreachable`, which concerns the channel, is passed on."""
        is_sent = False
        outage = None
        with self._isolated(parcel.id, partial(self._record_not_sent, parcel)):
            try:
                is_sent = self._send_and_record(send, parcel, rendered, targets)
            except Unreachable as error:
                outage = error
        if outage is not None:
            raise outage
        return is_sent

    def _send_and_record(
        self, send: Deliver, parcel: Parcel, rendered: RenderedMessage, targets: Sequence[DeliveryTarget]
    ) -> bool:
        try:
            gone = send(rendered, targets)
        except Refused as error:
            failure_code = encode_failure(error.code, error.answer)
            with self._engine.unit_of_work() as uow:
                if error.taken:
                    record_reached_addresses(uow.session, parcel, [target.id for target in error.taken])
                is_dead = error.code == QUOTA_EXHAUSTED
                if is_dead:
                    reroute(uow.session, parcel, self._transports.keys(), now=uow.now)
                elif error.reached:
                    is_dead = record_delivery_failure(uow.session, parcel, failure_code, now=uow.now, final=error.final)
                else:
                    postpone_unreachable(uow.session, parcel, failure_code, now=uow.now)
                _delete_addresses(uow.session, error.gone)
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
        self._record_sent(parcel, rendered, gone)
        log.info("delivered", extra={"channel": parcel.channel, "parcel": parcel.id, "count": len(parcel.messages)})
        return True

    def _record_sent(self, parcel: Parcel, rendered: RenderedMessage, gone: Sequence[DeliveryTarget]) -> None:
        """Record a successful delivery, retrying until the database responds so that it is not sent again."""
        while True:
            try:
                with self._engine.unit_of_work() as uow:
                    mark_sent(uow.session, parcel, now=uow.now, texts=rendered.version)
                    _delete_addresses(uow.session, gone)
            except DatabaseUnavailable:
                if self._stopping.wait(_DATABASE_RETRY_DELAY):
                    raise
            else:
                return

    def _pause(self, channel: Channel) -> dt.timedelta:
        return _CHANNEL_BACKOFF.after(self._failures[channel])

    def _request_context(self) -> AbstractContextManager[object]:
        """Return a Flask request context for rendering messages. The application is created on first use."""
        with self._app_lock:
            if self._app is None:
                self._app = self._make_app()
        return self._app.test_request_context(base_url=self._site or None)


def _delete_addresses(session: Session, gone: Sequence[DeliveryTarget]) -> None:
    """Delete addresses that no longer exist."""
    if gone:
        session.execute(delete(Address).where(Address.id.in_([target.id for target in gone])))


def _link_has_expired(parcel: Parcel, now: dt.datetime) -> bool:
    """Return whether the confidential link in a parcel expired before it could be sent."""
    until = parcel.messages[-1].facts.get("until") if parcel.enclosed else None
    return isinstance(until, str) and dt.datetime.fromisoformat(until) <= now


def _targets(session: Session, parcel: Parcel, person: Person | None, now: dt.datetime) -> list[DeliveryTarget]:
    """Return the recipient's current addresses, or none if they have left or removed the channel.

    A closed account's own addresses get only security notices, because an intruder may have added them. The email
    address comes from the staff register, so it gets everything.
    """
    is_departure_notice = all(is_sent_after_departure(message.kind, message.facts) for message in parcel.messages)
    if person is None or (person.left_at is not None and person.left_at <= now and not is_departure_notice):
        return []
    if parcel.channel is Channel.EMAIL:
        return [DeliveryTarget(person.email)] if person.email else []
    query = select(Address).where(Address.person_id == parcel.person, Address.channel == str(parcel.channel))
    if not all(is_security_notice(message.kind) for message in parcel.messages):
        query = query.where(Address.person_id.not_in(closed_accounts_query()))
    addresses = session.scalars(query.order_by(Address.id))
    return [
        DeliveryTarget(entry.address, entry.secret, entry.id) for entry in addresses if entry.id not in parcel.taken_by
    ]
