"""Previews that were stored before the shared import flow can be imported.

The fixture holds the rows that uploads left in the tables of commit 7c84de6d. Its opinions and its staff list share id 1.
"""

import gzip
import json
from contextlib import closing
from pathlib import Path

import pytest
from sqlalchemy import select

from saanphaen.workflows.imports.models import StoredImport
from saanphaen.workflows.plans.models import Opinion
from tests.support.core.conversions import run_conversion
from tests.support.imports.list_files import workbook
from tests.support.imports.old_imports import migrate_in
from tests.support.imports.project_lists import choose_columns, upload
from tests.support.organization.demo_people import PLANNER
from tests.support.pages.page_text import texts_at
from tests.support.participation.opinion_pages import DESK
from tests.support.participation.opinions import open_hearing
from tests.support.plans.plan_pages import LAMPANG
from tests.support.plans.writing import form_in

FIXTURE = Path(__file__).parents[1] / "fixtures" / "stored_imports.json.gz"


@pytest.mark.both_databases
def test_stored_previews_of_every_kind_survive_the_upgrade(database_url, tmp_path):
    with closing(open_hearing(database_url, tmp_path)) as product:
        rows = json.loads(gzip.decompress(FIXTURE.read_bytes()))
        unrecognised = rows["web_content_list"].pop(2)
        migrate_in(product.engine, **rows)
        migrate_in(product.engine, web_content_list=[unrecognised])  # The others also pass through a downgrade.
        run_conversion(product.engine, "import_results")
        planner, admin = product.browser(PLANNER), product.browser("demo-th-system-admin")
        assert texts_at(planner.get(f"{LAMPANG}/import/3"), "//*[@data-unrecognised]")
        choose_columns(planner, f"{LAMPANG}/import/3", kind="projects", A="name", B="year:2028")

        for browser, url, action, shown in (
            (planner, f"{DESK}/import/7", "/import/7", "ขอฝายเพิ่ม"),
            (planner, f"{LAMPANG}/import/2", "/import/2", "900,000"),
            (planner, f"{LAMPANG}/import/3", "/import/3", "800,000"),
            (planner, f"{LAMPANG}/import/text/4", "/text/4", "ป่าไม้"),
            (planner, f"{LAMPANG}/import/5", "/import/5", "12.5"),
            (admin, "/people/import/TH-52/1", "/TH-52/1", "ก้อง สมมติ"),
        ):
            page = browser.get(url)
            assert shown in page.text, url
            assert browser.get(browser.post(url, form_in(page, action) | {"act": "take"}).location).status_code == 200

        assert [planner.get(f"{LAMPANG}/import/{end}").status_code for end in (6, "6/returned", 1)] == [200, 200, 404]
        with product.engine.reading() as read:
            assert read.session.scalars(select(StoredImport.state)).all() == ["applied"] * 7
            assert read.session.scalars(select(Opinion.text)).all() == ["ขอฝายเพิ่มอีกหนึ่งแห่ง"]
        assert upload(planner, workbook(("ชื่อโครงการ", "ปี 2571"), ("ฝาย", 500_000))).location.endswith("/8")
