"""Names the documents of an action plan, and defines the hook through which the budget area prints them."""

from __future__ import annotations

import datetime as dt
from collections.abc import Callable
from enum import StrEnum
from typing import TYPE_CHECKING, Final, Protocol

from sqlalchemy.orm import Session

from saanphaen.workflows.core.hooks import Hook
from saanphaen.workflows.plans.models import Document, Edition
from saanphaen.workflows.plans.states import PlanLevel

if TYPE_CHECKING:
    from saanphaen.workflows.plans.documents.rendering.filled_forms import Imprint
    from saanphaen.workflows.plans.documents.rendering.style import DocumentStyle


class AnnualDocument(StrEnum):
    """The generated documents of an action plan. Each exists in every file format."""

    BOOK = "annual-book"
    RANKING = "ranking"
    MINISTRIES = "ministries"
    BRIEFS = "briefs"

    def label(self, level: str) -> str:
        """Return the Thai title of the document."""
        form_prefix = "กจ" if level == PlanLevel.CLUSTER else "จ"
        return {
            AnnualDocument.BOOK: "แผนปฏิบัติราชการประจำปี",
            AnnualDocument.RANKING: "บัญชีลำดับความสำคัญของโครงการ",
            AnnualDocument.MINISTRIES: f"บัญชีคำขอถึงกระทรวง ({form_prefix}.3)",
            AnnualDocument.BRIEFS: f"โครงการแบบย่อ ({form_prefix}.1-1)",
        }[self]


class AnnualDocumentPrinter(Protocol):
    """Prints one edition of an action plan in one template version."""

    def print(self, paper: AnnualDocument, suffix: str, project: str = "") -> bytes:
        """Return a document, or raise `NotPrinted`. A `project` uid limits the briefs to that project."""
        ...


class AnnualEdition(Protocol):
    """An edition of an action plan, with everything that printing needs from the database."""

    def printer(self, imprint: Imprint, style: DocumentStyle) -> AnnualDocumentPrinter:
        """Return the printer for a template version."""
        ...

    def reduced_to(self, file: bytes) -> AnnualEdition:
        """Return a copy that prints a reduced content file, without the office's own checks and their authors."""
        ...

    def with_replies(self, session: Session, edition: Edition, today: dt.date) -> AnnualEdition:
        """Return a copy that includes the screening results and the ministries' answers."""
        ...


READ_ANNUAL_EDITION: Final = Hook[Callable[[Session, Document, Edition, bytes], AnnualEdition]]("read annual edition")
"""Loads an `AnnualEdition` from an edition of an action plan and its content file."""
