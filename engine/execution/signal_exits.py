"""Tells the exit that a signal has asked of the program from one that the code in hand has raised."""

from __future__ import annotations

import inspect
import signal
from itertools import pairwise
from traceback import walk_tb
from types import FrameType


def comes_of_signal(error: SystemExit) -> bool:
    """Tell whether a signal's handler raised it: Python runs that in the midst of whatever the main thread does.

    It is known by being installed, or by its argument, the frame that it has interrupted.
    """
    installed = {getattr(signal.getsignal(number), "__code__", None) for number in signal.valid_signals()}
    frames = (frame for frame, _line in walk_tb(error.__traceback__))
    return any(inner.f_code in installed or _was_given(inner, outer) for outer, inner in pairwise(frames))


def _was_given(called: FrameType, caller: FrameType) -> bool:
    names, rest, _keywords, values = inspect.getargvalues(called)
    more = values.get(rest or "")
    return any(value is caller for value in (*map(values.get, names), *(more if isinstance(more, tuple) else ())))
