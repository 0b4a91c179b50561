"""The source and the tests are divided into the same twelve areas, and no package is crowded."""

from collections import Counter

import pytest

from tests.support.environment.repository import ROOT, SOURCES

AREAS = {
    "administration",
    "budget",
    "core",
    "data",
    "deadlines",
    "imports",
    "notifications",
    "organization",
    "participation",
    "plans",
    "processes",
    "simulation",
}
OTHER_PACKAGES = {
    "workflows": set(),
    "web": {"api", "cli", "conversions", "frontend", "public", "release"},
    "tests/unit": {"benchmarks", "engine"},
    "tests/integration": {"engine"},
    "tests/web": {"api", "benchmarks", "cli", "public"},
    "tests/browser": {"public"},
}
MAX_ENTRIES = 27


@pytest.mark.parametrize("folder", OTHER_PACKAGES)
def test_the_areas_have_the_same_names_everywhere(folder):
    packages = {path.parent.name for path in (ROOT / folder).glob("*/__init__.py")}

    assert packages - OTHER_PACKAGES[folder] == AREAS


def test_no_package_has_too_many_modules_and_subpackages():
    paths = (path.relative_to(ROOT) for path in SOURCES if not path.is_relative_to(ROOT / "engine"))
    entries = Counter(path.parent.parent if path.name == "__init__.py" else path.parent for path in paths)

    assert {package: count for package, count in entries.items() if count > MAX_ENTRIES} == {}, "Add subpackages."
