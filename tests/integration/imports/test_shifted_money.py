"""The preview warns when an office's list restores money that was shifted to a year that the list lacks."""

from contextlib import closing

import pytest
from flask import Flask
from flask_babel import Babel

from saanphaen.web.plans.projects.importing.preview import ListReview
from saanphaen.web.plans.projects.importing.store import ListReader, load_list
from saanphaen.workflows.imports.readers.formats.format_detection import open_file
from saanphaen.workflows.imports.reading import read_table
from saanphaen.workflows.plans.content.imports.applying import frame_for_list, preview_list_import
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


def warnings(product, row):
    with round_transaction(product) as (uow, _), Flask(__name__).app_context() as context:
        Babel(context.app)
        reader = ListReader(frame_for_list(uow, LAMPANG), None)
        parsed = read_table(uow.session, reader, open_file(workbook(HEADINGS, row)), {})
        review = ListReview(preview_list_import(uow, LAMPANG, load_list(parsed.content)))
        cells = [words for cell in review.cells(review.lines()[0]) for words in cell.doubts]
        return [words for words in (*dict(review.warnings_affecting_total()), *cells) if "twice" in words]


@pytest.mark.parametrize("by_list", [False, True])
def test_the_preview_warns_of_shifted_money_and_its_remedy_works(product, by_list):
    import_list(product, (POND, 900_000))
    if by_list:
        import_list(product, (POND, None, 900_000), headings=BOTH_YEARS)
    else:
        edit(product, activity(product).uid, money=(Money(year=2029, satang=90_000_000),))

    _summary, at_cell = warnings(product, (POND, 900_000))
    assert "900,000" in at_cell

    import_list(product, (POND, 900_000), overrides=True)
    assert baht(product) == {2028: 900_000, 2029: 900_000}
    import_list(product, (POND, 900_000, None), headings=BOTH_YEARS, overrides=True)
    assert baht(product) == {2028: 900_000}


@pytest.mark.parametrize("first", [None, 500_000])
def test_a_list_of_one_year_keeps_the_others_without_a_warning(product, first):
    import_list(product, (POND, first, 900_000), headings=BOTH_YEARS)

    assert warnings(product, (POND, 900_000)) == []
    import_list(product, (POND, 900_000), overrides=True)
    assert baht(product) == {2028: 900_000, 2029: 900_000}
