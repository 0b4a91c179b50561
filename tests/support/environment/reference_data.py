"""Other people's conformance kits and samples. They live beside the checkout, and tests skip without them."""

from __future__ import annotations

from pathlib import Path

import pytest

SHARED = Path(__file__).resolve().parents[4] / "shared"


def files_or_skip(pattern: str) -> list[object]:
    """Return the matching files as test parameters, or one skipped parameter that says what is missing."""
    missing = pytest.mark.skip(reason=f"the reference files ../shared/{pattern} are missing")
    return sorted(SHARED.glob(pattern)) or [pytest.param(SHARED / "missing", marks=missing)]
