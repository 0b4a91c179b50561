"""No Python file imports a test module, so each test module can be read, changed and moved on its own."""

import re
import subprocess
from pathlib import Path

import pytest

from tests.support.environment.repository import ROOT

TEST_MODULE_IMPORT = re.compile(
    r"""
    (?:from|import)[ ]+tests(?:\.\w+)*\.test_\w+
    | from[ ]+tests(?:\.\w+)*[ ]+import[ ]+(?:\([\w\s,]*|[\w ,]*)\btest_\w+
    | (?:import_module|__import__|run_module)\(\s*f?["']tests(?:\.\w+)*\.test_\w+
    """,
    re.VERBOSE,
)
REMEDY = "Move the shared code to a module in tests/support, or the shared fixture to the nearest conftest.py."


def python_files():
    """Return the repository's Python files, including new ones. This file is left out because of its examples."""
    command = ["git", "ls-files", "-z", "--cached", "--others", "--exclude-standard", "*.py"]
    names = subprocess.run(command, cwd=ROOT, capture_output=True, check=True).stdout.decode().split("\0")
    paths = (ROOT / name for name in names)
    return [path for path in paths if path.is_file() and path != Path(__file__).resolve()]


def test_no_file_imports_a_test_module():
    imports = [
        f"{path.relative_to(ROOT)}: {match[0]}"
        for path in python_files()
        if "test_" in (source := path.read_text("utf-8"))
        for match in TEST_MODULE_IMPORT.finditer(source)
    ]

    assert imports == [], REMEDY


@pytest.mark.parametrize(
    "source",
    [
        "from tests.web.test_pages import words",
        "import tests.web.test_pages as pages",
        "from tests.web import helpers, test_pages",
        "from tests.web import (\n    helpers,\n    test_pages,\n)",
        "import_module('tests.web.test_pages')",
        "program = 'import sys; from tests.web.test_pages import words'",
    ],
)
def test_each_form_of_import_is_detected(source):
    assert TEST_MODULE_IMPORT.search(source)


@pytest.mark.parametrize(
    "source",
    [
        "from tests.support.web import Browser\n\n\ndef test_page(): ...",
        "from tests.support.plans import latest_edition",
        "import saanphaen.web.processes.test_runs.views",
    ],
)
def test_other_imports_are_allowed(source):
    assert not TEST_MODULE_IMPORT.search(source)
