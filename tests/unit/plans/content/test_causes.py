"""Causes and consequences of findings, and the checks of targets and guidelines."""

from __future__ import annotations

import datetime as dt
from decimal import Decimal

import pytest

from saanphaen.workflows.plans.content.checks.blocking_rules import filter_blocking
from saanphaen.workflows.plans.content.checks.findings import Gap, list_open_findings
from saanphaen.workflows.plans.content.checks.indicator_targets import surpassed_targets
from saanphaen.workflows.plans.content.objects.kinds import Indicator, Issue
from saanphaen.workflows.plans.content.objects.tree import Item
from saanphaen.workflows.plans.content.objects.values import Answer, Baseline, Direction, Kind, Link, YearValue
from saanphaen.workflows.plans.editions.required_files import Demand, FileRequirement
from tests.unit.plans.content.plans import plan


@pytest.mark.parametrize(
    ("direction", "targets", "actual", "years"),
    [
        (Direction.UP, (9, 10), None, [2028]),
        (Direction.DOWN, (11, 10), None, [2028]),
        (Direction.UP, (11, 12), (2027, 13), [2028, 2029]),
        (Direction.UP, (11, 14), (2028, 13), []),  # a target that was exceeded in its own year
        (Direction.UP, (11, 12), (2025, 13), []),  # the baseline is more recent
        (None, (8, 9), None, [2028, 2029]),
        (None, (9, 8), None, []),
        (None, (9, 9), None, []),
    ],
)
def test_later_targets_are_compared_with_the_latest_measurement(direction, targets, actual, years) -> None:
    values = [YearValue(year=year, target=Decimal(target)) for year, target in enumerate(targets, 2028)]
    values += [YearValue(year=actual[0], actual=Decimal(actual[1]))] if actual else []
    indicator = Indicator(direction=direction, baseline=Baseline(value=Decimal(10), year=2026), values=tuple(values))

    assert list(surpassed_targets(indicator)) == years


@pytest.mark.parametrize(("issues", "count"), [("", 0), ("issue", 0), ("other", 1), ("issue other", 0), ("removed", 0)])
@pytest.mark.parametrize("named_by", ["set", "activity"])
def test_a_guideline_must_belong_to_one_of_the_projects_issues(issues, count, named_by) -> None:
    content = plan(
        Item(uid="other", body=Issue(name="น้ำ")),
        project={"links": (Link(kind=Kind.GUIDELINE, uid="guideline"),)},
        **{named_by: {"links": tuple(Link(kind=Kind.ISSUE, uid=uid) for uid in issues.split())}},
    )

    assert sum(one.code is Gap.GUIDELINE_OF_OTHER_ISSUE for one in list_open_findings(content)) == count


def test_consequences_are_not_reported_but_an_offices_rule_still_blocks_them() -> None:
    links = (Link(kind=Kind.ISSUE, typed="น้ำ"), Link(kind=Kind.GUIDELINE, typed="ฝาย"))
    content = plan(without="activity", project={"links": links, "stated_total": 10**8})
    found = [one for one in list_open_findings(content) if one.uid == "project"]
    rules = dict.fromkeys(Gap, FileRequirement(Demand.FREE)) | {Gap.NO_MONEY: FileRequirement(Demand.REQUIRED)}

    assert {one.cause: one.bears_on_decision for one in found if one.is_reported} == {
        "unmatched.issue": True,
        "unmatched.guideline": False,
        "project_without_indicator": False,
        "sum_mismatch.no_years": True,
    }
    assert [one.code for one in filter_blocking(found, rules)] == [Gap.NO_MONEY]


def test_dismissing_a_cause_does_not_hide_its_consequence() -> None:
    answer = Answer(code="sum_mismatch", field="total", about="500", reason="รอราคา", by="p", on=dt.date(2026, 3, 11))
    found = list_open_findings(plan(without="activity", project={"stated_total": 500, "answers": (answer,)}))

    assert [one.code for one in found if one.bears_on_decision] == [Gap.NO_MONEY]
