"""Two versions of a form show which fields were renamed."""

import json

import pytest

from saanphaen.engine import rename_answers, renamed_fields


def field(key, identity="", **more):
    return {"type": "textfield", "key": key, "saanphaen": {"identity": identity}, **more}


def rows(*columns):
    return {"type": "dynamiclist", "path": "rows", "components": columns}


@pytest.mark.parametrize(
    ("old", "new", "before", "after"),
    [
        ([field("a")], [field("b", "a")], {"a": 1}, {"b": 1}),
        ([field("b", "a")], [{"type": "group", "components": [field("c", "a")]}], {"b": 1}, {"c": 1}),
        ([field("a"), field("b")], [field("b", "a"), field("a", "b")], {"a": 1, "b": 2}, {"b": 1, "a": 2}),
        ([field("a")], [field("b", "a"), field("a")], {"a": 1}, {"b": 1}),
        ([field("a", id="f", label="Cost")], [field("b", id="f", label="Cost")], {"a": 1}, {"b": 1}),
        ([field("a", id="f", label="Cost")], [field("b", id="f", label="Place")], {"a": 1}, {"a": 1}),
        ([rows(field("a"))], [rows(field("b", "a"))], {"rows": [{"a": 1}]}, {"rows": [{"b": 1}]}),
    ],
)
def test_answers_follow_their_fields_in_both_directions(old, new, before, after):
    old_form, new_form = (json.dumps({"components": fields}).encode() for fields in (old, new))

    assert rename_answers(before, renamed_fields(old_form, new_form)) == after
    assert rename_answers(after, renamed_fields(new_form, old_form)) == before
