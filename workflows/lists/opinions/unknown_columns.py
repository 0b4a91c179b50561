"""Decides by its cells whether a column that is not imported could identify the senders."""

from __future__ import annotations

import re
from collections.abc import Sequence
from typing import Final

from workflows.lists.opinions.headings import is_option
from workflows.lists.opinions.ratings import is_no_comment
from workflows.lists.values.dates import read_date
from workflows.lists.values.person_names import split_name

_ADDRESS: Final = re.compile(r"(?:บ้านเลขที่|เลขที่)?\s*\d[\d/]*\s*(?:ม\.|หมู่|ถ\.|ถนน|ซ\.|ซอย|ต\.|moo)", re.IGNORECASE)
_NAME: Final = re.compile(r"(?:\S{2,12}|[!-~]{2,80})(?: \S{1,22}){0,3}")
_REMARK: Final = re.compile(r"^\d+[.)]\s*|\s*[(,\n].*", re.DOTALL)
_BORN_BEFORE: Final = 2015
_ONE_IN: Final = 3


def may_identify(texts: Sequence[str], *, may_be_opinions: bool) -> bool:
    """Tell whether a third of a column's cells look like names, accounts, addresses or dates of birth.

    Sentences do not. Neither do single words that repeat, or that may be the opinions of a file without any others.
    """
    answers = [text for text in texts if any(map(str.isalnum, text)) and not is_no_comment(text)]
    distinct = set(answers)
    found = [text for text in distinct if _looks_personal(text)]
    if may_be_opinions or 2 * len(distinct) <= len(answers):
        found = [text for text in found if " " in text or split_name(text)[0]]
    return _ONE_IN * len(found) >= len(distinct) > 0


def _looks_personal(text: str) -> bool:
    if day := read_date(text) or read_date(text, month_first=True):
        return day.year < _BORN_BEFORE
    if is_option(text) or not any(map(str.isalpha, text)):
        return False
    return bool(_ADDRESS.match(text) or _NAME.fullmatch(split_name(_REMARK.sub("", text))[1]))
