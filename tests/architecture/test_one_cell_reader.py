"""List readers share one way to split text into cells and to resolve ditto marks."""

from pathlib import Path

import pytest

WORKFLOWS = Path(__file__).parents[2] / "workflows"


@pytest.mark.parametrize(("text", "allowed"), [("csv.reader(", []), ("〃", ["imports/readers/cells/ditto.py"])])
def test_no_reader_has_its_own_copy(text, allowed):
    found = [path for path in WORKFLOWS.rglob("*.py") if text in path.read_text("utf-8")]

    assert [path.relative_to(WORKFLOWS).as_posix() for path in found] == allowed
