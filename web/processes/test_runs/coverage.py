"""Lists the steps that a test run, or all scenarios of a draft, have not reached."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from saanphaen.engine import Bundle, Draft, differences
from saanphaen.web.core.composition import Reading
from saanphaen.workflows.simulation.test_runs.coverage import affected_steps, unreached_elements
from saanphaen.workflows.simulation.test_runs.outcomes import DraftTestOutcome


@dataclass(frozen=True, slots=True)
class UnreachedSteps:
    """The names of the unreached steps by ID. Gateways and events are left out."""

    changed: Mapping[str, str]
    others: Mapping[str, str]


def tested_bundle(draft: Draft, bundles: Sequence[Bundle]) -> Bundle | None:
    """Return the process that a test run of a draft starts."""
    return next((bundle for bundle in bundles if bundle.process.id == draft.process_id), next(iter(bundles), None))


def unreached_steps(read: Reading, bundle: Bundle | None, outcomes: Sequence[DraftTestOutcome]) -> UnreachedSteps:
    """Return the steps that no outcome has reached, divided by whether they differ from the version in force."""
    if bundle is None:
        return UnreachedSteps({}, {})
    names = {
        element.id: element.name or element.id
        for element in unreached_elements(bundle.process, outcomes)
        if not element.kind.endswith(("Gateway", "Event"))
    }
    changed = _changed_ids(read, bundle) if names else set()
    return UnreachedSteps(
        {element_id: name for element_id, name in names.items() if element_id in changed},
        {element_id: name for element_id, name in names.items() if element_id not in changed},
    )


def _changed_ids(read: Reading, bundle: Bundle) -> set[str]:
    process = bundle.process
    versions = read.deployments.find(process_id=process.id, limit=1)
    if not versions:
        return set(process.elements)
    in_force = read.deployments.bundle(versions[0].id)
    hashes = {file.sha256 for file in in_force.files.values()}
    forms = {file.form_id for file in bundle.files.values() if file.sha256 not in hashes}
    changed = {step.id for step in process.elements.values() if step.user_task and step.user_task.form_id in forms}
    return affected_steps(process, changed | {change.element_id for change in differences(in_force.process, process)})
