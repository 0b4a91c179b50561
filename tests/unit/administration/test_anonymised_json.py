"""Anonymisation keeps the structure of stored JSON."""

from __future__ import annotations

import json

import pytest

from saanphaen.web.administration.privacy.anonymisation import _replace_in_json


@pytest.mark.parametrize("name", ["false", "state", "12345", 'สมชาย "ชาย"'])
def test_only_texts_are_replaced(name: str) -> None:
    document = json.dumps({"state": [False, 12345, name]}, ensure_ascii=False)
    assert _replace_in_json(document, name, "X") == '{"state": [false, 12345, "X"]}'


def test_two_spellings_stay_two_keys() -> None:
    document = '{"Mr John Doe": 1, "John Doe": 2}'
    for name in ("Mr John Doe", "John Doe"):
        document = _replace_in_json(document, name, "X")
    assert json.loads(document) == {"X": 1, "X (2)": 2}
