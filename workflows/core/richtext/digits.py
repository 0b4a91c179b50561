"""Writes texts and rich text blocks in Thai or Arabic digits. URLs, emails, hashes and codes stay unchanged."""

from __future__ import annotations

import re
from collections.abc import Sequence
from dataclasses import replace
from itertools import islice
from typing import Final

from saanphaen.workflows.core.richtext.blocks import Block, BlockKind, NumberFormat, Run
from saanphaen.workflows.core.richtext.walk import map_blocks

_ARABIC: Final = "0123456789"
_THAI: Final = "๐๑๒๓๔๕๖๗๘๙"
_TO_THAI: Final = str.maketrans(_ARABIC, _THAI)
_TO_ARABIC: Final = str.maketrans(_THAI, _ARABIC)
# Finds text whose digits must stay as typed, such as `www.example.org/2570`, `PM 2.5`, `A4` or `700151234567`.
_VERBATIM: Final = re.compile(
    r"""(
        (?<![!-~])[!-~]*?(?:://|www\.|[A-Za-z]\.[A-Za-z]{2,6}/)\S*  # a web address, whose path may be Thai
        | (?<!\S)[^\s@]+@\S+                                      # an email address
        | (?<![A-Za-z])(?:PM|ISO)\ [0-9][0-9.:]*                  # a code that is written with a space
        | (?<![!-~])(?!\(?(?:PM|ISO)\ )[!-~]*?[A-Za-z][!-~]*       # a word with Latin letters, such as a hash
        | [0-9]{12,}                                              # a budget code, or a hash without letters
    )""",
    re.VERBOSE,
)
_LITERAL_DIGIT: Final = re.compile(r"(?<!%)\d")  # in a list's pattern, %1 stands for a counter


def text_in_digits(text: str, *, thai: bool) -> str:
    """Return a text of the same length with its numbers in one kind of digits."""
    table = _TO_THAI if thai else _TO_ARABIC
    if not re.search("[0-9]" if thai else "[๐-๙]", text):
        return text
    parts = _VERBATIM.split(text)
    # The odd parts are the matches, which keep their digits.
    parts[::2] = [part.translate(table) for part in parts[::2]]
    return "".join(parts)


def convert_run_digits(runs: Sequence[Run], *, thai: bool) -> tuple[Run, ...]:
    """Convert the runs as one text, because a format may change in the middle of a code or an address."""
    typed = "".join(run.text for run in runs)
    converted = text_in_digits(typed, thai=thai)
    if converted == typed and not any(run.footnote for run in runs):
        return tuple(runs)
    characters = iter(converted)
    return tuple(
        replace(run, text="".join(islice(characters, len(run.text))), footnote=text_in_digits(run.footnote, thai=thai))
        for run in runs
    )


def block_in_digits(block: Block, *, thai: bool) -> Block:
    """Convert a block's text, cells, caption, source and list numbers."""
    digits = NumberFormat.THAI_DIGITS if thai else NumberFormat.DECIMAL

    def convert(part: Block) -> Block:
        counts_in_digits = part.number_format in {NumberFormat.DECIMAL, NumberFormat.THAI_DIGITS}
        return replace(
            part,
            runs=convert_run_digits(part.runs, thai=thai),
            caption=text_in_digits(part.caption, thai=thai),
            source=text_in_digits(part.source, thai=thai),
            number_format=digits if part.kind is BlockKind.NUMBERED and counts_in_digits else part.number_format,
            pattern=_LITERAL_DIGIT.sub(lambda match: text_in_digits(match[0], thai=thai), part.pattern),
        )

    return map_blocks(block, convert)
