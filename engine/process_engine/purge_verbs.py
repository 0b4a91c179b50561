"""The engine's methods that delete ended instances. Each runs as many units of work as it needs."""

from __future__ import annotations

import datetime as dt
from collections.abc import Callable, Iterable, Iterator
from functools import partial
from typing import TYPE_CHECKING

from saanphaen.engine.arguments import checks_arguments
from saanphaen.engine.audit.verification import Progress
from saanphaen.engine.callbacks import synchronous_or_none
from saanphaen.engine.errors import InvalidArgument, PurgeRefused
from saanphaen.engine.ports import SYSTEM, Actor
from saanphaen.engine.process_engine.units import Units
from saanphaen.engine.purge.report import LeftInstance, PurgeObstacle, PurgeReport
from saanphaen.engine.unit_of_work import UnitOfWork

if TYPE_CHECKING:
    from saanphaen.engine.purge.service import Batch, EndedRoot


@checks_arguments
class PurgeVerbs(Units):
    """The `ProcessEngine` methods that delete ended instances."""

    def purge(
        self,
        *,
        older_than: dt.timedelta,
        process_id: str | None = None,
        actor: Actor | str = SYSTEM,
        progress: Progress | None = None,
    ) -> PurgeReport:
        """Delete the top-level instances that ended more than `older_than` ago, with the instances that they called.

        The work is committed in batches. If it is interrupted, call the method again. The audit log keeps a removal
        record of each instance.

        Args:
            older_than: How long ago the last instance of a tree must have ended.
            process_id: The process of the top-level instances. The default is every process.
            actor: The person who purges. The policy checks the operation `purge`, in general and for each tree.
            progress: Called after each batch with the number of examined top-level instances and the total.

        Raises:
            PurgeRefused: The database is the planning application's.
            ProcessNotFound: No process has this ID.
            NotAuthorized: The actor may not purge by age.
            InvalidArgument: `older_than` is negative.
        """
        progress = synchronous_or_none("progress", progress)
        before, versions = self._run_command(
            actor, lambda uow: (_time_before(uow.now, older_than), uow.purges.authorize_by_age(process_id))
        )
        report = self._summarize(self._remove_ended(versions, before, actor, progress))
        own_versions = None if process_id is None else versions
        while self._run_command(actor, lambda uow: uow.purges.remove_spent_rows(before, own_versions)):
            pass
        return report

    def purge_instance(self, instance_id: str, *, actor: Actor | str = SYSTEM) -> PurgeReport:
        """Delete an ended top-level instance with the instances that it called, as `purge` does.

        Raises:
            PurgeRefused: The instance cannot be deleted. `facts["reason"]` is a `PurgeObstacle`.
            InstanceNotFound: The instance does not exist, or was purged before.
            NotAuthorized: The actor lacks permission.
        """
        root_id = self._run_command(actor, lambda uow: uow.purges.authorize_by_id(instance_id))
        report = self._summarize(self._remove_trees([root_id], None, actor))
        if report.left:
            raise report.left[0].as_error()
        return report

    def _summarize(self, batches: Iterable[Batch]) -> PurgeReport:
        deleted = trees = left_count = 0
        left: list[LeftInstance] = []
        for batch in batches:
            deleted += batch.deleted
            trees += batch.trees
            left_count += len(batch.left)
            left += batch.left[: self._database.config.page_limit - len(left)]
        return PurgeReport(deleted, trees, tuple(left), left_count)

    def _remove_ended(
        self, versions: list[int], before: dt.datetime, actor: Actor | str, progress: Progress | None
    ) -> Iterator[Batch]:
        counts = self._read(lambda uow: {version: uow.purges.count_ended(version, before) for version in versions})
        total = sum(counts.values())
        examined = 0
        for version in filter(counts.get, versions):
            for root_ids in self._pages_of_ended(version, before):
                yield from self._remove_trees(root_ids, before, actor)
                examined += len(root_ids)
                if progress is not None:
                    progress(examined, max(examined, total))

    def _pages_of_ended(self, version: int, before: dt.datetime) -> Iterator[list[int]]:
        after: EndedRoot | None = None
        while page := self._read(lambda uow: uow.purges.find_ended(version, before, after)):  # noqa: B023
            yield [root_id for _ended_at, root_id in page]
            after = page[-1]

    def _remove_trees(self, root_ids: list[int], before: dt.datetime | None, actor: Actor | str) -> Iterator[Batch]:
        while root_ids:
            try:
                batch = self._run_command(actor, lambda uow: uow.purges.remove_trees(root_ids, before))  # noqa: B023
                yield batch
                if len(root_ids) == 1 and batch.large:
                    yield from self._remove_large_tree(root_ids[0], before, actor)
                    return
            except PurgeRefused as refusal:
                yield from self._find_refused_tree(refusal, root_ids, before, actor)
                return
            for root_id in batch.large:
                yield from self._remove_trees([root_id], before, actor)
            root_ids = batch.postponed

    def _find_refused_tree(
        self, refusal: PurgeRefused, root_ids: list[int], before: dt.datetime | None, actor: Actor | str
    ) -> Iterator[Batch]:
        """Halve a batch that a foreign key has stopped, because the database does not say which tree it concerns."""
        from saanphaen.engine.purge.service import Batch

        if refusal.facts["reason"] != PurgeObstacle.REFERENCED:
            raise refusal
        if middle := len(root_ids) // 2:
            yield from self._remove_trees(root_ids[:middle], before, actor)
            yield from self._remove_trees(root_ids[middle:], before, actor)
        else:
            yield Batch(left=[LeftInstance(str(root_ids[0]), PurgeObstacle.REFERENCED, refusal.message)])

    def _remove_large_tree(self, root_id: int, before: dt.datetime | None, actor: Actor | str) -> Iterator[Batch]:
        """Verify all audit chains of a tree first, so that a damaged tree stays whole."""
        for batch in _in_parts(self._read, lambda below, uow: uow.purges.verify_part(root_id, below)):
            if batch.left:
                yield batch
                return
        run_command = partial(self._run_command, actor)
        yield from _in_parts(run_command, lambda below, uow: uow.purges.remove_part(root_id, below, before))


def _in_parts(
    run: Callable[[Callable[[UnitOfWork], Batch]], Batch], step: Callable[[int | None, UnitOfWork], Batch]
) -> Iterator[Batch]:
    """Apply a step to one batch of a large tree after another, each in its own unit of work."""
    below = None
    while True:
        batch = run(partial(step, below))
        yield batch
        if (below := batch.continue_below) is None:
            return


def _time_before(now: dt.datetime, age: dt.timedelta) -> dt.datetime:
    if age < dt.timedelta():
        raise InvalidArgument("Expected `older_than` to be zero or more, but it is negative.", argument="older_than")
    return now - min(age, now - dt.datetime(1000, 1, 1, tzinfo=dt.UTC))  # `timedelta.max` would overflow.
