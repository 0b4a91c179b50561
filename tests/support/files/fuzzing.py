"""The settings of the fuzz tests for files, and random damage to a file's bytes."""

from __future__ import annotations

import os
import random

RUNS = int(os.environ.get("FUZZ_RUNS", "300"))
SEED = int(os.environ.get("FUZZ_SEED", "1"))
LONGEST = 5.0  # seconds of this process for one file
ODD = (
    b"",
    b"0",
    b"-1",
    b"99999999999999999999",
    b"\xff",
    b"\x00",
    b"&#0;",
    b'"',
    b"<",
    b">",
    b"1e999",
    b"nan",
    "ํา".encode(),
)


def damaged(data: bytes, chance: random.Random) -> bytes:
    """Return a text with pieces cut, doubled, moved or replaced by odd ones."""
    for _ in range(chance.randint(1, 8)):
        start = chance.randrange(len(data) + 1)
        end = min(len(data), start + chance.choice((1, 2, 5, 30, 300)))
        piece = chance.choice((b"", data[start:end] * 2, chance.choice(ODD), data[-end:][: end - start]))
        data = data[:start] + piece + data[end:]
    return data
