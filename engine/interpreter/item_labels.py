"""Labels that distinguish the repetitions of an activity by the item that each works on.

A body is the token of one repetition, and its `wrapper` is the token of the whole activity. `workflow.host` is the
token of the enclosing sub-process.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any, Final

from saanphaen.engine.interpreter.elements.multi_instance import MultiInstanceActivity
from saanphaen.engine.interpreter.spiffworkflow import Token

_LABEL_KEYS: Final = ("name", "title", "unit")
_MAX_LABEL_LENGTH: Final = 200


def list_item_labels(token: Token) -> tuple[str, ...]:
    """Return the labels of the items that a token works on, outermost first."""
    labels = []
    current: Token | None = token
    while current is not None:
        if current.wrapper is not None:
            labels.append(_label_body(current, current.wrapper))
        current = current.workflow.host
    return tuple(reversed(labels))


def _label_body(body: Token, wrapper: Token) -> str:
    """Return the text or name of a body's item or, failing that, the body's number."""
    spec = wrapper.task_spec
    item_variable = spec.settings.input_element if isinstance(spec, MultiInstanceActivity) else None
    item: Any = body.scope.get(item_variable) if item_variable is not None else None
    if isinstance(item, Mapping):
        item = next((item[key] for key in _LABEL_KEYS if isinstance(item.get(key), str) and item[key]), None)
    return item[:_MAX_LABEL_LENGTH] if isinstance(item, str) and item else str(body.index + 1)
