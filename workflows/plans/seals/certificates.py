"""Reads X.509 certificates, and checks that they can seal (digitally sign) documents."""

from __future__ import annotations

import datetime as dt
from typing import Final

from cryptography import x509
from cryptography.exceptions import UnsupportedAlgorithm
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec, rsa

from saanphaen.workflows.plans.seals.errors import CertificateRefused
from saanphaen.workflows.plans.seals.models import SealCertificate

MAX_CERTIFICATE_BYTES: Final = 64 * 1024
_MIN_RSA_BITS: Final = 2048
_MIN_CURVE_BITS: Final = 256
_MAX_SUBJECT_LENGTH: Final = 200
_LAST_DAY: Final = dt.datetime(9000, 1, 1, tzinfo=dt.UTC)  # "No expiry" is 9999-12-31, which has no Thai date.


def read_certificate(body: bytes, now: dt.datetime) -> SealCertificate:
    """Return a PEM or DER certificate as a row that is not saved and has no unit yet.

    Raises:
        CertificateRefused: It is not a certificate, has expired, or cannot sign documents.
    """
    if len(body) > MAX_CERTIFICATE_BYTES:
        raise CertificateRefused(field="certificate")
    load = x509.load_pem_x509_certificate if b"-----BEGIN" in body else x509.load_der_x509_certificate
    try:
        certificate = load(body)
        is_usable = can_seal(certificate) and now <= certificate.not_valid_after_utc
        row = certificate_row(certificate, now)
    except (ValueError, UnsupportedAlgorithm, x509.InvalidVersion, x509.DuplicateExtension) as error:
        raise CertificateRefused(field="certificate") from error
    if not is_usable:
        raise CertificateRefused(field="certificate")
    return row


def certificate_row(certificate: x509.Certificate, now: dt.datetime) -> SealCertificate:
    """Return a row that is not saved and has no unit yet."""
    return SealCertificate(
        fingerprint=certificate.fingerprint(hashes.SHA256()).hex(),
        pem=certificate.public_bytes(serialization.Encoding.PEM).decode(),
        subject=subject_name(certificate),
        valid_from=certificate.not_valid_before_utc,
        valid_until=min(certificate.not_valid_after_utc, _LAST_DAY),
        registered_at=now,
    )


def subject_name(certificate: x509.Certificate) -> str:
    """Return the printable name of a certificate's holder."""
    names = certificate.subject.get_attributes_for_oid(x509.NameOID.COMMON_NAME)
    subject = str(names[0].value) if names else certificate.subject.rfc4514_string()
    return "".join(filter(str.isprintable, subject))[:_MAX_SUBJECT_LENGTH]


def can_seal(certificate: x509.Certificate) -> bool:
    """Return whether a certificate permits signatures and has a strong key that PDF readers support."""
    for extension in certificate.extensions:
        usage = extension.value
        if isinstance(usage, x509.KeyUsage) and not (usage.digital_signature or usage.content_commitment):
            return False
    key = certificate.public_key()
    if isinstance(key, rsa.RSAPublicKey):
        return key.key_size >= _MIN_RSA_BITS
    return isinstance(key, ec.EllipticCurvePublicKey) and key.key_size >= _MIN_CURVE_BITS
