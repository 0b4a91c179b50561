"""The forms that register and withdraw a certificate with which an office digitally signs PDFs."""

from __future__ import annotations

from collections.abc import Sequence

from flask import request
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from typing_extensions import override

from saanphaen.web.core.composition import Reading
from saanphaen.web.core.inputs import Code
from saanphaen.web.core.record_forms import Choice, Form, Text
from saanphaen.web.core.text.areas import area_name
from saanphaen.web.plans.seals.labels import FIELDS, unit_label
from saanphaen.workflows.core.form_values import MAX_REASON_LENGTH
from saanphaen.workflows.core.places.geography import clusters, provinces
from saanphaen.workflows.plans.seals.commands import RegisterCertificate, WithdrawCertificate
from saanphaen.workflows.plans.seals.errors import CertificateRefused
from saanphaen.workflows.plans.seals.models import SealCertificate
from saanphaen.workflows.plans.seals.register import format_fingerprint, normalize_fingerprint


class RegisterForm(Form):
    """Registers a certificate if its fingerprint is the one that the other office has stated.

    The file store accepts only documents, so a form that is shown again carries the certificate itself.
    """

    pem = Code()
    unit = Choice[str](FIELDS["unit"])
    fingerprint = Text(
        FIELDS["fingerprint"],
        limit=200,
        hint=_l("Get it from that office by telephone or letter, not from the email that brought the file."),
    )

    def __init__(self) -> None:
        super().__init__()
        self.certificate: SealCertificate | None = None
        codes = (*sorted(provinces(), key=area_name), *clusters())
        self.change("unit", choices={code: area_name(code) for code in codes})

    def receive(self, read: Reading) -> None:
        """Read the uploaded certificate, or the one that the form already had."""
        from saanphaen.workflows.plans.seals.certificates import read_certificate  # The X.509 library loads slowly.

        upload = request.files.get("certificate")
        body = upload.read() if upload else self.pem.encode()
        try:
            self.certificate = read_certificate(body, read.now)
        except CertificateRefused as error:
            self.show_refusal(error)

    @override
    def check(self, _read: Reading, /) -> None:
        if self.certificate is not None and normalize_fingerprint(self.fingerprint) != self.certificate.fingerprint:
            self.add_error("fingerprint", _("The file has another fingerprint. Check both with the sender."))

    def command(self) -> RegisterCertificate:
        """Return the command for a valid form."""
        return RegisterCertificate(self.unit, self.certificate.pem if self.certificate else "")


class WithdrawForm(Form):
    """Withdraws one of the listed certificates."""

    registration = Choice[str](
        _l("Certificate to withdraw"),
        hint=_l("Every document with its seal becomes invalid here, including old ones. This is final."),
    )
    reason = Text(_l("Reason"), limit=MAX_REASON_LENGTH)

    def __init__(self, certificates: Sequence[SealCertificate]) -> None:
        super().__init__()
        self.in_use = {
            f"{row.unit}:{row.fingerprint}": f"{unit_label(row.unit)} · {format_fingerprint(row.fingerprint[:12])}"
            for row in certificates
            if row.withdrawn_at is None
        }
        self.change("registration", choices=self.in_use)

    def command(self) -> WithdrawCertificate:
        """Return the command for a valid form."""
        unit, fingerprint = self.registration.split(":")
        return WithdrawCertificate(unit, fingerprint, self.reason)
