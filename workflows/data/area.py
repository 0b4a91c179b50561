"""Declares the commands and the search index that the data catalogue adds to the engine."""

from __future__ import annotations

from typing import Final

from workflows.data.imports.undo_command import UndoDataImport
from workflows.data.search import MEASURES
from workflows.organization.declarations import AreaDeclarations

AREA: Final = AreaDeclarations(commands=(UndoDataImport,), search_index=(MEASURES,))
