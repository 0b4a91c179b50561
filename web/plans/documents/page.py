"""Prepares an edition's generated documents and their errors for display.

When an edition (a version of a plan) is submitted, a print job generates the official forms from its content file.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Final

import orjson
from flask import url_for
from flask_babel import LazyString
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from sqlalchemy.orm import Session

from saanphaen.engine import Task
from saanphaen.web.core.composition import Reading
from saanphaen.web.core.task_panels.slots import Contribution
from saanphaen.workflows.core.database.read_cache import once_per_reading
from saanphaen.workflows.core.places.geography import clusters
from saanphaen.workflows.plans.content.storage.sealing import find_content_file
from saanphaen.workflows.plans.documents.errors import LAYOUT_ERROR_PREFIXES, PrintProblem
from saanphaen.workflows.plans.documents.forms import BookFormat, Format
from saanphaen.workflows.plans.documents.models import (
    GeneratedDocument,
    Printing,
    PrintState,
    RenderingJob,
    RequestedForms,
)
from saanphaen.workflows.plans.documents.print_data import file_name
from saanphaen.workflows.plans.documents.print_orders import PRINTINGS, SETTLED, list_generated_documents
from saanphaen.workflows.plans.documents.remaining_forms import REMAINING_FORM_ERRORS
from saanphaen.workflows.plans.documents.requested_forms import is_outdated
from saanphaen.workflows.plans.editions.lifecycle import find_document, find_edition, has_content
from saanphaen.workflows.plans.editions.required_files import ACTION_PLAN_RESOLUTION_STEP, UNIT_DECISION_STEPS
from saanphaen.workflows.plans.handover.seal_on_send import last_submitted_number
from saanphaen.workflows.plans.models import Document, PlanFile
from saanphaen.workflows.plans.states import is_action_key

FORMATS: Final[Mapping[Format, str | LazyString]] = {
    Format.PDF: "PDF",
    Format.SUMMARY: _l("PDF without briefs"),
    Format.DOCX: "Word",
    Format.XLSX: "Excel",
}
_WITH_DETAILS: Final = frozenset(
    {
        PrintProblem.TEMPLATE,
        PrintProblem.CHARACTER,
        PrintProblem.NOT_ARCHIVAL,
        PrintProblem.SMALL_TABLE,
        PrintProblem.MENTION,
    }
)
_PROBLEM_MESSAGES: Final[Mapping[str, LazyString]] = {
    PrintProblem.TEMPLATE: _l("The template has an error."),
    PrintProblem.IMPORTS: _l("A template must not import anything."),
    PrintProblem.WORD: _l("Unknown word. The closest matches are:"),
    PrintProblem.SHAPE: _l("It cannot be read. Write it like this:"),
    PrintProblem.LACKS: _l("This is missing:"),
    PrintProblem.TOO_OFTEN: _l("There are too many of these. At most:"),
    PrintProblem.TIME: _l("Printing took too long."),
    PrintProblem.MEMORY: _l("Printing needed too much memory."),
    PrintProblem.SEAL: _l(
        "This content is no longer the one that was submitted. Ask the operator to restore a backup."
    ),
    PrintProblem.MACHINE: _l("The server could not finish the printing."),
    PrintProblem.CHARACTER: _l(
        "The PDF shows a code for these characters, because no font has them. The Word file keeps them."
    ),
    PrintProblem.OLD_TEMPLATE: _l(
        "The built-in PDF template was used, because your office's template cannot print this book's formatting."
    ),
    PrintProblem.SMALL_TABLE: _l(
        "These tables are so wide that their text is smaller than 8 pt. Split them or remove columns."
    ),
    PrintProblem.MENTION: _l("These mentions do not match the tables or figures near them. Check their numbers."),
    PrintProblem.NOT_ARCHIVAL: _l(
        "The PDF is not in the archival format PDF/A. Ask an administrator to check the template and font."
    ),
}


@dataclass(frozen=True, slots=True)
class GeneratedDocuments:
    """The documents generated from one content file. Without a `printing` job, they are made on request."""

    cycle: str
    unit: str
    file_id: int
    printing: Printing | None
    generated_documents: Sequence[GeneratedDocument]
    remaining_forms_failure: str = ""  # why the files that follow the summary could not be printed
    formats = FORMATS
    book_formats = tuple(BookFormat)

    @property
    def state(self) -> str:
        """The state of the print job, or "" if there is none."""
        return self.printing.state if self.printing is not None else ""

    @property
    def stored_formats(self) -> set[str]:
        """The formats that are stored."""
        return {document.format for document in self.generated_documents}

    @property
    def lacks_remaining_forms(self) -> bool:
        """Whether the summary is stored, and some of the files that follow it are not yet."""
        return bool(self.generated_documents) and not self.stored_formats.issuperset(Format)

    @property
    def is_of_cluster(self) -> bool:
        """Whether the plan is a cluster's, which uses the forms กจ.1 and กจ.1-1."""
        return self.unit in clusters()

    @property
    def is_annual(self) -> bool:
        """Whether the documents belong to an annual action plan."""
        return is_action_key(self.cycle)

    @property
    def shows_current_ranking(self) -> bool:
        """Whether the summary is the ranked list of a draft action plan, on which a committee decides."""
        return self.is_annual and not self.state

    @property
    def is_coming(self) -> bool:
        """Whether the print job is unfinished."""
        return self.printing is not None and self.printing.is_pending

    def url(self, page: str = "show", **parameters: str) -> str:
        """Return the URL of one of the pages about these documents."""
        return url_for(f"documents.{page}", cycle=self.cycle, unit=self.unit, file_id=self.file_id, **parameters)  # type: ignore[arg-type]


@once_per_reading
def load_generated_documents(session: Session, cycle: str, unit: str, file_id: int) -> GeneratedDocuments:
    """Return the generated documents of a content file."""
    printing = next(iter(PRINTINGS.of(session, file_id)), None)
    is_ready = printing is not None and printing.state == PrintState.READY
    stored = list_generated_documents(session, file_id) if is_ready else ()
    documents = GeneratedDocuments(cycle, unit, file_id, printing, stored)
    errors = REMAINING_FORM_ERRORS.of(session, str(file_id)) if documents.lacks_remaining_forms else ()
    return replace(documents, remaining_forms_failure=_describe_failure(errors[0])) if errors else documents


@dataclass(frozen=True, slots=True)
class RequestedFormsView:
    """The last request for the forms of a working copy."""

    job: RequestedForms | None
    is_outdated: bool
    file_names: Mapping[Format, str]  # of the files that show the present content


def load_requested_forms(session: Session, document: Document, file: PlanFile) -> RequestedFormsView:
    """Return the forms that were printed on request from a content file."""
    job = session.get(RequestedForms, file.id)
    is_old = job is not None and bool(job.formats) and is_outdated(session, job, file)
    printed = job.formats.split() if job and not is_old else []
    names = {
        form: file_name(document.level, form, annual=document.is_action_plan) for form in FORMATS if form in printed
    }
    return RequestedFormsView(job, is_old, names)


def troubles_of(job: RenderingJob | None) -> list[tuple[str, str]]:
    """Return each template version that failed in a job, with its error message."""
    # Each stored failure has a `PrintProblem` in "trouble" and its details in "said".
    failures = orjson.loads(job.troubles) if job is not None else ()
    return [
        (failure["version"], describe_rendering_error(failure["trouble"], failure["said"], failure["line"]))
        for failure in failures
    ]


def _describe_failure(error: str) -> str:
    """Return why the remaining forms failed. Their job stores a `PrintProblem` or an exception's class."""
    if error in {PrintProblem.TIME, PrintProblem.MEMORY, PrintProblem.SEAL}:
        return str(_PROBLEM_MESSAGES[error])
    return describe_rendering_error(PrintProblem.MACHINE, error, None)


def describe_rendering_error(
    problem: str, detail: str, line: int | None, *, of_letters: bool = False, word: str = ""
) -> str:
    """Return the error message for a failed version. Typst's own message is not translated."""
    if problem in LAYOUT_ERROR_PREFIXES:
        in_letters = _("Line %(number)s of “Letters and minutes”:", number=line)
        location = in_letters if of_letters else _("Line %(number)s of the layout:", number=line)
        if word:
            location = f"{location} “{word}” –"
        return f"{location} {_PROBLEM_MESSAGES[problem]} {detail or '–'}"
    location = _("Line %(number)s of the template:", number=line) if line else ""
    return " ".join(
        filter(None, (location, str(_PROBLEM_MESSAGES[problem]), f"({detail})" if problem in _WITH_DETAILS else ""))
    )


def pending_documents_panel(read: Reading, task: Task) -> Contribution | None:
    """Return the panel for a decision that has to wait until the edition's documents are generated."""
    key = task.business_key or ""
    may_wait = task.element_id in UNIT_DECISION_STEPS and task.ended_at is None and has_content(read.session, key)
    may_wait = (
        may_wait and (task.process_id, task.element_id) != ACTION_PLAN_RESOLUTION_STEP
    )  # That step decides on a draft.
    document = find_document(read.session, key) if may_wait else None
    number = last_submitted_number(read.session, document) if document is not None else None
    edition = find_edition(read.session, document, number) if document is not None and number is not None else None
    file = find_content_file(read.session, edition) if edition is not None else None
    if document is None or file is None:
        return None
    printing = next(iter(PRINTINGS.of(read.session, file.id)), None)
    if printing is None or printing.state in SETTLED:
        return None
    documents = load_generated_documents(read.session, document.plan_key.rpartition("/")[0], document.unit, file.id)
    return Contribution("documents/slots/waiting.html", {"edition_documents": documents})
