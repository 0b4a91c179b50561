"""Pages and API responses write numbers in full."""

from decimal import Decimal

import pytest
from flask import render_template_string
from flask_babel import Babel

from saanphaen.web.api.v2.responses import json_text
from saanphaen.web.budget.monitoring.indicators.labels import pace
from saanphaen.web.core.runtime.application import Application
from saanphaen.web.core.text.formatting import install_formatting


@pytest.mark.parametrize(
    ("change", "text"),
    [("170", "+170"), ("1150.2", "+1,150"), ("-2000", "-2,000"), ("0.00000012345", "+0.000000123"), ("0", "0")],
)
def test_a_yearly_change_is_written_in_full(change, text):
    assert pace(Decimal(change)) == text


def test_the_api_writes_a_number_in_full():
    assert json_text({"amount": Decimal("1.7E+2")}) == '{"amount":170}'


@pytest.mark.parametrize("expression", ["value", "value|number", '_("%(value)s", value=value)'])
@pytest.mark.parametrize(("value", "text"), [(Decimal("1.7E+2"), "170"), (0.00001, "0.00001")])
def test_a_template_writes_a_number_in_full(expression, value, text):
    app = Application(__name__)
    Babel(app)
    install_formatting(app)

    with app.test_request_context():
        assert render_template_string("{{ " + expression + " }}", value=value) == text
