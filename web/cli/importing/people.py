"""`saanphaen people`: import people and offices into the staff register."""

from __future__ import annotations

from pathlib import Path
from typing import TYPE_CHECKING

import click

from web.cli.importing.choice_options import choice_options
from web.cli.language import language_option, speaking
from web.cli.output import say, say_json

if TYPE_CHECKING:
    from collections.abc import Mapping

    from sqlalchemy.orm import Session

    from web.cli.importing.people_choices import Flags
    from workflows.imports.readers.interpretation.choices import Choices
    from workflows.imports.store import Parsed
    from workflows.organization.staff_import.applying import Taken
    from workflows.organization.staff_import.preview import Choice, Proposal
    from workflows.organization.staff_import.reader import StaffList


@click.group("people")
def command() -> None:
    """Import people with their offices and positions."""


@command.command("import")
@click.argument("file", type=click.Path(exists=True, dir_okay=False, path_type=Path))
@click.option(
    "--province", help="The list's province, such as TH-52. Default: the province named by most of its offices."
)
@click.option("--dry-run", is_flag=True, help="Show what would change, without saving anything.")
@click.option(
    "--returned", type=click.Path(dir_okay=False, path_type=Path), help="Write the rejected rows to this .xlsx file."
)
@click.option("--planner", multiple=True, metavar="NAME", help="Give this person the office's planning role.")
@click.option("--leave-out", multiple=True, metavar="NAME", help="Do not import this person.")
@click.option(
    "--secretary", metavar="NAME", help="Appoint this person as secretary of the provincial committee, if it has none."
)
@choice_options
@click.option("--json", "as_json", is_flag=True, help="Print the result as JSON.")
@language_option
@click.pass_context
def import_(
    ctx: click.Context,
    *,
    file: Path,
    province: str | None,
    dry_run: bool,
    returned: Path | None,
    as_json: bool,
    planner: tuple[str, ...],
    leave_out: tuple[str, ...],
    secretary: str | None,
    language: str | None,
    choices: Choices,
) -> None:
    """Import people, offices and positions from a staff list.

    People who already exist are updated where the list differs. People missing from the list keep their positions. If
    some rows are rejected, the others are imported and the exit status is 1.

    People whose job title shows no planning duties are skipped. In a terminal, the command asks you to choose a planner
    for each office that would have none, and the committee's secretary. NAME is a full name or an email address from
    the list.
    """
    from web.cli.importing.people_choices import Flags, at_terminal

    flags = Flags(planner, leave_out, secretary, prompts=at_terminal() and not (dry_run or as_json))
    with speaking(language):
        proposal, applied, province_code = _import(file, province, flags, choices, dry_run=dry_run)
        if returned is not None and proposal.whys:
            _write_returned(returned, proposal)
        if as_json:
            say_json(_as_json(proposal, province_code, done=applied is not None))
        else:
            _tell(proposal, applied)
    ctx.exit(1 if proposal.whys else 0)


def _import(
    file: Path, province: str | None, flags: Flags, choices: Choices, *, dry_run: bool
) -> tuple[Proposal, Taken | None, str]:
    """Import a staff list. Return the proposal, the applied changes (None in a dry run) and the province."""
    from web.cli.context import opened, read_settings
    from web.cli.importing.common import begin_import
    from web.core.text.imports.causes import file_notices
    from web.organization.accounts.account_log import operator_name
    from web.organization.accounts.address_changes import StoredAccounts, readdress
    from web.organization.accounts.invites.link_emails import has_mail
    from web.organization.accounts.owner_notifications import note_addresses, owners_among, tell_owners
    from web.organization.staffing.staff_import.store import close, earlier_choice, load_staff
    from workflows.imports.models import ImportKind
    from workflows.notifications.kinds import WayIn
    from workflows.organization.positions.term_history import keep_operator
    from workflows.organization.staff_import.applying import compare, take
    from workflows.organization.staffing.accounts import connect_accounts
    from workflows.organization.staffing.undo_record import recording_staff
    from workflows.organization.structure.office_listener import announce_offices

    with opened() as engine:
        with engine.reading() as reading:
            parsed = _read(reading.session, file, province, choices, dry_run=dry_run)
        staff_list = load_staff(parsed.content)
        for notice in file_notices(staff_list.findings):
            click.echo(notice, err=True)
        province_code = province or _province_of(staff_list)

        def preview(choice: Choice) -> Proposal:
            with engine.reading() as reading:
                return compare(reading.session, staff_list, province_code, choice, may=bool, now=reading.now)

        with engine.reading() as reading:
            earlier = earlier_choice(reading.session, province_code, staff_list.lines)
        if not dry_run and (elsewhere := preview(earlier).elsewhere) is not None:
            raise click.ClickException(f"Expected a list of {province_code}, but it seems to be about {elsewhere}.")
        choice = flags.choose(earlier, staff_list.lines, preview)  # no transaction is open while it prompts
        if dry_run:
            return preview(choice), None, province_code
        connect_accounts(engine, StoredAccounts(read_settings()))
        with engine.unit_of_work() as uow:
            stored = begin_import(uow, ImportKind.STAFF, province_code, file, parsed)
            with recording_staff(uow, stored):
                applied = take(
                    uow.session,
                    staff_list,
                    province_code,
                    choice,
                    may=bool,
                    reason=file.name,
                    actor=uow.actor,
                    now=uow.now,
                )
            announce_offices(uow, province_code)
            if applied.new or applied.changed or applied.ended:
                close(stored, choice, applied, now=uow.now)
                uow.session.add(stored)
                keep_operator(uow.session, province_code, operator_name(), actor=uow.actor, now=uow.now)
            tell_owners(uow, owners_among(uow.session, applied.renamed), WayIn.NAME, by=uow.actor.id)
            if applied.readdressed:
                settings = read_settings(signs=has_mail(read_settings()))
                readdress(uow.session, applied.readdressed, now=uow.now, settings=settings)
                note_addresses(uow, applied.readdressed, by=uow.actor.id)
    return applied.proposal, applied, province_code


def _read(session: Session, file: Path, province: str | None, choices: Choices, *, dry_run: bool) -> Parsed:
    from web.cli.importing.common import read_rows, refusing
    from web.organization.staffing.staff_import.store import StaffReader
    from workflows.imports.readers.formats.format_detection import load_file, open_file
    from workflows.organization.geography import provinces

    if province is not None and province not in provinces():
        raise click.UsageError(f"Expected the code of a province, such as TH-52, but got {province!r}.")
    with refusing(file):
        reader = StaffReader(province or "", file.name)
        cells = open_file(load_file(file))
        return read_rows(session, reader, cells, choices, office=province or "", dry_run=dry_run)


def _province_of(staff_list: StaffList) -> str:
    from workflows.organization.structure.office_names import province_named

    province_code = province_named(line.unit for line in staff_list.lines if line.unit)
    if province_code is None:
        raise click.UsageError("Expected a list whose offices name their province, but they do not: add --province.")
    return province_code


def _write_returned(file: Path, proposal: Proposal) -> None:
    from web.core.text.template_texts import language
    from web.organization.staffing.staff_import.labels import why_words
    from workflows.organization.staff_import.rejected_rows import as_workbook

    reasons = {number: why_words(number, proposal) for number in proposal.whys}
    file.write_bytes(as_workbook(proposal.lines, reasons, language=language()))


def _tell(found: Proposal, taken: Taken | None) -> None:
    from flask_babel import gettext as _

    from web.core.text.imports.spreadsheets import place_words
    from web.organization.staffing.staff_import.labels import STATES, position_words, question_words, why_words
    from workflows.organization.staff_import.people_matching import written_name

    roles = {number: position_words(term.position, found) for term in found.terms for number in term.lines}
    for number, line in enumerate(found.lines):
        detail = why_words(number, found) if number in found.whys else roles.get(number, line.position or "–")
        say(f"{place_words(line.at)}: {STATES[found.states[number]]}: {written_name(line)}: {detail}")
    for office in found.offices:
        say(f"+ {office.name}")
    for term in found.appointed:
        say(f"+ {position_words(term.position, found)}: {term.who.name}")
    for question in found.vacancies:
        say(f"? {question_words(question, found)} (--{question.asked} NAME)")
    counts = ", ".join(f"{label} {found.counts[state]}" for state, label in STATES.items() if found.counts[state])
    say(counts if taken else " · ".join((counts, _("Nothing has been changed."))))


def _as_json(proposal: Proposal, province: str, *, done: bool) -> Mapping[str, object]:
    from workflows.organization.roles import split_group

    positions = {number: split_group(term.position) for term in proposal.terms for number in term.lines}
    return {
        "province": province,
        "done": done,
        "lines": [
            {
                "at": {"sheet": line.at.sheet, "row": line.at.row},
                "name": line.name,
                "state": str(proposal.states[number]),
                "role": positions[number][0] if number in positions else None,
                "office": proposal.names[positions[number][1]] if number in positions else None,
                "reason": _reason(proposal, number),
            }
            for number, line in enumerate(proposal.lines)
        ],
        "offices": [{"name": office.name, "kind": str(office.kind)} for office in proposal.offices],
        "gone": [{"person": appointment.person, "position": appointment.position} for appointment in proposal.gone],
        "appointed": [{"name": term.who.name, "position": term.position} for term in proposal.appointed],
        "vacant": [
            {"role": role, "office": proposal.names[office]}
            for role, office in (split_group(question.words) for question in proposal.vacancies)
        ],
    }


def _reason(proposal: Proposal, number: int) -> Mapping[str, object] | None:
    rejection = proposal.whys.get(number)
    return (
        {"code": str(rejection.reason), "field": rejection.field or None, "text": rejection.text or None}
        if rejection
        else None
    )
