"""Resource limits for one expression. Work that needs more belongs in a service task."""

from __future__ import annotations

from typing import Final

MAX_TEXT: Final = 20_000  # characters of an expression
MAX_DEPTH: Final = 50  # nesting of brackets, functions and conditions
MAX_CHAIN: Final = 100  # steps of one path: a.b[1].c …
MAX_STEPS: Final = 500_000  # items visited, functions called, steps of a regular expression: about a second
CHARACTERS_PER_STEP: Final = 64  # characters that count as one step, or as one value
MAX_STRING: Final = 1_000_000  # characters of a string that an expression builds
MAX_RESULT: Final = 1_000_000  # values within a result
MAX_NESTING: Final = 100  # nesting of lists and contexts in a result
MAX_NAME_TOKENS: Final = 12  # words and operators in a name such as `pre-bureau risk category`
CACHE_SIZE: Final = 4_096  # compiled expressions
LONG_TEXT: Final = 1_000  # characters; longer expressions go into a smaller cache
LONG_TEXT_CACHE_SIZE: Final = 64
