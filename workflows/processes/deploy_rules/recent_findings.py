"""Keeps the latest findings of rules that read nothing but their arguments.

A version is validated when it is uploaded, proposed, approved and deployed, and one request can do all four. The engine
passes the same immutable model each time. A rule that reads the database or the clock must not use this module.
"""

from __future__ import annotations

from collections.abc import Callable, Hashable, Mapping, Sequence
from typing import Final

from saanphaen.engine import Cache, DefinitionRule, Definitions, Problem

_MAX_CACHED_RESULTS: Final = 4
_MAX_CACHED_RESOURCE_BYTES: Final = 1_000_000  # bytes


class RecentFindings:
    """The findings of one rule for the last few models, which are compared by identity."""

    def __init__(self) -> None:
        self._entries: Cache[Hashable, tuple[Sequence[object], Sequence[Problem]]] = Cache(_MAX_CACHED_RESULTS)

    def get_or_check(
        self, models: Sequence[object], other_inputs: Hashable, check: Callable[[], Sequence[Problem]]
    ) -> list[Problem]:
        """Return the result of `check`, which may depend only on `models` and `other_inputs`."""
        key = (*map(id, models), other_inputs)
        # The entry keeps the models alive, so no other object can take their IDs.
        _models, problems = self._entries.get_or_load(key, lambda: (models, tuple(check())))
        return list(problems)


def with_cached_findings(rule: DefinitionRule) -> DefinitionRule:
    """Return a rule that does not check the same diagram with the same resources again."""
    recent = RecentFindings()

    def check(definitions: Definitions, resources: Mapping[str, bytes]) -> Sequence[Problem]:
        if sum(map(len, resources.values())) > _MAX_CACHED_RESOURCE_BYTES:
            return rule(definitions, resources)
        # An upload and its stored draft list the same files in different orders.
        contents = tuple((name, bytes(content)) for name, content in sorted(resources.items()))
        return recent.get_or_check([definitions], contents, lambda: rule(definitions, dict(contents)))

    return check
