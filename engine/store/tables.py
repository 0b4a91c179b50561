"""Names the engine's tables that an application may read in its own queries."""

from __future__ import annotations

from typing import Final, cast

from sqlalchemy import Table

from saanphaen.engine.store.anchor import AnchorRow
from saanphaen.engine.store.deployment import BundleFileRow, DecisionRow, DefinitionRow, ResourceRow
from saanphaen.engine.store.history import HistoryRow
from saanphaen.engine.store.job import JobRow
from saanphaen.engine.store.process_instance import InstanceRow
from saanphaen.engine.store.subject import SubjectRow
from saanphaen.engine.store.task import TaskRow


class EngineTables:
    """The engine's tables, for queries that join them with an application's own.

    Only read them: a write would bypass the audit trail. Their columns may change with a migration, so prefer
    `Reading.queries` wherever it answers the question.
    """

    anchors: Final = cast("Table", AnchorRow.__table__)
    bundle_files: Final = cast("Table", BundleFileRow.__table__)
    decisions: Final = cast("Table", DecisionRow.__table__)
    definitions: Final = cast("Table", DefinitionRow.__table__)
    history: Final = cast("Table", HistoryRow.__table__)
    instances: Final = cast("Table", InstanceRow.__table__)
    jobs: Final = cast("Table", JobRow.__table__)
    resources: Final = cast("Table", ResourceRow.__table__)
    subjects: Final = cast("Table", SubjectRow.__table__)
    tasks: Final = cast("Table", TaskRow.__table__)
