"""`saanphaen plans`: register a plan that was approved before its unit adopted the installation."""

from __future__ import annotations

import datetime as dt
import shlex
from pathlib import Path
from typing import TYPE_CHECKING, Final

import click

from saanphaen.web.cli.importing.choice_options import choice_options_without, question_lines
from saanphaen.web.cli.language import use_language
from saanphaen.workflows.core.fiscal_years import to_common_year

if TYPE_CHECKING:
    from sqlalchemy.orm import Session

    from saanphaen.engine import ProcessEngine
    from saanphaen.web.core.config.settings import Settings
    from saanphaen.workflows.core.errors import DomainError
    from saanphaen.workflows.imports.readers.interpretation.choices import Choices
    from saanphaen.workflows.organization.approvals.commands import Attachment
    from saanphaen.workflows.plans.content.publication.rule import Book
    from saanphaen.workflows.plans.registration.commands import RegisterPlan
    from saanphaen.workflows.plans.registration.lists import ListFile, Lists

_FILE: Final = click.Path(exists=True, dir_okay=False, path_type=Path)
_BUDDHIST_YEARS: Final = range(2500, 2700)


@click.group("plans")
def command() -> None:
    """Register a plan that was approved on paper."""


@command.command(short_help="Register the plan in force.")
@click.option("--unit", required=True, metavar="CODE", help="The province or cluster, such as TH-55.")
@click.option(
    "--period",
    required=True,
    metavar="YEARS",
    help="The years that the plan covers, in the Buddhist era, such as 2566-2570.",
)
@click.option(
    "--approved-on", required=True, metavar="DATE", help="The approval date in ISO format, such as 2022-04-05."
)
@click.option("--letter", required=True, help="The number of the approval letter.")
@click.option("--projects", type=_FILE, help="The file that lists the plan's projects.")
@click.option("--indicators", type=_FILE, help="The file that lists the plan's indicators.")
@click.option(
    "--book",
    type=_FILE,
    help="The complete plan document. It becomes public if a search finds no citizen number in it.",
)
@click.option("--supersedes", default="", metavar="KEY", help="The mistaken registration that this one replaces.")
@choice_options_without("period")
@click.option(
    "--choose-indicators",
    multiple=True,
    metavar="KEY=VALUE",
    help="Answer a question about the indicator list. The other reading options apply to the project list.",
)
@click.option(
    "--funder",
    "funders",
    multiple=True,
    metavar="SOURCE=FUNDER",
    help="Say who pays for a funding source of the project list: province, cluster, ministry or other.",
)
@click.option("--json", "as_json", is_flag=True, help='Print {"plan": KEY}.')
def register(
    *,
    unit: str,
    period: str,
    approved_on: str,
    letter: str,
    projects: Path | None,
    indicators: Path | None,
    book: Path | None,
    supersedes: str,
    as_json: bool,
    choices: Choices,
    choose_indicators: tuple[str, ...],
    funders: tuple[str, ...],
) -> None:
    """Register and publish a plan that was approved on paper. Its content becomes read-only.

    The command prints the plan's key, which you can pass to `saanphaen content show`. Counts, totals and notes about
    the imported lists go to standard error, and so does whether the book is public or stays private.
    The audit log records your system account.
    """
    from saanphaen.web.cli.context import open_installation, read_settings, switch_to_service_account
    from saanphaen.web.cli.output import print_as_json, print_line
    from saanphaen.web.organization.accounts.account_log import operator_name
    from saanphaen.web.plans.attachments.personal_data import book_facts
    from saanphaen.web.plans.registration.labels import list_facts, total_facts
    from saanphaen.workflows.core.errors import DomainError
    from saanphaen.workflows.core.thai import tidy
    from saanphaen.workflows.imports.readers.sheets import MAX_FILE_BYTES
    from saanphaen.workflows.plans.content.imports.lines import ListKind
    from saanphaen.workflows.plans.registration.commands import RegisterPlan
    from saanphaen.workflows.plans.registration.lists import read_lists
    from saanphaen.workflows.plans.registration.period import FiscalYearRange
    from saanphaen.workflows.plans.registration.queries import check_unit

    unit = unit.strip().upper()
    day = _parse_approval_date(approved_on)
    operator = operator_name()
    settings = read_settings()
    paths = {ListKind.PROJECTS: projects, ListKind.INDICATORS: indicators}
    answers = {
        ListKind.PROJECTS: choices,
        ListKind.INDICATORS: dict(assignment.rpartition("=")[::2] for assignment in choose_indicators),
    }
    files = {
        kind: _read_file(path, MAX_FILE_BYTES)._replace(choices=answers[kind]) for kind, path in paths.items() if path
    }
    book_file = _read_file(book, settings.largest_file) if book else None
    if book_file:
        switch_to_service_account(settings)  # the service must be able to read the stored file
    with use_language(None), open_installation() as engine:
        try:
            years = FiscalYearRange.parse(period)
            with engine.reading() as read:
                check_unit(read, read.actor, unit)
                lists = read_lists(read.session, unit, years, files)
                confirmed = _confirmed_funders(read.session, lists, funders)
            registration = RegisterPlan(
                unit=unit,
                period=years,
                approved_on=day,
                letter=tidy(letter),
                lists=lists,
                supersedes=supersedes,
                funders=confirmed,
                book=_store_book(book_file.name, book_file.data) if book_file else None,
            )
            key, books = _register(engine, settings, registration, operator)
        except DomainError as error:
            raise _to_cli_error(error) from error
        for label, text in (*total_facts(registration), *list_facts(registration), *book_facts(books)):
            for line in text.replace("\u00a0", " ").splitlines():
                click.echo("".join(filter(str.isprintable, f"{label}: {line}")), err=True)
    if as_json:
        print_as_json({"plan": key})
    else:
        print_line(key)


def _confirmed_funders(session: Session, lists: Lists, options: tuple[str, ...]) -> tuple[tuple[str, str], ...]:
    """Return each source with the funder that an option names. Stop if a source that needs an answer has none."""
    from saanphaen.workflows.core.money import format_baht
    from saanphaen.workflows.core.typed_values.funding_sources import Funder
    from saanphaen.workflows.plans.content.objects.funder_proposals import source_key
    from saanphaen.workflows.plans.content.objects.rows import read_file
    from saanphaen.workflows.plans.content.storage.funder_answers import FundersUnconfirmed, funding_sources

    chosen = {source_key(source): funder for source, _equals, funder in (option.rpartition("=") for option in options)}
    if not set(chosen.values()) <= set(Funder):
        message = f"Expected SOURCE=FUNDER, where the funder is one of {', '.join(Funder)}."
        raise click.BadParameter(message, param_hint="--funder")
    sources = {
        source_key(source.text): source for source in funding_sources(session, read_file(lists.content.encode()))
    }
    unanswered = [source for key, source in sources.items() if key not in chosen and source.answer is None]
    for source in unanswered:
        text = "".join(filter(str.isprintable, source.text))
        answer = shlex.quote(f"{text}={source.proposed or '|'.join(Funder)}")
        click.echo(f"  --funder {answer}  # {format_baht(source.satang)} baht", err=True)
    if unanswered:
        raise FundersUnconfirmed(
            "Expected a funder for each source above. Check the options and add them.", field="funder"
        )
    return tuple((source.text, chosen[key]) for key, source in sources.items() if key in chosen)


def _register(
    engine: ProcessEngine, settings: Settings, registration: RegisterPlan, operator: str
) -> tuple[str, list[Book]]:
    """Register the plan, and return its key and the books that are meant for the public."""
    from saanphaen.web.core.composition import file_store
    from saanphaen.workflows.organization.approvals.requests import run_as_operator
    from saanphaen.workflows.plans.content.publication.rule import books_of
    from saanphaen.workflows.plans.content.publication.searches import search_file
    from saanphaen.workflows.plans.content.publication.tasks import update_task
    from saanphaen.workflows.plans.registration.queries import current_registrations

    if registration.book and settings.public_site:
        stored = registration.book.stored
        search_file(engine, file_store(settings), stored.sha256, stored.media_type)
    with engine.unit_of_work() as uow:
        run_as_operator(uow, registration, operator=operator)
        document = current_registrations(uow.session, [registration.unit])[0].document
        books = books_of(uow.session, document, 1) if settings.public_site else []
        if books:
            update_task(uow, document)
        return document.plan_key, books


def _parse_approval_date(text: str) -> dt.date:
    if text[:4].isdecimal() and int(text[:4]) in _BUDDHIST_YEARS:
        suggestion = f"{to_common_year(int(text[:4]))}{text[4:]}"
        message = f"Expected a Gregorian year, but {text[:4]} is of the Buddhist era. Write {suggestion}."
        raise click.BadParameter(message, param_hint="--approved-on")
    try:
        return dt.date.fromisoformat(text)
    except ValueError as error:
        raise click.BadParameter("Expected an ISO date, such as 2022-04-05.", param_hint="--approved-on") from error


def _read_file(path: Path, limit: int) -> ListFile:
    from saanphaen.workflows.plans.registration.lists import ListFile

    with path.open("rb") as file:
        return ListFile(path.name, file.read(limit + 1))


def _store_book(name: str, data: bytes) -> Attachment:
    from io import BytesIO

    from saanphaen.web.cli.context import adopt_data_folder, read_settings
    from saanphaen.web.core.composition import file_store
    from saanphaen.workflows.core.errors import DomainError
    from saanphaen.workflows.core.files.kinds import KIND_OF_TYPE
    from saanphaen.workflows.core.files.names import clean_name
    from saanphaen.workflows.organization.approvals.commands import Attachment

    adopt_data_folder(read_settings())
    try:
        incoming = file_store(read_settings()).receive(BytesIO(data), name=name)
    except DomainError as error:
        error.facts["field"] = "book"
        raise
    incoming.keep()
    return Attachment(clean_name(name, KIND_OF_TYPE[incoming.stored.media_type]), incoming.stored)


def _to_cli_error(error: DomainError) -> click.ClickException:
    """Print any open questions, and return an error that names the option to correct."""
    from saanphaen.web.plans.registration.labels import describe_registration_error
    from saanphaen.workflows.imports.errors import QuestionsOpen

    field = str(error.facts.get("field", ""))
    from saanphaen.web.core.text.imports.doubts import doubt_lines

    earlier = error.facts.get("registered")
    questions = error.questions if isinstance(error, QuestionsOpen) else ()
    for question in questions:
        lines = question_lines(question, field)
        choice = question.choice
        if field == "indicators":
            answers = (shlex.quote(f"{choice.key}={value}") for value in choice.options or [choice.value])
            lines = [
                lines[0],
                *(f"  - {row}" for row in doubt_lines(question.findings)),
                *(f"  --choose-indicators {answer}" for answer in answers),
            ]
        click.echo("\n".join(lines), err=True)
    option = f"--{field.replace('_', '-')}: " if field else ""
    message = describe_registration_error(error) if "file_name" in error.facts else error.message
    remedy = f" To supersede it, add --supersedes {earlier}" if earlier else ""
    return click.ClickException(f"{option}{message}{remedy} [{error.code}]")
