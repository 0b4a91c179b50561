"""The removal record, which ends the audit chain of a purged instance and replaces its entries.

The record is hashed like any other entry, so the next anchor signs it. An earlier anchor may hold the hash of any
deleted entry. The record therefore keeps the whole hash of the last one (`head`), and the first bytes of each other
hash (`fingerprints`). A chain that was rewritten or cut before its removal still differs from its anchors.
"""

from __future__ import annotations

import hashlib
from typing import Any, Final, NamedTuple

import orjson

REMOVED: Final = "instance_removed"
"""The kind of audit entry that records a purge."""

FINGERPRINT_BYTES: Final = 8


class Removal(NamedTuple):
    """A removal record. `at` is the timestamp as it is hashed. The values can have any type if the row was forged."""

    instance_id: int
    seq: Any
    at: Any
    actor: Any
    capacity: Any
    head: Any
    fingerprints: Any
    hash: Any = b""

    def hashed_json(self) -> bytes:
        """Return the record as an audit entry, in the form in which entries are hashed and exported."""
        details = orjson.dumps({"fingerprints": self.fingerprints.hex(), "head": self.head.hex()}).decode()
        return orjson.dumps([self.instance_id, self.seq, self.at, self.actor, self.capacity, REMOVED, None, details])

    def computed_hash(self) -> bytes:
        """Hash the record together with the hash of the last deleted entry."""
        return hashlib.sha256(self.head + self.hashed_json()).digest()

    def is_intact(self) -> bool:
        """Return whether the record matches its hash, and has a fingerprint for each entry before the last."""
        try:
            is_complete = len(self.fingerprints) == (self.seq - 2) * FINGERPRINT_BYTES
            return bool(is_complete and self.computed_hash() == self.hash)
        except (TypeError, AttributeError):  # The row has a value of a type that the engine never writes.
            return False

    def had_hash(self, seq: int, entry_hash: bytes) -> bool:
        """Return whether the chain's entry number `seq` had this hash. The record itself is the last entry."""
        if seq == self.seq:
            return bool(entry_hash == self.hash)
        if seq == self.seq - 1:
            return bool(entry_hash == self.head)
        start = (seq - 1) * FINGERPRINT_BYTES
        return bool(entry_hash[:FINGERPRINT_BYTES] == self.fingerprints[start : start + FINGERPRINT_BYTES])
