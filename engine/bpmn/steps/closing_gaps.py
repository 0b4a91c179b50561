"""Tidies a diagram after steps were removed from it."""

from __future__ import annotations

from saanphaen.engine.bpmn.layout.columns import close_column
from saanphaen.engine.bpmn.layout.drawn import PLANE, DiagramPlane
from saanphaen.engine.bpmn.steps.document import BpmnDocument
from saanphaen.engine.bpmn.steps.lanes import remove_empty_lane
from saanphaen.engine.bpmn.steps.step import steps_in


def close_gaps(document: BpmnDocument) -> None:
    """Redraw the flows that bridge removed steps, and take out the columns and lanes that these have left empty."""
    original = document.original()
    planes = {plane.get("id"): DiagramPlane.from_xml(plane, original).board for plane in original.iter(PLANE)}
    for plane in document.root.iter(PLANE):
        diagram_plane = DiagramPlane.from_xml(plane, document.root)
        original_board = planes.get(plane.get("id"), diagram_plane.board)
        board = diagram_plane.board
        for flow, ends in list(board.ends.items()):
            if ends != original_board.ends.get(flow):
                board.connect(flow, *ends)
        removed = original_board.drawing.shapes.keys() - board.drawing.shapes.keys()
        if removed:
            close_column(board, min(original_board.drawing.shapes[name].middle[0] for name in removed))
        diagram_plane.write()
    for lane in sorted({step.lane for step in steps_in(original)} - {step.lane for step in steps_in(document.root)}):
        if not remove_empty_lane(document, lane):
            document.lay_out()
