"""Uttaradit's FY2569 bill and act (`shared/real/budget`; Budget Bureau, extracted by WeVis) pair line by line."""

from __future__ import annotations

from contextlib import closing

import pytest

from tests.support.budget.ledger import funded_year
from tests.support.environment.reference_data import files_or_skip
from tests.support.product import Product
from workflows.budget.ledger.imports import BudgetReader, apply_statement, stage_statements
from workflows.budget.ledger.lines import lines_of
from workflows.budget.ledger.matching.pairing import Change, compare
from workflows.core.calendar import day_of
from workflows.imports.models import ImportKind
from workflows.imports.readers.formats.format_detection import open_file
from workflows.imports.reading import read_table
from workflows.imports.store import add_import


@pytest.mark.parametrize("bill", files_or_skip("real/budget/bill-2569-uttaradit.csv"), ids=lambda path: path.stem)
@pytest.mark.parametrize("act", files_or_skip("real/budget/act-2569-uttaradit.csv"), ids=lambda path: path.stem)
def test_all_lines_pair_although_the_act_has_damaged_text(bill, act, database_url, tmp_path):
    with closing(Product(database_url, tmp_path)) as product, product.engine.unit_of_work() as uow:
        year = funded_year(uow, "TH-53", 2569, act=False)
        for stage, file in (("bill", bill), ("act", act)):
            parsed = read_table(uow.session, BudgetReader("TH-53", 2569, stage), open_file(file.read_bytes()), {})
            apply_statement(uow, add_import(uow, ImportKind.BUDGET, str(year.id), file.name, parsed), day_of(uow.now))

        statements = stage_statements(uow.session, year.id)
        before, after = ([one.line for one in lines_of(uow.session, statement)] for statement in statements)
        assert [one.total for one in statements] == [220_258_100_00] * 2
        assert [pair.change for pair in compare(before, after)] == [Change.UNCHANGED] * 29
        assert {one.text for one in before} != {one.text for one in after}
