"""Acts that others feel: whoever does one is shown before what becomes of whom, and is asked once.

The act itself is done; where it does something to others that the page has not shown, all of it is rolled back, and the
page shows that instead. So what was shown is what happens, also when somebody else has acted meanwhile.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Final, TypeVar

import structlog
from flask import Flask, render_template, request
from flask_babel import LazyString, ngettext
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l

from engine import UnitOfWork
from web.core.composition import Reading, directory, reading, transact, trying
from web.core.http.submitted_forms import SENT_FROM
from web.core.pagination import Page, offset_page
from web.core.text.formatting import clock_time, short_date
from web.core.text.template_texts import language
from web.core.text.translated_names import translated
from workflows.organization.positions.titles import unit_name
from workflows.organization.units import UnitNames, unit_names
from workflows.plans.process.action_preview import Effect, Effects, Fate, Further, Owed, due_before, effects_of, run_on

log = structlog.get_logger("web")
Result = TypeVar("Result")
PAGE: Final = 10
MARK: Final = "effects"
"""The field by which a form carries what its page has shown."""
_LOOKS: Final = ("effects_find", "effects_page")
"""The buttons that only look on."""
_OWN_FIELDS: Final = frozenset({"csrf_token", SENT_FROM, MARK, "effects_sought", *_LOOKS})


_BECOMES: Final[Mapping[Fate, LazyString]] = {
    Fate.OVER: _l("ends in this cycle; the plan in force stays"),
    Fate.CARRIED: _l("is carried over to the next edition"),
    Fate.ENDS: _l("ends unfinished"),
    Fate.CLOSED: _l("is no longer awaited"),
    Fate.UNANSWERED: _l("has no answer yet"),
    Fate.LATER: _l("moves to a later batch"),
    Fate.LEAVES: _l("no longer holds the position"),
    Fate.ALONE: _l("has no assignee"),
    Fate.RESTS: _l("is paused"),
    Fate.AGAIN: _l("is open again"),
}
_OWED: Final[Mapping[Owed, LazyString]] = {
    Owed.SENDING: _l("%(what)s; it is not sent yet"),
    Owed.CORRECTION: _l("%(what)s; it was returned to be corrected"),
    Owed.SCREENING: _l("%(what)s; it is sent, and is waiting for the screening"),
}
_SUMS: Final[Mapping[Fate, Callable[[int], object]]] = {
    Fate.OVER: lambda _n: _(
        "The plan ends permanently in this cycle. The unit, its offices and the national desk are notified."
    ),
    Fate.CARRIED: lambda n: ngettext(
        "%(num)d remark or input is carried over to the next edition.",
        "%(num)d remarks or inputs are carried over to the next edition.",
        n,
    ),
    Fate.ENDS: lambda n: ngettext("%(num)d open task ends unfinished.", "%(num)d open tasks end unfinished.", n),
    Fate.CLOSED: lambda n: ngettext("%(num)d input is no longer awaited.", "%(num)d inputs are no longer awaited.", n),
    Fate.UNANSWERED: lambda n: _("Offers without an answer: %(count)s. They can still be answered.", count=n),
    Fate.LATER: lambda n: ngettext("%(num)d plan moves to a later batch.", "%(num)d plans move to a later batch.", n),
    Fate.LEAVES: lambda n: ngettext("%(num)d person loses a position.", "%(num)d people lose a position.", n),
    Fate.ALONE: lambda n: ngettext("%(num)d open task has no assignee.", "%(num)d open tasks have no assignee.", n),
    Fate.RESTS: lambda n: ngettext("%(num)d open task is paused.", "%(num)d open tasks are paused.", n),
    Fate.DATE: lambda n: ngettext("%(num)d scheduled date changes.", "%(num)d scheduled dates change.", n),
    Fate.MOVES: lambda n: ngettext(
        "%(num)d open task gets a new due date.", "%(num)d open tasks get a new due date.", n
    ),
    Fate.AGAIN: lambda n: ngettext("%(num)d task is open again.", "%(num)d tasks are open again.", n),
}


@dataclass(frozen=True, slots=True)
class Question:
    """What is asked about an act whose page has no place for its effects: it gets a page of its own."""

    title: str
    button: str
    back: str = ""  # the URL that cancels; without one, a button leads back to the submitted form


class NotShown(Exception):
    """Expected an act whose effects on others its page has shown, but it has not; nothing was done."""

    def __init__(self, effects: Effects, question: Question | None = None) -> None:
        super().__init__(effects.mark)
        self.effects = effects
        self.question = question


@dataclass(frozen=True, slots=True)
class Line:
    """One effect in words."""

    whose: str
    what: str
    becomes: str


@dataclass(frozen=True, slots=True)
class Shown:
    """What a page shows of the effects of an act: numbers, then names, a page at a time."""

    sums: Sequence[str]
    lines: Sequence[Line]
    found: int
    total: int
    page: Page
    sought: str
    mark: str
    can_be_taken_back: bool
    changed: bool  # since the page that was confirmed

    @property
    def is_long(self) -> bool:
        """Tell whether one has to search."""
        return self.total > PAGE


def register(app: Flask) -> None:
    """Ask on a page of its own where a view leaves that to it: the form is kept as it was sent."""
    app.register_error_handler(NotShown, _ask)


def _ask(unseen: NotShown) -> tuple[str, int]:
    question = unseen.question
    assert question is not None, "a view that asks nothing shows the effects itself"
    with reading() as read:
        shown = told_effects(read, unseen.effects)
        page = render_template("confirm.html", shown=shown, question=question, sent=sent_again())
        return page, 409 if shown.changed else 200


def sent_again(changed: Mapping[str, str] | None = None) -> list[tuple[str, str]]:
    """Return the submitted fields for a confirmation page to carry. `changed` replaces some, or drops them if empty."""
    changed = changed or {}
    left_out = _OWN_FIELDS | changed.keys()
    sent = [(name, value) for name, value in request.form.items(multi=True) if name not in left_out]
    return [*sent, *((name, value) for name, value in changed.items() if value)]


def transact_shown(
    act: Callable[[UnitOfWork], Result],
    *,
    further: Further | None = None,
    question: Question | None = None,
) -> Result:
    """Do an act in one transaction, as `transact` does, if its page has shown what it does to others.

    Args:
        act: The act.
        further: What else to read of its effects.
        question: What is asked on a page of its own, unless the view shows the effects itself.

    Raises:
        NotShown: It has not, or something else would happen by now.
    """
    seen = confirmed_mark()

    def do(uow: UnitOfWork) -> Result:
        since = len(uow.happened)
        result = act(uow)
        effects = effects_of(uow, since=since, further=further)
        if effects.found and effects.mark != seen:
            raise NotShown(effects, question)
        return result

    return transact(do)


def transact_with_what_follows(
    act: Callable[[UnitOfWork], Result],
    *,
    further: Further | None = None,
    question: Question | None = None,
    always: bool = False,
) -> Result:
    """Do the same with an act whose effects come in transactions of their own, by messages, signals and times.

    Args:
        act: The act.
        further: What else to read of its effects.
        question: As there.
        always: Show them first also where nobody feels it now: it holds for what is still to come.

    Raises:
        NotShown: As there.
    """
    direct: Effects | None = None
    try:
        with trying() as uow:
            waiting = due_before(uow)
            act(uow)
            direct = effects_of(uow, further=further)
            run_on(uow, besides=waiting)
            effects = effects_of(uow, further=further)
    except Exception:  # what follows fails, and is tried again by the worker: the act alone is foretold
        if direct is None:
            raise
        log.warning("effects_not_foretold", exc_info=True)
        effects = direct
    if (effects.found or always) and effects.mark != confirmed_mark():
        raise NotShown(effects, question)

    def do(uow: UnitOfWork) -> Result:
        result = act(uow)
        if effects_of(uow, further=further).mark != direct.mark:
            raise NotShown(effects, question)
        return result

    return transact(do)


def told_effects(read: Reading, effects: Effects) -> Shown:
    """Return effects in words, the part of them that the form asks for."""
    sought = request.form.get("effects_sought", "").strip()[:100]
    hits = _search(read, effects.found, sought) if sought else []
    count = len(hits) if sought else len(effects.found)
    page = offset_page("effects_page", count, size=PAGE, values=request.form)
    was = request.form.get(MARK, "")
    return Shown(
        sums=[_sum(fate, count) for fate, count in effects.counts.items()],
        lines=page.slice(hits) if sought else list(_lines(read, page.slice(effects.found))),
        found=count,
        total=len(effects.found),
        page=page,
        sought=sought,
        mark=effects.mark,
        can_be_taken_back=effects.can_be_taken_back,
        changed=bool(was) and was != effects.mark,
    )


def _search(read: Reading, found: Sequence[Effect], sought: str) -> list[Line]:
    return [one for one in _lines(read, found) if sought.casefold() in f"{one.whose} {one.what}".casefold()]


def confirmed_mark() -> str | None:
    """Return the mark of the confirmed effects: empty if the user only searches them, None if none were shown."""
    return "" if any(name in request.form for name in _LOOKS) else request.form.get(MARK)


def _lines(read: Reading, found: Sequence[Effect]) -> Iterator[Line]:
    names = directory().names_of(read.session, {one.person for one in found if one.person})
    titles = directory().group_titles(read.session, {group for one in found for group in one.groups[:1]})
    units = unit_names(read.session, {one.unit for one in found if not one.groups})
    for one in found:
        position = titles.get(one.groups[0], "") if one.groups else _named(units.get(one.unit))
        person = names.get(one.person or "", "")
        everybody = str(_("all units without a date of their own")) if one.fate is Fate.DATE else "–"
        yield Line(" · ".join(filter(None, [position, person])) or everybody, translated(one.name), _becomes(one))


def _named(unit: UnitNames | None) -> str:
    return unit_name(unit, language=language()) if unit is not None else ""


def _becomes(one: Effect) -> str:
    due = short_date(one.due) if one.due is not None else ""
    if one.fate in {Fate.MOVES, Fate.DATE}:
        new = short_date(one.new_due) if one.new_due is not None else ""
        if one.new_due is not None and new == due:
            new = f"{new} {clock_time(one.new_due)}"  # offices close at another hour
        return str(_("%(old)s → %(new)s", old=due or _("no due date"), new=new or _("no due date")))
    words = str(_BECOMES[one.fate])
    if one.is_typed:
        return str(_("%(what)s; what is typed in it is kept on its page", what=words))
    if one.owed is not None:
        words = str(_OWED[one.owed]) % {"what": words}
        return str(_("%(what)s; its unit has until %(date)s", what=words, date=due)) if due else words
    return str(_("%(what)s; due %(date)s", what=words, date=due)) if due else words


def _sum(fate: Fate, count: int) -> str:
    return str(_SUMS[fate](count))
