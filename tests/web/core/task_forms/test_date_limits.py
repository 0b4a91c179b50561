"""Date fields enforce their limits, suggest the nearest valid day, and handle days off and years."""

from __future__ import annotations

import datetime as dt
import json
import re
from collections.abc import Iterator, Mapping
from functools import cache
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import pytest
from lxml import html
from werkzeug.test import TestResponse

from saanphaen import web
from saanphaen.engine import compile_expression
from saanphaen.web.core.record_forms import Day
from saanphaen.web.core.task_forms import BoundForm, FieldType, TaskForm, parse_form
from saanphaen.web.core.task_forms.answer_checks import AnswerChecker
from saanphaen.web.core.task_forms.date_limits import Days, KnownDay
from saanphaen.web.core.task_forms.process_variables import UnreadableValue, feel_text, read_value
from saanphaen.web.core.task_forms.values import value_to_inputs
from saanphaen.web.processes.editor.forms.document import FormDocument
from saanphaen.web.processes.editor.forms.field_keys import rename_key_references
from saanphaen.web.processes.editor.forms.field_settings import apply_settings, open_settings, submit_settings
from saanphaen.web.processes.tasks.page_sections.older_forms import upgraded_form_schema
from saanphaen.web.processes.test_runs.forms import submit_with_examples
from saanphaen.workflows.processes import definitions
from tests.support.core.task_forms import DATE, NOON, TODAY, date_fields, form, typed
from tests.support.plans.reviewing_bodies import ReviewStory, fields_of
from tests.support.product import Product
from tests.support.web import Office

START = {**DATE, "key": "start", "dateLabel": "Start"}
DAYS = Days(
    reference_day=lambda name: KnownDay(dt.date(2026, 12, 10), "the draft is due") if name == "cycle:draft" else None,
    holiday_name=lambda day: "Sunday" if day.isoweekday() == 7 else "",
)


def evaluate(text: str, scope: Mapping[str, object]) -> object:
    return compile_expression(text).evaluate(scope, now=NOON, zone=dt.UTC)


def limited(own: Mapping[str, Any]) -> TaskForm:
    components = [START, {**DATE, "validate": {"required": True}, "saanphaen": own}]
    schema = parse_form(json.dumps({"components": components}))
    return TaskForm(schema, evaluate=evaluate, today=TODAY, days=DAYS)


def sent(own: Mapping[str, Any], day: str, **more: str) -> BoundForm:
    said = date_fields("start", dt.date(2026, 12, 1)) | date_fields("meeting", dt.date.fromisoformat(day)) | more
    return limited(own).submit({}, {name: [text] for name, text in said.items()})


@pytest.mark.usefixtures("english")
@pytest.mark.parametrize(
    ("own", "taken", "refused", "told"),
    [
        ({"latest": "today"}, "2026-11-24", "2026-11-25", "after today. The last possible day is Tuesday 24 November"),
        ({"earliest": "=start"}, "2026-12-01", "2026-11-30", "before “Start”. The first possible day is Tuesday 1 Dec"),
        ({"latest": {"day": "cycle:draft", "days": -2}}, "2026-12-08", "2026-12-09", "later than 2 days before the"),
        ({"earliest": {"day": "today", "days": -365}}, "2025-11-24", "2025-11-23", "more than 1 year before today"),
        ({"earliest": ["today", "=start", "plan:unknown"]}, "2026-12-01", "2026-11-02", "Tuesday 1 December"),
        ({"latest": {"day": "today", "say": "Not yet."}}, "2026-11-24", "2032-01-01", "Not yet. The last possible"),
    ],
)
def test_a_day_beyond_a_limit_is_told_the_rule_and_the_nearest(own: Any, taken: str, refused: str, told: str) -> None:
    (error,) = sent(own, refused).errors

    assert sent(own, taken).values["meeting"] == dt.date.fromisoformat(taken)
    assert (error.html_id, error.asked) == ("field-2-day", False)
    assert told in error.message


@pytest.mark.usefixtures("english")
def test_a_day_off_is_pointed_out_once_and_taken() -> None:
    own = {"dayOff": True, "latest": {"day": "today", "ask": True}}

    asked = sent(own, "2026-11-29")
    sure = sent(own, "2026-11-29", sure=asked.to_confirm)

    assert asked.errors[0].asked
    assert "is after today" in asked.errors[0].message
    assert "is a holiday (Sunday)" in asked.errors[0].message
    assert sure.values["meeting"] == dt.date(2026, 11, 29)
    assert not sent(own, "2026-11-29", sure_before=sure.confirmed).errors, "on the page that shows what follows"
    assert sent(own, "2026-12-06", sure_before=sure.confirmed).errors


@pytest.mark.usefixtures("english")
def test_a_test_run_takes_the_nearest_day_for_its_example() -> None:
    bound = submit_with_examples(limited({"earliest": {"day": "today", "days": 3}}), {}, None, TODAY)

    assert bound.values["meeting"] == dt.date(2026, 11, 27)


@pytest.mark.usefixtures("english")
@pytest.mark.parametrize("validate", [{"min": 2500, "max": 2600}, {"min": 2500}, {}])
def test_a_year_by_itself_is_read_short_and_written_without_a_comma(validate: Mapping[str, int]) -> None:
    year = form({"type": "number", "key": "year", "label": "ปีงบประมาณ พ.ศ.", "validate": validate})

    told = [error.message for text in ("2450", "x") for error in year.submit({}, typed(year=text)).errors]

    assert year.submit({}, typed(year="๖๙")).values == {"year": 2569}
    assert year.submit({}, typed(year="2026")).values == {"year": 2569}
    assert not [message for message in told if ",5" in message or ",2" in message]


@pytest.mark.parametrize("text", ["2026-12-01T01:30:00@Asia/Tokyo", "2026-12-01T01:30:00+09:00[Asia/Tokyo]"])
def test_a_moment_keeps_the_name_of_its_zone(text: str) -> None:
    (field,) = parse_form(json.dumps({"components": [{**DATE, "subtype": "datetime"}]})).fields
    written = 'date and time("2026-12-01T01:30:00@Asia/Tokyo")'

    assert [texts[0] for texts in value_to_inputs(field, text).values()] == ["23:30", "30", "11", "2569"]
    assert feel_text(evaluate(written, {})) == written


@pytest.mark.parametrize("text", ["69-11-25", "25-11-69", "25-11-26", "2569-11-25", "2026-11-25"])
def test_an_administrator_types_a_date_in_either_era(text: str) -> None:
    assert read_value("date", text, str) == dt.date(2026, 11, 25)


@pytest.mark.usefixtures("english")
@pytest.mark.parametrize("text", ["25/11/1569", "25/11/3569"])
def test_a_value_that_is_typed_by_name_is_no_day_of_another_millennium(text: str) -> None:
    with pytest.raises(UnreadableValue, match="day, month and year"):
        read_value("date", text, str)


def test_no_page_makes_a_date_field_without_limits() -> None:
    made = re.compile(r'"subtype": "date(time)?"|subtype="date')
    texts = {path: path.read_text() for path in Path(web.__file__).parent.rglob("*.py")}
    free = [
        path.name for path, text in texts.items() if made.search(text) and not re.search('"earliest"|limits=', text)
    ]

    assert free == ["field_types.py"], "the editor's new field, which its author gives limits"


def test_a_declared_date_says_whether_it_has_happened():
    with pytest.raises(TypeError, match="PastDay"):
        Day("Date")


@pytest.mark.parametrize("form_id", ["change-opinion", "change-decision", "change-transfer", "partnership-decision"])
def test_a_running_case_asks_about_a_date_before_its_start(form_id):
    stored = max(Path(__file__).parents[3].glob(f"fixtures/releases/1.1.0/files/*/{form_id}.form"))

    limits = [limit for field in upgraded_form_schema(form_id, stored.read_bytes()).walk() for limit in field.limits]

    assert [limit.can_be_confirmed for limit in limits if limit.day == "case:started"] == [True]
    assert ("change:earliest" in {limit.day for limit in limits}) == form_id.startswith("change-")


def test_every_shipped_date_has_an_earliest_and_a_latest_day() -> None:
    unlimited = [
        f"{path.stem}: {field.key}"
        for path in Path(definitions.__file__).parent.rglob("*.form")
        for entry in parse_form(path.read_bytes()).walk()
        for field in (entry, *entry.children)
        if field.type is FieldType.DATETIME and field.subtype != "time" and field.has_value
        if {limit.side for limit in field.limits if not limit.can_be_confirmed} != {"earliest", "latest"}
    ]

    assert unlimited == []


@pytest.mark.usefixtures("english")
def test_the_form_of_a_run_from_before_the_limits_refuses_what_today_s_refuses() -> None:
    stored = next(Path(__file__).parents[3].glob("fixtures/releases/1a77777/files/*/plan-committee.form")).read_bytes()

    def said(form_id: str, content: bytes, day: dt.date) -> list[bool]:
        made = TaskForm(upgraded_form_schema(form_id, content), evaluate=evaluate, today=TODAY)
        bound = made.submit({}, {name: [text] for name, text in date_fields("meeting_date", day).items()})
        return [one.asked for one in bound.walk() if one.field.key == "meeting_date" and one.error]

    tomorrow = TODAY + dt.timedelta(days=1)
    assert said("plan-committee", stored, TODAY) == said("an-own-form", stored, tomorrow) == []
    assert said("plan-committee", stored, tomorrow) == said("plan-committee", stored, TODAY.replace(2016)) == [False]
    assert said("plan-committee", stored, TODAY.replace(2024)) == [True], "what may be right is asked about"
    assert said("plan-committee", definitions.form("plan-committee") or b"", tomorrow) == [False]


@pytest.mark.usefixtures("english")
@pytest.mark.parametrize("release", ["0.1.0", "1a77777"])
def test_an_impossible_day_is_refused_in_every_form_of_a_release(release: str) -> None:
    stored = {path.stem: path for path in Path(__file__).parents[3].glob(f"fixtures/releases/{release}/files/*/*.form")}
    ahead = {"consultation-meeting": 365, "review-screening": 365}  # days to come: a year ago is impossible
    tried, taken = set(), []
    for name, path in stored.items():
        schema = upgraded_form_schema(name, path.read_bytes())
        doubter = AnswerChecker(schema, evaluate, lambda text, _scope: text, TODAY, Days())
        for field in (one for entry in schema.walk() for one in (entry, *entry.children)):
            if field.type is not FieldType.DATETIME or field.subtype == "time" or not definitions.form(name):
                continue
            near = TODAY - dt.timedelta(days=ahead.get(name, -1))  # else what has happened: tomorrow is
            days = [TODAY.replace(2016), TODAY.replace(2132)] + [TODAY.replace(2032), near] * (name != "cycle-criteria")
            node: Any = SimpleNamespace(id=field.key, field=field)
            taken += [
                (name, day) for day in days if not ((told := doubter.check_answer(node, day, {})) and told.refuses)
            ]
            assert doubter.check_answer(node, TODAY, {}) is None
            tried.add(name)

    assert (taken, len(tried)) == ([], 17)


def test_limits_are_said_in_the_editor_and_follow_a_new_name(office: Office) -> None:
    with office.app.test_request_context(), office.engine.reading() as read:
        document = FormDocument(json.dumps({"type": "default", "id": "f", "components": [START, DATE]}).encode())
        part = list(document.parts())[1]
        said = {name: list(texts) for name, texts in open_settings(read, document, part).controls[0].shown.items()}
        said |= typed(day_off="1", **{"limits:row": ["n0", "n1"], "limits:n0:side": "earliest"})
        said |= typed(**{"limits:n0:day": "=start", "limits:n1:side": "latest", "limits:n1:day": "cycle:draft"})
        said |= typed(**{"limits:n1:days": "-5", "limits:n1:ask": "1"})
        apply_settings(document, part, submit_settings(read, document, part, said).values)
        rename_key_references(document, "start", "begin")

    assert json.loads(document.written())["components"][1]["saanphaen"] == {
        "dayOff": True,
        "earliest": ["=begin"],
        "latest": [{"day": "cycle:draft", "days": -5, "ask": True}],
    }


@pytest.fixture
def bodies(sqlite_url: str, tmp_path: Path) -> Iterator[ReviewStory]:
    product = Product(sqlite_url, tmp_path)
    bodies = ReviewStory(product, tmp_path / "files")
    bodies.open_cycle("TH-52")
    yield bodies
    product.close()


def marked(answer: TestResponse) -> str:
    assert answer.status_code == 422
    return " ".join(html.fromstring(answer.text).xpath("//fieldset//*[@class='field-error']/span/text()")).strip()


def test_a_body_resolves_after_what_came_before_and_not_in_the_future(bodies: ReviewStory) -> None:
    bodies.to_review("TH-52")
    bodies.do("screen", {}, "approve", plan="TH-52")
    bodies.clock.advance(days=21)
    regional = bodies.task("regional_review")
    said = {"v:meeting_no": "3/2569", "v:outcomes:s0:decision": "agree"}

    @cache
    def claim(element: str) -> None:
        bodies.post(bodies.task(element), "/claim", {})

    def opened(element: str) -> dict[str, str]:
        claim(element)
        return fields_of(bodies.page(bodies.task(element)))

    def on(element: str, day: int, key: str = "meeting_date") -> TestResponse:
        more = {"v:document_number": "นร 1/1"} | ({"v:outcomes:s0:decision": "approve"} if "cab" in element else {})
        return bodies.submit(
            bodies.task(element), opened(element) | said | more | date_fields(key, dt.date(2026, 3, day))
        )

    assert "ก่อนวันที่ส่งแผน วันแรกที่ระบุได้คือ วันจันทร์ที่ 2 มีนาคม 2569" in marked(on("regional_review", 1))
    assert "หลังวันนี้ วันสุดท้ายที่ระบุได้คือ วันจันทร์ที่ 23 มีนาคม 2569" in marked(on("regional_review", 24))
    assert "เป็นวันหยุด (วันมาฆบูชา)" in on("regional_review", 3).text
    assert on("regional_review", 10).status_code == 303
    correction = html.fromstring(bodies.page(regional).text).xpath("//a[contains(@href, '/correction?')]/@href")[0]
    below = correction.removeprefix(f"/tasks/{regional.id}")
    standing = fields_of(bodies.page(regional, below), r"decision=\d+") | {"v:reason": "พิมพ์ผิด"}
    assert "วันที่ส่งแผน" in marked(
        bodies.post(regional, below, standing | date_fields("meeting_date", dt.date(2026, 3, 1)))
    )
    assert "วันอังคารที่ 10 มีนาคม" in marked(on("policy_resolution", 9))
    assert on("policy_resolution", 12).status_code == 303
    assert "ก.น.บ. มีมติ วันแรกที่ระบุได้คือ วันพฤหัสบดีที่ 12" in marked(on("cabinet_resolution", 11))
    assert on("cabinet_resolution", 17).status_code == 303
    assert "วันอังคารที่ 17 มีนาคม" in marked(on("circulate", 16, "document_date"))
    assert on("circulate", 18, "document_date").status_code == 303
    bodies.engine.run_due()
    announcing = bodies.send(bodies.task("announce", "TH-52"), date_fields("announced_on", dt.date(2026, 3, 16)))
    assert "วันที่คณะรัฐมนตรีมีมติ" in marked(announcing)
