"""Computes the merge base that a task's page submits with its form."""

from __future__ import annotations

from collections.abc import Sequence

from saanphaen.web.core.task_forms import BoundForm
from saanphaen.workflows.processes.tasks.draft_merging import merge_base_of


def merge_base_of_form(form: BoundForm | None) -> str:
    """Return the merge base for the answers that a form shows."""
    controls = (control for control in (form.walk() if form else ()) if not (control.row or control.field.is_read_only))
    inputs: dict[str, Sequence[str]] = {}
    for control in controls:
        if control.widget:
            inputs |= control.widget.inputs
        else:
            inputs |= {name: control.shown.get(name, ()) for name in control.field.names()}
    return merge_base_of(inputs)
