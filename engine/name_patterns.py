"""How names are written that expressions need no back-ticks for, as patterns."""

from __future__ import annotations

from typing import Final

THAI_MARKS: Final = "\u0e31\u0e34-\u0e3a\u0e47-\u0e4e"
"""For a set of a pattern: vowels and tones above and below, which `\\w` leaves out."""
ONE_WORD: Final = rf"[^\W\d][\w{THAI_MARKS}]*"
"""The pattern of a name that expressions write as it is, without back-ticks."""
