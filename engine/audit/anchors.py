"""Audit anchors, which are signed checkpoints of the audit log.

An anchor contains the hash of the previous anchor and the last hash of every chain that has changed since then.

An anchor file has two lines. The first is the signed content, which is canonical JSON in ASCII. The second is its
Ed25519 signature in Base64.
"""

from __future__ import annotations

import base64
import binascii
import datetime as dt
import hashlib
import json
import re
from dataclasses import dataclass
from typing import Any, Final, Self

from saanphaen.engine.audit.keys import PublicKey, SigningKey
from saanphaen.engine.errors import InvalidArgument

FORMAT: Final = "saanphaen-audit-anchor/1"
NO_PREVIOUS_HASH: Final = "0" * 64
"""The value of `previous` in the first anchor."""

_HASH: Final = re.compile(r"[0-9a-f]{64}\Z")
_MAX_INT64: Final = 2**63 - 1
_FIELDS: Final = frozenset({"at", "chains", "complete", "format", "key", "previous", "sequence"})
_LINES_PER_FILE: Final = 2


@dataclass(frozen=True, slots=True)
class ChainHead:
    """The number of entries (`lines`) and the last hash (`head`) of one process instance's audit chain."""

    instance_id: int
    lines: int
    head: bytes


@dataclass(frozen=True, slots=True, kw_only=True)
class Anchor:
    """A checkpoint of the audit log that lists the chains changed since the previous anchor.

    `complete` is False if more chains had changed than fit into one anchor.
    """

    sequence: int
    at: dt.datetime
    previous: str  #: The SHA-256 hash of the previous anchor's signed bytes.
    key: str  #: The ID of the signing key.
    chains: tuple[ChainHead, ...]
    complete: bool

    def encode(self) -> bytes:
        """Return the anchor as canonical JSON, which is the content that gets signed."""
        content = {
            "at": format_audit_timestamp(self.at),
            "chains": [[chain.instance_id, chain.lines, chain.head.hex()] for chain in self.chains],
            "complete": self.complete,
            "format": FORMAT,
            "key": self.key,
            "previous": self.previous,
            "sequence": self.sequence,
        }
        return json.dumps(content, sort_keys=True, separators=(",", ":"), ensure_ascii=True).encode()

    @classmethod
    def decode(cls, content: bytes) -> Self:
        """Parse the bytes produced by `encode`.

        Raises:
            InvalidArgument: The bytes are not a valid anchor.
        """
        try:
            fields = json.loads(content)
            if not isinstance(fields, dict) or fields.keys() != _FIELDS or fields["format"] != FORMAT:
                raise InvalidArgument(f"Expected an anchor in the form {FORMAT}, but it is something else.")
            anchor = cls(
                sequence=_parse_positive_int(fields["sequence"]),
                at=dt.datetime.fromisoformat(fields["at"]),
                previous=_parse_hash(fields["previous"]).hex(),
                key=str(fields["key"]),
                chains=tuple(
                    ChainHead(_parse_positive_int(instance_id), _parse_positive_int(entry_count), _parse_hash(head))
                    for instance_id, entry_count, head in fields["chains"]
                ),
                complete=bool(fields["complete"]),
            )
            if anchor.at.tzinfo is None or anchor.encode() != content:
                raise InvalidArgument("Expected an anchor in its canonical form, but it is formatted differently.")
        except (ValueError, TypeError, KeyError, RecursionError) as error:
            raise InvalidArgument("Expected an anchor, but it cannot be read.") from error
        return anchor


@dataclass(frozen=True, slots=True)
class SignedAnchor:
    """An encoded audit anchor and its signature, in the form in which it is stored and sent."""

    content: bytes
    signature: bytes

    @classmethod
    def sign(cls, anchor: Anchor, key: SigningKey) -> Self:
        """Encode an anchor and sign it with `key`."""
        content = anchor.encode()
        return cls(content, key.sign(content))

    @classmethod
    def read(cls, text: bytes) -> Self:
        """Parse the content of an anchor file without verifying the signature.

        Raises:
            InvalidArgument: The text is not one line of content followed by one line with a Base64 signature.
        """
        lines = text.split(b"\n")
        if len(lines) > _LINES_PER_FILE and not any(lines[_LINES_PER_FILE:]):
            lines = lines[:_LINES_PER_FILE]
        if len(lines) != _LINES_PER_FILE:
            raise InvalidArgument("Expected the two lines of an anchor, but found something else.")
        try:
            signature = base64.b64decode(lines[1].removesuffix(b"\r"), validate=True)
        except (binascii.Error, ValueError) as error:
            raise InvalidArgument("Expected a signature in base64, but it is something else.") from error
        return cls(lines[0].removesuffix(b"\r"), signature)

    @property
    def text(self) -> bytes:
        """The content of the anchor file, which is one line of JSON and one line with the Base64 signature."""
        return self.content + b"\n" + base64.b64encode(self.signature) + b"\n"

    @property
    def hash(self) -> str:
        """The SHA-256 hash of the content, which the next anchor stores as `previous`."""
        return hashlib.sha256(self.content).hexdigest()

    @property
    def anchor(self) -> Anchor:
        """The decoded anchor.

        Raises:
            InvalidArgument: The content is not a valid anchor.
        """
        return Anchor.decode(self.content)

    def is_signed_by(self, key: PublicKey) -> bool:
        """Return whether the signature is valid for the given public key."""
        return key.verifies(self.signature, self.content)


def format_audit_timestamp(moment: dt.datetime) -> str:
    """Format a timestamp as it appears in audit chains and anchors."""
    return moment.astimezone(dt.UTC).isoformat(timespec="microseconds")


def _parse_positive_int(value: Any) -> int:
    if type(value) is not int or not 0 < value <= _MAX_INT64:
        raise ValueError("invalid anchor number")
    return value


def _parse_hash(value: Any) -> bytes:
    if not isinstance(value, str) or not _HASH.match(value):
        raise ValueError("no hash")
    return bytes.fromhex(value)
