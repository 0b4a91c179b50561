"""Creates tasks without candidates, as an upgraded database may contain them."""

from unittest.mock import patch

from saanphaen.engine.interpreter.assignment import Assignment


def as_earlier_releases():
    """Let an assignment that names nobody open its task, instead of creating an incident."""
    return patch.object(Assignment, "ensure_restricted", lambda *_all: None)
