"""Only `workflows.core.personal_data` recognises phone and ID numbers."""

import re

from tests.support.environment.repository import ROOT, SOURCES

DETECTS = re.compile(r"\\\+\??66|\[689\]|\\d\)?\{+1[23]\}|11 - \w+ % 11")


def test_no_other_module_has_patterns_for_personal_numbers():
    found = [path.relative_to(ROOT).as_posix() for path in SOURCES if DETECTS.search(path.read_text("utf-8"))]

    assert found == ["workflows/core/personal_data/numbers.py"], "Use a profile (docs/development/conventions.md)."
