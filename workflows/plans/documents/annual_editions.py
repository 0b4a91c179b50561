"""Names the documents of an action plan, and defines the hook through which the budget area prints them."""

from __future__ import annotations

import datetime as dt
from collections.abc import Callable
from enum import StrEnum
from typing import TYPE_CHECKING, Final, Protocol

from sqlalchemy.orm import Session

from workflows.core.hooks import Hook
from workflows.plans.models import Document, Edition
from workflows.plans.states import Level

if TYPE_CHECKING:
    from workflows.plans.documents.rendering.filled_forms import Imprint
    from workflows.plans.documents.rendering.style import Style


class AnnualPaper(StrEnum):
    """The generated documents of an action plan. Each exists in every file format."""

    BOOK = "annual-book"
    RANKING = "ranking"
    MINISTRIES = "ministries"
    BRIEFS = "briefs"

    def label(self, level: str) -> str:
        """Return the Thai title of the document."""
        form_prefix = "กจ" if level == Level.CLUSTER else "จ"
        return {
            AnnualPaper.BOOK: "แผนปฏิบัติราชการประจำปี",
            AnnualPaper.RANKING: "บัญชีลำดับความสำคัญของโครงการ",
            AnnualPaper.MINISTRIES: f"บัญชีคำขอถึงกระทรวง ({form_prefix}.3)",
            AnnualPaper.BRIEFS: f"โครงการแบบย่อ ({form_prefix}.1-1)",
        }[self]


class PrintsAnnualPapers(Protocol):
    """Prints one edition of an action plan in one template version."""

    def print(self, paper: AnnualPaper, suffix: str, project: str = "") -> bytes:
        """Return a document, or raise `NotPrinted`. A `project` uid limits the briefs to that project."""
        ...


class AnnualEdition(Protocol):
    """An edition of an action plan, with everything that printing needs from the database."""

    def printer(self, imprint: Imprint, style: Style) -> PrintsAnnualPapers:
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
