"""Checks the literal job types in a diagram."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from difflib import get_close_matches
from typing import Final

from engine import Definitions, Problem, Rule, Severity
from workflows.core.job_types import EXTERNAL_PREFIX, RESERVED_PREFIX
from workflows.core.process_ids import SHIPPED

UNKNOWN_HANDLER: Final = Rule(
    "unknown_handler",
    "Expected a built-in type of work, but `{handler}` is not one.",
    "Choose one of the kinds of work from the list; for a worker of your own, call it `external.{handler}`.",
)
SIMILAR_JOB_TYPE: Final = Rule(
    "similar_job_type",
    "The job type `{handler}` resembles the built-in `{value}`, but this step will wait for a worker of your own.",
    "If you meant the built-in type, choose it from the list.",
    Severity.WARNING,
)
_MIN_SIMILARITY: Final = 0.85


class KnownHandlers:
    """Refuses unknown job types in shipped processes, and warns about likely typing mistakes in all others."""

    def __init__(self, handlers: Collection[str]) -> None:
        self._handlers = frozenset(handlers)

    def __call__(self, definitions: Definitions, resources: Mapping[str, bytes]) -> Sequence[Problem]:  # noqa: ARG002
        """Return the problems with the job types of a file."""
        return [
            rule.problem(element_id=element.id, file=definitions.file, line=element.line, **facts)
            for process in definitions.processes
            for element in process.elements.values()
            if element.work is not None and not element.work.type.is_feel
            for rule, facts in self._findings(process.id, element.work.type.text)
        ]

    def _findings(self, process_id: str, job_type: str) -> list[tuple[Rule, dict[str, str]]]:
        if job_type in self._handlers or job_type.startswith(EXTERNAL_PREFIX):
            return []
        if process_id in SHIPPED or job_type.startswith(RESERVED_PREFIX):
            return [(UNKNOWN_HANDLER, {"handler": job_type})]
        similar = get_close_matches(job_type.lower(), self._handlers, n=1, cutoff=_MIN_SIMILARITY)
        return [(SIMILAR_JOB_TYPE, {"handler": job_type, "value": built_in}) for built_in in similar]
