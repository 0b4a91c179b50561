"""The part of an upgrade that follows the schema's, with a progress bar for each conversion."""

from __future__ import annotations

from contextlib import closing

from saanphaen.engine import ProcessEngine
from saanphaen.web.cli.context import clock_of
from saanphaen.web.cli.output import stage_progress
from saanphaen.web.conversions.pending import pending_conversions
from saanphaen.web.conversions.runner import convert_old_data
from saanphaen.web.core.config.settings import Settings
from saanphaen.workflows.install import assemble_engine, is_prepared, prepare


def upgrade_data(settings: Settings) -> list[int]:
    """Create the positions of new roles and run the pending conversions, whose numbers are returned.

    A database that was never used is left alone, because it is prepared on first use.

    Raises:
        DatabaseUnavailable: The schema is not up to date, or a conversion failed.
    """
    with closing(ProcessEngine.open(settings.database_url, engine_only=False)) as engine:
        if is_prepared(engine):
            prepare(engine)
        with engine.reading() as read:
            pending = pending_conversions(read.session)
    if pending:
        engine = assemble_engine(settings.database_url, clock=clock_of(settings))
        with closing(engine), stage_progress() as report_progress:
            convert_old_data(engine, settings, report_progress=report_progress)
    return pending
