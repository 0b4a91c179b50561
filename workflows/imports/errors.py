"""The reasons for which an import is refused."""

from __future__ import annotations

from collections.abc import Sequence

from saanphaen.workflows.core.errors import N_, DomainError
from saanphaen.workflows.imports.readers.interpretation.model import Interpretation, InterpretationQuestion


class QuestionsOpen(DomainError):
    """Expected a file without open questions, but it has some; nothing has changed."""

    code = "import_questions_open"
    user_message = N_("Nothing was imported. Answer the question about the file first.")
    questions: Sequence[InterpretationQuestion] = ()


class PreviewOutdated(DomainError):
    """Expected the import as it was previewed, but it or its target has changed. The fact `target` says which."""

    code = "import_preview_outdated"
    user_message = N_("This import has changed since the page was opened. Review it again.")


def require_answered(interpretation: Interpretation) -> None:
    """Raise `QuestionsOpen` if the reader of a file has a question. Every function that imports rows calls this."""
    if interpretation.questions:
        error = QuestionsOpen(keys=[question.choice.key for question in interpretation.questions])
        error.questions = interpretation.questions
        raise error
