"""A draft's decision tables are created, edited and tested on the web pages, and stale pages overwrite nothing."""

from __future__ import annotations

import html
import io
import json
import re

import lxml.html
import pytest

from saanphaen.engine import DecisionGrids, DiagramSteps, Grid
from tests.support.pages.edit_forms import OpenForm
from tests.support.pages.flashed import NOT_DONE, open_form, tones
from tests.support.web import Browser, Office
from tests.unit.engine.decisions.models import decision, dmn, literal


@pytest.fixture
def draft(admin: Browser, office: Office) -> str:
    """The address of a draft of the plan."""
    with office.engine.reading() as read:
        version = read.deployments.latest("plan")
    return admin.post("/processes/drafts", {"definition": version.id}).location.removesuffix("/edit")


@pytest.fixture
def table(admin: Browser, draft: str) -> str:
    """The address of a new table: which level signs, by the budget."""
    asked = {"v:name": "ผู้ลงนาม", "v:asks": "budget", "v:answers": "ระดับ"}
    assert admin.post(f"{draft}/decisions", asked).status_code == 303
    return f"{draft}/decision"


def _files(office: Office) -> dict[str, bytes]:
    with office.engine.reading() as read:
        return read.drafts.files(read.drafts.find()[0].id)


def _grid(office: Office) -> Grid:
    (grid,) = DecisionGrids(_files(office)["ผู้ลงนาม.dmn"]).grids()
    return grid


def _sent(admin: Browser, table: str) -> dict[str, str]:
    """Return what the page sends when nothing was typed."""
    page = admin.get(table).text
    page = page[page.index('id="grid-editor"') :]
    found = {
        html.unescape(name): html.unescape(text) for name, text in re.findall(r'name="([^"]+)" value="([^"]*)"', page)
    }
    return {name: text for name, text in found.items() if name not in ("act", "csrf_token")}


def _cell(office: Office, rule: int, column: int) -> str:
    grid = _grid(office)
    return f"cell:{grid.rules[rule].id}:{[*grid.inputs, *grid.outputs][column].id}"


def _fill(admin: Browser, office: Office, table: str) -> None:
    """Let the table look at a number, and give it two rules from a spreadsheet."""
    grid = _grid(office)
    admin.post(table, _sent(admin, table) | {f"type:{grid.inputs[0].id}": "number"})
    rows = "< 1,000,000\tหัวหน้ากลุ่มงาน\n≥ 1,000,000\tผู้ว่าราชการจังหวัด\tตามคำสั่ง\n"
    answer = admin.post(table, _sent(admin, table) | {"act": f"paste:{_cell(office, 0, 0)}", "pasted": rows})
    assert answer.status_code == 303


def test_rows_of_a_spreadsheet_become_rules_and_are_tried(admin: Browser, office: Office, table: str) -> None:
    _fill(admin, office, table)

    tried = admin.post(table, _sent(admin, table) | {"act": "try", "try:budget": "2,500,000"})

    assert [(rule.inputs, rule.outputs, rule.remark) for rule in _grid(office).rules] == [
        (("< 1000000",), ('"หัวหน้ากลุ่มงาน"',), ""),
        ((">= 1000000",), ('"ผู้ว่าราชการจังหวัด"',), "ตามคำสั่ง"),
    ]
    assert "ผลลัพธ์: ผู้ว่าราชการจังหวัด" in tried.text
    assert len(re.findall('class="starts-group is-matched"', tried.text)) == 1
    assert "ไม่มีกฎใดตรงเงื่อนไข" in admin.post(table, _sent(admin, table) | {"act": "try"}).text


@pytest.mark.parametrize(
    ("pasted", "told"),
    [
        ("1\r2", "ใส่ลงในตารางแล้ว"),
        ('1\n2\n"' + "x" * 140_000, "ใส่แล้ว 2 แถว เพราะแถวถัดไปมีช่องที่ยาวเกิน 2,000 ตัวอักษร"),
        ("1\n2\n" + "x" * 2_001 + "\n3", "ใส่แล้ว 2 แถว เพราะแถวถัดไปมีช่องที่ยาวเกิน 2,000 ตัวอักษร"),
    ],
)
def test_rows_are_taken_as_far_as_they_can_be_read_and_the_rest_is_told(
    admin: Browser, office: Office, table: str, pasted: str, told: str
) -> None:
    sent = _sent(admin, table) | {"act": f"paste:{_cell(office, 0, 0)}", "pasted": pasted}

    answer = admin.post(table, sent, follow_redirects=True)

    assert told in answer.text
    assert [rule.inputs for rule in _grid(office).rules] == [("1",), ("2",)]


def test_rows_for_which_a_full_table_has_no_room_are_told(
    admin: Browser, office: Office, table: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("saanphaen.web.processes.editor.decisions.actions.MAX_RULES", 3)
    first = _sent(admin, table) | {"act": f"paste:{_cell(office, 0, 0)}", "pasted": "1\n1"}
    assert admin.post(table, first).status_code == 303

    answer = admin.post(table, _sent(admin, table) | {"act": "paste", "pasted": "2\n3"}, follow_redirects=True)

    assert "ใส่แล้ว 1 แถว เพราะตารางมีกฎได้ไม่เกิน 1,000 ข้อ" in answer.text
    assert [rule.inputs for rule in _grid(office).rules] == [("1",), ("1",), ("2",)]


def test_what_cannot_be_read_is_kept_and_told_at_its_cell(admin: Browser, office: Office, table: str) -> None:
    name = _cell(office, 0, 0)

    admin.post(table, _sent(admin, table) | {name: "=((("})
    page = admin.get(table).text

    assert _grid(office).rules[0].inputs == ("(((",)
    cell = page[page.index(f'name="{name}"') :]
    assert 'aria-invalid="true"' in cell[: cell.index(">")]
    assert "(((" in cell[cell.index('class="field-error') :][:400]


def test_rules_and_columns_are_moved_and_taken_out(admin: Browser, office: Office, table: str) -> None:
    _fill(admin, office, table)
    first, second = (rule.id for rule in _grid(office).rules)

    admin.post(table, _sent(admin, table) | {"act": f"down:{first}"})
    admin.post(table, _sent(admin, table) | {"act": "inputs", "new_inputs": "title"})
    admin.post(table, _sent(admin, table) | {"act": f"right:{_grid(office).inputs[0].id}"})
    admin.post(table, _sent(admin, table) | {"act": "rule"})
    admin.post(table, _sent(admin, table) | {"act": f"take:{first}"})
    admin.get(table)
    last_output = {"act": f"take:{_grid(office).outputs[0].id}"}
    assert tones(open_form(admin, table, name="draft_version"), last_output) == [NOT_DONE]

    grid = _grid(office)
    assert [column.text for column in grid.inputs] == ["title", "budget"]
    assert [rule.id == second for rule in grid.rules] == [True, False]
    assert (grid.rules[0].inputs, len(grid.outputs)) == (("-", ">= 1000000"), 1)


def test_what_people_choose_in_forms_is_picked_by_its_words(admin: Browser, office: Office, table: str) -> None:
    admin.post(table, _sent(admin, table) | {"act": "inputs", "new_inputs": "outcome"})
    outcome = _cell(office, 0, 1)

    admin.post(table, _sent(admin, table) | {outcome: "เห็นชอบ"})
    page = admin.get(table).text
    tried = admin.post(table, _sent(admin, table) | {"act": "try", "try:outcome": "ส่งกลับแก้ไข"}).text

    assert _grid(office).inputs[1].label == "ผลการพิจารณา (พิจารณาแผน)"
    assert _grid(office).rules[0].inputs == ("-", '"approve"')
    assert _sent(admin, table)[outcome] == "เห็นชอบ"
    assert '<option value="ส่งกลับแก้ไข">' in page
    assert "ไม่มีกฎใดตรงเงื่อนไข" in tried


def test_when_no_rule_fits_the_table_says_what_it_was_told(admin: Browser, office: Office, table: str) -> None:
    _fill(admin, office, table)
    otherwise = f"otherwise:{_grid(office).outputs[0].id}"

    admin.post(table, _sent(admin, table) | {otherwise: "ปลัดจังหวัด"})
    tried = admin.post(table, _sent(admin, table) | {"act": "try"}).text

    assert _grid(office).outputs[0].otherwise == '"ปลัดจังหวัด"'
    assert "ผลลัพธ์: ปลัดจังหวัด" in tried


def test_keeping_by_itself_presses_no_button_again(admin: Browser, office: Office, table: str) -> None:
    answer = admin.post(table, _sent(admin, table) | {"act": "rule"}, headers={"HX-Request": "true"})

    assert answer.status_code == 200
    assert len(_grid(office).rules) == 1


def test_a_word_among_numbers_is_kept_and_told_at_its_cell_while_somebody_types(
    admin: Browser, office: Office, table: str
) -> None:
    cell = _cell(office, 0, 0)

    answer = admin.post(table, _sent(admin, table) | {cell: "มาก"}, headers={"HX-Request": "true"})

    assert f'data-at="{cell}">ในกฎที่ 1 “มาก” ใช้กับคอลัมน์ชนิดตัวเลขไม่ได้' in answer.text
    assert _sent(admin, table)[cell] == "มาก"


def test_an_overlap_comes_and_goes_at_its_rule_while_somebody_types(admin: Browser, office: Office, table: str) -> None:
    _fill(admin, office, table)

    def beside_second_rule(typed: str) -> str:
        sent = _sent(admin, table) | {"policy": "UNIQUE", _cell(office, 0, 0): typed}
        answer = admin.post(table, sent, headers={"HX-Request": "true"})
        (place,) = lxml.html.fromstring(answer.text).xpath("//*[@id='rule-problems-2'][@hx-swap-oob]")
        return str(place.text_content()).strip()

    assert "กฎที่ 1 และกฎที่ 2 ตรงเงื่อนไขพร้อมกัน" in beside_second_rule("≤ 1,000,000")
    assert beside_second_rule("< 1,000,000") == ""
    assert 'id="rule-problems-2"' in admin.get(table).text


def test_who_comes_late_overwrites_nothing_and_sees_both_at_the_cell(
    admin: Browser, office: Office, table: str
) -> None:
    _fill(admin, office, table)
    name, late = _cell(office, 0, 1), _sent(admin, table)
    admin.post(table, _sent(admin, table) | {name: "ปลัดจังหวัด"})

    quiet = admin.post(table, late | {name: "นายอำเภอ"}, headers={"HX-Request": "true"})
    refused = admin.post(table, late | {name: "นายอำเภอ"})

    assert "version" not in json.loads(quiet.headers["HX-Trigger"])["draft-saved"]
    assert refused.status_code == 409
    cell = refused.text[refused.text.index(f'name="{name}"') :][:900]
    assert "นายอำเภอ" in cell
    assert "ปลัดจังหวัด" in cell
    assert _grid(office).rules[0].outputs == ('"ปลัดจังหวัด"',)
    over = re.search(r'name="over" value="(\w+)"', refused.text)
    assert over is not None
    admin.post(table, late | {name: "นายอำเภอ", "over": over[1]})
    assert _grid(office).rules[0].outputs == ('"นายอำเภอ"',)


def test_decisions_of_other_tools_come_in_stay_whole_and_go_out(admin: Browser, office: Office, draft: str) -> None:
    other = dmn(decision("twice", literal("amount * 2")))

    taken = admin.post(f"{draft}/decisions/import", {"files": (io.BytesIO(other), "other.dmn")})
    wrong = admin.post(f"{draft}/decisions/import", {"files": (io.BytesIO(b"<a/>"), "wrong.dmn")})
    listed = admin.get(f"{draft}/decisions").text

    assert (taken.status_code, wrong.status_code) == (303, 422)
    assert "twice" in listed
    assert admin.get(f"{draft}/decisions/file?name=other.dmn").data == other
    assert admin.post(f"{draft}/decisions/remove", {"name": "other.dmn"}).status_code == 303
    assert "other.dmn" not in _files(office)


def test_a_step_gets_its_new_table_which_then_stays(admin: Browser, office: Office, draft: str) -> None:
    page = admin.get(f"{draft}/step?step=draft").text
    place = re.search(r'<option value="([^"]*)"[^>]*>ก่อน “3\. พิจารณาแผน”', page)
    assert place is not None
    with office.engine.reading() as read:
        revision = read.drafts.find()[0].revision
    sent = {"revision": revision, "file": "plan.bpmn", "step": "draft", "piece": "decide", "place": place[1]}
    added = admin.post(f"{draft}/steps/add", sent | {"name": "ใครลงนาม"}).location
    step = added.partition("step=")[2]

    asked = {"v:name": "ผู้ลงนาม", "v:asks": "budget", "v:answers": "ระดับ", "step": step, "file": "plan.bpmn"}
    older = OpenForm(admin, f"{draft}/decisions?step={step}&file=plan.bpmn", "assigned")
    begun = older.send(asked)
    refused = older.send(asked | {"v:name": "ของฉัน"})
    assert (refused.status_code, OpenForm(admin, refused, "assigned")["v:name"]) == (409, "ของฉัน")
    kept = admin.post(f"{draft}/decisions/remove", {"name": "ผู้ลงนาม.dmn"})

    steps = {found.name: found for found in DiagramSteps(_files(office)["plan.bpmn"]).steps()}
    assert begun.status_code == 303
    assert steps["ใครลงนาม"].settings["decision"] == "ผู้ลงนาม"
    assert kept.status_code == 422
    assert "ใครลงนาม" in kept.text
    assert "แก้ไขตารางของขั้นตอนนี้" in admin.get(added).text


def test_an_older_list_neither_replaces_nor_removes_a_decision(admin: Browser, office: Office, draft: str) -> None:
    def file(factor: int) -> dict[str, object]:
        return {"files": (io.BytesIO(dmn(decision("twice", literal(f"amount * {factor}")))), "other.dmn")}

    admin.post(f"{draft}/decisions/import", file(2))
    importing = OpenForm(admin, f"{draft}/decisions", "files")
    removing = OpenForm(admin, f"{draft}/decisions", "name", containing="remove")
    assert importing.send(file(3)).status_code == 303

    assert importing.send(file(4)).status_code == 409
    assert removing.send({"name": "other.dmn"}).status_code == 409
    assert b"amount * 3" in _files(office)["other.dmn"]


def test_the_page_says_how_a_cell_was_understood(admin: Browser, office: Office, table: str) -> None:
    _fill(admin, office, table)

    admin.post(table, _sent(admin, table) | {_cell(office, 0, 0): "=< ๕ แสน"})
    tried = admin.post(table, _sent(admin, table) | {"act": "try", "try:budget": "600,000"}).text

    assert re.findall(r"data-meaning>([^<]*)", tried) == ["ไม่เกิน 500,000", "ไม่น้อยกว่า 1,000,000"]
    assert re.search(r'notice-(\w+)[^>]*role="status"', tried[tried.index('id="try-title"') :])[1] == "due"
