"""The one rule that says whether the installation may delete data by itself.

Whatever deletes records, uploads or backups because of their age asks here first. What a person asks to delete, such as
an anonymisation, does not. Neither do counters and locks that lose their effect within a day, deleted or not.
"""

from __future__ import annotations

from pathlib import Path

from saanphaen.engine import ProcessEngine
from saanphaen.web.administration.backups.data_folder import DataFolder, read_identity
from saanphaen.web.administration.operations.clock_jumps import watch_clock
from saanphaen.web.administration.operations.errors import DeletionPaused
from saanphaen.workflows.core.calendar import day_of


def ensure_may_delete(engine: ProcessEngine, data_dir: Path, *, is_demo: bool) -> None:
    """Record the current time, and refuse if data could be deleted by mistake.

    Raises:
        DeletionPaused: The data folder is another installation's, or the clock has jumped and is not confirmed yet.
    """
    ensure_own_data_folder(engine, data_dir)
    if is_demo:  # Its data is invented, and it is often left for months.
        return
    with engine.unit_of_work() as uow:
        jump = watch_clock(uow)
    if jump is not None:
        raise DeletionPaused(
            f"Expected a steady clock, but it went from {day_of(jump.before)} to {day_of(jump.after)}, so no expired"
            " data or old backup is deleted. Correct the clock if it is wrong, then run `saanphaen time confirm`."
        )


def ensure_own_data_folder(engine: ProcessEngine, data_dir: Path) -> None:
    """Refuse a database that cannot tell which uploads and backups are needed, because they are not its own.

    Raises:
        DeletionPaused: The data folder is another installation's.
    """
    with engine.reading() as read:
        identity = read_identity(read.session.connection())
    if not DataFolder(data_dir).belongs_to(identity):
        raise DeletionPaused(
            f"Expected this database's data folder, but {data_dir} belongs to another installation, so nothing"
            " is deleted. Correct SAANPHAEN_DATABASE_URL or SAANPHAEN_DATA_DIR; `saanphaen doctor` explains it."
        )


def may_delete(engine: ProcessEngine, data_dir: Path, *, is_demo: bool) -> bool:
    """Return whether `ensure_may_delete` passes."""
    try:
        ensure_may_delete(engine, data_dir, is_demo=is_demo)
    except (DeletionPaused, OSError):  # A data folder that cannot be read may be anybody's.
        return False
    return True
