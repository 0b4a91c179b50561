"""Renders a plan's publicity material: a poster, a one-page summary and a link preview image."""

from __future__ import annotations

import datetime as dt
from dataclasses import dataclass
from enum import StrEnum
from pathlib import Path

from saanphaen.workflows.core.richtext.line_breaks import mark_word_boundaries
from saanphaen.workflows.plans.documents.rendering.pdf import qr_code, render_builtin_template


class NoticeKind(StrEnum):
    """The kinds of publicity material. Each value is a file name."""

    POSTER = "poster.pdf"
    SUMMARY = "summary.pdf"
    PREVIEW = "preview.png"


@dataclass(frozen=True, slots=True)
class NoticeSection:
    """Two columns under a heading. The first column is narrow if it holds labels."""

    heading: str
    rows: tuple[tuple[str, str], ...]
    is_labelled: bool = False


@dataclass(frozen=True, slots=True)
class Notice:
    """The content of a poster, summary or preview image."""

    kind: NoticeKind
    title: str
    headline: str
    invitation: str
    # the URL that the QR code links to
    address: str = ""
    how_to_scan: str = ""
    parts: tuple[NoticeSection, ...] = ()


def render_notice(notice: Notice, day: dt.date) -> bytes:
    """Render a notice as a file of exactly one page. `day` is the date in the file's metadata.

    Raises:
        NotPrinted: The typesetter fails.
    """
    kind, _dot, suffix = notice.kind.partition(".")
    template_data = {
        "kind": kind,
        "title": mark_word_boundaries(notice.title, places=True),
        "headline": mark_word_boundaries(notice.headline),
        "invitation": notice.invitation,
        "address": notice.address,
        "scan": notice.how_to_scan,
        "qr": list(qr_code(notice.address)) if notice.address else None,
        "parts": [
            (
                section.heading,
                section.is_labelled,
                [mark_word_boundaries(" ".join(cell.split())) for row in section.rows for cell in row],
            )
            for section in notice.parts
        ],
    }
    return render_builtin_template(Path(__file__).with_suffix(".typ").read_text("utf-8"), template_data, suffix, day)
