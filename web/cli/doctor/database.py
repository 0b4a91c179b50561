"""The checks that `saanphaen doctor` runs against the database.

They find out whether the database answers, whether it matches this version and which work is waiting, and they run the
other modules' checks that need it.
"""

from __future__ import annotations

import datetime as dt
import time
from collections.abc import Iterator
from typing import Final

from flask_babel import LazyString
from flask_babel import lazy_gettext as _l
from sqlalchemy import Connection, Engine, Function, quoted_name, select, text
from sqlalchemy.exc import DBAPIError, SQLAlchemyError
from sqlalchemy.orm import Session

from saanphaen.engine import (
    DatabaseUnavailable,
    ProcessEngine,
    UnitOfWork,
    current_revision,
    has_only_engine_tables,
    head_revision,
    knows_revision,
    open_database,
    words_are_indexed,
)
from saanphaen.web.administration.backups.data_folder import DatabaseIdentity, read_identity
from saanphaen.web.administration.operations.models import WorkerSign
from saanphaen.web.administration.operations.restart_advice import NO_ADMINISTRATOR_EMAIL, how_to_start_a_worker
from saanphaen.web.administration.operations.worker import LATE_AFTER
from saanphaen.web.cli.doctor.allotments import allotment_letters
from saanphaen.web.cli.doctor.backup_client import backup_client
from saanphaen.web.cli.doctor.calendar import holiday_calendar
from saanphaen.web.cli.doctor.clock import SKEW, clock
from saanphaen.web.cli.doctor.data_folder import installation_identity, unfinished_restore
from saanphaen.web.cli.doctor.database_access import diagnose_access_error
from saanphaen.web.cli.doctor.findings import DoctorFinding, Status, failing, good, warning
from saanphaen.web.cli.doctor.office_key import office_key
from saanphaen.web.cli.doctor.providers import emergency_account, single_sign_on
from saanphaen.web.cli.doctor.queues import check_queues
from saanphaen.web.cli.doctor.recovery import recovery
from saanphaen.web.cli.doctor.report_email import addresses_of_administrators
from saanphaen.web.cli.doctor.stored_data.anchors import anchors
from saanphaen.web.cli.doctor.stored_data.encrypted_secrets import stored_secrets
from saanphaen.web.cli.doctor.stored_data.uploads import uploads
from saanphaen.web.conversions.pending import pending_conversions
from saanphaen.web.core.config.databases import is_read_only, read_schema_revision
from saanphaen.web.core.config.settings import Settings
from saanphaen.web.core.text.notifications import describe_delivery_failure
from saanphaen.web.organization.accounts.unattended_tasks import find_unattended_tasks
from saanphaen.workflows.notifications.delivery.log import (
    count_abandoned_deliveries,
    count_refused_deliveries,
    oldest_overdue_due_at,
)
from saanphaen.workflows.notifications.new_tasks.unsignable import find_unsignable_tasks
from saanphaen.workflows.organization.positions.capacities import filter_filled_positions
from saanphaen.workflows.organization.safeguards.last_administrator import administrators
from saanphaen.workflows.organization.safeguards.two_person_rule import relaxed_actions
from saanphaen.workflows.plans.tracking.waiting_for import find_pending_steps

_SHOW_SECONDS_BELOW: Final = 120
_SLOW_SECONDS: Final = 0.5  # for `SELECT 1`
_SHORT_DELAY: Final = dt.timedelta(minutes=2)
_LONG_DELAY: Final = dt.timedelta(minutes=15)
_MAX_MESSAGE_DELAY: Final = dt.timedelta(minutes=30)
_MAX_WORKERS: Final = 100


def check_database(settings: Settings) -> Iterator[DoctorFinding]:
    """Run the database checks. If the database cannot be used, report why and skip the remaining checks."""
    timeout = settings.database_patience.total_seconds()
    try:
        if read_schema_revision(settings.database_url, timeout=timeout) is None:
            # `init` refuses the data folder of another installation, so it is no remedy then.
            yield from list(installation_identity(DatabaseIdentity(""), settings)) or [
                failing("database", _l("There is no installation in this database: `saanphaen init` creates one."))
            ]
            return
        database = open_database(settings.database_url, patience=timeout)
    except (DatabaseUnavailable, DBAPIError) as error:
        yield diagnose_access_error(settings, error)
        return
    except SQLAlchemyError:
        yield failing("database", _l("The database URL is not valid."))
        return
    try:
        yield from _check_open_database(settings, database)
    except (SQLAlchemyError, DatabaseUnavailable) as error:
        yield diagnose_access_error(settings, error)
    finally:
        database.dispose()


def _check_open_database(settings: Settings, database: Engine) -> Iterator[DoctorFinding]:
    connection_finding = _check_connection(database)
    yield connection_finding
    revision = None if has_only_engine_tables(database) else current_revision(database)
    head = head_revision()
    if revision != head:
        placeholders = {"found": revision or "-", "wanted": head}
        message = _l(
            "The database is at %(found)s, this version needs %(wanted)s: run `saanphaen db upgrade`.", **placeholders
        )
        if revision is not None and not knows_revision(revision):
            message = _l(
                "A later version of Saanphaen created the database (%(found)s): start that version.", **placeholders
            )
        yield failing("migrations", message, database=revision, product=head)
        return
    with Session(database) as session:
        has_old_data = bool(pending_conversions(session))
    if has_old_data:
        message = _l("The data of an earlier version is not converted yet: run `saanphaen db upgrade`.")
        yield failing("migrations", message, database=revision, product=head)
        return
    yield good("migrations", _l("The database schema is up to date."), database=revision, product=head)
    yield _check_search_index(database)
    with database.connect() as connection:
        yield from unfinished_restore(connection)
        yield from installation_identity(read_identity(connection), settings)
        yield from backup_client(connection, settings)
        yield from recovery(connection, settings)
    engine = ProcessEngine.open(settings.database_url)
    try:
        with engine.reading() as read:
            yield clock(read.session, settings)
            # workers cannot record heartbeats in a read-only database
            if connection_finding.status is not Status.FAILING:
                yield _check_heartbeats(read.session, read.now, start_advice=how_to_start_a_worker(settings))
            yield _check_job_queue(read.jobs.earliest_due(), read.jobs.count_due(), read.now)
            yield _check_stuck_work(read, settings)
            yield _check_deliveries(read.session, read.now)
            yield check_queues(read.session, read.now, settings)
            if settings.smtp_url:
                yield _check_report_recipients(read.session, read.now)
            yield _report_two_person_approval(read.session, read.now, settings)
            yield office_key(read.session, read.now, settings)
            yield from stored_secrets(read.session, read.now, settings)
            yield uploads(read.session.connection(), settings)
            yield from allotment_letters(read.session)
            yield from holiday_calendar(read.session, read.now)
            yield from single_sign_on(read.session, settings)
            if settings.emergency_account:
                yield emergency_account(read.session, settings)
        if settings.audit_key is not None:
            yield anchors(engine, settings)
    finally:
        engine.close()


def _check_search_index(database: Engine) -> DoctorFinding:
    with database.connect() as connection:
        indexed = words_are_indexed(connection)
        if indexed and not _indexes_thai(connection):
            message = _l(
                "Searches in Thai are slow, because the database's locale keeps Thai letters out of the index. "
                "Restore a backup into a database with the locale C.UTF-8: see docs/administration/backups.md."
            )
            return warning("search", message, store=database.dialect.name, cause="locale")
    if indexed:
        return good("search", _l("Searches use a full-text index."))
    return warning(
        "search",
        _l(
            "Searches read every subject, because the database has no full-text index: "
            "see docs/administration/README.md, Search indexes."
        ),
        store=database.dialect.name,
    )


def _indexes_thai(connection: Connection) -> bool:
    """Return whether a Thai word has trigrams. pg_trgm skips whatever the database's locale does not call a letter."""
    if connection.dialect.name != "postgresql":
        return True
    schema = connection.scalar(
        text("SELECT nspname FROM pg_extension JOIN pg_namespace n ON n.oid = extnamespace WHERE extname = 'pg_trgm'")
    )
    if schema is None:
        return False
    trigrams: Function[list[str]] = Function("show_trgm", "โครงการ", packagenames=(quoted_name(schema, quote=True),))
    return bool(connection.scalar(select(trigrams)))


def _check_connection(database: Engine) -> DoctorFinding:
    with database.connect() as connection:
        started = time.perf_counter()
        connection.execute(text("SELECT 1"))
        elapsed = time.perf_counter() - started
        read_only = is_read_only(connection)
    facts = {"store": database.dialect.name, "seconds": round(elapsed, 4)}
    if read_only:
        message = _l(
            "The database can be read, but nobody can save anything: its server is a standby, or has "
            "default_transaction_read_only on. Name the primary in SAANPHAEN_DATABASE_URL, or turn that setting off."
        )
        return failing("database", message, cause="read_only", **facts)
    if elapsed > _SLOW_SECONDS:
        return warning("database", _l("The database is responding slowly."), **facts)
    return good("database", _l("The database is responding."), **facts)


def _check_heartbeats(session: Session, now: dt.datetime, *, start_advice: LazyString) -> DoctorFinding:
    """Check for running workers. Heartbeats in the future are ignored, because the clock was set back since."""
    query = select(WorkerSign.seen_at).where(WorkerSign.seen_at <= now + SKEW).order_by(WorkerSign.seen_at.desc())
    heartbeats = session.scalars(query.limit(_MAX_WORKERS)).all()
    if not heartbeats:
        return failing(
            "worker", _l("No worker has sent a heartbeat, so scheduled jobs are not running. %(how)s", how=start_advice)
        )
    age = max(now - heartbeats[0], dt.timedelta())
    alive = sum(now - moment <= LATE_AFTER for moment in heartbeats)
    facts = {"heartbeat_age_seconds": round(age.total_seconds()), "workers": alive}
    if age > LATE_AFTER:
        message = _l("No worker has sent a heartbeat for %(time)s. %(how)s", time=_format_age(age), how=start_advice)
        return failing("worker", message, **facts)
    return good("worker", _l("Workers with a recent heartbeat: %(count)s.", count=alive), **facts)


def _format_age(age: dt.timedelta) -> LazyString:
    seconds = int(age.total_seconds())
    if seconds < _SHOW_SECONDS_BELOW:
        return _l("%(count)s seconds", count=seconds)
    return _l("%(count)s minutes", count=seconds // 60)


def _check_job_queue(earliest: dt.datetime | None, due: int, now: dt.datetime) -> DoctorFinding:
    delay = now - earliest if earliest is not None else dt.timedelta()
    facts = {"due": due, "oldest_due_seconds": max(0, round(delay.total_seconds()))}
    placeholders = {"count": due, "minutes": max(0, int(delay.total_seconds() // 60))}
    message = _l("%(count)s jobs are due, the oldest for %(minutes)s minutes.", **placeholders)
    if delay > _LONG_DELAY:
        return failing("oldest_job", message, **facts)
    if delay > _SHORT_DELAY:
        return warning("oldest_job", message, **facts)
    return good("oldest_job", _l("No jobs are delayed."), **facts)


def _check_stuck_work(read: UnitOfWork, settings: Settings) -> DoctorFinding:
    """Count incidents, tasks that nobody can take or sign, and other tasks that nobody attends to."""
    incidents = read.incidents.count()
    blocked_task_ids = [
        pending_step.task_id
        for pending_step in find_pending_steps(read, filter_filled_positions)
        if pending_step.is_unreported
    ]
    blocked_task_ids += [task.id for task in find_unsignable_tasks(read)]
    unattended_count = len(find_unattended_tasks(read, demo=settings.demo, excluded_task_ids=blocked_task_ids))
    facts = {"incidents": incidents, "plans": len(blocked_task_ids), "unattended": unattended_count}
    if count := incidents + len(blocked_task_ids):
        return warning("stuck", _l("Steps that are stuck: %(count)s. See the page “Incidents”.", count=count), **facts)
    if unattended_count:
        message = _l(
            "Every plan can continue. Tasks that have no assignee: %(count)s. See the page “Incidents”.",
            count=unattended_count,
        )
        return warning("stuck", message, **facts)
    return good("stuck", _l("There are no incidents."), **facts)


def _report_two_person_approval(session: Session, now: dt.datetime, settings: Settings) -> DoctorFinding:
    """Report whether two-person approval applies. Turning it off is deliberate, so this is never a warning."""
    has_two = len(administrators(session, now)) > 1
    single_person_actions = sorted(relaxed_actions(session)) if has_two else []
    if settings.single_administrator and has_two:
        message = _l("Two-person approval is turned off by SAANPHAEN_SINGLE_ADMINISTRATOR.")
    elif single_person_actions:
        message = _l(
            "One administrator can act without the usual two-person approval: see the page “Repairs of running cases”."
        )
    elif has_two:
        message = _l("Changes to rules or rights need two administrators.")
    else:
        message = _l("There is one administrator, who does everything alone. Appoint a second one.")
    return good("second_person", message, alone=", ".join(single_person_actions))


def _check_report_recipients(session: Session, now: dt.datetime) -> DoctorFinding:
    """Check that at least one administrator would receive problem reports by email."""
    count = len(addresses_of_administrators(session, now))
    if not count:
        return warning("told", NO_ADMINISTRATOR_EMAIL, addresses=0)
    message = _l("Administrators who receive problem reports by email: %(count)s.", count=count)
    return good("told", message, addresses=count)


def _check_deliveries(session: Session, now: dt.datetime) -> DoctorFinding:
    """Check for notifications that are rejected, abandoned or delayed."""
    abandoned_count = count_abandoned_deliveries(session)
    since = oldest_overdue_due_at(session, now)
    delay = now - since if since is not None else dt.timedelta()
    facts = {"dead_letters": abandoned_count, "oldest_waiting_seconds": round(delay.total_seconds())}
    refused, trouble = count_refused_deliveries(session)
    if refused:
        message = _l(
            "Rejected messages being retried: %(count)s. %(why)s",
            count=refused,
            why=LazyString(describe_delivery_failure, trouble),
        )
        return warning("messages", message, refused=refused, **facts)
    if abandoned_count:
        message = _l("Undelivered messages: %(count)s. See the page “Sent messages”.", count=abandoned_count)
        return warning("messages", message, **facts)
    if delay > _MAX_MESSAGE_DELAY:
        minutes = int(delay.total_seconds() // 60)
        message = _l("The oldest message has been queued for %(minutes)s minutes.", minutes=minutes)
        return warning("messages", message, **facts)
    return good("messages", _l("All messages have been sent or were queued recently."), **facts)
