"""The preview asks when an office's list restores money that was shifted to a year that the list lacks."""

from contextlib import closing
from dataclasses import replace

import pytest

from saanphaen.web.plans.projects.importing.store import ListReader, load_list
from saanphaen.workflows.imports.readers.formats.format_detection import open_file
from saanphaen.workflows.imports.reading import read_table
from saanphaen.workflows.plans.content.imports.applying import apply_list_import, frame_for_list, preview_list_import
from saanphaen.workflows.plans.content.imports.unlisted_years import CLEAR, KEEP
from saanphaen.workflows.plans.content.objects.kinds import Activity
from saanphaen.workflows.plans.content.objects.values import Money
from tests.support.imports.list_files import workbook
from tests.support.imports.project_lists import HEADINGS, POND, edit, import_list
from tests.support.participation.opinions import open_hearing, round_transaction
from tests.support.plans.drafting import LAMPANG
from tests.support.plans.writing import content_of

BOTH_YEARS = (*HEADINGS, "ปี 2572 (บาท)")


@pytest.fixture
def product(database_url, tmp_path):
    with closing(open_hearing(database_url, tmp_path)) as opened:
        yield opened


def activity(product):
    return next(one for one in content_of(product).every(Activity) if one.body.name == POND)


def baht(product):
    return {one.year: one.satang // 100 for one in activity(product).body.money}


def import_one_year(product, answer):
    """Import the pond with 900,000 baht in 2571, and return the amounts that the preview asked about."""
    with round_transaction(product) as (uow, _):
        reader = ListReader(frame_for_list(uow, LAMPANG), None)
        parsed = read_table(uow.session, reader, open_file(workbook(HEADINGS, (POND, 900_000))), {})
        listed = load_list(parsed.content)
        (question,) = preview_list_import(uow, LAMPANG, listed).open_figure_questions
        answered = replace(listed, answers={question.choice.key: answer})
        proposal = preview_list_import(uow, LAMPANG, answered, overriding=[line.at for line in listed.lines])
        apply_list_import(uow, LAMPANG, answered, proposal)
        return [finding.text for finding in question.findings]


@pytest.mark.parametrize("by_list", [False, True])
def test_shifted_money_is_asked_about_and_can_be_cleared(product, by_list):
    import_list(product, (POND, 900_000))
    if by_list:
        import_list(product, (POND, None, 900_000), headings=BOTH_YEARS)
    else:
        edit(product, activity(product).uid, money=(Money(year=2029, satang=90_000_000),))

    assert import_one_year(product, CLEAR) == ["900,000.00"]
    assert baht(product) == {2028: 900_000}


@pytest.mark.parametrize("first", [None, 500_000])
def test_a_list_of_one_year_can_keep_the_others(product, first):
    import_list(product, (POND, first, 900_000), headings=BOTH_YEARS)

    assert import_one_year(product, KEEP) == ["900,000.00"]
    assert baht(product) == {2028: 900_000, 2029: 900_000}
