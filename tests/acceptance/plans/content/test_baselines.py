"""Baselines from the data catalogue, on every database."""

from __future__ import annotations

from dataclasses import replace
from decimal import Decimal

import pytest

from saanphaen.workflows.data.errors import DataChanged, MeasureNotFound
from saanphaen.workflows.data.models import Batch
from saanphaen.workflows.plans.content import commands, queries
from saanphaen.workflows.plans.content.baselines import choices
from saanphaen.workflows.plans.content.baselines.commands import add_indicator, set_baseline_from_catalogue
from saanphaen.workflows.plans.content.checks import finding_responses
from saanphaen.workflows.plans.content.checks.blocking_rules import FindingsBlock
from saanphaen.workflows.plans.content.history.undo import undo
from saanphaen.workflows.plans.content.models import ContentChange
from saanphaen.workflows.plans.content.objects.kinds import Indicator
from tests.support.data.catalogue import NAME, SOURCE, UNIT
from tests.support.plans.editions import Plan


@pytest.fixture
def plan(story):
    return Plan(story)


@pytest.mark.both_databases
def test_a_sealed_edition_keeps_its_value_while_the_working_copy_is_told_of_changes(plan):
    first = plan.record(100)
    plan.do(add_indicator, "k", first)
    assert (plan.body.name, plan.body.unit, plan.body.source) == (NAME, UNIT, SOURCE)
    assert (plan.body.baseline.value, plan.body.baseline.year, plan.offered()) == (100, plan.year - 1, {})
    plan.submit()
    sealed = plan.do(queries.edition_content, 1).file

    plan.record(105)
    revision, newer = plan.last(Batch.id), plan.record(120, years_ago=0)
    latest = plan.last(Batch.id)
    assert plan.offered() == {"baseline_revised": 105, "baseline_newer": 120}
    with pytest.raises(DataChanged):
        plan.do(set_baseline_from_catalogue, "k", first)
    plan.undo_batch(revision)
    assert plan.offered() == {"baseline_newer": 120}
    plan.do(set_baseline_from_catalogue, "k", newer)
    assert (plan.body.baseline.value, plan.offered()) == (120, {})
    plan.undo_batch(latest)
    assert plan.offered() == {"baseline_withdrawn": 100}
    assert (plan.do(queries.edition_content, 1).file, plan.sealed_findings()) == (sealed, [])


def test_an_expired_baseline_needs_a_reason_that_is_sealed_without_the_newer_number(plan):
    plan.do(add_indicator, "k", plan.record(700_000, years_ago=4))
    assert plan.offered() == {"baseline_expired": None}
    plan.record(710_000, years_ago=2)
    plan.record(765_432)
    with pytest.raises(FindingsBlock, match="baseline_expired"):
        plan.submit()
    for finding in plan.updates():
        plan.do(finding_responses.answer_finding, finding.key, reason="ใช้ปีก่อนโรคระบาด")
    plan.submit()

    assert [one.answer.reason for one in plan.sealed_findings()] == ["ใช้ปีก่อนโรคระบาด"] * 2
    assert b"765" not in plan.do(queries.edition_content, 1).file


@pytest.mark.both_databases
def test_undo_restores_the_source_that_typing_removed(plan):
    plan.do(add_indicator, "k", plan.record(100))
    linked, before = plan.body, plan.last(ContentChange.id)
    plan.do(commands.change, "k", replace(linked, baseline=replace(linked.baseline, value=Decimal(7))), revision=1)
    assert (plan.body.source, plan.body.citation, plan.body.measure) == ("", None, linked.measure)
    plan.do(undo, before + 1, plan.last(ContentChange.id))
    assert plan.body == linked


@pytest.mark.both_databases
def test_only_values_of_the_own_catalogues_are_suggested_and_accepted(plan):
    district, women = plan.record(5, area="5205"), plan.record(60, dimensions={"เพศ": "หญิง"})
    total, foreign = plan.record(100), plan.record(9, catalogue="TH-50")

    def suggested(name, area):
        found = plan.do(lambda uow, _key: choices.suggest_baselines(uow.session, ["TH-52"], Indicator(name=name), area))
        return found[0].key if found else None

    assert [suggested(f"{NAME}เพิ่มขึ้น", area) for area in ("TH-52", "5205", "5206")] == [total, district, None]
    assert suggested("จำนวนนักเรียน", "TH-52") is None
    for key in (foreign, "", "999:2020:1", f"{'9' * 30}:2020:1"):
        with pytest.raises(MeasureNotFound):
            plan.do(add_indicator, "k", key)
    plan.do(add_indicator, "k", district)
    assert plan.body.display_name == f"{NAME} (อ.งาว)"
    plan.do(set_baseline_from_catalogue, "k", women)
    assert plan.body.display_name == f"{NAME} · หญิง"
