"""The readers accept the headings and examples that the user guide gives for each import."""

from functools import partial

import pytest
from lxml import html

from saanphaen.web.core.help import guide
from saanphaen.web.core.text.areas import find_area
from saanphaen.workflows.budget.action_plans.screening.reader import read_screening
from saanphaen.workflows.imports.readers.formats.format_detection import open_file
from saanphaen.workflows.imports.readers.kinds.budget.progress.reader import read_progress
from saanphaen.workflows.imports.readers.kinds.budget.spending.layout import find_table
from saanphaen.workflows.imports.readers.kinds.budget.statements.reader import read_budget
from saanphaen.workflows.imports.readers.kinds.goal_trees.reader import read_tree
from saanphaen.workflows.imports.readers.kinds.holidays.reader import read_holidays
from saanphaen.workflows.imports.readers.kinds.participation.opinions import read_opinions
from saanphaen.workflows.imports.readers.kinds.participation.stakeholders import read_stakeholders
from saanphaen.workflows.imports.readers.kinds.participation.survey_replies.reader import read_replies
from saanphaen.workflows.imports.readers.kinds.projects import read_projects
from saanphaen.workflows.imports.readers.kinds.staff import read_staff
from saanphaen.workflows.imports.readers.kinds.statistics import read_indicators
from tests.support.imports.list_files import workbook


def example_file(slug, table=0):
    """Return a workbook with the headings and examples of a table in the guide, which both languages must share."""

    def rows(language):
        body = html.fromstring(guide.read_page(guide.PAGES / language / f"{slug}.md").body).xpath("//tbody")[table]
        return [[row[column].text for row in body] for column in (0, 2)]

    assert rows("th") == rows("en")
    return workbook(*rows("th"))


def for_lampang(read):
    return partial(read, province="TH-52")


@pytest.mark.parametrize(
    ("slug", "table", "read", "meanings"),
    [
        ("import-projects", 0, for_lampang(read_projects), "name unit place issue year:2028"),
        ("import-projects", 1, for_lampang(read_indicators), "measure unit year:2026 year:2028"),
        ("import-data", 0, for_lampang(read_indicators), "measure province year value unit source"),
        ("import-staff", 0, for_lampang(read_staff), "name position unit email from to"),
        ("import-goals", 0, read_tree, "tree_code name parent kpi"),
        ("match-budget", 0, for_lampang(read_budget), "text money"),
        ("progress-sheet", 0, for_lampang(read_progress), "name unit allotted committed paid progress"),
        ("screening", 0, partial(read_screening, projects=[], unit="TH-52"), "name activity result supported remark"),
        ("collect-opinions", 0, read_opinions, "text received sector about way"),
        ("stakeholders", 0, read_stakeholders, "name sector district contact phone email"),
        ("holidays", 0, partial(read_holidays, area_of=find_area), "date name area source"),
    ],
)
def test_a_list_is_read_as_the_guide_says(slug, table, read, meanings):
    reading = read(example_file(slug, table))
    (layout,) = reading.interpretation.tables

    assert " ".join(choice.value for _column, choice in sorted(layout.columns.items())) == meanings
    assert reading.lines
    assert not reading.interpretation.questions


def test_the_spending_report_is_read_as_the_guide_says():
    table = find_table(open_file(example_file("spending")).sheets[0])

    assert (table.name, table.amounts) == (0, {("all", "budget"): 1, ("all", "committed"): 2, ("all", "paid"): 3})


def test_survey_replies_are_read_as_the_guide_says():
    assert [column.cells for column in read_replies(example_file("surveys")).columns] == [["งาว"], ["น้ำแล้ง"]]
