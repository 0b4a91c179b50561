"""Who does a task by a result of a form or table: a role for each answer; who.js writes and reads the same."""

from __future__ import annotations

import json
import re
from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from typing import Final

from flask_babel import gettext as _

from web.core.text.escalation import present_names
from web.processes.text.expressions.diagram_values import read_who, usual_unit, write_who
from web.processes.text.expressions.known_values import KnownValue
from workflows.organization.roles import find_role

RESULT: Final = "result:"
"""Before the name of a value, where it stands among the roles of a picker."""
_WHO: Final = r'null|"\w+@" \+ (?:unit|starting_office)|"\w+@[\w-]+"'
_CASE: Final = re.compile(rf'if (\S+) = ("(?:[^"\\]|\\["\\])*"|true|false) then ({_WHO}) else ')


@dataclass(frozen=True, slots=True)
class ByResult:
    """The value that is looked at, and who does it by answer, as diagrams write both; empty is nobody yet."""

    value: str
    cases: Mapping[str, str]
    otherwise: str


def read_by_result(text: str) -> ByResult | None:
    """Return who does a task by which answer; None where the text says another thing."""
    plain, place, values, cases = text.strip().removeprefix("="), 0, set[str](), dict[str, str]()
    while found := _CASE.match(plain, place):
        values.add(found[1])
        cases.setdefault(found[2], _read(found[3]))
        place = found.end()
    if len(values) != 1 or not re.fullmatch(_WHO, plain[place:]):
        return None
    return ByResult(values.pop(), cases, _read(plain[place:]))


def write_by_result(chosen: ByResult) -> str:
    """Return it as diagrams have it."""
    cases = (f"if {chosen.value} = {answer} then {who[1:] or 'null'} else " for answer, who in chosen.cases.items())
    return f"={''.join(cases)}{chosen.otherwise[1:] or 'null'}"


def answers_of(value: KnownValue) -> dict[str, str]:
    """Return the words of a value's answers by how expressions write them; none where they are not known."""
    if value.kind == "yes-no":
        return {"true": str(_("yes")), "false": str(_("no"))}
    return {json.dumps(code, ensure_ascii=False): label for code, label in value.choices if value.kind == "choice"}


def results_in(known: Iterable[KnownValue]) -> list[KnownValue]:
    """Return the values by which a role can be chosen: what an earlier step gives, with known answers."""
    return [value for value in known if answers_of(value)]


def proposed(value: KnownValue, before: str) -> ByResult:
    """Return a first choice: an answer that names a role is for that one, no answer for who did it before."""
    roles = {one: role.code for role in present_names().roles.values() for one in (role.name_th, role.name_en)}
    named = {answer: who_of(roles.get(words.strip(), "")) for answer, words in answers_of(value).items()}
    usual = write_who(*who) if (who := read_who(before)) else next(filter(None, named.values()), "")
    return ByResult(value.name, named, usual)


def who_of(role: str) -> str:
    """Return a role at its usual unit as diagrams have it."""
    return write_who(role, usual_unit(role)) if find_role(role) is not None else ""


def _read(who: str) -> str:
    return "" if who == "null" else f"={who}"
