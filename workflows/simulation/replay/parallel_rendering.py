"""Renders a plan's official forms in other processes while a replay script continues.

The forms are generated when an edition of the plan is sealed, which means frozen for submission. A `Printing` is the
queued request to render them, and a `Manuscript` holds the data that they show.
"""

from __future__ import annotations

from concurrent.futures import Executor, Future
from typing import TYPE_CHECKING

from sqlalchemy import select

from saanphaen.workflows.plans.documents.forms import Format, render_forms
from saanphaen.workflows.plans.documents.models import Printing
from saanphaen.workflows.plans.documents.print_data import FailureCallback, Manuscript, load_manuscript
from saanphaen.workflows.plans.documents.remaining_forms import RemainingFormRenderer, print_form_now
from saanphaen.workflows.plans.documents.render_job import FormRenderer
from saanphaen.workflows.plans.documents.rendering.filled_forms import Imprint
from saanphaen.workflows.plans.models import Document, PlanFile

if TYPE_CHECKING:
    from saanphaen.engine import ProcessEngine


class ParallelRenderer:
    """Starts rendering when an edition is sealed, and waits for the files only when the script needs them."""

    def __init__(self, engine: ProcessEngine, *, site: str, pool: Executor | None) -> None:
        self._engine = engine
        self._site = site
        self._summaries = FormRenderer(engine, site=site)
        self._remaining = RemainingFormRenderer(engine, site=site, print_form=self._print)
        self._pool = pool
        self._plan_key_by_file_id: dict[int, str] = {}
        self._results: dict[tuple[Imprint, str], Future[bytes]] = {}

    def start(self) -> None:
        """Start rendering the newly sealed editions. Without a pool, render and store them now."""
        if self._pool is None:
            self._summaries.print_due()
            self._remaining.print_due()
            return
        with self._engine.reading() as read:
            due_file_ids = set(read.session.scalars(select(Printing.file_id).where(Printing.due_at <= read.now)))
            for file_id in sorted(due_file_ids - self._plan_key_by_file_id.keys()):
                file = read.session.get_one(PlanFile, file_id)
                self._plan_key_by_file_id[file_id] = read.session.get_one(Document, file.document_id).plan_key
                manuscript = load_manuscript(read.session, file, site=self._site, now=read.now)
                if manuscript.annual:  # `finish` renders action plans
                    continue
                self._results[manuscript.imprint, manuscript.styles[0].version] = self._pool.submit(
                    render_forms, Format.PDF, manuscript.file, manuscript.imprint, manuscript.styles[0]
                )

    def finish(self, plan_key: str | None = None) -> None:
        """Wait for the files of one plan, or of all plans, and store them."""
        for file_id in [file_id for file_id, key in self._plan_key_by_file_id.items() if plan_key in {None, key}]:
            self._summaries.print_due(file_id)
            self._remaining.print_due(file_id)
            del self._plan_key_by_file_id[file_id]

    def _print(self, manuscript: Manuscript, form: Format, failed: FailureCallback) -> bytes:
        key = (manuscript.imprint, manuscript.styles[0].version)
        future = self._results.pop(key, None) if form is Format.PDF else None
        if future is None or future.exception() is not None:  # the normal path retries and records the failure
            return print_form_now(manuscript, form, failed)
        return future.result()
