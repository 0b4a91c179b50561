"""Every code that users can see has a readable label."""

from __future__ import annotations

import re
from pathlib import Path

from saanphaen.web.core.text.labels import PROCESS_MESSAGES

DEFINITIONS = Path(__file__).parents[3] / "workflows" / "processes" / "definitions"


def test_every_message_of_the_shipped_processes_has_words() -> None:
    named = {
        name
        for diagram in DEFINITIONS.glob("*.bpmn")
        for name in re.findall(r'<bpmn:message [^>]*name="([^"]+)"', diagram.read_text())
    }
    assert "plan-submitted" in named
    assert named == set(PROCESS_MESSAGES)
