"""User directories for tests in which people act without naming their groups."""

from collections.abc import Iterable


class Members:
    """An identity provider that puts the named people in all the given groups, and everybody else in none."""

    def __init__(self, people: Iterable[str], groups: Iterable[str]) -> None:
        self._people = frozenset(people)
        self._groups = frozenset(groups)

    def groups_of(self, _session, actor, _at) -> frozenset[str]:
        return self._groups if actor.id in self._people else frozenset()


class CapacityAsGroup:
    """An identity provider that puts everybody in the group that their capacity names."""

    def groups_of(self, _session, actor, _at) -> frozenset[str]:
        return frozenset({actor.capacity})
