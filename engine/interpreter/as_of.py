"""Evaluates expressions as of another moment, so that a running timer can be counted from its start."""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import replace

from saanphaen.engine.interpreter.instance import Instance


@contextmanager
def as_of(instance: Instance, moment: dt.datetime) -> Iterator[None]:
    """Make `moment` the current time of an instance, for the duration of the `with` block."""
    context = instance.context
    instance.context = replace(context, now=moment)
    try:
        yield
    finally:
        instance.context = context
