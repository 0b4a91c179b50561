"""Compares the paper records of a plan with the audit trail and with their stored scans.

A paper record is a decision, reply or signature that was made on paper and entered afterwards.
"""

from __future__ import annotations

import datetime as dt
from dataclasses import dataclass

from flask_babel import gettext as _
from sqlalchemy import select

from saanphaen.web.administration.audit.history_entries import load_entries
from saanphaen.web.core.composition import Reading, composition
from saanphaen.web.core.display.provenance import describe_provenance_for_staff
from saanphaen.web.core.text.translated_names import translated
from saanphaen.workflows.core.files.integrity import find_damage
from saanphaen.workflows.core.form_values import mapping, text
from saanphaen.workflows.organization.approvals.models import ApprovalRequest
from saanphaen.workflows.plans.models import Document, PaperRecord
from saanphaen.workflows.plans.queries import PlanPage
from saanphaen.workflows.plans.queries.provenance import Provenance, provenance_for_plans
from saanphaen.workflows.plans.rules.paper_source import RECORDED_FROM_PAPER


@dataclass(frozen=True, slots=True)
class PaperRecordCheck:
    """The result of the comparison."""

    proved_record_by_task: dict[str, int]  # the ids of the records that the audit trail proves
    differences: list[str]


def check_paper_records(read: Reading, document: Document, page: PlanPage) -> PaperRecordCheck:
    """Check that each step from paper has the record that its audit entry cites, and that the scan is intact."""
    entries = load_entries(read, (RECORDED_FROM_PAPER,), {document.plan_key: ""})
    cited = {text(entry.details, "task"): mapping(entry.details.get("paper")) for entry in entries}
    steps = [step for step in page.steps if step.paper_id or step.task_id in cited]
    papers = provenance_for_plans(read.session, [document.id]) if steps else {}
    checked = PaperRecordCheck({}, [])
    for step in steps:
        paper = papers.get(step.paper_id or 0)
        if paper is not None and _reported_fields(paper).items() <= cited.get(step.task_id, {}).items():
            checked.proved_record_by_task[step.task_id] = paper.id
        else:
            checked.differences.append(
                _("The paper record of “%(step)s” differs from the history.", step=translated(step.name))
            )
    for paper in papers.values():
        if paper.scan_sha256 and find_damage(composition().files, paper.scan_sha256):
            checked.differences.append(
                f"{describe_provenance_for_staff(read, paper.id)}: {_('The scan is altered or missing.')}"
            )
    return checked


def paper_record_confirmations(read: Reading, document: Document) -> dict[int, tuple[str, str, dt.datetime]]:
    """Return, by record ID, who confirmed the record, in which position (capacity) and when."""
    confirmed = select(PaperRecord, ApprovalRequest.answered_capacity).join(ApprovalRequest)
    rows = read.session.execute(confirmed.where(PaperRecord.document_id == document.id))
    return {
        paper.id: (paper.confirmed_by, capacity, paper.entered_at) for paper, capacity in rows if paper.confirmed_by
    }


def _reported_fields(paper: Provenance) -> dict[str, object]:
    """Return the fields of a paper record that the report shows, under the keys that its audit entry uses."""
    return {
        "kind": paper.kind,
        "reference": paper.reference,
        "dated": paper.dated.isoformat(),
        "scan": paper.scan_sha256,
        "recorded_by": paper.recorded_by,
        "confirmed_by": paper.confirmed_by,
        "request": paper.request_id,
    }
