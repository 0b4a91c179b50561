"""`saanphaen opinions` imports a list only once, and exports the register without personal data."""

import json
from itertools import cycle

import pytest
from sqlalchemy import select

from saanphaen.web.cli.language import use_language
from saanphaen.web.core.text.imports.spreadsheets import FIELDS_OF_OPINIONS
from saanphaen.web.core.text.labels import OPINION_CHANNELS, SECTORS
from saanphaen.workflows.core.personal_data.masking import NAME_PLACEHOLDER
from saanphaen.workflows.imports.readers.formats.format_detection import open_file
from saanphaen.workflows.plans.models import Opinion
from tests.support.command import Command
from tests.support.imports.list_files import csv_text, workbook
from tests.support.participation.opinions import (
    ISSUE,
    ROUND,
    WEIR,
    enter_opinions,
    group_opinions,
    round_transaction,
    uid_of,
)
from tests.support.plans.drafting import LAMPANG

HEADINGS = ("ชื่อ - สกุล", "โทรศัพท์", "วันที่", "ภาคส่วน", "เรื่อง", "ความคิดเห็น")
AGREEING_ROW = (None, None, "12/10/2569", "ประชาชน", "ประเด็นที่ ๑", "เห็นด้วย")
ROWS = [
    ("นายมานะ ใจดี", "0800000001", "12/10/2569", "อบต.", "ฝายแม่วัง", "ผมมานะ ใจดี ขอฝาย โทร ๐๘๐-๐๐๐-๐๐๐๒"),
    (None, None, None, None, "ประเด็นที่ 1 การค้า", "'=1+1\nขอนํ้าเเละไฟ"),
    AGREEING_ROW,
    AGREEING_ROW,
]


@pytest.fixture
def run(hearing, database_url, tmp_path):
    return Command(database_url, tmp_path)


@pytest.fixture
def import_list(run, tmp_path):
    def import_list(content, *options, status=0):
        """Import a file, and return the state of each of its rows."""
        (tmp_path / "list").write_bytes(content)
        result = run("opinions", "import", str(tmp_path / "list"), "--round", LAMPANG, "--json", *options)
        assert result.exit_code == status, result.output
        return [line["state"] for line in json.loads(result.stdout)["lines"]]

    return import_list


def stored_opinions(product, *columns):
    with round_transaction(product) as (uow, _round):
        return uow.session.execute(select(*columns).order_by(Opinion.id)).all()


@pytest.mark.both_databases
def test_rows_are_imported_once_even_from_a_converted_corrected_or_extended_file(hearing, import_list):
    file = workbook(HEADINGS, *ROWS, AGREEING_ROW[:5], (*AGREEING_ROW[:5], "ก" * 5001))
    row_states = [*["new"] * 4, "no_text", "too_long"]
    assert import_list(file, "--dry-run", status=1) == row_states
    assert stored_opinions(hearing, Opinion.id) == []
    assert import_list(file, "--way", "line", status=1) == row_states
    assert stored_opinions(hearing, Opinion.text, Opinion.about, Opinion.sector) == [
        (f"ผม{NAME_PLACEHOLDER} ขอฝาย โทร ๐๘๐-๐๐๐-๐๐๐๒", uid_of(hearing, WEIR), "local"),
        ("=1+1\nขอนํ้าเเละไฟ", None, ""),
        *[("เห็นด้วย", uid_of(hearing, ISSUE), "citizen")] * 2,
    ]
    assert [set(row.held_for.split()) for row in stored_opinions(hearing, Opinion.held_for)[:2]] == [
        {"phone", "name"},
        set(),
    ]
    assert set(stored_opinions(hearing, Opinion.state, Opinion.way, Opinion.public_text)) == {("in", "line", None)}
    assert not [
        secret for secret in ("มานะ", "0800000001") if secret in str(stored_opinions(hearing, Opinion.__table__))
    ]

    next_day_row = (None, None, "13/10/2569", *AGREEING_ROW[3:])
    corrected_row = (None, None, None, "เอกชน", *ROWS[1][4:])
    extended_file = csv_text(
        HEADINGS, next_day_row, AGREEING_ROW, AGREEING_ROW, AGREEING_ROW, corrected_row, ROWS[0], by=";"
    ).encode("cp874")
    assert import_list(extended_file) == ["new", "known", "known", "new", "known", "known"]
    assert import_list(extended_file) == ["known"] * 6


def test_an_export_has_answers_but_no_personal_data_and_reimports_without_duplicates(
    hearing, run, import_list, tmp_path
):
    import_list(workbook(HEADINGS, *ROWS))
    group_opinions(hearing, "ถนน", enter_opinions(hearing, "ขอไฟถนน"), "passed_on", "เป็นทางหลวง")
    for state in ("held", "withheld"):
        enter_opinions(hearing, "ข้อความลับ", on_what="เรื่องลับ", state=state)
    rows = json.loads(run("opinions", "export", "--round", ROUND, "--json").stdout)["rows"]
    assert [rows[4][name] for name in ("topic", "disposition", "reason")] == ["ถนน", "passed_on", "เป็นทางหลวง"]
    assert [(row["state"], row["text"]) for row in rows[5:]] == [("held", None), ("withheld", None)]
    assert rows[0]["received"] == "2026-10-12"
    run("opinions", "export", "--round", ROUND, str(tmp_path / "out.xlsx"), "--language", "en")
    csv = run("opinions", "export", "--round", ROUND).stdout_bytes
    for file, formula in (((tmp_path / "out.xlsx").read_bytes(), "=1+1"), (csv, "'=1+1")):
        cells = open_file(file).sheets[0].rows
        assert cells[2].values[4].startswith(formula)
        assert not [secret for secret in ("มานะ", "๐๘๐", "080", "ความลับ", "เรื่องลับ") if secret in str(cells)]
        assert import_list(file) == ["known"] * 7


@pytest.mark.parametrize("language", ["th", "en"])
def test_every_heading_and_choice_of_the_template_is_read_back(hearing, import_list, language):
    pairs = list(zip(SECTORS, cycle(OPINION_CHANNELS), strict=False))
    with use_language(language):
        headings = [str(label) for label in FIELDS_OF_OPINIONS.values()]
        rows = [
            {"sector": str(SECTORS[sector]), "way": str(OPINION_CHANNELS[channel]), "text": f"ขอฝาย {sector}"}
            for sector, channel in pairs
        ]

    import_list(workbook(headings, *([row.get(field) for field in FIELDS_OF_OPINIONS] for row in rows)))

    assert {channel for _, channel in pairs} == set(OPINION_CHANNELS)
    assert stored_opinions(hearing, Opinion.sector, Opinion.way) == pairs


def test_an_unknown_round_lists_the_valid_keys_and_a_closed_round_refuses_imports(hearing, run, tmp_path):
    enter_opinions(hearing, "ขอไฟถนน")
    refused = run("opinions", "export", "--round", "ลำปาง")
    assert (refused.exit_code, ROUND in refused.stderr) == (1, True)
    with round_transaction(hearing) as (uow, round_):
        round_.consultation.answered_at = uow.now
    (tmp_path / "list").write_bytes(workbook(HEADINGS, *ROWS))
    assert "answers are closed" in run("opinions", "import", str(tmp_path / "list"), "--round", ROUND).stderr
    (listed,) = json.loads(run("opinions", "rounds", "--json").stdout)
    assert (listed["key"], listed["open"], listed["opinions"], listed["answered"]) == (ROUND, False, 1, 0)
