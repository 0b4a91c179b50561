"""Defines the type that gives a command its session, actor and time."""

from __future__ import annotations

from typing import TypeAlias

from saanphaen.engine import UnitOfWork
from saanphaen.workflows.core.database.handler_context import ActorContext

Context: TypeAlias = UnitOfWork | ActorContext
