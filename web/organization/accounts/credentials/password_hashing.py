"""Hashes passwords with Argon2id, tuned to need much memory but only about a twentieth of a second."""

from __future__ import annotations

from dataclasses import dataclass
from typing import Final

from nacl.exceptions import CryptoError
from nacl.pwhash import argon2id

MIN_LENGTH: Final = 12
MAX_LENGTH: Final = 200


@dataclass(frozen=True, slots=True)
class Hasher:
    """Argon2id with fixed cost parameters, implemented by libsodium."""

    passes: int
    kibibytes: int

    def hash(self, secret: str) -> str:
        """Return a new hash, prefixed with its cost parameters and salt."""
        return argon2id.str(secret.encode(), self.passes, self.kibibytes * 1024).decode()

    def verify(self, stored: str, secret: str) -> bool:
        """Return whether a hash matches a secret, whatever the hash's cost parameters are."""
        try:
            return argon2id.verify(stored.encode(), secret.encode())
        except CryptoError:  # The secret is wrong, or the hash is malformed.
            return False

    def decoy(self) -> str:
        """Return a well-formed hash of these costs, without calculating one. No known secret matches it."""
        return f"{self._prefix}{'A' * 22}${'A' * 43}"  # a salt of 16 and a digest of 32 zero bytes, in Base64

    def has_same_costs(self, stored: str) -> bool:
        """Return whether a hash was made with this hasher's cost parameters."""
        return stored.startswith(self._prefix)

    @property
    def _prefix(self) -> str:
        return f"$argon2id$v=19$m={self.kibibytes},t={self.passes},p=1$"


_HASHER = Hasher(passes=2, kibibytes=32 * 1024)
# Verified if there is no such account, so that the response takes as long as for an existing one.
_DECOY_HASH = _HASHER.decoy()


def hash_password(password: str) -> str:
    """Return the hash to store.

    Raises:
        ValueError: The password is shorter or longer than allowed.
    """
    if len(password) < MIN_LENGTH:
        raise ValueError(f"Expected a password of at least {MIN_LENGTH} characters, but it has {len(password)}.")
    if len(password) > MAX_LENGTH:
        raise ValueError(f"Expected a password of at most {MAX_LENGTH} characters, but it has {len(password)}.")
    return _HASHER.hash(password)


def hash_code(code: str) -> str:
    """Return the hash of a recovery code, made as slowly as that of a password."""
    return _HASHER.hash(code)


def matches_password_hash(stored: str | None, password: str) -> bool:
    """Return whether a password or code matches a stored hash. It takes equally long if there is no hash."""
    return _HASHER.verify(stored or _DECOY_HASH, password) and bool(stored)


def is_outdated(stored: str) -> bool:
    """Return whether a hash has outdated cost parameters. Its timing would reveal that the account exists."""
    return not _HASHER.has_same_costs(stored)
