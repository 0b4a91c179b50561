"""Who may add a correction note to an entry of a list."""

import pytest

from saanphaen.workflows.plans.process.correction_notes.originals import may_correct
from saanphaen.workflows.plans.rules.correction_notes import OriginalKind

PLANNER = "province_strategy@TH-52"
ADMINISTRATOR = "system_admin@TH"


@pytest.mark.parametrize(
    ("kind", "author", "reader", "expected"),
    [
        (OriginalKind.TASK, PLANNER, PLANNER, True),
        (OriginalKind.TASK, PLANNER, ADMINISTRATOR, False),
        (OriginalKind.AUDIT_ENTRY, PLANNER, PLANNER, False),
        (OriginalKind.AUDIT_ENTRY, PLANNER, ADMINISTRATOR, False),
        (OriginalKind.AUDIT_ENTRY, ADMINISTRATOR, ADMINISTRATOR, True),
    ],
)
def test_authors_correct_their_tasks_and_only_administrators_their_other_entries(kind, author, reader, expected):
    assert may_correct(kind, author, [reader]) is expected
