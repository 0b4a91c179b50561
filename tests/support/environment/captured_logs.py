"""Capture of the product's log, independent of the tests that ran earlier in the same process."""

import logging
from contextlib import contextmanager

import structlog


@contextmanager
def capture_logs():
    """Capture entries of every level. A command that runs inside a test sets the level for the whole process."""
    previous = structlog.get_config()["wrapper_class"]
    structlog.configure(wrapper_class=structlog.make_filtering_bound_logger(logging.NOTSET))
    try:
        with structlog.testing.capture_logs() as entries:
            yield entries
    finally:
        structlog.configure(wrapper_class=previous)
