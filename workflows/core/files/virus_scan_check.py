"""Tests whether a virus scanner scans whole files, using the harmless EICAR test signature.

ClamAV replies OK for content that it skipped because of its own limits (`MaxFileSize`, `MaxScanSize` and `MaxRecursion`
in clamd.conf), unless `AlertExceedsMax` is set. The signature is therefore placed at the very end.
"""

from __future__ import annotations

import io
import tempfile
import zipfile
from enum import StrEnum
from pathlib import Path
from typing import IO, Final

from saanphaen.workflows.core.files.errors import FileRefused
from saanphaen.workflows.core.files.limits import CHUNK
from saanphaen.workflows.core.files.virus_scan import Scanner

_EICAR_SIGNATURE: Final = "*H+H$!ELIF-TSET-SURIVITNA-DRADNATS-RACIE$}7)CC7)^P(45XZP\\4[PA@%P!O5X"[::-1].encode()
"""The signature is written backwards, so that scanners do not flag this source file."""

_LAYERS: Final = 40  # ClamAV opens 17 by default


class ScannerVerdict(StrEnum):
    """A scanner's result for a file that contains the test signature."""

    FOUND = "found"
    NOT_LOOKED = "not_looked"  # the scanner reports that it did not scan the file
    # the scanner missed the signature and reported the file as clean
    PASSED = "passed"


def probe_size_limit(scanner: Scanner, size: int) -> ScannerVerdict:
    """Scan a test archive of `size` bytes."""
    smallest = io.BytesIO()
    _write_test_archive(smallest, 0)
    with tempfile.NamedTemporaryFile(suffix=".zip") as file:
        _write_test_archive(file, size - len(smallest.getvalue()))
        file.flush()
        return _scan(scanner, Path(file.name))


def probe_depth_limit(scanner: Scanner) -> ScannerVerdict:
    """Scan a small test file whose archives are nested more deeply than any scanner opens."""
    content = _EICAR_SIGNATURE
    for _ in range(_LAYERS):
        layer = io.BytesIO()
        with zipfile.ZipFile(layer, "w", zipfile.ZIP_STORED) as archive:
            archive.writestr("layer", content)
        content = layer.getvalue()
    with tempfile.NamedTemporaryFile(suffix=".zip") as file:
        file.write(content)
        file.flush()
        return _scan(scanner, Path(file.name))


def _scan(scanner: Scanner, path: Path) -> ScannerVerdict:
    try:
        scanner.check(path)
    except FileRefused as error:
        return ScannerVerdict.FOUND if error.facts.get("reason") == "infected" else ScannerVerdict.NOT_LOOKED
    return ScannerVerdict.PASSED


def _write_test_archive(file: IO[bytes], padding: int) -> None:
    with zipfile.ZipFile(file, "w", zipfile.ZIP_STORED) as archive:
        with archive.open("padding", "w") as padding_entry:
            for begin in range(0, padding, CHUNK):
                padding_entry.write(bytes(min(CHUNK, padding - begin)))
        archive.writestr("sign", _EICAR_SIGNATURE)
