"""The invitation's signing form of 1.1.0 counts a name that is listed twice once, as the letter does."""

import datetime as dt
import re
from pathlib import Path

from saanphaen.engine import compile_expression
from saanphaen.web.processes.tasks.page_sections.older_forms import upgraded_form_schema

FORM = "consultation-sign"
RELEASED = Path(__file__).parents[2] / "fixtures/releases/1.1.0/files/consultation-1" / f"{FORM}.form"


def test_a_duplicated_invitee_counts_once():
    (formula,) = set(re.findall(r"\{\{(count\(.*?)\}\}", repr(upgraded_form_schema(FORM, RELEASED.read_bytes()))))
    invitations = [{"name": name, "sector": "local"} for name in ("อบจ.", "หอการค้า", "อบจ.")]

    assert (
        compile_expression(formula).evaluate(
            {"meeting": {"invitations": invitations}}, now=dt.datetime(2026, 3, 2, tzinfo=dt.UTC), zone=dt.UTC
        )
        == 2
    )
