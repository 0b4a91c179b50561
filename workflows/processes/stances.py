"""Tells what an outcome of a task means, whatever an office has called it."""

from __future__ import annotations

from enum import StrEnum


class Stance(StrEnum):
    """The effect that a user expects of an outcome: the case proceeds, is rejected or is sent back."""

    # The members are ordered from the mildest: proceed (`ON`), reject (`NO`) and send back (`BACK`).
    ON = "on"
    NO = "no"
    BACK = "back"


def stance_of(code: str, label: str) -> Stance:
    """Infer from an outcome's standard code or its label whether it returns, rejects or advances a case."""
    # The Thai keywords all mean "send back".
    if code in {"return", "revise"} or any(keyword in label for keyword in ("ส่งกลับ", "ตีกลับ", "ส่งคืน")):
        return Stance.BACK
    # The Thai prefixes mean "not endorsed", "not approved" and "not passed".
    return Stance.NO if code == "reject" or label.startswith(("ไม่เห็นชอบ", "ไม่อนุมัติ", "ไม่ผ่าน")) else Stance.ON
