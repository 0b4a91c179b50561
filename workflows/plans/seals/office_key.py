"""The office key, with which the installation seals (digitally signs) PDFs.

It is one PEM file that holds the private key, its certificate and the issuers' certificates.
"""

from __future__ import annotations

import datetime as dt
import os
import tempfile
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Final

from cryptography import x509
from cryptography.exceptions import UnsupportedAlgorithm
from cryptography.hazmat.primitives import hashes
from cryptography.hazmat.primitives.asymmetric import ec
from cryptography.hazmat.primitives.asymmetric.types import PrivateKeyTypes
from cryptography.hazmat.primitives.serialization import Encoding, NoEncryption, PrivateFormat

from saanphaen.workflows.plans.seals.certificates import can_seal
from saanphaen.workflows.plans.seals.errors import KeyRefused
from saanphaen.workflows.plans.seals.key_files import KeyOrCertificate, read_key_file

LIFETIME: Final = dt.timedelta(days=3653)
_CLOCK_DIFFERENCE: Final = dt.timedelta(days=1)  # A recipient's clock may be behind ours.
_MAX_NAME_BYTES: Final = 64  # the limit of an X.509 common name
_SIGNING_ONLY: Final = x509.KeyUsage(
    digital_signature=True,
    content_commitment=True,
    key_encipherment=False,
    data_encipherment=False,
    key_agreement=False,
    key_cert_sign=False,
    crl_sign=False,
    encipher_only=False,
    decipher_only=False,
)


@dataclass(frozen=True, slots=True)
class OfficeKey:
    """A private key with its certificate."""

    private_key: PrivateKeyTypes
    certificate: x509.Certificate
    issuers: Sequence[x509.Certificate] = ()

    @classmethod
    def generate(cls, name: str, now: dt.datetime, lifetime: dt.timedelta = LIFETIME) -> OfficeKey:
        """Create a key with a self-signed certificate."""
        private_key = ec.generate_private_key(ec.SECP256R1())
        common_name = name.encode()[:_MAX_NAME_BYTES].decode(errors="ignore")
        subject = x509.Name([x509.NameAttribute(x509.NameOID.COMMON_NAME, common_name)])
        builder = x509.CertificateBuilder(
            issuer_name=subject,
            subject_name=subject,
            public_key=private_key.public_key(),
            serial_number=x509.random_serial_number(),
        )
        builder = builder.not_valid_before(now - _CLOCK_DIFFERENCE).not_valid_after(now + lifetime)
        builder = builder.add_extension(_SIGNING_ONLY, critical=True)
        return cls(private_key, builder.sign(private_key, hashes.SHA256()))

    @classmethod
    def from_files(cls, files: Mapping[str, bytes], password: bytes | None = None) -> OfficeKey:
        """Read a key, its certificate and its issuers from named files, in any order and any mix of formats.

        If the key has several certificates, as it has after a renewal, the one that expires last is used.

        Raises:
            KeyRefused: A file cannot be read, or the files do not hold one key that can seal documents.
        """
        entries = [entry for name, body in files.items() for entry in read_key_file(name, body, password)]
        private_key, certificates, issuers = _key_certificates_and_issuers(entries)
        return cls(private_key, max(certificates, key=lambda entry: entry.not_valid_after_utc), issuers)

    @classmethod
    def read(cls, path: Path) -> OfficeKey:
        """Read the key file.

        Raises:
            KeyRefused: It is missing, unreadable or damaged.
        """
        try:
            entries = read_key_file(str(path), path.read_bytes())
        except OSError as error:
            raise KeyRefused(f"Expected to read the office key {path}, but: {error.strerror}.") from error
        private_key, certificates, issuers = _key_certificates_and_issuers(entries)
        return cls(private_key, certificates[0], issuers)

    @property
    def fingerprint(self) -> str:
        """The SHA-256 hash of the certificate."""
        return self.certificate.fingerprint(hashes.SHA256()).hex()

    def write(self, path: Path) -> None:
        """Replace the key file in one step. Only its owner can read it."""
        path.parent.mkdir(parents=True, exist_ok=True)
        descriptor, name = tempfile.mkstemp(prefix=f".{path.name}-", dir=path.parent)
        try:
            with os.fdopen(descriptor, "wb") as file:
                file.write(self.private_key.private_bytes(Encoding.PEM, PrivateFormat.PKCS8, NoEncryption()))
                file.writelines(entry.public_bytes(Encoding.PEM) for entry in (self.certificate, *self.issuers))
                file.flush()
                os.fsync(file.fileno())
            Path(name).replace(path)
        finally:
            Path(name).unlink(missing_ok=True)


def _key_certificates_and_issuers(
    entries: Sequence[KeyOrCertificate],
) -> tuple[PrivateKeyTypes, list[x509.Certificate], list[x509.Certificate]]:
    """Return the only private key, its certificates that can seal, and the certificates of other keys."""
    keys = [entry for entry in entries if not isinstance(entry, x509.Certificate)]
    certificates = dict.fromkeys(entry for entry in entries if isinstance(entry, x509.Certificate))
    if not keys:
        raise KeyRefused("Expected a private key, but found only certificates. Include the key's file.")
    public_key = keys[0].public_key()
    if any(key.public_key() != public_key for key in keys):
        raise KeyRefused("Expected one private key, but found several. Include only the office's key.")
    try:
        own = [entry for entry in certificates if entry.public_key() == public_key]
        usable = list(filter(can_seal, own))
    except (ValueError, UnsupportedAlgorithm, x509.DuplicateExtension) as error:
        raise KeyRefused("Expected standard certificates, but one has an unreadable key or extension.") from error
    if not own:
        raise KeyRefused("Expected the certificate that belongs to the private key. Include both.")
    if not usable:
        raise KeyRefused("Expected a certificate for signatures, with at least a 2048-bit RSA or 256-bit EC key.")
    return keys[0], usable, [entry for entry in certificates if entry not in own]
