"""The forms that edit an escalation policy and assign it to a process, step, role or unit.

A policy is a list of levels, each of which notifies people or acts on a task some days before or after its due date.
The inputs use the stored names: `ladder` is the policy, `rungs` are its levels and `tells` are a level's recipients.
Their prefix `v:` is the one that task forms use.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any, Final

from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from typing_extensions import override

from saanphaen.engine import UnitOfWork
from saanphaen.web.core.composition import Reading
from saanphaen.web.core.permissions.installation_scope import served_area_choices
from saanphaen.web.core.record_forms import (
    Checkbox,
    Checklist,
    Choice,
    EditForm,
    FieldSet,
    Form,
    LongText,
    Rows,
    Text,
    WholeNumber,
)
from saanphaen.web.core.text.escalation import (
    AUDIENCES,
    CHANNELS,
    UNTIL,
    current_role_names,
    describe_levels,
    role_display_name,
)
from saanphaen.web.core.text.translated_names import translated
from saanphaen.web.deadlines.escalation.page import NEW, step_titles
from saanphaen.workflows.core.errors import DomainError
from saanphaen.workflows.core.form_values import MAX_REASON_LENGTH
from saanphaen.workflows.core.places.geography import NATION
from saanphaen.workflows.deadlines.due_dates import read_escalation_policies
from saanphaen.workflows.deadlines.due_dates.errors import EscalationPolicyRefused
from saanphaen.workflows.deadlines.due_dates.escalation_commands import AssignPolicy, SavePolicy
from saanphaen.workflows.deadlines.due_dates.escalation_policy import (
    MAX_LEVEL_DAYS,
    MAX_REPETITIONS,
    POSITION,
    ROLE,
    EscalationAction,
    EscalationActionKind,
    EscalationLevel,
    EscalationPolicy,
    Until,
)
from saanphaen.workflows.deadlines.due_dates.escalation_policy_changes import HIGHEST_PRIORITY
from saanphaen.workflows.deadlines.due_dates.escalation_policy_lookup import EscalationPolicies, PolicyTarget
from saanphaen.workflows.notifications.kinds import Audience
from saanphaen.workflows.organization.roles import READ_ONLY_ROLES
from saanphaen.workflows.organization.safeguards.last_administrator import lock_administration


class LevelRow(FieldSet):
    """One escalation level."""

    days = WholeNumber(
        _l("Working days from the due date"),
        within=range(-MAX_LEVEL_DAYS, MAX_LEVEL_DAYS + 1),
        hint=_l("−5 means five working days before"),
    )
    tells = Checklist[str](_l("Who to notify"), required=False)
    position = Text(
        _l("Another position"),
        limit=300,
        required=False,
        hint=_l("Role and unit, for example central_team@TH; a role without a unit refers to the task's own unit."),
        folded=True,
    )
    channels = Checklist(
        _l("Channels in addition to in-app notifications"),
        CHANNELS,
        required=False,
        hint=_l("If none is selected, each person's own settings apply."),
        folded=True,
    )
    every = WholeNumber(
        _l("Repeat every … working days"), required=False, within=range(MAX_LEVEL_DAYS + 1), folded=True
    )
    times = WholeNumber(
        _l("Maximum number of notifications"), required=False, within=range(MAX_REPETITIONS + 1), folded=True
    )
    until = Choice(_l("Stop notifying when"), UNTIL, required=False, folded=True)
    priority = WholeNumber(_l("Raise the priority to"), required=False, within=range(HIGHEST_PRIORITY + 1), folded=True)
    release = Checkbox(_l("Release the task to its group"), folded=True)
    offer = Choice[str](
        _l("Let others claim the task too"),
        required=False,
        hint=_l("Does not apply to signatures or committee decisions."),
        folded=True,
    )
    escalation = Text(
        _l("Escalation code in the diagram"),
        limit=100,
        required=False,
        hint=_l("Triggers the escalation event with this code."),
        folded=True,
    )


class Levels(Rows[LevelRow]):
    """The rows of a policy's levels. Messages about a row use the same wording as the list of policies."""

    @override
    def row_in_words(self, row: Mapping[str, Any]) -> str:
        (level,) = describe_levels([_level_from_row(row)])
        return " · ".join((level.when, level.recipients, *level.details))


class PolicyFields(Form):
    """The title and the levels of a policy. Only a new one has the field `name`."""

    name_prefix = "v:"

    name = Text(
        _l("Short name"),
        limit=40,
        hint=_l("Lower-case letters, digits and hyphens. Diagrams refer to the policy by this name."),
        stored=False,
    )
    title = Text(_l("Title"), limit=120)
    rungs = Levels(_l("Escalation levels"), LevelRow, required=False)
    reason = LongText(
        _l("Reason for the change"), limit=MAX_REASON_LENGTH, hint=_l("It is kept with this version."), stored=False
    )

    def set_recipient_choices(self) -> None:
        """Fill the choices of recipients with the general audiences and the roles' current names."""
        roles = {f"{ROLE}{role}": role_display_name(role) for role in current_role_names().roles}
        superiors = {str(code): AUDIENCES[code] for code in (Audience.SUPERIOR, Audience.SECOND_SUPERIOR)}
        self.change("rungs.tells", choices={**AUDIENCES, **roles}, folded_choices=frozenset(roles))
        working_roles = {code: name for code, name in roles.items() if code.removeprefix(ROLE) not in READ_ONLY_ROLES}
        self.change("rungs.offer", choices={**superiors, **working_roles})

    def command(self, name: str) -> SavePolicy:
        """Return the command that saves the entries as the policy of this name."""
        return SavePolicy(name, self.title, tuple(map(_level_from_row, self.values["rungs"])), self.reason)

    @override
    def show_refusal(self, error: DomainError) -> None:
        if isinstance(error, EscalationPolicyRefused):
            self.add_error(_FIELD_BY_ERROR_REASON.get(str(error.facts["why"]), "rungs"), _refusal_message(error))
        else:
            super().show_refusal(error)


class NewPolicyForm(PolicyFields):
    """Adds a policy."""

    def __init__(self) -> None:
        super().__init__()
        self.set_recipient_choices()

    @override
    def prepare(self, uow: UnitOfWork) -> None:
        if self.name == NEW or self.name in _lock_and_read_policies(uow).policies_by_name:
            raise EscalationPolicyRefused(f"Expected an unused name, but got {self.name!r}.", why="name", known=True)


class EditPolicyForm(PolicyFields, EditForm[EscalationPolicy]):
    """Saves a new version of a policy."""

    # Any concurrent edit is a conflict.
    merges = False

    def __init__(self, policy: EscalationPolicy) -> None:
        super().__init__(policy)
        self.omit("name")
        self.set_recipient_choices()

    @override
    def values_of(self, policy: EscalationPolicy, /) -> Mapping[str, object]:
        return {"rungs": [_level_to_row(level) for level in policy.levels]}

    @override
    def lock(self, uow: UnitOfWork) -> EscalationPolicy:
        return _lock_and_read_policies(uow).policies_by_name[self.record.name]


class AssignmentForm(EditForm[EscalationPolicies]):
    """Assigns a policy. That can replace any assignment in the page's table, so the table must be up to date."""

    name_prefix = "v:"

    ladder = Choice[str](_l("Escalation policy"), stored=False)
    step = Choice(_l("Process or step"), required=False, empty="", stored=False)
    role = Choice(_l("Role"), required=False, empty="", stored=False)
    unit = Choice(
        _l("Unit"), required=False, empty="", hint=_l("It includes the provinces and offices within it."), stored=False
    )
    reason = LongText(_l("Reason for the change"), limit=MAX_REASON_LENGTH, stored=False)

    def __init__(self, read: Reading) -> None:
        super().__init__(read_escalation_policies(read.session))
        policies = {policy.name: translated(policy.title) for policy in self.record.policies_by_name.values()}
        self.change("ladder", choices={**policies, NEW: _("no specific policy")})
        self.change("step", choices=step_titles(read))
        self.change(
            "unit", choices={code: name for code, name in served_area_choices(clusters_too=True) if code != NATION}
        )
        self.change("role", choices={code: role_display_name(code) for code in current_role_names().roles})

    def command(self) -> AssignPolicy:
        """Return the command for a valid form."""
        process, _slash, element = self.step.partition("/")
        return AssignPolicy(
            PolicyTarget(process, element, self.role, self.unit), "" if self.ladder == NEW else self.ladder, self.reason
        )

    @override
    def state_of(self, policies: EscalationPolicies, /) -> object:
        return policies.uses

    @override
    def lock(self, uow: UnitOfWork) -> EscalationPolicies:
        return _lock_and_read_policies(uow)

    @override
    def show_refusal(self, error: DomainError) -> None:
        if isinstance(error, EscalationPolicyRefused):
            self.add_error(_FIELD_BY_ERROR_REASON[str(error.facts["why"])], _refusal_message(error))
        else:
            super().show_refusal(error)


def _lock_and_read_policies(uow: UnitOfWork) -> EscalationPolicies:
    lock_administration(uow.session)
    return read_escalation_policies(uow.session)


def _level_to_row(level: EscalationLevel) -> Mapping[str, object]:
    # `acts` are the level's actions, and `deed` is the kind of an action.
    actions = {action.deed: action.value for action in level.acts}
    listed = {*AUDIENCES, *(f"{ROLE}{role}" for role in current_role_names().roles)}
    position = next((recipient for recipient in level.tells if recipient not in listed), "")
    return {
        "days": level.days,
        "every": level.every or None,
        "times": level.times if level.every else None,
        "until": str(level.until) if level.until is not Until.DONE else None,
        "tells": [recipient for recipient in level.tells if recipient in listed],
        "position": position.removeprefix(POSITION).removeprefix(ROLE),
        "channels": list(level.channels),
        "priority": int(actions[EscalationActionKind.PRIORITY]) if EscalationActionKind.PRIORITY in actions else None,
        "release": EscalationActionKind.RELEASE in actions,
        "offer": actions.get(EscalationActionKind.OFFER),
        "escalation": actions.get(EscalationActionKind.ESCALATION, ""),
    }


def _level_from_row(row: Mapping[str, object]) -> EscalationLevel:
    actions = [
        EscalationAction(EscalationActionKind.PRIORITY, str(_integer(row, "priority")))
        if row.get("priority") is not None
        else None,
        EscalationAction(EscalationActionKind.RELEASE) if row.get("release") is True else None,
        EscalationAction(EscalationActionKind.OFFER, _text(row, "offer")) if row.get("offer") else None,
        EscalationAction(EscalationActionKind.ESCALATION, _text(row, "escalation")) if row.get("escalation") else None,
    ]
    position = _text(row, "position")
    recipients = _texts(row, "tells")
    if position:
        prefix = POSITION if "@" in position else ROLE
        recipients.append(f"{prefix}{position}")
    interval = _integer(row, "every")
    days = _integer(row, "days")
    max_times = min(MAX_REPETITIONS, max(0, MAX_LEVEL_DAYS - days) // interval + 1) if interval else 1
    return EscalationLevel(
        days=days,
        tells=tuple(recipients),
        channels=tuple(_texts(row, "channels")),
        every=interval,
        times=(_integer(row, "times") or max_times) if interval else 1,
        until=Until(_text(row, "until") or Until.DONE),
        acts=tuple(action for action in actions if action is not None),
    )


def _integer(row: Mapping[str, object], key: str) -> int:
    value = row.get(key)
    return int(str(value)) if value is not None else 0


def _text(row: Mapping[str, object], key: str) -> str:
    return str(row.get(key) or "").strip()


def _texts(row: Mapping[str, object], key: str) -> list[str]:
    values = row.get(key)
    return [str(value) for value in values] if isinstance(values, (list, tuple)) else []


_FIELD_BY_ERROR_REASON: Final = {
    "name": "name",
    "title": "title",
    "reason": "reason",
    "ladder": "ladder",
    "use": "step",
    "role": "role",
    "unit": "unit",
}


def _refusal_message(error: EscalationPolicyRefused) -> str:
    """Return the message for a rejected policy or assignment."""
    reason = str(error.facts["why"])
    number = error.facts.get("rung", "")
    if error.facts.get("known"):
        return str(_("There is an escalation policy with this short name already."))
    texts = {
        "name": _("Use lower-case letters, digits and hyphens, beginning with a letter."),
        "title": _("Enter a title."),
        "reason": _("Say why, so that others understand the change later."),
        "use": _("Choose a process, a step, a role or a unit."),
        "many": _("There are too many levels."),
        "days": _("Level %(number)s must be within 250 working days of the due date.", number=number),
        "times": _(
            "Level %(number)s: enter the repeat interval in working days and the number of notifications.",
            number=number,
        ),
        "silent": _("Level %(number)s has no recipients and no action.", number=number),
        "audience": _("Level %(number)s: there is no such position.", number=number),
        "act": _("Level %(number)s: check the priority and the code of the escalation.", number=number),
    }
    return str(texts.get(reason, _("This cannot be saved; check the levels.")))
