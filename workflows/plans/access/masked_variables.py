"""Masks personal data in the opinions that task forms leave in process variables and the history.

`STAFF` is the masking profile for text that is shown to staff.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any, Final

from saanphaen.workflows.core.personal_data.masking import STAFF
from saanphaen.workflows.organization.assignees import ANSWERS_OF_AN_OFFICE
from saanphaen.workflows.plans.editions.required_files import GIVE_OPINION_STEP

# The IDs of the processes that collect opinions. `GIVE_OPINION_STEP` is the process and step in which an office gives
# one.
_OPINION_PROCESS_IDS: Final = frozenset({GIVE_OPINION_STEP[0], ANSWERS_OF_AN_OFFICE})
_OPINION_FIELDS: Final = frozenset({"text", "on_what", "speaker", "summary", "resolution"})


def masked_variables(process_id: str, variables: Mapping[str, Any]) -> dict[str, Any]:
    """Return variables or history details for display, masked if the process collects opinions.

    Other processes are not masked, because they may need phone numbers.
    """
    return dict(STAFF.mask_all(variables) if process_id in _OPINION_PROCESS_IDS else variables)


def masked_history(process_id: str, details: Mapping[str, Any]) -> Mapping[str, Any]:
    """Mask opinions before they are hashed, because the auditors' export cannot mask them afterwards.

    Other fields stay as typed: invitations take the meeting's details from the history.
    """
    return dict(_mask_opinions(details)) if process_id in _OPINION_PROCESS_IDS else details


def _mask_opinions(value: Any) -> Any:
    if isinstance(value, Mapping):
        return {
            key: STAFF.mask_all(field_value) if key in _OPINION_FIELDS else _mask_opinions(field_value)
            for key, field_value in value.items()
        }
    return [*map(_mask_opinions, value)] if isinstance(value, list | tuple) else value
