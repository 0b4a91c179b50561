"""Collects the problems that the checks find in one file."""

from __future__ import annotations

from dataclasses import replace

from saanphaen.engine.bpmn.model import Element, Process, SequenceFlow
from saanphaen.engine.problems import Problem, Rule, Severity


class ProblemCollector:
    """Collects the problems of one file."""

    def __init__(self, file: str) -> None:
        self.file = file
        self.problems: list[Problem] = []

    def __call__(self, rule: Rule, at: Element | SequenceFlow | Process, **facts: object) -> None:
        """Record a problem at an element, flow or process."""
        problem = rule.problem(element_id=at.id or None, file=self.file, line=at.line, **facts)
        self.problems.append(problem)

    def warn(self, rule: Rule, at: Element, **facts: object) -> None:
        """Record a problem as a warning, for the case that its rule describes in `only_warns`."""
        self(replace(rule, severity=Severity.WARNING), at, **facts)
