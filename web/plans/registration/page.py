"""Describes a registration for the plan page, the audit pages and the confirmation page.

A registration records a plan that was approved before the unit began to use the application. A later registration can
supersede it to correct a mistake.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass

from flask import url_for
from flask_babel import gettext as _
from flask_login import current_user

from saanphaen.web.core.composition import Reading, current_or_new_reading, directory
from saanphaen.web.core.display.change_authors import describe_command_line_author
from saanphaen.web.core.display.provenance import confirmation_warning_in
from saanphaen.web.core.text.formatting import date_time, long_date
from saanphaen.web.core.text.translated_names import translated
from saanphaen.web.core.text.years import format_years_in
from saanphaen.web.organization.approvals.descriptions import CommandDescription
from saanphaen.web.plans.attachments.personal_data import attachment_concerns
from saanphaen.web.plans.registration.labels import list_facts, total_facts
from saanphaen.workflows.core.form_values import as_day, text
from saanphaen.workflows.organization.approvals.commands import command_of
from saanphaen.workflows.organization.approvals.queries import may_read
from saanphaen.workflows.organization.units import get_unit
from saanphaen.workflows.plans.registration.commands import RegisterPlan
from saanphaen.workflows.plans.registration.queries import (
    RegisteredPlan,
    current_registrations,
    find_registered,
    registrable_units,
    successor_of,
)


@dataclass(frozen=True, slots=True)
class RegistrationView:
    """A registration as a signed-in person sees it."""

    source: str
    facts: Sequence[tuple[str, str]]
    successor_url: str
    request_url: str
    correction_url: str


def registration_view(plan_key: str) -> RegistrationView:
    """Return the source and totals of a registered plan, with the links that the reader may follow."""
    with current_or_new_reading() as read:
        registration = find_registered(read.session, plan_key)
        assert registration is not None
        request = registration.request
        successor = successor_of(read.session, registration.document)
        command = command_of(request)
        assert isinstance(command, RegisterPlan)
        names = directory().names_then(read.session, {request.asked_by, request.answered_by or ""})
        recorder = (
            describe_command_line_author(request.operator)
            if request.operator
            else names.shown(request.asked_by, request.asked_at)
        )
        registered_at = registration.cycle.opened_at
        facts = [*_letter_facts(read, command), (_("Registered on"), date_time(registered_at))]
        if request.answered_by:
            parts = (names.shown(request.answered_by, registered_at), confirmation_warning_in(read, request.id))
            facts.append((_("Checked by"), " · ".join(filter(None, parts))))
        reads_request = may_read(current_user.actor.groups, request.unit)
        may_correct = successor is None and request.unit in registrable_units(read, current_user.actor)
        return RegistrationView(
            source=_("Recorded from letter %(letter)s by %(who)s.", letter=command.letter, who=recorder),
            facts=[*facts, *total_facts(command)],
            successor_url=_plan_url(successor) if successor else "",
            request_url=url_for("confirmations.show", number=request.id) if reads_request else "",
            correction_url=url_for("registration.new", again=request.id, supersedes=plan_key) if may_correct else "",
        )


def describe_registration(read: Reading, command: RegisterPlan) -> CommandDescription:
    """Return the facts that the confirming person compares with the letter and the book."""
    current = current_registrations(read.session, [command.unit])
    result = next((registration for registration in current if command_of(registration.request) == command), None)
    return CommandDescription(
        facts=[*_letter_facts(read, command), *total_facts(command), *list_facts(command)],
        effect=_("The plan is frozen, and its book and projects appear on the public site."),
        result_url=_plan_url(result) if result else "",
        form_url=url_for("registration.new"),
        warnings=() if result else attachment_concerns(read, command.book),
    )


def trail_facts(read: Reading, details: Mapping[str, object]) -> Iterator[str]:
    """Yield the letter and the people that an audit trail entry of a registration names."""
    if letter := text(details, "letter"):
        yield f"{_('Number of the approval letter')}: {letter}"
        yield f"{_('Approval date')}: {long_date(as_day(details['approved_on']))}"
    if operator := text(details, "operator"):
        yield describe_command_line_author(operator)
    if person := text(details, "confirmed_by"):
        yield f"{_('Checked by')}: {directory().names_then(read.session, {person}).shown(person, read.now)}"


def _letter_facts(read: Reading, command: RegisterPlan) -> Iterator[tuple[str, str]]:
    yield _("Plan of"), translated(get_unit(read.session, command.unit).name_th)
    yield _("Plan period"), format_years_in(command.period.text)
    yield _("Approval date"), long_date(command.approved_on)
    yield _("Number of the approval letter"), command.letter
    if command.supersedes and (earlier := find_registered(read.session, command.supersedes)):
        yield _("Supersedes"), translated(earlier.document.title)


def _plan_url(registered: RegisteredPlan) -> str:
    return url_for("plans.plan", cycle=registered.cycle.code, unit=registered.document.unit)
