"""Only `workflows.core.personal_data` recognises phone and ID numbers."""

import re

from tests.support.environment.repository import ROOT, SOURCES

DETECTS = re.compile(r"\\\+\??66|\[689\]|\\d\)?\{+1[23]\}|11 - \w+ % 11")


def test_no_other_package_has_patterns_for_personal_numbers():
    found = {path.parent.relative_to(ROOT).as_posix() for path in SOURCES if DETECTS.search(path.read_text("utf-8"))}

    assert found == {"workflows/core/personal_data"}, "Use a profile (docs/development/conventions.md)."
