"""Orders an edition's generated documents when it is submitted (sealed), and retries or waives failures.

Decisions on the edition wait until the PDF of its summary form is ready or waived. The other files follow it.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Mapping, Sequence
from operator import itemgetter
from typing import TYPE_CHECKING, Final

from sqlalchemy import bindparam, select
from sqlalchemy.orm import Session

from saanphaen.workflows.core.database.registers import Register, mapped_register
from saanphaen.workflows.plans.content.projects.budget_totals import load_file_totals
from saanphaen.workflows.plans.content.storage.sealing import read_content_bytes
from saanphaen.workflows.plans.content.storage.working_copy import POLICY
from saanphaen.workflows.plans.documents.errors import DocumentsNotReady, DocumentsSettled
from saanphaen.workflows.plans.documents.models import GeneratedDocument, Printing, PrintState
from saanphaen.workflows.plans.editions.lifecycle import planner_group_of
from saanphaen.workflows.plans.editions.printed_documents import SubstitutedRoles
from saanphaen.workflows.plans.errors import ReasonRequired
from saanphaen.workflows.plans.models import Document, Edition, PlanFile
from saanphaen.workflows.plans.states import EditionState, FileRole, is_action_key

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork

CODE_LENGTH: Final = 20
"""The number of content hash characters in a document's verification code, which is too long to guess."""
SETTLED: Final = frozenset({PrintState.READY, PrintState.WAIVED})
"""The states in which a body may decide."""
_PRINTED: Final = (Edition.state == EditionState.DRAFT) | (Printing.state != PrintState.WAIVED)
PRINTINGS: Final[Register[int, Printing]] = mapped_register(select(Printing), Printing.file_id, itemgetter(0))
"""The print jobs by content file ID. A file has at most one."""
GENERATED_DOCUMENTS: Final[Register[int, GeneratedDocument]] = mapped_register(
    select(GeneratedDocument), GeneratedDocument.file_id, itemgetter(0)
)
"""The generated documents by content file ID."""
_CONTENT_FILES: Final = (
    select(PlanFile.id, PlanFile.sha256, _PRINTED, Document.plan_key)
    .select_from(PlanFile)
    .join(Edition, Edition.id == PlanFile.edition_id)
    .join(Document, Document.id == Edition.document_id)
    .outerjoin(Printing)
    .where(PlanFile.id.in_(bindparam("files")))
)


class PrintOrders:
    """Implements the `Printer` interface, through which editions order and look up generated documents."""

    def order(self, session: Session, file: PlanFile, now: dt.datetime) -> None:
        """Order the generated documents of a content file that is being sealed."""
        empty = dict.fromkeys(("version", "reason", "actor", "capacity"), "")
        # `turn` identifies the worker's current lease, `made` counts finished documents, and `troubles` lists errors.
        counts = dict.fromkeys(("attempts", "turn", "made"), 0)
        due = {"state": PrintState.WAITING, "due_at": now, "changed_at": now}
        session.add(Printing(file_id=file.id, code=file.sha256[:CODE_LENGTH], troubles="[]", **empty, **counts, **due))

    def ensure_ready(self, session: Session, file: PlanFile) -> None:
        """Refuse a decision until the summary form is ready or waived.

        Content that was sealed before document generation existed has no print job, and passes.

        Raises:
            DocumentsNotReady: The documents are neither ready nor waived.
            SealBroken: The content is damaged, so the documents can never be rendered.
        """
        state = session.scalar(select(Printing.state).where(Printing.file_id == file.id))
        if state is not None and state not in SETTLED:
            read_content_bytes(session, file)  # This raises for damaged content, so that nobody waits in vain.
            plan_key = session.get_one(Document, file.document_id).plan_key
            raise DocumentsNotReady(state=state, plan=plan_key, file_id=file.id)

    def listed(self, session: Session, file: PlanFile) -> Sequence[Mapping[str, object]]:
        """Return the role, name and hash of each generated document of a content file."""
        documents = list_generated_documents(session, file.id)
        return [
            {"role": str(FileRole.FORMS), "name": document.name, "sha256": document.sha256} for document in documents
        ]

    def fulfilled_file_roles(self, session: Session, files: Sequence[PlanFile]) -> SubstitutedRoles:
        """Return the roles of the required files that each content file's generated documents replace.

        The book replaces the plan file if there are chapters or, in an action plan, projects. The forms count if there
        are projects and printing was not waived.
        """
        rows = session.execute(_CONTENT_FILES, {"files": [file.id for file in files]}).all()
        roles_by_file: dict[int, list[FileRole]] = {}
        for file_id, sha256, is_printed, plan_key in rows:
            totals = load_file_totals(session, file_id, sha256)
            if not totals:
                continue
            roles: list[FileRole] = []
            has_book = bool(totals.projects if is_action_key(plan_key) else totals.chapters)
            if has_book:
                roles.append(FileRole.PLAN)
            if is_printed and totals.projects:
                roles.append(FileRole.FORMS)
            roles_by_file[file_id] = roles
        return roles_by_file


def list_generated_documents(session: Session, file_id: int) -> Sequence[GeneratedDocument]:
    """Return the generated documents of a content file, the PDFs first."""
    documents = GENERATED_DOCUMENTS.of(session, file_id)
    return sorted(
        documents, key=lambda document: (not document.format.endswith("pdf"), document.format != "pdf", document.format)
    )


def retry_printing(uow: UnitOfWork, file: PlanFile) -> None:
    """Queue a failed print job again. Any member of the plan's unit may do this.

    Raises:
        NotAuthorized: The actor does not belong to the plan's unit.
    """
    unit = uow.session.get_one(Document, file.document_id).unit
    POLICY.check_unit(uow.session, "read_working_copy", uow.actor, uow.now, unit=unit)
    printing = uow.session.get(Printing, file.id, with_for_update=True)
    if printing is not None and printing.state == PrintState.FAILED:
        printing.state = PrintState.WAITING
        printing.due_at = uow.now
        printing.attempts = 0
        printing.changed_at = uow.now


def waive(uow: UnitOfWork, file: PlanFile, reason: str) -> None:
    """Allow decisions on an edition whose documents failed to render. Its forms then count as missing.

    Raises:
        NotAuthorized: The actor does not write the plan.
        DocumentsSettled: The print job has not failed.
        ReasonRequired: There is no reason.
    """
    writers = planner_group_of(uow.session.get_one(Document, file.document_id))
    POLICY.check_position(uow.session, "waive_papers", uow.actor, uow.now, position=writers)
    printing = uow.session.get(Printing, file.id, with_for_update=True)
    if printing is None or printing.state != PrintState.FAILED:
        raise DocumentsSettled
    if not reason.strip():
        raise ReasonRequired(
            "Expected a reason why an edition proceeds without its forms, but got none.", field="reason"
        )
    printing.state = PrintState.WAIVED
    printing.reason = reason.strip()
    printing.changed_at = uow.now
    printing.actor = uow.actor.id
    printing.capacity = uow.actor.capacity
