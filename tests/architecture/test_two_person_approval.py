"""No action that needs a second person can run without one. See docs/recipes/add-an-approval-command.md."""

import ast
from contextlib import closing
from functools import cache

import pytest
from sqlalchemy import select

from saanphaen.engine import SYSTEM, Actor, Base, NotAuthorized, RepairAct, RepairPlan, RepairStep
from saanphaen.workflows import install
from saanphaen.workflows.organization.approvals import changes
from saanphaen.workflows.organization.approvals.commands import COMMANDS_BY_KIND, Command
from saanphaen.workflows.organization.approvals.differences import read_differences, text, write_differences
from saanphaen.workflows.organization.approvals.lifecycle import RequestOutdated, as_requester
from saanphaen.workflows.organization.safeguards.two_person_rule import (
    ALWAYS_TWO_PERSON,
    TWO_PERSON_DEFAULTS,
    ApprovalNeeded,
    actions_needing_approval,
    save_rule,
)
from saanphaen.workflows.simulation.replay import people
from tests.support.clock import ManualClock
from tests.support.engine.bpmn import process
from tests.support.environment.repository import ROOT
from tests.support.organization.approval_cases import CASES, PLANNER
from tests.support.security.permissions import A_FORM

FIRST, SECOND = Actor("demo-th-system-admin"), Actor("demo-th-second-admin")
each_case = pytest.mark.parametrize(("action", "build"), CASES, ids=[action for action, _ in CASES])
INDIRECTLY_GUARDED = {
    ("saanphaen.workflows.core.calendar.commands", "change_calendar"),
    ("saanphaen.workflows.core.calendar.commands", "add_holidays"),
    ("saanphaen.workflows.core.calendar.commands", "withdraw_holiday"),
    ("saanphaen.workflows.deadlines.recalculation.commands", "announce"),
    ("saanphaen.workflows.organization.safeguards.two_person_rule", "save_rule"),
}
OVERWRITE_NOTHING = {
    "paper_correction": "It only adds a note.",
    "agency_objection_letter": "It adds an objection, and is refused while another one is open.",
    "agency_objection_withdrawal": "It ends one objection, and no other can be raised while it waits.",
    "change_decision": "It adds a decision to one task, and is refused once that task has ended.",
    "change_signed_order": "It adds a decision to one task, and is refused once that task has ended.",
    "cluster_letter": "It adds an input to one task, and is refused once that task has ended.",
    "external_decision": "It adds decisions on a sealed edition, and is refused once its task has ended.",
    "register_plan": "It adds a plan. The plan that it supersedes is sealed, and can be superseded only once.",
    "wet_signature": "It stores the hash of the signed edition, and is refused if the edition has changed.",
}


@pytest.fixture(scope="module")
def engine():
    with closing(install.open_engine("sqlite://", clock=ManualClock("2026-03-02T02:00:00+00:00"))) as opened:
        with opened.unit_of_work() as uow:
            people.seed_invented_people(uow.session, uow.now)
            save_rule(uow.session, TWO_PERSON_DEFAULTS, reason="x", actor=SYSTEM, now=uow.now)
        diagram = process("one").start().user_task("a", groups="governor@TH-52", form="note").end()
        opened.deploy({"one.bpmn": diagram.xml(), "note.form": A_FORM})
        yield opened


@pytest.fixture
def uow(engine):
    with engine.trying(FIRST) as trial:
        yield trial


def records(uow):
    """Return the rows of every table that approved changes write to."""
    uow.session.flush()
    tables = [one for one in Base.metadata.tables.values() if "request_id" in one.c or one.name.startswith("org_")]
    return {table.name: uow.session.execute(select(table)).all() for table in tables}


def test_every_action_has_a_case():
    assert {action for action, _ in CASES} | {act.asked_as for act in RepairAct} == {
        *TWO_PERSON_DEFAULTS,
        *ALWAYS_TWO_PERSON,
    }


@each_case
def test_a_command_changes_nothing_until_another_administrator_approves(uow, action, build):
    before = records(uow)
    request = changes.submit(uow, build(uow)).request

    assert (request.act, request.is_waiting) == (action, True)
    assert any(row.before != row.after for row in changes.review(uow, request)[1])
    for actor in (FIRST, Actor(PLANNER), SYSTEM):
        with uow.acting_as(actor), pytest.raises(NotAuthorized):
            changes.approve(uow, request.id)
    assert records(uow) == before

    with uow.acting_as(SECOND):
        changes.approve(uow, request.id)
    if action == "lower_rule":
        assert not actions_needing_approval(uow.session)
    else:
        assert request.id in {getattr(row, "request_id", None) for rows in records(uow).values() for row in rows}


@each_case
def test_the_write_behind_a_command_cannot_be_used_directly(uow, action, build):
    with as_requester(uow):
        if action == "lower_rule":
            build(uow).apply(uow)
            assert actions_needing_approval(uow.session) == set(TWO_PERSON_DEFAULTS), (
                "a rule that one person saved removes nothing"
            )
        else:
            with pytest.raises(ApprovalNeeded):
                build(uow).apply(uow)


@pytest.mark.parametrize("build", [build for _, build in CASES], ids=[action for action, _ in CASES])
def test_a_request_needs_a_permission_that_the_register_confirms(uow, build):
    with uow.acting_as(Actor("demo-th-auditor", groups=frozenset({"system_admin@TH"}))), pytest.raises(NotAuthorized):
        changes.submit(uow, build(uow))


@each_case
def test_a_change_is_refused_if_its_before_is_not_the_one_that_was_shown(uow, action, build):
    request = changes.submit(uow, build(uow)).request
    *rows, last = read_differences(request.differences)
    request.differences = write_differences([*rows, last._replace(before=(text("an earlier value"),))])
    before = records(uow)

    with uow.acting_as(SECOND), pytest.raises(RequestOutdated):
        changes.approve(uow, request.id)

    assert (request.act, records(uow)) == (action, before)


@pytest.mark.usefixtures("engine")
def test_every_confirmed_record_names_what_it_replaces_or_overwrites_nothing():
    unmarked = {
        kind
        for kind, command in COMMANDS_BY_KIND.items()
        if issubclass(command, Command) and not command.__module__.startswith("tests.")
        if command.needs_second and command.replaces is Command.replaces
    }

    assert unmarked == OVERWRITE_NOTHING.keys()


@pytest.mark.parametrize("act", RepairAct)
def test_the_engine_refuses_a_repair_by_one_person(uow, act):
    run = uow.instances.start("one")

    with pytest.raises(ApprovalNeeded):
        uow.repairs.carry_out(RepairPlan(run.id, (RepairStep(act),)), reason="x")


@cache
def sources():
    paths = (
        path for top in ("web", "workflows") for path in (ROOT / top).rglob("*.py") if "frontend" not in path.parts
    )
    return {
        ".".join(("saanphaen", *path.relative_to(ROOT).with_suffix("").parts)): path.read_text("utf-8")
        for path in paths
    }


def uses(source, functions):
    """Return which of these (module, name) pairs a source imports, or reaches through an imported module."""
    if not any(name in source for _, name in functions):
        return set()
    nodes = list(ast.walk(ast.parse(source)))
    imported = {
        alias.asname or alias.name: f"{node.module}.{alias.name}" if isinstance(node, ast.ImportFrom) else alias.name
        for node in nodes
        if isinstance(node, ast.Import | ast.ImportFrom)
        for alias in node.names
    }
    names = {name for _, name in functions}
    attributes = (node for node in nodes if isinstance(node, ast.Attribute) and node.attr in names)
    found = {(imported.get(ast.unparse(node.value)), node.attr) for node in attributes}
    found |= {path.rpartition(".")[::2] for path in imported.values()}
    return {  # Any package above a module may export its functions.
        name
        for module, name in functions
        if any(used == name and f"{module}.".startswith(f"{owner}.") for owner, used in found)
    }


@cache
def guarded_writes():
    return INDIRECTLY_GUARDED | {
        (module, node.name)
        for module, source in sources().items()
        if " enforce_two_person_rule(" in source
        for node in ast.parse(source).body
        if isinstance(node, ast.FunctionDef)
        and node.name != "enforce_two_person_rule"
        and " enforce_two_person_rule(" in ast.unparse(node)
    }


def test_web_code_reaches_guarded_writes_only_from_commands():
    found = {
        module: names
        for module, source in sources().items()
        if module.startswith("saanphaen.web.")
        and not module.startswith(("saanphaen.web.cli.", "saanphaen.web.simulation.demo."))
        if "def apply(self, uow" not in source and (names := uses(source, guarded_writes()))
    }

    assert found == {}


@pytest.mark.parametrize(
    "source",
    [
        "from saanphaen.workflows.deadlines.due_dates.escalation_policy_changes import save_escalation_policy as save",
        "from saanphaen.workflows.plans.documents import form_versions\nform_versions.add_version()",
        "import saanphaen.workflows.deadlines.recalculation\nsaanphaen.workflows.deadlines.recalculation.announce()",
    ],
)
def test_the_search_finds_a_direct_write(source):
    assert uses(source, guarded_writes())


def test_only_the_approval_mechanism_opens_the_guards():
    opening = {
        module
        for module, source in sources().items()
        if uses(source, {("saanphaen.workflows.core.database.running_command", "applying_command")})
    }

    assert opening == {
        "saanphaen.workflows.organization.approvals.changes",
        "saanphaen.workflows.organization.approvals.differences",
    }
