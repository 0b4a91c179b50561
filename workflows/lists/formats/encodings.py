"""The text of a file, whatever program wrote it: UTF-8, UTF-16, Thai Windows (874, TIS-620)."""

from __future__ import annotations

import codecs
import re
from typing import Final

from workflows.lists.errors import FileUnreadable, Reason

_MARKS: Final = ((codecs.BOM_UTF8, "utf-8-sig"), (codecs.BOM_UTF16_LE, "utf-16"), (codecs.BOM_UTF16_BE, "utf-16"))
_BINARY: Final = re.compile(r"[\x00-\x08\x0e-\x1f]")
_STRAY: Final = 0.01
"""Of a text may be signs that no text has: some databases fill their columns with them."""
_LOOKED_AT: Final = 4_096  # bytes in which UTF-16 without a mark is known by its high halves
_MOSTLY: Final = 0.6
_WINDOWS: Final = bytes(range(256)).decode("cp874", "surrogateescape")
_TO_BYTES: Final = {
    **{ord(char): number for number, char in enumerate(_WINDOWS)},
    **{number: number for number in range(0x80, 0xA0)},  # what Windows makes of bytes that no letter has
}
_UTF8_AS_THAI: Final = re.compile("เ[ธน][\u20ac\x80-\x9f\u2018-\u2026\xa0ก-ฟ]")
"""What a Thai letter in UTF-8 looks like when it is read as Thai Windows."""
_A_FEW: Final = 10
_GARBLED: Final = 0.3  # of a text; in sound Thai, such as เธอ, it is a hundredth


def decode(content: bytes) -> str:
    """Return the text of a file.

    Raises:
        FileUnreadable: It is no text, or its letters are garbled.
    """
    for encoding in _candidates(content):
        try:
            text = content.decode(encoding)
        except UnicodeDecodeError:
            continue
        allowed = int(_STRAY * len(text))
        text, removed = _BINARY.subn("", text, count=allowed + 1)
        if removed <= allowed:
            return _ungarbled(text)
    raise FileUnreadable(
        "Expected a text file in UTF-8, UTF-16 or Windows-874, but it is none of them.", reason=Reason.NOT_A_LIST
    )


def _candidates(content: bytes) -> tuple[str, ...]:
    for mark, encoding in _MARKS:
        if content.startswith(mark):
            return (encoding,)
    start = content[:_LOOKED_AT]
    for halves, encoding in ((start[1::2], "utf-16-le"), (start[::2], "utf-16-be")):
        if halves and (halves.count(0) + halves.count(0x0E)) > _MOSTLY * len(halves):
            return (encoding,)
    return ("utf-8", "cp874")


def _ungarbled(text: str) -> str:
    """Mend a text whose UTF-8 was once taken for Thai Windows and saved so, as Excel does without asking.

    Raises:
        FileUnreadable: Letters were lost on that way.
    """
    found = len(_UTF8_AS_THAI.findall(text))
    if found < _A_FEW or found * 3 < _GARBLED * len(text):
        return text
    try:
        return text.translate(_TO_BYTES).encode("latin-1").decode("utf-8")
    except UnicodeError as error:
        raise FileUnreadable(
            "Expected Thai text, but its letters were garbled when the file was saved.", reason=Reason.GARBLED
        ) from error
