"""The expression help documents exactly the functions that the engine supports."""

from __future__ import annotations

from flask import Flask
from flask_babel import Babel

from saanphaen.engine import FEEL_FUNCTIONS
from saanphaen.web.processes.editor import function_help


def test_each_function_of_the_engine_is_explained_by_the_names_of_its_parameters() -> None:
    app = Flask(__name__)
    Babel(app)
    with app.test_request_context():
        told = {function["name"]: function for function in function_help.describe_functions()}

    assert told.keys() == FEEL_FUNCTIONS.keys()
    assert told["is defined"]["params"] == [{"name": "value"}]
    assert [given["name"] for given in told["add working days"]["params"]] == ["date", "n", "unit"]
    assert all(function["info"] for function in told.values())
