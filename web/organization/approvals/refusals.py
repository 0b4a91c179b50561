"""The hook through which the form of an approval command explains why the command was refused."""

from __future__ import annotations

from collections.abc import Callable
from typing import Final

from saanphaen.engine import EngineError
from saanphaen.web.core.task_forms import BoundForm
from saanphaen.workflows.core.errors import DomainError
from saanphaen.workflows.core.hooks import Hook

MARK_REFUSAL: Final = Hook[Callable[[DomainError | EngineError, BoundForm | None], list[str]]]("mark refusal")
"""Marks the field that an error is about, and returns the messages that belong to no field.

A command can complete a task, so the task page provides this, and both show the same messages.
"""
