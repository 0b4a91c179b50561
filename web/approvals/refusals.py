"""The hook through which the form of an approval command explains why the command was refused."""

from __future__ import annotations

from typing import Final

from engine import EngineError
from web.core.hooks import Hook
from web.task_forms import BoundForm
from workflows.errors import DomainError

mark_refusal: Final[Hook[[DomainError | EngineError, BoundForm | None], list[str]]] = Hook("mark_refusal")
"""Marks the field that an error is about, and returns the messages that belong to no field.

A command can complete a task, so the task page provides this, and both show the same messages.
"""
