"""Builds the entries of a project's history that come from its plans and the ledger."""

from __future__ import annotations

import datetime as dt
from collections import Counter
from collections.abc import Iterator, Sequence

from flask import url_for
from flask_babel import gettext as _
from sqlalchemy import select

from saanphaen.web.budget.layout import YearFrame
from saanphaen.web.budget.ledger.labels import ACTIONS, AMOUNTS, KINDS, STAGES
from saanphaen.web.budget.project_sections import HistoryEntry, ProjectLink
from saanphaen.web.core.composition import Reading
from saanphaen.web.core.permissions.visibility import user_visibility
from saanphaen.web.core.withdrawals.kinds import withdrawal_url
from saanphaen.workflows.budget.ledger.balances import BudgetPosition, YearPosition
from saanphaen.workflows.budget.ledger.balances.expiry import expired_amounts, expiry_day
from saanphaen.workflows.budget.ledger.balances.letters import allotment_changes
from saanphaen.workflows.budget.ledger.models import LedgerStatement, Movement, YearProject
from saanphaen.workflows.budget.ledger.origins import ProjectOrigin
from saanphaen.workflows.budget.ledger.states import LineMeaning, MovementKind, StatementKind
from saanphaen.workflows.budget.monitoring.project_rows import ProjectSummary
from saanphaen.workflows.budget.monitoring.public_commitments import Promise
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.money import format_baht
from saanphaen.workflows.plans.access.visibility import sees_document
from saanphaen.workflows.plans.models import Document


def ledger_history(
    read: Reading, frame: YearFrame, row: ProjectSummary, origin: ProjectOrigin, promises: Sequence[Promise]
) -> Iterator[HistoryEntry]:
    """Yield how a project came into the plan, and how it received and gave up money."""
    ledger = frame.ledger(read)
    for day in {day_of(moment) for promise in promises if (moment := promise.consultation.published_at)}:
        yield HistoryEntry("origin", day, _("Published answer"))
    if origin.plan and origin.plan.announced_on:
        yield HistoryEntry("origin", origin.plan.announced_on, _("Included in the development plan"))
    yield from _stage_entries(read, frame, row)
    yield from _registration_entries(frame, ledger, row.project.id)
    yield from _allotment_entries(frame, ledger, row.project.id)
    yield from _movement_entries(read, frame, row.project)
    yield from _year_end_entries(read, ledger, row.project)


def _money_entry(day: dt.date, title: object, satang: int, actions: Sequence[ProjectLink] = ()) -> HistoryEntry:
    return HistoryEntry("budget", day, str(title), _("%(baht)s baht", baht=format_baht(satang)), actions=actions)


def _stage_entries(read: Reading, frame: YearFrame, row: ProjectSummary) -> Iterator[HistoryEntry]:
    """Yield the amount of each stage. A zero is news only after screening."""
    ledger = frame.ledger(read)
    for stage in STAGES:
        satang = getattr(row.position, stage)
        if satang is None or stage not in ledger.dates or stage == "allotted":
            continue
        if stage == "supported":
            yield _money_entry(ledger.dates[stage], AMOUNTS[stage], satang, _screening_links(read, frame, row))
        elif satang:
            statement = ledger.statements.get(stage)
            yield _money_entry(ledger.dates[stage], AMOUNTS[stage], satang, _statement_links(frame, statement))


def _registration_entries(frame: YearFrame, ledger: YearPosition, project_id: int) -> Iterator[HistoryEntry]:
    activity_ids = ledger.project_activities.get(project_id, ())
    lines = ledger.lines.get(StatementKind.REGISTERED, ())
    if satang := sum(line.portions[key].amount for line in lines for key in activity_ids if key in line.portions):
        statement = ledger.statements[StatementKind.REGISTERED]
        yield _money_entry(statement.as_of, KINDS[statement.kind], satang, _statement_links(frame, statement))


def _statement_links(frame: YearFrame, statement: LedgerStatement | None) -> list[ProjectLink]:
    if statement is None or not frame.reads_all:
        return []
    url = url_for("budget.statement", year_id=frame.year.id, statement_id=statement.id)
    return [ProjectLink(_("Open the statement"), url)]


def _screening_links(read: Reading, frame: YearFrame, row: ProjectSummary) -> list[ProjectLink]:
    """Return a link if screening has cut the project's request, and the user may read the reasons."""
    document_id = frame.year.document_id
    if document_id is None or row.position.supported == row.position.requested:
        return []
    if not sees_document(read.session, user_visibility(), read.session.get_one(Document, document_id)):
        return []
    return [ProjectLink(_("Screening results"), url_for("screening.page", document_id=document_id))]


def _allotment_entries(frame: YearFrame, ledger: YearPosition, project_id: int) -> Iterator[HistoryEntry]:
    """Yield what each letter and file allotted, recalled or otherwise took away."""
    amounts: Counter[tuple[LedgerStatement, str]] = Counter()
    for statement, activity_id, satang, meaning in allotment_changes(ledger.allotments):
        if activity_id and ledger.activity_projects[activity_id] == project_id:
            if meaning == LineMeaning.NEW or (satang > 0 and meaning in {None, LineMeaning.FOLLOWS}):
                amounts[statement, str(AMOUNTS["allotted"])] += satang
            else:
                amounts[statement, _change_title(satang, meaning)] += abs(satang)
    for (statement, title), satang in amounts.items():
        if satang:
            yield _money_entry(statement.as_of, title, satang, _statement_links(frame, statement))


def _change_title(satang: int, meaning: LineMeaning | None) -> str:
    if satang > 0:
        return str(_("Recalled money allotted again"))
    titles = {
        LineMeaning.ACTIVITY: _("Allotment recalled"),
        LineMeaning.LEFTOVER: _("Leftover money recalled"),
        LineMeaning.FOLLOWS: _("Allotment lowered for a transfer or return"),
        None: _("Allotment lowered without a letter"),
    }
    return str(titles[meaning])


def _year_end_entries(read: Reading, ledger: YearPosition, project: YearProject) -> Iterator[HistoryEntry]:
    """Yield the derived carry-over and lapses. What lapsed when the carry-over expired has its own date."""
    if (decision := ledger.year_end) is None:
        return
    money = ledger.projects.get(project.id, BudgetPosition())
    expired_on = expiry_day(read.session, project.year_id, ledger)
    expired, expired_contract = expired_amounts(ledger, project.id) if expired_on else (0, 0)
    for day, name, satang in (
        (decision.first_day, "carried", money.carried),
        (decision.first_day, "lapsed_contract", money.lapsed_contract - expired_contract),
        (decision.first_day, "lapsed", money.lapsed - money.lapsed_contract - (expired - expired_contract)),
        (expired_on, "lapsed_contract", expired_contract),
        (expired_on, "lapsed", expired - expired_contract),
    ):
        if day and satang:
            yield _money_entry(day, AMOUNTS[name], satang)


def _movement_entries(read: Reading, frame: YearFrame, project: YearProject) -> Iterator[HistoryEntry]:
    """Add up each day's movements by kind, so that transfers within the project cancel out."""
    ledger = frame.ledger(read)
    activity_ids = ledger.project_activities.get(project.id, ())
    concerns_project = Movement.source_id.in_(activity_ids) | Movement.target_id.in_(activity_ids)
    query = select(Movement).where(Movement.year_id == project.year_id, concerns_project).order_by(Movement.id)
    outflows: Counter[tuple[dt.date, str]] = Counter()
    for movement in read.session.scalars(query):
        if movement.source_id in activity_ids:
            outflows[movement.effective_on, movement.kind] += movement.amount
        if movement.target_id in activity_ids:
            outflows[movement.effective_on, movement.kind] -= movement.amount
    for (day, kind), satang in outflows.items():
        if satang and kind == MovementKind.TRANSFER:
            yield _money_entry(day, _("Budget reduced") if satang > 0 else _("Budget increased"), abs(satang))
        elif satang:
            actions = [_release_withdrawal(read, frame, project)] if kind == MovementKind.RELEASE else []
            yield _money_entry(day, ACTIONS[kind], satang, actions)


def _release_withdrawal(read: Reading, frame: YearFrame, project: YearProject) -> ProjectLink:
    refusal = frame.leftover_rules(read).why_not_withdraw(project)
    url = withdrawal_url("leftover", project.id)
    return ProjectLink(_("Withdraw the release of leftover money"), url, refusal, is_dangerous=True)
