"""Brings anchors out of reach of whoever could change the database: into a folder, by mail; after their transaction."""

from __future__ import annotations

import datetime as dt
import hashlib
import logging
import os
from collections.abc import Callable
from functools import partial
from pathlib import Path
from typing import Final

from sqlalchemy import or_, select, update
from sqlalchemy.orm import Session
from typing_extensions import override

from engine import ProcessEngine, SignedAnchor, file_name
from web.administration.audit.anchors.latest import latest_number
from web.administration.audit.anchors.models import AnchorDelivery
from web.core.config.settings import Settings
from web.core.outbound.smtp import Attachment, MailUnavailable, send
from workflows.core.jobs.runner import Runner

log = logging.getLogger("web.audit.anchors.delivery")

_CLAIM: Final = dt.timedelta(hours=1)  # for the next anchor: a mail server may look at it for long
_PAUSE: Final = dt.timedelta(minutes=5)  # after a failure
_AT_ONCE: Final = 20
_FOLDER: Final = "folder"
_ALL_MAILBOXES: Final = "mail"  # before each had its own
Deliver = Callable[[SignedAnchor], object]


class Deliveries(Runner):
    """Called after every beat of a worker; sends in a thread of its own what has not been sent yet."""

    failure_event = "anchor_not_sent"

    def __init__(self, engine: ProcessEngine, settings: Settings) -> None:
        super().__init__(engine)
        self._channels: dict[str, Deliver] = {}
        if settings.audit_export_dir is not None:
            folder = settings.audit_export_dir
            self._channels[_FOLDER] = lambda signed: write_anchor(folder, signed)
        for mailbox in settings.audit_mail_to:
            self._channels[_channel_of(mailbox)] = partial(mail_anchor, settings, mailbox)

    @override
    def __call__(self, _now: dt.datetime, /) -> None:
        if self._channels:
            self._start(self.send)

    def send(self) -> int:
        """Send all that has not been sent; return how many anchors left."""
        return sum(self._send_by(channel, deliver) for channel, deliver in self._channels.items())

    def _send_by(self, channel: str, deliver: Deliver) -> int:
        sent = 0
        try:
            while (claimed := self._claim(channel)) is not None:
                for signed in claimed:
                    deliver(signed)
                    self._note(channel, signed.anchor.sequence, last=signed is claimed[-1])
                    sent += 1
        except MailUnavailable as error:
            log.warning("anchor_not_sent", extra={"channel": channel, "reason": error.reason})
            self._rest(channel)
        except OSError as error:
            log.warning("anchor_not_sent", extra={"channel": channel, "kind": type(error).__name__})
            self._rest(channel)
        except Exception as error:  # whatever it is, the worker goes on, and tries again
            log.warning("anchor_not_sent", extra={"channel": channel}, exc_info=error)
        return sent

    def _rest(self, channel: str) -> None:
        """Let everybody wait a while after a failure."""
        with self._engine.unit_of_work() as uow:
            _write(uow.session, channel, claimed_until=uow.now + _PAUSE)

    def _claim(self, channel: str) -> list[SignedAnchor] | None:
        """Take the next anchors for a while; None when there are none, or another worker sends them."""
        with self._engine.reading() as read:
            known = read.session.get(AnchorDelivery, channel)
            if known is not None and known.delivered >= latest_number(read.session):
                return None
        with self._engine.unit_of_work() as uow:
            known = uow.session.get(AnchorDelivery, channel)
            if known is None:
                # A folder gets all of them; a mailbox is not flooded with those of years.
                begun = 0 if channel == _FOLDER else max(0, latest_number(uow.session) - 1)
                if channel != _FOLDER and (before := uow.session.get(AnchorDelivery, _ALL_MAILBOXES)) is not None:
                    begun = before.delivered
                uow.session.add(AnchorDelivery(channel=channel, delivered=begun))
                uow.session.flush()
            mine = uow.session.execute(
                update(AnchorDelivery)
                .where(
                    AnchorDelivery.channel == channel,
                    or_(
                        AnchorDelivery.claimed_until.is_(None),
                        AnchorDelivery.claimed_until < uow.now,
                        AnchorDelivery.claimed_until > uow.now + _CLAIM,  # of before the clock was set back
                    ),
                )
                .values(claimed_until=uow.now + _CLAIM)
            )
            if mine.rowcount != 1:  # type: ignore[attr-defined]  # of an UPDATE there is one
                return None
            after = uow.session.scalars(select(AnchorDelivery.delivered).where(AnchorDelivery.channel == channel)).one()
            found = uow.anchors.find(after=after, limit=_AT_ONCE)
        if not found:
            self._note(channel, after, last=True)
            return None
        return found

    def _note(self, channel: str, sequence: int, *, last: bool) -> None:
        """Remember what has left; after the last one others may send."""
        with self._engine.unit_of_work() as uow:
            _write(uow.session, channel, delivered=sequence, claimed_until=None if last else uow.now + _CLAIM)


def channels_of(settings: Settings) -> list[str]:
    """Return the ways in which anchors leave here: one into a folder, one to each mailbox."""
    folder = [] if settings.audit_export_dir is None else [_FOLDER]
    return folder + [_channel_of(mailbox) for mailbox in settings.audit_mail_to]


def _channel_of(mailbox: str) -> str:
    """Return the channel of a mailbox, which is refused or slow by itself; its address does not stand in the table."""
    return f"mail:{hashlib.sha256(mailbox.encode()).hexdigest()[:12]}"


def _write(session: Session, channel: str, **values: object) -> None:
    session.execute(update(AnchorDelivery).where(AnchorDelivery.channel == channel).values(**values))


def write_anchor(folder: Path, signed: SignedAnchor) -> Path:
    """Write an anchor into a folder, whole or not at all; what is there already is the same."""
    folder.mkdir(parents=True, exist_ok=True)
    path = folder / file_name(signed)
    if not path.exists():
        partial = path.with_name(f".{path.name}.{os.getpid()}.partial")
        try:
            with partial.open("wb") as file:
                file.write(signed.text)
                file.flush()
                os.fsync(file.fileno())
            partial.rename(path)
        finally:
            partial.unlink(missing_ok=True)
    return path


def mail_anchor(settings: Settings, mailbox: str, signed: SignedAnchor) -> None:
    """Send an anchor to a mailbox as a file; its number and hash stand in the message too, for whoever prints it."""
    anchor = signed.anchor
    send(
        settings.mail_server,
        sender=settings.mail_from,
        receivers=[mailbox],
        subject=f"Saanphaen audit anchor {anchor.sequence} / หลักฐานยืนยันประวัติลำดับที่ {anchor.sequence}",
        text=(
            "โปรดเก็บอีเมลนี้ไว้ ใช้ตรวจสอบได้ว่าประวัติการดำเนินการไม่ถูกแก้ไขย้อนหลัง\n"
            "Keep this message: by it can be shown that the history was not rewritten.\n\n"
            f"anchor   {anchor.sequence}\nat       {anchor.at.isoformat()}\nkey      {anchor.key}\n"
            f"sha256   {signed.hash}\nprevious {anchor.previous}\n"
        ),
        attachments=[Attachment(file_name(signed), signed.text)],
    )
