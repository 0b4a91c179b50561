"""Compares an action's costs at the usual size, at ten times that and at the documented limit with the targets."""

from dataclasses import dataclass

from tests.benchmarks.growth.meter import Cost

MAX_GROWTH = 12
MAX_LOCK_SECONDS = 1
MAX_LOCK_SECONDS_AT_LIMIT = 5

HEADINGS = ("Action", "Through", "Database", "Seconds", "Growth", "Lock s", "Statements", "Page kB", "Misses")


@dataclass
class Growth:
    """The costs of one action on one kind of database."""

    action: str
    through: str
    store: str
    usual: Cost
    tenfold: Cost
    at_limit: Cost | None = None

    @property
    def factor(self):
        return self.tenfold.seconds / self.usual.seconds

    @property
    def misses(self):
        """The names of the targets that the action misses."""
        is_missed = {
            "growth": self.factor > MAX_GROWTH,
            "lock": self.tenfold.lock_seconds > MAX_LOCK_SECONDS,
            "lock at the limit": self.at_limit is not None and self.at_limit.lock_seconds > MAX_LOCK_SECONDS_AT_LIMIT,
        }
        return [target for target, missed in is_missed.items() if missed]

    def cells(self):
        """Return the row under `HEADINGS`. A cell gives the sizes in ascending order."""
        costs = [cost for cost in (self.usual, self.tenfold, self.at_limit) if cost is not None]
        return (
            self.action,
            self.through,
            self.store,
            " / ".join(f"{cost.seconds:.2f}" for cost in costs),
            f"{self.factor:.1f}",
            " / ".join(f"{cost.lock_seconds:.2f}" for cost in costs),
            " / ".join(f"{cost.statements:,}" for cost in costs if cost.statements),
            " / ".join(f"{cost.page_bytes / 1000:,.0f}" for cost in costs if cost.page_bytes),
            ", ".join(self.misses),
        )
