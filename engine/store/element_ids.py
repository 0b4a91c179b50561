"""Numbers the visits to elements. API clients store keys that contain these numbers, so the formula never changes."""

from __future__ import annotations

import hashlib
import re
from typing import Final

_TOKEN_BITS: Final = 27
_HASHED_FLAG: Final = 1 << (_TOKEN_BITS - 1)
# A token ID such as `t3.0.2` that, read in base 11 with the dot as a digit, is smaller than the flag above.
_SHORT_TOKEN: Final = re.compile(r"t([1-9][0-9.]{0,6})")


def element_instance_id(instance_id: int | str, token_id: str) -> int:
    """Return the ID of a token's `ElementInstance`. The lowest 27 bits stand for the token."""
    # Short token IDs are encoded exactly, because hashes could collide among thousands of parallel tokens.
    if short_match := _SHORT_TOKEN.fullmatch(token_id):
        number = int(short_match[1].replace(".", "a"), 11)
    else:
        number = _HASHED_FLAG | int.from_bytes(hashlib.sha256(token_id.encode()).digest()) % _HASHED_FLAG
    return int(instance_id) << _TOKEN_BITS | number


def instance_id_in(element_id: int) -> int:
    """Return the ID of the process instance that an element instance ID belongs to."""
    return element_id >> _TOKEN_BITS
