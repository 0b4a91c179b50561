"""Masks the manuscript of a plan book by the rules of the public site."""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from dataclasses import fields, is_dataclass, replace
from itertools import groupby
from typing import Any, Final
from urllib.parse import unquote_plus

import orjson

from workflows.core.personal_data.masking import PUBLIC_OUTPUT
from workflows.core.richtext.blocks import Run
from workflows.plans.content.objects.rows import file_of_items
from workflows.plans.content.objects.tree import Content
from workflows.plans.documents.print_data import Manuscript

_IDENTIFIERS: Final = frozenset({"id", "uid", "column", "sha256", "live", "tree", "node"})
"""Fields that are never printed, and whose digits can look like a phone number by chance."""


def masked_manuscript(manuscript: Manuscript, content: Content) -> Manuscript:
    """Return a manuscript of the public `content`, without personal data and without the writers' working notes."""
    items = (replace(item, body=_masked(replace(item.body, answers=()))) for item in content.items.values())
    imprint = _masked(replace(manuscript.imprint, title=f"{manuscript.imprint.title} (สำเนาเผยแพร่)"))
    return replace(
        manuscript,
        file=file_of_items(content.frame, items),
        imprint=replace(manuscript.imprint, title=imprint.title, unit=imprint.unit),
        annex=_masked(manuscript.annex),
    )


def _masked(value: Any, field: str = "") -> Any:
    if not value or field in _IDENTIFIERS:
        return value
    if isinstance(value, str):
        return _masked_text(value, field)
    if isinstance(value, list | tuple):
        return tuple(map(_masked, _joined_runs(value) if field == "runs" else value))
    if is_dataclass(value) and not isinstance(value, type):
        return replace(value, **{part.name: _masked(getattr(value, part.name), part.name) for part in fields(value)})
    return value


def _masked_text(text: str, field: str) -> str:
    if field == "chart":
        return orjson.dumps(_masked_chart(orjson.loads(text))).decode()
    if field == "link":
        readings = (text, re.sub(r"[/?&=#]", " ; ", unquote_plus(text)))
        return "" if any(map(PUBLIC_OUTPUT.kinds_in, readings)) else text
    masked = PUBLIC_OUTPUT.mask(text)
    return text if masked == text else masked  # A string enum keeps its type.


def _masked_chart(value: Any) -> Any:
    """Mask a chart's labels. Its numbers are stored as text too, and must stay numbers."""
    if isinstance(value, dict):
        return {key: _masked_chart(part) for key, part in value.items()}
    if isinstance(value, list):
        return [_masked_chart(part) for part in value]
    is_label = isinstance(value, str) and not re.fullmatch(r"-?(?:0|[1-9]\d*)(?:\.\d+)?", value)
    return PUBLIC_OUTPUT.mask(value) if is_label else value


def _joined_runs(runs: Sequence[Run]) -> Iterator[Run]:
    """Drop the formatting of a text with personal data, because formatting can divide a name or a number."""
    for _is_footnote, group in groupby(runs, key=lambda run: bool(run.footnote)):
        parts = list(group)
        text = "".join(run.text for run in parts)
        yield from [Run(text=text)] if PUBLIC_OUTPUT.kinds_in(text) else parts
