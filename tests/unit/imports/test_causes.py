"""One cause gives one finding, which lists its rows."""

import pytest

from saanphaen.web.cli.importing.read import findings_as_json
from saanphaen.web.cli.importing.read_documents import text_as_json
from saanphaen.web.cli.language import use_language
from saanphaen.web.core.text.imports.causes import notices
from saanphaen.web.core.text.imports.word_documents import document_notices
from saanphaen.workflows.imports.readers.causes import group_by_cause
from saanphaen.workflows.imports.readers.findings import Code, ReaderFinding, RowLocation
from saanphaen.workflows.imports.readers.kinds.word_documents.reader import read_text
from tests.support.files.word_files import document, p, r


@pytest.fixture(autouse=True)
def _english():
    with use_language("en"):
        yield


def at_rows(code, rows, sheet="แผน", **facts):
    return [ReaderFinding(code=code, at=RowLocation(sheet, row), **facts) for row in rows]


def test_a_layout_gives_one_notice_with_its_rows():
    findings = at_rows(Code.JOINED, (4, 5, 6, 8), other=RowLocation("แผน", 3)) + at_rows(
        Code.JOINED, (2, 3), sheet="ต่อ"
    )

    (notice,) = notices(findings)

    assert notice.startswith("sheet “แผน”, row 4: This row was read as a part of the project in sheet “แผน”, row 3.")
    assert notice.endswith("The same applies to 5 more: sheet “แผน”, rows 5–6, 8; sheet “ต่อ”, rows 2–3.")


def test_json_keeps_the_fields_of_the_first_finding_and_lists_all():
    findings = [ReaderFinding(code=Code.NO_YEAR, at=RowLocation(None, row), text=f"{row},000") for row in range(2, 602)]

    (entry,) = findings_as_json(findings)

    assert (entry["code"], entry["at"]["row"], entry["text"]) == ("no_year", 2, "2,000")
    assert [(row["at"]["row"], row["text"]) for row in entry["rows"]] == [(row, f"{row},000") for row in range(2, 602)]
    assert "rows 3–601" in entry["what"]


def test_a_notice_stays_short_however_many_rows_it_has():
    findings = [
        ReaderFinding(code=Code.ROW_UNUSED, at=RowLocation(None, row), text=f"text {row}")
        for row in range(2, 20_000, 2)
    ]

    (notice,) = notices(findings)

    assert "9,998 more" in notice
    assert "“text 4”" in notice
    assert len(notice) < 600


@pytest.mark.parametrize(("count", "causes"), [(10, 10), (11, 1)])
def test_a_few_mistakes_stay_separate(count, causes):
    assert len(group_by_cause(at_rows(Code.SUM_MISMATCH, range(1, count + 1)))) == causes


def test_years_share_a_cause_and_other_columns_do_not():
    years = [one for year in range(2020, 2032) for one in at_rows(Code.UNREADABLE, [2], field=f"values.{year}")]
    emails = at_rows(Code.UNREADABLE, range(2, 20), field="email")
    columns = [
        ReaderFinding(code=Code.COLUMN_UNUSED, sheet=sheet, column=at, text=at) for sheet in "abc" for at in "DEF"
    ]

    assert [len(cause) for cause in group_by_cause([*years, *emails, *columns])] == [12, 18, 3, 3, 3]


def test_a_frequent_note_about_a_document_is_given_once():
    text = read_text(document(*(p(f"ย่อหน้า {number} ", r("ผิด", "<w:strike/>")) for number in range(30))))

    (notice,), (entry,) = document_notices(text), text_as_json(text)["findings"]

    assert "29 more: “ย่อหน้า 1”, “ย่อหน้า 2”" in notice
    assert [row["at"]["block"] for row in entry["rows"]] == list(range(1, 31))
