"""Names a person together with their positions."""

from __future__ import annotations

from collections.abc import Collection

from saanphaen.web.core.composition import Reading, directory


def with_positions(read: Reading, person_id: str) -> str:
    """Return a name with the person's present positions, so that an approver sees what is at stake."""
    return all_with_positions(read, [person_id])[person_id]


def all_with_positions(read: Reading, person_ids: Collection[str]) -> dict[str, str]:
    """Return `with_positions` for several people by id, with only a few queries in total."""
    if not person_ids:
        return {}
    names = directory().names_of(read.session, person_ids)
    described = {}
    for person, capacities in directory().capacities_of_each(read.session, person_ids, read.now).items():
        name = names.get(person, person)
        titles = dict.fromkeys(capacity.title for capacity in capacities)
        described[person] = f"{name} ({', '.join(titles)})" if titles else name
    return described
