"""Renders an edition's forms as PDF in a background job.

The job renders outside any transaction, and then stores all the documents together. Its row counts the finished
documents in `made`, and lists the errors as JSON in `troubles`.

The two PDFs that a decision waits for, one with the briefs and one without, are printed before any other document. The
Word and Excel files follow, and an audit entry ties their hashes to the edition's hash.
"""

from __future__ import annotations

import logging
from abc import abstractmethod
from contextlib import AbstractContextManager
from dataclasses import replace
from functools import partial
from types import MappingProxyType
from typing import TYPE_CHECKING, ClassVar

import orjson
from sqlalchemy import ColumnElement, select
from typing_extensions import override

from saanphaen.workflows.core.jobs.leases import AttemptsExhaustedError, Lease, LeasedRunner
from saanphaen.workflows.plans.content.errors import SealBroken
from saanphaen.workflows.plans.documents.editable_forms import EditableFormRenderer
from saanphaen.workflows.plans.documents.errors import NotPrinted, PrintProblem
from saanphaen.workflows.plans.documents.forms import DECISION_FORMATS, Format
from saanphaen.workflows.plans.documents.models import Printing, PrintState, RenderingJob
from saanphaen.workflows.plans.documents.print_data import FailureCallback, Manuscript, load_manuscript
from saanphaen.workflows.plans.documents.rendering.style import DocumentStyle
from saanphaen.workflows.plans.documents.rendering.turns import printing_turn
from saanphaen.workflows.plans.models import PlanFile

if TYPE_CHECKING:
    from saanphaen.engine import ProcessEngine, UnitOfWork

log = logging.getLogger(__name__)


class DocumentRenderer(LeasedRunner):
    """Runs the jobs that render a content file's documents, and records why a version of the forms fails."""

    table: ClassVar[type[RenderingJob]]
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
        entry = {"version": version, "trouble": error.trouble, "said": error.said, "line": error.line}
        self._renew(lease, troubles=orjson.dumps([*orjson.loads(earlier or "[]"), entry]).decode())

    @abstractmethod
    def _render_and_store(self, lease: Lease, failed: FailureCallback) -> None:
        """Render the job's files, and store them with `_finish`."""


class FormRenderer(DocumentRenderer):
    """Renders the PDFs that decisions wait for, and then orders the Word and Excel files."""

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
        full_pdf, style = self._render_full_pdf(lease.job_id, manuscript, failed)
        self._renew(lease, made=1)
        summary, _style = replace(manuscript, styles=[style]).print(Format.SUMMARY, failed, full_pdf)
        bodies = zip(DECISION_FORMATS, (full_pdf, summary), strict=True)
        documents = [manuscript.document(lease.job_id, form, body) for form, body in bodies]

        def save(uow: UnitOfWork) -> None:
            uow.session.add_all(documents)
            EditableFormRenderer.order(uow, lease.job_id)

        self._finish(lease, save, state=PrintState.READY, made=len(documents), version=style.version)

    def _render_full_pdf(
        self, _file_id: int, manuscript: Manuscript, failed: FailureCallback, /
    ) -> tuple[bytes, DocumentStyle]:
        return manuscript.print(Format.PDF, failed)
