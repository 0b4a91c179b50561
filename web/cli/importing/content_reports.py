"""Prints the reports of `saanphaen content` on imports and editions, as text or JSON.

A proposal lists what an import changes in a plan, and `proposal.after` is the resulting content. A guess is a name in
the file that only resembles a known one. A finding is a problem that an automatic check found. An edition is a numbered
version of a plan, which is sealed (frozen) when it is submitted.
"""

from __future__ import annotations

import hashlib
import json
from collections import Counter, defaultdict
from collections.abc import Mapping, Sequence

from flask_babel import gettext as _
from flask_babel import ngettext

from saanphaen.web.cli.importing.account import account_lines
from saanphaen.web.cli.importing.content_pairs import PairQuestion, pair_questions_as_json
from saanphaen.web.cli.importing.read import findings_as_json, show_findings
from saanphaen.web.cli.importing.read_documents import note_as_json, questions_as_json, show_questions
from saanphaen.web.cli.importing.read_interpretation import account_and_questions_as_json
from saanphaen.web.cli.output import print_as_json, print_line, print_table
from saanphaen.web.core.text.finding_kinds import by_cause
from saanphaen.web.core.text.imports.spreadsheets import FIELDS_OF_PLANS, describe_row_location
from saanphaen.web.core.text.plan_content import (
    KINDS,
    STATES,
    describe_gap,
    describe_guess,
    describe_import_cell,
    describe_missing_kinds,
)
from saanphaen.web.core.text.years import year_label
from saanphaen.web.plans.projects.importing.preview import cell_text
from saanphaen.web.plans.projects.importing.word_preview import (
    CHAPTER_STATES,
    describe_chapter_import,
    describe_skipped_opening,
    summarise_text_import,
)
from saanphaen.workflows.core.money import format_baht
from saanphaen.workflows.imports.errors import QuestionsOpen
from saanphaen.workflows.imports.readers.formats.docx.passages import Text
from saanphaen.workflows.imports.store import ParsedFile
from saanphaen.workflows.plans.content.checks.findings import ContentFinding, by_budget_impact, list_open_findings
from saanphaen.workflows.plans.content.imports.chapters import TextProposal
from saanphaen.workflows.plans.content.imports.lines import Doubt, Guess, ImportOutcomeState, ListKind
from saanphaen.workflows.plans.content.imports.preview import ListImportProposal, ProposedRow
from saanphaen.workflows.plans.content.objects.codec import to_plain
from saanphaen.workflows.plans.content.objects.tree import Content
from saanphaen.workflows.plans.content.objects.values import Kind
from saanphaen.workflows.plans.content.projects.budget_totals import unread_amounts
from saanphaen.workflows.plans.content.queries import EditionContent
from saanphaen.workflows.plans.registration.queries import RegisteredPlan
from saanphaen.workflows.plans.states import DocumentState


def print_account(parsed: ParsedFile) -> None:
    """Print what becomes of each column of numbers."""
    for line in account_lines(parsed.interpretation.account, parsed.table_kind):
        print_line(line)


def print_stopped_import(plan: str, parsed: ParsedFile) -> None:
    """Print the JSON of an import that has stopped at a question about its file."""
    interpretation = account_and_questions_as_json(parsed.interpretation, parsed.table_kind)
    print_as_json({"plan": plan, "done": False, "code": QuestionsOpen.code, "interpretation": interpretation})


def print_list_import(
    proposal: ListImportProposal,
    parsed: ParsedFile,
    questions: Sequence[PairQuestion],
    *,
    is_applied: bool,
    as_json: bool,
) -> None:
    """Print what an imported list changes in each row and cell, and what then needs fixing in the plan."""
    counts = Counter(line.state for line in proposal.lines)
    counts[ImportOutcomeState.DOUBTFUL] = sum(
        cell.state is ImportOutcomeState.DOUBTFUL for line in proposal.lines for cell in line.cells
    )
    if as_json:
        print_as_json(
            {
                "plan": proposal.after.frame.plan,
                "done": is_applied,
                "counts": {str(state): counts[state] for state in ImportOutcomeState},
                "lines": [_row_as_json(line, is_applied=is_applied) for line in proposal.lines],
                "guesses": [_guess_as_json(guess, lines, proposal) for guess, lines in proposal.guesses()],
                "open_pairs": pair_questions_as_json(questions),
                "not_in_plan": list(proposal.missing_kinds),
                "interpretation": account_and_questions_as_json(parsed.interpretation, parsed.table_kind),
                "list_findings": findings_as_json(proposal.findings),
                "findings": list(map(_finding_as_json, list_open_findings(proposal.after))),
            }
        )
        return
    doubts: defaultdict[str, list[ProposedRow]] = defaultdict(list)
    for line in proposal.lines:
        if line.state is not ImportOutcomeState.UNCHANGED:
            print_line(
                f"{describe_row_location(line.at)}: {STATES[line.state]}: {_row_name(line, proposal.after.frame.unit)}"
            )
        for cell in line.cells:
            if cell.doubt is Doubt.GUESSED:
                continue
            if cell.doubt is not None:
                doubts[describe_import_cell(cell, line.kind)].append(line)
            elif (
                line.state is ImportOutcomeState.CHANGED
                and cell.state is not ImportOutcomeState.UNCHANGED
                and cell.old != cell.new
            ):
                print_line(f"    {describe_import_cell(cell, line.kind)}")
    for message, lines in doubts.items():
        other_rows = f" (+{len(lines) - 1})" if len(lines) > 1 else ""
        print_line(f"{describe_row_location(lines[0].at)}{other_rows}: {message}")
    _show_guesses(proposal)
    if proposal.missing_kinds:
        print_line(describe_missing_kinds(proposal.missing_kinds))
    show_findings(len(proposal.lines), proposal.findings)
    _print_plan_findings(proposal.after, list_open_findings(proposal.after))
    summary = ", ".join(f"{label} {counts[state]}" for state, label in STATES.items() if counts[state])
    has_saved = is_applied and (proposal.items or proposal.removed)
    note = "" if has_saved else _("Nothing has been changed.")
    print_line(" · ".join(filter(None, (summary, note))))


def _row_name(line: ProposedRow, unit: str) -> str:
    """Return a row's name. An indicator for another area also shows the area, because names can repeat."""
    name = " ".join(line.name.split())
    place = next((cell.new for cell in line.cells if cell.field == "place"), None)
    return (
        f"{name} ({cell_text('place', place)})"
        if line.kind is ListKind.INDICATORS and place and place != unit
        else name
    )


def print_text_import(
    plan: str, proposal: TextProposal, questions: Sequence[PairQuestion], *, is_applied: bool, as_json: bool
) -> None:
    """Print which heading becomes which chapter, what happens to that chapter's text, and what is skipped."""
    report = summarise_text_import(proposal)
    doubts = _outline_doubts(proposal.text)
    if as_json:
        counts = Counter(chapter.state for chapter in proposal.chapters)
        metadata = {"plan": plan, "done": is_applied, "counts": {str(state): counts[state] for state in CHAPTER_STATES}}
        chapters = [
            chapter | {"uid": None} if chapter["state"] is ImportOutcomeState.NEW and not is_applied else chapter
            for chapter in report["chapters"]
        ]
        notes = [*map(note_as_json, proposal.text.notes), *questions_as_json(proposal.text)]
        notes += [{"code": "outline_unconfirmed", "what": doubt} for doubt in doubts]
        print_as_json(
            {
                **metadata,
                "chapters": chapters,
                "opening": report["opening"],
                "text_findings": notes,
                "open_pairs": pair_questions_as_json(questions),
            }
        )
        return
    for chapter in report["chapters"]:
        target = f" → {chapter['number']} {chapter['name']}" if chapter["number"] else ""
        print_line(
            " · ".join(
                (f"{chapter['heading']}{target}: {CHAPTER_STATES[chapter['state']]}", *describe_chapter_import(chapter))
            )
        )
    for notice in (*describe_skipped_opening(report["opening"]), *report["notices"], *doubts):
        print_line(notice)
    show_questions(proposal.text)
    if not is_applied or not proposal.changes:
        print_line(_("Nothing has been changed."))


def _outline_doubts(text: Text) -> list[str]:
    """Return the warning about an outline that the browser would ask the user to confirm."""
    if text.is_book or not text.needs_confirmation:
        return []
    return [
        _(
            "This outline does not come from consistent heading styles. "
            "Check it with “saanphaen read documents”, and correct a level with --heading N=LEVEL."
        )
    ]


def print_edition(
    edition: EditionContent,
    findings: Sequence[ContentFinding],
    *,
    as_json: bool,
    registered: RegisteredPlan | None = None,
) -> None:
    """Print a summary of an edition's content, and what needs fixing in it."""
    content = edition.content
    sha256 = hashlib.sha256(edition.file).hexdigest()
    if as_json:
        metadata = {"plan": content.frame.plan, "edition": edition.edition, "sealed": edition.sealed, "sha256": sha256}
        if registered:
            metadata |= {"registered": _registration_as_json(registered)}
        print_as_json(
            {**metadata, "content": json.loads(edition.file), "findings": list(map(_finding_as_json, findings))}
        )
        return
    state = _("Handed in, so it can no longer change.") if edition.sealed else _("Working copy")
    state = registered.document.title if registered else state
    print_line(" · ".join((content.frame.plan, _("Edition %(number)s", number=edition.edition), state)))
    print_line(f"SHA-256 {sha256}")
    counts = Counter(content_object.body.kind for content_object in content.items.values())
    print_line(", ".join(f"{KINDS[kind]} {counts[kind]}" for kind in Kind if counts[kind]))
    if money := content.money():
        headings = [*map(year_label, money), str(FIELDS_OF_PLANS["total"])]
        print_table("", headings, [list(map(format_baht, (*money.values(), sum(money.values()))))], right=headings)
        if unclear_count := unread_amounts(content):
            print_line(
                ngettext(
                    "excluding %(num)d amount with an unclear number, unit or year",
                    "excluding %(num)d amounts with an unclear number, unit or year",
                    unclear_count,
                )
            )
    _print_plan_findings(content, findings)


def _registration_as_json(registered: RegisteredPlan) -> Mapping[str, object]:
    """Return how a plan that was approved on paper was entered into the application."""
    return {
        "letter": registered.registration.letter,
        "approved_on": registered.registration.approved_on.isoformat(),
        "recorded_by": registered.request.asked_by,
        "operator": registered.request.operator or None,
        "confirmed_by": registered.request.answered_by,
        "superseded": registered.document.state == DocumentState.SUPERSEDED,
    }


def _show_guesses(proposal: ListImportProposal) -> None:
    unconfirmed = [(guess, lines) for guess, lines in proposal.guesses() if guess.key not in proposal.confirmed]
    if not unconfirmed:
        return
    print_line(_("Similar names that were not confirmed, and are kept as typed: %(count)s", count=len(unconfirmed)))
    for guess, lines in unconfirmed:
        title, typed, proposed = describe_guess(guess, lines[0].kind)
        count = ngettext("in %(num)d row", "in %(num)d rows", len(lines))
        print_line(f"    {guess.key}  {title}: “{typed}” → “{proposed}” · {count}")
    print_line(
        _("To confirm, import the file again with --confirm CODE for each that is right, or with --confirm all.")
    )


def _guess_as_json(guess: Guess, lines: Sequence[ProposedRow], proposal: ListImportProposal) -> Mapping[str, object]:
    _title, typed, proposed = describe_guess(guess, lines[0].kind)
    fields = {"code": guess.key, "field": guess.field, "typed": typed, "proposed": proposed, "lines": len(lines)}
    return {**fields, "confirmed": guess.key in proposal.confirmed}


def _print_plan_findings(content: Content, findings: Sequence[ContentFinding]) -> None:
    if findings:
        print_line(_("To fix in the plan:"))
    reported = sorted((finding for finding in findings if finding.is_reported), key=by_budget_impact)
    for group in by_cause(reported, lambda finding: finding):
        if group.are_many:
            print_line(f"    {group.words} ({len(group.lines)}) {group.remedy}")
            continue
        for finding in group.lines:
            body = content.items[finding.uid].body
            print_line(f"    {' '.join(body.display_name.split()) or KINDS[body.kind]}: {describe_gap(finding)}")


def _row_as_json(line: ProposedRow, *, is_applied: bool) -> Mapping[str, object]:
    cells = {
        cell.field: {"state": cell.state, "old": to_plain(cell.old), "new": to_plain(cell.new)}
        | ({"doubt": cell.doubt, "what": describe_import_cell(cell, line.kind)} if cell.doubt else {})
        for cell in line.cells
    }
    uid = line.uid if is_applied or line.state is not ImportOutcomeState.NEW else None
    location = {"sheet": line.at.sheet, "row": line.at.row}
    return {"at": location, "kind": line.kind, "uid": uid, "name": line.name, "state": line.state, "cells": cells}


def _finding_as_json(finding: ContentFinding) -> Mapping[str, object]:
    return {**to_plain(finding), "what": describe_gap(finding)}
