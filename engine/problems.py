"""The problems that validation finds in a file at deployment, and the rules that produce them."""

from __future__ import annotations

from dataclasses import dataclass, field
from enum import StrEnum


class Severity(StrEnum):
    """The severity of a validation problem. An error blocks deployment; a warning is stored with the deployment."""

    ERROR = "error"
    WARNING = "warning"


@dataclass(frozen=True, slots=True)
class Problem:
    """A validation error or warning. To translate `message` and `remedy`, use the stable `rule` code and `facts`."""

    rule: str
    message: str
    remedy: str
    element_id: str | None = None
    file: str = ""
    line: int | None = None
    severity: Severity = Severity.ERROR
    facts: dict[str, str] = field(default_factory=dict)
    clause: str = ""  #: The relevant clause of the standard, such as `BPMN 2.0.2, 10.5.2`.

    @property
    def summary(self) -> str:
        """The file and element, where known, followed by the rule and the message."""
        location = ":".join(filter(None, (self.file, self.element_id)))
        return ": ".join(filter(None, (location, self.rule, self.message)))


@dataclass(frozen=True, slots=True)
class PathAnswer:
    """A value that somebody submits in a form on a stuck path. None means that the field is left blank."""

    key: str
    value: object
    question: str = ""  #: The label of the field. It is empty for the form's outcome.
    label: str = ""  #: The label of the chosen option.


@dataclass(frozen=True, slots=True)
class PathStep:
    """An element on a stuck path."""

    process_id: str
    element_id: str
    name: str
    kind: str  #: A value of `ElementKind`.
    flows: tuple[str, ...] = ()  #: The IDs of the flows on which the token leaves.
    choices: tuple[str, ...] = ()  #: The names of those flows, if the element chooses among several.
    answers: tuple[PathAnswer, ...] = ()
    examples: tuple[tuple[str, object], ...] = ()
    """Further results of this element that keep an instance on the path, by dotted name.

    The first element of a path has the values that no element is known to set.
    """


@dataclass(frozen=True, slots=True)
class PathProblem(Problem):
    """A problem with a path from the start to the element at which it shows."""

    path: tuple[PathStep, ...] = ()


@dataclass(frozen=True, slots=True)
class StuckProblem(PathProblem):
    """A problem with a path from the start to the element at which an instance gets stuck."""


STANDARD = "BPMN 2.0.2"
_MAX_FACT_LENGTH = 200
NOTHING = "nothing"
"""The word that replaces an empty fact in a message."""


@dataclass(frozen=True, slots=True)
class Rule:
    """A validation rule with a stable code. `message` and `remedy` are format strings filled with a problem's facts.

    `clause` cites the standard. It is empty for requirements of this engine or of a vendor extension.
    """

    code: str
    message: str
    remedy: str
    severity: Severity = Severity.ERROR
    clause: str = ""
    only_warns: str = ""  #: A description of the cases in which this error is only a warning.

    def problem(
        self,
        *,
        element_id: str | None = None,
        file: str = "",
        line: int | None = None,
        **facts: object,
    ) -> Problem:
        """Create a `Problem` for this rule. Long facts are truncated so that a file cannot flood the report."""
        fact_texts = {name: _truncate(str(value)) for name, value in facts.items()}
        placeholders = {name: value if value.strip() else NOTHING for name, value in fact_texts.items()}
        return Problem(
            self.code,
            self.message.format(**placeholders).replace(f"`{NOTHING}`", NOTHING),
            self.remedy.format(**placeholders).replace(f"`{NOTHING}`", NOTHING),
            element_id=element_id,
            file=file,
            line=line,
            severity=self.severity,
            facts=fact_texts,
            clause=self.clause and f"{STANDARD}, {self.clause}",
        )


def _truncate(text: str) -> str:
    return text if len(text) <= _MAX_FACT_LENGTH else f"{text[:_MAX_FACT_LENGTH]}…"
