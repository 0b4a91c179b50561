"""Expressions that see another moment as now: a time that runs is counted from when it began."""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import replace

from engine.interpreter.instance import Instance


@contextmanager
def as_of(instance: Instance, moment: dt.datetime) -> Iterator[None]:
    """Let a run be looked at as if it were another moment."""
    context = instance.context
    instance.context = replace(context, now=moment)
    try:
        yield
    finally:
        instance.context = context
