"""Compares what a plan's report prints with the plan's history, because only the history is chained and anchored.

The comparison also finds recorded decisions and signatures for which the history has no action of the responsible body.
Earlier releases let an administrator's repair write such records.
"""

from __future__ import annotations

import datetime as dt
import json
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Final

from flask_babel import gettext as _
from sqlalchemy import select
from sqlalchemy.orm import Session

from engine import SYSTEM, HistoryEntry, HistoryFilter, RepairAct
from web.administration.audit.histories import told
from web.administration.audit.history_entries import lines_of
from web.administration.audit.paper_records import check_papers
from web.administration.audit.search_results import Found
from web.administration.audit.signatures import signed_at
from web.core.composition import Reading, composition
from web.core.display.signers import decision_skipped_by
from web.core.display.skipped_tasks import people_of, skipped_outcome
from web.core.text import labels
from web.core.text.formatting import date_time
from workflows.core.files.integrity import Damage, damage_of
from workflows.core.form_values import day, mapping, rows, text
from workflows.organization.bodies import Body, Outcome
from workflows.plans.content.storage.images import damage_with_images
from workflows.plans.editions.required_files import INVITING, SIGNINGS
from workflows.plans.models import Document, LeftOutStep, Step
from workflows.plans.queries import LeftOutView, PlanPage
from workflows.plans.queries.registers import DecisionView
from workflows.plans.rules.registry_numbers import LETTER_NUMBERED, with_numbers
from workflows.plans.signing.document_evidence import DECIDED, SENT, SUPERSEDED_BY
from workflows.plans.states import WRITTEN, DocumentState, EditionState, StepState, Subject

_UNCHANGED: Final = "sign_unchanged"
_LEAD_ON: Final = frozenset({RepairAct.SKIP, RepairAct.MOVE, RepairAct.REPEAT})
_MOST_STEPS: Final = 10_000

_REPAIRED: Final = "instance_repaired"
_BY_HAND: Final = (_REPAIRED, "variables_set", "instance_migrated", "migration_undone")


def unfounded_decisions(
    session: Session, document: Document, page: PlanPage, done: Sequence[HistoryEntry], by_hand: Sequence[HistoryEntry]
) -> Iterator[DecisionView]:
    """Yield the decisions that have no finished task of their body to themselves.

    One is recorded with its task; later only where the recording had failed, and then as the task has said it.
    """
    roles = _roles(session, document)
    moved = {line.at for line in by_hand for step in rows(line.details.get("steps")) if step.get("act") in _LEAD_ON}
    free = [line for line in done if line.element_id not in (INVITING, _UNCHANGED)]
    for one in (one for one in page.decisions if _needs_a_task(one) and one.paper_id is None):
        own = [line for line in free if one.body in (_role(line.capacity), roles.get(text(line.details, "task")))]
        with_it = [line for line in own if (line.at, line.actor) == (one.at, one.actor)]
        before = [line for line in own if line.at <= one.at and _said(line, document.plan_key) == one.outcome]
        if acts := with_it or ([] if one.at in moved else before):
            free.remove(acts[-1])
        else:
            yield one


def unfounded_on_paper(
    page: PlanPage, done: Sequence[HistoryEntry], papers: Mapping[str, int]
) -> Iterator[DecisionView]:
    """Yield the decisions from paper that no task has reported; `papers` are the proven records by task."""
    roles = {step.task_id: _role(step.groups[0]) for step in page.steps if step.groups}
    reported = set()
    for line in done:
        if (task := text(line.details, "task")) in papers:
            own = {"body": roles.get(task), "outcome": _said(line, page.summary.plan_key) or Outcome.SIGN}
            listed = rows(mapping(line.details.get("variables")).get("decisions")) or [own]
            reported |= {(papers[task], text(row, "body"), text(row, "outcome")) for row in listed}
    for one in filter(_needs_a_task, page.decisions):
        if one.paper_id is not None and (one.paper_id, one.body, one.outcome) not in reported:
            yield one


def unsigned_letters(document: Document, page: PlanPage, done: Sequence[HistoryEntry]) -> list[str]:
    """Return the numbers of invitations, and of a report that the plan stays as it is, that nobody has signed."""
    signed = (line for line in done if line.details.get("outcome") != Outcome.RETURN)
    numbers = {text(mapping(line.details.get("variables")), "document_number") for line in signed}
    letters = [one.letter_number for one in page.consultations]
    letters += [document.submission_number or ""] if document.state == DocumentState.UNCHANGED else []
    return [number for number in letters if number and number not in numbers]


def _needs_a_task(one: DecisionView) -> bool:
    """A skip, a correction, and the note that a plan stays as it is, are recorded without one."""
    is_noted = (one.body, one.subject) == (Body.CENTRAL_TEAM, Subject.REVIEW)
    return not (one.outcome == Outcome.SKIPPED or one.correction or is_noted)


def _said(line: HistoryEntry, plan_key: str) -> str:
    said = mapping(line.details.get("variables"))
    if "outcomes" in said:
        return next((text(row, "decision") for row in rows(said["outcomes"]) if row.get("plan_key") == plan_key), "")
    return text(said, "outcome") or text(line.details, "outcome")


def _role(position: str) -> str:
    return position.partition("@")[0]


def _roles(session: Session, document: Document) -> Mapping[str, str]:
    """Return whose each finished task of a plan and its cycle was: a script acts without a capacity."""
    own = (Step.document_id == document.id) | Step.document_id.is_(None)
    found = select(Step.task_id, Step.groups).where(Step.cycle_id == document.cycle_id, Step.state == StepState.DONE)
    return {task: _role(groups) for task, groups in session.execute(found.where(own).limit(_MOST_STEPS))}


@dataclass(frozen=True, slots=True)
class Letter:
    """A letter with which a plan was handed in, as its signer has entered it."""

    number: str
    dated: dt.date | None
    at: dt.datetime
    actor: str
    capacity: str
    paper_id: int | None = None


@dataclass(frozen=True, slots=True)
class Compared:
    """What the history adds to the report, and where the two differ."""

    differences: Sequence[str]  # all of them, in words
    wrong_decisions: Collection[int]
    unproved_decisions: Collection[int]  # on no edition, or too old: the history has no line to compare them with
    unfounded: Sequence[str]  # in words: decisions and letters behind which the history has no act of their body
    unfounded_decisions: Collection[int]
    earlier_skips: Sequence[str]  # in words: too old to be in the list of skips
    skips_differ: bool
    damaged: Mapping[str, str]  # in words, by hash
    repairs: Sequence[Found]
    letters: Sequence[Letter]
    decided: Sequence[HistoryEntry]  # the lines about its papers
    done: Sequence[HistoryEntry]  # and about its tasks


def compare(read: Reading, document: Document, page: PlanPage) -> Compared:
    """Compare the decisions, skips and files of a plan with its history and with the stored bytes."""
    key, cycle = document.plan_key, page.summary.cycle
    naming = lines_of(read, (DECIDED,), {key: "", cycle: json.dumps(key, ensure_ascii=False)})
    decided = [one for one in naming if one.details.get("plan") == key]
    by_id = {number: one for one in decided if isinstance(number := one.details.get("decision"), int)}
    wrong = dict(_decisions(read, page.decisions, by_id))
    own = lines_of(read, _BY_HAND, {key: ""})
    by_hand = [one for one in (*own, *_of_cycle(read, document, cycle)) if one.actor != SYSTEM.id]
    by_hand.sort(key=lambda one: one.at)
    repairs = told(read, by_hand)
    skips, earlier = _skips(read, page.left_out, list(zip(by_hand, repairs, strict=True)), own)
    files = [*(file for edition in page.editions for file in edition.files), *page.files]
    damaged = dict(_damaged(read, page, {file.sha256 for file in files if file.role not in WRITTEN}))
    broken = dict.fromkeys(f"{file.name}: {damaged[file.sha256]}" for file in files if file.sha256 in damaged)
    done = with_numbers(lines_of(read, ("task_completed", LETTER_NUMBERED), {key: ""}))
    acts = [*done, *lines_of(read, ("task_completed",), {cycle: ""})]
    papers = check_papers(read, document, page)
    unfounded = [
        *unfounded_decisions(read.session, document, page, acts, by_hand),
        *unfounded_on_paper(page, done, papers.by_task),
    ]
    return Compared(
        differences=[
            *wrong.values(),
            *skips,
            *_editions(page, decided),
            *_signed(page, decided),
            *broken,
            *papers.differences,
        ],
        wrong_decisions=wrong.keys(),
        unproved_decisions={one.id for one in page.decisions} - by_id.keys() - wrong.keys(),
        unfounded=[
            *(_decision(one.body, one.outcome, one.word, one.edition, one.at) for one in unfounded),
            *(_("Letter %(number)s", number=number) for number in unsigned_letters(document, page, done)),
        ],
        unfounded_decisions={one.id for one in unfounded},
        earlier_skips=earlier,
        skips_differ=bool(skips),
        damaged=damaged,
        repairs=repairs,
        letters=list(_letters(done, papers.by_task)),
        decided=decided,
        done=done,
    )


def _of_cycle(read: Reading, document: Document, cycle: str) -> list[HistoryEntry]:
    """Return what was done by hand in the runs of the cycle, but for skips that concern only other plans."""
    lines = lines_of(read, _BY_HAND, {cycle: ""})
    plans = select(Document.plan_key).where(Document.cycle_id == document.cycle_id)
    skips = select(LeftOutStep.business_key, LeftOutStep.instance_id, LeftOutStep.at)
    found = read.session.execute(skips.where(LeftOutStep.business_key.in_(plans))).all() if lines else ()
    own = {(str(run), at) for key, run, at in found if key == document.plan_key}
    others = {(str(run), at) for _key, run, at in found} - own
    return [one for one in lines if (one.instance_id, one.at) not in others]


def _is_too_old(read: Reading, at: dt.datetime) -> bool:
    """Tell whether something was done before this installation wrote its first line about papers."""
    return not read.history.search(HistoryFilter(kinds=(SENT, DECIDED), until=at + dt.timedelta(seconds=1)), limit=1)


def _decisions(
    read: Reading, printed: Sequence[DecisionView], lines: Mapping[int, HistoryEntry]
) -> Iterator[tuple[int, str]]:
    """Yield the decisions that stand otherwise in the history, or only in one of the two."""
    replaced = {line.details.get("corrects") for line in lines.values()}
    for one in printed:
        said = _decision(one.body, one.outcome, decision_skipped_by(one) or one.word, one.edition, one.at)
        if (line := lines.get(one.id)) is None:
            follows_one = any(number < one.id for number in lines)
            if one.edition is not None and (follows_one or not _is_too_old(read, one.at)):
                yield one.id, _only_printed(said)
            continue
        kept = [line.details.get(name) for name in ("body", "outcome", "edition", "hash")]
        shown = [one.body, one.outcome, one.edition, one.hash, one.word, one.actor, one.capacity, one.is_replaced]
        if [*kept, line.details.get("word", one.word), line.actor, line.capacity, one.id in replaced] != shown:
            words = _("The report and the history differ in outcome, edition or recorder. "
                      "Report: %(report)s. History: %(history)s.",
                      report=said, history=_decided(read, line))  # fmt: skip
            yield one.id, words
    for number in sorted(lines.keys() - {one.id for one in printed}):
        yield number, _only_in_history(_decided(read, lines[number]))


def _decision(body: str, outcome: str, chosen: str, edition: object, at: dt.datetime) -> str:
    word = labels.word_of(body, outcome, chosen)
    on = _("on edition %(number)s", number=edition) if edition else ""
    return " · ".join(filter(None, [f"{labels.label(labels.BODIES, body)} {word}", on, date_time(at)]))


def _decided(read: Reading, line: HistoryEntry) -> str:
    body, outcome, word = (text(line.details, name) for name in ("body", "outcome", "word"))
    said = _decision(body, outcome, skipped_outcome(read, line) or word, line.details.get("edition"), line.at)
    return f"{said} ({_('Chain %(chain)s, entry %(line)s', chain=line.instance_id, line=line.seq)})"


def _skips(
    read: Reading,
    printed: Sequence[LeftOutView],
    repairs: Sequence[tuple[HistoryEntry, Found]],
    own: Sequence[HistoryEntry],
) -> tuple[list[str], list[str]]:
    """Return where the printed skips and those of the history differ, and those that are older than that list."""
    proved, differing, earlier = list[LeftOutView](), list[str](), list[str]()
    for line, words in repairs:
        for step in rows(line.details.get("steps")):
            same = [one for one in printed if _is_same(one, line, step)]
            proved += same
            ends_a_task = step.get("act") in {RepairAct.SKIP, RepairAct.DROP} and line in own and _of_people(line, step)
            said = f"{words.act} · {words.who} · {date_time(line.at)}"
            if not same and ends_a_task and _is_too_old(read, line.at):
                earlier.append(said)
            elif not same and (ends_a_task or step.get("act") == RepairAct.LEAVE_OUT):
                differing.append(_only_in_history(said))
    unproved = (one for one in printed if one not in proved)
    return [
        *differing,
        *(_only_printed(f"{_('Skipped')}: {one.name} · {date_time(one.at)}") for one in unproved),
    ], earlier


def _is_same(skip: LeftOutView, line: HistoryEntry, step: Mapping[str, object]) -> bool:
    same = (skip.at, skip.people, skip.legal_basis) == (line.at, people_of(line), text(step, "basis"))
    return same and skip.element_id in _listed(step.get("at"))


def _of_people(line: HistoryEntry, step: Mapping[str, object]) -> bool:
    """Tell whether a task has ended where a step of a repair stood."""
    ended = [_listed(one)[:2] for one in _listed(line.details.get("before"))]
    return any(["user_task", at] in ended for at in _listed(step.get("at")))


def _listed(value: object) -> list[object]:
    return list(value) if isinstance(value, list | tuple) else []


def _only_printed(what: str) -> str:
    return str(_("In the report, but missing or different in the history: %(what)s", what=what))


def _only_in_history(what: str) -> str:
    return str(_("In the history, but missing or different in the report: %(what)s", what=what))


def _editions(page: PlanPage, decided: Sequence[HistoryEntry]) -> Iterator[str]:
    """Yield the editions that are listed with other files than those on which the last decision was taken."""
    last = {one.details.get("edition"): one.details for one in decided if "decision" in one.details}
    for edition in page.editions:
        if edition.number in last:
            then = sorted(text(file, "sha256") for file in rows(last[edition.number].get("files")))
            if then != sorted(file.sha256 for file in edition.files):
                yield _("Edition %(number)s lists different files from the history.", number=edition.number)


def _signed(page: PlanPage, decided: Sequence[HistoryEntry]) -> Iterator[str]:
    """Yield the signatures under which other files of the plan as a whole are listed than their lines name."""
    for line in (one for one in decided if one.details.get("outcome") == Outcome.SIGN):
        signed, kept = signed_at(page, None, line.at), rows(line.details.get("kept"))
        there = sorted(file.sha256 for file in (*signed.files, *signed.superseded))
        gone = {text(file, "sha256") for file in kept if SUPERSEDED_BY in file}  # older lines do not say it
        if there != sorted(text(file, "sha256") for file in kept) or gone - {one.sha256 for one in signed.superseded}:
            yield _("The signature of %(when)s lists different files from the history.", when=date_time(line.at))


def _damaged(read: Reading, page: PlanPage, uploaded: Collection[str]) -> Iterator[tuple[str, str]]:
    """Yield what is wrong with uploaded files and with sealed content; that of a draft is not written yet."""
    words = {
        Damage.ALTERED: _("The stored file does not match its hash."),
        Damage.GONE: _("The stored file is missing, or cannot be read."),
    }
    sealed = (file for edition in page.editions if edition.state != EditionState.DRAFT for file in edition.files)
    found = {sha256: damage_of(composition().files, sha256) for sha256 in uploaded}
    found |= {
        file.sha256: damage_with_images(read.session, composition().files, file.sha256)
        for file in sealed
        if file.role in WRITTEN
    }
    yield from ((sha256, words[damage]) for sha256, damage in found.items() if damage)


def _letters(done: Sequence[HistoryEntry], papers: Mapping[str, int]) -> Iterator[Letter]:
    for line in done:
        said = mapping(line.details.get("variables"))
        if line.element_id in SIGNINGS and Outcome.RETURN not in (line.details.get("outcome"), said.get("outcome")):
            paper_id = papers.get(text(line.details, "task"))
            yield Letter(
                text(said, "document_number"), day(said, "document_date"), line.at, line.actor, line.capacity, paper_id
            )
