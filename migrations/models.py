"""The metadata of all models, for comparison with a database. The migrations themselves import no models."""

from __future__ import annotations

import importlib
import pkgutil

from sqlalchemy import MetaData


def is_modelled(name: str | None, kind: str, _parent: object) -> bool:
    """Return whether Alembic should compare a database object with the models.

    Full-text search tables and indexes have no model, because they exist only if the database supports them.
    """
    from saanphaen.engine.store.subject import WORDS_INDEX, WORDS_TABLE
    from saanphaen.workflows.core.search.models import FTS_TABLE, TRIGRAM_INDEX_PREFIX
    from saanphaen.workflows.organization.people_search import POSTGRESQL_INDEX, SQLITE_INDEX

    indexes = (WORDS_INDEX, POSTGRESQL_INDEX, TRIGRAM_INDEX_PREFIX)
    search_prefixes = (WORDS_TABLE, SQLITE_INDEX, FTS_TABLE) if kind == "table" else indexes
    return kind not in {"table", "index"} or not (name or "").startswith(search_prefixes)


def metadata_of_all_rooms() -> MetaData:
    """Import all model modules and return their shared metadata."""
    from saanphaen.engine import Base

    for name in ("saanphaen.workflows", "saanphaen.web"):
        package = importlib.import_module(name)
        for module in pkgutil.walk_packages(package.__path__, f"{name}."):
            if module.name.rpartition(".")[2] == "models" or ".models." in module.name:
                importlib.import_module(module.name)
    return Base.metadata
