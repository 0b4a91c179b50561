"""Which item a token works on: of several that are done side by side, what tells one from the others."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any, Final

from engine.interpreter.elements.multi_instance import MultiInstanceActivity
from engine.interpreter.spiffworkflow import Token

_CALLED_BY: Final = ("name", "title", "unit")
_LONGEST: Final = 200


def items_of(token: Token) -> tuple[str, ...]:
    """Return what the items are called on which a token works, the outermost first; their numbers where nothing."""
    found = []
    here: Token | None = token
    while here is not None:
        if here.wrapper is not None:
            found.append(_called(here, here.wrapper))
        here = here.workflow.host
    return tuple(reversed(found))


def _called(body: Token, wrapper: Token) -> str:
    spec = wrapper.task_spec
    named = spec.settings.input_element if isinstance(spec, MultiInstanceActivity) else None
    item: Any = body.scope.get(named) if named is not None else None
    if isinstance(item, Mapping):
        item = next((item[key] for key in _CALLED_BY if isinstance(item.get(key), str) and item[key]), None)
    return item[:_LONGEST] if isinstance(item, str) and item else str(body.index + 1)
