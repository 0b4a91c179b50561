"""Verifies a sealed PDF against the register of certificates. It changes nothing and opens no connection.

A seal is an office's digital signature. The sealed revision is the part of the file that it covers, without anything
that was appended later.

Later timestamps, long-term validation data and invisible signatures leave a file valid, but their sources are not
verified.
"""

from __future__ import annotations

import datetime as dt
import io
import re
from dataclasses import dataclass, field
from typing import TYPE_CHECKING, Any, Final

from sqlalchemy.orm import Session

from saanphaen.workflows.plans.seals import errors
from saanphaen.workflows.plans.seals.commands import units_awaiting_approval
from saanphaen.workflows.plans.seals.later_changes import LaterChanges, later_changes
from saanphaen.workflows.plans.seals.models import OWN_INSTALLATION, KeyState, SealCertificate
from saanphaen.workflows.plans.seals.register import registrations
from saanphaen.workflows.plans.seals.statement import CATALOG_KEY, EmbeddedData, SealStatement

if TYPE_CHECKING:
    from saanphaen.workflows.plans.seals.pades import EmbeddedSignature

MAX_PDF_BYTES: Final = 50 * 1024**2
_ENCRYPTED: Final = re.compile(rb"/Encrypt\s{0,9}(?:\d{1,10} \d{1,5} R|<<)")


@dataclass(frozen=True, slots=True, kw_only=True)
class SealedDocument:
    """A PDF whose sealed revision is intact, and whose certificate is in the register for its sender."""

    statement: SealStatement
    certificate: SealCertificate
    key_state: KeyState
    sealed_at: dt.datetime  # by the sender's clock
    sealed_bytes: bytes = field(repr=False)
    data: EmbeddedData | None = field(repr=False)
    later_changes: LaterChanges

    @property
    def is_own(self) -> bool:
        """Whether this installation sealed it."""
        return self.certificate.unit == OWN_INSTALLATION

    @property
    def refusal(self) -> errors.SealRefused | None:
        """The error that makes the file invalid, if any. A key that later expired or was replaced is accepted."""
        if self.later_changes is LaterChanges.VISIBLE_SIGNATURE:
            return self.import_refusal or errors.LaterAddition()
        return self.import_refusal

    @property
    def import_refusal(self) -> errors.SealRefused | None:
        """The error that makes even `sealed_bytes` unusable, if any.

        A visible countersignature is accepted, because it hides nothing in those bytes.
        """
        if self.later_changes is LaterChanges.ATTACHMENT:
            return errors.AttachmentSwapped()
        if self.later_changes is LaterChanges.OTHER:
            return errors.DocumentAltered()
        if self.later_changes in {LaterChanges.APPEARANCE, LaterChanges.BROKEN_SIGNATURE}:
            return errors.LaterAddition()
        if self.key_state is KeyState.WITHDRAWN:
            return errors.KeyWithdrawn()
        if not self.certificate.valid_from <= self.sealed_at <= self.certificate.valid_until:
            return errors.KeyExpired()
        return None


def check_file(
    session: Session, pdf: bytes, now: dt.datetime
) -> tuple[SealedDocument | None, errors.SealRefused | None]:
    """Return the document that a known office sealed and the validation error. Either may be None."""
    try:
        document = read_seal(session, pdf, now)
    except errors.SealRefused as refusal:
        return None, refusal
    return document, document.refusal


def verify_for_import(session: Session, pdf: bytes, now: dt.datetime, *, limit: int = MAX_PDF_BYTES) -> SealedDocument:
    """Return a document whose sealed revision may be imported today, or raise a `SealRefused`."""
    document = read_seal(session, pdf, now, limit=limit)
    if refusal := document.import_refusal:
        raise refusal
    ensure_key_accepted(session, document.certificate.fingerprint, document.certificate.unit, now)
    return document


def ensure_key_accepted(session: Session, fingerprint: str, unit: str, now: dt.datetime) -> None:
    """Raise a `SealRefused` unless a unit's documents with this certificate may be imported today."""
    certificate = session.get(SealCertificate, (fingerprint, unit))
    if certificate is None:
        raise errors.KeyUnknown(fingerprint=fingerprint)
    if certificate.state(now) is KeyState.WITHDRAWN:
        raise errors.KeyWithdrawn
    if certificate.state(now) in {KeyState.EXPIRED, KeyState.PENDING}:
        raise errors.KeyExpired


def read_seal(session: Session, pdf: bytes, now: dt.datetime, *, limit: int = MAX_PDF_BYTES) -> SealedDocument:
    """Return the document that a known office sealed. The caller must still check its `refusal`.

    Raises:
        SealRefused: No part of the file can be trusted.
    """
    if len(pdf) > limit:
        raise errors.DocumentTooLarge(limit=limit)
    if not pdf.startswith(b"%PDF-") or b"%%EOF" not in pdf:
        raise errors.DocumentUnreadable
    signature = _find_seal(session, pdf)
    sealed_bytes = pdf[: signature.end]
    try:
        statement, sealed_at, data = _read_revision(sealed_bytes, signature)
    except errors.SealRefused:
        raise
    except Exception as error:  # pypdf raises built-in errors of many types for a damaged file.
        raise errors.DocumentUnreadable from error
    by_unit = registrations(session, signature.fingerprint)
    certificate = by_unit.get(OWN_INSTALLATION) or by_unit.get(statement.unit)
    if certificate is None:
        if statement.unit in units_awaiting_approval(session, signature.fingerprint):
            raise errors.KeyAwaitsApproval
        raise errors.KeyUnknown(fingerprint=signature.fingerprint)
    return SealedDocument(
        statement=statement,
        certificate=certificate,
        key_state=certificate.state(now),
        sealed_at=sealed_at,
        sealed_bytes=sealed_bytes,
        data=data,
        later_changes=later_changes(pdf, signature.end),
    )


def _find_seal(session: Session, pdf: bytes) -> EmbeddedSignature:
    """Return the first signature with a known certificate, if it is intact."""
    signatures: list[EmbeddedSignature] = []
    if b"/ByteRange" in pdf:
        from saanphaen.workflows.plans.seals.pades import signatures_in

        signatures.extend(signature for signature in signatures_in(pdf) if not signature.is_timestamp)
    seal = next((signature for signature in signatures if registrations(session, signature.fingerprint)), None)
    if seal is not None and seal.is_intact:
        return seal
    if _ENCRYPTED.search(pdf):
        raise errors.DocumentEncrypted
    if seal is None and signatures and signatures[0].fingerprint:
        if signatures[0].is_intact and units_awaiting_approval(session, signatures[0].fingerprint):
            raise errors.KeyAwaitsApproval
        raise errors.KeyUnknown(fingerprint=signatures[0].fingerprint)
    if signatures or CATALOG_KEY.encode() in pdf:
        raise errors.DocumentAltered
    raise errors.DocumentUnsealed


def _read_revision(
    sealed_bytes: bytes, signature: EmbeddedSignature
) -> tuple[SealStatement, dt.datetime, EmbeddedData | None]:
    from pyhanko.pdf_utils.generic import parse_pdf_date
    from pypdf import PdfReader

    from saanphaen.workflows.plans.seals.embedding import embedded_data

    reader = PdfReader(io.BytesIO(sealed_bytes))
    catalog: Any = reader.root_object
    if CATALOG_KEY not in catalog:  # The office signed something else with the same certificate.
        raise errors.DocumentUnsealed
    seal = catalog["/Perms"]["/DocMDP"]
    if tuple(seal["/ByteRange"]) != signature.byte_range:
        raise errors.DocumentAltered
    sealed_at = parse_pdf_date(seal["/M"]).astimezone(dt.UTC)
    return SealStatement.from_json(catalog[CATALOG_KEY]), sealed_at, embedded_data(reader)
