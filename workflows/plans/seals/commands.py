"""The commands with which two administrators register and withdraw certificates.

A seal is an installation's digital signature on a PDF, and is accepted only if its certificate is registered. One
administrator requests a change, and the other approves it after seeing its `differences`.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Sequence
from dataclasses import dataclass
from typing import TYPE_CHECKING, ClassVar

from sqlalchemy import select
from sqlalchemy.orm import Session
from typing_extensions import override

from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.database.payloads import load_payload
from saanphaen.workflows.core.places.geography import clusters, provinces
from saanphaen.workflows.organization.approvals.commands import ChangeCommand, require_valid
from saanphaen.workflows.organization.approvals.differences import ApprovalDifference, CodedValue, day, text
from saanphaen.workflows.organization.approvals.models import ChangeRequest, RequestState
from saanphaen.workflows.plans.seals import register
from saanphaen.workflows.plans.seals.models import SealCertificate

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork


@dataclass(frozen=True, slots=True)
class RegisterCertificate(ChangeCommand[None]):
    """Accept the seals that another installation makes for a province or cluster."""

    kind: ClassVar[str] = "register_certificate"
    covers: ClassVar[tuple[str, ...]] = (register.ACTION,)

    unit: str
    pem: str

    @override
    def validate(self, _uow: UnitOfWork) -> None:
        require_valid(unit=self.unit in {*provinces(), *clusters()})

    @override
    def differences(self, uow: UnitOfWork) -> Sequence[ApprovalDifference]:
        certificate = self._certificate(uow.now)
        register.ensure_named_for(certificate, self.unit)
        register.ensure_new(uow.session, certificate.fingerprint, self.unit)
        return [ApprovalDifference((field,), (), (value,)) for field, value in _details(self.unit, certificate)]

    @override
    def apply(self, uow: UnitOfWork) -> None:
        register.add_certificate(uow, self.unit, self._certificate(uow.now))

    def _certificate(self, now: dt.datetime) -> SealCertificate:
        from saanphaen.workflows.plans.seals.certificates import read_certificate  # The X.509 library loads slowly.

        return read_certificate(self.pem.encode(), now)


@dataclass(frozen=True, slots=True)
class WithdrawCertificate(ChangeCommand[None]):
    """Stop accepting a certificate's seals for a unit."""

    kind: ClassVar[str] = "withdraw_certificate"
    covers: ClassVar[tuple[str, ...]] = (register.ACTION,)

    unit: str
    fingerprint: str
    reason: str

    @override
    def validate(self, _uow: UnitOfWork) -> None:
        require_valid(reason=self.reason.strip())

    @override
    def differences(self, uow: UnitOfWork) -> Sequence[ApprovalDifference]:
        certificate = register.certificate_in_use(uow.session, self.fingerprint, self.unit)
        return [ApprovalDifference((field,), (value,), ()) for field, value in _details(self.unit, certificate)]

    @override
    def apply(self, uow: UnitOfWork) -> None:
        register.withdraw_certificate(uow, self.fingerprint, self.unit)


def units_awaiting_approval(session: Session, fingerprint: str) -> set[str]:
    """Return the units for which one administrator has asked to register a certificate."""
    waiting = select(ChangeRequest).filter_by(state=RequestState.WAITING, kind=RegisterCertificate.kind)
    requests = session.scalars(
        waiting.where(ChangeRequest.differences.contains(register.format_fingerprint(fingerprint)))
    )
    return {load_payload(request.payload, RegisterCertificate).unit for request in requests}


def _details(unit: str, certificate: SealCertificate) -> list[tuple[CodedValue, CodedValue]]:
    values = {
        "unit": CodedValue("seal_unit", unit),
        "subject": text(certificate.subject),
        "fingerprint": text(register.format_fingerprint(certificate.fingerprint)),
        "valid_from": day(day_of(certificate.valid_from)),
        "valid_until": day(day_of(certificate.valid_until)),
    }
    return [(CodedValue("seal_field", name), value) for name, value in values.items()]
