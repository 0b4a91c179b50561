"""Which later edits break a promised change, and which leave it alone."""

import pytest

from saanphaen.workflows.participation.opinions.answers.changed_lines import lost_lines


@pytest.mark.parametrize(
    ("heard", "promised", "later", "lost"),
    [
        (["5"], ["10"], ["๑๐ "], []),
        (["5"], ["10"], ["7"], [("10", "7")]),
        (["5"], ["10"], [], [("10", "")]),
        (["5"], ["10"], ["10", "5"], [("", "5")]),
        (["5"], [], ["7"], [("", "7")]),
        (["a", "b"], ["x", "y"], ["x", "b"], [("y", "b")]),
        (["a", "b"], ["x", "b"], ["x", "c", "d"], []),
        (["a", "b", "c"], ["x", "b", "c"], ["b", "c", "x"], []),
        (["a", "a"], ["a"], ["a", "b"], []),
        (["a", "build a dam for 5"], ["a"], ["a", "build a dam for 6"], [("", "build a dam for 6")]),
    ],
)
def test_only_edits_to_the_promised_lines_count(heard, promised, later, lost):
    found = lost_lines(*({"label": one} if one else {} for one in (heard, promised, later)))

    assert [(one.was, one.now) for one in found] == lost
