"""Evaluates the expressions in a form's texts and formats the results for display."""

from __future__ import annotations

import datetime as dt
import re
from collections.abc import Mapping

from saanphaen.web.core.task_forms.checks import Evaluate
from saanphaen.web.core.text.formatting import date_time, long_date
from saanphaen.web.core.text.typed_text import clean_text
from saanphaen.workflows.core.numbers import without_exponent

_PLACEHOLDER = re.compile(r"\{\{(.+?)\}\}")


def render_form_text(evaluate: Evaluate, text: str, variables: Mapping[str, object]) -> str:
    """Render a text that is an expression or contains expressions in double braces."""
    if text.startswith("="):
        return format_for_display(evaluate(text[1:], variables))
    return _PLACEHOLDER.sub(lambda match: format_for_display(evaluate(match[1].strip(), variables)), clean_text(text))


def format_for_display(value: object) -> str:
    """Format a value for display, with dates in the reader's era."""
    if isinstance(value, dt.datetime):
        return date_time(value)
    if isinstance(value, dt.date):
        return long_date(value)
    return "" if value is None else str(without_exponent(value))
