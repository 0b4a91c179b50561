"""Converts between row IDs and the keys of the Camunda-compatible API.

A key is a decimal string of at most 63 bits. Row IDs overlap between tables, so the lowest four bits hold the kind.
"""

from __future__ import annotations

import hashlib
import re
import secrets
from enum import IntEnum
from typing import Final

from saanphaen.engine import InvalidArgument, NotFound, element_instance_id

_KIND_BITS: Final = 4
_NAME_BITS: Final = 27  # leaves 32 bits for the owner of a derived key
_ID_BITS: Final = 59
_HASHED: Final = 1 << (_NAME_BITS - 1)
_DIGITS: Final = re.compile(r"-?[0-9]{1,25}")


class KeyKind(IntEnum):
    """The kind of record that a key identifies. Clients store keys, so these numbers never change."""

    INSTANCE = 1
    DEFINITION = 2
    DEPLOYMENT = 3
    JOB = 4
    TASK = 5
    INCIDENT = 6
    MESSAGE = 7
    ELEMENT = 8
    VARIABLE = 9
    FORM = 10
    DECISION = 11
    DECISION_FILE = 12
    EVALUATION = 13
    SIGNAL = 14


def encode_key(kind: KeyKind, row_id: int | str) -> str:
    """Return the key of a stored record."""
    return str(int(row_id) << _KIND_BITS | kind)


def find_id(kind: KeyKind, key: object) -> int | None:
    """Return the ID in a key, or None if the key is of another kind. Anything but digits is invalid input."""
    if type(key) not in (str, int) or not _DIGITS.fullmatch(str(key)):
        raise InvalidArgument("A key is a string of digits. Send it exactly as the API returned it.")
    row_id, key_kind = divmod(int(str(key)), 1 << _KIND_BITS)
    return row_id if key_kind == kind and 0 < row_id < 1 << _ID_BITS else None


def decode_key(kind: KeyKind, key: object) -> int:
    """Return the ID in a key, or raise `NotFound` if the key is of another kind."""
    row_id = find_id(kind, key)
    if row_id is None:
        raise key_not_found(kind)
    return row_id


def key_not_found(kind: KeyKind) -> NotFound:
    """Return the error for a key that does not exist or belongs to another unit."""
    return NotFound(f"No {kind.name.lower()} has this key. Check the key and the unit of the service account.")


def derived_key(kind: KeyKind, owner_id: int | str, name: str) -> str:
    """Return a stable key for something that has no row of its own, such as a variable of an instance."""
    digest = int.from_bytes(hashlib.sha256(name.encode()).digest()) % (1 << _NAME_BITS)
    return encode_key(kind, int(owner_id) << _NAME_BITS | _HASHED | digest)


def element_key(instance_id: int | str, token_id: str | None) -> str:
    """Return the element instance key of a token. Without a token, the element is the process instance."""
    if not token_id:
        return encode_key(KeyKind.INSTANCE, instance_id)
    return encode_key(KeyKind.ELEMENT, element_instance_id(instance_id, token_id))


def instance_of_element(key: object) -> int:
    """Return the ID of the instance that an element instance key belongs to."""
    return find_id(KeyKind.INSTANCE, key) or decode_key(KeyKind.ELEMENT, key) >> _NAME_BITS


def random_key(kind: KeyKind) -> str:
    """Return a key for an event that is not stored."""
    return encode_key(kind, secrets.randbits(_ID_BITS))
