"""Checks the signature of CMS signed data (RFC 5652), which both seals and timestamp tokens are."""

from __future__ import annotations

import hashlib
from collections.abc import Iterable
from typing import Any, Final

from pyhanko.sign.general import extract_certificate_info, extract_signer_info
from pyhanko.sign.validation.generic_cms import validate_sig_integrity

_STRONG_HASHES: Final = frozenset({"sha256", "sha384", "sha512"})


def is_signed(signed_data: Any, content_type: str, parts: Iterable[bytes | memoryview]) -> bool:
    """Return whether the enclosed certificate signed the parts. It raises the errors of `digest_of`."""
    signer_info = extract_signer_info(signed_data)
    certificate = extract_certificate_info(signed_data).signer_cert
    digest = digest_of(signer_info["digest_algorithm"], parts)
    return all(validate_sig_integrity(signer_info, certificate, content_type, digest))


def digest_of(algorithm: Any, parts: Iterable[bytes | memoryview]) -> bytes:
    """Return the hash of the parts.

    Raises:
        ValueError: The algorithm is not SHA-256, SHA-384 or SHA-512.
    """
    name: str = algorithm["algorithm"].native
    if name not in _STRONG_HASHES:
        raise ValueError(f"Expected one of the hash algorithms {sorted(_STRONG_HASHES)}, but got {name}.")
    digest = hashlib.new(name)
    for part in parts:
        digest.update(part)
    return digest.digest()
