"""Renders an edition's forms after the summary: first the PDF with the briefs, and then the Word and Excel files.

No decision waits for them, so it may not name their hashes. Audit entries of their own tie them to the edition's hash.
"""

from __future__ import annotations

from collections.abc import Callable
from contextlib import AbstractContextManager
from dataclasses import dataclass, replace
from operator import itemgetter
from types import MappingProxyType
from typing import TYPE_CHECKING, Final

from sqlalchemy import ColumnElement, select
from typing_extensions import override

from saanphaen.workflows.core.database.registers import Register, mapped_register
from saanphaen.workflows.core.jobs.backoff import DEFAULT_BACKOFF
from saanphaen.workflows.core.jobs.leases import MAX_ATTEMPTS, Lease, Save
from saanphaen.workflows.core.jobs.models import QueuedJob
from saanphaen.workflows.core.jobs.queue import Progress, QueueRunner
from saanphaen.workflows.plans.content.errors import SealBroken
from saanphaen.workflows.plans.documents.errors import NotPrinted, PrintProblem, with_trouble
from saanphaen.workflows.plans.documents.forms import REMAINING_FORMATS, Format
from saanphaen.workflows.plans.documents.models import Printing
from saanphaen.workflows.plans.documents.print_data import FailureCallback, Manuscript, load_manuscript, printed_styles
from saanphaen.workflows.plans.documents.print_orders import list_generated_documents, retry_printing
from saanphaen.workflows.plans.documents.rendering.turns import printing_turn
from saanphaen.workflows.plans.documents.rush import is_put_off
from saanphaen.workflows.plans.models import PlanFile
from saanphaen.workflows.plans.signing.document_evidence import attest_printed_documents

if TYPE_CHECKING:
    from saanphaen.engine import ProcessEngine, UnitOfWork


FormPrinter = Callable[[Manuscript, Format, FailureCallback], bytes]


def print_form_now(manuscript: Manuscript, form: Format, failed: FailureCallback) -> bytes:
    """Render a form in this thread. The demo's replay supplies forms that other processes rendered ahead instead."""
    return manuscript.print(form, failed)[0]


@dataclass(frozen=True, slots=True)
class RemainingFormsOrder:
    """The content file whose summary is stored."""

    file_id: int


class RemainingFormRenderer(QueueRunner[RemainingFormsOrder]):
    """Renders the next group of `REMAINING_FORMATS`, and queues itself again behind the other plans."""

    kind = "editable_forms"
    payload_type = RemainingFormsOrder
    on_claim = MappingProxyType({"error": ""})
    failure_event = "printing_failed"
    offline_event = "printing_without_database"

    def __init__(self, engine: ProcessEngine, *, site: str, print_form: FormPrinter = print_form_now) -> None:
        super().__init__(engine)
        self._site = site
        self._print = print_form

    @classmethod
    def order(cls, uow: UnitOfWork, file_id: int) -> None:
        """Queue the files of a content file."""
        cls.enqueue(uow, RemainingFormsOrder(file_id), key=str(file_id))

    def print_due(self, only: int | None = None) -> int:
        """Render what is due, or `only` one file, and return how many jobs were claimed."""
        return self.run_due() if only is None else self.run_due(QueuedJob.key == str(only))

    @override
    def _turn(self) -> AbstractContextManager[None]:
        return printing_turn()

    @override
    def _worker_may_start(self) -> ColumnElement[bool]:
        return ~is_put_off(self._engine.clock, QueuedJob.due_at)

    @override
    def run(self, payload: RemainingFormsOrder, progress: Progress, /) -> Save:
        with self._engine.reading() as read:
            file = read.session.get_one(PlanFile, payload.file_id)
            manuscript = load_manuscript(read.session, file, site=self._site, now=read.now)
            styles = printed_styles(read.session, file, read.session.get_one(Printing, file.id))
            stored = {document.format for document in list_generated_documents(read.session, file.id)}
        group = next((group for group in REMAINING_FORMATS if stored.isdisjoint(group)), ())
        # The briefs are the first to try the rest of an office's PDF template, so only they may fall back.
        manuscript = replace(manuscript, styles=styles if Format.PDF in group else styles[:1])
        failures: dict[str, NotPrinted] = {}
        documents = [
            manuscript.document(file.id, form, self._print(manuscript, form, failures.__setitem__)) for form in group
        ]

        def save(uow: UnitOfWork) -> None:
            uow.session.add_all(documents)
            printing = uow.session.get_one(Printing, file.id)
            for version, error in failures.items():
                printing.troubles = with_trouble(printing.troubles, version, error)
            uow.session.flush()
            attest_printed_documents(uow, uow.session.get_one(PlanFile, file.id))
            if group in REMAINING_FORMATS[:-1]:
                self.order(uow, file.id)

        return save

    @override
    def _fail(self, lease: Lease, error: Exception) -> None:
        """Store the cause for the page, and try again later, because nobody is watching this job."""
        if isinstance(error, SealBroken):
            self._finish(lease, error=PrintProblem.SEAL)
            return
        cause = error.trouble if isinstance(error, NotPrinted) else type(error).__name__
        if lease.attempt < MAX_ATTEMPTS:
            self._release(lease, DEFAULT_BACKOFF.after(lease.attempt), error=cause)
        else:
            self._finish(lease, error=cause)


REMAINING_FORM_ERRORS: Final[Register[str, str]] = mapped_register(
    select(QueuedJob.error).where(QueuedJob.kind == RemainingFormRenderer.kind, QueuedJob.has_failed()),
    QueuedJob.key,
    itemgetter(0),
)
"""Why the remaining forms failed, by the content file's ID as text. A file has at most one error."""


def retry_forms(uow: UnitOfWork, file: PlanFile) -> None:
    """Queue whichever of an edition's forms have failed again.

    Raises:
        NotAuthorized: The actor does not belong to the plan's unit.
    """
    retry_printing(uow, file)
    job = uow.session.scalar(RemainingFormRenderer.select_job(str(file.id)).with_for_update())
    if job is not None and job.error:
        RemainingFormRenderer.order(uow, file.id)
