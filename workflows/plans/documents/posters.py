"""What tells the public of a plan outside the site: a poster, one page, and the picture beside a link."""

from __future__ import annotations

import datetime as dt
from dataclasses import dataclass
from enum import StrEnum
from pathlib import Path

from workflows.plans.documents.rendering.line_breaks import marked
from workflows.plans.documents.rendering.pdf import as_own_page, qr_code


class NoticeKind(StrEnum):
    """The three, by the names of their files."""

    POSTER = "poster.pdf"
    SUMMARY = "summary.pdf"
    PREVIEW = "preview.png"


@dataclass(frozen=True, slots=True)
class Part:
    """Two columns under a heading; the first is the narrow one where it holds labels."""

    heading: str
    rows: tuple[tuple[str, str], ...]
    is_labelled: bool = False


@dataclass(frozen=True, slots=True)
class Notice:
    """All that one of them says."""

    kind: NoticeKind
    title: str
    headline: str
    invitation: str
    address: str = ""
    how_to_scan: str = ""
    parts: tuple[Part, ...] = ()


def printed_notice(notice: Notice, day: dt.date) -> bytes:
    """Return it as its file, always of one page. `day` is the date in its metadata.

    Raises:
        NotPrinted: The typesetter fails.
    """
    kind, _dot, suffix = notice.kind.partition(".")
    said = {
        "kind": kind,
        "title": marked(notice.title, places=True),
        "headline": marked(notice.headline),
        "invitation": notice.invitation,
        "address": notice.address,
        "scan": notice.how_to_scan,
        "qr": list(qr_code(notice.address)) if notice.address else None,
        "parts": [
            (one.heading, one.is_labelled, [marked(" ".join(cell.split())) for row in one.rows for cell in row])
            for one in notice.parts
        ],
    }
    return as_own_page(Path(__file__).with_suffix(".typ").read_text("utf-8"), said, suffix, day)
