"""The form for every kind of project change, which turns its answers into a change request.

A request can edit or cancel one project, take money from one source, and give money to one target.
The source is another project's activity. The target is a reserve project that waits for
funds ("y2:"), an earlier year's contract whose budget expired ("lapse:"), another project's activity ("activity:") or a
new project. A brief is a project's description. `earlier` is an unsuccessful request that is being corrected.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import asdict, replace
from typing import Any, Final

from flask_babel import gettext as _
from sqlalchemy import select
from typing_extensions import override

from saanphaen.engine import fold
from saanphaen.web.budget.project_changes.labels import FIELDS
from saanphaen.web.budget.project_search import ChoiceSearch
from saanphaen.web.core.composition import Reading
from saanphaen.web.core.inputs import Code, Flag, Parameter, Query
from saanphaen.web.core.record_forms import Checkbox, Choice, Form, FormField, Group, LongText, Money, Text
from saanphaen.web.core.text.formatting import short_date
from saanphaen.web.core.text.years import format_fiscal_year
from saanphaen.web.organization.approvals.forms import show_refusal
from saanphaen.workflows.budget.ledger.balances import load_year_position
from saanphaen.workflows.budget.ledger.errors import InsufficientFunds, InvalidEntry
from saanphaen.workflows.budget.ledger.models import BudgetYear, YearProject
from saanphaen.workflows.budget.ledger.permissions import BudgetAccess
from saanphaen.workflows.budget.ledger.states import ProjectState
from saanphaen.workflows.budget.ledger.years import activities_of
from saanphaen.workflows.budget.monitoring.year_end.leftover import missing_money
from saanphaen.workflows.budget.project_changes.compensation import lapsed_contracts
from saanphaen.workflows.budget.project_changes.projects import BRIEF_TEXT_FIELDS, take_project_snapshot
from saanphaen.workflows.budget.project_changes.proposals import (
    MAX_BRIEF_TEXT,
    ChangeRequest,
    ProjectEdit,
    continuation_edit,
    district_codes,
    possible_owner_offices,
)
from saanphaen.workflows.budget.project_changes.queries import standby_projects
from saanphaen.workflows.budget.project_changes.values import Brief, ProjectChangeProposal, ProjectSnapshot, digest
from saanphaen.workflows.core.errors import DomainError
from saanphaen.workflows.core.form_values import MAX_REASON_LENGTH, text
from saanphaen.workflows.core.money import format_baht
from saanphaen.workflows.core.places.area_names import thai_area_name

KeyedField = tuple[str, FormField[Any]]
NEW_PROJECT = "new"
_MAX_OFFERED: Final = 200  # A province's usual year needs no search.


class TargetQuery(Query):
    """The reserve project or lapsed contract that a link preselects. `cover` asks for the project's missing money."""

    cover = Flag()
    fund = Code()
    compensate = Code()


class ChangeForm(Form):
    """The form that changes a project or, if no project is given, spends the year's free funds."""

    # The inputs are named as in task forms.
    name_prefix = "v:"

    project_digest = Parameter(str, name="seen")
    previewed_digest = Code(name="shown")

    def __init__(
        self,
        read: Reading,
        year: BudgetYear,
        access: BudgetAccess,
        project: YearProject | None,
        earlier: ProjectChangeProposal | None,
    ) -> None:
        session = read.session
        self.year = year
        self.activities = activities_of(session, year.id)
        self.position = load_year_position(session, year.id)
        self.project = take_project_snapshot(session, project, self.position) if project else None
        self.seen = digest(self.project) if self.project else ""
        self.offices = possible_owner_offices(session, year.unit)
        query = select(YearProject).where(access.projects(year), YearProject.state == ProjectState.ACTIVE)
        self.others = {
            other_project.id: other_project for other_project in session.scalars(query) if other_project is not project
        }
        waiting = standby_projects(session, year.id, self.position)
        self.standby = {
            f"y2:{standby.project.uid}": standby for standby in waiting if standby.project.id in self.others
        }
        self.lapsed = {f"lapse:{key}": contract for key, contract in lapsed_contracts(session, year, access).items()}
        self.sources = dict(self._sources()) if self.project else {}
        self.targets = dict(self._targets())
        self.search = ChoiceSearch()
        self.max_offered = _MAX_OFFERED
        self.needs_search = max(len(self.sources), len(self.targets)) > _MAX_OFFERED
        self.may_skip = len(waiting) > 1
        values: dict[str, object] = {"new_owner": min(access.offices, default=None)}
        values |= _values_of(self.project) if self.project else {}
        values |= self._linked_values()
        values |= self._earlier_values(earlier) if earlier else {}
        super().__init__(values)
        for key, field in self._fields():
            self.add(key, field)

    def request(self, seen_digest: str) -> ChangeRequest:
        """Return the request of a valid form. `seen_digest` identifies the project as the form showed it."""
        values = self.values
        edits = [replace(_edit_of(self.project, values), seen=seen_digest)] if self.project else []
        edits += self._giving_edits(values)
        edits += self._receiving_edits(values)
        contract = self.lapsed.get(text(values, "target"))
        reasons = text(values, "reason"), text(values, "skip_reason")
        return ChangeRequest(self.year.id, edits, *reasons, compensates=contract.activity.id if contract else None)

    @override
    def show_refusal(self, error: DomainError) -> None:
        """Attach an error to its field. A shortage of funds is reported with its amounts."""
        if not isinstance(error, InsufficientFunds):
            show_refusal(self, error)
            return
        facts = {name: format_baht(int(str(error.facts[name]))) for name in ("available", "missing")}
        budget_fields = {
            activity.uid: f"budget_{index}"
            for index, activity in enumerate(self.project.activities if self.project else ())
        }
        if key := budget_fields.get(str(error.facts.get("uid"))):
            message = _("At most %(available)s baht can be taken from this activity. Enter a higher budget.", **facts)
        elif self.project is None:
            key = "amount"
            message = _(
                "The year's free funds are %(missing)s baht short. Open a project that can give up money, "
                "and request this change from its page or release its leftover money first.",
                **facts,
            )
        elif self.sources and self._added_money(self.values) > 0 and not self.values.get("amount"):
            key = "source"
            message = _("%(missing)s baht are missing. Choose a project that can give them, or ask for less.", **facts)
        else:
            budgets = {budget_fields[activity.uid]: activity.budget for activity in self.project.activities}
            raised_fields = (
                key for key in ("added_budget", *budgets) if (self.values.get(key) or 0) > (budgets.get(key) or 0)
            )
            key = next(raised_fields, "amount")
            message = _("%(missing)s baht are missing. Ask for less, or lower another activity's budget.", **facts)
        self.add_error(key, message)

    @property
    def found_count(self) -> int:
        """The number of matches in the list that has more of them."""
        return max(len(self._found(self.sources)), len(self._found(self.targets)))

    def _found(self, choices: Mapping[str, str]) -> list[str]:
        words = fold(self.search.text).split()
        return [key for key, label in choices.items() if all(word in fold(label) for word in words)]

    def _offered(self, field_key: str, choices: Mapping[str, str]) -> dict[str, str]:
        """Return a field's first choices that match the search, the chosen one, and that of a new project."""
        sent = self.submission().get(self.name_prefix + field_key, ())
        keys = {*self._found(choices)[:_MAX_OFFERED], *sent, self.initial.get(field_key), NEW_PROJECT}
        return {key: label for key, label in choices.items() if key in keys}

    def _fields(self) -> Iterator[KeyedField]:
        if self.project:
            yield from self._project_fields(self.project)
        group = Group(_("Give money to another project"))
        hint = _(
            "It gets what this request frees, and then the year's leftover money of %(amount)s baht.",
            amount=format_baht(self.position.pool.available or 0),
        )
        targets = self._offered("target", self.targets)
        yield "target", Choice(_("Receiving project"), targets, required=not self.project, hint=hint, group=group)
        hint = _("Leave this empty to fund a Y2 project or a lapsed contract in full.")
        yield "amount", _amount_field(_("Amount to give"), group, hint)
        if self.may_skip:
            label = _("Reason for skipping a higher Y2 project")
            yield "skip_reason", Text(label, limit=MAX_REASON_LENGTH, required=False, group=group)
        yield from self._brief_fields("new_", Brief(), Group(_("Details of a new project outside the plan")))
        yield "reason", LongText(_("Reason for the change"), limit=MAX_REASON_LENGTH)

    def _project_fields(self, project: ProjectSnapshot) -> Iterator[KeyedField]:
        group = Group(_("Budget after the change"))
        yield from self._budget_fields(project, group)
        if self.sources:
            hint = _(
                "Without one, the year's leftover money of %(amount)s baht pays for a higher budget.",
                amount=format_baht(self.position.pool.available or 0),
            )
            label = _("Project that gives the added money")
            sources = self._offered("source", self.sources)
            yield "source", Choice(label, sources, required=False, hint=hint, group=group)
        hint = _("Money that is neither committed nor paid is freed. The project's other edits are ignored.")
        yield "cancel", Checkbox(_("Cancel this project"), hint=hint, group=group)
        group = Group(_("Edit the brief, place or owner"))
        yield from self._brief_fields("brief_", project.brief, group)
        for index in range(len(project.activities)):
            label = _("Name of activity %(number)s", number=index + 1)
            yield f"name_{index}", Text(label, limit=MAX_BRIEF_TEXT, required=False, group=group)
        group = Group(_("Add an activity"))
        yield "added_name", Text(_("Name of the new activity"), limit=300, required=False, group=group)
        yield "added_budget", _amount_field(_("Budget of the new activity"), group)

    def _budget_fields(self, project: ProjectSnapshot, group: Group) -> Iterator[KeyedField]:
        for index, activity in enumerate(project.activities):
            activity_id = self.activities[activity.uid].id
            money = self.position.activity_or_pool(activity_id)
            day = self.position.spending_date([activity_id])
            free = max(0, money.available or 0)
            hint = _(
                "Now %(budget)s baht, of which %(free)s can be moved.",
                budget=format_baht(activity.budget),
                free=format_baht(free),
            )
            if day and ((money.paid, money.committed) != (None, None) or activity_id in self.position.whole_projects):
                hint += " (" + _("Spending as of") + f" {short_date(day)})"
            else:
                hint = _(
                    "Now %(budget)s baht. No spending is recorded, so less than %(free)s may be free to move.",
                    budget=format_baht(activity.budget),
                    free=format_baht(free),
                )
            hint = hint if activity.budget else _("It has no budget yet.")
            yield f"budget_{index}", _amount_field(f"{index + 1}. {activity.name}", group, hint)

    def _brief_fields(self, prefix: str, brief: Brief, group: Group) -> Iterator[KeyedField]:
        offices = self.offices | (
            {brief.owner: brief.owner_name or brief.owner} if brief.owner not in {"", *self.offices} else {}
        )
        districts = {code: thai_area_name(code) for code in (*district_codes(self.year.unit), brief.district) if code}
        options = {"owner": offices, "district": districts}
        for name, label in (FIELDS | {"owner_name": _("Name of the office, if it is not in the list")}).items():
            if name in options:
                yield prefix + name, Choice(label, options[name], required=False, group=group)
            else:
                kind = LongText if name in {"place", *BRIEF_TEXT_FIELDS} else Text
                limit = max(MAX_BRIEF_TEXT, len(getattr(brief, name)))
                yield prefix + name, kind(label, limit=limit, required=False, group=group)

    def _targets(self) -> Iterator[tuple[str, str]]:
        """Yield the value and label of each target that can receive money."""
        for key, y2_project in self.standby.items():
            facts = {
                "rank": y2_project.project.rank or "–",
                "name": y2_project.project.name,
                "amount": format_baht(sum(y2_project.needs.values())),
            }
            yield key, _("Y2, rank %(rank)s: %(name)s (needs %(amount)s baht)", **facts)
        for key, contract in self.lapsed.items():
            facts = {
                "year": format_fiscal_year(contract.fiscal_year),
                "name": contract.name,
                "amount": format_baht(contract.amount),
            }
            yield key, _("Lapsed contract of %(year)s: %(name)s (%(amount)s baht)", **facts)
        yield NEW_PROJECT, _("A new project outside the plan (describe it below)")
        for uid, activity in self.activities.items():
            if activity.state == ProjectState.ACTIVE and (project := self.others.get(activity.project_id)):
                standby = self.standby.get(f"y2:{project.uid}")
                if standby is None or list(standby.needs) != [uid]:
                    yield f"activity:{uid}", " › ".join(dict.fromkeys((project.name, activity.name)))

    def _sources(self) -> Iterator[tuple[str, str]]:
        """Yield the uid and label of each activity of another project that has money to give."""
        for uid, activity in self.activities.items():
            free = self.position.activity_or_pool(activity.id).available or 0
            if free > 0 and activity.state == ProjectState.ACTIVE and (project := self.others.get(activity.project_id)):
                name = " › ".join(dict.fromkeys((project.name, activity.name)))
                yield uid, _("%(name)s (%(amount)s baht can be moved)", name=name, amount=format_baht(free))

    def _added_money(self, values: Mapping[str, Any]) -> int:
        """Return the satang by which the request raises the project's budget."""
        if self.project is None or values.get("cancel"):
            return 0
        gains = (
            budget - (activity.budget or 0)
            for index, activity in enumerate(self.project.activities)
            if (budget := values.get(f"budget_{index}")) is not None
        )
        return int(sum(gains) + (values.get("added_budget") or 0))

    def _giving_edits(self, values: Mapping[str, Any]) -> list[ProjectEdit]:
        """Return the edit that takes the added money from the source. Leftover money pays what the source cannot."""
        uid = text(values, "source")
        if not uid:
            return []
        added = self._added_money(values)
        activity = self.activities[uid]
        receiver = self.activities.get(text(values, "target").removeprefix("activity:"))
        if added <= 0 or (receiver and receiver.project_id == activity.project_id):
            raise InvalidEntry(field="source")
        money = self.position.activity_or_pool(activity.id)
        budget = (money.budget or 0) - min(added, money.available or 0)
        return [ProjectEdit(self.others[activity.project_id].uid, budgets={uid: budget})]

    def _receiving_edits(self, values: Mapping[str, Any]) -> list[ProjectEdit]:
        """Return the edit for the project that receives money, or an empty list if there is none."""
        texts = _brief_texts("new_", values)
        amount = values["amount"]
        target = text(values, "target") or (NEW_PROJECT if texts["name"] else "")
        if (amount and not target) or (texts["name"] and target != NEW_PROJECT):
            raise InvalidEntry(field="target")
        if not target:
            return []
        if target in self.lapsed and amount != 0:
            return [continuation_edit(self.lapsed[target], amount)]
        if amount == 0 or (amount is None and target not in self.standby):
            raise InvalidEntry(field="amount")
        if target == NEW_PROJECT:
            if not texts["name"]:
                raise InvalidEntry(field="new_name")
            return [ProjectEdit(texts=texts, added=[(texts["name"], amount or 0)])]
        standby = self.standby.get(target)
        gains = standby.split(amount) if standby else {target.partition(":")[2]: amount or 0}
        budgets = {
            uid: (self.position.activity_or_pool(self.activities[uid].id).budget or 0) + gain
            for uid, gain in gains.items()
        }
        return [ProjectEdit(self.others[self.activities[next(iter(gains))].project_id].uid, budgets=budgets)]

    def _linked_values(self) -> dict[str, object]:
        """Preselect the Y2 project or the lapsed contract that a link names, or raise the budgets that fall short."""
        query = TargetQuery()
        if query.cover and self.project:
            return {
                f"budget_{index}": (activity.budget or 0) + missing
                for index, activity in enumerate(self.project.activities)
                if (missing := missing_money(self.position.activity_or_pool(self.activities[activity.uid].id)))
            }
        if (target := f"y2:{query.fund}") in self.standby:
            return {"target": target}
        target = f"lapse:{query.compensate}"
        return {"target": target} if target in self.lapsed else {}

    def _earlier_values(self, earlier: ProjectChangeProposal) -> dict[str, object]:
        """Return the form values that repeat an earlier request's edits on the project as it is now."""
        values: dict[str, object] = {"reason": earlier.reason, "skip_reason": earlier.skip_reason}
        for difference in earlier.projects:
            if self.project and difference.after.uid == self.project.uid:
                values |= {f"brief_{name}": new for name, (_old, new) in difference.texts.items()}
                values["cancel"] = not difference.after.active
                indexes = {activity.uid: index for index, activity in enumerate(self.project.activities)}
                for _old, new in difference.activities if difference.after.active else ():
                    key = f"%s_{indexes[new.uid]}" if new.uid in indexes else "added_%s"
                    values |= {key % "name": new.name, key % "budget": new.budget}
                continue
            if sum(difference.amounts.values()) < 0:
                values["source"] = next(iter(difference.amounts))
                continue
            if compensation := earlier.compensation:
                values |= {"target": f"lapse:{compensation.activity_id}", "amount": compensation.amount}
                continue
            activity_target = f"activity:{''.join(difference.amounts)}"
            target = activity_target if activity_target in self.targets else f"y2:{difference.after.uid}"
            values |= {
                "target": NEW_PROJECT if difference.is_new else target,
                "amount": sum(difference.amounts.values()),
            }
            values |= {f"new_{name}": new for name, (_old, new) in difference.texts.items()}
        return values


def _amount_field(label: str, group: Group, hint: str = "") -> Money[int | None]:
    field = Money(label, required=False, hint=hint, unit=_("baht"), group=group)
    # Do not ask to confirm a large amount, because the command refuses more than the free funds.
    field.asks = False
    return field


def _brief_texts(prefix: str, values: Mapping[str, object]) -> dict[str, str]:
    return {name: text(values, prefix + name) for name in FIELDS}


def _values_of(project: ProjectSnapshot) -> dict[str, object]:
    values: dict[str, object] = {f"brief_{name}": value for name, value in asdict(project.brief).items()}
    for index, activity in enumerate(project.activities):
        values |= {f"name_{index}": activity.name, f"budget_{index}": activity.budget}
    return values | {"cancel": not project.active} | ({"brief_owner_name": ""} if project.brief.owner else {})


def _edit_of(project: ProjectSnapshot, values: Mapping[str, Any]) -> ProjectEdit:
    uids = list(enumerate(activity.uid for activity in project.activities))
    added = text(values, "added_name"), values["added_budget"] or 0
    return ProjectEdit(
        project.uid,
        _brief_texts("brief_", values),
        budgets={uid: amount for index, uid in uids if (amount := values[f"budget_{index}"]) is not None},
        names={uid: text(values, f"name_{index}") for index, uid in uids},
        added=[added] if any(added) else [],
        cancel=values.get("cancel") is True or not project.active,
    )
