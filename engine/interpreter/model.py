"""The executable form of a process, as SpiffWorkflow specs. All threads share it and none changes it."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass

from saanphaen.engine.bpmn.model import Process
from saanphaen.engine.interpreter.spiffworkflow import FlowNode, ScopeSpec


@dataclass(frozen=True, slots=True)
class ProcessModel:
    """The result of `build`. `scopes` holds the specs of the process and its sub-processes by ID."""

    process: Process
    root: ScopeSpec
    scopes: Mapping[str, ScopeSpec]
    specs: Mapping[str, FlowNode]  # all flow nodes by ID
    has_ad_hoc: bool = False
    watched: frozenset[str] = frozenset()  # variables that conditions of events read
    optional: frozenset[str] = frozenset()  # variables and members that count as null while they do not exist
