"""Finds the SQLite files that restores have replaced and kept. They hold every name that the database held."""

from __future__ import annotations

import datetime as dt
import glob
import re
from pathlib import Path
from typing import Final

from sqlalchemy import Engine, func, select

from saanphaen.engine import ProcessEngine, UnitOfWork
from saanphaen.web.administration.privacy.models import PrivacyAction

RECOVERY_WINDOW: Final = dt.timedelta(days=30)
# saanphaen.db.before-restore-20270104T031509.120000Z, or its journal with the suffix -wal
_STAMP: Final = re.compile(r"\.before-restore-(\d{8}T\d{6})(?:\.\d+)?Z?(?:-wal|-shm|-journal)?$")


def restore_copies(database: Engine) -> dict[Path, dt.datetime]:
    """Return the kept files and their journals, each with the time of its restore."""
    if database.dialect.name != "sqlite" or not database.url.database:
        return {}
    path = Path(database.url.database)
    return {
        copy: dt.datetime.strptime(stamp[1], "%Y%m%dT%H%M%S").replace(tzinfo=dt.UTC)
        for copy in sorted(path.parent.glob(f"{glob.escape(path.name)}.before-restore-*"))
        if (stamp := _STAMP.search(copy.name))
    }


def delete_restore_copies(engine: ProcessEngine) -> None:
    """Delete all kept files, once an anonymisation is committed."""
    with engine.reading() as read:
        for copy in restore_copies(read.session.connection().engine):
            copy.unlink(missing_ok=True)


def expired_restore_copies(read: UnitOfWork) -> list[Path]:
    """Return the copies that are older than the recovery window, or than an anonymisation that did not delete them."""
    last_erasure = read.session.scalar(select(func.max(PrivacyAction.at)).where(PrivacyAction.kind == "anonymise"))
    before = max(filter(None, (read.now - RECOVERY_WINDOW, last_erasure)))
    return [copy for copy, kept_at in restore_copies(read.session.connection().engine).items() if kept_at < before]
