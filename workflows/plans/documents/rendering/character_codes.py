"""Adds character codes to a font that Typst has embedded in a PDF, so that one glyph can stand for several texts."""

from __future__ import annotations

import re
from typing import Any, Final

from pypdf.generic import FloatObject, NameObject, NumberObject

_MAPPING: Final = re.compile(rb"<([0-9A-F]{4})> <([0-9A-F]+)>")
_MAPPINGS_START: Final = b"endcodespacerange\n"
_MAPPINGS_END: Final = b"endcmap"
_MAPPINGS_PER_BLOCK: Final = 100  # the limit of the CMap format


class CharacterCodes:
    """The codes of one embedded TrueType font. The font file and the codes that Typst assigned are unchanged."""

    def __init__(self, font: Any) -> None:
        self._to_unicode = font["/ToUnicode"]
        self._font = font["/DescendantFonts"][0].get_object()
        mappings = _MAPPING.findall(self._to_unicode.get_data().partition(_MAPPINGS_START)[2])
        self._texts = {int(code, 16): bytes.fromhex(text.decode()).decode("utf-16-be") for code, text in mappings}
        ranges = self._font["/W"]
        self._widths = {
            glyph: float(width)
            for first, last, width in zip(ranges[::3], ranges[1::3], ranges[2::3], strict=True)
            for glyph in range(first, last + 1)
        }
        self._first_new_code = 8 * len(self._font["/FontDescriptor"]["/CIDSet"].get_data())  # one bit for each glyph
        self._new_codes: dict[tuple[int, str], int] = {}

    @staticmethod
    def can_recode(font: Any) -> bool:
        """Return whether a font has TrueType outlines. Other kinds have no table from codes to glyphs."""
        if "/DescendantFonts" not in font or "/ToUnicode" not in font:
            return False
        descendant = font["/DescendantFonts"][0].get_object()
        return descendant.get("/CIDToGIDMap") == "/Identity" and "/CIDSet" in descendant["/FontDescriptor"]

    def text_of(self, glyph: int) -> str:
        """Return the text that Typst gave a glyph."""
        return self._texts.get(glyph, "")

    def width_of(self, glyph: int) -> float:
        """Return a glyph's width in thousandths of an em. Vowel and tone marks have none."""
        return self._widths.get(glyph, 0)

    def code_for(self, glyph: int, text: str) -> int:
        """Return the code that draws a glyph and stands for a text."""
        if self._texts.get(glyph) == text:
            return glyph
        return self._new_codes.setdefault((glyph, text), self._first_new_code + len(self._new_codes))

    def store(self) -> None:
        """Write the new codes into the font's tables of glyphs, widths and texts."""
        glyphs = [*range(self._first_new_code), *(glyph for glyph, _text in self._new_codes)]
        # The optional list of codes would now be incomplete, so its stream becomes the table of glyphs.
        glyph_table = self._font["/FontDescriptor"].pop("/CIDSet")
        glyph_table.get_object().set_data(b"".join(glyph.to_bytes(2) for glyph in glyphs))
        self._font[NameObject("/CIDToGIDMap")] = glyph_table
        texts = dict(self._texts)
        for (glyph, text), code in self._new_codes.items():
            texts[code] = text
            self._font["/W"].extend([NumberObject(code), NumberObject(code), FloatObject(self.width_of(glyph))])
        self._store_texts(texts)

    def _store_texts(self, texts: dict[int, str]) -> None:
        lines = [f"<{code:04X}> <{text.encode('utf-16-be').hex().upper()}>\n" for code, text in texts.items()]
        blocks = [lines[start : start + _MAPPINGS_PER_BLOCK] for start in range(0, len(lines), _MAPPINGS_PER_BLOCK)]
        mappings = "".join(f"{len(block)} beginbfchar\n{''.join(block)}endbfchar\n" for block in blocks)
        cmap = self._to_unicode.get_data()
        head = cmap.partition(_MAPPINGS_START)[0] + _MAPPINGS_START
        self._to_unicode.set_data(head + mappings.encode() + cmap[cmap.index(_MAPPINGS_END) :])
