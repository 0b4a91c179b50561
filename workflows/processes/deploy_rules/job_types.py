"""Checks the literal job types in a diagram."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from difflib import get_close_matches
from typing import Final

from saanphaen.engine import Definitions, Element, Problem, Rule, Severity
from saanphaen.workflows.core.job_types import (
    EXTERNAL_PREFIX,
    NOTIFY,
    PLAN_FACTS,
    PLAN_FACTS_PROCESSES,
    RESERVED_PREFIX,
)
from saanphaen.workflows.core.process_ids import SHIPPED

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
NOTICE_INCOMPLETE: Final = Rule(
    "notice_incomplete",
    "Expected recipients and a text for this notice, but one of them is missing.",
    "Remove the step, and insert a new notify step with its roles and text.",
)
TOTAL_WITHOUT_PLAN: Final = Rule(
    "total_without_plan",
    "This step reads a plan's total, but the cases of this process are not plans.",
    "Remove the step, and ask for the amount in a form.",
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
            for rule, facts in self._findings(process.id, element, element.work.type.text)
        ]

    def _findings(self, process_id: str, element: Element, job_type: str) -> list[tuple[Rule, dict[str, str]]]:
        if job_type == PLAN_FACTS and process_id not in PLAN_FACTS_PROCESSES:
            return [(TOTAL_WITHOUT_PLAN, {})]
        if job_type == NOTIFY and not _is_complete_notice(element):
            return [(NOTICE_INCOMPLETE, {})]
        if job_type in self._handlers or job_type.startswith(EXTERNAL_PREFIX):
            return []
        if process_id in SHIPPED or job_type.startswith(RESERVED_PREFIX):
            return [(UNKNOWN_HANDLER, {"handler": job_type})]
        similar = get_close_matches(job_type.lower(), self._handlers, n=1, cutoff=_MIN_SIMILARITY)
        return [(SIMILAR_JOB_TYPE, {"handler": job_type, "value": built_in}) for built_in in similar]


def _is_complete_notice(element: Element) -> bool:
    has_text = element.work is not None and bool(element.work.headers.get("text", "").strip())
    recipients = (mapping.source.text for mapping in element.inputs if mapping.target == "recipients")
    return has_text and any(text.strip('[]", \n') not in {"", "null"} for text in recipients)
