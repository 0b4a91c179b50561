"""Says under which conditions the steps of the step dialog take place. Their gateways all have the same name."""

from __future__ import annotations

from collections.abc import Mapping, Sequence

from flask_babel import gettext as _

from saanphaen.engine import Bundle
from saanphaen.web.core.composition import Reading
from saanphaen.web.core.display.whole_process import ProcessMap
from saanphaen.workflows.processes.conditional_steps import guards_of
from saanphaen.workflows.processes.step_conditions import read_conditions


def describe_guards(bundle: Bundle) -> dict[str, str]:
    """Return the condition of each step that the dialog has made conditional, by the ID of the step."""
    from saanphaen.web.processes.text.expressions.condition_form import describe_condition, describe_step_conditions
    from saanphaen.web.processes.text.expressions.known_values import KnownValues

    files = {name: file.content for name, file in bundle.files.items()}
    known_values = KnownValues([bundle.process], files, include_all_fields=True)
    descriptions = dict[str, str]()
    for step, guard in guards_of(bundle.process).items():
        if expression := guard.applying_flow.condition:
            values = known_values.at(guard.split.id)
            if conditions := read_conditions(expression.text):
                words = describe_step_conditions(conditions, {value.name: value for value in values})
            else:
                words = describe_condition(f"={expression.text}", values)
            descriptions[step] = _("Only if: %(condition)s", condition=words)
    return descriptions


def name_conditions(
    read: Reading, process_map: ProcessMap, *, drafted: Sequence[Bundle] = (), versions: Mapping[str, int] | None = None
) -> None:
    """Put the dialog's conditions on the cards of a map.

    The forms that label a process's values come from `drafted`, or from the version that `versions` gives for the ID
    of the process, or else from its newest version.
    """
    processes = {card.step.process.id: card.step.process for card in process_map.cards}
    bundles = {bundle.process.id: bundle for bundle in drafted}
    for process_id in (key for key, process in processes.items() if guards_of(process)):
        if process_id not in bundles:
            version = (versions or {}).get(process_id) or read.deployments.latest(process_id).id
            bundles[process_id] = read.deployments.bundle(version)
        descriptions = describe_guards(bundles[process_id])
        for card in process_map.cards:
            if card.step.process.id == process_id:
                card.guard = descriptions.get(card.step.element.id, "")
