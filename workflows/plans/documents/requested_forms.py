"""Orders and renders the forms of a working copy, which anyone who may read it can request.

The same job serves an edition that was sealed without printing its forms. Its files are kept for
`DRAFT_PRINT_RETENTION`, which `book_jobs.py` defines.
"""

from __future__ import annotations

import hashlib
from contextlib import suppress
from typing import TYPE_CHECKING, Final

from sqlalchemy.orm import Session
from typing_extensions import override

from saanphaen.workflows.core.jobs.leases import Lease
from saanphaen.workflows.plans.content.storage.sealing import read_content_bytes
from saanphaen.workflows.plans.documents.errors import NotPrinted
from saanphaen.workflows.plans.documents.form_versions import styles_for, with_chosen_digits
from saanphaen.workflows.plans.documents.forms import Format
from saanphaen.workflows.plans.documents.models import Printing, PrintState, RequestedForms
from saanphaen.workflows.plans.documents.print_data import FailureCallback, load_manuscript
from saanphaen.workflows.plans.documents.render_job import DocumentRenderer
from saanphaen.workflows.plans.models import Document, Edition, PlanFile
from saanphaen.workflows.plans.states import EditionState

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork

_COLUMNS: Final = {form: form.name.lower() for form in Format}
_NO_FILES: Final = dict.fromkeys(_COLUMNS.values(), b"")


def order_forms(uow: UnitOfWork, file: PlanFile) -> None:
    """Order the forms as the content is now. The caller has checked that the actor may read it."""
    session = uow.session
    # The lock serialises concurrent requests.
    locked = session.get(PlanFile, file.id, with_for_update=True)
    if locked is None or session.get(Printing, file.id) is not None:
        return
    job = session.get(RequestedForms, file.id, with_for_update=True)
    if job is not None and job.state == PrintState.WAITING:
        return
    if job is not None and job.state == PrintState.PRINTING and not is_outdated(session, job, locked):
        return
    waiting = RequestedForms(
        file_id=file.id,
        turn=job.turn + 1 if job else 0,  # A runner that is still printing older content loses its lease.
        state=PrintState.WAITING,
        due_at=uow.now,
        changed_at=uow.now,
        attempts=0,
        made=0,
        version="",
        troubles="[]",
        formats="",
        of_draft=False,  # The runner stores what it has read.
        content_sha256="",
        **_NO_FILES,
    )
    session.merge(waiting)


def is_outdated(session: Session, job: RequestedForms, file: PlanFile) -> bool:
    """Return whether the content or its layout has changed, or the edition was sealed, since a job read them."""
    return any(getattr(job, name) != value for name, value in _source(session, file).items())


def read_requested_form(session: Session, file: PlanFile, form: Format) -> bytes | None:
    """Return a form that shows the present content, or None if it has to be printed first."""
    job = session.get(RequestedForms, file.id)
    if job is None or form not in job.formats.split() or is_outdated(session, job, file):
        return None
    body: bytes = getattr(job, _COLUMNS[form])
    return body


def _source(session: Session, file: PlanFile) -> dict[str, object]:
    edition = session.get_one(Edition, file.edition_id)
    is_draft = edition.state == EditionState.DRAFT
    # A draft's stored hash follows its edits, but neither an erased name nor a changed rule of an action plan.
    content = hashlib.sha256(read_content_bytes(session, file)).hexdigest() if is_draft else file.sha256
    style = with_chosen_digits(session, edition, styles_for(session, session.get_one(Document, file.document_id)))[0]
    fingerprint = hashlib.sha256(f"{content} {style.version} {style.digits}".encode()).hexdigest()
    return {"of_draft": is_draft, "content_sha256": fingerprint}


class RequestedFormRenderer(DocumentRenderer):
    """Renders the forms in every format. A format that fails does not withhold the others."""

    table = RequestedForms

    @override
    def _render_and_store(self, lease: Lease, failed: FailureCallback) -> None:
        with self._engine.reading() as read:
            file = read.session.get_one(PlanFile, lease.job_id)
            manuscript = load_manuscript(read.session, file, site=self._site, now=read.now)
            source = _source(read.session, file)
        bodies: dict[Format, bytes] = {}
        version = ""
        for made, form in enumerate(Format):
            self._renew(lease, made=made, **source)
            with suppress(NotPrinted):  # `failed` has recorded it
                bodies[form], style = manuscript.print(form, failed)
                version = version or style.version
        self._finish(
            lease,
            state=PrintState.READY if bodies else PrintState.FAILED,
            version=version,
            formats=" ".join(bodies),
            **{_COLUMNS[form]: body for form, body in bodies.items()},
        )
