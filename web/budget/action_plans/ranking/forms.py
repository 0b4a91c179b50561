"""The inputs of the ranked list."""

from __future__ import annotations

from saanphaen.web.core.forms.confirm_questions import GO_BACK
from saanphaen.web.core.inputs import Action, Button, ByKey, Code, Flag, OneOf, Parameter, Query, RecordId
from saanphaen.web.core.record_forms import Form, Money
from saanphaen.workflows.plans.content.annual.requests import requested_by_activity
from saanphaen.workflows.plans.content.objects.kinds import Project
from saanphaen.workflows.plans.content.objects.tree import Content, Item


class RankingQuery(Query):
    """The list and view to show, the project whose editor is open, and whether the last change was a drop."""

    list_name = OneOf(["ministries"], name="list")
    view = OneOf(["projector"])
    edit = Code()
    dropped = Flag()


class RankingAction(Action):
    """A change to one row of the ranked list, or the saved step to undo."""

    uid = Code()
    version = Code()
    rank = Parameter(str)
    amounts = ByKey("amount-")
    drop = Button()
    neighbour = Code()
    goes_back = Button(name=GO_BACK)
    first = RecordId()
    last = RecordId()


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
