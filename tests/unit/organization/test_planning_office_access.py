"""Only a unit's planning office changes its records, and the refusal names no other feature."""

import pytest

from saanphaen.engine import NotAuthorized
from saanphaen.workflows.organization.permissions import PlanningOfficeAccess
from saanphaen.workflows.organization.roles import group


@pytest.mark.parametrize(
    ("position", "may_read", "may_write"),
    [
        (group("province_strategy", "TH-52"), True, True),
        (group("governor", "TH-52"), True, False),
        (group("province_strategy", "TH-55"), False, False),
        (group("agency", "TH-52-A1"), False, False),
    ],
)
def test_staff_read_and_planners_write(position, may_read, may_write):
    access = PlanningOfficeAccess(frozenset({position}))

    assert (access.may_read("TH-52"), access.may_write("TH-52")) == (may_read, may_write)


def test_the_refusal_is_neutral():
    with pytest.raises(NotAuthorized, match=r"Only the planning office of TH-52 may do this\."):
        PlanningOfficeAccess(frozenset()).require_write("TH-52")
