"""The form on which the invitation is signed counts a name that is listed twice once, as the letter does."""

import datetime as dt
import re
from pathlib import Path

import pytest

from saanphaen.engine import compile_expression
from saanphaen.web.processes.tasks.page_sections.older_forms import upgraded_form_schema
from saanphaen.workflows.processes import definitions

FORM = "consultation-sign"
RELEASED = Path(__file__).parents[2] / "fixtures/releases/1.1.0/files/consultation-1" / f"{FORM}.form"


@pytest.mark.parametrize("content", [definitions.form(FORM), RELEASED.read_bytes()], ids=["shipped", "1.1.0"])
def test_a_duplicated_invitee_counts_once(content):
    (formula,) = set(re.findall(r"\{\{(count\(.*?)\}\}", repr(upgraded_form_schema(FORM, content))))
    invitations = [{"name": name, "sector": "local"} for name in ("อบจ.", "หอการค้า", "อบจ.")]

    assert (
        compile_expression(formula).evaluate(
            {"meeting": {"invitations": invitations}}, now=dt.datetime(2026, 3, 2, tzinfo=dt.UTC), zone=dt.UTC
        )
        == 2
    )
