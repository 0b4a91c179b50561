"""Counts and purges expired data. The purge uses small transactions."""

from __future__ import annotations

import datetime as dt
from collections.abc import Callable
from dataclasses import dataclass
from typing import Final

from sqlalchemy import ColumnElement, and_, delete, func, select, tuple_
from sqlalchemy.orm import Session

from saanphaen.engine import SYSTEM, ProcessEngine, SystemClock
from saanphaen.web.administration.operations.deletion_guard import ensure_may_delete
from saanphaen.web.administration.operations.errors import DeletionPaused
from saanphaen.web.administration.privacy.index_cleanup import clean_after_purge
from saanphaen.web.administration.privacy.models import PrivacyAction
from saanphaen.web.administration.privacy.restore_copies import expired_restore_copies
from saanphaen.web.administration.privacy.tables import table
from saanphaen.web.administration.privacy.unused_files import count_expired_files, purge_erased_files, purge_files
from saanphaen.web.core.config.settings import Settings
from saanphaen.web.core.http import post_redirect_get
from saanphaen.web.core.http.address_log import expired_address_logs
from saanphaen.web.core.repeated_forms import records as received_forms
from saanphaen.workflows.core.files.erasure import erase_files
from saanphaen.workflows.core.files.store import DirectoryStore
from saanphaen.workflows.imports.store import IMPORT_RETENTION
from saanphaen.workflows.participation.committees.agenda import PACK_RETENTION
from saanphaen.workflows.participation.invitations.contacts import expired_contacts, expired_walk_ins
from saanphaen.workflows.participation.opinions.contacts import expired_opinion_contacts
from saanphaen.workflows.participation.partnerships.offers import expired_offers
from saanphaen.workflows.participation.stakeholders.queries import has_unused_contact
from saanphaen.workflows.participation.surveys.replies import TEXT_RETENTION
from saanphaen.workflows.plans.content.storage.images import UPLOAD_RETENTION
from saanphaen.workflows.plans.documents.book_jobs import DRAFT_PRINT_RETENTION

_ROWS_PER_BATCH: Final = 1_000
_ADDRESS_LOGS: Final = "address_log_files"
_RESTORE_COPIES: Final = "restore_copies"
Progress = Callable[[int, int], None]


@dataclass(frozen=True, slots=True)
class RetentionRule:
    """A rule that selects the rows of a table that expired before the time `before`."""

    table: str
    before: dt.datetime
    expired_condition: ColumnElement[bool]


@dataclass(frozen=True, slots=True)
class ExpiredCount:
    """The number of expired items of one kind that were counted or purged."""

    kind: str
    count: int


def rules(settings: Settings, now: dt.datetime) -> list[RetentionRule]:
    """Return the retention rules for the given settings and time."""
    return [
        _rule("note_notification", "created_at", now - settings.keep_notifications),
        _rule("note_delivery", "created_at", now - settings.keep_notifications),
        _rule("web_task_draft", "updated_at", now - settings.keep_drafts),
        _rule("web_kept_page", "created_at", now - post_redirect_get.LIFETIME),
        _rule("web_received_form", "created_at", now - received_forms.LIFETIME),
        _rule("import_file", "changed_at", now - IMPORT_RETENTION),
        _books_of_drafts(now - DRAFT_PRINT_RETENTION),
        _requested_forms(now - DRAFT_PRINT_RETENTION),
        _rule("committee_pack", "made_at", now - PACK_RETENTION),
        _rule("web_draft_presence", "seen_at", now - dt.timedelta(days=1)),
        _rule("content_presence", "seen_at", now - dt.timedelta(days=1)),
        _rule("content_duplicates", "changed_at", now - dt.timedelta(days=30)),
        _rule("content_image", "uploaded_at", now - UPLOAD_RETENTION),
        _ended_jobs(now - dt.timedelta(days=30)),
        _rule("trial_run", "changed_at", now - settings.keep_drafts),
        _ended_sessions(now - settings.keep_sessions),
        _rule("web_one_time_link", "ends_at", now - settings.keep_sessions),
        _rule("web_throttle", "free_at", now - dt.timedelta(days=1)),
        _rule("opinion_counter", "ends_at", now),
        RetentionRule(
            "opinion_contact", now - settings.keep_contacts, expired_opinion_contacts(now - settings.keep_contacts)
        ),
        RetentionRule("stakeholder_profile", now, has_unused_contact()),
        _rule("survey_text", "recorded_at", now - TEXT_RETENTION),
        RetentionRule("partnership_offer", now - settings.keep_contacts, expired_offers(now - settings.keep_contacts)),
        RetentionRule(
            "invitation_contact", now - settings.keep_contacts, expired_contacts(now - settings.keep_contacts)
        ),
        RetentionRule(
            "invitation_walk_in", now - settings.keep_contacts, expired_walk_ins(now - settings.keep_contacts)
        ),
        _rule("bpm_outbox", "at", now - settings.keep_outbox),
        _rule("plan_file_read", "at", now - settings.keep_reads),
    ]


def count_expired(engine: ProcessEngine, settings: Settings, store: DirectoryStore) -> list[ExpiredCount]:
    """Count the expired rows and files without changing anything."""
    with engine.reading() as read:
        counts = [ExpiredCount(rule.table, _count(read.session, rule)) for rule in rules(settings, read.now)]
        counts.append(ExpiredCount(_RESTORE_COPIES, len(expired_restore_copies(read))))
    counts.append(ExpiredCount(_ADDRESS_LOGS, len(expired_address_logs(settings.data_dir, SystemClock().now()))))
    return [*counts, ExpiredCount("files", count_expired_files(engine, store))]


def purge_expired(
    engine: ProcessEngine, settings: Settings, store: DirectoryStore, *, progress: Progress | None = None
) -> list[ExpiredCount]:
    """Delete expired rows and files. Each transaction deletes one small batch, so other writers wait only briefly.

    Raises:
        DeletionPaused: Only erased files were deleted, because anything else could be a mistake.
    """
    try:
        ensure_may_delete(engine, store.root.parent, is_demo=settings.demo)
    except DeletionPaused:
        purge_erased_files(engine, store)  # These two finish the erasures that people asked for.
        clean_after_purge(engine)
        raise
    with engine.reading() as read:
        retention_rules = rules(settings, read.now)
        total = sum(_count(read.session, rule) for rule in retention_rules)
        copies = expired_restore_copies(read)
    counts: list[ExpiredCount] = []
    removed = 0
    for rule in retention_rules:
        count = 0
        while batch := _delete_batch(engine, rule):
            count += batch
            removed += batch
            if progress is not None:
                progress(removed, max(total, removed))
        counts.append(ExpiredCount(rule.table, count))
    address_logs = expired_address_logs(settings.data_dir, SystemClock().now())
    for path in (*address_logs, *copies):
        path.unlink(missing_ok=True)
    counts += [ExpiredCount(_RESTORE_COPIES, len(copies)), ExpiredCount(_ADDRESS_LOGS, len(address_logs))]
    clean_after_purge(engine)
    return [*counts, ExpiredCount("files", purge_files(engine, store))]


def _rule(name: str, column: str, before: dt.datetime) -> RetentionRule:
    return RetentionRule(name, before, table(name).c[column] < before)


def _ended_sessions(before: dt.datetime) -> RetentionRule:
    columns = table("web_session").c
    return RetentionRule(
        "web_session", before, and_(columns.expires_at < before, func.coalesce(columns.ended_at, before) <= before)
    )


def _ended_jobs(before: dt.datetime) -> RetentionRule:
    columns = table("job_queue").c
    return RetentionRule("job_queue", before, and_(columns.due_at.is_(None), columns.changed_at < before))


def _books_of_drafts(before: dt.datetime) -> RetentionRule:
    """Return the rule for the printable plan books that were generated from drafts."""
    columns = table("paper_book").c
    return RetentionRule("paper_book", before, and_(columns.of_draft, columns.changed_at < before))


def _requested_forms(before: dt.datetime) -> RetentionRule:
    """Return the rule for the forms that were printed on request, which can be printed again."""
    return RetentionRule("paper_requested_forms", before, table("paper_requested_forms").c.changed_at < before)


def _count(session: Session, rule: RetentionRule) -> int:
    return session.scalar(select(func.count()).select_from(table(rule.table)).where(rule.expired_condition)) or 0


def _delete_batch(engine: ProcessEngine, rule: RetentionRule) -> int:
    sql_table = table(rule.table)
    key = sql_table.primary_key.columns
    with engine.unit_of_work(SYSTEM) as uow:
        keys = uow.session.execute(select(*key).where(rule.expired_condition).limit(_ROWS_PER_BATCH)).all()
        if keys and rule.table == "plan_file_read":
            _log_read_purge(uow.session, rule, len(keys), uow.now)
        if keys:
            in_batch = tuple_(*key).in_(keys) if len(key) > 1 else key[0].in_([row[0] for row in keys])
            statement = delete(sql_table).where(in_batch, rule.expired_condition)  # a row may be in use again by now
            if rule.table == "content_image":  # The period applies to the image itself.
                erase_files(uow, uow.session.scalars(statement.returning(sql_table.c.sha256)))
            else:
                uow.session.execute(statement)
        return len(keys)


def _log_read_purge(session: Session, rule: RetentionRule, count: int, now: dt.datetime) -> None:
    """Log the cut-off time for purging file access records, because the database allows only logged purges."""
    until = rule.before.astimezone(dt.UTC).strftime("%Y-%m-%d %H:%M:%S.%f+00")
    session.add(
        PrivacyAction(
            at=now,
            kind="sweep_reads",
            person_id="",
            actor=SYSTEM.id,
            capacity=SYSTEM.capacity,
            reason=until,
            counts=f'{{"plan_file_read": {count}}}',
        )
    )
    session.flush()
