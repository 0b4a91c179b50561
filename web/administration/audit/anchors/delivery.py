"""Copies audit anchors to a folder and emails them, so that database changes cannot affect them.

An anchor is a numbered, signed checkpoint of the audit log. The folder and each mailbox are separate delivery channels,
and a worker claims a channel while it sends.
"""

from __future__ import annotations

import datetime as dt
import hashlib
import logging
import os
from collections.abc import Callable, Iterator
from contextlib import AbstractContextManager, contextmanager, nullcontext, suppress
from email.message import EmailMessage
from functools import partial
from pathlib import Path
from typing import Final

from sqlalchemy import or_, select, update
from sqlalchemy.orm import Session
from typing_extensions import override

from saanphaen.engine import ProcessEngine, SignedAnchor, file_name
from saanphaen.web.administration.audit.anchors.export_folder import FOLDER_CHANNEL, lacks_last_exported_anchor
from saanphaen.web.administration.audit.anchors.latest import latest_anchor_number
from saanphaen.web.administration.audit.anchors.models import AnchorDelivery
from saanphaen.web.core.config.settings import Settings
from saanphaen.web.core.outbound.smtp import Attachment, MailRefused, MailUnavailable, compose_email, connected
from saanphaen.workflows.core.jobs.runner import Runner

log = logging.getLogger(__name__)

_CLAIM_DURATION: Final = dt.timedelta(hours=1)  # for each anchor, because a mail server can be slow
RETRY_DELAY: Final = dt.timedelta(minutes=5)  # after a failure
_BATCH_SIZE: Final = 20
Deliver = Callable[[SignedAnchor], object]


class Deliveries(Runner):
    """Sends undelivered anchors in a background thread. The worker calls it after every poll."""

    failure_event = "anchor_not_sent"

    def __init__(self, engine: ProcessEngine, settings: Settings) -> None:
        super().__init__(engine)
        self._channels: dict[str, Callable[[], AbstractContextManager[Deliver]]] = {}
        if settings.audit_export_dir is not None:
            export: Deliver = partial(self._export, settings.audit_export_dir)
            self._channels[FOLDER_CHANNEL] = lambda: nullcontext(export)
        for mailbox in settings.audit_mail_to:
            self._channels[_channel_of(mailbox)] = partial(_open_mailbox, settings, mailbox)

    @override
    def __call__(self, _now: dt.datetime, /) -> None:
        if self._channels:
            self._start(self.send)

    def send(self) -> int:
        """Send all undelivered anchors on every channel, and return the number of deliveries."""
        sent = 0
        for channel, open_channel in self._channels.items():
            if channel not in self._skipped():
                with self._isolated(channel, partial(self._postpone, channel)), open_channel() as deliver:
                    sent += self._send_on_channel(channel, deliver)
        return sent

    def _export(self, folder: Path, signed: SignedAnchor) -> None:
        """Write an anchor beside the previous one, so that it never lands on the disk below an unmounted share."""
        if lacks_last_exported_anchor(self._engine, folder):
            raise FileNotFoundError(f"Expected the last exported anchor in {folder}, but it is not there.")
        write_anchor(folder, signed)

    def _send_on_channel(self, channel: str, deliver: Deliver) -> int:
        sent = 0
        try:
            while (claimed := self._claim(channel)) is not None:
                for signed in claimed:
                    deliver(signed)
                    self._record_delivery(channel, signed.anchor.sequence, last=signed is claimed[-1])
                    sent += 1
        except MailUnavailable as error:
            log.warning("anchor_not_sent", extra={"channel": channel, "reason": error.reason})
            self._postpone(channel)
        except MailRefused as error:
            log.warning("anchor_not_sent", extra={"channel": channel, "reason": error.code})
            self._postpone(channel)
        except OSError as error:
            log.warning("anchor_not_sent", extra={"channel": channel, "kind": type(error).__name__})
            self._postpone(channel)
        return sent

    def _postpone(self, channel: str, _error: Exception | None = None) -> None:
        """Keep all workers from using a channel for a while after a failure."""
        with self._engine.unit_of_work() as uow:
            _update_channel(uow.session, channel, claimed_until=uow.now + RETRY_DELAY)

    def _claim(self, channel: str) -> list[SignedAnchor] | None:
        """Claim a channel and return its next anchors, or None if there are none or another worker has the claim."""
        with self._engine.reading() as read:
            delivery = read.session.get(AnchorDelivery, channel)
            if delivery is not None and delivery.delivered >= latest_anchor_number(read.session):
                return None
        with self._engine.unit_of_work() as uow:
            delivery = uow.session.get(AnchorDelivery, channel)
            if delivery is None:
                # A new folder gets all anchors. A new mailbox starts at the latest, so that it is not flooded.
                start_after = 0 if channel == FOLDER_CHANNEL else max(0, latest_anchor_number(uow.session) - 1)
                uow.session.add(AnchorDelivery(channel=channel, delivered=start_after))
                uow.session.flush()
            claim_result = uow.session.execute(
                update(AnchorDelivery)
                .where(
                    AnchorDelivery.channel == channel,
                    or_(
                        AnchorDelivery.claimed_until.is_(None),
                        AnchorDelivery.claimed_until < uow.now,
                        AnchorDelivery.claimed_until > uow.now + _CLAIM_DURATION,  # The clock was set back.
                    ),
                )
                .values(claimed_until=uow.now + _CLAIM_DURATION)
            )
            if claim_result.rowcount != 1:  # type: ignore[attr-defined]  # The result of an UPDATE has a rowcount.
                return None
            last_delivered = uow.session.scalars(
                select(AnchorDelivery.delivered).where(AnchorDelivery.channel == channel)
            ).one()
            anchors = uow.anchors.find(after=last_delivered, limit=_BATCH_SIZE)
        if not anchors:
            self._record_delivery(channel, last_delivered, last=True)
            return None
        return anchors

    def _record_delivery(self, channel: str, sequence: int, *, last: bool) -> None:
        """Record a delivered anchor. Release the claim after the last one, and otherwise renew it."""
        with self._engine.unit_of_work() as uow:
            _update_channel(
                uow.session, channel, delivered=sequence, claimed_until=None if last else uow.now + _CLAIM_DURATION
            )


def anchor_delivery_channels(settings: Settings) -> list[str]:
    """Return the configured delivery channels: one for the folder and one for each mailbox."""
    folder = [] if settings.audit_export_dir is None else [FOLDER_CHANNEL]
    return folder + [_channel_of(mailbox) for mailbox in settings.audit_mail_to]


def _channel_of(mailbox: str) -> str:
    """Return the name of a mailbox's channel, hashed so that the table stores no email address.

    Each mailbox has its own channel, because it can fail or be slow independently of the others.
    """
    return f"mail:{hashlib.sha256(mailbox.encode()).hexdigest()[:12]}"


def _update_channel(session: Session, channel: str, **values: object) -> None:
    session.execute(update(AnchorDelivery).where(AnchorDelivery.channel == channel).values(**values))


def write_anchor(folder: Path, signed: SignedAnchor) -> Path:
    """Write an anchor to a folder atomically. An existing file is kept, because it has the same content.

    An append-only folder forbids renaming and deleting. There, the file is linked and its hidden name stays.
    """
    folder.mkdir(parents=True, exist_ok=True)
    path = folder / file_name(signed)
    if not path.exists():
        temporary_path = path.with_name(f".{path.name}.{os.getpid()}.partial")
        try:
            with temporary_path.open("wb") as file:
                file.write(signed.text)
                file.flush()
                os.fsync(file.fileno())
            try:
                temporary_path.rename(path)
            except PermissionError:
                with suppress(FileExistsError):
                    path.hardlink_to(temporary_path)
        finally:
            with suppress(PermissionError):
                temporary_path.unlink(missing_ok=True)
    return path


@contextmanager
def _open_mailbox(settings: Settings, mailbox: str) -> Iterator[Deliver]:
    """Send the anchors for a mailbox over one connection."""
    with connected(settings.mail_server, on_first_use=True) as connection:
        yield lambda signed: connection.submit_email(_anchor_email(settings, mailbox, signed))


def _anchor_email(settings: Settings, mailbox: str, signed: SignedAnchor) -> EmailMessage:
    """Build an email with an anchor attached. The text repeats its number and hash, so that a printout has them."""
    anchor = signed.anchor
    return compose_email(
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
