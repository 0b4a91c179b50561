"""Reads and changes the register of certificates whose seals this installation accepts.

A seal is a digital signature on a PDF. Each certificate is registered for the province or cluster (the unit) that may
sign with it.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Sequence
from typing import TYPE_CHECKING, Final

from sqlalchemy import select, update
from sqlalchemy.orm import Session

from saanphaen.workflows.core.places.geography import clusters, containing_units, provinces
from saanphaen.workflows.core.thai import to_arabic_digits
from saanphaen.workflows.organization.safeguards.last_administrator import lock_administration
from saanphaen.workflows.organization.safeguards.two_person_rule import enforce_two_person_rule
from saanphaen.workflows.plans.seals.errors import CertificateKnown, CertificateNotFound, CertificateOfAnotherUnit
from saanphaen.workflows.plans.seals.models import OWN_INSTALLATION, KeyChange, KeyState, SealCertificate

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork

# The name of the action that needs the approval of a second administrator.
ACTION: Final = "seal_certificate"
_NAME_PREFIX: Final = "Saanphaen office seal "
_MAX_LISTED: Final = 1_000  # ten keys for every province and cluster


def certificates(session: Session) -> Sequence[SealCertificate]:
    """Return the register by unit, with our own certificates and the newest ones first."""
    order = (SealCertificate.unit, SealCertificate.registered_at.desc(), SealCertificate.fingerprint)
    return session.scalars(select(SealCertificate).order_by(*order).limit(_MAX_LISTED)).all()


def registrations(session: Session, fingerprint: str) -> dict[str, SealCertificate]:
    """Return a certificate's rows by unit. An installation that serves several units has one key for all."""
    return {row.unit: row for row in session.scalars(select(SealCertificate).filter_by(fingerprint=fingerprint))}


def own_certificate(session: Session, now: dt.datetime) -> SealCertificate | None:
    """Return the certificate with which this installation seals, if it is active."""
    row = session.scalar(select(SealCertificate).filter_by(unit=OWN_INSTALLATION, replaced_at=None))
    return row if row is not None and row.state(now) is KeyState.ACTIVE else None


def record_own(uow: UnitOfWork, certificate: SealCertificate) -> KeyState:
    """Record the certificate of the key file as the current one, and return its state."""
    lock_administration(uow.session)
    others = update(SealCertificate).where(SealCertificate.fingerprint != certificate.fingerprint)
    uow.session.execute(others.filter_by(unit=OWN_INSTALLATION, replaced_at=None).values(replaced_at=uow.now))
    row = uow.session.get(SealCertificate, (certificate.fingerprint, OWN_INSTALLATION)) or certificate
    row.unit = OWN_INSTALLATION
    row.replaced_at = None
    uow.session.add(row)
    return row.state(uow.now)


def ensure_new(session: Session, fingerprint: str, unit: str) -> None:
    """Raise `CertificateKnown` unless the certificate can be registered for the unit."""
    rows = registrations(session, fingerprint)
    if unit in rows or OWN_INSTALLATION in rows:
        raise CertificateKnown(field="certificate")


def default_name(unit: str) -> str:
    """Return the name in the certificate that an installation creates for the unit that it serves."""
    area = provinces().get(unit) or clusters().get(unit)
    return f"{_NAME_PREFIX}{unit} {area.name_en}" if area else f"{_NAME_PREFIX}{unit}"


def ensure_named_for(certificate: SealCertificate, unit: str) -> None:
    """Raise `CertificateOfAnotherUnit` if a certificate's default name shows that it is not for this unit.

    The name may state the unit itself or an area that contains it.
    """
    if not certificate.subject.startswith(_NAME_PREFIX):
        return
    named_unit = certificate.subject.removeprefix(_NAME_PREFIX).partition(" ")[0]
    if named_unit in {*provinces(), *clusters()} - containing_units(unit):
        raise CertificateOfAnotherUnit(field="unit")


def add_certificate(uow: UnitOfWork, unit: str, certificate: SealCertificate) -> None:
    """Accept another office's seals for a unit."""
    enforce_two_person_rule(uow.session, uow.actor, ACTION)
    lock_administration(uow.session)
    ensure_new(uow.session, certificate.fingerprint, unit)
    certificate.unit = unit
    uow.session.add(certificate)


def certificate_in_use(session: Session, fingerprint: str, unit: str) -> SealCertificate:
    """Return a certificate that has not been withdrawn, or raise `CertificateNotFound`."""
    row = session.get(SealCertificate, (fingerprint, unit))
    if row is None or row.withdrawn_at is not None:
        raise CertificateNotFound(field="registration")
    return row


def withdraw_certificate(uow: UnitOfWork, fingerprint: str, unit: str) -> None:
    """Stop accepting a certificate's seals, whenever they claim to have been made."""
    enforce_two_person_rule(uow.session, uow.actor, ACTION)
    certificate_in_use(uow.session, fingerprint, unit).withdrawn_at = uow.now


def withdraw_everywhere(uow: UnitOfWork, fingerprint: str, *, operator: str) -> None:
    """Withdraw a certificate for all its units, or raise `CertificateNotFound`."""
    units = [unit for unit, row in registrations(uow.session, fingerprint).items() if row.withdrawn_at is None]
    if not units:
        raise CertificateNotFound
    for unit in units:
        withdraw_certificate(uow, fingerprint, unit)
    record_key_change(uow, fingerprint, KeyState.WITHDRAWN, operator)


def record_key_change(uow: UnitOfWork, fingerprint: str, state: KeyState, operator: str) -> None:
    """Record an operator's command for the auditors."""
    uow.session.add(KeyChange(state=state, fingerprint=fingerprint, actor=uow.actor.id, capacity=operator, at=uow.now))


def has_newer_key(session: Session, printed_at: dt.datetime, now: dt.datetime) -> bool:
    """Return whether the office got its current key after a document was printed."""
    certificate = own_certificate(session, now)
    return certificate is not None and certificate.registered_at > printed_at


def normalize_fingerprint(typed: str) -> str:
    """Return a typed fingerprint as it is stored."""
    return "".join(filter(str.isalnum, to_arabic_digits(typed))).lower()


def format_fingerprint(fingerprint: str) -> str:
    """Return a fingerprint in groups of four, as people read it to each other."""
    return " ".join(fingerprint[start : start + 4] for start in range(0, len(fingerprint), 4)).upper()
