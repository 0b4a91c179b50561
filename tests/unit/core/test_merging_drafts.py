"""Two drafts of one form become one, field by field."""

from __future__ import annotations

import pytest

from saanphaen.workflows.processes.tasks.draft_merging import merge_answers, merge_base_of


def inputs(text: str) -> dict[str, list[str]]:
    return {f"v:{name}": value.split(",") for name, value in (one.split("=") for one in text.split())}


@pytest.mark.parametrize(
    ("base", "mine", "theirs", "mine_wins", "theirs_win"),
    [
        ("a=1 b=1", "a=2 b=1", "a=1 b=2", "a=2 b=2", None),
        ("a=1 b=1", "b=1", "a=1 b=1 c=3", "b=1 c=3", None),
        ("a=1", "a=2 b=1", "a=3 c=1", "a=2 b=1 c=1", "a=3 b=1 c=1"),
        ("d:day=1 d:month=1", "d:day=2 d:month=1", "d:day=1 d:month=3", "d:day=2 d:month=1", "d:day=1 d:month=3"),
        (
            "l:row=n0,n1 l:n0:t=a l:n1:t=b",
            "l:row=n1 l:n1:t=b",
            "l:row=n0,n1,n2 l:n0:t=a l:n1:t=b l:n2:t=c",
            "l:row=n1,n2 l:n1:t=b l:n2:t=c",
            None,
        ),
    ],
)
def test_each_field_is_as_the_side_has_it_that_changed_it(
    base: str, mine: str, theirs: str, mine_wins: str, theirs_win: str | None
) -> None:
    both = [
        merge_answers(merge_base_of(inputs(base)), inputs(mine), inputs(theirs), mine_wins=wins)
        for wins in (True, False)
    ]

    assert both == [inputs(mine_wins), inputs(theirs_win or mine_wins)]
