"""The style sheets avoid `:has()` selectors that slow down the browser."""

from __future__ import annotations

import re
from pathlib import Path

SHEETS = Path(__file__).resolve().parents[2] / "web" / "frontend" / "src" / "css"
ANYTHING_AFTER_HAS = re.compile(r":has\([^{}]*\)[^{},]*[ >+~](?:\*|:not\([^()]*\))\s*[,{]")


def test_what_follows_has_names_a_class_or_a_tag() -> None:
    """Else Chromium styles the whole page anew at each change anywhere in it: the editor became six times slower."""
    lines = [line.strip() for sheet in SHEETS.rglob("*.css") for line in sheet.read_text("utf-8").splitlines()]

    found = [line.partition(" {")[0] for line in lines if ANYTHING_AFTER_HAS.search(line)]

    assert found == ["body:has(.printed-drawing) > :not(.printed-drawing)"]  # only in print
