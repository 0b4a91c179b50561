"""Uttaradit's FY2569 bill and act (`real/budget`; Budget Bureau, extracted by WeVis) pair line by line."""

from __future__ import annotations

from contextlib import closing

import pytest

from saanphaen.workflows.budget.ledger.balances import load_year_position
from saanphaen.workflows.budget.ledger.imports import BudgetReader, apply_statement, prepare_statement, stage_statements
from saanphaen.workflows.budget.ledger.lines import load_statement_lines
from saanphaen.workflows.budget.ledger.matching.commands import confirm_matches
from saanphaen.workflows.budget.ledger.matching.groups import group_lines
from saanphaen.workflows.budget.ledger.matching.pairing import LineChange, compare_statements
from saanphaen.workflows.budget.ledger.matching.suggestions import load_match_targets
from saanphaen.workflows.budget.ledger.years import ActivityRow, ProjectRow
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.imports.models import ImportKind
from saanphaen.workflows.imports.readers.formats.format_detection import open_file
from saanphaen.workflows.imports.readers.kinds.budget.statements.reader import read_budget
from saanphaen.workflows.imports.reading import read_table
from saanphaen.workflows.imports.store import add_import
from tests.support.budget.ledger import funded_year
from tests.support.environment.reference_data import files_or_skip
from tests.support.product import Product

# The bill does not name the activities behind its bundles and operating costs, so these are invented.
UNNAMED = {
    "ก่อสร้างถนนลาดยางบ้านนา": 6_000_000,
    "ก่อสร้างถนนคอนกรีตบ้านไร่": 5_178_000,
    "ปรับปรุงสะพานบ้านท่า": 6_000_000,
    "ก่อสร้างอาคารรวบรวมผลผลิต": 8_600_000,
    "ยกระดับคุณภาพทุเรียน": 5_000_000,
    "ส่งเสริมเกษตรปลอดภัย": 4_128_200,
    "ส่งเสริมการท่องเที่ยวชุมชน": 3_836_600,
    "พัฒนาอาชีพผู้สูงอายุ": 3_315_300,
}


def planned_projects(bill):
    lines = read_budget(open_file(bill.read_bytes()), province="TH-53", fiscal_year=2026).lines
    amounts = {line.text: line.amount for line in lines if line.text.startswith(("ก่อสร้าง", "ค่าใช้จ่ายในการบริหาร"))}
    amounts |= {name: baht * 100 for name, baht in UNNAMED.items()}
    return [
        ProjectRow(f"p{key}", name, [ActivityRow(f"a{key}", name, amounts[name])]) for key, name in enumerate(amounts)
    ]


@pytest.mark.both_databases
@pytest.mark.parametrize("bill", files_or_skip("real/budget/bill-2569-uttaradit.csv"), ids=lambda path: path.stem)
@pytest.mark.parametrize("act", files_or_skip("real/budget/act-2569-uttaradit.csv"), ids=lambda path: path.stem)
def test_all_lines_pair_although_the_act_has_damaged_text(bill, act, database_url, tmp_path):
    with closing(Product(database_url, tmp_path)) as product, product.engine.unit_of_work() as uow:
        year = funded_year(uow, "TH-53", 2569, rows=planned_projects(bill), act=False)
        for stage, file in (("bill", bill), ("act", act)):
            parsed = read_table(uow.session, BudgetReader("TH-53", 2569, stage), open_file(file.read_bytes()), {})
            stored = add_import(uow, ImportKind.BUDGET, str(year.id), file.name, parsed)
            apply_statement(uow, stored, prepare_statement(uow.session, stored, day_of(uow.now)))

        statements = stage_statements(uow.session, year.id)
        before, after = ([one.line for one in load_statement_lines(uow.session, statement)] for statement in statements)
        assert [one.total for one in statements] == [220_258_100_00] * 2
        assert [pair.change for pair in compare_statements(before, after)] == [LineChange.UNCHANGED] * 29
        assert {one.text for one in before} != {one.text for one in after}

        lines = load_statement_lines(uow.session, statements[0])
        groups = [
            group
            for group in group_lines(lines, load_match_targets(uow.session, year.id, lines))
            if group.is_preselected
        ]
        matches = {
            tuple(line.id for line in group.lines): [target.activity.id for target in group.proposed]
            for group in groups
        }
        assert (len(groups), confirm_matches(uow, year.id, matches, {})) == (14, 29)
        assert all(
            money.act == money.requested for money in load_year_position(uow.session, year.id).activities.values()
        )
