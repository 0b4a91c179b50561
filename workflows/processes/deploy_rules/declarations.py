"""Stores the handlers and contracts of all feature areas as data, so that a check need not import them.

A handler is the function that a service task calls. A contract lists the steps that a feature needs in its diagram.

`make reference` generates `declarations.json` from `workflows.install`, and a test fails when it is outdated.
Deployment always uses the areas themselves.
"""

from __future__ import annotations

import json
from collections.abc import Callable, Iterable
from dataclasses import fields, is_dataclass
from pathlib import Path
from typing import Any, Final

from saanphaen.engine import DefinitionRule
from saanphaen.workflows.organization.roles import ROLES
from saanphaen.workflows.processes.contracts import Action, Contract, FixedRole, Ground, NotFollowedBy, Reason, Required
from saanphaen.workflows.processes.deploy_rules.validation import definition_rules

FILE: Final = Path(__file__).with_suffix(".json")
_TYPE: Final = "$type"
_TYPES: Final[dict[str, Callable[..., object]]] = {
    kind.__name__: kind for kind in (Action, Contract, FixedRole, NotFollowedBy, Reason, Required)
}


def declared_rules() -> tuple[DefinitionRule, ...]:
    """Return the same rules as `workflows.install.rules`."""
    handlers, contracts = read_declarations()
    return definition_rules(
        roles=ROLES, handlers=handlers, contracts={contract.process_id: contract for contract in contracts}
    )


def read_declarations() -> tuple[list[str], list[Contract]]:
    """Return the stored handler types and contracts."""
    stored = json.loads(FILE.read_bytes(), object_hook=_decode)
    return stored["handlers"], stored["contracts"]


def declarations_text(handlers: Iterable[str], contracts: Iterable[Contract]) -> str:
    """Return the content of the file, with one contract on each line."""
    lines = ",\n".join(json.dumps(contract, default=_encode, ensure_ascii=False) for contract in contracts)
    return f'{{"handlers": {json.dumps(sorted(handlers))},\n"contracts": [\n{lines}\n]}}\n'


def _encode(value: object) -> dict[str, object]:
    assert is_dataclass(value)
    non_default_names = (field.name for field in fields(value) if getattr(value, field.name) != field.default)
    return {_TYPE: type(value).__name__, **{name: getattr(value, name) for name in non_default_names}}


def _decode(stored: dict[str, Any]) -> object:
    if _TYPE not in stored:
        return stored
    kind = _TYPES[stored.pop(_TYPE)]
    if "ground" in stored:
        stored["ground"] = Ground(stored["ground"])
    return kind(**{name: tuple(value) if isinstance(value, list) else value for name, value in stored.items()})
