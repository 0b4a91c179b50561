"""Applies the refusal of async callbacks to every port, when an engine opens."""

from __future__ import annotations

from dataclasses import fields, replace
from typing import Any, Final

from saanphaen.engine.callbacks import SynchronousFunctions, synchronous, synchronous_or_none, synchronous_port
from saanphaen.engine.ports import Ports, Tenancy

# The methods that the engine calls on a port, including those of the optional extensions.
_METHODS: Final = {
    "identity": ("groups_of", "ask_ahead"),
    "authority": ("check", "check_task", "check_start", "check_choice", "restricts", "check_target"),
    "calendar": ("resolve", "spell"),
    "working_days": ("add", "between"),
    "reserved": ("steps", "required", "records", "subjects", "awaits_word", "note_skipped", "leave_out"),
}
_METHODS_OF_LISTED: Final = {
    "listeners": ("__call__", "ask_of", "hears_many", "hear_many"),
    "duties": ("earliest", "run", "ask_when"),
    **dict.fromkeys(("rules", "change_rules", "version_rules", "proposal_rules"), ("__call__",)),
}


def synchronous_ports(ports: Ports) -> Ports:
    """Return the ports with each callback made `synchronous`.

    Raises:
        AsyncCallback: A callback is declared as async.
    """
    checked: dict[str, Any] = {
        name: synchronous_port(f"Ports.{name}", getattr(ports, name), methods) for name, methods in _METHODS.items()
    }
    for name, methods in _METHODS_OF_LISTED.items():
        checked[name] = tuple(
            synchronous_port(f"Ports.{name}[{index}]", port, methods) for index, port in enumerate(getattr(ports, name))
        )
    return replace(
        ports,
        **checked,
        handlers=SynchronousFunctions("Ports.handlers", ports.handlers),
        inverses=SynchronousFunctions("Ports.inverses", ports.inverses),
        mask_history=synchronous_or_none("Ports.mask_history", ports.mask_history),
        optional_variables=synchronous_or_none("Ports.optional_variables", ports.optional_variables),
        start_refusal=synchronous_or_none("Ports.start_refusal", ports.start_refusal),
        tenancy=ports.tenancy and _synchronous_tenancy(ports.tenancy),
    )


def _synchronous_tenancy(tenancy: Tenancy) -> Tenancy:
    settings = {setting.name: getattr(tenancy, setting.name) for setting in fields(tenancy)}
    functions: dict[str, Any] = {
        name: synchronous(f"Tenancy.{name}", value) for name, value in settings.items() if callable(value)
    }
    return replace(tenancy, **functions)
