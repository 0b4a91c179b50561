"""`saanphaen opinions`: list consultation rounds, and import or export their opinions."""

from __future__ import annotations

import json
from dataclasses import asdict
from pathlib import Path
from typing import TYPE_CHECKING, Final

import click

from saanphaen.web.cli.importing.choice_options import choice_options
from saanphaen.web.cli.language import language_option, use_language
from saanphaen.web.cli.output import print_as_json, print_line, print_table, stage_progress

if TYPE_CHECKING:
    from collections.abc import Sequence

    from sqlalchemy.orm import Session

    from saanphaen.web.participation.opinions.import_review import OpinionImportReview
    from saanphaen.workflows.imports.readers.interpretation.choices import Choices
    from saanphaen.workflows.participation.opinions.intake.exporting import ExportedOpinion
    from saanphaen.workflows.participation.opinions.rounds import Round

_EXPORT_FORMATS: Final = ("csv", "xlsx", "json")
_SUBMISSION_METHODS: Final = ("paper", "meeting", "line", "agency", "invited", "public")
_MAX_SUGGESTED_ROUNDS: Final = 20
_round_option = click.option(
    "--round",
    "key",
    required=True,
    metavar="KEY",
    help="The round, as CYCLE/UNIT/NUMBER. Omit /NUMBER for the plan's newest round.",
)
_json_option = click.option("--json", "as_json", is_flag=True, help="Print the result as JSON.")


@click.group("opinions")
def command() -> None:
    """Import and export opinions from consultations.

    A plan is consulted on in numbered rounds. Identify a round by its key, such as FY2571-NEW/TH-50/1. Omit the number
    for the plan's newest round.
    """


@command.command()
@_json_option
@language_option
def rounds(*, as_json: bool, language: str | None) -> None:
    """List consultation rounds and keys, newest first."""
    from flask_babel import gettext as _

    from saanphaen.web.cli.context import open_installation
    from saanphaen.workflows.participation.opinions.listing import answer_progress
    from saanphaen.workflows.participation.opinions.rounds import all_rounds

    with open_installation() as engine, engine.reading() as read:
        consultation_rounds = all_rounds(read.session)
        counts = answer_progress(read.session, [round_.id for round_ in consultation_rounds], [])
        # `answer_progress` gives (answered, total), and the rows show the total first.
        rows = [
            (round_.key, round_.document.title, round_.takes_opinions, *counts[round_.id][::-1])
            for round_ in consultation_rounds
        ]
    if as_json:
        print_as_json([dict(zip(("key", "plan", "open", "opinions", "answered"), row, strict=True)) for row in rows])
        return
    with use_language(language):
        headings = ["KEY", _("Plan"), _("Open for opinions"), _("Opinions"), _("Opinions answered")]
        print_table(
            "", headings, [(*row[:2], _("yes") if row[2] else _("no"), *row[3:]) for row in rows], right=headings[3:]
        )


@command.command("import")
@click.argument("file", type=click.Path(exists=True, dir_okay=False, path_type=Path))
@_round_option
@click.option(
    "--way",
    type=click.Choice(_SUBMISSION_METHODS),
    default="paper",
    show_default=True,
    help="How the opinions were received, for rows that do not say.",
)
@click.option("--dry-run", is_flag=True, help="Show what would change, without saving anything.")
@choice_options
@_json_option
@language_option
def import_(
    *, file: Path, key: str, way: str, choices: Choices, dry_run: bool, as_json: bool, language: str | None
) -> None:
    """Import opinions into a consultation round.

    FILE may have up to 50,000 rows, which are imported in one transaction. Importing the same file again adds only new
    rows. Columns with people's names and personal numbers are discarded. If some rows cannot be imported, the others
    are imported and the exit status is 1.
    """
    from flask_babel import gettext as _

    from saanphaen.web.cli.context import open_installation
    from saanphaen.web.cli.importing.common import begin_import, read_rows, report_unreadable
    from saanphaen.web.cli.importing.read import findings_as_json
    from saanphaen.web.participation.opinions.import_review import OpinionImportReview
    from saanphaen.web.participation.opinions.import_store import OpinionReader, apply_opinions, prepare_opinions
    from saanphaen.workflows.imports.models import ImportKind
    from saanphaen.workflows.imports.readers.formats.format_detection import load_file, open_file
    from saanphaen.workflows.imports.readers.interpretation.choices import reads_hidden

    with use_language(language):
        with open_installation() as engine, stage_progress() as report_progress, report_unreadable(file):
            report_progress(_("Reading …"), 0, 0)
            with engine.reading() as read:
                cells = open_file(load_file(file), with_hidden=reads_hidden(choices))
                round_ = _require_round(read.session, key)
                key, office = round_.key, round_.document.unit
                parsed = read_rows(read.session, OpinionReader(way), cells, choices, office=office, dry_run=dry_run)
                prepared = prepare_opinions(read.session, parsed.content, round_)
            report_progress(_("Reading …"), 1, 1)
            if dry_run:
                review = OpinionImportReview(prepared.checked.rows, prepared.content.findings)
            else:
                with engine.unit_of_work() as uow:
                    round_ = _require_round(uow.session, key)
                    stored = begin_import(uow, ImportKind.OPINIONS, str(round_.id), file, parsed)
                    review = apply_opinions(
                        uow, stored, round_, prepared, lambda done, total: report_progress(_("Saving …"), done, total)
                    )
                    if review.counts["new"]:
                        uow.session.add(stored)
        if as_json:
            rows = [
                {"at": asdict(row.line.at), "state": row.import_outcome, "about": row.about} for row in review.lines
            ]
            findings = findings_as_json(prepared.content.findings)
            print_as_json(
                {"round": key, "done": not dry_run, "counts": review.counts, "lines": rows, "findings": findings}
            )
        else:
            _print_review(review)
            outcome = _("Nothing has been changed.") if dry_run else _("The list has been imported into the register.")
            print_line(f"{key}: {outcome}")
    # "left" counts the rows that could not be imported.
    click.get_current_context().exit(1 if review.counts["left"] else 0)


@command.command()
@click.argument("file", required=False, type=click.Path(dir_okay=False, allow_dash=True, path_type=Path))
@_round_option
@click.option(
    "--format",
    "form",
    type=click.Choice(_EXPORT_FORMATS),
    help="The output format. Default: the extension of FILE, or csv without FILE.",
)
@_json_option
@click.option(
    "--language",
    type=click.Choice(["th", "en"]),
    default="th",
    show_default=True,
    help="The language of the table's labels.",
)
def export(*, file: Path | None, key: str, form: str | None, as_json: bool, language: str) -> None:
    """Export a round's opinions with their answers.

    The output goes to FILE, or to standard output. People's names and personal numbers are masked. Opinions that are
    held for moderation, withheld or withdrawn are exported without their text.
    """
    from flask_babel import gettext as _

    from saanphaen.web.cli.context import open_installation
    from saanphaen.workflows.participation.opinions.intake.exporting import export_opinions

    if as_json:
        form = "json"
    elif not form:
        extension = file.suffix[1:].lower() if file else ""
        form = extension or "csv"
    if form not in _EXPORT_FORMATS:
        raise click.UsageError(f"Expected a FILE that ends in .csv, .xlsx or .json, but got .{form}; or say --format.")
    with (
        use_language(language),
        open_installation() as engine,
        engine.reading() as read,
        stage_progress() as report_progress,
    ):
        round_ = _require_round(read.session, key)
        report_progress(_("Reading …"), 0, 0)
        content = _serialise_opinions(round_.key, list(export_opinions(read.session, round_)), form)
        report_progress(_("Reading …"), 1, 1)
    with click.open_file(str(file or "-"), "wb") as out:
        out.write(content)


def _serialise_opinions(key: str, opinions: Sequence[ExportedOpinion], export_format: str) -> bytes:
    from saanphaen.web.participation.opinions.exports import as_sheet
    from saanphaen.workflows.core.spreadsheets import as_csv, as_workbook

    if export_format != "json":
        sheet = as_sheet(key, opinions)
        return as_csv(sheet) if export_format == "csv" else as_workbook([sheet])
    rows = [{name: str(value) or None for name, value in asdict(opinion).items()} for opinion in opinions]
    return json.dumps({"round": key, "rows": rows}, ensure_ascii=False, indent=2).encode() + b"\n"


def _require_round(session: Session, key: str) -> Round:
    """Return the round with this key, or fail with a list of keys that begins with the same unit's rounds."""
    from contextlib import suppress

    from saanphaen.workflows.participation.opinions.rounds import all_rounds, get_round
    from saanphaen.workflows.plans.errors import PlanNotFound

    with suppress(PlanNotFound):
        if key.isprintable():
            return get_round(session, key.strip().rstrip("/"))
    suggestions = sorted(all_rounds(session), key=lambda round_: round_.document.unit not in key.upper())[
        :_MAX_SUGGESTED_ROUNDS
    ]
    hint = (
        f"`saanphaen opinions rounds` lists them: {', '.join(round_.key for round_ in suggestions)}"
        if suggestions
        else "None has begun"
    )
    raise click.ClickException(f"Expected the key of a round of consultation, but got {key!r}. {hint}.")


def _print_review(review: OpinionImportReview) -> None:
    from saanphaen.web.core.text.imports.spreadsheets import describe_row_location
    from saanphaen.web.participation.opinions.import_review import COUNT_LABELS

    for notice in review.notices():
        print_line(notice)
    for row in review.lines:
        if remarks := review.remarks(row):
            print_line(f"{describe_row_location(row.line.at)}: {' '.join(remarks)}")
    for kind, count in review.counts.items():
        print_line(f"{COUNT_LABELS[kind]}: {count}")
