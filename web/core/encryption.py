"""Encrypts secrets that the application must read again but must not store as plain text.

In this module, "seal" means encrypt and authenticate.
"""

from __future__ import annotations

import base64
import secrets
from contextlib import suppress
from typing import Final, NamedTuple

from saanphaen.web.core.composition import composition
from saanphaen.web.core.config.settings import Settings

_NONCE: Final = 12  # bytes


class SealBroken(Exception):
    """Expected text encrypted by this installation for this purpose, but it is not, or the key has changed."""


class Decrypted(NamedTuple):
    """A decrypted text."""

    text: str
    needs_earlier_key: bool


class SecretCipher:
    """Encrypts text with AES-256-GCM under a key derived from `secret`. It also decrypts with the `earlier` secrets."""

    def __init__(self, secret: str, *earlier: str) -> None:
        from cryptography.hazmat.primitives.ciphers.aead import AESGCM
        from cryptography.hazmat.primitives.hashes import SHA256
        from cryptography.hazmat.primitives.kdf.hkdf import HKDF

        self._ciphers = [
            AESGCM(HKDF(algorithm=SHA256(), length=32, salt=None, info=b"saanphaen second factor").derive(key.encode()))
            for key in (secret, *earlier)
        ]

    def seal(self, text: str, *, purpose: str) -> str:
        """Encrypt a text. Only `unseal` with the same purpose can decrypt it."""
        nonce = secrets.token_bytes(_NONCE)
        encrypted = self._ciphers[0].encrypt(nonce, text.encode(), purpose.encode())
        return base64.urlsafe_b64encode(nonce + encrypted).decode()

    def unseal(self, sealed: str, *, purpose: str) -> str:
        """Decrypt a text that `seal` encrypted.

        Raises:
            SealBroken: The text was altered, or was encrypted for another purpose or with an unknown key.
        """
        return self.decrypt(sealed, purpose=purpose).text

    def decrypt(self, sealed: str, *, purpose: str) -> Decrypted:
        """Decrypt like `unseal`, and also tell whether that took an earlier key."""
        from cryptography.exceptions import InvalidTag

        for cipher in self._ciphers:
            with suppress(ValueError, InvalidTag):
                raw = base64.urlsafe_b64decode(sealed.encode("ascii"))
                text = cipher.decrypt(raw[:_NONCE], raw[_NONCE:], purpose.encode()).decode()
                return Decrypted(text, needs_earlier_key=cipher is not self._ciphers[0])
        raise SealBroken("Expected text encrypted by this installation for this purpose, but got something else.")


def encryption_keys(settings: Settings) -> list[str]:
    """Return the configured keys that decrypt stored secrets. The first encrypts, and the others are earlier keys."""
    current = settings.factor_key or settings.secret_key
    return [*dict.fromkeys(filter(None, (current, settings.secret_key, settings.previous_key)))] if current else []


def cipher_for_settings(settings: Settings) -> SecretCipher:
    """Return the cipher for stored secrets. List their column in `web.cli.keys.encrypted_columns`."""
    return SecretCipher(*encryption_keys(settings) or [""])


def current_cipher() -> SecretCipher:
    """Return the current application's cipher for stored secrets."""
    return cipher_for_settings(composition().settings)


def form_cipher() -> SecretCipher:
    """Return the cipher for values that a browser sends back. It knows no earlier key, which may have been stolen."""
    settings = composition().settings
    return SecretCipher(settings.factor_key or settings.secret_key)
