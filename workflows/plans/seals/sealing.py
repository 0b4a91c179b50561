"""Seals (digitally signs) PDFs with the office key. The cryptographic libraries load only if there is a key."""

from __future__ import annotations

import datetime as dt
import logging
import os
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path
from typing import TYPE_CHECKING

from saanphaen.workflows.organization.structure.installation_scope import served_unit_code
from saanphaen.workflows.plans.seals.errors import KeyRefused
from saanphaen.workflows.plans.seals.models import KeyState
from saanphaen.workflows.plans.seals.register import default_name, own_certificate, record_key_change, record_own
from saanphaen.workflows.plans.seals.statement import EmbeddedData, SealStatement

if TYPE_CHECKING:
    from saanphaen.engine import ProcessEngine
    from saanphaen.workflows.plans.seals.office_key import OfficeKey

log = logging.getLogger(__name__)

TimestampService = Callable[[bytes], bytes]
"""Answers an RFC 3161 request, or raises `OSError`."""


@dataclass(frozen=True, slots=True)
class Sealer:
    """An office key that was active at `now`."""

    key: OfficeKey
    now: dt.datetime
    timestamps: TimestampService | None = None

    def seal(self, pdf: bytes, statement: SealStatement, data: EmbeddedData | None = None) -> bytes:
        """Embed the data, if any, and seal the PDF. If the timestamp service fails, the seal has no timestamp."""
        from pyhanko.sign.timestamps import TimestampRequestError

        from saanphaen.workflows.plans.seals import pades
        from saanphaen.workflows.plans.seals.embedding import embed

        if data is not None:
            pdf = embed(pdf, data, self.now)
        if self.timestamps is not None:
            try:
                return pades.sign(pdf, statement, self.key, self.now, self.timestamps)
            except Exception as error:  # noqa: BLE001 (an error that the service did not cause recurs below)
                # These errors carry only a fixed text or a status. Others could quote the document or the reply.
                is_safe = isinstance(error, TimestampRequestError | ConnectionError | PermissionError)
                reason = f"{type(error).__name__}: {error}" if is_safe else type(error).__name__
                log.warning("timestamp_failed", extra={"reason": reason})
        return pades.sign(pdf, statement, self.key, self.now)


@dataclass(frozen=True, slots=True)
class OfficeSeal:
    """An installation's key file. Its methods open their own transactions."""

    engine: ProcessEngine
    key_file: Path
    timestamps: TimestampService | None = None

    def sealer(self) -> Sealer | None:
        """Return the sealer, or None if the key is missing, damaged, expired or withdrawn."""
        if not os.access(self.key_file, os.F_OK):
            return None
        from saanphaen.workflows.plans.seals.certificates import certificate_row
        from saanphaen.workflows.plans.seals.office_key import OfficeKey

        try:
            key = OfficeKey.read(self.key_file)
        except KeyRefused:
            log.warning("office_key_unusable", extra={"reason": "unreadable"})
            return None
        with self.engine.reading() as read:
            now = read.now
            current = own_certificate(read.session, now)
            if current is not None and current.fingerprint == key.fingerprint:
                return Sealer(key, now, self.timestamps)
        with self.engine.unit_of_work() as uow:  # A restored database may be older than the key.
            state = record_own(uow, certificate_row(key.certificate, now))
        if state is not KeyState.ACTIVE:
            log.warning("office_key_unusable", extra={"reason": state})
            return None
        return Sealer(key, now, self.timestamps)

    def create(self, name: str = "", *, operator: str = "") -> OfficeKey:
        """Install a new self-signed key. Its default name states the unit that the installation serves."""
        from saanphaen.workflows.plans.seals.office_key import OfficeKey

        with self.engine.reading() as read:
            key = OfficeKey.generate(name or default_name(served_unit_code(read.session)), read.now)
        self.install(key, operator=operator)
        return key

    def install(self, key: OfficeKey, *, operator: str = "") -> None:
        """Seal with this key from now on. The previous key is deleted, and its certificate stays in the register.

        Raises:
            KeyRefused: Its certificate is not valid today, or has been withdrawn.
        """
        from saanphaen.workflows.plans.seals.certificates import certificate_row

        with self.engine.unit_of_work() as uow:
            state = record_own(uow, certificate_row(key.certificate, uow.now))
            if state is not KeyState.ACTIVE:
                raise KeyRefused(f"Expected a certificate that is valid today, but this one is {state}.")
            if operator:
                record_key_change(uow, key.fingerprint, state, operator)
            # The file is replaced last. If the commit then fails, `sealer` records the new key when it is first used.
            uow.session.flush()
            key.write(self.key_file)
