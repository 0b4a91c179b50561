"""Lists a plan's process instance and the instances that it called, with their progress."""

from __future__ import annotations

from collections.abc import Sequence

from flask import url_for

from saanphaen.engine import Instance, InstanceState, TaskFilter
from saanphaen.web.core.composition import Reading
from saanphaen.web.core.display.diagrams import InstancePosition, Step, find_instance_position, steps_of
from saanphaen.web.core.display.stages import LabelledStage, labelled_stages
from saanphaen.web.core.permissions.route_guards import opens
from saanphaen.web.core.text.translated_names import translated
from saanphaen.workflows.core.lazy_property import lazy_property
from saanphaen.workflows.plans.models import Document
from saanphaen.workflows.plans.rules.paper_source import RECORD_LETTER

MAX_INSTANCES = 50


class PlanInstanceView:
    """A process instance, for its diagram and list of steps. Its position is read only when needed."""

    def __init__(self, read: Reading, instance: Instance) -> None:
        self._read = read
        self._instance = instance
        self.process = read.deployments.process(instance.definition_id)
        self.id = instance.id
        self.definition_id = instance.definition_id
        self.name = translated(self.process.name or "") or instance.process_id
        self.is_running = instance.state is InstanceState.ACTIVE

    @lazy_property
    def current_position(self) -> InstancePosition:
        """The instance's current position, and the steps that it has completed or skipped."""
        return find_instance_position(self._read, self.id)

    @property
    def steps(self) -> tuple[Step, ...]:
        """The steps of its diagram."""
        return steps_of(self._read.deployments.xml(self.definition_id), self._instance.process_id)

    @property
    def stages(self) -> Sequence[LabelledStage]:
        """The stages of its diagram."""
        return labelled_stages(self.process)


def list_plan_instances(read: Reading, document: Document) -> list[PlanInstanceView]:
    """Return the plan's instance, then the instances that it called, newest first.

    The list is empty if the plan has not started.
    """
    if document.process_instance_id is None:
        return []
    plan_instance_id = str(document.process_instance_id)
    instances = (
        *read.instances.get_many([plan_instance_id]).values(),
        *read.instances.find(parent_id=plan_instance_id, limit=MAX_INSTANCES),
    )
    return [PlanInstanceView(read, instance) for instance in instances]


def select_instance(instances: Sequence[PlanInstanceView], instance_id: str) -> PlanInstanceView | None:
    """Return the instance with the requested ID, or else the plan's own instance."""
    return next((instance for instance in instances if instance.id == instance_id), instances[0] if instances else None)


def repair_url(read: Reading, document: Document) -> str:
    """Return the URL for repairing a plan, or "" if the user may not or the instance is not active."""
    if document.process_instance_id is None or not opens("processes.repair"):
        return ""
    # The national review starts the review by letter, so the plan's own instance has no link to it.
    letter_tasks = read.tasks.find(TaskFilter(business_key=document.plan_key, element_id=RECORD_LETTER[1]), limit=1)
    instance = read.instances.get(letter_tasks[0].instance_id if letter_tasks else str(document.process_instance_id))
    return url_for("processes.repair", instance_id=instance.id) if instance.state is InstanceState.ACTIVE else ""
