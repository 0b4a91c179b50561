"""Reads the amounts of a ranked project, and asks about implausible ones."""

from __future__ import annotations

from web.core.record_forms import Form, Money
from workflows.plans.content.annual.requests import requested_by_activity
from workflows.plans.content.objects.kinds import Project
from workflows.plans.content.objects.tree import Content, Item


class AmountsForm(Form):
    """The amount fields of a ranked project.

    The list's editor renders these inputs itself and submits the list's version with them.
    """

    def __init__(self, content: Content, project: Item[Project]) -> None:
        super().__init__()
        amounts = requested_by_activity(content, project)
        for uid, satang in amounts.items():
            key = f"amount-{uid}"
            self.add(key, Money(content.items[uid].body.name or project.body.name, required=False, name=key))
            self.change(key, reference=satang or sum(amounts.values()))
