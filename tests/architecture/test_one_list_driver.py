"""Every list reader runs through the shared driver. See docs/development/conventions.md."""

import re

from tests.support.environment.repository import ROOT


def files_with(pattern):
    paths = (ROOT / "workflows").rglob("*.py")
    return sorted(path.relative_to(ROOT).as_posix() for path in paths if re.search(pattern, path.read_text("utf-8")))


def test_only_the_driver_searches_for_alternatives_and_reports_questions():
    assert files_with(r"= InterpretationSearch\(|code=Code\.QUESTION") == [
        "workflows/imports/readers/pipeline/driver.py"
    ]
