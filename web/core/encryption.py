"""Encrypts secrets that the application must read again but must not store as plain text.

In this module, "seal" means encrypt and authenticate.
"""

from __future__ import annotations

import base64
import binascii
import secrets
from typing import Final

from saanphaen.web.core.composition import composition
from saanphaen.web.core.config.settings import Settings

_NONCE: Final = 12  # bytes


class SealBroken(Exception):
    """Expected text encrypted by this installation for this purpose, but it is not, or the key has changed."""


class SecretCipher:
    """Encrypts text with AES-256-GCM under a key derived from an installation's secret."""

    def __init__(self, secret: str) -> None:
        from cryptography.hazmat.primitives.ciphers.aead import AESGCM
        from cryptography.hazmat.primitives.hashes import SHA256
        from cryptography.hazmat.primitives.kdf.hkdf import HKDF

        derived = HKDF(algorithm=SHA256(), length=32, salt=None, info=b"saanphaen second factor")
        self._cipher = AESGCM(derived.derive(secret.encode()))

    def seal(self, text: str, *, purpose: str) -> str:
        """Encrypt a text. Only `unseal` with the same purpose can decrypt it."""
        nonce = secrets.token_bytes(_NONCE)
        return base64.urlsafe_b64encode(nonce + self._cipher.encrypt(nonce, text.encode(), purpose.encode())).decode()

    def unseal(self, sealed: str, *, purpose: str) -> str:
        """Decrypt a text that `seal` encrypted.

        Raises:
            SealBroken: The text was altered, or was encrypted for another purpose or with another key.
        """
        from cryptography.exceptions import InvalidTag

        try:
            raw = base64.urlsafe_b64decode(sealed.encode("ascii"))
            return self._cipher.decrypt(raw[:_NONCE], raw[_NONCE:], purpose.encode()).decode()
        except (ValueError, binascii.Error, InvalidTag) as error:
            raise SealBroken(
                "Expected text encrypted by this installation for this purpose, but got something else."
            ) from error


def current_cipher() -> SecretCipher:
    """Return the cipher of the current application."""
    return cipher_for_settings(composition().settings)


def cipher_for_settings(settings: Settings) -> SecretCipher:
    """Return a cipher that uses the factor key, or the secret key if no factor key is set."""
    return SecretCipher(settings.factor_key or settings.secret_key)
