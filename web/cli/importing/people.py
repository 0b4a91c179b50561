"""`saanphaen people`: import people and offices into the staff register.

A proposal lists what a staff list would change. Its `terms` are appointments to positions, `whys` holds the reason for
each rejected row by index, and `gone` lists the current appointments that the list lacks.
"""

from __future__ import annotations

from pathlib import Path
from typing import TYPE_CHECKING

import click

from saanphaen.web.cli.importing.choice_options import choice_options
from saanphaen.web.cli.language import language_option, use_language
from saanphaen.web.cli.output import print_as_json, print_line

if TYPE_CHECKING:
    from collections.abc import Mapping

    from sqlalchemy.orm import Session

    from saanphaen.web.cli.importing.people_choices import StaffImportFlags
    from saanphaen.workflows.imports.readers.interpretation.choices import Choices
    from saanphaen.workflows.imports.readers.kinds.staff import StaffList
    from saanphaen.workflows.imports.store import ParsedFile
    from saanphaen.workflows.organization.staff_import.applying import StaffImportResult
    from saanphaen.workflows.organization.staff_import.preview import StaffImportChoices, StaffImportProposal


@click.group("people")
def command() -> None:
    """Import people with their offices and positions."""


@command.command("import")
@click.argument("file", type=click.Path(exists=True, dir_okay=False, path_type=Path))
@click.option(
    "--province",
    help="The list's province or cluster, such as TH-52, or TH for the whole country."
    " Default: the province named by most of its offices.",
)
@click.option("--dry-run", is_flag=True, help="Show what would change, without saving anything.")
@click.option(
    "--returned", type=click.Path(dir_okay=False, path_type=Path), help="Write the rejected rows to this .xlsx file."
)
@click.option("--planner", multiple=True, metavar="NAME", help="Give this person the office's planning role.")
@click.option("--leave-out", multiple=True, metavar="NAME", help="Do not import this person.")
@click.option(
    "--secretary", metavar="NAME", help="Appoint this person as secretary of the unit's committee, if it has none."
)
@click.option(
    "--answer",
    multiple=True,
    metavar="KEY=VALUE",
    help="Answer a question about the register, as the command prints it.",
)
@click.option(
    "--same",
    multiple=True,
    metavar="NEW=OLD",
    help="The person or office named NEW in the list is the one named OLD in the register.",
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
    answer: tuple[str, ...],
    same: tuple[str, ...],
    language: str | None,
    choices: Choices,
) -> None:
    """Import people, offices and positions from a staff list.

    People who already exist are updated where the list differs. People missing from the list keep their positions. If
    some rows are rejected, the others are imported and the exit status is 1.

    If a new person or office is similar to a registered one that the list lacks, nothing is imported. The command
    prints both with the options that answer, and exits with 1.

    People whose job title shows no planning duties are skipped. In a terminal, the command asks you to choose a planner
    for each office that would have none, and the committee's secretary. NAME is a full name or an email address from
    the list.
    """
    from flask_babel import gettext as _

    from saanphaen.web.cli.importing.people_choices import StaffImportFlags, at_terminal
    from saanphaen.web.cli.importing.people_questions import question_lines
    from saanphaen.workflows.organization.staff_import.applying import StaffPairsOpen

    flags = StaffImportFlags(
        planner, leave_out, secretary, answer, same, prompts=at_terminal() and not (dry_run or as_json)
    )
    with use_language(language):
        proposal, applied, province_code = _import_staff(file, province, flags, choices, dry_run=dry_run)
        if returned is not None and proposal.whys:
            _write_rejected_rows(returned, proposal)
        if as_json:
            print_as_json(_as_json(proposal, province_code, is_applied=applied is not None))
        else:
            _print_proposal(proposal, applied)
        for line in question_lines(proposal):
            click.echo(line, err=True)
        if proposal.open_pairs and not dry_run:
            raise click.ClickException(f"{_(StaffPairsOpen.user_message)} [{StaffPairsOpen.code}]")
    ctx.exit(1 if proposal.whys else 0)


def _import_staff(
    file: Path, province: str | None, flags: StaffImportFlags, choices: Choices, *, dry_run: bool
) -> tuple[StaffImportProposal, StaffImportResult | None, str]:
    """Import a staff list. Return the proposal, the applied changes (None if nothing is stored) and the province."""
    from saanphaen.web.cli.context import open_installation, read_settings
    from saanphaen.web.cli.importing.common import begin_import
    from saanphaen.web.core.text.imports.causes import file_notices
    from saanphaen.web.organization.accounts.account_log import operator_name
    from saanphaen.web.organization.accounts.address_changes import StoredAccounts
    from saanphaen.web.organization.accounts.invites.link_emails import has_mail
    from saanphaen.web.organization.staffing.confirmations import unreachable_message
    from saanphaen.web.organization.staffing.staff_import.store import earlier_choice, finish_import, load_staff
    from saanphaen.workflows.imports.models import ImportKind
    from saanphaen.workflows.organization.positions.term_history import record_import_operator
    from saanphaen.workflows.organization.staff_import.applying import StaffMatcher, import_staff_list
    from saanphaen.workflows.organization.staffing.accounts import connect_accounts
    from saanphaen.workflows.organization.staffing.undo_record import recording_staff
    from saanphaen.workflows.organization.structure.office_listener import announce_offices

    with open_installation() as engine:
        with engine.reading() as reading:
            parsed = _read_staff_file(reading.session, file, province, choices, dry_run=dry_run)
        staff_list = load_staff(parsed.content)
        for notice in file_notices(staff_list.findings):
            click.echo(notice, err=True)
        province_code = province or _province_of(staff_list)
        matcher = StaffMatcher(staff_list, province_code)

        def preview(choice: StaffImportChoices) -> StaffImportProposal:
            with engine.reading() as reading:
                # `may=bool` is a permission check that allows everything, because the operator has full rights.
                return matcher.propose(reading.session, choice, may_staff=bool, now=reading.now)

        with engine.reading() as reading:
            earlier = earlier_choice(reading.session, province_code, staff_list.lines)
        if not dry_run and (elsewhere := preview(earlier).elsewhere) is not None:
            raise click.ClickException(f"Expected a list of {province_code}, but it seems to be about {elsewhere}.")
        choice = flags.choose(earlier, staff_list.lines, preview)  # no transaction is open while it prompts
        proposal = preview(choice)
        if dry_run or proposal.open_pairs:
            return proposal, None, province_code
        connect_accounts(engine, StoredAccounts(read_settings()))
        with engine.unit_of_work() as uow:
            stored = begin_import(uow, ImportKind.STAFF, province_code, file, parsed)
            with recording_staff(uow, stored):
                applied = import_staff_list(
                    uow.session,
                    staff_list,
                    province_code,
                    choice,
                    matcher=matcher,
                    may_staff=bool,
                    reason=file.name,
                    actor=uow.actor,
                    now=uow.now,
                )
            announce_offices(uow, province_code, *applied.proposal.changed_units)
            if applied.new or applied.changed or applied.ended or proposal.renamed_offices or flags.answers:
                finish_import(stored, choice, applied, now=uow.now)
                uow.session.add(stored)
                record_import_operator(uow.session, province_code, operator_name(), actor=uow.actor, now=uow.now)
            may_email_links = bool(applied.people_with_new_email) and has_mail(read_settings())
            accounts = StoredAccounts(read_settings(needs_secret_key=may_email_links))
            updates = accounts.update(uow, applied.renamed, applied.people_with_new_email)
    if updates.unreachable:
        click.echo(unreachable_message(updates.unreachable), err=True)
    return applied.proposal, applied, province_code


def _read_staff_file(
    session: Session, file: Path, province: str | None, choices: Choices, *, dry_run: bool
) -> ParsedFile:
    from saanphaen.web.cli.importing.common import read_rows, report_unreadable
    from saanphaen.web.organization.staffing.staff_import.store import StaffReader
    from saanphaen.workflows.core.places.geography import NATION, clusters, provinces
    from saanphaen.workflows.imports.readers.formats.format_detection import load_file, open_file
    from saanphaen.workflows.imports.readers.interpretation.choices import reads_hidden

    if province not in {None, NATION, *provinces(), *clusters()}:
        raise click.UsageError(f"Expected the code of a province, such as TH-52, but got {province!r}.")
    with report_unreadable(file):
        reader = StaffReader(province or "", file.name)
        cells = open_file(load_file(file), with_hidden=reads_hidden(choices))
        return read_rows(session, reader, cells, choices, office=province or "", dry_run=dry_run)


def _province_of(staff_list: StaffList) -> str:
    from saanphaen.workflows.organization.structure.office_names import province_named

    province_code = province_named(line.unit for line in staff_list.lines if line.unit)
    if province_code is None:
        raise click.UsageError("Expected a list whose offices name their province, but they do not: add --province.")
    return province_code


def _write_rejected_rows(file: Path, proposal: StaffImportProposal) -> None:
    from saanphaen.web.core.text.template_texts import language
    from saanphaen.web.organization.staffing.staff_import.labels import describe_rejected_line
    from saanphaen.workflows.organization.staff_import.rejected_rows import as_workbook

    reasons = {number: describe_rejected_line(number, proposal) for number in proposal.whys}
    file.write_bytes(as_workbook(proposal.lines, reasons, language=language()))


def _print_proposal(proposal: StaffImportProposal, applied: StaffImportResult | None) -> None:
    from flask_babel import gettext as _

    from saanphaen.web.core.text.imports.spreadsheets import describe_row_location
    from saanphaen.web.organization.staffing.staff_import.labels import (
        LINE_STATE_LABELS,
        describe_question,
        describe_rejected_line,
        proposed_position_title,
    )
    from saanphaen.workflows.organization.staff_import.people_matching import written_name

    roles = {
        number: proposed_position_title(term.position, proposal) for term in proposal.terms for number in term.lines
    }
    for number, line in enumerate(proposal.lines):
        detail = (
            describe_rejected_line(number, proposal)
            if number in proposal.whys
            else roles.get(number, line.position or "–")
        )
        print_line(
            f"{describe_row_location(line.at)}: {LINE_STATE_LABELS[proposal.states[number]]}:"
            f" {written_name(line)}: {detail}"
        )
    for office in proposal.offices:
        print_line(f"+ {office.name}")
    for renamed in proposal.renamed_offices:
        print_line(f"{proposal.names[renamed.code]} → {renamed.name}")
    for term in proposal.appointed:
        print_line(f"+ {proposed_position_title(term.position, proposal)}: {term.who.name}")
    for question in proposal.vacancies:
        print_line(f"? {describe_question(question, proposal)} (--{question.asked} NAME)")
    counts = ", ".join(
        f"{label} {proposal.counts[state]}" for state, label in LINE_STATE_LABELS.items() if proposal.counts[state]
    )
    print_line(counts if applied else " · ".join((counts, _("Nothing has been changed."))))


def _as_json(proposal: StaffImportProposal, province: str, *, is_applied: bool) -> Mapping[str, object]:
    from saanphaen.web.cli.importing.people_questions import questions_as_json
    from saanphaen.workflows.organization.roles import split_group

    positions = {number: split_group(term.position) for term in proposal.terms for number in term.lines}
    return {
        "province": province,
        "done": is_applied,
        "lines": [
            {
                "at": {"sheet": line.at.sheet, "row": line.at.row},
                "name": line.name,
                "state": str(proposal.states[number]),
                "role": positions[number][0] if number in positions else None,
                "office": proposal.names[positions[number][1]] if number in positions else None,
                "reason": _rejection_as_json(proposal, number),
            }
            for number, line in enumerate(proposal.lines)
        ],
        "offices": [{"name": office.name, "kind": str(office.kind)} for office in proposal.offices],
        "renamed_offices": [{"code": office.code, "name": office.name} for office in proposal.renamed_offices],
        "questions": questions_as_json(proposal),
        "gone": [{"person": appointment.person, "position": appointment.position} for appointment in proposal.gone],
        "appointed": [{"name": term.who.name, "position": term.position} for term in proposal.appointed],
        "vacant": [
            {"role": role, "office": proposal.names[office]}
            for role, office in (split_group(question.words) for question in proposal.vacancies)
        ],
    }


def _rejection_as_json(proposal: StaffImportProposal, number: int) -> Mapping[str, object] | None:
    rejection = proposal.whys.get(number)
    return (
        {"code": str(rejection.reason), "field": rejection.field or None, "text": rejection.text or None}
        if rejection
        else None
    )
