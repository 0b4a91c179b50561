"""The hook through which the form of an approval command explains why the command was refused."""

from __future__ import annotations

from collections.abc import Callable
from typing import Final

from engine import EngineError
from web.core.task_forms import BoundForm
from workflows.core.errors import DomainError
from workflows.core.hooks import Hook

MARK_REFUSAL: Final = Hook[Callable[[DomainError | EngineError, BoundForm | None], list[str]]]("mark refusal")
"""Marks the field that an error is about, and returns the messages that belong to no field.

A command can complete a task, so the task page provides this, and both show the same messages.
"""
