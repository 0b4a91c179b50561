"""The validation documentation matches the table from which it is generated."""

from __future__ import annotations

from pathlib import Path

from saanphaen.engine.problems import Severity
from saanphaen.engine.validation import GATE_RULES
from saanphaen.engine.validation.support_page import _POSITION_GROUPS, as_markdown
from saanphaen.engine.validation.whitelist import EventPosition

PAGE = Path(__file__).resolve().parents[4] / "docs" / "engine" / "bpmn-support.md"


def test_the_page_is_written_from_the_table():
    assert PAGE.read_text("utf-8") == as_markdown(), (
        "write as_markdown() of engine/validation/support_page.py to the page"
    )
    assert [position for _, positions in _POSITION_GROUPS for position in positions] == list(EventPosition)


def test_every_rule_says_what_is_wrong_and_what_to_do():
    for code, rule in GATE_RULES.items():
        assert code == rule.code
        assert code.isidentifier()
        assert rule.message.endswith((".", "}"))
        assert rule.remedy.endswith(".")
        assert rule.severity in Severity
