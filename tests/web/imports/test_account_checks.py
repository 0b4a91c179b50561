"""A failed check of the arithmetic is a row of the account, and our own files fail none."""

from contextlib import closing
from dataclasses import replace

import pytest

from saanphaen.workflows.budget.monitoring.progress_sheet.matching import RowTargets
from saanphaen.workflows.plans.documents.forms import Format, render_forms
from saanphaen.workflows.plans.documents.rendering.style import DocumentStyle
from tests.support.budget.action_plans import ActionOffice
from tests.support.budget.progress_files import FAIR, WEIR, upload
from tests.support.imports import project_lists
from tests.support.imports.account import is_known, open_reasons, send_account
from tests.support.organization.demo_people import PLANNER
from tests.support.pages.page_text import find_elements
from tests.support.plans.plan_pages import LAMPANG
from tests.support.plans.printing import DRAFT, as_file
from tests.support.plans.writing import content_of
from tests.unit.plans.content.plans import FRAME, plan

TOTALLED = ["โครงการ", "งบประมาณ (บาท)", "เบิกจ่าย (บาท)"]
PARTS = ([WEIR, 700_000, 1_000], [FAIR, 200_000, 3_000])
CHECKS = {
    "sum": ("subtotals", TOTALLED, ["งานพัฒนา", 900_000, 4_000], *PARTS),
    "total": ("mismatch", TOTALLED, *PARTS, ["รวม", 900_000, 9_000]),
    "lost": ("money_lost", ["ก", *TOTALLED[1:]], ["ขุดสระ", 40_000, 0], TOTALLED, *PARTS),
}


@pytest.fixture
def office(sqlite_url, tmp_path):
    with closing(ActionOffice(sqlite_url, tmp_path, opened=False)) as made:
        made.client = made.browser("planner")
        yield made


def preview(office, rows, day):
    return office.client.get(upload(office, [[f"ข้อมูล ณ วันที่ {day}"], *rows]))


@pytest.mark.parametrize("check", CHECKS)
def test_a_failed_check_is_answered_in_the_form_and_asked_again_for_the_next_file(office, check):
    reason, *rows = CHECKS[check]
    page = preview(office, rows, "30 พฤศจิกายน 2568")
    (drawn,) = find_elements(page, "//*[@class='account-check']")
    (name,) = set(drawn.xpath(".//input[@type='radio'][@value='accept' or @value='skip']/@name"))
    assert (reason in open_reasons(page)[0], drawn.xpath(".//@checked")) == (True, [])
    assert send_account(office.client, page).status_code == 422

    answered = send_account(office.client, page, **{name: "skip" if check == "sum" else "accept"})
    if check == "sum":  # This answer changes the budget, so the preview shows the new one first.
        send_account(office.client, answered)

    with office.engine.reading() as read:
        total = RowTargets(read.session, 1).balances.total
    assert (total.budget, total.paid) == (900_000_00, 4_000_00)
    assert open_reasons(preview(office, rows, "25 ธันวาคม 2568")) == open_reasons(page)


def test_our_own_form_is_known_and_our_own_export_needs_no_answer(drafting):
    planner = drafting.browser(PLANNER)
    frame = replace(FRAME, last_year=content_of(drafting).frame.last_year)
    form = render_forms(Format.XLSX, as_file(plan(frame=frame)), DRAFT, DocumentStyle())

    url = project_lists.upload(planner, form).location
    page = planner.get(url)
    assert (is_known(page), open_reasons(page)) == (True, [])
    project_lists.take(planner, url)

    page = planner.get(project_lists.upload(planner, planner.get(f"{LAMPANG}/export").data).location)
    assert (page.status_code, open_reasons(page), find_elements(page, "//*[@name='confirms_layout']")) == (200, [], [])
