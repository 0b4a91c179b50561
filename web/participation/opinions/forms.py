"""The forms for the public notes on a consultation meeting (forum), and for entering an opinion."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import asdict

from flask_babel import LazyString
from flask_babel import lazy_gettext as _l
from typing_extensions import override

from saanphaen.engine import UnitOfWork
from saanphaen.web.core.inputs import Button
from saanphaen.web.core.record_forms import (
    Choice,
    EditForm,
    Form,
    LongText,
    Text,
    TypedDay,
)
from saanphaen.web.core.text.labels import FORUM_NOTES, OPINION_CHANNELS, SECTORS
from saanphaen.web.participation.opinions.current_round import RoundPage
from saanphaen.workflows.participation.opinions import forums
from saanphaen.workflows.participation.opinions.answers.groups import MAX_NAME_LENGTH
from saanphaen.workflows.participation.opinions.intake.importing import MAX_SUBJECT_LENGTH
from saanphaen.workflows.participation.opinions.intake.manual_entry import (
    MANUAL_ENTRY_CHANNELS,
    EnteredOpinion,
    get_staff_entered,
)
from saanphaen.workflows.participation.opinions.register import MAX_OPINION_LENGTH
from saanphaen.workflows.participation.opinions.rounds import lock_round_for_editing
from saanphaen.workflows.plans.models import Opinion


def _note_field(key: str, example: LazyString) -> LongText:
    return LongText(FORUM_NOTES[key], limit=forums.MAX_NOTE_LENGTH, required=False, height=2, hint=example)


class ForumForm(EditForm[Mapping[str, str]]):
    """The form for the unit's public notes about its forum."""

    for_whom = _note_field("for_whom", _l("For example: everybody, no registration"))
    joining = _note_field("joining", _l("For example: a bus from the district office, or the link of a live stream"))
    assistance = _note_field("assistance", _l("For example: sign language, a Karen interpreter, a ramp"))
    other_ways = _note_field(
        "other_ways", _l("For example: on paper at each district office, or the telephone of the office")
    )

    def __init__(self, round_page: RoundPage, notes: Mapping[str, str]) -> None:
        super().__init__(notes)
        self.opened = round_page

    @override
    def values_of(self, notes: Mapping[str, str], /) -> Mapping[str, object]:
        return {key: notes.get(key, "") for key in forums.FIELDS}

    @override
    def lock(self, uow: UnitOfWork) -> Mapping[str, str]:
        round_ = self.opened.round_in(uow)
        lock_round_for_editing(uow, round_)
        return forums.forum_notes_of(uow.session, round_)


class OpinionFields(Form):
    """An opinion that came on paper, in person, by LINE or by letter."""

    text = LongText(_l("Opinion or suggestion"), limit=MAX_OPINION_LENGTH, attributes={"autofocus": ""})
    on_what = Text(
        _l("Part of the draft"),
        limit=MAX_SUBJECT_LENGTH,
        required=False,
        one_of=True,
        hint=_l("Choose, type or leave empty. Enter saves."),
        attributes={"list": "subjects"},
    )
    way = Choice(_l("Received via"), {way: OPINION_CHANNELS[way] for way in MANUAL_ENTRY_CHANNELS})
    sector = Choice(_l("Sector"), SECTORS, required=False, empty="")
    day = TypedDay(_l("Date of receipt"))
    office = Text(_l("Agency or group that gave it, if any"), limit=MAX_NAME_LENGTH, required=False, one_of=True)

    def to_received_opinion(self) -> EnteredOpinion:
        """Return the entries for the command."""
        return EnteredOpinion(**self.values)


class NewOpinionForm(OpinionFields):
    """Enters an opinion, starting from `suggested`."""

    # saves the opinion and prints its receipt
    slip = Button()

    def __init__(self, suggested: EnteredOpinion | None = None) -> None:
        super().__init__(asdict(suggested) if suggested else None)


class CorrectOpinionForm(OpinionFields, EditForm[Opinion]):
    """Corrects an opinion that was entered or imported."""

    def __init__(self, round_page: RoundPage, opinion: Opinion) -> None:
        super().__init__(opinion)
        self.opened = round_page
        self.change("way", choices={way: OPINION_CHANNELS[way] for way in (*MANUAL_ENTRY_CHANNELS, opinion.way)})

    @override
    def values_of(self, opinion: Opinion, /) -> Mapping[str, object]:
        return asdict(EnteredOpinion.of(opinion))

    @override
    def lock(self, uow: UnitOfWork) -> Opinion:
        round_ = self.opened.round_in(uow)
        lock_round_for_editing(uow, round_)
        return get_staff_entered(uow.session, round_, self.record.id)
