"""What the data area contributes to the engine."""

from __future__ import annotations

from typing import Final

from workflows.declarations import Area
from workflows.undo.data import UndoDataImport

AREA: Final = Area(commands=(UndoDataImport,))
