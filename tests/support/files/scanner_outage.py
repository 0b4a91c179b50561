"""Simulates a virus scanner that does not answer."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager
from unittest.mock import patch

from saanphaen.workflows.core.files.errors import ScannerUnavailable
from saanphaen.workflows.core.files.virus_scan import NoScanner


@contextmanager
def scanner_outage() -> Iterator[None]:
    """Make every scan fail during the block, in installations that have no scanner configured."""
    with patch.object(NoScanner, "check", side_effect=ScannerUnavailable):
        yield
