"""In which order modules are handed to the workers; `pytest --durations=40` shows what belongs here."""

from __future__ import annotations

from typing import Final

LONGEST_FIRST: Final = (
    # more than half a minute each
    "tests/security/access/test_access_table.py",
    "tests/acceptance/administration/test_installation.py",
    "tests/web/cli/server/test_demo.py",
    "tests/integration/core/test_query_plans.py",
    "tests/web/core/test_page_budgets.py",
    "tests/reliability/",
    "tests/browser/",
    "tests/upgrades/",
    "tests/acceptance/",
    "tests/security/",
    # up to half a minute
    "tests/integration/",
    "tests/web/",
)


def scheduling_rank(test: str) -> int:
    """Return the place of a test's module; those that are not listed take seconds, and fill the end."""
    return next((place for place, begin in enumerate(LONGEST_FIRST) if test.startswith(begin)), len(LONGEST_FIRST))
