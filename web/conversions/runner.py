"""Runs the pending conversions in batches.

Each batch stores its last key in the transaction that converts it, under a lock. An interrupted upgrade therefore
continues after that key, and two upgrades at once share the batches instead of repeating them.
"""

from __future__ import annotations

import json
from bisect import bisect_right
from collections.abc import Callable, Sequence
from importlib import import_module
from typing import TYPE_CHECKING, Any, TypeAlias

from saanphaen.engine import ConcurrentUpdate, DatabaseUnavailable, EngineError
from saanphaen.web.conversions import steps
from saanphaen.web.conversions.conversion import Conversion, Installation
from saanphaen.web.conversions.pending import pending_conversions, step_modules
from saanphaen.workflows.core.errors import DomainError
from saanphaen.workflows.core.models import DataConversion
from saanphaen.workflows.organization.safeguards.last_administrator import lock_administration

if TYPE_CHECKING:
    from saanphaen.engine import ProcessEngine, UnitOfWork
    from saanphaen.web.core.config.settings import Settings

ReportProgress: TypeAlias = Callable[[str, int, int], None]
"""Takes the title of a conversion, the number of its records that are done, and their total."""


def convert_old_data(
    engine: ProcessEngine,
    settings: Settings | None = None,
    *,
    report_progress: ReportProgress = lambda _title, _done, _total: None,
) -> None:
    """Run the pending conversions in order.

    Close the engine afterwards, because a conversion may build the web application, which adds its checks to it.

    Raises:
        DatabaseUnavailable: A conversion failed, or needs the missing settings. The finished batches are kept.
    """
    installation = Installation(engine, settings)
    with engine.reading() as read:
        pending = pending_conversions(read.session)
    for number in pending:
        conversion = load_conversion(number)
        with engine.reading() as read:
            keys = sorted(set(conversion.find(read)))
        is_finished = False
        while not is_finished:
            done = _commit_batch(engine, number, conversion, keys, installation)
            is_finished = done == len(keys)
            if keys:
                report_progress(conversion.title, done, len(keys))


def load_conversion(number: int) -> Conversion[Any]:
    """Import the conversion with this number."""
    conversion: Conversion[Any] = import_module(f"{steps.__name__}.{step_modules()[number]}").CONVERSION
    return conversion


def _commit_batch(
    engine: ProcessEngine, number: int, conversion: Conversion[Any], keys: Sequence[Any], installation: Installation
) -> int:
    """Convert the next batch in its own transaction, and retry after a conflict with another upgrade."""
    attempts = engine.config.attempts
    while True:
        attempts -= 1
        try:
            with engine.unit_of_work() as uow:
                return _convert_batch(uow, number, conversion, keys, installation)
        except ConcurrentUpdate:
            if not attempts:
                raise


def _convert_batch(
    uow: UnitOfWork, number: int, conversion: Conversion[Any], keys: Sequence[Any], installation: Installation
) -> int:
    """Convert the records after the stored key, up to the size of a batch, and return how many keys are now done."""
    lock_administration(uow.session)
    record = uow.session.get(DataConversion, number) or DataConversion(number=number)
    if record.finished_at is not None:
        return len(keys)
    start = 0 if record.last_key is None else bisect_right(keys, _read_key(record.last_key))
    batch = keys[start : start + conversion.batch_size]
    for key in batch:
        try:
            conversion.convert(uow, key, installation)
        except (ConcurrentUpdate, DatabaseUnavailable):
            raise
        except (DomainError, EngineError) as error:
            raise DatabaseUnavailable(
                f"Expected conversion {number} ({conversion.title}) to finish, but it stopped at record {key}:"
                f" {error.message} Remove the cause and upgrade again, or restore your backup.",
                reason="conversion_failed",
                conversion=number,
            ) from error
    done = start + len(batch)
    if done == len(keys):
        record.last_key, record.finished_at = None, uow.now
    else:
        record.last_key = json.dumps(batch[-1])
    uow.session.add(record)
    return done


def _read_key(stored: str) -> Any:
    key = json.loads(stored)
    return tuple(key) if isinstance(key, list) else key
