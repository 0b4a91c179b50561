"""Draws the first page of a PDF in a separate process with resource limits: `first_page_process.py FOLDER`.

The folder contains `document.pdf`, and the PNG goes to standard output.
"""

from __future__ import annotations

import os
import sys
from typing import Any, Final

_SOURCE: Final = b"""#set page(width: auto, height: auto, margin: 0pt)
#image("document.pdf", width: 1400pt)"""
_POINTS_PER_INCH: Final = 72  # so that a point is a pixel
_LOW_PRIORITY: Final = 10


def main(folder: str) -> None:
    """Write the picture. Requests and print jobs get the processor first."""
    os.nice(_LOW_PRIORITY)
    import typst

    fonts = typst.Fonts(include_system_fonts=False, include_embedded_fonts=False)
    compiler: Any = typst.Compiler(root=folder, font_paths=fonts)
    sys.stdout.buffer.write(compiler.compile(_SOURCE, format="png", ppi=_POINTS_PER_INCH))


if __name__ == "__main__":
    main(sys.argv[1])
