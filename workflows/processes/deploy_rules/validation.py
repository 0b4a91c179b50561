"""The rules that deployment checks on top of the engine's own: known roles, form fields and handlers.

A task goes to a candidate group, written `role@unit`, where a unit is a province, cluster or office. An answer is the
value of a form field, and an outcome is the choice with which a user completes a task.

The rules also check who gets a task. If an answer decides that, each answer needs a role, and not all may have the same
one. A step in a process that runs for all units should not be fixed to one unit, which would do the work of every
other. Resolutions and signatures need a role that has that authority.
"""

from __future__ import annotations

import re
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import replace
from typing import TYPE_CHECKING, Final

from saanphaen.engine import OPEN_WAYS, DefinitionRule, ElementKind, Problem, Rule, Severity
from saanphaen.workflows.core.fiscal_years import to_common_year
from saanphaen.workflows.core.job_types import NOTIFY
from saanphaen.workflows.organization.assignees import (
    candidate_groups_of,
    fixed_to_a_unit,
    has_instances_per_unit,
    has_task_per_role,
    list_items,
    roles_at_variables,
    unit_kinds_of,
)
from saanphaen.workflows.organization.bodies import SIGNERS
from saanphaen.workflows.organization.directory.vacancies import filter_existing_positions
from saanphaen.workflows.organization.roles import READ_ONLY_ROLES, find_role, is_custom_role, role_of, split_group
from saanphaen.workflows.processes.calendar_steps import CALENDAR_NAMES
from saanphaen.workflows.processes.contracts import Contract
from saanphaen.workflows.processes.cycle_dates import read_cycle_date
from saanphaen.workflows.processes.decision_tasks import deciding_bodies
from saanphaen.workflows.processes.deploy_rules.added_steps import STEP_ON_SINGLE_PATH
from saanphaen.workflows.processes.deploy_rules.blank_answers import ANSWER_MAY_BE_BLANK, blank_answers
from saanphaen.workflows.processes.deploy_rules.declared_steps import DECLARED_STEP_RULES, DeclaredSteps
from saanphaen.workflows.processes.deploy_rules.dialog_steps import (
    CONDITION_NEVER_HOLDS,
    CORRECTION_WITHOUT_FIELDS,
    check_dialog_steps,
)
from saanphaen.workflows.processes.deploy_rules.end_marks import RESULT_UNKNOWN, check_marks
from saanphaen.workflows.processes.deploy_rules.form_rules import (
    FORM_FIELD_KEY,
    FORM_FIELD_SETTING,
    FORM_FIELD_TWICE,
    FORM_FIELD_TYPE,
    FORM_SHAPE,
    form_problems,
    read_forms,
)
from saanphaen.workflows.processes.deploy_rules.job_types import (
    NOTICE_INCOMPLETE,
    SIMILAR_JOB_TYPE,
    TOTAL_WITHOUT_PLAN,
    UNKNOWN_HANDLER,
    KnownHandlers,
)
from saanphaen.workflows.processes.deploy_rules.lost_results import ANSWER_GONE, RESULT_GONE, answers_in
from saanphaen.workflows.processes.deploy_rules.outcomes import (
    OUTCOME_NOT_RECORDABLE,
    OUTCOME_WITHOUT_PATH,
    OUTCOMES_ALIKE,
    Outcomes,
)
from saanphaen.workflows.processes.deploy_rules.own_requests import NOT_BY_UNKNOWN_STEP, OWN_REQUEST, check_own_requests
from saanphaen.workflows.processes.deploy_rules.playable.findings import PLAYABLE_RULES
from saanphaen.workflows.processes.deploy_rules.recent_findings import with_cached_findings
from saanphaen.workflows.processes.deploy_rules.required_steps import LAW_RULES
from saanphaen.workflows.processes.deploy_rules.shared_results import (
    ANSWERS_NOT_COLLECTED,
    RESULT_SHARED,
    find_uncollected_answers,
    shared_results,
)
from saanphaen.workflows.processes.deploy_rules.step_settings.late_steps import LATE_STEP_RULES, check_late_steps
from saanphaen.workflows.processes.deploy_rules.step_settings.misfit_conditions import (
    CONDITION_MISFITS_FIELD,
    CONDITION_WITHOUT_FIELD,
    check_conditions_fit,
)
from saanphaen.workflows.processes.deploy_rules.step_settings.table_fields import CELL_MISFITS_FIELD
from saanphaen.workflows.processes.deploy_rules.table_contracts import DECISION_MISTAKES, TABLE_RULES, table_contracts

if TYPE_CHECKING:
    from sqlalchemy.orm import Session

    from saanphaen.engine import Definitions, Element, Expression, Process

ROLE_WITHOUT_AUTHORITY: Final = Rule(
    "role_without_authority",
    "`{role_name}` has no authority for this step's resolution or signature, so Saanphaen will not record it.",
    "Give the step to the role that has the authority. To let somebody else sign, record an acting order.",
    Severity.WARNING,
)
UNIT_FIXED: Final = Rule(
    "unit_fixed",
    "This process runs for every unit, but this step always goes to one of them: it would do it for all the others.",
    "If that is intended, leave it. Otherwise, choose a role of the province or cluster and leave the unit empty, so "
    "that each does its own. Naming a unit does not limit a change to that unit.",
    Severity.WARNING,
)
ANSWER_WITHOUT_ROLE: Final = Rule(
    "answer_without_role",
    "Expected a role for each answer by which this task is given, but answer number {row} has none.",
    "Choose who takes it after that answer.",
)
OTHER_ANSWER_WITHOUT_ROLE: Final = Rule(
    "other_answer_without_role",
    "Expected a role in the row “For any other answer, or none”, but it has none.",
    "Choose one there too, so that the task reaches somebody where the question was left unanswered.",
)
ROLES_ALIKE: Final = Rule(
    "roles_alike",
    "Expected the answer to decide who gets this task, but every answer leads to the same role.",
    "Choose another role for an answer. If it is always this one, choose it directly instead of the result.",
    Severity.WARNING,
)
UNKNOWN_ROLE: Final = Rule(
    "unknown_role",
    "Expected a role of the table of roles, but found `{role}`.",
    "Choose a role from the list; in the file it is written `role@unit`, with one of: {known}.",
)
UNKNOWN_OFFICE: Final = Rule(
    "unknown_office",
    "Expected a position that exists, but there is no `{role}` at `{unit}`: the task would reach nobody.",
    "Choose the role and its unit from the lists.",
)
ROLE_MISSING_AT_UNIT: Final = Rule(
    "role_not_there",
    "Expected a role that the unit of this step has, but it has no `{role_name}`: the task would reach nobody.",
    "Choose its unit, or find an office by its name, beside the role. Or choose another role.",
)
ROLE_WITHOUT_TASKS: Final = Rule(
    "role_without_tasks",
    "Expected a role that does tasks, but `{role_name}` only reads the records of the system and has none.",
    "Choose the role of those who do this work.",
)
TASK_WITHOUT_ASSIGNEE: Final = Rule(
    "nobody_may_take_it",
    "Expected a role or a person for this task, but it has none.",
    "Choose who may take it.",
)
TASK_WITHOUT_FORM: Final = Rule(
    "task_without_form",
    "Expected a form for this task, but it has none.",
    "Choose the form that the person fills in.",
)
STEP_WITHOUT_TYPE: Final = Rule(
    "step_of_nobody",
    "Expected a kind of step that somebody or the system does, but this one has none: runs pass it at once.",
    "Make it a task for somebody, or say what else it is.",
    Severity.WARNING,
)
UNKNOWN_DUE_STEP: Final = Rule(
    "unknown_due_step",
    "Expected a step of the cycle's calendar, but `{step}` is not one.",
    "Use one of: {known}.",
)
BUDDHIST_YEAR: Final = Rule(
    "buddhist_year",
    "Expected a year of the common era, but {year} is one of the Buddhist era, centuries from now.",
    "Write {common}.",
)
DOMAIN_RULES: Final = {
    rule.code: rule
    for rule in (
        UNKNOWN_ROLE,
        UNKNOWN_OFFICE,
        ROLE_MISSING_AT_UNIT,
        ROLE_WITHOUT_TASKS,
        ROLE_WITHOUT_AUTHORITY,
        OUTCOMES_ALIKE,
        OUTCOME_WITHOUT_PATH,
        OUTCOME_NOT_RECORDABLE,
        ROLES_ALIKE,
        TASK_WITHOUT_ASSIGNEE,
        ANSWER_WITHOUT_ROLE,
        OTHER_ANSWER_WITHOUT_ROLE,
        TASK_WITHOUT_FORM,
        STEP_WITHOUT_TYPE,
        FORM_SHAPE,
        FORM_FIELD_TYPE,
        FORM_FIELD_KEY,
        FORM_FIELD_SETTING,
        FORM_FIELD_TWICE,
        UNKNOWN_HANDLER,
        SIMILAR_JOB_TYPE,
        NOTICE_INCOMPLETE,
        TOTAL_WITHOUT_PLAN,
        OWN_REQUEST,
        NOT_BY_UNKNOWN_STEP,
        RESULT_UNKNOWN,
        UNKNOWN_DUE_STEP,
        BUDDHIST_YEAR,
        *LAW_RULES,
        *TABLE_RULES,
        *PLAYABLE_RULES,
        *DECLARED_STEP_RULES,
        STEP_ON_SINGLE_PATH,
        UNIT_FIXED,
        RESULT_GONE,
        ANSWER_GONE,
        RESULT_SHARED,
        ANSWERS_NOT_COLLECTED,
        ANSWER_MAY_BE_BLANK,
        CONDITION_NEVER_HOLDS,
        CORRECTION_WITHOUT_FIELDS,
        CONDITION_MISFITS_FIELD,
        CONDITION_WITHOUT_FIELD,
        *LATE_STEP_RULES,
    )
}
"""The rules by code, for pages that show their messages in Thai."""
_ASSIGNMENT_RULES: Final = (
    UNKNOWN_ROLE,
    UNKNOWN_OFFICE,
    ROLE_MISSING_AT_UNIT,
    ROLE_WITHOUT_TASKS,
    TASK_WITHOUT_ASSIGNEE,
    ANSWER_WITHOUT_ROLE,
    OTHER_ANSWER_WITHOUT_ROLE,
)
NOT_APPROVED: Final = (
    OPEN_WAYS
    | DECISION_MISTAKES
    | {"too_many_warnings"}  # One of those that are not listed could block.
    | frozenset(
        rule.code
        for rule in (
            OUTCOME_WITHOUT_PATH,
            OUTCOME_NOT_RECORDABLE,
            ROLES_ALIKE,
            RESULT_GONE,
            ROLE_WITHOUT_AUTHORITY,
            UNKNOWN_DUE_STEP,
            CONDITION_MISFITS_FIELD,
            CONDITION_WITHOUT_FIELD,
            CELL_MISFITS_FIELD,
            *_ASSIGNMENT_RULES,
        )
    )
)
"""Warnings that block a deployment, because the diagram would run but not do what it appears to do."""

# A date whose year is 2400 to 2699, written as `2570-01-31` or `date(2570, …)`.
_BUDDHIST_DATE = re.compile(r"(?<!\d)(2[4-6]\d\d)-\d\d-\d\d|\bdate\(\s*(2[4-6]\d\d)\s*,", re.ASCII)
_BRANCH_DUE = re.compile(r'\b(?:then|else) "([^"]*)"(?= else |$)')
_QUOTED_GROUP = re.compile(r"\"([^\"@]*)@[^\"]*\"|'([^'@]*)@[^']*'")
# A complete `"role@unit"` string that is not concatenated with anything.
_LITERAL_GROUP = re.compile(r'(?<!\+)(?<!\+ )"([^"@]+@[^"]+)"(?!\s*\+)')
_ONLY_STRING_LITERALS = re.compile(r'[\s\[]*"[^"]*"(?:\s*,\s*"[^"]*")*[\s\]]*')
_ROLE: Final = re.compile(r"\b(\w+)@")
# These two parse `if <answer> then <group> else if … else <group>`. The first detects branches without a group, and the
# second extracts the groups.
_THEN_BRANCH = re.compile(r" then (null else)?")
_BRANCH_GROUPS = re.compile(r" then (.+?) else (?:(?!if )(.+))?")


def definition_rules(
    *, roles: Collection[str], handlers: Collection[str], contracts: Mapping[str, Contract] | None = None
) -> tuple[DefinitionRule, ...]:
    """Return the domain's rules over these roles, handler types and contracts of shipped processes."""
    reference_rules = (
        KnownRoles(roles),
        KnownForms(),
        KnownHandlers(handlers),
        table_contracts,
        DeclaredSteps(contracts or {}),
    )
    authority = (check_role_levels, decision_roles, fixed_units, check_own_requests, check_outcomes, check_marks)
    rules: tuple[DefinitionRule, ...] = (
        *reference_rules,
        *authority,
        check_shared_results,
        check_blank_answers,
        check_dialog_steps,
        check_conditions_fit,
        check_late_steps,
        check_untyped_tasks,
        known_due_steps,
        check_buddhist_years,
    )
    return tuple(map(with_cached_findings, rules))


class KnownRoles:
    """Checks that the role in each candidate group, written `role@UNIT`, exists and can do tasks."""

    def __init__(self, roles: Collection[str]) -> None:
        self._roles = frozenset(roles)

    def __call__(self, definitions: Definitions, resources: Mapping[str, bytes]) -> Sequence[Problem]:  # noqa: ARG002
        """Return the problems with the roles in a file."""
        problems: list[Problem] = []
        for element in _elements(definitions):
            named_roles = {role for text in _group_expressions(element) for role in _roles_in(text)}
            # Roles that an administrator added are checked by `added_roles`.
            unknown = {role for role in named_roles - self._roles if not is_custom_role(role)}
            read_only_roles = sorted(named_roles & READ_ONLY_ROLES)
            problems += [_problem(definitions, element, ROLE_WITHOUT_TASKS, role_name=role) for role in read_only_roles]
            problems += [
                self._unknown(definitions, element, role) for role in (*sorted(unknown), *_without_unit(element))
            ]
            settings = element.user_task
            if settings is not None and settings.assignee is None:
                groups = candidate_groups_of(element)
                assignment_findings = (
                    [(TASK_WITHOUT_ASSIGNEE, {})]
                    if groups is None or _repeats_for_nobody(element) or list_items(_feel(groups)) == []
                    else answer_findings(_feel(groups))
                )
                problems += [_problem(definitions, element, rule, **facts) for rule, facts in assignment_findings]
        return problems

    def _unknown(self, definitions: Definitions, element: Element, role: str) -> Problem:
        """Report an unknown role. The list of known roles is not truncated, unlike text that comes from the file."""
        known = ", ".join(sorted(self._roles))
        problem = _problem(definitions, element, UNKNOWN_ROLE, role=role, known=known)
        return replace(problem, remedy=UNKNOWN_ROLE.remedy.format(known=known), facts={**problem.facts, "known": known})


def known_offices(session: Session, file: str, process: Process, _in_force: Process | None) -> Sequence[Problem]:
    """Report literal candidate groups that are not positions in the organisation (engine.ChangeRule)."""
    literal_groups = [
        (element, group)
        for element in process.elements.values()
        for text in _group_expressions(element)
        for group in _LITERAL_GROUP.findall(text)
        if find_role(split_group(group)[0]) is not None
    ]
    existing_groups = (
        filter_existing_positions(session, {group for _element, group in literal_groups}) if literal_groups else set()
    )
    return [
        step_problem(file, element, UNKNOWN_OFFICE, role=role, unit=unit)
        for element, group in literal_groups
        if group not in existing_groups
        for role, unit in [split_group(group)]
    ]


def check_role_levels(definitions: Definitions, resources: Mapping[str, bytes]) -> Sequence[Problem]:  # noqa: ARG001
    """Report roles that do not exist at the kind of unit that the instance, or the case's office, belongs to."""
    problems = []
    for process in definitions.processes:
        kinds = unit_kinds_of(process)
        problems += [
            _problem(definitions, element, ROLE_MISSING_AT_UNIT, role_name=role)
            for element, role, variable in roles_at_variables(process)
            if role_of(role).level is not kinds[variable] and not _shadows_variable(process, element, variable)
        ]
    return problems


def _shadows_variable(process: Process, element: Element, variable: str) -> bool:
    """Return whether a step or an enclosing sub-process defines a local variable with this name."""
    multi_instance = element.multi_instance
    if any(mapping.target == variable for mapping in element.inputs) or (
        multi_instance is not None and multi_instance.input_element == variable
    ):
        return True
    return element.scope in process.elements and _shadows_variable(process, process.elements[element.scope], variable)


def outcomes_of(process: Process, resources: Mapping[str, bytes]) -> Outcomes:
    """Return the outcomes of a process's tasks, given its forms and decision tables."""
    tables = "".join(
        content.decode(errors="replace") for name, content in resources.items() if name.lower().endswith(".dmn")
    )
    return Outcomes(process, read_forms(resources), tables)


def check_outcomes(definitions: Definitions, resources: Mapping[str, bytes]) -> Sequence[Problem]:
    """Report task outcomes that cannot be recorded or that make no difference to the following steps."""
    problems = []
    for process in definitions.processes:
        outcomes = outcomes_of(process, resources)
        problems += [
            _problem(definitions, element, rule, **facts)
            for element in process.elements.values()
            for rule, facts in outcomes.findings(element)
        ]
    return problems


def check_shared_results(definitions: Definitions, resources: Mapping[str, bytes]) -> Sequence[Problem]:
    """Report concurrent steps that overwrite each other's results."""
    answers = {name: set(answers_in(form)) for name, form in read_forms(resources).items()}
    return [
        _problem(definitions, step, RESULT_SHARED, other=other, value="`, `".join(names))
        for process in definitions.processes
        for step, other, names in shared_results(process, answers)
    ] + [
        _problem(definitions, step, ANSWERS_NOT_COLLECTED, value="`, `".join(names))
        for process in definitions.processes
        for step, names in find_uncollected_answers(process, answers)
    ]


def check_blank_answers(definitions: Definitions, resources: Mapping[str, bytes]) -> Sequence[Problem]:
    """Report optional answers that a condition or a decision table compares."""
    forms = read_forms(resources)
    return [
        _problem(definitions, step, ANSWER_MAY_BE_BLANK, name=label, other=reader)
        for process in definitions.processes
        for step, label, reader in blank_answers(process, forms, resources)
    ]


class KnownForms:
    """Checks that each task names a form with only supported fields. The engine checks that the form exists."""

    def __call__(self, definitions: Definitions, resources: Mapping[str, bytes]) -> Sequence[Problem]:
        """Report tasks without a form, and forms with invalid or unsupported fields."""
        problems: list[Problem] = []
        forms = read_forms(resources)
        used: dict[str, Element] = {}
        for element in _elements(definitions):
            if element.user_task is None:
                continue
            form_id = element.user_task.form_id
            if form_id is None:
                if element.user_task.form_key is None:  # The engine itself rejects another system's form key.
                    problems.append(_problem(definitions, element, TASK_WITHOUT_FORM))
            elif form_id in forms:
                used.setdefault(form_id, element)
        for form_id, element in used.items():
            problems += [
                _problem(definitions, element, rule, form=form_id, **facts)
                for rule, facts in form_problems(forms[form_id])
            ]
        return problems


def check_untyped_tasks(definitions: Definitions, resources: Mapping[str, bytes]) -> Sequence[Problem]:  # noqa: ARG001
    """Report tasks without a type, which drawing-only editors produce and which nobody performs."""
    elements = _elements(definitions)
    return [
        _problem(definitions, element, STEP_WITHOUT_TYPE) for element in elements if element.kind is ElementKind.TASK
    ]


def known_due_steps(definitions: Definitions, resources: Mapping[str, bytes]) -> Sequence[Problem]:  # noqa: ARG001
    """Report due dates of the form `cycle:<step>`, with or without an offset, that name an unknown step."""
    problems = []
    for element in _elements(definitions):
        due = element.user_task.due_date if element.user_task is not None else None
        written = due.text.strip() if due is not None else ""
        for text in dict.fromkeys((written.strip('"'), *_BRANCH_DUE.findall(written))):
            cycle_date = read_cycle_date(text)
            if cycle_date is not None and cycle_date.step not in CALENDAR_NAMES:
                known = ", ".join(CALENDAR_NAMES)
                problem = _problem(definitions, element, UNKNOWN_DUE_STEP, step=text, known=known)
                is_branch = text != written.strip('"')
                problems.append(replace(problem, severity=Severity.WARNING) if is_branch else problem)
    return problems


def check_buddhist_years(definitions: Definitions, resources: Mapping[str, bytes]) -> Sequence[Problem]:  # noqa: ARG001
    """Report Buddhist Era years in timers and due dates, because the engine uses the Common Era."""
    problems = []
    for element in _elements(definitions):
        timers = [event.timer for event in element.events if event.timer is not None]
        expressions = [expression for timer in timers for expression in (timer.value, timer.until)]
        expressions.append(element.user_task.due_date if element.user_task is not None else None)
        years = {
            int(first or second)
            for expression in expressions
            if expression
            for first, second in _BUDDHIST_DATE.findall(expression.text)
        }
        problems += [
            _problem(definitions, element, BUDDHIST_YEAR, year=str(year), common=str(to_common_year(year)))
            for year in sorted(years)
        ]
    return problems


def _elements(definitions: Definitions) -> Iterator[Element]:
    for process in definitions.processes:
        yield from process.elements.values()


def _repeats_for_nobody(task: Element) -> bool:
    """Return whether a task repeats over an empty list, so that nobody can answer it."""
    collection = task.multi_instance.input_collection if task.multi_instance else None
    return collection is not None and list_items(collection.text) == []


def _positions_of(element: Element) -> Expression | None:
    """Return the candidate groups of a task, or the recipients of a notify step."""
    if element.work is not None and element.work.type.text == NOTIFY:
        return next((mapping.source for mapping in element.inputs if mapping.target == "recipients"), None)
    return candidate_groups_of(element)


def _group_expressions(element: Element) -> Iterator[str]:
    """Yield the FEEL expressions of an element that can contain candidate groups."""
    if groups := _positions_of(element):
        yield groups.text if groups.is_feel else ",".join(f'"{name.strip()}"' for name in groups.text.split(","))
    if element.call is not None:
        yield from (_feel(mapping.source) for mapping in element.inputs)


def _without_unit(element: Element) -> list[str]:
    """Return the literal candidate groups that name no unit."""
    groups = _positions_of(element)
    if groups is None:
        return []
    if groups.is_feel:
        literals = filter(_ONLY_STRING_LITERALS.fullmatch, [groups.text, *(list_items(groups.text) or ())])
        names = list(dict.fromkeys(name for text in literals for name in re.findall(r'"([^"]*)"', text)))
    else:
        names = [name.strip() for name in groups.text.split(",")]
    return [name for name in names if name and not name.partition("@")[2]]


def _feel(expression: Expression) -> str:
    return expression.text if expression.is_feel else ""


def _roles_in(text: str) -> set[str]:
    return {first or second for first, second in _QUOTED_GROUP.findall(text)} - {""}


def _problem(definitions: Definitions, element: Element, rule: Rule, **facts: str) -> Problem:
    return step_problem(definitions.file, element, rule, **facts)


def step_problem(file: str, element: Element, rule: Rule, **facts: str) -> Problem:
    """Return a rule's finding at a step.

    A fault in a list of roles is a warning in `NOT_APPROVED`, so that files which an office has deployed before can
    still be deployed. Such a step waits or opens an incident, and never passes without an answer.
    """
    problem = rule.problem(element_id=element.id, file=file, line=element.line, **facts)
    return (
        replace(problem, severity=Severity.WARNING)
        if rule in _ASSIGNMENT_RULES and _has_role_list(element)
        else problem
    )


def _has_role_list(task: Element) -> bool:
    """Return whether a task repeats over roles, or has a list of groups that is empty or mixes in bare role codes."""
    groups = candidate_groups_of(task)
    if groups is None:
        return False
    is_mixed = groups.is_feel and bool(_without_unit(task)) and not _ONLY_STRING_LITERALS.fullmatch(groups.text)
    return has_task_per_role(task) or _repeats_for_nobody(task) or list_items(_feel(groups)) == [] or is_mixed


def answer_findings(groups: str) -> Iterator[tuple[Rule, dict[str, str]]]:
    """Yield the findings for a candidate group expression that selects a role by an answer."""
    for row, is_empty in enumerate(_THEN_BRANCH.findall(groups), 1):
        if is_empty:
            yield ANSWER_WITHOUT_ROLE, {"row": str(row)}
    if groups.rstrip().endswith(" else null"):
        yield OTHER_ANSWER_WITHOUT_ROLE, {}
    branch_groups = {group.strip() for branches in _BRANCH_GROUPS.findall(groups) for group in branches if group}
    if len(branch_groups) == 1 and branch_groups != {"null"}:
        yield ROLES_ALIKE, {}


def fixed_units(definitions: Definitions, resources: Mapping[str, bytes]) -> Sequence[Problem]:  # noqa: ARG001
    """Return the tasks that one unit would do for all (engine.DefinitionRule)."""
    return [
        UNIT_FIXED.problem(element_id=task.id, file=definitions.file, line=task.line)
        for process in definitions.processes
        if has_instances_per_unit(process)
        for task in process.elements.values()
        if fixed_to_a_unit(task)
    ]


def decision_roles(definitions: Definitions, resources: Mapping[str, bytes]) -> Sequence[Problem]:  # noqa: ARG001
    """Report literal roles that lack the authority for their step's decision (engine.DefinitionRule)."""
    return [
        ROLE_WITHOUT_AUTHORITY.problem(element_id=step.id, file=definitions.file, line=step.line, role_name=role)
        for process in definitions.processes
        for step, roles in _unauthorised(process)
        for role in sorted(filter(find_role, roles))  # `unknown_role` reports the others
    ]


def _unauthorised(process: Process) -> Iterator[tuple[Element, set[str]]]:
    """Yield each step that decides or signs, together with the assigned roles that lack the authority."""
    bodies = deciding_bodies(process)
    for step in process.elements.values():
        if step.id in bodies and (groups := candidate_groups_of(step)):
            yield step, set(_ROLE.findall(groups.text)).difference(bodies[step.id])
        elif step.call is not None and step.call.process_id.text == "consultation":
            # The convener signs the invitation to a consultation, and so needs the authority to sign.
            conveners = " ".join(mapping.source.text for mapping in step.inputs if mapping.target == "convener")
            yield step, set(_ROLE.findall(conveners)).difference(SIGNERS)
