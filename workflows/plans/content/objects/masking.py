"""Masks personal data in plan content by the rules of the public site."""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from dataclasses import fields, is_dataclass, replace
from itertools import groupby
from typing import Any, Final
from urllib.parse import unquote_plus

import orjson

from saanphaen.workflows.core.personal_data.masking import PUBLIC_OUTPUT
from saanphaen.workflows.core.richtext.blocks import Run

_IDENTIFIERS: Final = frozenset({"id", "uid", "column", "sha256", "source_sha256", "live", "tree", "node"})
"""Fields that are never printed, and whose digits can look like a phone number by chance."""


def mask_content(value: Any, field: str = "") -> Any:
    """Return a text, an object or a sequence of them with placeholders instead of personal data."""
    if not value or field in _IDENTIFIERS:
        return value
    if isinstance(value, str):
        return _masked_text(value, field)
    if isinstance(value, list | tuple):
        return tuple(map(mask_content, _joined_runs(value) if field == "runs" else value))
    if is_dataclass(value) and not isinstance(value, type):
        return replace(
            value, **{part.name: mask_content(getattr(value, part.name), part.name) for part in fields(value)}
        )
    return value


def _masked_text(text: str, field: str) -> str:
    if field == "chart":
        return orjson.dumps(_masked_chart(orjson.loads(text))).decode()
    if field == "link":
        readings = (text, re.sub(r"[/?&=#]", " ; ", unquote_plus(text)))
        return "" if any(map(PUBLIC_OUTPUT.kinds_in, readings)) else text
    result = PUBLIC_OUTPUT.mask(text)
    return text if result == text else result  # A string enum keeps its type.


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
        if PUBLIC_OUTPUT.kinds_in(text):
            yield Run(text=text)
        else:
            yield from parts
