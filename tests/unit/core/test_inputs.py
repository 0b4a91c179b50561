"""Declared inputs read their part of the request, and give a default for a missing or unreadable value."""

import pytest
from flask import Flask

from saanphaen.web.core.inputs import (
    Action,
    Button,
    ByKey,
    Code,
    Flag,
    Many,
    OneOf,
    Parameter,
    Query,
    QueryOrAction,
    SearchText,
)

APP = Flask(__name__)


@pytest.mark.parametrize(
    ("declared", "query", "expected"),
    [
        (Parameter(int), "value=7", 7),
        (Parameter(int), "", None),
        (Parameter(int, default=1), "value=seven", 1),
        (Parameter(int, name="page"), "value=7&page=2", 2),
        (Code(), "", ""),
        (Code(limit=3), "value=+abcd", " ab"),
        (SearchText(limit=5), "value=++road+works", "road"),
        (OneOf(["open", "closed"]), "value=closed", "closed"),
        (OneOf(["open", "closed"]), "value=other", None),
        (OneOf(["open", "closed"], default="open"), "", "open"),
        (Many(int), "value=2&value=x&value=1", [2, 1]),
        (ByKey("row:"), "row:1=a&row:2=&other=b", {"1": "a", "2": ""}),
        (Flag(), "value=on", True),
        (Flag(), "value=", False),
        (Button(), "value=", True),
        (Button(), "", False),
    ],
)
def test_an_input_converts_its_value(declared, query, expected):
    class Filters(Query):
        value = declared

    with APP.test_request_context(query_string=query):
        assert Filters().value == expected


@pytest.mark.parametrize(
    ("base", "expected"), [(Query, ("url", "")), (Action, ("body", "body")), (QueryOrAction, ("url", "body"))]
)
def test_the_base_class_chooses_the_part_of_the_request(base, expected):
    class Inputs(base):
        both = Code()
        posted = Code()

    with APP.test_request_context("/?both=url", method="POST", data={"both": "body", "posted": "body"}):
        assert (Inputs().both, Inputs().posted) == expected
