"""Declares the commands and the search index that the data catalogue adds to the engine."""

from __future__ import annotations

from typing import Final

from saanphaen.workflows.data.imports.undo_command import UndoDataImport
from saanphaen.workflows.data.search import MEASURES
from saanphaen.workflows.organization.declarations import AreaDeclarations

AREA: Final = AreaDeclarations(commands=(UndoDataImport,), search_index=(MEASURES,))
