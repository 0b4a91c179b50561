"""`saanphaen opinions` imports a list only once, and exports the register without personal data."""

import json
from itertools import cycle

import pytest
from sqlalchemy import select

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
from web.cli.language import use_language
from web.core.text.imports.spreadsheets import FIELDS_OF_OPINIONS
from web.core.text.labels import OPINION_CHANNELS, SECTORS
from workflows.core.personal_data.masking import NAME_PLACEHOLDER
from workflows.imports.readers.formats.format_detection import open_file
from workflows.plans.models import Opinion

HEADS = ("ชื่อ - สกุล", "โทรศัพท์", "วันที่", "ภาคส่วน", "เรื่อง", "ความคิดเห็น")
AGREES = (None, None, "12/10/2569", "ประชาชน", "ประเด็นที่ ๑", "เห็นด้วย")
ROWS = [
    ("นายมานะ ใจดี", "0800000001", "12/10/2569", "อบต.", "ฝายแม่วัง", "ผมมานะ ใจดี ขอฝาย โทร ๐๘๐-๐๐๐-๐๐๐๒"),
    (None, None, None, None, "ประเด็นที่ 1 การค้า", "'=1+1\nขอนํ้าเเละไฟ"),
    AGREES,
    AGREES,
]


@pytest.fixture
def run(hearing, database_url, tmp_path):
    return Command(database_url, tmp_path)


@pytest.fixture
def bring(run, tmp_path):
    def bring(content, *options, status=0):
        (tmp_path / "list").write_bytes(content)
        result = run("opinions", "import", str(tmp_path / "list"), "--round", LAMPANG, "--json", *options)
        assert result.exit_code == status, result.output
        return [line["state"] for line in json.loads(result.stdout)["lines"]]

    return bring


def kept(product, *columns):
    with round_transaction(product) as (uow, _round):
        return uow.session.execute(select(*columns).order_by(Opinion.id)).all()


@pytest.mark.both_databases
def test_a_list_enters_once_however_it_is_saved_mended_and_grown(hearing, bring):
    file = workbook(HEADS, *ROWS, AGREES[:5], (*AGREES[:5], "ก" * 5001))
    fates = [*["new"] * 4, "no_text", "too_long"]
    assert bring(file, "--dry-run", status=1) == fates
    assert kept(hearing, Opinion.id) == []
    assert bring(file, "--way", "line", status=1) == fates
    assert kept(hearing, Opinion.text, Opinion.about, Opinion.sector) == [
        (f"ผม{NAME_PLACEHOLDER} ขอฝาย โทร ๐๘๐-๐๐๐-๐๐๐๒", uid_of(hearing, WEIR), "local"),
        ("=1+1\nขอนํ้าเเละไฟ", None, ""),
        *[("เห็นด้วย", uid_of(hearing, ISSUE), "citizen")] * 2,
    ]
    assert [set(one.held_for.split()) for one in kept(hearing, Opinion.held_for)[:2]] == [{"phone", "name"}, set()]
    assert set(kept(hearing, Opinion.state, Opinion.way, Opinion.public_text)) == {("in", "line", None)}
    assert not [one for one in ("มานะ", "0800000001") if one in str(kept(hearing, Opinion.__table__))]

    next_day, mended = (None, None, "13/10/2569", *AGREES[3:]), (None, None, None, "เอกชน", *ROWS[1][4:])
    grown = csv_text(HEADS, next_day, AGREES, AGREES, AGREES, mended, ROWS[0], by=";").encode("cp874")
    assert bring(grown) == ["new", "known", "known", "new", "known", "known"]
    assert bring(grown) == ["known"] * 6


def test_an_export_has_the_answers_nothing_of_persons_and_comes_back_as_known(hearing, run, bring, tmp_path):
    bring(workbook(HEADS, *ROWS))
    group_opinions(hearing, "ถนน", enter_opinions(hearing, "ขอไฟถนน"), "passed_on", "เป็นทางหลวง")
    for state in ("held", "withheld"):
        enter_opinions(hearing, "ข้อความลับ", on_what="เรื่องลับ", state=state)
    rows = json.loads(run("opinions", "export", "--round", ROUND, "--json").stdout)["rows"]
    assert [rows[4][name] for name in ("topic", "disposition", "reason")] == ["ถนน", "passed_on", "เป็นทางหลวง"]
    assert [(one["state"], one["text"]) for one in rows[5:]] == [("held", None), ("withheld", None)]
    assert rows[0]["received"] == "2026-10-12"
    run("opinions", "export", "--round", ROUND, str(tmp_path / "out.xlsx"), "--language", "en")
    csv = run("opinions", "export", "--round", ROUND).stdout_bytes
    for file, formula in (((tmp_path / "out.xlsx").read_bytes(), "=1+1"), (csv, "'=1+1")):
        cells = open_file(file).sheets[0].rows
        assert cells[2].values[4].startswith(formula)
        assert not [one for one in ("มานะ", "๐๘๐", "080", "ความลับ", "เรื่องลับ") if one in str(cells)]
        assert bring(file) == ["known"] * 7


@pytest.mark.parametrize("language", ["th", "en"])
def test_every_heading_and_choice_of_the_template_is_read_back(hearing, bring, language):
    pairs = list(zip(SECTORS, cycle(OPINION_CHANNELS), strict=False))
    with use_language(language):
        headings = [str(label) for label in FIELDS_OF_OPINIONS.values()]
        rows = [{"sector": str(SECTORS[a]), "way": str(OPINION_CHANNELS[b]), "text": f"ขอฝาย {a}"} for a, b in pairs]

    bring(workbook(headings, *([row.get(field) for field in FIELDS_OF_OPINIONS] for row in rows)))

    assert {way for _, way in pairs} == set(OPINION_CHANNELS)
    assert kept(hearing, Opinion.sector, Opinion.way) == pairs


def test_a_wrong_key_names_the_rounds_and_a_closed_round_takes_nothing(hearing, run, tmp_path):
    enter_opinions(hearing, "ขอไฟถนน")
    wrong = run("opinions", "export", "--round", "ลำปาง")
    assert (wrong.exit_code, ROUND in wrong.stderr) == (1, True)
    with round_transaction(hearing) as (uow, round_):
        round_.consultation.answered_at = uow.now
    (tmp_path / "list").write_bytes(workbook(HEADS, *ROWS))
    assert "answers are closed" in run("opinions", "import", str(tmp_path / "list"), "--round", ROUND).stderr
    (one,) = json.loads(run("opinions", "rounds", "--json").stdout)
    assert (one["key"], one["open"], one["opinions"], one["answered"]) == (ROUND, False, 1, 0)
