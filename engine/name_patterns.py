"""Regular expressions for the names that FEEL expressions accept without backticks."""

from __future__ import annotations

from typing import Final

THAI_MARKS: Final = "\u0e31\u0e34-\u0e3a\u0e47-\u0e4e"
"""The Thai combining vowel and tone marks, for a regular expression character class. `\\w` does not match them."""
ONE_WORD: Final = rf"[^\W\d][\w{THAI_MARKS}]*"
"""A regular expression for a one-word variable name, which FEEL accepts without backticks."""
