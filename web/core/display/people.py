"""Names a person together with their positions."""

from __future__ import annotations

from saanphaen.web.core.composition import Reading, directory


def with_positions(read: Reading, person_id: str) -> str:
    """Return a name with the person's present positions, so that an approver sees what is at stake."""
    name = directory().names_of(read.session, [person_id]).get(person_id, person_id)
    titles = dict.fromkeys(capacity.title for capacity in directory().capacities_of(read.session, person_id, read.now))
    return f"{name} ({', '.join(titles)})" if titles else name
