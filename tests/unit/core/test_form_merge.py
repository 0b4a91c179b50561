"""Two changes of a form are merged field by field."""

from __future__ import annotations

import json

import pytest

from saanphaen.engine.drafts.form_merge import merge_forms


def form(letters):
    """Return a form with one field for each letter. A capital is the same field with another label."""
    return {"components": [{"type": "textfield", "key": one.lower(), "label": one} for one in letters]}


def merge(*forms, own_wins=False):
    found = merge_forms(*(json.dumps(one).encode() for one in forms), own_wins=own_wins)
    return found and (json.loads(found[0]), found[1])


@pytest.mark.parametrize(
    ("own", "theirs", "merged"),
    [("xabc", "abcy", "xabcy"), ("Abc", "abC", "AbC"), ("ac", "abxc", "axc"), ("cab", "axbc", "caxb")],
)
def test_changes_of_different_fields_are_both_kept(own, theirs, merged):
    assert merge(form("abc"), form(own), form(theirs)) == (form(merged), False)
    assert merge(form("abc"), form(theirs), form(own)) == (form(merged), False)


@pytest.mark.parametrize(
    ("own", "theirs", "own_first", "theirs_first"),
    [("bcx", "Abc", "bcx", "Abcx"), ("abcX", "Abcx", "AbcX", "Abcx"), ("cab", "bac", "cab", "bac")],
)
def test_the_winner_decides_only_the_conflict(own, theirs, own_first, theirs_first):
    assert merge(form("abc"), form(own), form(theirs), own_wins=True) == (form(own_first), True)
    assert merge(form("abc"), form(own), form(theirs)) == (form(theirs_first), True)


def test_a_field_added_to_two_groups_is_not_merged():
    def groups(first, second):
        return {"components": [{"id": "1", **form(first)}, {"id": "2", **form(second)}]}

    assert merge(groups("a", "b"), groups("ax", "b"), groups("a", "bx")) is None


@pytest.mark.parametrize("broken", [b"{", b"[]"])
def test_an_unreadable_form_is_not_merged(broken):
    assert merge_forms(b"{}", broken, b'{"id": "a"}', own_wins=True) is None
