"""Ends a finished process without the interpreter's slow shutdown."""

from __future__ import annotations

import logging
import os
import sys
from typing import NoReturn


def exit_immediately() -> NoReturn:
    """Flush all output and exit at once. A normal interpreter shutdown takes seconds on a busy machine."""
    logging.shutdown()
    for stream in (sys.stdout, sys.stderr):
        stream.flush()
    os._exit(0)
