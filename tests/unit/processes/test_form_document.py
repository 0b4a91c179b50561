"""Edits to a form's JSON preserve unknown properties and update references to renamed fields."""

from __future__ import annotations

import json
from typing import Any

import pytest

from saanphaen.web.core.task_forms import FormSchemaError
from saanphaen.web.processes.editor.forms.document import FormDocument, PlacedComponent, component_hash
from saanphaen.web.processes.editor.forms.field_keys import is_valid_key, key_from_label, rename_key_references
from saanphaen.web.processes.editor.forms.field_settings import apply_settings
from saanphaen.web.processes.editor.forms.field_types import answer_key_of
from saanphaen.web.processes.editor.forms.options import write_options

FORM = {
    "type": "default",
    "id": "ask",
    "exporter": {"name": "another tool"},
    "components": [
        {"type": "textfield", "key": "title", "label": "ชื่อ", "layout": {"row": "Row_1"}, "validate": {"pattern": "a+"}},
        {"type": "table", "dataSource": "=rows", "label": "ตาราง"},
        {
            "type": "group",
            "label": "ที่ประชุม",
            "components": [
                {"type": "checkbox", "key": "changed", "label": "มีการแก้ไข"},
                {"type": "textarea", "key": "why", "label": "เพราะ", "conditional": {"hide": "=changed != true"}},
            ],
        },
        {"type": "text", "text": "changed: {{changed}} {{unchanged}}"},
    ],
}


def document(form: dict[str, Any] | None = None) -> FormDocument:
    return FormDocument(json.dumps(form or FORM).encode())


def named(found: FormDocument, name: str) -> PlacedComponent:
    return next(part for part in found.parts() if answer_key_of(part.component) == name)


def test_what_the_editor_does_not_know_survives_a_change() -> None:
    found = document()

    apply_settings(found, named(found, "title"), {"label": "ชื่อแผน", "required": True, "longest": None})

    after = json.loads(found.written())
    title, table = after["components"][:2]
    assert after["exporter"] == FORM["exporter"]
    assert title["layout"] == {"row": "Row_1"}
    assert title["validate"] == {"pattern": "a+", "required": True}
    assert (title["label"], table["dataSource"]) == ("ชื่อแผน", "=rows")


def test_fields_move_among_their_neighbours_into_groups_and_out() -> None:
    found = document()
    first = found.parts()[0]

    found.move(first, -1)  # the first stays
    found.move(first, 1)
    group = found.parts()[2]
    found.move_into(found.parts()[1], group.id)

    assert [(part.component["type"], part.depth) for part in found.parts()] == [
        ("table", 0),
        ("group", 0),
        ("checkbox", 1),
        ("textarea", 1),
        ("textfield", 1),
        ("text", 0),
    ]
    assert len({part.id for part in found.parts()}) == 6


def test_whatever_asks_for_an_answer_follows_its_new_name() -> None:
    found = document()

    rename_key_references(found, "changed", "แก้ไขแล้ว")

    assert named(found, "why").component["conditional"]["hide"] == "=แก้ไขแล้ว != true"
    assert found.parts()[-1].component["text"] == "changed: {{แก้ไขแล้ว}} {{unchanged}}"


def test_a_name_is_made_of_the_label_and_can_be_asked_for() -> None:
    made = [
        key_from_label("งบประมาณที่ขอ (บาท)", ()),
        key_from_label("Budget of 2570", ("budget_of_2570",)),
        key_from_label("5 ปี", ()),
        key_from_label("(?)", ()),
        key_from_label("for", ()),
        key_from_label("ก" * 90, ()),
    ]

    assert made[:5] == ["งบประมาณที่ขอ", "budget_of_2570_2", "_5_ปี", "answer", "_for"]
    assert all(map(is_valid_key, made))
    assert len(made[5]) <= 41
    assert not any(map(is_valid_key, ["", "a.b", "5", "if"]))


def test_an_option_keeps_its_value_and_what_else_it_says_when_it_is_called_otherwise() -> None:
    radio = {
        "type": "radio",
        "key": "outcome",
        "values": [{"label": "เห็นชอบ", "value": "approve", "colour": "green"}, {"label": "ห้า", "value": 5}],
        "saanphaen": {"reasonRequiredFor": ["approve"]},
    }
    row = {"explain": "", "quiet": False}

    write_options(
        radio,
        [
            {"label": "ห้า", "code": "5", "reason": False, **row},
            {"label": "อนุมัติ", "code": "approve", "reason": True, **row},
            {"label": "ส่งกลับแก้ไข", "code": None, "reason": True, **row},
            {"label": None, "code": None},
        ],
    )

    assert radio["values"] == [
        {"label": "ห้า", "value": 5},
        {"label": "อนุมัติ", "value": "approve", "colour": "green", "reasonRequired": True},
        {"label": "ส่งกลับแก้ไข", "value": "ส่งกลับแก้ไข", "reasonRequired": True},
    ]
    assert "reasonRequiredFor" not in radio["saanphaen"]


def test_a_renamed_choice_in_a_row_still_requires_its_reason():
    choice = {
        "type": "radio",
        "values": [{"label": "Yes", "value": "yes"}, {"label": "No", "value": "no"}],
        "saanphaen": {"reason": "why", "reasonRequiredFor": ["no"]},
    }

    write_options(choice, [{"label": "Yes", "code": "yes"}, {"label": "Never", "code": "no"}])

    assert [option.get("reasonRequired") for option in choice["values"]] == [None, True]


def test_a_mark_tells_of_changes_in_the_component_itself_and_not_in_what_it_holds() -> None:
    found = document()
    group = found.parts()[2]
    before = component_hash(group.component)

    apply_settings(found, named(found, "why"), {"label": "เหตุผล"})
    same = component_hash(group.component)
    apply_settings(found, group, {"label": "การประชุม"})

    assert same == before != component_hash(group.component)


@pytest.mark.parametrize("content", [b"", b"[]", b"{}", b'{"components": 1}', b"[" * 100_000])
def test_what_is_no_form_is_told_as_such(content: bytes) -> None:
    with pytest.raises(FormSchemaError):
        FormDocument(content)
