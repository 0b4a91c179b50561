"""The paragraphs of the plan book as plain values, which the PDF and the Word file both print.

The plan book is the complete plan as one document. These classes reach the PDF template as JSON, so their field names
are part of the template's interface.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from typing import Final, Literal
from urllib.parse import quote

from saanphaen.workflows.core.richtext import numbering
from saanphaen.workflows.core.richtext.blocks import Align, NumberFormat, Run

CAPTION_LABELS: Final = numbering.CAPTION_LABELS | {"summary": "ตารางสรุปที่"}
"""Generated tables are numbered separately, so that the chapters' tables keep the editor's numbers."""


@dataclass(frozen=True, slots=True)
class Picture:
    """A stored image or a chart, with its printed size in points."""

    width: float
    height: float
    alt: str
    # Identifies a stored image.
    sha256: str = ""
    # The drawing of a chart.
    svg: str = ""


@dataclass(frozen=True, slots=True)
class ListPosition:
    """The data that Word needs to calculate a list label. A bullet has no numbers."""

    depth: int
    pattern: str
    numbers: tuple[int, ...] = ()
    formats: tuple[NumberFormat, ...] = ()


@dataclass(frozen=True, slots=True)
class Paragraph:
    """A paragraph, a heading of a `level` from 1, a list item behind its `marker`, or a picture."""

    # Pieces of text, each with uniform formatting.
    runs: Sequence[Run]
    level: int = 0
    marker: str = ""
    stays: bool = False  # Whether the paragraph stays on the same page as the next passage.
    mark: str = ""  # The bookmark that identifies the paragraph when an edited Word file is imported.
    align: Align = Align.LEFT
    position: ListPosition | None = None
    indent: float = 0  # points before the text of a list item
    hanging: float = 0  # The part of the indent that the marker occupies.
    # The first three roles are numbered captions.
    role: Literal["", "table", "summary", "figure", "caption", "source", "note"] = ""
    picture: Picture | None = None
    # Why the page is landscape. Empty for portrait.
    landscape: Literal["", "chosen", "automatic"] = ""
    live: str = ""  # The bookmark of the enclosing live block, a chart, map or table drawn from statistics.

    @property
    def text(self) -> str:
        """The paragraph's text without formatting and footnotes."""
        return "".join(run.text for run in self.runs)


def encoded_url(url: str) -> str:
    """Return a link target in ASCII, as PDF and Word require."""
    return quote(url, safe="%/:?#[]@!$&'()*+,;=")
