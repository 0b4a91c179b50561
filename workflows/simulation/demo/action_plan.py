"""Demo data: Lampang's action plan, whose proposals are waiting to be ranked.

An action plan is a province's ranked budget request for one fiscal year, and its envelope is the amount that the
province can expect. `UNIT` is Lampang, and `NESDC` is the position of the national planning agency.
"""

from __future__ import annotations

import datetime as dt
from dataclasses import replace
from typing import Final

from saanphaen.engine import ProcessEngine, TaskFilter, UnitOfWork
from saanphaen.workflows.budget.action_plans.process.opening import action_cycle, open_action_plans
from saanphaen.workflows.budget.action_plans.proposals.copy_projects import propose_from_plan
from saanphaen.workflows.budget.action_plans.rules.checks import edition_checks
from saanphaen.workflows.budget.action_plans.rules.overrides import override_rule
from saanphaen.workflows.core.money import MILLION_BAHT
from saanphaen.workflows.core.typed_values.funding_sources import Funder
from saanphaen.workflows.install import units_for_cycle
from saanphaen.workflows.organization.structure.installation_scope import planner_of
from saanphaen.workflows.plans.content.editing.funder_choices import confirm_funders
from saanphaen.workflows.plans.content.objects.annual_values import Evidence, Request
from saanphaen.workflows.plans.content.objects.kinds import Activity, Body, Project
from saanphaen.workflows.plans.content.objects.rule_facts import Facts, Works
from saanphaen.workflows.plans.content.objects.tree import Item
from saanphaen.workflows.plans.content.storage.cache import get_working_content
from saanphaen.workflows.plans.content.storage.funder_answers import unconfirmed_sources
from saanphaen.workflows.plans.content.storage.working_copy import edit_working_copy
from saanphaen.workflows.plans.editions.lifecycle import get_document
from saanphaen.workflows.simulation.demo.data_catalogue import UNIT
from saanphaen.workflows.simulation.demo.nation import NEIGHBOURS
from saanphaen.workflows.simulation.replay.fy2570 import NESDC
from saanphaen.workflows.simulation.replay.people import office_holder
from saanphaen.workflows.simulation.replay.sample_plans import Round, SamplePlan, SampleSpec, invented_uid, load_sample

# a fiscal year of the Buddhist Era
_YEAR: Final = 2571
ACTION_PLAN_KEY: Final = f"{action_cycle(_YEAR).code}/{UNIT}"


def add_action_plan(engine: ProcessEngine, now: dt.datetime) -> None:
    """Open the northern provinces' action plans, and let Lampang's planner enter its proposals."""
    annual_spec = load_sample(f"{UNIT}-annual")
    with engine.unit_of_work(office_holder(engine, NESDC, now).actor) as uow:
        units = units_for_cycle(uow.session, [UNIT, *NEIGHBOURS], now)
        open_action_plans(uow, _YEAR, units, envelopes={UNIT: annual_spec["envelope"] * MILLION_BAHT})
    with engine.unit_of_work(office_holder(engine, planner_of(UNIT), now).actor) as uow:
        enter_sample_proposals(uow, ACTION_PLAN_KEY, annual_spec["proposals"])
        _override_checks(uow, annual_spec["proposals"])
        (call_for_proposals,) = uow.tasks.find(TaskFilter(business_key=ACTION_PLAN_KEY, element_id="call"))
        uow.tasks.complete(call_for_proposals.id, {"asks_agencies": False})


def enter_sample_proposals(uow: UnitOfWork, plan_key: str, proposals: SampleSpec) -> None:
    """Enter invented proposals in rank order.

    A proposal with a `name` is a new project. The others are copied from the five-year plan.
    """
    new_proposals = {key: spec for key, spec in proposals.items() if "name" in spec}
    propose_from_plan(uow, plan_key, [invented_uid(UNIT, key) for key in proposals if key not in new_proposals])
    with edit_working_copy(uow, plan_key) as working_copy:
        plan = SamplePlan(working_copy.frame, Round.NEXT, {})
        plan.specs.update(new_proposals)
        for key, spec in new_proposals.items():
            for content_object in plan.items(key):
                working_copy.add(_funded_by(content_object, spec.get("ministry")))
        projects = {project.uid: project.body for project in working_copy.content().every(Project)}
        for rank, (key, spec) in enumerate(proposals.items(), 1):
            uid = invented_uid(UNIT, key)
            working_copy.change(uid, replace(projects[uid], request=_budget_request(spec, rank)))
        sources = unconfirmed_sources(uow.session, working_copy.content())
    confirm_funders(uow, plan_key, {source.key: Funder.MINISTRY for source in sources})


def _funded_by(content_object: Item[Body], ministry: str | None) -> Item[Body]:
    """Make the ministry the source of an activity's money. Other content objects are returned unchanged."""
    if not ministry or not isinstance(content_object.body, Activity):
        return content_object
    money = tuple(replace(amount, source=ministry) for amount in content_object.body.money)
    return replace(content_object, body=replace(content_object.body, money=money))


def _budget_request(spec: SampleSpec, rank: int) -> Request:
    return Request(
        **{name: spec[name] for name in ("part", "flagship", "ministry") if name in spec},
        from_plan="name" not in spec,
        order=rank,
        facts=Facts(works=Works(spec["works"]), handouts="override" in spec),
        evidence=tuple(
            Evidence(topic=topic, note="ได้รับเอกสารแล้ว (สมมติ)") for topic in spec.get("evidence", "").split()
        ),
    )


def _override_checks(uow: UnitOfWork, proposals: SampleSpec) -> None:
    """Override the check result of each proposal whose specification gives a reason for doing so."""
    document = get_document(uow.session, ACTION_PLAN_KEY)
    checks = edition_checks(uow.session, document, get_working_content(uow.session, document))
    for key, spec in proposals.items():
        if "override" in spec:
            uid = invented_uid(UNIT, key)
            (result,) = checks[uid].results
            override_rule(uow, ACTION_PLAN_KEY, uid, result.key, amount=checks[uid].amount, reason=spec["override"])
