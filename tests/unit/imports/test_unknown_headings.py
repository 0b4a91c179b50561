"""No column of money vanishes or changes its meaning unasked, whichever heading of a sample is unknown."""

from pathlib import Path

import pytest

from saanphaen.web.simulation.demo import sample_import
from saanphaen.workflows.budget.monitoring.progress_sheet import prefilled
from saanphaen.workflows.imports.readers.formats.format_detection import open_file
from tests.support.imports.list_files import workbook
from tests.support.imports.list_layouts import Layout, project_file, spending_file, statistics_file
from tests.support.imports.unknown_headings import outcomes_without_each_heading

INPUTS = Path(__file__).parents[2] / "fixtures" / "interface" / "inputs"
FIXTURES = {
    "approved-indicators": "indicators",
    "approved-projects": "projects",
    "budget": "budget",
    "indicators": "indicators",
    "progress": "progress",
    "projects": "projects",
    "statistics": "indicators",
}
PREFILLED_ROWS = (
    ("P-1", "สร้างฝาย", None, "กองช่าง", 900_000, 300_000, 200_000, 40, None, None, "a1"),
    ("P-2", "ขุดสระ", None, "กองช่าง", 500_000, 120_000, 50_000, 15, None, None, "a2"),
)
SAMPLES = {
    **{name: (kind, (INPUTS / f"{name}.csv").read_bytes) for name, kind in FIXTURES.items()},
    "demo": ("projects", lambda: workbook(*sample_import._ROWS)),
    "prefilled": ("progress", lambda: workbook(prefilled.PREFILLED_HEADINGS, *PREFILLED_ROWS)),
}


def silent_headings(kind, content):
    outcomes = outcomes_without_each_heading(kind, open_file(content))
    assert outcomes
    return [cell for cell, outcome in outcomes.items() if outcome == "silent"]


@pytest.mark.parametrize("name", SAMPLES)
def test_a_sample_keeps_its_figures_or_asks(name):
    kind, content = SAMPLES[name]

    assert silent_headings(kind, content()) == []


@pytest.mark.parametrize("seed", [None, *range(15)])
@pytest.mark.parametrize(
    ("kind", "write"),
    [
        ("projects", project_file),
        ("budget", spending_file),
        ("progress", spending_file),
        ("indicators", statistics_file),
    ],
)
def test_a_generated_layout_keeps_its_figures_or_asks(kind, write, seed):
    assert silent_headings(kind, write(Layout(seed))) == []
