"""Renders the Word and Excel files of an edition's forms after its PDFs. No decision waits for them.

A decision may therefore not name their hashes, so an audit entry of their own ties them to the edition's hash.
"""

from __future__ import annotations

from contextlib import AbstractContextManager
from dataclasses import dataclass, replace
from typing import TYPE_CHECKING

from typing_extensions import override

from saanphaen.engine import EngineError
from saanphaen.workflows.core.jobs.leases import Lease, Save
from saanphaen.workflows.core.jobs.models import QueuedJob
from saanphaen.workflows.core.jobs.queue import Progress, QueueRunner
from saanphaen.workflows.plans.content.errors import SealBroken
from saanphaen.workflows.plans.documents.errors import NotPrinted, PrintProblem
from saanphaen.workflows.plans.documents.forms import EDITABLE_FORMATS
from saanphaen.workflows.plans.documents.models import Printing
from saanphaen.workflows.plans.documents.print_data import load_manuscript, printed_styles
from saanphaen.workflows.plans.documents.print_orders import retry_printing
from saanphaen.workflows.plans.documents.rendering.turns import printing_turn
from saanphaen.workflows.plans.models import PlanFile
from saanphaen.workflows.plans.signing.document_evidence import attest_printed_documents

if TYPE_CHECKING:
    from saanphaen.engine import ProcessEngine, UnitOfWork


@dataclass(frozen=True, slots=True)
class EditableFormsOrder:
    """The content file whose PDFs are stored."""

    file_id: int


class EditableFormRenderer(QueueRunner[EditableFormsOrder]):
    """Renders the Word and Excel files in the version of the forms that the PDFs have."""

    kind = "editable_forms"
    payload_type = EditableFormsOrder
    retry_on = (EngineError,)  # The plan's instance may be locked when the audit entry is due.
    failure_event = "printing_failed"
    offline_event = "printing_without_database"

    def __init__(self, engine: ProcessEngine, *, site: str) -> None:
        super().__init__(engine)
        self._site = site

    @classmethod
    def order(cls, uow: UnitOfWork, file_id: int) -> None:
        """Queue the files of a content file."""
        cls.enqueue(uow, EditableFormsOrder(file_id), key=str(file_id))

    def print_due(self, only: int | None = None) -> int:
        """Render what is due, or `only` one file, and return how many jobs were claimed."""
        return self.run_due() if only is None else self.run_due(QueuedJob.key == str(only))

    @override
    def _turn(self) -> AbstractContextManager[None]:
        return printing_turn()

    @override
    def run(self, payload: EditableFormsOrder, progress: Progress, /) -> Save:
        with self._engine.reading() as read:
            file = read.session.get_one(PlanFile, payload.file_id)
            manuscript = load_manuscript(read.session, file, site=self._site, now=read.now)
            styles = printed_styles(read.session, file, read.session.get_one(Printing, file.id))
        manuscript = replace(manuscript, styles=styles[:1])
        documents = [manuscript.document(file.id, form, manuscript.print(form)[0]) for form in EDITABLE_FORMATS]

        def save(uow: UnitOfWork) -> None:
            uow.session.add_all(documents)
            uow.session.flush()
            attest_printed_documents(uow, uow.session.get_one(PlanFile, payload.file_id))

        return save

    @override
    def _fail(self, lease: Lease, error: Exception) -> None:
        """Store a known `PrintProblem` in place of the exception's class, so that the page can name the cause."""
        if isinstance(error, NotPrinted):
            self._finish(lease, error=error.trouble)
        elif isinstance(error, SealBroken):
            self._finish(lease, error=PrintProblem.SEAL)
        else:
            super()._fail(lease, error)


def retry_forms(uow: UnitOfWork, file: PlanFile) -> None:
    """Queue whichever of an edition's forms have failed again.

    Raises:
        NotAuthorized: The actor does not belong to the plan's unit.
    """
    retry_printing(uow, file)
    job = uow.session.scalar(EditableFormRenderer.select_job(str(file.id)).with_for_update())
    if job is not None and job.error:
        EditableFormRenderer.order(uow, file.id)
