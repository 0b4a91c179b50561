"""An approval applies what was shown, for a requester who still has the permission."""

from dataclasses import replace

import pytest
from sqlalchemy import select

from saanphaen.engine import Actor, InvalidArgument
from saanphaen.web.notifications.messages.template_language import BLOCKS, INLINE_PLACEHOLDERS
from saanphaen.workflows.core.calendar import CalendarChange
from saanphaen.workflows.core.calendar.working_hours import DEFAULT_HOURS
from saanphaen.workflows.core.errors import DomainError
from saanphaen.workflows.deadlines.due_dates.escalation_commands import SavePolicy
from saanphaen.workflows.deadlines.due_dates.escalation_defaults import SHIPPED_POLICIES
from saanphaen.workflows.deadlines.due_dates.escalation_policy import (
    EscalationAction,
    EscalationActionKind,
    EscalationLevel,
    parse_levels,
)
from saanphaen.workflows.deadlines.due_dates.escalation_policy_lookup import read_escalation_policies
from saanphaen.workflows.deadlines.due_dates.models import EscalationPolicyRevision
from saanphaen.workflows.deadlines.holidays.commands import ChangeCalendar
from saanphaen.workflows.notifications.template_commands import ChangeMessageText
from saanphaen.workflows.notifications.template_syntax import BLOCK_NAMES, INLINE_NAMES
from saanphaen.workflows.organization.approvals import changes
from saanphaen.workflows.organization.approvals.authors import authors_of_records
from saanphaen.workflows.organization.approvals.differences import read_differences
from saanphaen.workflows.organization.approvals.lifecycle import RequestAnswered, RequestOutdated
from saanphaen.workflows.organization.approvals.models import RequestState
from saanphaen.workflows.organization.approvals.rule_command import ChangeApprovalRule
from saanphaen.workflows.organization.models import PositionAppointment
from saanphaen.workflows.organization.safeguards.two_person_rule import set_single_administrator
from saanphaen.workflows.organization.staffing.people import CorrectPerson
from saanphaen.workflows.plans.documents.errors import NotPrinted
from saanphaen.workflows.plans.documents.form_commands import AddFormVersion
from saanphaen.workflows.plans.process.step_rule_commands import ChangeRequiredFiles
from saanphaen.workflows.processes.repairs.requests import close_request
from tests.support.organization.approval_cases import HOLIDAY, PLANNER, relaxed

FIRST, SECOND = Actor("demo-th-system-admin"), Actor("demo-th-second-admin")
SHIPPED = SHIPPED_POLICIES["default"]
ADDED = EscalationLevel(
    days=9, tells=("role:governor",), channels=("line",), acts=(EscalationAction(EscalationActionKind.RELEASE),)
)
SWAP = SavePolicy("default", SHIPPED.title, (*SHIPPED.levels[1:], ADDED), "x")
ADDITION = replace(SWAP, levels=(*SHIPPED.levels, replace(ADDED, days=20), ADDED))


def submit(engine, command=SWAP, actor=FIRST):
    with engine.unit_of_work(actor) as uow:
        return changes.submit(uow, command).request


def approve(engine, request):
    with engine.unit_of_work(SECOND) as uow:
        changes.approve(uow, request.id)


def levels(engine):
    with engine.reading() as read:
        return read_escalation_policies(read.session).policies_by_name["default"].levels


def test_an_escalation_change_shows_additions_and_removals_and_is_applied_once(staffed_engine):
    request = submit(staffed_engine)

    removed, added = read_differences(request.differences)
    assert (parse_levels(removed.before[0].code), removed.after) == (SHIPPED.levels[:1], ())
    assert (added.before, parse_levels(added.after[0].code)) == ((), (ADDED,))
    assert submit(staffed_engine).id == request.id
    approve(staffed_engine, request)
    assert levels(staffed_engine) == SWAP.levels
    with pytest.raises(RequestAnswered):
        approve(staffed_engine, request)


def test_a_request_is_outdated_if_it_would_now_change_something_else(staffed_engine):
    request = submit(staffed_engine)
    assert submit(staffed_engine, ADDITION, SECOND) is None, "additions need no approval"

    with pytest.raises(RequestOutdated):
        approve(staffed_engine, request)
    assert set(levels(staffed_engine)) == set(ADDITION.levels)


def test_the_requester_must_still_have_the_permission(staffed_engine):
    request = submit(staffed_engine)
    with staffed_engine.unit_of_work() as uow:
        for term in uow.session.scalars(select(PositionAppointment).where(PositionAppointment.person_id == FIRST.id)):
            term.valid_to = uow.now

    with pytest.raises(changes.RequesterNotAuthorized):
        approve(staffed_engine, request)
    assert levels(staffed_engine) == SHIPPED.levels


def test_records_of_the_same_instant_name_their_own_approver(staffed_engine):
    approve(staffed_engine, submit(staffed_engine))
    submit(staffed_engine, ADDITION)

    with staffed_engine.reading() as read:
        rows = read.session.scalars(select(EscalationPolicyRevision).order_by(EscalationPolicyRevision.id)).all()
        found = authors_of_records(read.session, [((row.actor, row.at, row.request_id), ["reminders"]) for row in rows])
        assert rows[0].at == rows[1].at
    assert found == [(FIRST.id, SECOND.id), (FIRST.id, "")]


def test_the_single_administrator_setting_applies_a_change_and_marks_it(staffed_engine):
    set_single_administrator(staffed_engine, enabled=True)

    assert submit(staffed_engine).was_alone
    assert levels(staffed_engine) == SWAP.levels


def test_a_request_cannot_be_marked_as_approved_without_being_applied(staffed_engine):
    request = submit(staffed_engine)

    with pytest.raises(InvalidArgument), staffed_engine.unit_of_work(SECOND) as uow:
        changes.close(uow, request.id, RequestState.APPROVED)


TEXT = ChangeMessageText("message", "th", "x", "y", 0, "x")
FORMS = AddFormVersion("", 2571, None, "arabic", "baht", "Sarabun", "", "", "", "x")
INVALID = [
    *((field, replace(TEXT, **{field: "{{x}}"})) for field in ("name", "language", "subject", "body")),
    ("body", replace(TEXT, body="")),
    *((field, replace(FORMS, **{field: "x"})) for field in ("unit", "digits", "money", "font")),
    *((field, replace(FORMS, **{field: 2027})) for field in ("from_year", "to_year")),
    *(("reason", replace(command, reason=" ")) for command in (TEXT, FORMS, ChangeRequiredFiles(relaxed("plan"), "x"))),
    ("rules", ChangeRequiredFiles(relaxed("unknown"), "x")),
    ("required", ChangeApprovalRule(("apoint",), "x")),
    ("area", ChangeCalendar(CalendarChange(add=(replace(HOLIDAY, area="TH-00"),)), "x")),
    ("closes", ChangeCalendar(CalendarChange(hours=(replace(DEFAULT_HOURS, closes=DEFAULT_HOURS.opens),)), "x")),
    ("email", CorrectPerson(PLANNER, "นายอื่น สมมติ", "no address")),
]


def test_commands_refuse_the_input_that_their_pages_refuse(staffed_engine):
    for field, command in INVALID:
        with pytest.raises(DomainError) as refused:
            submit(staffed_engine, command)
        assert refused.value.facts["field"] == field


def test_a_version_of_the_forms_must_print(staffed_engine):
    for part in ("layout", "letters", "source"):
        with pytest.raises(NotPrinted):
            submit(staffed_engine, replace(FORMS, **{part: "broken #("}))


def test_the_template_page_explains_exactly_the_allowed_placeholders():
    assert (set(INLINE_PLACEHOLDERS), set(BLOCKS)) == (INLINE_NAMES, BLOCK_NAMES)


def test_a_repair_cannot_be_closed_as_approved(staffed_engine):
    with pytest.raises(InvalidArgument), staffed_engine.unit_of_work(SECOND) as uow:
        close_request(uow, 1, RequestState.APPROVED, note="")
