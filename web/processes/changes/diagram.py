"""Two versions of a process compared in sentences, as a second person reads them before approving."""

from __future__ import annotations

import re
from collections.abc import Sequence
from dataclasses import dataclass
from typing import Final

from flask_babel import lazy_gettext as _l

from engine import Change, ChangeKind
from web.processes.text.expressions.diagram_values import read_due, read_wait
from web.processes.text.versions import VersionWords, fact_words, value_words

_WORDS: Final = {
    (ChangeKind.ADDED, False): _l("New step “%(step)s”"),
    (ChangeKind.ADDED, True): _l("New path from “%(step)s” to “%(to)s”"),
    (ChangeKind.REMOVED, False): _l("“%(step)s” is removed"),
    (ChangeKind.REMOVED, True): _l("Path from “%(step)s” to “%(to)s” removed"),
    (ChangeKind.CHANGED, False): _l("“%(step)s”: %(what)s was %(before)s, is now %(after)s"),
    (ChangeKind.CHANGED, True): _l("From “%(step)s” to “%(to)s”: %(what)s was %(before)s, is now %(after)s"),
}
_TERMS: Final = {
    True: _l("Less time for “%(step)s”: %(after)s instead of %(before)s"),
    False: _l("More time for “%(step)s”: %(after)s instead of %(before)s"),
}
_MAPPING: Final = re.compile(r"(?P<side>inputs|outputs|keeps)\.(?P<name>.+)\.(?P<half>source|target)", re.DOTALL)
_MAPPINGS: Final = {
    (True, True): _l("“%(step)s” is also given “%(what)s”"),
    (True, False): _l("“%(step)s” is no longer given “%(what)s”"),
    (False, True): _l("“%(step)s” also passes “%(what)s” on to later steps"),
    (False, False): _l("“%(step)s” no longer passes “%(what)s” on to later steps"),
}
_OVER: Final = _l("The path from “%(step)s” to “%(to)s” now passes through “%(over)s”")


@dataclass(frozen=True, slots=True)
class Sentence:
    """One difference in words, with the shape that it is about."""

    kind: ChangeKind
    element_id: str  # empty where it is about the whole process, or about a file
    text: str
    near: str = ""  # a step of both versions, from which a way leads there


def sentences(changes: Sequence[Change], before: VersionWords, after: VersionWords) -> list[Sentence]:
    """Return what changes, one sentence each, in the words of the version that each part is about."""
    told = (
        change for change in (*changes, *after.ways_of_new_steps(before)) if not _is_same_way(change, before, after)
    )
    return [_sentence(change, before, after) for change in told if not _is_told_elsewhere(change, before, after)]


def _is_told_elsewhere(change: Change, before: VersionWords, after: VersionWords) -> bool:
    """Tell whether it is the other half of a mapping, or passes on a field that comes or goes with it."""
    found = _MAPPING.fullmatch(change.fact)
    if found is None or found["half"] == "target":
        return found is not None
    if found["side"] != "outputs":
        return False
    was, now = (words.answers(change.element_id).keys() for words in (before, after))
    come, gone = ({(found["name"], f"={name}") for name in names} for names in (now - was, was - now))
    return (change.before is None and (found["name"], change.after) in come) or (
        change.after is None and (found["name"], change.before) in gone
    )


def _mapping(change: Change, before: VersionWords, after: VersionWords) -> str:
    """Tell what a step is given or passes on, by name; empty where a change is about another thing."""
    found = _MAPPING.fullmatch(change.fact)
    if found is None:
        return ""
    step, name = change.element_id, found["name"]
    label = after.answers(step).get(name) or before.answers(step).get(name) or name
    facts = {"step": after.name(step), "what": label}
    if change.before is None or change.after is None:
        told = str(_MAPPINGS[found["side"] == "inputs", change.before is None]) % facts
        return told if change.after in (None, f"={name}") else f"{told}: {value_words(change.after or '')}"
    facts |= {"before": value_words(change.before), "after": value_words(change.after)}
    return str(_WORDS[ChangeKind.CHANGED, False]) % (facts | {"what": f"{fact_words(change.fact)} “{label}”"})


def _is_same_way(change: Change, before: VersionWords, after: VersionWords) -> bool:
    """Tell whether the way for the rest only has another id, and leads where it led."""
    led = before.target(change.before) if change.fact == "default_flow" else ""
    return led != "" and led == after.target(change.after)


def _sentence(change: Change, before: VersionWords, after: VersionWords) -> Sentence:
    """Tell one change; a way into which steps were put is no lost one."""
    near = _near(change, before, after)
    if (
        change.kind is ChangeKind.REMOVED
        and change.target
        and (over := after.over(change.source, change.target, before))
    ):
        ends = {"step": before.name(change.source), "to": before.name(change.target), "over": after.name(over)}
        return Sentence(ChangeKind.CHANGED, change.element_id, str(_OVER) % ends, near)
    place = "" if change.element_kind == "process" else change.element_id
    return Sentence(change.kind, place, _mapping(change, before, after) or _told(change, before, after), near)


def _near(change: Change, before: VersionWords, after: VersionWords) -> str:
    place = change.source or change.element_id
    return before.near(place, after) if change.kind is ChangeKind.REMOVED else after.near(place, before)


def _told(change: Change, before: VersionWords, after: VersionWords) -> str:
    words = before if change.kind is ChangeKind.REMOVED else after
    place = change.source or change.element_id
    step = words.name(place)
    terms = [_term(text or "") for text in (change.before, change.after)]
    if terms[0] and terms[1] and terms[0][1:] == terms[1][1:] and terms[0][0] != terms[1][0]:
        less = terms[1][0] < terms[0][0]
        return str(_TERMS[less]) % {"step": step, "before": terms[0][0], "after": value_words(change.after or "")}
    facts = {"step": step, "to": words.name(change.target)}
    if change.fact:
        facts |= {
            "what": fact_words(change.fact),
            "before": before.value(change.fact, change.before, place),
            "after": after.value(change.fact, change.after, place),
        }
        if facts["before"] == facts["after"]:  # two of one name, or written otherwise: the difference is in the diagram
            facts |= {"before": f"“{change.before}”", "after": f"“{change.after}”"}
    told = str(_WORDS[change.kind, bool(change.target)]) % facts
    if change.kind is not ChangeKind.ADDED:
        return told
    more = words.when(change.element_id) if change.target else words.task(place)
    return f"{told} · {more}" if more else told


def _term(text: str) -> tuple[int, str, str] | None:
    """Return the length of a term, and what it is counted by; None where a value is none."""
    if wait := read_wait(text):
        return wait[0], "wait", str(wait[1])
    due = read_due(text)
    return (int(due.value), due.kind, due.whose) if due.kind.endswith("-days") else None
