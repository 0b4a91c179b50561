"""A form never states a fact for its user, and "Mark all present" fills only the unanswered rows."""

from contextlib import closing
from pathlib import Path

import pytest
from lxml import html
from sqlalchemy import select

from saanphaen.web.core.task_forms import TaskForm, parse_form
from saanphaen.web.processes.tasks.page_sections.older_forms import upgraded_form_schema
from saanphaen.workflows.plans.models import Attendance
from saanphaen.workflows.processes import definitions
from tests.support.core.entry_tables import KNOWN, evaluate, table
from tests.support.core.task_forms import TODAY, date_fields, form, typed
from tests.support.pages.recorded_dates import message_at
from tests.support.plans.task_steps import PLANNER, begin, filled, to_the_draft
from tests.support.product import Product

SHIPPED = Path(definitions.__file__).parent
MINUTES = [
    SHIPPED / "consultation-record.form",
    *sorted(Path(__file__).parents[3].glob("fixtures/releases/*/files/*/consultation-record.form")),
]


def test_shipped_forms_prefill_only_a_proposal_that_was_returned_to_its_author():
    prefilled = {
        path.stem
        for path in SHIPPED.rglob("*.form")
        for entry in parse_form(path.read_bytes()).walk()
        for field in (entry, *entry.children)
        if field.has_value and not field.fixed_rows and (field.source or field.default is not None)
    }

    # The default of `action-call` chooses whether agencies get a task. It states no fact.
    assert prefilled == {"consultation-meeting", "cycle-criteria", "action-call"}


@pytest.mark.usefixtures("english")
@pytest.mark.parametrize("path", MINUTES, ids=lambda path: path.parents[2].name)
def test_the_minutes_of_every_release_ignore_stored_presets_but_show_recorded_answers(path):
    minutes = TaskForm(upgraded_form_schema(path.stem, path.read_bytes()), evaluate=evaluate, today=TODAY)
    variables = KNOWN | {"meeting": {"date": TODAY, "time": "09:30:00"}}

    shown = minutes.open(variables).controls[0].shown
    marked = minutes.submit(variables, typed(**{"attendance:s1:status": "absent", "attendance:mark-all": "status"}))
    recorded = minutes.answered(variables | {"attendance": KNOWN["invited"]})

    assert {name.rpartition(":")[2] for name, texts in shown.items() if any(texts)} == {"row", "name", "sector_name"}
    assert table(marked, "attendance") == [["attended"], ["absent"], ["attended"]]
    assert table(recorded, "attendance") == [["attended"]] * 3


@pytest.mark.usefixtures("english")
@pytest.mark.parametrize(
    ("value", "pressed", "expected"), [("ok", "state", "ok"), ("ok", "unknown", ""), ("removed", "state", "")]
)
def test_any_list_can_mark_its_rows_with_one_of_its_options(value, pressed, expected):
    choice = {"type": "select", "key": "state", "values": ["ok", "broken"], "saanphaen": {"markAll": {"value": value}}}
    rows = {"source": "=pumps", "fixedRows": True}
    checks = form({"type": "dynamiclist", "path": "checks", "components": [choice], "saanphaen": rows})

    bound = checks.submit({"pumps": [{"id": 1}]}, typed(**{"checks:mark-all": pressed}))

    assert (table(bound, "checks"), bound.values) == ([[expected]], {})


def test_attendance_is_recorded_only_when_every_invitee_is_marked(sqlite_url, tmp_path):
    with closing(Product(sqlite_url, tmp_path)) as product:
        key = to_the_draft(product)
        product.act(key, "draft", {"edition": 1})
        invited = [{"sector": "civil", "name": name} for name in ("ชมรมลำไย", "กลุ่มผู้ใช้น้ำ")]
        product.act(key, "plan_meeting", {"meeting_date": product.day(10), "place": "ศาลา", "invitations": invited})
        product.act(key, "sign_invitation", {}, "sign")
        product.clock.advance(days=10)
        planner, task = begin(product, key, "hold_meeting", PLANNER)
        url = f"/tasks/{task}/complete"
        answers = date_fields("held_on", product.day()) | {"v:summary": "สรุป", "v:attendance:s0:status": "absent"}
        assert [row["status"] for row in product.engine.task(task).variables["invited"]] == [None, None]

        refused = planner.post(url, filled(planner.get(f"/tasks/{task}").text) | answers).text
        (error,) = html.fromstring(refused).xpath("//*[@data-error-summary]//li")
        assert "กลุ่มผู้ใช้น้ำ" in error.text_content()

        (button,) = html.fromstring(refused).xpath("//button[contains(., 'ระบุว่ามาประชุมทุกราย')]")
        marked = planner.post(url, filled(refused) | {button.get("name"): button.get("value")}).text
        assert product.open(key) == ["hold_meeting"]

        planner.confirm(url, filled(marked))
        with product.engine.reading() as read:
            recorded = read.session.scalars(select(Attendance.presence).order_by(Attendance.id)).all()
        assert recorded == ["absent", "attended"]


def test_the_times_of_todays_minutes_have_passed_and_are_in_order(sqlite_url, tmp_path):
    with closing(Product(sqlite_url, tmp_path)) as product:
        key = to_the_draft(product)
        product.act(key, "draft", {"edition": 1})
        product.act(key, "plan_meeting", {"meeting_date": product.day(10), "place": "ศาลา", "invitations": []})
        product.act(key, "sign_invitation", {}, "sign")
        product.clock.advance(days=10)
        planner, task = begin(product, key, "hold_meeting", PLANNER)
        url = f"/tasks/{task}/complete"
        page = planner.get(f"/tasks/{task}")
        answers = date_fields("held_on", product.day()) | {"v:summary": "สรุป", "v:began_at:time": "6:00"}

        for ended_at, message in (("23:00", "เวลานี้ยังมาไม่ถึง"), ("5:00", "12:30")):
            page = planner.post(url, filled(page.text) | answers | {"v:ended_at:time": ended_at})
            assert message in message_at(page, "v:ended_at:time")

        planner.confirm(url, filled(page.text) | {"v:ended_at:time": "7:00"})
        assert "hold_meeting" not in product.open(key)
