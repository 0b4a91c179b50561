"""What a run has already taken from a value, and keeps when the value is corrected: who, until when, which way."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence

from flask_babel import gettext as _

from engine import Expression, Instance, Process, Task, TaskFilter, expressions_in
from web.core.composition import Reading, directory, evaluate
from web.core.display.instance_labels import element_names
from web.processes.text.step_order import steps_before
from web.text.names import translated

MOST_TASKS = 200
Values = Mapping[str, object]


def left_as_it_is(read: Reading, run: Instance, corrected: Values) -> list[str]:
    """Return in words what would have come otherwise with these values, and how that is put right."""
    process = read.deployments.process(run.definition_id)
    standing = list(dict.fromkeys(token.element_id for token in read.instances.tokens(run.id)))
    said = [*_read_by_nothing(read, run, process, corrected), *_written_anew(process, standing, corrected)]
    for listed in read.tasks.find(TaskFilter(instance_id=run.id), limit=MOST_TASKS):
        settings = process.elements[listed.element_id].user_task
        if settings is None:
            continue
        texts = (settings.candidate_groups, settings.candidate_users, settings.assignee, settings.due_date)
        if any(_reads(text, corrected) for text in texts):
            task = read.tasks.get(listed.id)
            changed = [_changes(text, task.variables, corrected) for text in texts]
            if any(changed[:-1]):
                said += _of_doers(read, task, settings.candidate_groups, corrected)
            if changed[-1]:
                said.append(
                    _("The due date of “%(step)s” was taken from this value, and stays.", step=translated(task.name))
                )
    names = element_names(process)
    for step in dict.fromkeys(one for here in standing for one in steps_before(process, here)[1:]):
        conditions = (process.flows[flow].condition for flow in process.elements[step].outgoing)
        if any(_changes(text, run.variables, corrected) for text in conditions):
            words = _(
                "The path at “%(step)s” depends on this value. A path that was taken there stays; to change it, move "
                "the plan to another step afterwards.",
                step=names.get(step, step),
            )
            said.append(words)
    return list(dict.fromkeys(said))


def _read_by_nothing(read: Reading, run: Instance, process: Process, corrected: Values) -> Iterator[str]:
    """Yield the new values that nothing in the version names; a process that is handed all may read them."""
    if any(one.call and one.call.propagate_all_parent_variables for one in process.elements.values()):
        return
    files = read.deployments.bundle(run.definition_id).files.values()
    texts = [text for _at, _place, text in expressions_in(process)]
    texts += [file.content.decode(errors="replace") for file in files if file.kind != "diagram"]
    for name in corrected:
        if name not in run.variables and not any(name in text for text in texts):
            yield _(
                "No condition, step, form or table of this process reads “%(name)s”: this does not affect the plan's "
                "path. Check the name; to continue without a step, skip that step.",
                name=name,
            )


def _written_anew(process: Process, standing: Sequence[str], corrected: Values) -> Iterator[str]:
    names = element_names(process)
    for step in standing:
        for output in process.elements[step].outputs:
            if output.target in corrected and not _reads(output.source, corrected):
                yield _(
                    "Completing “%(step)s” will overwrite this correction.",
                    step=names.get(step, step),
                )


def _of_doers(read: Reading, task: Task, groups: Expression | None, corrected: Values) -> Iterator[str]:
    found = evaluate(groups.text, {**task.variables, **corrected}) if groups is not None and groups.is_feel else None
    new = [one for one in (found if isinstance(found, list) else [found]) if isinstance(one, str)]
    if set(new) == set(task.candidate_groups) and not _changes(groups, task.variables, corrected):
        new = []
    titles = directory().group_titles(read.session, {*new, *task.candidate_groups})
    if new and not (task.candidate_groups or task.candidate_users or task.assignee):
        whom = ", ".join(titles[one] for one in new)
        yield _(
            "“%(step)s” has had no assignee so far: with this value it goes to %(new)s.",
            step=translated(task.name),
            new=whom,
        )
        return
    yield _(
        "The assignee of “%(step)s” was taken from this value: the task stays with %(old)s. To give it to %(new)s, "
        "choose “Repeat a step” for this step afterwards.",
        step=task.name,
        old=", ".join(titles[one] for one in task.candidate_groups) or _("the current assignee"),
        new=", ".join(titles[one] for one in new) or _("the new assignee"),
    )


def _reads(text: Expression | None, values: Values) -> bool:
    return text is not None and text.is_feel and any(name in text.text for name in values)


def _changes(text: Expression | None, known: Values, corrected: Values) -> bool:
    if text is None or not _reads(text, corrected):
        return False
    return evaluate(text.text, known) != evaluate(text.text, {**known, **corrected})
