"""QR codes that stand in a page."""

from __future__ import annotations

from markupsafe import Markup


def picture_of(address: str) -> Markup:
    """Return the QR code of an address as SVG: dark on light in every theme, and nothing is fetched."""
    import segno

    drawn = segno.make(address, error="m", micro=False)
    return Markup(drawn.svg_inline(scale=5, border=4, dark="#000", light="#fff", omitsize=True))  # noqa: S704 (made of modules, not of text)
