"""Footnote marks that are typed as characters: 7.5¹, 7.5 1/ and 7.5*."""

from __future__ import annotations

import re
import unicodedata
from typing import Final

from workflows.lists.formats.formatting import CONTEXT, STATUS_MARK, is_exponent

POSSIBLE_MARK: Final = re.compile(r"[⁰¹²³⁴-⁹ᵃᵇᶜᵈᵉᵖʳ/*†‡\]](?<!\D/)(?!(?<=/)\d)| [pe]\b")
"""A quick test that finds every mark, but not the slashes of dates."""
_RAISED: Final = re.compile("⁽?(⁻?[⁰¹²³⁴-⁹ᵃᵇᶜᵈᵉᵖʳ]++)(?>(?:,[⁰¹²³⁴-⁹]++)*)(?:⁾|[/)ᐟ](?=\\s|$))?")
_AFTER_NUMBER: Final = re.compile(
    r"((?:\s*+[-−(]?\d[\d,./-]*+[%)]?(?: ?(?:ล้าน)?บาท)?)|.{1,40}\b2[05]\d\d)"
    r"(?>(?: *+(?:\*++|[†‡]|\[\d\d?\])| ++(?:\d\d?/,?|[pe]))+)\s*"
)
_STATUS: Final = re.compile(rf"\d *+{STATUS_MARK}\s*$")
_AFTER_WORD: Final = re.compile(r"(?:(?<=[ก-๏)])|(?<=[^\s/]) )\d/(?=\s*+(?:$|\())")


def without_footnotes(text: str, *, keeps_status: bool = False) -> str:
    """Return a text without its footnote marks. A mark at the start stays, because that text is the footnote."""
    if not POSSIBLE_MARK.search(text):
        return text

    def replace(found: re.Match[str]) -> str:
        before = text[max(found.start() - CONTEXT, 0) : found.start()]
        digits = unicodedata.normalize("NFKC", found[1]).replace("−", "-")
        if not before.strip() or is_exponent(before, digits) or text.startswith("⁄", found.end()):
            return found[0]
        return ")" if found[0].endswith(")") and has_bracket else ""

    has_bracket = "(" in text
    bare = _RAISED.sub(replace, text)
    if keeps_status and _STATUS.search(bare):
        return bare
    number = _AFTER_NUMBER.fullmatch(bare)
    return number[1] if number else _AFTER_WORD.sub("", bare)
