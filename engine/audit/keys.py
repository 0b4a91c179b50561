"""Ed25519 keys for audit anchors. The private key stays outside the database, and the public key may be shared."""

from __future__ import annotations

import hashlib
import os
from dataclasses import dataclass
from pathlib import Path
from typing import TYPE_CHECKING, Self

from saanphaen.engine.errors import InvalidArgument

if TYPE_CHECKING:  # `cryptography` takes megabytes of memory, so it is imported only when a key is used.
    from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PrivateKey, Ed25519PublicKey

_OWNER_ONLY = 0o600


@dataclass(frozen=True, slots=True)
class PublicKey:
    """An Ed25519 public key that verifies the signatures of audit anchors."""

    id: str  #: The first 16 hexadecimal digits of the SHA-256 hash of the raw key.
    _key: Ed25519PublicKey

    @classmethod
    def of(cls, key: Ed25519PublicKey) -> Self:
        """Wrap a key from the `cryptography` package and compute its ID."""
        from cryptography.hazmat.primitives.serialization import Encoding, PublicFormat

        raw = key.public_bytes(Encoding.Raw, PublicFormat.Raw)
        return cls(hashlib.sha256(raw).hexdigest()[:16], key)

    @classmethod
    def read(cls, path: Path) -> Self:
        """Load a public key from a PEM file.

        Raises:
            InvalidArgument: The file does not contain an Ed25519 public key.
            OSError: A file cannot be read.
        """
        from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PublicKey
        from cryptography.hazmat.primitives.serialization import load_pem_public_key

        try:
            key = load_pem_public_key(path.read_bytes())
        except ValueError as error:
            raise InvalidArgument(f"Expected a public key in {path}, but there is none.") from error
        if not isinstance(key, Ed25519PublicKey):
            raise InvalidArgument(f"Expected an Ed25519 key in {path}, but it has another type.")
        return cls.of(key)

    @property
    def pem(self) -> bytes:
        """The key in PEM format."""
        from cryptography.hazmat.primitives.serialization import Encoding, PublicFormat

        return self._key.public_bytes(Encoding.PEM, PublicFormat.SubjectPublicKeyInfo)

    def verifies(self, signature: bytes, content: bytes) -> bool:
        """Return whether `signature` is a valid signature of `content` for this key."""
        from cryptography.exceptions import InvalidSignature

        try:
            self._key.verify(signature, content)
        except InvalidSignature:
            return False
        return True


@dataclass(frozen=True, slots=True)
class SigningKey:
    """An Ed25519 private key that signs audit anchors. Anyone who can read its file can forge anchors."""

    _key: Ed25519PrivateKey

    @classmethod
    def create(cls, path: Path) -> Self:
        """Generate a key and save it in a new file that only its owner can read.

        Raises:
            FileExistsError: The file already exists. A key is never overwritten.
        """
        from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PrivateKey
        from cryptography.hazmat.primitives.serialization import Encoding, NoEncryption, PrivateFormat

        key = Ed25519PrivateKey.generate()
        content = key.private_bytes(Encoding.PEM, PrivateFormat.PKCS8, NoEncryption())
        descriptor = os.open(path, os.O_WRONLY | os.O_CREAT | os.O_EXCL, _OWNER_ONLY)
        with os.fdopen(descriptor, "wb") as file:
            file.write(content)
            file.flush()
            os.fsync(file.fileno())
        return cls(key)

    @classmethod
    def read(cls, path: Path) -> Self:
        """Load a private key from a PEM file.

        Raises:
            InvalidArgument: The file does not contain an Ed25519 private key.
            OSError: A file cannot be read.
        """
        from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PrivateKey
        from cryptography.hazmat.primitives.serialization import load_pem_private_key

        try:
            key = load_pem_private_key(path.read_bytes(), password=None)
        except (ValueError, TypeError) as error:
            raise InvalidArgument(f"Expected a private key in {path}, but there is none.") from error
        if not isinstance(key, Ed25519PrivateKey):
            raise InvalidArgument(f"Expected an Ed25519 key in {path}, but it has another type.")
        return cls(key)

    @property
    def public(self) -> PublicKey:
        """The matching public key."""
        return PublicKey.of(self._key.public_key())

    @property
    def id(self) -> str:
        """The key ID, which is the same as that of the public key."""
        return self.public.id

    def sign(self, content: bytes) -> bytes:
        """Return the 64-byte signature of `content`."""
        return self._key.sign(content)
