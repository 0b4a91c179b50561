"""Creates tasks without candidates, as an upgraded database may contain them."""

from contextlib import contextmanager
from unittest.mock import patch

from saanphaen.engine.interpreter import assignment
from saanphaen.engine.interpreter.expressions import evaluate


@contextmanager
def as_earlier_releases():
    """Let an assignment that names nobody, or reads a missing variable, open its task without an incident."""
    with (
        patch.object(assignment.Assignment, "ensure_restricted", lambda *_all: None),
        patch.object(assignment, "evaluate_strictly", evaluate),
    ):
        yield
