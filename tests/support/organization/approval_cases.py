"""One command for each action of the two-person rule. The builders get a unit of work with the demo's people."""

import datetime as dt

from sqlalchemy import select

from saanphaen.workflows.administration.service_accounts.commands import AddServiceAccount
from saanphaen.workflows.core.calendar import CalendarChange, HolidayKind, day_of
from saanphaen.workflows.core.calendar.shipped_holidays import SeedHoliday
from saanphaen.workflows.deadlines.due_dates.escalation_commands import AssignPolicy, SavePolicy
from saanphaen.workflows.deadlines.due_dates.escalation_policy import EscalationLevel
from saanphaen.workflows.deadlines.due_dates.escalation_policy_lookup import PolicyTarget
from saanphaen.workflows.deadlines.holidays.commands import ChangeCalendar
from saanphaen.workflows.notifications.template_commands import ChangeMessageText
from saanphaen.workflows.organization.approvals.rule_command import ChangeApprovalRule
from saanphaen.workflows.organization.models import Person, PositionAppointment
from saanphaen.workflows.organization.positions.acting_orders import ActingKind
from saanphaen.workflows.organization.positions.substitute_rules import Substitutes
from saanphaen.workflows.organization.staffing.appointments import AppointPerson, IssueActingOrder
from saanphaen.workflows.organization.staffing.people import CorrectPerson
from saanphaen.workflows.organization.staffing.substitutes import ChangeSubstitutes
from saanphaen.workflows.organization.staffing.term_commands import EndTerm
from saanphaen.workflows.plans.documents.form_commands import AddFormVersion
from saanphaen.workflows.plans.editions.required_files import STEPS_WITH_FILE_RULES, Demand
from saanphaen.workflows.plans.process.step_rule_commands import ChangeBlockingFindings, ChangeRequiredFiles, RuleChange
from saanphaen.workflows.plans.seals.certificates import certificate_row
from saanphaen.workflows.plans.seals.commands import RegisterCertificate
from saanphaen.workflows.plans.seals.office_key import OfficeKey

PLANNER = "demo-th52-planner"
HOLIDAY = SeedHoliday(dt.date(2027, 12, 29), "วันหยุดพิเศษ", HolidayKind.SPECIAL)


def relaxed(code):
    return (RuleChange(STEPS_WITH_FILE_RULES[0], code, Demand.REQUIRED, Demand.FREE),)


def holding(uow, position):
    return uow.session.scalars(select(PositionAppointment).where(PositionAppointment.position == position)).first()


def acting_order(uow):
    today = day_of(uow.now)
    return IssueActingOrder(
        "province_office_head@TH-52", PLANNER, ActingKind.IN_PLACE, "1/2569", today, today, today + dt.timedelta(3)
    )


def new_address(uow):
    governor = uow.session.get_one(Person, holding(uow, "governor@TH-52").person_id)
    return CorrectPerson(governor.id, governor.name, "other@example.go.th", "x")


def new_certificate(uow):
    return RegisterCertificate("TH-55", certificate_row(OfficeKey.generate("x", uow.now).certificate, uow.now).pem)


CASES = [
    ("enclosures", lambda _: ChangeRequiredFiles(relaxed("plan"), "x")),
    ("findings", lambda _: ChangeBlockingFindings(relaxed("open_comment"), "x")),
    ("reminders", lambda _: SavePolicy("default", "x", (EscalationLevel(days=1, tells=("owner",)),), "x")),
    ("reminders", lambda _: AssignPolicy(PolicyTarget(role="agency"), "invited", "x")),
    ("days_off", lambda _: ChangeCalendar(CalendarChange(add=(HOLIDAY,)), "x")),
    ("texts", lambda _: ChangeMessageText("message", "th", "x", "y", 0, "x")),
    ("forms", lambda _: AddFormVersion("", 2571, None, "arabic", "baht", "Sarabun", "", "", "", "x")),
    ("substitutes", lambda uow: ChangeSubstitutes("governor", Substitutes(), day_of(uow.now), 0, "x")),
    ("service_account", lambda uow: AddServiceAccount("x", "TH", ("read",), "x", day_of(uow.now))),
    ("seal_certificate", new_certificate),
    ("lower_rule", lambda _: ChangeApprovalRule((), "x")),
    ("appoint", lambda uow: AppointPerson("nesdc@TH", PLANNER, day_of(uow.now))),
    ("dismiss", lambda uow: EndTerm(holding(uow, "province_strategy@TH-52").id, "x")),
    ("acting_order", acting_order),
    ("account_access", new_address),
]
