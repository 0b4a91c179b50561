"""Two changes of one diagram made into one, and what a change has touched."""

from __future__ import annotations

from engine.bpmn.merging.merge import Merged, merge_diagrams
from engine.bpmn.merging.parts import Touch, touched_parts

__all__ = ["Merged", "Touch", "merge_diagrams", "touched_parts"]
