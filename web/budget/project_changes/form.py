"""The one form for every kind of change, and the request that its answers make."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import asdict, replace
from decimal import Decimal

from flask import request
from flask_babel import gettext as _
from sqlalchemy import select

from web.budget.project_changes.labels import FIELDS
from web.core.composition import Reading
from web.core.forms.page_forms import add_error, choice_field, choices, page_form, reason_field, schema, text_field
from web.core.text.formatting import short_date
from web.organization.approvals.forms import CommandForm, bind
from workflows.budget.ledger.balances import position_of
from workflows.budget.ledger.errors import InsufficientFunds, InvalidEntry
from workflows.budget.ledger.models import BudgetYear, YearProject
from workflows.budget.ledger.permissions import BudgetAccess
from workflows.budget.ledger.states import State
from workflows.budget.ledger.years import activities_of
from workflows.budget.project_changes.compensation import lapsed_contracts
from workflows.budget.project_changes.projects import TEXTS, snapshot_of
from workflows.budget.project_changes.proposals import (
    MAX_BRIEF_TEXT,
    Edit,
    Request,
    continuation,
    district_codes,
    offices_of,
)
from workflows.budget.project_changes.queries import standby_projects
from workflows.budget.project_changes.values import Brief, Proposal, Snapshot, digest
from workflows.core.errors import DomainError
from workflows.core.form_values import text
from workflows.core.money import MAX_SATANG, SATANG_PER_BAHT, format_baht, to_satang
from workflows.imports.readers.values.areas import full_name

Component = Mapping[str, object]
NEW = "new"


class ChangeForm:
    """The form for a project, or without one for spending the year's free funds."""

    def __init__(
        self,
        read: Reading,
        year: BudgetYear,
        access: BudgetAccess,
        project: YearProject | None,
        earlier: Proposal | None,
    ) -> None:
        session, self.year = read.session, year
        self.activities, self.position = activities_of(session, year.id), position_of(session, year.id)
        self.project = snapshot_of(session, project, self.position) if project else None
        self.seen = digest(self.project) if self.project else ""
        self.offices = offices_of(session, year.unit)
        wanted = select(YearProject).where(access.projects(year), YearProject.state == State.ACTIVE)
        self.others = {one.id: one for one in session.scalars(wanted) if one is not project}
        waiting = standby_projects(session, year.id, self.position)
        self.standby = {f"y2:{one.project.uid}": one for one in waiting if one.project.id in self.others}
        self.lapsed = {f"lapse:{key}": one for key, one in lapsed_contracts(session, year, access).items()}
        self.may_skip = len(waiting) > 1
        values: dict[str, object] = {"new_owner": min(access.offices, default=None)}
        values |= _values_of(self.project) if self.project else {}
        values |= self._linked_values()
        values |= self._earlier_values(earlier) if earlier else {}
        self.fields = CommandForm(bind(page_form(read, schema("change", *self._components())), values), [])

    def request(self, seen: str) -> Request:
        """Return the request of a form without errors."""
        values = self.fields.bound.values
        edits = [replace(_edit_of(self.project, values), seen=seen)] if self.project else []
        edits += self._receiver(values)
        contract = self.lapsed.get(text(values, "target"))
        reasons = text(values, "reason"), text(values, "skip_reason")
        return Request(self.year.id, edits, *reasons, compensates=contract.activity.id if contract else None)

    def show(self, error: DomainError) -> None:
        """Put an error at its field, with the amounts if money is missing."""
        if not isinstance(error, InsufficientFunds):
            self.fields.show(error)
            return
        facts = {name: format_baht(int(str(error.facts[name]))) for name in ("available", "missing")}
        own = {one.uid: f"budget_{index}" for index, one in enumerate(self.project.activities if self.project else ())}
        if key := own.get(str(error.facts.get("uid"))):
            message = _("At most %(available)s baht can be taken from this activity. Enter a higher budget.", **facts)
        else:
            values = self.fields.bound.values
            budgets = {own[one.uid]: one.budget for one in self.project.activities} if self.project else {}
            raised = (
                key for key in ("added_budget", *budgets) if (satang_of(values, key) or 0) > (budgets.get(key) or 0)
            )
            key = next(raised, "amount")
            message = _("%(missing)s baht are missing. Ask for less, or lower another activity's budget.", **facts)
        add_error(self.fields.bound, key, message)

    def _components(self) -> Iterator[Component]:
        if project := self.project:
            hint = _("Money that is neither committed nor paid is freed. The project's other edits are ignored.")
            cancel = {"type": "checkbox", "key": "cancel", "label": _("Cancel this project"), "description": hint}
            yield _group(_("Budget after the change"), *self._budget_fields(project), cancel)
            names = (
                text_field(
                    f"name_{index}",
                    _("Name of activity %(number)s", number=index + 1),
                    longest=MAX_BRIEF_TEXT,
                    required=False,
                )
                for index in range(len(project.activities))
            )
            yield _group(_("Edit the brief, place or owner"), *self._brief_fields("brief_", project.brief), *names)
            added = text_field("added_name", _("Name of the new activity"), required=False)
            yield _group(_("Add an activity"), added, money_field("added_budget", _("Budget of the new activity")))
        hint = _(
            "It gets what this request frees, and then the year's free funds of %(amount)s baht.",
            amount=format_baht(self.position.pool.available or 0),
        )
        target = choice_field(
            "target", _("Receiving project"), hint=hint, required=not project, values=choices(list(self._targets()))
        )
        amount = money_field(
            "amount", _("Amount to give"), _("Leave this empty to fund a Y2 project or a lapsed contract in full.")
        )
        skip = text_field("skip_reason", _("Reason for skipping a higher Y2 project"), longest=2000, required=False)
        yield _group(_("Give money to another project"), target, amount, *([skip] if self.may_skip else []))
        yield _group(_("Details of a new project outside the plan"), *self._brief_fields("new_", Brief()))
        yield reason_field(_("Reason for the change"))

    def _budget_fields(self, project: Snapshot) -> Iterator[Component]:
        for index, one in enumerate(project.activities):
            activity_id = self.activities[one.uid].id
            money, day = self.position.of(activity_id), self.position.spending_date([activity_id])
            free = max(0, money.available or 0)
            hint = _(
                "Now %(budget)s baht, of which %(free)s can be moved.",
                budget=format_baht(one.budget),
                free=format_baht(free),
            )
            if day and (money.paid, money.committed) != (None, None):
                hint += " (" + _("Spending as of") + f" {short_date(day)})"
            else:
                hint = _(
                    "Now %(budget)s baht. No spending is recorded, so less than %(free)s may be free to move.",
                    budget=format_baht(one.budget),
                    free=format_baht(free),
                )
            yield money_field(
                f"budget_{index}", f"{index + 1}. {one.name}", _("It has no budget yet.") if not one.budget else hint
            )

    def _brief_fields(self, prefix: str, brief: Brief) -> Iterator[Component]:
        offices = self.offices | (
            {brief.owner: brief.owner_name or brief.owner} if brief.owner not in {"", *self.offices} else {}
        )
        districts = {code: full_name(code) for code in (*district_codes(self.year.unit), brief.district) if code}
        options = {"owner": offices, "district": districts}
        for name, label in (FIELDS | {"owner_name": _("Name of the office, if it is not in the list")}).items():
            if name in options:
                yield choice_field(
                    prefix + name, str(label), required=False, values=choices(list(options[name].items()))
                )
            else:
                longest = max(MAX_BRIEF_TEXT, len(getattr(brief, name)))
                field = text_field(prefix + name, str(label), longest=longest, required=False)
                yield field | ({"type": "textarea"} if name in {"place", *TEXTS} else {})

    def _targets(self) -> Iterator[tuple[str, str]]:
        for key, one in self.standby.items():
            facts = {
                "rank": one.project.rank or "–",
                "name": one.project.name,
                "amount": format_baht(sum(one.needs.values())),
            }
            yield key, _("Y2, rank %(rank)s: %(name)s (needs %(amount)s baht)", **facts)
        for key, contract in self.lapsed.items():
            facts = {
                "year": contract.fiscal_year,
                "name": contract.activity.name,
                "amount": format_baht(contract.amount),
            }
            yield key, _("Lapsed contract of %(year)s: %(name)s (%(amount)s baht)", **facts)
        yield NEW, _("A new project outside the plan (describe it below)")
        for uid, activity in self.activities.items():
            if activity.state == State.ACTIVE and (project := self.others.get(activity.project_id)):
                standby = self.standby.get(f"y2:{project.uid}")
                if standby is None or list(standby.needs) != [uid]:
                    yield f"activity:{uid}", " › ".join(dict.fromkeys((project.name, activity.name)))

    def _receiver(self, values: Mapping[str, object]) -> list[Edit]:
        texts, amount = _texts("new_", values), satang_of(values, "amount")
        target = text(values, "target") or (NEW if texts["name"] else "")
        if (amount and not target) or (texts["name"] and target != NEW):
            raise InvalidEntry(field="target")
        if not target:
            return []
        if target in self.lapsed and amount != 0:
            return [continuation(self.lapsed[target], amount)]
        if amount == 0 or (amount is None and target not in self.standby):
            raise InvalidEntry(field="amount")
        if target == NEW:
            if not texts["name"]:
                raise InvalidEntry(field="new_name")
            return [Edit(texts=texts, added=[(texts["name"], amount or 0)])]
        standby = self.standby.get(target)
        gains = standby.split(amount) if standby else {target.partition(":")[2]: amount or 0}
        budgets = {uid: (self.position.of(self.activities[uid].id).budget or 0) + gain for uid, gain in gains.items()}
        return [Edit(self.others[self.activities[next(iter(gains))].project_id].uid, budgets=budgets)]

    def _linked_values(self) -> dict[str, object]:
        """Preselect the Y2 project or the lapsed contract that a link names."""
        if (target := f"y2:{request.args.get('fund')}") in self.standby:
            return {"target": target}
        target = f"lapse:{request.args.get('compensate')}"
        return {"target": target} if target in self.lapsed else {}

    def _earlier_values(self, earlier: Proposal) -> dict[str, object]:
        """Repeat only the earlier request's edits, on top of the project as it is now."""
        values: dict[str, object] = {"reason": earlier.reason, "skip_reason": earlier.skip_reason}
        for one in earlier.projects:
            if self.project and one.after.uid == self.project.uid:
                values |= {f"brief_{name}": new for name, (_old, new) in one.texts.items()}
                values["cancel"] = not one.after.active
                indexes = {activity.uid: index for index, activity in enumerate(self.project.activities)}
                for _old, new in one.activities if one.after.active else ():
                    key = f"%s_{indexes[new.uid]}" if new.uid in indexes else "added_%s"
                    values |= {key % "name": new.name, key % "budget": format_baht(new.budget)}
                continue
            if given := earlier.compensation:
                values |= {"target": f"lapse:{given.activity_id}", "amount": format_baht(given.amount)}
                continue
            single = f"activity:{''.join(one.amounts)}"
            target = single if single in dict(self._targets()) else f"y2:{one.after.uid}"
            values |= {"target": NEW if one.is_new else target, "amount": format_baht(sum(one.amounts.values()))}
            values |= {f"new_{name}": new for name, (_old, new) in one.texts.items()}
        return values


def _group(label: str, *components: Component) -> Component:
    return {"type": "group", "label": label, "components": components}


def money_field(key: str, label: str, hint: str = "") -> Component:
    """Return a field for an amount in baht."""
    limits = {"decimalDigits": 2, "validate": {"min": 0, "max": MAX_SATANG // SATANG_PER_BAHT}}
    return {
        "type": "number",
        "key": key,
        "label": label,
        "description": hint,
        "appearance": {"suffixAdorner": _("baht")},
        **limits,
    }


def satang_of(values: Mapping[str, object], key: str) -> int | None:
    """Return the amount of a money field, or None if it is empty."""
    return None if values.get(key) is None else to_satang(Decimal(str(values[key])))


def _texts(prefix: str, values: Mapping[str, object]) -> dict[str, str]:
    return {name: text(values, prefix + name) for name in FIELDS}


def _values_of(project: Snapshot) -> dict[str, object]:
    values: dict[str, object] = {f"brief_{name}": value for name, value in asdict(project.brief).items()}
    for index, one in enumerate(project.activities):
        values |= {f"name_{index}": one.name, f"budget_{index}": format_baht(one.budget)}
    return values | {"cancel": not project.active} | ({"brief_owner_name": ""} if project.brief.owner else {})


def _edit_of(project: Snapshot, values: Mapping[str, object]) -> Edit:
    uids = list(enumerate(one.uid for one in project.activities))
    added = text(values, "added_name"), satang_of(values, "added_budget") or 0
    return Edit(
        project.uid,
        _texts("brief_", values),
        budgets={uid: amount for index, uid in uids if (amount := satang_of(values, f"budget_{index}")) is not None},
        names={uid: text(values, f"name_{index}") for index, uid in uids},
        added=[added] if any(added) else [],
        cancel=values.get("cancel") is True or not project.active,
    )
