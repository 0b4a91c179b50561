"""Collects every validation rule by its stable code. A rule has a message and a remedy."""

from __future__ import annotations

from typing import Final

from saanphaen.engine.bpmn.rules import READER_RULES
from saanphaen.engine.decisions import DECISION_RULES
from saanphaen.engine.problems import Rule
from saanphaen.engine.validation.catalogue import bundle, refused, scopes, settings, structure

GATE_RULES: Final = {
    rule.code: rule
    for rules in (
        READER_RULES,
        DECISION_RULES,
        *(vars(group).values() for group in (bundle, refused, structure, scopes, settings)),
    )
    for rule in rules
    if isinstance(rule, Rule)
}
"""Every validation `Rule`, by code. Applications can use this to translate or list the rules."""
