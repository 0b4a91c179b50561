"""The step dialog saves what was chosen, shows it again and describes it without expressions."""

import re

import pytest
from lxml import html

from saanphaen.engine import DiagramSteps
from saanphaen.web.processes.changes.drafts import describe_draft_changes
from saanphaen.workflows.processes.step_edits import TOTAL, UNIT
from tests.support.processes.drafts import ADMIN, FILE, PLAN
from tests.support.processes.statutory_step import FIRST

REVIEW = {
    "act": "before",
    "step": "sign_submission",
    "name": "ตรวจแผนขนาดใหญ่",
    "kind": "approval",
    "who": "all",
    "role": "deputy_governor",
    "other_roles": "province_office_head",
    "only_if.0.subject": TOTAL,
    "only_if.0.operator": ">",
    "only_if.0.values": "๑๐๐ ล้านบาท",
    "only_if.1.subject": UNIT,
    "only_if.1.operator": "in",
    "only_if.1.values": ["TH-52", "TH-55"],
    "due_kind": "working-days",
    "due": "5",
    "unit_dues.0.units": "TH-52",
    "unit_dues.0.due_kind": "working-days",
    "unit_dues.0.due": "10",
}


class Dialog:
    """The dialog of a draft of the provincial plan, as the list editor uses it."""

    def __init__(self, product):
        self.product = product
        self.admin = product.browser(FIRST, ADMIN)
        with product.engine.unit_of_work(product.holder(ADMIN).actor) as uow:
            self.draft = uow.drafts.create(PLAN, base_id=uow.deployments.latest("provincial-plan").id).id
        self.url = f"/processes/drafts/{self.draft}"

    def files(self):
        with self.product.engine.reading() as read:
            return read.drafts.files(self.draft)

    def send(self, fields):
        with self.product.engine.reading() as read:
            revision = read.drafts.get(self.draft).revision
        return self.admin.post(f"{self.url}/step-edit", {"store": "1", "revision": revision} | fields)

    def changes_since(self, files):
        current = self.files()
        with self.product.app.test_request_context(), self.product.engine.reading() as read:
            return "\n".join(change.text for change in describe_draft_changes(read, self.draft, files, current))


@pytest.fixture
def dialog(product):
    return Dialog(product)


def test_a_step_is_described_by_names_before_and_after_it_is_saved(dialog):
    preview = " ".join(dialog.send(REVIEW | {"preview": "1"}).json["sentences"])
    assert dialog.files() == PLAN

    step = dialog.send(REVIEW).json["url"].rpartition("step=")[2]
    reopened = html.fromstring(dialog.admin.get(f"{dialog.url}/step-edit?act=change&step={step}").json["html"])

    assert " ".join(reopened.xpath("//*[@data-step-sentences]/p/text()")) == preview
    editor = html.fromstring(dialog.admin.get(f"{dialog.url}/edit").text)
    (condition,) = editor.xpath("//*[@data-map-step=$step]//*[@class='map-note']/text()", step=step)
    assert condition.partition(": ")[2] in preview
    assert "100,000,000 บาท" in condition
    for text in (preview, dialog.changes_since(PLAN)):
        for words in ("100,000,000 บาท", "ลำปาง หรือ น่าน", "รองผู้ว่าราชการจังหวัด และ", "ลำปาง: 10 วันทำการ"):
            assert words in text
        assert not re.search("[a-z]", text), text


def test_the_preview_shows_the_deadline_impact_of_a_complete_step(dialog):
    def impact(fields):
        return dialog.send(REVIEW | {"preview": "1"} | fields).json["impact"]

    (warning,) = html.fromstring(impact({"unit_dues.0.due": "90"})).find_class("notice-late")

    assert "ลำปาง" in warning.text_content()
    assert "notice-late" not in impact({"kind": "notify", "notice": "แผนพร้อมลงนาม"})
    assert impact({"name": ""}) == ""
    new_role = {"role": "+", "name_th": "นิติกร", "level": "province", "unit_dues.0.due": "90"}
    assert impact(new_role) == impact({"unit_dues.0.due": "90"})
    assert dialog.files() == PLAN


def test_each_added_approval_is_one_change(dialog):
    plain = {key: value for key, value in REVIEW.items() if not key.startswith("only_if")} | {"return_to": "amend"}
    for number, fields in enumerate((plain, REVIEW, plain)):
        dialog.send(fields | {"name": f"ตรวจครั้งที่ {number + 1}", "who": "one", "role": "governor"})

    lines = dialog.changes_since(PLAN).splitlines()

    assert sorted(line.split("“")[1].split("”")[0] for line in lines) == [f"ตรวจครั้งที่ {n}" for n in (1, 2, 3)], lines
    assert all("ส่งงานกลับไปที่" in line for line in lines)


@pytest.mark.parametrize(("step", "is_offered"), [("sign_submission", False), ("analysis", True)])
def test_the_list_offers_to_remove_only_a_step_that_may_go(dialog, step, is_offered):
    page = dialog.admin.get(f"{dialog.url}/step?file={FILE}&step={step}")

    assert page.status_code == 200
    assert bool(html.fromstring(page.text).xpath("//form[contains(@action, '/steps/remove')]")) is is_offered


def test_a_change_of_roles_and_a_notice_are_described_without_expressions(dialog):
    step = dialog.send(REVIEW | {"who": "any"}).json["url"].rpartition("step=")[2]
    before = dialog.files()

    assert dialog.send(REVIEW | {"act": "change", "step": step, "requester": "allowed"}).status_code == 200
    assert dialog.send(REVIEW | {"kind": "notify", "notice": "แผนพร้อมลงนาม"}).status_code == 200

    changes = dialog.changes_since(before)
    assert "แผนพร้อมลงนาม" in changes
    assert not re.search("[a-z]", changes), changes


def test_saving_the_list_form_keeps_what_only_the_dialog_edits(dialog):
    page = dialog.admin.get(dialog.send(REVIEW).json["url"])
    before = dialog.files()
    form = html.fromstring(page.text).get_element_by_id("step-form")

    assert dialog.admin.post(form.action, dict(form.form_values())).status_code == 303
    assert DiagramSteps(dialog.files()[FILE]).steps() == DiagramSteps(before[FILE]).steps()


def test_bad_input_is_refused_at_its_field_and_changes_nothing(dialog):
    mistakes = {
        "name": " ",
        "role": "deputy",
        "other_roles": "",
        "only_if.0.values": "มาก",
        "only_if.1.subject": "province",
        "only_if.1.operator": ">",
        "only_if.1.values": "Lampang",
        "unit_dues.0.units": "",
        "unit_dues.0.due": "0",
        "return_to": "nowhere",
    }
    for field, value in mistakes.items():
        answer = dialog.send(REVIEW | {field: value})
        assert (answer.status_code, answer.json["field"]) == (422, field)
    twice = {"only_if.2.subject": UNIT, "only_if.2.operator": "in", "only_if.2.values": "TH-51"}
    assert dialog.send(REVIEW | twice).json["field"] == "only_if.2.values"
    assert dialog.send(REVIEW | {"kind": "notify"}).json["field"] == "notice"
    both = dialog.send(REVIEW | {"name": "", "due": "0"}).json
    assert [error["field"] for error in (both, *both["more_errors"])] == ["name", "due"]
    assert dialog.send(REVIEW | {"revision": 99}).status_code == 409
    assert dialog.files() == PLAN


def test_the_dialog_lists_only_lawful_returns(dialog):
    shown = dialog.admin.get(f"{dialog.url}/step-edit?act=before&step=sign_submission").json["html"]

    options = shown.partition('name="return_to"')[2].partition("</select>")[0]
    assert 'value="draft"' in options
    assert 'value="committee_resolution"' not in options
    assert 'value="nesdc"' in shown
    assert 'value="cabinet"' not in shown


def test_the_english_dialog_shows_the_english_name_and_keeps_the_thai_one(dialog):
    dialog.admin.post("/preferences/language", {"language": "en"})
    shown = dialog.admin.get(f"{dialog.url}/step-edit?act=change&step=analysis").json["html"]
    fields = dict(html.fromstring(f"<form>{shown}</form>").form_values())

    assert fields["name"] == "Analyse the area"
    assert dialog.send(fields | {"act": "change", "step": "analysis"}).status_code == 200
    assert dialog.files() == PLAN


def test_the_dialog_of_a_step_links_to_its_form(dialog):
    shown = dialog.admin.get(f"{dialog.url}/step-edit?act=change&step=analysis&editor=whole").json["html"]

    (link,) = html.fromstring(shown).xpath("//a/@href")

    assert re.fullmatch(rf"{dialog.url}/form\?form=.+&step=analysis&editor=whole", link)
    assert dialog.admin.get(link).status_code == 200


def test_a_moved_task_stays_in_its_lane(dialog):
    def step(step_id):
        return next(step for step in DiagramSteps(dialog.files()[FILE]).steps() if step.id == step_id)

    lane = step("survey").lane
    move = {"revision": 1, "file": FILE, "step": "survey", "place": step("sign_unchanged").ways[0].id}

    assert dialog.admin.post(f"{dialog.url}/steps/move", move).status_code == 303
    assert step("survey").lane == lane != step("sign_unchanged").lane


@pytest.mark.parametrize("step", ["sign_submission", "correct"])
def test_a_shipped_step_gets_a_due_date_for_one_province_and_keeps_the_rest(dialog, step):
    shown = dialog.admin.get(f"{dialog.url}/step-edit?act=change&step={step}").json["html"]
    fields = dict(html.fromstring(f"<form>{shown}</form>").form_values())
    lampang = {name: value for name, value in REVIEW.items() if name.startswith("unit_dues")}

    assert dialog.send(fields | lampang | {"act": "change", "step": step}).status_code == 200

    (change,) = dialog.changes_since(PLAN).splitlines()
    assert change.endswith("(ลำปาง: 10 วันทำการ)")


def drawn_fields(dialog, step):
    shown = dialog.admin.get(f"{dialog.url}/step-edit?act=change&step={step}").json["html"]
    return dict(html.fromstring(f"<form>{shown}</form>").form_values()) | {"act": "change", "step": step}


def test_the_choice_for_a_late_step_is_described_stored_and_listed_as_one_change(dialog):
    fields = drawn_fields(dialog, "analysis")
    passed = fields | {"if_late": "pass", "late_role": "deputy_governor"}

    assert "การแจ้งเตือนมาตรฐาน" in " ".join(dialog.send(fields | {"preview": "1"}).json["sentences"])
    assert dialog.send(passed | {"late_role": ""}).json["field"] == "late_role"
    assert dialog.send(passed).status_code == 200

    assert drawn_fields(dialog, "analysis") == passed
    (change,) = dialog.changes_since(PLAN).splitlines()
    assert change.endswith("รองผู้ว่าราชการจังหวัด")


def test_a_signature_cannot_be_passed_on_but_its_delay_can_be_told(dialog):
    fields = drawn_fields(dialog, "sign_submission") | {"late_role": "deputy_governor"}

    assert dialog.send(fields | {"if_late": "pass"}).json["field"] == "if_late"
    assert dialog.files() == PLAN
    assert dialog.send(fields | {"if_late": "tell"}).status_code == 200


@pytest.mark.parametrize(
    ("kind", "typed", "stored"),
    [
        ("working-days", "6 months", ("months", "6")),
        ("calendar-days", "๑ ปี ๖ เดือน", ("months", "18")),
        ("months", "3", ("months", "3")),
        ("months", "2 weeks", ("calendar-days", "14")),
        ("calendar-days", "1 month 3 days", None),
    ],
)
def test_a_period_keeps_the_unit_in_which_it_was_typed(dialog, kind, typed, stored):
    answer = dialog.send(drawn_fields(dialog, "analysis") | {"due_kind": kind, "due": typed})

    reopened = drawn_fields(dialog, "analysis")
    assert (reopened["due_kind"], reopened["due"]) == stored if stored else answer.json["field"] == "due"
    assert not re.search("[a-z]", dialog.changes_since(PLAN))
