"""Renders the summary form of a submitted edition in a background job, and holds what all print jobs share.

A job renders outside any transaction. Its row counts the finished steps in `made`, and lists the errors as JSON in
`troubles`.

The summary is the PDF that a deciding task shows, so it is printed before any other document. The briefs and the Word
and Excel files follow, and audit entries tie their hashes to the edition's hash.
"""

from __future__ import annotations

import datetime as dt
import logging
from abc import abstractmethod
from contextlib import AbstractContextManager
from functools import partial
from types import MappingProxyType
from typing import TYPE_CHECKING, ClassVar

from sqlalchemy import ColumnElement, select
from typing_extensions import override

from saanphaen.workflows.core.jobs.leases import AttemptsExhaustedError, Lease, LeasedRunner
from saanphaen.workflows.plans.content.errors import SealBroken
from saanphaen.workflows.plans.documents.errors import NotPrinted, PrintProblem, with_trouble
from saanphaen.workflows.plans.documents.forms import Format
from saanphaen.workflows.plans.documents.models import Printing, PrintState, RenderingJob
from saanphaen.workflows.plans.documents.print_data import FailureCallback, load_manuscript
from saanphaen.workflows.plans.documents.remaining_forms import RemainingFormRenderer
from saanphaen.workflows.plans.documents.rendering.turns import printing_turn
from saanphaen.workflows.plans.models import PlanFile

if TYPE_CHECKING:
    from saanphaen.engine import ProcessEngine, UnitOfWork

log = logging.getLogger(__name__)


class DocumentRenderer(LeasedRunner):
    """Runs the jobs that render a content file's documents, and records why a version of the forms fails."""

    table: ClassVar[type[RenderingJob]]
    lease_time = dt.timedelta(seconds=30)  # how long the job of a killed worker looks alive
    on_claim = MappingProxyType({"state": PrintState.PRINTING, "made": 0, "troubles": "[]"})
    on_release = MappingProxyType({"state": PrintState.WAITING})
    on_failure = MappingProxyType({"state": PrintState.FAILED})
    failure_event = "printing_failed"
    offline_event = "printing_without_database"

    def __init__(self, engine: ProcessEngine, *, site: str) -> None:
        super().__init__(engine)
        self._site = site

    def print_due(self, only: int | None = None) -> int:
        """Render what is due, or `only` one file, and return how many jobs were claimed."""
        return self.run_due() if only is None else self.run_due(self.table.file_id == only)

    @override
    def _turn(self) -> AbstractContextManager[None]:
        return printing_turn()

    @override
    def _execute(self, lease: Lease) -> None:
        try:
            with self._heartbeat(lease):
                self._render_and_store(lease, partial(self._record_error, lease))
        except NotPrinted:  # the error of each template version is already recorded
            self._finish(lease, state=PrintState.FAILED)

    @override
    def _fail(self, lease: Lease, error: Exception) -> None:
        if isinstance(error, SealBroken):
            reported = NotPrinted(PrintProblem.SEAL, error.code)
        elif isinstance(error, AttemptsExhaustedError):
            reported = NotPrinted(PrintProblem.MACHINE, str(error))
        else:
            reported = NotPrinted(PrintProblem.MACHINE, type(error).__name__)
        self._record_error(lease, "", reported)
        self._finish(lease, state=PrintState.FAILED)

    def _record_error(self, lease: Lease, version: str, error: NotPrinted) -> None:
        log.warning("printing_failed", extra={"reason": error.trouble})
        with self._engine.reading() as read:
            earlier = read.session.scalar(select(self.table.troubles).filter_by(file_id=lease.job_id))
        self._renew(lease, troubles=with_trouble(earlier or "[]", version, error))

    @abstractmethod
    def _render_and_store(self, lease: Lease, failed: FailureCallback) -> None:
        """Render the job's files, and store them with `_finish`."""


class FormRenderer(DocumentRenderer):
    """Renders the summary that decisions wait for, and then orders the remaining forms."""

    table = Printing

    @override
    def run_due(self, *where: ColumnElement[bool]) -> int:
        """Keep the turn until no forms wait, so that no book is printed between them."""
        with printing_turn(urgent=True):
            return super().run_due(*where)

    @override
    def _render_and_store(self, lease: Lease, failed: FailureCallback) -> None:
        with self._engine.reading() as read:
            file = read.session.get_one(PlanFile, lease.job_id)
            manuscript = load_manuscript(read.session, file, site=self._site, now=read.now)
        summary, style = manuscript.print(Format.SUMMARY, failed)

        def save(uow: UnitOfWork) -> None:
            uow.session.add(manuscript.document(lease.job_id, Format.SUMMARY, summary))
            RemainingFormRenderer.order(uow, lease.job_id)

        self._finish(lease, save, state=PrintState.READY, made=1, version=style.version)
