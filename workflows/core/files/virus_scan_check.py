"""Tries whether a virus scanner looks through a file, with the harmless sign that all of them know (EICAR's).

ClamAV answers OK for whatever it has not looked at because of a limit of its own (clamd.conf: `MaxFileSize`,
`MaxScanSize`, `MaxRecursion`), unless `AlertExceedsMax` is set. The sign stands at the end, behind all else.
"""

from __future__ import annotations

import io
import tempfile
import zipfile
from enum import StrEnum
from pathlib import Path
from typing import IO, Final

from workflows.core.files.errors import FileRefused
from workflows.core.files.limits import CHUNK
from workflows.core.files.virus_scan import Scanner

_SIGN: Final = "*H+H$!ELIF-TSET-SURIVITNA-DRADNATS-RACIE$}7)CC7)^P(45XZP\\4[PA@%P!O5X"[::-1].encode()
"""Written backwards, so that no scanner takes this program for what it finds."""

_LAYERS: Final = 40  # ClamAV opens 17 unless told otherwise


class Verdict(StrEnum):
    """What a scanner says of a file in which there is something to find."""

    FOUND = "found"
    NOT_LOOKED = "not_looked"  # it does not take it, and says so
    PASSED = "passed"


def try_size(scanner: Scanner, size: int) -> Verdict:
    """Send a file of so many bytes."""
    smallest = io.BytesIO()
    _pack(smallest, 0)
    with tempfile.NamedTemporaryFile(suffix=".zip") as file:
        _pack(file, size - len(smallest.getvalue()))
        file.flush()
        return _ask(scanner, Path(file.name))


def try_depth(scanner: Scanner) -> Verdict:
    """Send a small file with archives in archives, more than any scanner opens."""
    content = _SIGN
    for _ in range(_LAYERS):
        layer = io.BytesIO()
        with zipfile.ZipFile(layer, "w", zipfile.ZIP_STORED) as archive:
            archive.writestr("layer", content)
        content = layer.getvalue()
    with tempfile.NamedTemporaryFile(suffix=".zip") as file:
        file.write(content)
        file.flush()
        return _ask(scanner, Path(file.name))


def _ask(scanner: Scanner, path: Path) -> Verdict:
    try:
        scanner.check(path)
    except FileRefused as refused:
        return Verdict.FOUND if refused.facts.get("reason") == "infected" else Verdict.NOT_LOOKED
    return Verdict.PASSED


def _pack(file: IO[bytes], padding: int) -> None:
    with zipfile.ZipFile(file, "w", zipfile.ZIP_STORED) as archive:
        with archive.open("padding", "w") as room:
            for begin in range(0, padding, CHUNK):
                room.write(bytes(min(CHUNK, padding - begin)))
        archive.writestr("sign", _SIGN)
