"""Shows the author of a process draft one validation finding for each cause, such as a deleted step.

Proposal and approval still use the complete list. A problem that `refuses` is an error, which blocks the draft.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from contextlib import suppress
from dataclasses import replace
from typing import TYPE_CHECKING, Final

from flask_babel import gettext as _

from saanphaen.engine import NotFound, Problem
from saanphaen.web.core.composition import Reading
from saanphaen.web.core.text.translated_names import translated
from saanphaen.web.processes.text.diagrams import element_names_in, empty_diagrams
from saanphaen.web.processes.text.findings import DescribedProblem, describe_problem
from saanphaen.workflows.processes.deploy_rules.lost_results import RESULT_GONE
from saanphaen.workflows.processes.deploy_rules.required_steps import REQUIRED_STEP_GONE

if TYPE_CHECKING:
    from saanphaen.engine import ProblemGroup

_NOT_DRAWN_YET: Final = frozenset({"event_without_outgoing", "no_end"})


def grouped_findings(read: Reading, problems: Sequence[Problem], files: Mapping[str, bytes]) -> list[DescribedProblem]:
    """Describe a draft's problems, errors first, with the other effects of each cause as `consequences`.

    A diagram without steps gets a hint on how to begin in place of the problems that only say that it is empty.
    """
    from saanphaen.engine import group_by_cause

    def in_force(process_id: str) -> bytes | None:
        with suppress(NotFound):
            return read.deployments.xml(read.deployments.latest(process_id).id)
        return None

    unfinished = {problem.file for problem in problems if problem.rule in _NOT_DRAWN_YET}
    empty = empty_diagrams({name: content for name, content in files.items() if name in unfinished})
    problems = [problem for problem in problems if problem.file not in empty or problem.rule not in _NOT_DRAWN_YET]
    groups = group_by_cause(problems, files, check=read.deployments.check_proposed, previous=in_force)
    names = element_names_in(files) if groups else {}
    findings = [_describe_group(group, names) for group in groups]
    findings.sort(key=lambda finding: (not finding.refuses, finding.file, finding.line or 0))
    return [*map(_first_step_hint, empty), *findings]


def _first_step_hint(file: str) -> DescribedProblem:
    return DescribedProblem(
        rule="empty_diagram",
        refuses=False,
        file=file,
        element_id="",
        place="",
        line=None,
        message=_("This process has no steps yet."),
        remedy=_("In the editor, choose “Add a step” to add the first task."),
        is_hint=True,
    )


def _describe_group(group: ProblemGroup, names: Mapping[str, str]) -> DescribedProblem:
    """Lead with the problem that is best fixed first. The finding blocks the draft if any of its problems does."""

    def rank(problem: DescribedProblem) -> tuple[bool, ...]:
        """Return a sort key in which earlier criteria weigh more and True comes first."""
        is_beside_deletion = problem.element_id in group.beside and not problem.needs_grounds
        return (
            problem.path is not None and problem.path.is_stuck,
            is_beside_deletion and problem.refuses and problem.rule != RESULT_GONE.code,
            problem.rule == REQUIRED_STEP_GONE.code,
            is_beside_deletion and problem.rule in {"implicit_start", "unreachable"},
            problem.refuses,
            is_beside_deletion,
            problem.rule != "gateway_idle",  # That rule's fix button would delete the gateway too.
        )

    problems = sorted((describe_problem(problem, names) for problem in group.problems), key=rank, reverse=True)
    first, *others = problems
    if not others:
        return first
    lines = (f"{problem.place}: {problem.message}" if problem.place else problem.message for problem in others)
    refuses = any(problem.refuses for problem in problems)
    return replace(
        first,
        refuses=refuses,
        cause=_describe_cause(group, names),
        consequences=tuple(lines),
        deleted_flow=group.deleted_flow,
    )


def _describe_cause(group: ProblemGroup, names: Mapping[str, str]) -> str:
    if group.deleted_flow:
        source, target = (names.get(key, key) for key in group.deleted_flow)
        return str(_("The flow from “%(source)s” to “%(target)s” was deleted.", source=source, target=target))
    steps = ", ".join(f"“{translated(name) or _('Step without a name')}”" for name in group.deleted_nodes)
    return str(_("This draft deletes %(steps)s.", steps=steps)) if steps else ""
