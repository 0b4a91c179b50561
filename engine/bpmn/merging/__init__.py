"""Merges two edited copies of a diagram, and lists the parts that an edit affected."""

from __future__ import annotations

from saanphaen.engine.bpmn.merging.merge import Merged, merge_diagrams
from saanphaen.engine.bpmn.merging.parts import Touch, touched_parts

__all__ = ["Merged", "Touch", "merge_diagrams", "touched_parts"]
