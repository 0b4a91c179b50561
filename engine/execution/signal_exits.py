"""Distinguishes a `SystemExit` that an operating system signal caused from one that the running code raised."""

from __future__ import annotations

import inspect
import signal
from itertools import pairwise
from traceback import walk_tb
from types import FrameType


def raised_by_signal_handler(error: SystemExit) -> bool:
    """Return whether a signal handler raised the exception. Handlers can interrupt any code in the main thread.

    A frame in the traceback belongs to a handler if its function is installed as one, or if it received the interrupted
    frame as an argument.
    """
    installed = {getattr(signal.getsignal(number), "__code__", None) for number in signal.valid_signals()}
    frames = (frame for frame, _line in walk_tb(error.__traceback__))
    return any(inner.f_code in installed or _received_caller_frame(inner, outer) for outer, inner in pairwise(frames))


def _received_caller_frame(called: FrameType, caller: FrameType) -> bool:
    names, varargs_name, _keywords, values = inspect.getargvalues(called)
    varargs = values.get(varargs_name or "")
    return any(value is caller for value in (*map(values.get, names), *(varargs if isinstance(varargs, tuple) else ())))
