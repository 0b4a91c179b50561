"""What service accounts may do."""

from pathlib import Path

STATUTORY = frozenset(f.stem for f in (Path(__file__).parents[1] / "definitions").rglob("*.bpmn"))


def is_statutory(process_id: str) -> bool:
    """Tell whether a process ships with the product."""
    return process_id in STATUTORY
