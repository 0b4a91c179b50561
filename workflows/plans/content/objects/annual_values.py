"""The additional fields that a project has in an annual action plan, which is a ranked budget request."""

from __future__ import annotations

from dataclasses import dataclass
from typing import Annotated, Final

from saanphaen.workflows.plans.content.objects.rule_facts import Facts

# the numbered parts of the budget request
REQUEST_PARTS: Final = range(1, 3)
ORDER_KEYS: Final = range(-(2**53), 2**53)
# the object that holds the plan-level fields
BASIS_UID: Final = "annual-basis"
_NO_FACTS: Final = Facts()


@dataclass(frozen=True, slots=True, kw_only=True)
class Evidence:
    """A note, a file in the file store, or both, showing that a project is ready in one respect."""

    topic: str
    note: str = ""
    file_name: str = ""
    sha256: str = ""
    size: int = 0
    media_type: str = ""


@dataclass(frozen=True, slots=True, kw_only=True)
class Request:
    """A project's request for one year's budget."""

    part: Annotated[int, REQUEST_PARTS] = 2
    flagship: bool = False
    ministry: str = ""  # if named, this ministry is asked to pay, outside the unit's own budget
    administration: bool = False  # the administration budget, which has no rank
    from_plan: bool = False  # whether the project was picked from the development plan
    order: Annotated[int, ORDER_KEYS] | None = None  # a sort key with gaps; projects without one come last
    facts: Facts = _NO_FACTS
    evidence: tuple[Evidence, ...] = ()
