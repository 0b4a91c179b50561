"""`saanphaen worker`: run due jobs until a stop signal arrives.

The worker's parts are listed here and not in the declarations of the areas, because reading those imports all pages.
The worker creates the application only when a job needs its templates.
"""

from __future__ import annotations

import datetime as dt
import gc
import logging
import os
import secrets
import signal
import sys
import threading
import time
from collections.abc import Callable
from contextlib import suppress
from functools import cache, partial
from typing import TYPE_CHECKING, Final

import click

if TYPE_CHECKING:
    from flask import Flask

    from saanphaen.engine import Duty, ProcessEngine, Worker
    from saanphaen.web.core.config.settings import Settings
    from saanphaen.workflows.core.jobs.runner import Runner

    _Polled = Callable[[dt.datetime], object]

_STOP_SIGNALS: Final = frozenset({signal.SIGTERM, signal.SIGINT})
_SHUTDOWN_TIMEOUT: Final = 9.0  # seconds that the current job has to finish
_DELIVERY_TIMEOUT: Final = 5.0  # the part of that time for messages that are being sent
# A job's transaction regains the interpreter after each statement. While another thread prints, Python's default of
# 5 ms for each of those waits would keep the job's locks for much longer.
_SWITCH_INTERVAL: Final = 0.001  # seconds
_PRINT_POLL_SECONDS: Final = 0.5


@click.command("worker", short_help="Run the background worker.")
@click.option("--with-parent", is_flag=True, hidden=True)  # ends with the process that started it
def command(*, with_parent: bool) -> None:
    """Run timers, reminders, escalations and message delivery in the background.

    Any number of workers can share one database. On SIGTERM, a worker has 9 seconds to finish its current job. When
    root starts it, it runs as the service account.
    """
    from saanphaen.web import create_app
    from saanphaen.web.administration.operations.worker import HeartbeatWriter
    from saanphaen.web.cli.context import open_installation, prepare_service, read_settings
    from saanphaen.web.cli.exit_process import exit_immediately
    from saanphaen.web.core.config.databases import describe_database
    from saanphaen.web.core.display.people_directory import OrganizationDirectory
    from saanphaen.web.core.runtime.logs import log
    from saanphaen.web.notifications.delivery.channels import transports_of
    from saanphaen.web.notifications.delivery.worker import Courier
    from saanphaen.web.participation.invitations.worker import InvitationMailer
    from saanphaen.web.public.worker import Teller

    settings = read_settings()
    prepare_service(settings, is_worker=True)
    # The application needs a key to render emails. Only a worker that no web server has joined yet can lack one.
    app_settings = settings.with_secret(settings.secret_key or secrets.token_urlsafe(48))
    scheduled_jobs = _scheduled_jobs(app_settings)
    # Block the signals before any thread starts. Threads inherit the mask, so only `sigwait` below receives them.
    signal.pthread_sigmask(signal.SIG_BLOCK, _STOP_SIGNALS)
    if with_parent:
        threading.Thread(target=end_with_parent, daemon=True).start()
    with open_installation(
        scheduled_jobs=scheduled_jobs, on_open=lambda url: log.info("working", database=describe_database(url))
    ) as engine:
        _begin_signing_record(engine, settings)
        app = cache(lambda: create_app(app_settings, engine=engine, people=OrganizationDirectory()))
        heartbeat = HeartbeatWriter(engine)
        jobs = _runners(engine, settings, app)
        courier = Courier(engine, transports_of(settings), app, site=settings.site_url)
        public_notifier = Teller(engine, app_settings, app)
        mailer = InvitationMailer(engine, app_settings, app)
        polled: list[_Polled] = [heartbeat, courier, public_notifier, mailer, *jobs, *_maintenance(engine, settings)]
        worker = _create_worker(engine, settings, polled)
        ended = threading.Event()
        gc.freeze()  # Printing triggers full collections, which need not scan the program each time.
        worker.start()
        heartbeat_thread = threading.Thread(target=heartbeat.write_until_stopped, args=(ended,), daemon=True)
        heartbeat_thread.start()
        print_thread = threading.Thread(target=_poll_printing, args=(engine, jobs, ended), daemon=True)
        print_thread.start()
        signal.sigwait(_STOP_SIGNALS)
        threading.Thread(target=_exit_after_timeout, daemon=True).start()
        worker.stop()
        ended.set()
        print_thread.join()
        for job in jobs:
            job.stop()
        mailer.stop()
        courier.stop(timeout=_DELIVERY_TIMEOUT)
        public_notifier.stop(timeout=_DELIVERY_TIMEOUT / 2)
        mailer.wait(_DELIVERY_TIMEOUT / 4)
        heartbeat_thread.join()  # a late write would restore the heartbeat and keep the database open
        heartbeat.withdraw()
    exit_immediately()


def _create_worker(engine: ProcessEngine, settings: Settings, polled: list[_Polled]) -> Worker:
    from saanphaen.engine import Worker
    from saanphaen.web.administration.operations.deletion_guard import may_delete
    from saanphaen.workflows.core.jobs.runner import poll_each

    may_tidy = partial(may_delete, engine, settings.data_dir, is_demo=settings.demo)
    return Worker(engine, after_beat=partial(poll_each, polled), may_tidy=may_tidy)


def _poll_printing(engine: ProcessEngine, jobs: list[Runner], ended: threading.Event) -> None:
    """Look for print jobs far more often than the worker polls, because people watch their progress."""
    from saanphaen.workflows.plans.documents.remaining_forms import RemainingFormRenderer
    from saanphaen.workflows.plans.documents.render_job import DocumentRenderer

    renderers = [job for job in jobs if isinstance(job, DocumentRenderer | RemainingFormRenderer)]
    while not ended.wait(_PRINT_POLL_SECONDS):
        with suppress(Exception):  # The worker's own poll meets the same error, and logs it.
            for renderer in renderers:
                renderer(engine.clock.now())


def _maintenance(engine: ProcessEngine, settings: Settings) -> list[_Polled]:
    """Return the periodic housekeeping functions, which the worker calls after each poll."""
    from saanphaen.web.administration.privacy.worker import DailyPurge
    from saanphaen.web.core.composition import file_store
    from saanphaen.workflows.core.files.scratch import remove_abandoned_folders
    from saanphaen.workflows.deadlines.analytics import Refresher
    from saanphaen.workflows.participation.opinions.process.reminders import Reminder
    from saanphaen.workflows.plans.content.storage.seal_monitor import SealWatch

    return [
        DailyPurge(engine, settings, file_store(settings)),
        SealWatch(engine, file_store(settings)),
        Reminder(engine, settings.release_days, is_public=settings.public_site),
        Refresher(engine),
        lambda _now: remove_abandoned_folders(),
    ]


def _search_indexer(engine: ProcessEngine, settings: Settings) -> Runner:
    from saanphaen.workflows.install import search_indexer

    if not settings.demo:
        return search_indexer(engine)
    from saanphaen.workflows.simulation.demo.english import translate_text

    return search_indexer(engine, translate_text)


def _runners(engine: ProcessEngine, settings: Settings, app: Callable[[], Flask]) -> list[Runner]:
    """Return the runners of long background jobs, such as indexing, printing and imports, which run in threads."""
    from saanphaen.web.administration.audit.anchors.delivery import Deliveries
    from saanphaen.web.administration.audit.verification import Verifier
    from saanphaen.web.core.composition import file_store
    from saanphaen.web.data.subscriptions.transport import CheckedTransport
    from saanphaen.web.participation.committees.worker import PackMaker
    from saanphaen.web.plans.seals.office_seal import office_seal
    from saanphaen.workflows.data.imports.jobs import ImportRunner
    from saanphaen.workflows.data.subscriptions.job import SubscriptionRefresher
    from saanphaen.workflows.participation.documents.public_books import PublicBookPrinter
    from saanphaen.workflows.participation.opinions.classification.comparison_job import Comparer
    from saanphaen.workflows.plans.content.publication.worker import PublicationChecker
    from saanphaen.workflows.plans.content.similarity.duplicate_search import DuplicateSearchRunner
    from saanphaen.workflows.plans.documents.book_jobs import BookRenderer
    from saanphaen.workflows.plans.documents.remaining_forms import RemainingFormRenderer
    from saanphaen.workflows.plans.documents.render_job import FormRenderer
    from saanphaen.workflows.plans.documents.requested_forms import RequestedFormRenderer
    from saanphaen.workflows.plans.paper_records.exchange.print_job import ExchangePrinter

    sys.setswitchinterval(_SWITCH_INTERVAL)
    return [
        _search_indexer(engine, settings),
        Deliveries(engine, settings),
        FormRenderer(engine, site=settings.printed_site_url),
        RequestedFormRenderer(engine, site=settings.printed_site_url),
        RemainingFormRenderer(engine, site=settings.printed_site_url),
        BookRenderer(
            engine, site=settings.printed_site_url, files=file_store(settings), seal=office_seal(engine, settings)
        ),
        PublicBookPrinter(engine, site=settings.printed_site_url, files=file_store(settings)),
        PublicationChecker(engine, file_store(settings), has_public_site=settings.public_site),
        ExchangePrinter(
            engine, office_seal(engine, settings), site=settings.printed_site_url, files=file_store(settings)
        ),
        DuplicateSearchRunner(engine),
        Comparer(engine),
        ImportRunner(engine),
        SubscriptionRefresher(engine, CheckedTransport(settings.ckan_hosts)),
        Verifier(engine, settings),
        PackMaker(engine, settings, app),
    ]


def _scheduled_jobs(settings: Settings) -> list[Duty]:
    """Return the jobs that the engine runs when they are due. The engine calls such a job a `Duty`."""
    from saanphaen.engine import SigningKey
    from saanphaen.web.administration.audit.anchors.signing_record import SigningRecord
    from saanphaen.web.administration.audit.anchors.worker import Anchoring
    from saanphaen.web.organization.accounts.authentication.worker import PasswordRequests
    from saanphaen.workflows.participation.opinions.intake.rate_limits import Forgetting

    scheduled_jobs: list[Duty] = [PasswordRequests(settings), Forgetting()]
    if settings.audit_key is not None:
        key = SigningKey.read(settings.audit_key)
        scheduled_jobs.append(Anchoring(key, every=settings.audit_interval, record=SigningRecord(settings.data_dir)))
    return scheduled_jobs


def _begin_signing_record(engine: ProcessEngine, settings: Settings) -> None:
    from saanphaen.engine import SigningKey
    from saanphaen.web.administration.audit.anchors.signing_record import SigningRecord

    if settings.audit_key is not None:
        SigningRecord(settings.data_dir).begin(engine.anchors(), SigningKey.read(settings.audit_key).public)


def _exit_after_timeout() -> None:
    """Exit if the current job takes too long. Its transaction is rolled back, and another worker runs it."""
    time.sleep(_SHUTDOWN_TIMEOUT)
    logging.getLogger(__name__).warning("worker_left_its_job")
    os._exit(1)


def end_with_parent() -> None:
    """Stop this process when its standard input closes, which happens however the parent process exits."""
    # Avoid reading through `sys.stdin`, because this thread would hold its lock when the interpreter exits.
    while os.read(sys.stdin.fileno(), 1024):
        pass
    os.kill(os.getpid(), signal.SIGTERM)
