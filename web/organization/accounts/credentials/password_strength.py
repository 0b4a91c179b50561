"""Decides whether a new password is easy to guess. Passwords that are already stored are never judged."""

from __future__ import annotations

from itertools import pairwise
from typing import Final

_MIN_GUESSES: Final = 10**9  # This refuses a common password with a suffix, such as "Thailand@2569".
_MIN_GUESSES_OF_PHRASE: Final = 10**8  # This accepts a few words without spaces, such as "riceandmango".
# The time that zxcvbn takes grows faster than the length, so it sees only the beginning of a long password.
_MAX_JUDGED_LENGTH: Final = 32
_OBVIOUS_WORDS: Final = ("saanphaen", "สานแผน", "รหัสผ่าน")  # The last is Thai for "password".
_MIN_UNPREDICTABLE_CHARACTERS: Final = 5
_THAI_KEYBOARD_ROWS: Final = ("ๅ/-ภถุึคตจขช", "ๆไำพะัีรนยบลฃ", "ฟหกดเ้่าสวง", "ผปแอิืทมใฝ")
_NEIGHBOURS: Final = frozenset(pair for row in _THAI_KEYBOARD_ROWS for pair in [*pairwise(row), *pairwise(row[::-1])])


def is_easy_to_guess(password: str) -> bool:
    """Return whether a password is a common one, a variation of one, a sequence or a repetition."""
    min_guesses = _MIN_GUESSES_OF_PHRASE if password.isalpha() else _MIN_GUESSES
    return _follows_thai_keyboard(password) or _estimate_guesses(password) < min_guesses


def _estimate_guesses(password: str) -> float:
    from zxcvbn import zxcvbn  # Its word lists stay in memory, and most processes never need them.

    # The library keeps `user_inputs` in a global that all threads share, so they must not depend on the user.
    return float(zxcvbn(password[:_MAX_JUDGED_LENGTH], user_inputs=_OBVIOUS_WORDS)["guesses"])


def _follows_thai_keyboard(password: str) -> bool:
    """Return whether nearly every character adjoins the previous one. zxcvbn knows only Latin keyboards."""
    remainder = password.lower()
    for word in _OBVIOUS_WORDS:
        remainder = remainder.replace(word, "")
    unpredictable = {character for previous, character in pairwise(remainder) if not _adjoins(previous, character)}
    return len({*remainder[:1], *unpredictable}) < _MIN_UNPREDICTABLE_CHARACTERS


def _adjoins(previous: str, character: str) -> bool:
    return abs(ord(character) - ord(previous)) <= 1 or (previous, character) in _NEIGHBOURS
