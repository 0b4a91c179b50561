"""Pages and commands show the values of processes without an exponent."""

from decimal import Decimal

import pytest

from saanphaen.web.cli.output import print_table
from saanphaen.web.core.task_forms.process_variables import feel_text
from saanphaen.web.core.task_forms.schema_reader import read_option
from saanphaen.web.processes.changes.forms import _format_limit
from saanphaen.web.processes.text.tables.cells import format_result

pytestmark = pytest.mark.parametrize(("value", "text"), [(17 / Decimal("0.1"), "170"), (0.00005, "0.00005")])


def test_results_variables_and_limits_are_written_in_full(value, text):
    assert format_result({"result": [value]}) == f"result: {text}"
    assert feel_text([value]) == f"[{text}]"
    assert _format_limit(value) == text


def test_the_label_of_a_numeric_option_is_written_in_full(value, text):
    assert read_option(value).label == text
    assert read_option({"value": value}).label == text


def test_a_command_writes_the_numbers_of_a_table_in_full(value, text, capsys):
    print_table("", ["Result"], [[value]])

    assert capsys.readouterr().out.split()[-1] == text
