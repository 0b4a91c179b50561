"""What an edit form does when a colleague has saved the same record, shown on surveys and partnerships."""

from contextlib import closing
from decimal import Decimal

import pytest
from lxml import html

from saanphaen.web.core.record_forms import Form, Text
from saanphaen.web.core.record_forms.versions import digest
from saanphaen.web.participation.partnerships.forms import AgreementFields
from saanphaen.workflows.participation.partnerships.models import Commitment, Partnership
from saanphaen.workflows.participation.surveys.commands import create_survey
from saanphaen.workflows.participation.surveys.models import Survey
from tests.support.budget.project_changes import ChangeOffice
from tests.support.pages.edit_forms import OpenForm, assert_keeps_a_colleagues_value
from tests.support.participation.partnerships import pledge, proposed

SETTINGS = "/surveys/1/questions"
AGREEMENT = "/partnerships/1/edit"
NEW_ROW = {
    "v:commitments:n1:partner": "มูลนิธิสมมติ",
    "v:commitments:n1:description": "สมทบค่าแรง",
    "v:commitments:n1:gives": "cash",
    "v:commitments:n1:amount": "7,000",
}


@pytest.fixture
def office(database_url, tmp_path):
    with closing(ChangeOffice(database_url, tmp_path, fiscal_year=2570)) as office:
        with office.engine.unit_of_work() as uow:
            create_survey(uow, "TH-55")
            proposed(uow, "TH-55", pledge(uow, description="ท่อ"), pledge(uow, description="ปูน"))
        yield office


@pytest.fixture
def planner(office):
    return office.browser("planner")


def copies(planner, page, name):
    return OpenForm(planner, page, name), OpenForm(planner, page, name)


def with_new_row(form):
    due = {
        f"v:commitments:n1:due_on:{part}": form[f"v:commitments:s0:due_on:{part}"] for part in ("day", "month", "year")
    }
    return {"v:commitments:row": ["s0", "s1", "n1"], **NEW_ROW, **due}


def commitments(office):
    return [(row.id, row.description, row.amount) for row in office.rows(Commitment) if not row.removed]


def test_edits_to_different_fields_are_merged(office, planner):
    theirs, mine = copies(planner, SETTINGS, "title")
    theirs.send({"title": "ชื่อของเพื่อน"})

    assert mine.send({"smallest_group": "๑๐"}).status_code == 303
    assert [(survey.title, survey.smallest_group) for survey in office.rows(Survey)] == [("ชื่อของเพื่อน", 10)]


def test_nobody_is_asked_about_an_untouched_amount_that_a_colleague_corrected(office, planner):
    theirs, mine = copies(planner, AGREEMENT, "v:title")
    theirs.send({"v:commitments:s0:amount": "5"})

    assert mine.send({"v:title": "ชื่อใหม่"}).status_code == 303
    assert commitments(office)[0][2] == 5_00


def test_a_new_pledge_of_hundreds_of_millions_is_queried(planner):
    form = OpenForm(planner, AGREEMENT, "v:title")

    assert "data-questions" in form.send(with_new_row(form) | {"v:commitments:n1:amount": "500,000,000"}).text


def test_a_conflict_shows_both_values_and_keeps_what_was_typed(office, planner):
    theirs, mine = copies(planner, SETTINGS, "title")
    theirs.send({"title": "ชื่อของเพื่อน", "smallest_group": "7"})
    refused = mine.send({"title": "ชื่อของฉัน", "introduction": "บรรทัดแรก\r\nบรรทัดสอง"})

    assert (refused.status_code, "ชื่อของเพื่อน" in refused.text) == (409, True)
    assert office.rows(Survey)[0].title == "ชื่อของเพื่อน"
    assert OpenForm(planner, refused, "title").send().status_code == 303
    (survey,) = office.rows(Survey)
    assert (survey.title, survey.introduction, survey.smallest_group) == ("ชื่อของฉัน", "บรรทัดแรก\nบรรทัดสอง", 7)


def test_a_form_that_came_back_with_an_error_is_still_out_of_date(planner):
    theirs, mine = copies(planner, SETTINGS, "title")
    theirs.send({"title": "ชื่อของเพื่อน"})
    refused = mine.send({"title": "ชื่อของฉัน", "smallest_group": "1"})

    assert refused.status_code == 422
    assert OpenForm(planner, refused, "title").send({"smallest_group": "5"}).status_code == 409


def test_a_second_change_after_a_conflict_is_shown_too(planner):
    theirs, mine = copies(planner, SETTINGS, "title")
    theirs.send({"title": "ชื่อของเพื่อน"})
    again = OpenForm(planner, mine.send({"title": "ชื่อของฉัน"}), "title")
    OpenForm(planner, SETTINGS, "title").send({"title": "ชื่อที่สาม"})

    assert again.send().status_code == 409


def without_versions(form):
    return {name: None for name in form.values if name.startswith("version:")}


def test_a_form_without_versions_is_refused_and_shows_what_is_stored(office, planner):
    theirs, mine = copies(planner, SETTINGS, "title")
    theirs.send({"title": "ชื่อของเพื่อน"})
    refused = mine.send(without_versions(mine) | {"title": "ชื่อของฉัน"})

    assert (refused.status_code, office.rows(Survey)[0].title) == (409, "ชื่อของเพื่อน")
    assert "ยังไม่ได้บันทึก" in refused.text
    assert html.fromstring(refused.text).xpath("//*[contains(@class, 'has-error')]//input/@value") == ["ชื่อของฉัน"]
    assert "“ชื่อของเพื่อน”" in refused.text
    assert OpenForm(planner, refused, "title").send().status_code == 303
    assert office.rows(Survey)[0].title == "ชื่อของฉัน"


def test_a_change_after_a_form_was_refused_for_its_versions_is_a_conflict(planner):
    theirs, mine = copies(planner, SETTINGS, "title")
    again = OpenForm(planner, mine.send(without_versions(mine) | {"title": "ชื่อของฉัน"}), "title")
    theirs.send({"title": "ชื่อของเพื่อน"})

    assert again.send().status_code == 409


def test_an_invalid_form_without_versions_shows_what_is_stored_too(planner):
    theirs, mine = copies(planner, SETTINGS, "title")
    theirs.send({"title": "ชื่อของเพื่อน"})
    refused = mine.send(without_versions(mine) | {"smallest_group": "1"})

    assert (refused.status_code, "“ชื่อของเพื่อน”" in refused.text) == (422, True)


def test_a_field_that_the_page_did_not_have_comes_back_with_its_stored_value(office, planner):
    theirs, mine = copies(planner, SETTINGS, "title")
    theirs.send({"introduction": "คำชี้แจงของเพื่อน", "smallest_group": "7"})
    refused = mine.send({"introduction": None, "version:introduction": None, "title": "ชื่อใหม่"})

    assert refused.status_code == 409
    assert OpenForm(planner, refused, "title").send().status_code == 303
    (survey,) = office.rows(Survey)
    assert (survey.title, survey.introduction, survey.smallest_group) == ("ชื่อใหม่", "คำชี้แจงของเพื่อน", 7)


def test_rows_without_versions_keep_their_entries_and_show_the_stored_rows(office, planner):
    theirs, mine = copies(planner, AGREEMENT, "v:title")
    theirs.send({"v:commitments:s1:description": "ปูนซีเมนต์"})
    refused = mine.send(without_versions(mine) | with_new_row(mine))

    assert (refused.status_code, "ปูนซีเมนต์" in refused.text, len(commitments(office))) == (409, True, 2)
    assert OpenForm(planner, refused, "v:title").send().status_code == 303
    assert commitments(office) == [(1, "ท่อ", 500_000_00), (2, "ปูน", 500_000_00), (3, "สมทบค่าแรง", 7_000_00)]


def test_rows_that_were_not_sent_stay(office, planner):
    stored = commitments(office)
    refused = planner.post(AGREEMENT, {"v:title": "ชื่อใหม่"})

    assert refused.status_code == 409
    assert OpenForm(planner, refused, "v:title").send().status_code == 303
    assert (office.rows(Partnership)[0].title, commitments(office)) == ("ชื่อใหม่", stored)


def test_a_record_is_not_removed_by_a_form_without_versions(office, planner):
    refused = planner.post(f"{SETTINGS}/6", {"remove": "1"})

    assert (refused.status_code, len(office.rows(Survey)[0].questions)) == (409, 6)
    assert OpenForm(planner, refused, "text").send({"remove": "1"}).status_code == 303
    assert len(office.rows(Survey)[0].questions) == 5


def test_a_browser_does_not_restore_old_entries_beside_new_versions(planner):
    (form,) = html.fromstring(planner.get(SETTINGS).text).xpath("//form[.//*[@name='version:title']]")

    assert form.get("autocomplete") == "off"


def test_a_form_that_does_not_merge_shows_every_change(office, planner):
    assert_keeps_a_colleagues_value(planner, f"{SETTINGS}/6", "text", "คำถามของเพื่อน", "คำถามของฉัน")
    theirs, mine = copies(planner, f"{SETTINGS}/1", "text")
    theirs.send({"options": "น้ำ\nถนน"})
    refused = mine.send({"text": "ปัญหาของท่าน"})

    assert (refused.status_code, "น้ำ · ถนน" in refused.text) == (409, True)
    assert office.rows(Survey)[0].questions[0].options == ("น้ำ", "ถนน")
    assert OpenForm(planner, refused, "text").send().status_code == 303
    question = office.rows(Survey)[0].questions[0]
    assert (question.text, question.options) == ("ปัญหาของท่าน", ("น้ำ", "ถนน"))


def test_a_conflict_in_a_list_quotes_only_the_lines_that_would_be_lost(planner):
    theirs, mine = copies(planner, f"{SETTINGS}/1", "text")
    theirs.send({"options": theirs["options"] + "\nตลาดนัด"})

    assert "“ตลาดนัด”" in mine.send({"options": mine["options"] + "\nไฟฟ้า"}).text


def test_an_older_page_does_not_remove_a_changed_record_unseen(office, planner):
    theirs, mine = copies(planner, f"{SETTINGS}/6", "text")
    theirs.send({"text": "คำถามของเพื่อน"})
    refused = mine.send({"remove": "1"})

    assert (refused.status_code, len(office.rows(Survey)[0].questions)) == (409, 6)
    assert OpenForm(planner, refused, "text").send({"remove": "1"}).status_code == 303
    assert len(office.rows(Survey)[0].questions) == 5


def test_edits_to_different_cells_are_merged(office, planner):
    theirs, mine = copies(planner, AGREEMENT, "v:title")
    theirs.send({"v:commitments:s0:amount": "600,000", **with_new_row(theirs)})

    assert mine.send({"v:commitments:s0:description": "ท่อเหล็ก"}).status_code == 303
    assert commitments(office) == [(1, "ท่อเหล็ก", 600_000_00), (2, "ปูน", 500_000_00), (3, "สมทบค่าแรง", 7_000_00)]


def test_a_row_keeps_its_identity_when_a_colleague_removes_the_one_before_it(office, planner):
    theirs, mine = copies(planner, AGREEMENT, "v:title")
    theirs.send({"v:commitments:row": "s1"})

    assert mine.send({"v:commitments:s1:amount": "400,000"}).status_code == 303
    assert commitments(office) == [(2, "ปูน", 400_000_00)]


@pytest.mark.parametrize(
    ("their_change", "my_change", "result"),
    [
        ({"v:commitments:s0:amount": "1"}, {"v:commitments:s0:amount": "2"}, [(1, "ท่อ", 200), (2, "ปูน", 500_000_00)]),
        ({"v:commitments:s0:amount": "1"}, {"v:commitments:row": "s1"}, [(2, "ปูน", 500_000_00)]),
        ({"v:commitments:row": "s1"}, {"v:commitments:s0:amount": "2"}, [(2, "ปูน", 500_000_00), (3, "ท่อ", 200)]),
    ],
    ids=["same cell", "removing a changed row", "changing a removed row"],
)
def test_a_conflict_in_a_row_is_shown_once(office, planner, their_change, my_change, result):
    theirs, mine = copies(planner, AGREEMENT, "v:title")
    theirs.send(their_change)
    saved = commitments(office)
    refused = mine.send(my_change)

    assert (refused.status_code, commitments(office)) == (409, saved)
    assert OpenForm(planner, refused, "v:title").send().status_code == 303
    assert sorted(commitments(office)) == result


def test_a_form_that_is_sent_twice_adds_its_row_once(office, planner):
    form = OpenForm(planner, AGREEMENT, "v:title")

    assert [form.send(with_new_row(form)).status_code for _ in range(2)] == [303, 303]
    assert [row[0] for row in commitments(office)] == [1, 2, 3]


def test_a_row_that_both_may_have_added_is_shown_first(office, planner):
    theirs, mine = copies(planner, AGREEMENT, "v:title")
    theirs.send(with_new_row(theirs))
    refused = mine.send(with_new_row(mine) | {"v:commitments:n1:description": "ค่าแรง"})

    assert (refused.status_code, "สมทบค่าแรง" in refused.text) == (409, True)
    assert OpenForm(planner, refused, "v:title").send().status_code == 303
    assert sorted(row[1] for row in commitments(office)[2:]) == ["ค่าแรง", "สมทบค่าแรง"]


@pytest.mark.parametrize("version", ["", "[1]", '{"1": 2}', "[" * 5000])
def test_a_damaged_version_of_rows_is_refused(planner, version):
    assert OpenForm(planner, AGREEMENT, "v:title").send({"version:commitments": version}).status_code == 400


@pytest.mark.both_databases
def test_an_amount_far_above_the_stored_one_is_queried(office, planner):
    asked = OpenForm(planner, AGREEMENT, "v:title").send({"v:commitments:s1:amount": "50,000,000"})

    assert (asked.status_code, "data-questions" in asked.text) == (422, True)
    assert OpenForm(planner, asked, "sure").send().status_code == 303
    assert commitments(office)[1] == (2, "ปูน", 50_000_000_00)


def test_a_new_text_column_needs_one_line_of_the_form(office, planner, monkeypatch):
    field = Text("Result", limit=10, required=False)
    field.key = "result"
    monkeypatch.setattr(AgreementFields, "result", field, raising=False)

    assert OpenForm(planner, AGREEMENT, "v:result").send({"v:result": "ก" * 11}).status_code == 422
    assert_keeps_a_colleagues_value(planner, AGREEMENT, "v:result", "ของเพื่อน", "ของฉัน")
    assert office.rows(Partnership)[0].result == "ของฉัน"


def test_a_field_cannot_hide_a_member_of_the_form():
    with pytest.raises(TypeError, match="status"):
        type("StatusForm", (Form,), {"status": Text("Status", limit=10)})


@pytest.mark.parametrize(
    ("first", "second"),
    [(None, ""), ("ก\r\nข ", "ก\nข"), (Decimal("1.50"), Decimal("1.5")), ((), []), ({2, 1}, [1, 2])],
)
def test_values_that_a_form_shows_alike_have_one_version(first, second):
    assert digest(first) == digest(second)


@pytest.mark.parametrize(("first", "second"), [(None, 0), ("ก ข", "ก\nข"), (["ก", "ข"], ["ข", "ก"]), (True, False)])
def test_different_values_have_different_versions(first, second):
    assert digest(first) != digest(second)


def test_a_question_that_a_colleague_removed_keeps_its_text_and_can_be_added_again(office, planner):
    theirs, mine = copies(planner, f"{SETTINGS}/1", "text")
    assert [theirs.send({"remove": "1"}).status_code for _click in range(2)] == [303, 303]
    remaining = list(office.rows(Survey)[0].questions)

    refused = mine.send({"text": "คำถามของฉัน", "options": "น้ำ\nถนน"})

    assert (refused.status_code, 'name="add_again"' in refused.text) == (409, True)
    assert OpenForm(planner, refused, "text").send({"add_again": "1"}).status_code == 303
    added, *others = office.rows(Survey)[0].questions
    assert (added.text, added.options, others) == ("คำถามของฉัน", ("น้ำ", "ถนน"), remaining)
    assert planner.get(f"{SETTINGS}/1").status_code == 404
