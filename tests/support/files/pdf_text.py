"""What a PDF of Typst says, read from its own pages and fonts."""

from __future__ import annotations

import re
import unicodedata
import zlib
from contextlib import suppress

_SHOWN = re.compile(rb"\(((?:\\.|[^\\()]|\((?:\\.|[^\\()])*\))*)\)|<([0-9A-Fa-f]+)>", re.DOTALL)  # pairs go unescaped


def bare(text: str) -> str:
    """Return a text in Arabic digits, without blanks, marks and the า of ำ, which a font may draw in other ways."""
    signs = (one for one in unicodedata.normalize("NFKD", text) if one != "า" and not one.isspace())
    return "".join(str(unicodedata.digit(one, one)) for one in signs if unicodedata.category(one) not in {"Mn", "Cf"})


def _glyphs(literal: bytes, digits: bytes) -> bytes:
    escaped = re.sub(rb"\\([()\\])", lambda found: b"\\%03o" % found[1][0], literal)
    return escaped.decode("unicode_escape").encode("latin-1") or bytes.fromhex(digits.decode())


def bare_text_of(pdf: bytes) -> str:
    """Return all its text, `bare`, once as each of its fonts would read it."""
    streams = []
    for raw in re.findall(rb"stream\n(.*?)\nendstream", pdf, re.DOTALL):
        with suppress(zlib.error):
            raw = zlib.decompress(raw)  # noqa: PLW2901
        streams.append(raw)
    texts = (text for stream in streams for text in re.findall(rb"\bBT\b(.*?)T[Jj]\s+ET\b", stream, re.DOTALL))
    glyphs = b"".join(_glyphs(*one) for text in texts for one in _SHOWN.findall(text))
    codes = glyphs.hex(" ", -2).upper().split()
    fonts = (dict(re.findall(r"<(\w{4})> <(\w+)>", one.decode())) for one in streams if b"beginbfchar" in one)
    return bare(
        "|".join(bytes.fromhex("".join(font.get(one, "") for one in codes)).decode("utf-16-be") for font in fonts)
    )
