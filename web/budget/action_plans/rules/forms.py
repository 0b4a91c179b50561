"""Reads the fields of the `fact_fields` macro."""

from __future__ import annotations

from collections.abc import Mapping

from workflows.plans.content.objects.rule_facts import FLAGS, Facts, Works


def facts_from(form: Mapping[str, str]) -> Facts:
    """Return the submitted facts. An unknown kind of work counts as unanswered."""
    works = next((kind for kind in Works if kind == form.get("works")), None)
    return Facts(works=works, **{name: bool(form.get(name)) for name in FLAGS})
