"""Sealed content, printed papers, letters and a published consultation of a release open whole after an upgrade."""

from __future__ import annotations

import datetime as dt
import io
import json
from contextlib import closing

import pytest
import sqlalchemy as sa

from saanphaen.workflows.install import open_engine
from saanphaen.workflows.participation.opinions.errors import EffectsLost
from saanphaen.workflows.plans.models import FileRead
from tests.support.budget.promises import WHY, explain, resolve, sign, submit
from tests.support.clock import ManualClock
from tests.support.files.letters import letters_of_all
from tests.support.participation.opinions import CHAPTER, uid_of
from tests.support.plans.drafting import LAMPANG
from tests.support.plans.writing import texts_of
from tests.support.product import Product
from tests.upgrades import documents, planning
from tests.upgrades.build import RELEASES
from tests.upgrades.conftest import BRIEF, IN_DEPTH, on_both_databases
from tests.upgrades.schema import downgrade_schema, upgrade_database, upgrade_schema

WITH_DOCUMENTS = [version for version in IN_DEPTH if (RELEASES / version / documents.EXPECTED).exists()]


@on_both_databases(WITH_DOCUMENTS)
def test_documents_open_whole_after_an_upgrade_and_the_plan_goes_on(released, tmp_path):
    _open_documents_and_sign(released, tmp_path)


@on_both_databases(BRIEF)
def test_the_documents_of_a_recent_release_open_whole(released, tmp_path):
    _open_documents_and_sign(released, tmp_path)


@on_both_databases(BRIEF)
def test_the_log_of_reads_supplies_the_hashes_of_earlier_prints(released):
    url = released.load("documents")
    read_of_content = sa.text(
        "INSERT INTO plan_file_read (document_id, file_id, name, sha256, person_id, capacity, way, at)"
        " SELECT document_id, id, :name, :sha256, '', '', 'saved', :at FROM plan_file WHERE role = 'content' LIMIT 1"
    ).bindparams(sa.bindparam("at", type_=FileRead.at.type))
    reads = {"early": ("แบบ.pdf", 2000), "late": ("แบบ.pdf", 2100), "sample": ("ตัวอย่าง แบบ.pdf", 2100)}
    database = sa.create_engine(url, poolclass=sa.NullPool)
    with database.begin() as connection:
        for sha256, (name, year) in {**reads, "viewed": ("content.json", 2100)}.items():
            at = dt.datetime(year, 1, 1, tzinfo=dt.UTC)
            connection.execute(read_of_content, {"name": name, "sha256": sha256, "at": at})

    upgrade_schema(url)

    with database.connect() as connection:
        kinds = connection.execute(sa.text("SELECT sha256, kind FROM paper_printed_file WHERE length(sha256) < 64"))
        assert dict(kinds.all()) == {"early": "draft", "late": "edition", "sample": "draft"}


def _open_documents_and_sign(released, tmp_path):
    expected = json.loads((released.folder / documents.EXPECTED).read_text("utf-8"))[released.kind]
    url = released.load("documents")
    upgrade_schema(url)
    downgrade_schema(url, released.manifest["revision"])
    open_engine(url, clock=ManualClock(expected["moment"]), migrate=True, deploy=True).close()

    with closing(Product(url, tmp_path, morning=expected["moment"], prepared=True)) as product:
        assert documents.editions(product) == expected["editions"]
        assert documents.downloads(product, [*expected["downloads"]]) == expected["downloads"]
        assert texts_of(product, uid_of(product, CHAPTER)) == ["จังหวัดมีฝาย 12 แห่ง", "หน้าแล้งน้ำไม่พอใช้"]
        _pages_open(product, expected)
        _consultation_is_published(product)

        assert product.open(LAMPANG) == expected["open"]
        letter = {"document_number": "ลป 0017.2/1234", "document_date": product.day(), "comment": "ส่งเอกสารตามไป"}
        product.act(LAMPANG, "sign_submission", letter, "sign")
        assert "0017.2/1234" in letters_of_all(product.engine)["submission"].translate(_ARABIC)
        assert product.engine.incidents() == []
        assert product.engine.verify_audit().verified
    assert planning.unfounded(url) == []


@pytest.mark.parametrize("release", WITH_DOCUMENTS, indirect=True)
def test_a_plan_on_the_released_diagram_needs_a_reason_for_a_lost_effect(released, tmp_path):
    moment = json.loads((released.folder / documents.EXPECTED).read_text("utf-8"))[released.kind]["moment"]
    url = released.load("documents")
    upgrade_database(url, moment)

    with closing(Product(url, tmp_path, morning=moment, prepared=True)) as product:
        sign(product, "return")
        with pytest.raises(EffectsLost):
            submit(product, 1)
        explain(product, 1, 1)
        submit(product, 1)
        resolve(product, "approve")
        sign(product)

        assert _missing(product.app.test_client(), documents.REPORT, WHY) == []
        assert product.engine.incidents() == []


_ARABIC = str.maketrans("๐๑๒๓๔๕๖๗๘๙", "0123456789")


def _missing(client, path, *texts):
    page = client.get(path)
    assert page.status_code == 200, path
    return [text for text in texts if text not in page.text]


def _pages_open(product, expected):
    planner, content = product.browser(documents.PLANNER), next(iter(expected["downloads"]))
    code = product.app.jinja_env.filters["paper_code"](expected["editions"][-1]["content"])
    assert _missing(planner, f"/plans/{LAMPANG}?tab=documents", content) == []
    assert _missing(planner, f"{content}/content/compare", documents.AMENDMENT) == []
    assert _missing(planner, f"/plans/{LAMPANG}?tab=documents", *(f"{kind}.pdf" for kind in documents.LETTERS)) == []
    assert _missing(product.app.test_client(), f"/check/{code}", "ลำปาง") == []
    printed = [path for path in expected["downloads"] if "/papers/" in path or "/letters/" in path]
    assert printed
    for path in printed:
        with planner.get(path) as file:
            assert "data-recognised" in planner.post("/check", {"file": (io.BytesIO(file.data), "file")}).text, path


def _consultation_is_published(product):
    citizen, opinions = product.app.test_client(), (documents.RELEASED, documents.UNRELEASED, documents.DECLINED)
    assert _missing(product.browser(documents.PLANNER), f"/plans/{LAMPANG}/opinions/1/register", *opinions) == []
    assert _missing(citizen, documents.REPORT, *documents.ANSWERS, *documents.ANSWERS.values()) == []
    assert _missing(citizen, f"{documents.REPORT}/1", *opinions[:2]) == [documents.UNRELEASED]
