"""Says what a step with the chosen settings will do."""

from __future__ import annotations

from collections.abc import Iterator

from flask_babel import gettext as _

from saanphaen.web.core.composition import current_or_new_reading
from saanphaen.web.core.text.escalation import role_display_name
from saanphaen.web.core.text.translated_names import translated
from saanphaen.web.processes.editor.step_dialog.choices import NEW_ROLE, StepChoices
from saanphaen.web.processes.roles import describe_role_shortage
from saanphaen.web.processes.text.expressions.condition_form import describe_step_conditions
from saanphaen.web.processes.text.versions import describe_due_dates
from saanphaen.web.processes.text.word_lists import all_of, any_of, every_role
from saanphaen.workflows.core.calendar.late_choice import LateAction
from saanphaen.workflows.processes.step_edits import CORRECTION, TOTAL, NewStep


def describe_step(step: NewStep, choices: StepChoices, new_role_name: str = "") -> list[str]:
    """Return the sentences that describe a step, in the order in which things happen."""
    special_names = {"": choices.current_assignee, NEW_ROLE: new_role_name.strip()}
    roles = [(special_names[code] or "…") if code in special_names else role_display_name(code) for code in step.roles]
    if step.notice is not None and not step.role:
        roles = choices.current_roles or roles
    sentences = [_describe_work(step, roles)]
    if step.only_if:
        condition = describe_step_conditions(step.only_if, choices.known_values)
        sentences.insert(0, _("This step takes place only if: %(condition)s.", condition=condition))
        sentences += _describe_missing_values(step, choices)
    if step.notice is None and (step.due or step.unit_dues):
        sentences.append(_("Due: %(due)s.", due=describe_due_dates(step.due, step.unit_dues)))
    if step.can_be_late:
        sentences += _describe_lateness(step, choices)
    if step.approval:
        sentences += _describe_approval(step, choices)
    if step.everyone:
        sentences += filter(None, _describe_shortages(step, choices))
    return sentences


def _describe_missing_values(step: NewStep, choices: StepChoices) -> Iterator[str]:
    for name in dict.fromkeys(condition.subject for condition in step.only_if):
        if name == TOTAL:
            yield _("If a plan's total is unknown, the step is not skipped because of the total.")
        elif name in choices.subjects and choices.subjects[name].can_be_missing:
            answer = choices.known_values[name].label
            yield _("If “%(answer)s” is left empty, the step is not skipped because of it.", answer=answer)


def _describe_lateness(step: NewStep, choices: StepChoices) -> Iterator[str]:
    role = role_display_name(step.if_late.role)
    if not choices.can_edit("if_late"):
        yield _("If it is not done by then, a timer in the diagram takes the task.")
    elif step.if_late.action is LateAction.LAPSE:
        yield _(
            "If it is not done by then, the request lapses. The task says so in advance, and the requester is told."
        )
    elif step.if_late.action is LateAction.TELL:
        yield _("If it is late, %(role)s is told on the first working day after the due date.", role=role)
    elif step.if_late.action is LateAction.PASS:
        yield _(
            "If it is late, %(role)s is told on the first working day after the due date, and can claim the task. "
            "It stays late until somebody does it.",
            role=role,
        )
    else:
        usual, *others = choices.policies(step)
        yield _("If it is late, the policy “%(policy)s” applies.", policy=translated(usual.title))
        if others:
            titles = any_of([f"“{translated(policy.title)}”" for policy in others])
            yield _("Some units or roles follow %(policies)s instead.", policies=titles)


def _describe_shortages(step: NewStep, choices: StepChoices) -> list[str]:
    repeated = [role for role in choices.roles if step.roles.count(role) > 1]
    with current_or_new_reading() as read:
        return [describe_role_shortage(read, role, step.roles.count(role)) for role in repeated]


def _describe_work(step: NewStep, roles: list[str]) -> str:
    if step.notice is not None:
        return str(_("The system notifies %(roles)s, and the case continues at once.", roles=all_of(roles)))
    if step.everyone and step.approval:
        return str(_("%(roles)s must all approve. Nobody can answer twice.", roles=every_role(roles)))
    if step.everyone:
        return str(_("%(roles)s each get a task. Nobody can answer twice.", roles=every_role(roles)))
    if step.approval:
        return str(_("%(roles)s must approve.", roles=any_of(roles)))
    return str(_("%(roles)s does this task.", roles=any_of(roles)))


def _describe_approval(step: NewStep, choices: StepChoices) -> Iterator[str]:
    if not step.allow_requester and choices.can_edit("allow_requester"):
        yield _("The person who submitted the work cannot approve it.")
    target = step.return_to or choices.recommended_return
    if target == CORRECTION:
        yield _("Returned work is corrected in a new step, and then comes back here.")
    elif target in choices.return_targets:
        yield _("Returned work goes back to “%(step)s”.", step=choices.return_targets[target])
    if choices.waits_for_join(target):
        yield _("It goes back once the steps that run beside this one are done.")
    if choices.repeats_parallel_steps(target):
        yield _("All of the parallel steps are then done again. Their forms keep the earlier answers.")
    if step.everyone and target:
        yield _("If one returns it, the others' tasks are cancelled. After the correction, all are asked again.")
    if choices.allows_refusal:
        yield _("A refusal needs a reason. It ends the case at once, and the requester is told.")
