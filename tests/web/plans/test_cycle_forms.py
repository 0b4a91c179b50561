"""A cycle's criteria forms query doubtful dates, match pasted dates to steps and keep all input."""

from __future__ import annotations

import datetime as dt
import json
from collections.abc import Iterator, Mapping
from pathlib import Path
from typing import Any

import pytest
from flask import Flask
from flask_babel import Babel

from saanphaen.engine import ProcessEngine
from saanphaen.web.core.task_forms import BoundForm, TaskForm, parse_form
from saanphaen.web.core.task_forms import told as in_words
from saanphaen.web.core.task_forms.values import value_to_inputs
from saanphaen.workflows.plans.rules.steps import usual_calendar
from saanphaen.workflows.processes import definitions
from saanphaen.workflows.processes.calendar_steps import CALENDAR
from saanphaen.workflows.simulation.replay.fy2570 import _DUE_DATE_BY_STEP as REAL
from tests.support.clock import ManualClock

FOLDER = Path(definitions.__file__).parent
TODAY = dt.date(2026, 11, 24)
Typed = dict[str, list[str]]
PLACES = {step.code: f"v:calendar:s{number}:due" for number, step in enumerate(CALENDAR)}


@pytest.fixture(autouse=True)
def _language() -> Iterator[None]:
    app = Flask(__name__)
    Babel(app, default_locale="en")
    with app.test_request_context():
        yield


@pytest.fixture(scope="module")
def engine() -> Iterator[ProcessEngine]:
    opened = ProcessEngine.open(clock=ManualClock("2026-11-24T02:30:00"))
    yield opened
    opened.close()


@pytest.fixture
def criteria(engine: ProcessEngine) -> TaskForm:
    return form_of(engine, "cycle-criteria")


def form_of(engine: ProcessEngine, name: str) -> TaskForm:
    return TaskForm(parse_form((FOLDER / f"{name}.form").read_bytes()), evaluate=engine.evaluate, today=TODAY)


def data(fiscal_year: int = 2571, **more: Any) -> Mapping[str, Any]:
    return {"fiscal_year": fiscal_year, "calendar": usual_calendar(TODAY), **more}


def typed(form: TaskForm, variables: Mapping[str, Any], **dates: str) -> Typed:
    """Return what the page sends when nothing but some dates was changed."""
    known = dict(form.open(variables).controls[0].shown)
    sent = {name: list(texts) for name, texts in known.items()} | {"v:basis": ["มติ ก.น.บ."]}
    due = next(
        child
        for entry in parse_form((FOLDER / "cycle-criteria.form").read_bytes()).walk()
        for child in entry.children
        if child.key == "due"
    )
    for step, date in dates.items():
        for name, texts in value_to_inputs(due, dt.date.fromisoformat(date)).items():
            sent[f"{PLACES[step]}:{name.rpartition(':')[2]}"] = texts
    return sent


def told(bound: BoundForm) -> dict[str, str]:
    return {error.html_id: error.message for error in bound.errors}


def due_of(bound: BoundForm, step: str) -> object:
    rows: Any = bound.values["calendar"]
    return next(row["due"] for row in rows if row["step"] == step)


def test_a_usual_calendar_raises_no_question(criteria: TaskForm) -> None:
    bound = criteria.submit(data(), typed(criteria, data()))

    assert not bound.errors
    assert len(bound.values["calendar"]) == len(CALENDAR)  # type: ignore[arg-type]


@pytest.mark.parametrize("name", ["cycle-criteria", "cycle-announced"])
def test_the_real_calendar_of_a_year_raises_none_but_that_it_has_passed(engine: ProcessEngine, name: str) -> None:
    year, form = data(2570), form_of(engine, name)
    letter = {"v:document_number": ["ว 1"], "v:document_date:day": ["23"], "v:document_date:month": ["11"]}
    letter["v:document_date:year"] = ["2569"]

    bound = form.submit(year, {**typed(form_of(engine, "cycle-criteria"), year, **REAL), **letter})

    passed = [step for step, day in REAL.items() if dt.date.fromisoformat(day) < TODAY]
    names = {step.code: step.name for step in CALENDAR}
    closes = {"cluster_inputs": "กลุ่มจังหวัดจะปิดรับข้อมูลทันทีโดยไม่รอจังหวัด และจะไม่เปิดรับอีกแม้ปรับกำหนดเวลาภายหลัง "}
    asked = {f"{names[step]}: วันที่นี้ผ่านมาแล้ว {closes.get(step, '')}ถูกต้องหรือไม่" for step in passed}
    assert ("cluster_inputs" in passed, set(told(bound).values())) == (True, asked)


def test_what_was_entered_is_told_by_step_with_days_in_words(criteria: TaskForm) -> None:
    lines = dict(in_words(criteria.open(data(), typed(criteria, data(), analysis="2026-12-22"))))

    assert lines["วิเคราะห์พื้นที่: กำหนด"] == "22 December 2026"
    assert len(lines) == 1 + len(CALENDAR)


@pytest.mark.parametrize(
    ("dates", "words"),
    [
        ({"analysis": "2026-12-01"}, "มาก่อนกำหนดของ “หน่วยงานส่งข้อมูล”"),
        ({"announcement": "2028-06-22"}, "หลังเริ่มปีงบประมาณ พ.ศ. 2571"),
        ({"work_plan": "2024-09-30"}, "เกินสองปี"),
    ],
)
def test_what_may_be_wrong_is_asked_about_and_taken_when_somebody_is_sure(
    criteria: TaskForm, dates: dict[str, str], words: str
) -> None:
    sent = typed(criteria, data(), **dates)

    asked = criteria.submit(data(), sent)
    assert [words in error.message and error.asked for error in asked.errors] == [True]
    assert asked.values == {}
    sure = criteria.submit(data(), sent | {"sure": [asked.to_confirm]})

    ((step, date),) = dates.items()
    assert due_of(sure, step) == dt.date.fromisoformat(date)


def test_who_is_sure_of_one_date_is_asked_about_another(criteria: TaskForm) -> None:
    asked = criteria.submit(data(), typed(criteria, data(), analysis="2026-12-01"))
    sent = typed(criteria, data(), analysis="2026-12-02") | {"sure": [asked.to_confirm]}

    assert criteria.submit(data(), sent).errors


def test_what_cannot_be_is_refused_however_sure_somebody_is(criteria: TaskForm) -> None:
    sent = typed(criteria, data(), cabinet="2027-04-01")
    refused = criteria.submit(data(), sent)
    marks = " ".join(filter(None, [refused.to_confirm]))

    again = criteria.submit(data(), sent | {"sure": [marks]})

    assert [error.asked for error in again.errors] == [False]
    assert "ต้องไม่ก่อนกำหนดของ “ก.น.บ. พิจารณา”" in again.errors[0].message


@pytest.mark.parametrize(
    "written", ["{day}/{month}/{year}", "๑๕ ม.ค. ๖๙", "15 มกราคม พ.ศ. 2569", "2026-01-15", "46037"]
)
def test_a_column_goes_into_the_rows_in_order_however_dates_are_written(criteria: TaskForm, written: str) -> None:
    text = "\r\n".join([written.format(day=15, month=1, year=2569)] * len(CALENDAR))

    filled = criteria.submit(data(), typed(criteria, data()) | {"v:calendar:pasted": [text]})

    shown = {name: texts[0] for name, texts in filled.controls[0].shown.items() if name.startswith("v:calendar:s")}
    assert all(error.filled for error in filled.errors)
    assert filled.values == {}
    assert {shown[f"{place}:day"] + shown[f"{place}:month"] + shown[f"{place}:year"] for place in PLACES.values()} == {
        "1512026"
    }


def test_two_columns_go_by_name_what_cannot_be_read_is_told_and_the_rest_stays(criteria: TaskForm) -> None:
    before = typed(criteria, data(), draft="2027-01-20")
    text = "ขั้นตอน\tกำหนด\nวิเคราะห์พื้นที่\t25/12/2569\nมติ ก.บ.จ.\tรอแจ้ง\nงานเลี้ยง\t1/1/2570"

    filled = criteria.submit(data(), before | {"v:calendar:pasted": [text]})

    (calendar,) = (control for control in filled.walk() if control.filled)
    assert calendar.filled is not None
    assert calendar.filled.left == ("Line 3: มติ ก.บ.จ. รอแจ้ง", "Line 4: งานเลี้ยง 1/1/2570")
    now = {name: list(texts) for name, texts in filled.controls[0].shown.items()}
    changed = {name for name in now if now[name] != before.get(name)}
    parts = ("day", "month", "year")
    assert changed <= {f"{PLACES[step]}:{part}" for step in ("analysis", "committee") for part in parts}
    assert now[f"{PLACES['analysis']}:day"] == ["25"]
    assert {*now[f"{PLACES['committee']}:day"]} == {""}, "a date that nobody has pasted"
    assert now["v:basis"] == ["มติ ก.น.บ."]


def test_a_row_that_a_whole_table_does_not_have_is_named(criteria: TaskForm) -> None:
    lines = [f"{step.name}\t{day}/2/2570" for day, step in enumerate(CALENDAR[1:], 1)]

    filled = criteria.submit(data(), typed(criteria, data()) | {"v:calendar:pasted": ["\n".join(lines)]})

    (calendar,) = (control for control in filled.walk() if control.filled)
    assert calendar.filled is not None
    assert calendar.filled.left == (f"No line for “{CALENDAR[0].name}”: its value is unchanged.",)


def test_criteria_that_come_back_hold_what_was_typed(criteria: TaskForm) -> None:
    kept = [{**row, "due": dt.date(2027, 5, 5)} for row in usual_calendar(TODAY)]
    bound = criteria.open(data(calendar=kept, criteria={"basis": "มติ 3/2569\nข้อ 2", "calendar": kept}))

    assert bound.controls[0].value() == "มติ 3/2569\nข้อ 2"
    assert bound.controls[0].shown[f"{PLACES['cabinet']}:month"] == ["5"]


@pytest.mark.parametrize("name", ["cycle-resolution", "cycle-cabinet"])
def test_who_decides_sees_criteria_and_dates_and_hands_over_neither(engine: ProcessEngine, name: str) -> None:
    form = form_of(engine, name)
    variables = data(criteria={"basis": "มติ <b>3/2569</b>", "calendar": usual_calendar(TODAY)})

    bound = form.open(variables)

    texts = [control.text for control in bound.walk() if control.text]
    assert texts[0] == "มติ <b>3/2569</b>"
    assert {step.name for step in CALENDAR} <= set(texts)
    sent = {"v:meeting_no": ["3/2569"], "v:outcome": ["approve"]}
    sent |= {f"v:meeting_date:{part}": [text] for part, text in (("day", "23"), ("month", "11"), ("year", "2569"))}
    decided = form.submit(variables, sent)
    assert not decided.errors
    assert "proposed_basis" not in decided.values


def test_rows_are_added_to_a_list_that_takes_any_number(engine: ProcessEngine) -> None:
    columns = [
        {"type": "select", "key": "sector", "label": "Sector", "values": [{"label": "เอกชน", "value": "private"}]},
        {"type": "textfield", "key": "name", "label": "Name", "validate": {"required": True}},
    ]
    people = {
        "type": "dynamiclist",
        "path": "people",
        "label": "P",
        "components": columns,
        "saanphaen": {"paste": True},
    }
    schema = parse_form(json.dumps({"id": "f", "components": [people]}))
    form = TaskForm(schema, evaluate=engine.evaluate, today=TODAY)
    sent = {"v:people:row": ["n0"], "v:people:n0:name": ["สมมติ ก"], "v:people:n0:sector": ["private"]}

    filled = form.submit({}, sent | {"v:people:pasted": ["Sector\tName\nเอกชน\tสมมติ ข\nเอกชน\tสมมติ ค"]})
    done = form.submit({}, {name: list(texts) for name, texts in filled.controls[0].shown.items()})

    assert done.values["people"] == [{"sector": "private", "name": f"สมมติ {letter}"} for letter in "กขค"]
