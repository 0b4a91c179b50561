"""The reasons for which an import is refused."""

from __future__ import annotations

from collections.abc import Sequence

from workflows.core.errors import DomainError
from workflows.imports.readers.interpretation.model import Interpretation, InterpretationQuestion


class QuestionsOpen(DomainError):
    """Expected a file without open questions, but it has some; nothing has changed."""

    code = "import_questions_open"
    questions: Sequence[InterpretationQuestion] = ()


class PreviewOutdated(DomainError):
    """Expected the import as it was previewed, but it or its target has changed. The fact `target` says which."""

    code = "import_preview_outdated"


def require_answered(interpretation: Interpretation) -> None:
    """Raise `QuestionsOpen` if the reader of a file has a question. Every function that imports rows calls this."""
    if interpretation.questions:
        error = QuestionsOpen(keys=[question.choice.key for question in interpretation.questions])
        error.questions = interpretation.questions
        raise error
