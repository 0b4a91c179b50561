"""Reads private keys and certificates in the formats in which certification authorities deliver them."""

from __future__ import annotations

import re
from collections.abc import Callable, Sequence
from contextlib import suppress
from typing import Final, TypeAlias

from cryptography import x509
from cryptography.exceptions import UnsupportedAlgorithm
from cryptography.hazmat.primitives.asymmetric.types import PrivateKeyTypes
from cryptography.hazmat.primitives.serialization import load_der_private_key, load_pem_private_key, pkcs7, pkcs12

from saanphaen.workflows.plans.seals.errors import KeyRefused

KeyOrCertificate: TypeAlias = PrivateKeyTypes | x509.Certificate
_Reader: TypeAlias = Callable[[bytes, bytes | None], Sequence[KeyOrCertificate]]

# Other blocks, such as curve parameters and certificate requests, are skipped.
_PEM_START: Final = re.compile(rb"(?=-----BEGIN [A-Z0-9 ]{0,20}(?:PRIVATE KEY|CERTIFICATE|PKCS7)-----)")


def read_key_file(name: str, body: bytes, password: bytes | None = None) -> list[KeyOrCertificate]:
    """Return the keys and certificates in a file. The password is used only for the parts that need it.

    Raises:
        KeyRefused: Any part of the file cannot be read.
    """
    parts = _PEM_START.split(body)[1:] or [body]
    return [entry for part in parts for entry in _read_part(name, part, password)]


def _read_part(name: str, part: bytes, password: bytes | None) -> Sequence[KeyOrCertificate]:
    for read in _READERS:
        for attempt in dict.fromkeys((password, None)):
            with suppress(ValueError, TypeError, UnsupportedAlgorithm, x509.InvalidVersion):
                return read(part, attempt)
    cause = "the password is wrong" if password else "it needs a password"
    raise KeyRefused(
        f"Cannot read the key or certificates in {name}. Either {cause}, "
        "or the file is not valid PEM, DER, PKCS #7 or PKCS #12."
    )


def _read_pkcs12(body: bytes, password: bytes | None) -> list[KeyOrCertificate]:
    private_key, certificate, issuers = pkcs12.load_key_and_certificates(body, password)
    entries: list[KeyOrCertificate | None] = [private_key, certificate, *issuers]
    return [entry for entry in entries if entry is not None]


_READERS: Final[tuple[_Reader, ...]] = (
    lambda body, _password: [x509.load_pem_x509_certificate(body)],
    lambda body, _password: [x509.load_der_x509_certificate(body)],
    lambda body, password: [load_pem_private_key(body, password)],
    lambda body, password: [load_der_private_key(body, password)],
    _read_pkcs12,
    lambda body, _password: pkcs7.load_pem_pkcs7_certificates(body),
    lambda body, _password: pkcs7.load_der_pkcs7_certificates(body),
)
