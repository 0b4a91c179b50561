"""Finishes a restore in one transaction: applies later decisions, suspends what is in doubt, and ties the folder."""

from __future__ import annotations

import datetime as dt
from pathlib import Path

from sqlalchemy import delete, select, update

from saanphaen.engine import SYSTEM, ProcessEngine, UnitOfWork
from saanphaen.web.administration.backups.data_folder import DataFolder, read_identity
from saanphaen.web.administration.backups.models import Installation
from saanphaen.web.administration.privacy.index_cleanup import clean_after_erasure, compact_sqlite_indexes
from saanphaen.web.administration.restores.accounts import carry_accounts, carry_staff, latest_activity, people_ahead
from saanphaen.web.administration.restores.decisions import read_fingerprints
from saanphaen.web.administration.restores.erasures import (
    missing_anonymisations,
    repeat_anonymisations,
    repeat_withdrawals,
)
from saanphaen.web.administration.restores.handover import Handover, Predecessor
from saanphaen.web.administration.restores.publications import carry_unpublishing
from saanphaen.web.administration.restores.report import Carried, RestoreReport
from saanphaen.web.administration.restores.revocations import carry_revocations
from saanphaen.web.administration.restores.suspension import suspend_access, suspended_access
from saanphaen.web.administration.restores.unfinished import IS_UNFINISHED_RESTORE, unfinished_restores
from saanphaen.web.organization.accounts.credentials.sessions import EndReason
from saanphaen.web.organization.accounts.models import WebSession, can_sign_in_query
from saanphaen.workflows.core.files.models import UnusedFile
from saanphaen.workflows.core.models import Setting
from saanphaen.workflows.organization.models import PositionAppointment, covers
from saanphaen.workflows.organization.roles import ADMIN
from saanphaen.workflows.plans.paper_records.exchange.receipts import note_restore


def finish_restore(engine: ProcessEngine, *, keep_sessions: dt.timedelta) -> RestoreReport:
    """Finish the restore that has loaded this database. If this is interrupted, it can be run again."""
    report = RestoreReport()
    with engine.unit_of_work(SYSTEM) as uow:
        session = uow.session
        had_administrator = _has_administrator(uow)
        for record in unfinished_restores(session.connection()):
            _take_over(uow, Handover.decode(record), report, keep_sessions)
        if not report.is_planned_move:
            report.exchanges = note_restore(uow)
        session.execute(delete(Setting).where(IS_UNFINISHED_RESTORE))
        session.flush()
        report.carried = +report.carried  # drops the kinds that did not occur
        report.suspended_accounts, report.suspended_links = suspended_access(uow)
        report.lacks_administrator = had_administrator and not _has_administrator(uow)
        has_erased = not {Carried.PEOPLE, Carried.NAMES, Carried.OPINIONS}.isdisjoint(report.carried)
        if has_erased:
            compact_sqlite_indexes(session.connection())
    if has_erased:
        clean_after_erasure(engine)
    return report


def _take_over(uow: UnitOfWork, handover: Handover, report: RestoreReport, keep_sessions: dt.timedelta) -> None:
    session = uow.session
    fingerprints = read_fingerprints(session.connection())
    own = [each for each in handover.predecessors if each.is_same_installation(handover.identity, fingerprints)]
    # A file may have been used again after the backup, so its grace starts anew.
    session.execute(delete(UnusedFile).where(UnusedFile.uploaded_ns.is_not(None)))
    completeness = [_carry_over(uow, each, handover, report, keep_sessions) for each in own]
    if not handover.is_planned_move:
        is_open = WebSession.ended_at.is_(None) & (WebSession.expires_at > uow.now)
        session.execute(update(WebSession).where(is_open).values(ended_at=uow.now, end_reason=EndReason.RESTORED))
    if not handover.is_planned_move and not any(completeness):
        suspend_access(uow)
        report.is_complete = False
    report.is_planned_move = handover.is_planned_move
    _installation(uow).restores = _installation(uow).restores | {uow.now.isoformat(): handover.made_at}
    session.flush()
    report.has_own_folder = _tie_folder(uow, handover, own)


def _carry_over(
    uow: UnitOfWork, predecessor: Predecessor, handover: Handover, report: RestoreReport, keep_sessions: dt.timedelta
) -> bool:
    """Apply the decisions of a database of this installation, and return whether they are all that were made."""
    later = predecessor.decisions
    skipped = people_ahead(uow, later, keep_sessions=keep_sessions)
    is_complete = predecessor.continues(handover, _installation(uow).restores) and not skipped
    report.carried.update(carry_revocations(uow, later, is_complete=is_complete))
    report.carried.update(carry_accounts(uow, later, skipped=skipped))
    report.carried.update(carry_staff(uow, later, skipped=skipped))
    report.carried.update(repeat_withdrawals(uow, later, is_complete=is_complete))
    uow.session.flush()
    anonymisations = missing_anonymisations(uow, later)
    report.carried.update(repeat_anonymisations(uow, later, anonymisations))
    report.carried.update(carry_unpublishing(uow, later, is_complete=is_complete))
    report.anonymisations += (
        f"{anonymisation['at'][:10]}, {anonymisation['reason']}" for anonymisation in anonymisations
    )
    if is_complete:
        uow.session.execute(update(Installation).values(decided_until=latest_activity(later)))
    return is_complete


def _tie_folder(uow: UnitOfWork, handover: Handover, own: list[Predecessor]) -> bool:
    """Give the data folder to the restored database unless it is another's, and return whether it is its own."""
    before = handover.folder
    is_recognised = before.is_free or before.shares_uploads
    if not handover.identity:  # The upgrade has invented an identity, although the installation may have one.
        foreign = {each.identity for each in handover.predecessors if each not in own}
        folder_identity = before.owner if is_recognised and before.owner not in foreign else ""
        if identity := next(filter(None, (*(each.identity for each in own), folder_identity)), ""):
            uow.session.execute(update(Installation).values(id=identity))
    if not is_recognised:  # The files that the restore has added must not let the database adopt the folder.
        uow.session.execute(update(Installation).values(earlier_uploads=""))
    database = read_identity(uow.session.connection())
    folder = DataFolder(Path(before.path))
    if before.is_free or (before.shares_uploads and not before.owner):
        folder.assign(database.id)
    return folder.belongs_to(database)


def _installation(uow: UnitOfWork) -> Installation:
    return uow.session.scalars(select(Installation)).one()


def _has_administrator(uow: UnitOfWork) -> bool:
    can_sign_in = can_sign_in_query(demo=False)
    appointed = select(PositionAppointment.person_id).where(
        PositionAppointment.position == ADMIN,
        covers(PositionAppointment, uow.now),
        PositionAppointment.person_id.in_(can_sign_in),
    )
    return uow.session.scalar(appointed.limit(1)) is not None
