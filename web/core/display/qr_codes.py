"""Draws QR codes for embedding in pages."""

from __future__ import annotations

from markupsafe import Markup


def qr_code_svg(address: str) -> Markup:
    """Return a URL's QR code as inline SVG, which is dark on light in every theme."""
    import segno

    qr_code = segno.make(address, error="m", micro=False)
    return Markup(qr_code.svg_inline(scale=5, border=4, dark="#000", light="#fff", omitsize=True))  # noqa: S704 (made of modules, not of text)
