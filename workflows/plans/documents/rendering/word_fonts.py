"""Embeds the bundled font in a Word file, which its Open Font License allows."""

from __future__ import annotations

import uuid
from functools import cache
from pathlib import Path
from typing import Final

from saanphaen.workflows.plans.documents.rendering.style import BUNDLED_FONT

_WEIGHTS: Final = {"font1": "Regular", "font2": "Bold"}
FONT_TARGETS: Final = {relation: f"fonts/{relation}.odttf" for relation in _WEIGHTS}
_KEY: Final = uuid.uuid5(uuid.NAMESPACE_OID, BUNDLED_FONT)  # fixed, so that the same text gives the same bytes
_SCRIPTS: Final = (  # from the font's OS/2 table; they tell Word that it covers Thai
    'w:usb0="21000007" w:usb1="00000001" w:usb2="00000000" w:usb3="00000000" w:csb0="20010193" w:csb1="00000000"'
)


def font_entry() -> str:
    """Return the font's element in the font table."""
    key = str(_KEY).upper()
    files = "".join(f'<w:embed{weight} r:id="{name}" w:fontKey="{{{key}}}"/>' for name, weight in _WEIGHTS.items())
    return (
        f'<w:font w:name="{BUNDLED_FONT}"><w:charset w:val="DE"/><w:family w:val="auto"/>'
        f'<w:pitch w:val="variable"/><w:sig {_SCRIPTS}/>{files}</w:font>'
    )


@cache
def font_file(relation: str) -> bytes:
    """Return a font file as Word stores it: its first 32 bytes are XORed with the reversed key."""
    font = (Path(__file__).parent / "fonts" / f"{BUNDLED_FONT}-{_WEIGHTS[relation]}.ttf").read_bytes()
    mask = _KEY.bytes[::-1] * 2
    return bytes(byte ^ key for byte, key in zip(font, mask, strict=False)) + font[len(mask) :]
