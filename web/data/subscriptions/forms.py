"""The inputs that find datasets and change a subscription."""

from __future__ import annotations

from flask_babel import lazy_gettext as _l
from typing_extensions import override

from saanphaen.engine import UnitOfWork
from saanphaen.web.core.composition import Reading, directory
from saanphaen.web.core.inputs import Action, Button, ByKey, Code, Many, Parameter, Query
from saanphaen.web.core.record_forms import Choice, EditForm, Form, Text
from saanphaen.web.data.subscriptions.labels import SCHEDULES
from saanphaen.workflows.data.permissions import access_of
from saanphaen.workflows.data.subscriptions.models import Subscription
from saanphaen.workflows.data.subscriptions.queries import managed_subscription, possible_owners
from saanphaen.workflows.data.subscriptions.urls import MAX_URL_LENGTH


class ScheduleForm(EditForm[Subscription]):
    """How often a dataset is checked, and who reviews its changes."""

    interval_days = Choice(_l("How often to check"), SCHEDULES)
    owner_id = Choice[str](_l("Who reviews changes"), name="owner")

    def __init__(self, read: Reading, subscription: Subscription) -> None:
        super().__init__(subscription)
        names = directory().names_of(read.session, possible_owners(read.session, subscription.catalogue, read.now))
        self.change("owner_id", choices=dict(sorted(names.items(), key=lambda person: person[1].lower())))

    @override
    def lock(self, uow: UnitOfWork) -> Subscription:
        return managed_subscription(uow.session, self.record.id, access_of(uow.session, uow.actor, uow.now), lock=True)


class DatasetSearch(Form):
    """The search in a CKAN site, and the datasets that are ticked in its results."""

    address = Text(
        _l("Web address of a dataset or a catalogue"),
        hint=_l("Copy it from your browser, for example from your province's site at gdcatalog.go.th."),
        limit=MAX_URL_LENGTH,
        attributes={"inputmode": "url", "spellcheck": "false"},
    )
    words = Parameter(str, name="q")  # Only the dataset picker sends them.
    page = Code()
    datasets = Many(str, name="dataset")
    titles = ByKey("title:")
    subscribe = Button()


class PickerQuery(Query):
    """Whether the dataset picker ticks everything on its page."""

    selects_all = Button(name="all")


class SubscriptionAction(Action):
    """The buttons of a subscription. Those that decide on a table send the table's id."""

    unsubscribe = Button()
    saves_schedule = Button(name="interval_days")
    decline = Parameter(int)
    ignore = Parameter(int)
    again = Parameter(int)
