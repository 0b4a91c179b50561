"""The histories of all runs as one register."""

from __future__ import annotations

import json
from collections import defaultdict
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from typing import Final

from flask import url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from sqlalchemy import select

from engine import HistoryEntry, HistoryFilter
from web.administration.audit.forms import Asked
from web.administration.audit.search_results import Found, Register, moment_at, numbers_in, ticks_of
from web.administration.audit.signatures import alarms_of, recent_ways, way_in_words
from web.core.composition import Reading, composition
from web.core.display.instance_labels import KINDS, TOLD_KINDS, element_names
from web.core.text import labels
from web.plans.registration.page import trail_facts
from web.processes.instances.history import RunLine, run_history
from web.processes.text.expressions.instance_data import words_in
from workflows.core.form_values import mapping, rows, text
from workflows.plans.models import Document
from workflows.plans.registration.audit import REGISTERED, SUPERSEDED
from workflows.plans.rules.paper_source import RECORDED_FROM_PAPER
from workflows.plans.rules.registry_numbers import LETTER_NUMBERED
from workflows.plans.signing.authority_evidence import read_warrant
from workflows.plans.signing.document_evidence import (
    AUTHORITY,
    DECIDED,
    KEPT_CHANGED,
    LETTER_KEPT,
    PRINTED,
    SENT,
    SUPERSEDED_BY,
)

_OF_PAPERS: Final = (SENT, DECIDED, KEPT_CHANGED, LETTER_KEPT, LETTER_NUMBERED, REGISTERED, SUPERSEDED)
_WITH_HASHES: Final = (*_OF_PAPERS, RECORDED_FROM_PAPER)
_ACTS: Final = [kind for kind in dict.fromkeys((*_OF_PAPERS, *TOLD_KINDS, *KINDS)) if kind not in HistoryFilter.ROUTINE]
USUAL: Final = [kind for kind in _ACTS if kind in {*TOLD_KINDS, *_WITH_HASHES}]
"""What is shown until an act is chosen: all but the machine's own book-keeping."""
_MOST_LINES: Final = 2**31 - 1  # that the column of their numbers holds


def _find(read: Reading, asked: Asked, before: str, limit: int) -> list[Found]:
    place = numbers_in(before, 3)
    wanted = HistoryFilter(
        kinds=(asked.act,) if asked.act else USUAL,
        actor=asked.person or None,
        with_asked=True,
        since=asked.since,
        until=asked.until,
        business_keys=_keys(read, asked) if asked.names_plans else None,
        before=(moment_at(place[0]), place[1], min(place[2], _MOST_LINES)) if place else None,
    )
    return told(read, read.history.search(wanted, limit=limit))


def _keys(read: Reading, asked: Asked) -> Mapping[str, str]:
    """Return the runs of the plans, and of those of their cycles the lines that name them: the national review."""
    keys: dict[str, str] = {}
    for _id, plan_key, cycle in read.session.execute(asked.plans()):
        keys |= {plan_key: "", cycle: json.dumps(plan_key, ensure_ascii=False) if asked.unit else ""}
    return keys


def told(read: Reading, entries: Sequence[HistoryEntry]) -> list[Found]:
    """Return lines of any runs in words."""
    instance_ids = {entry.instance_id for entry in entries}
    runs = {run: replace(read.instances.get(run), variables={}) for run in instance_ids}  # variables can be large
    of_version: defaultdict[int, list[HistoryEntry]] = defaultdict(list)
    for entry in entries:
        of_version[runs[entry.instance_id].definition_id].append(entry)
    lines: dict[tuple[str, int], RunLine] = {}
    for version, own in of_version.items():
        names, words = element_names(read.deployments.process(version)), words_in(read.deployments.bundle(version))
        said = run_history(
            read, own, names, words, process_id=runs[own[0].instance_id].process_id, limit=len(own)
        ).lines
        lines |= {(entry.instance_id, entry.seq): line for entry, line in zip(own, said, strict=True)}
    keys = [
        (text(entry.details, "plan") if entry.kind in _OF_PAPERS else runs[entry.instance_id].business_key) or ""
        for entry in entries
    ]
    subjects = composition().panels.subjects(read, sorted(set(keys) - {""}))
    plans = select(Document.plan_key, Document.level).where(Document.plan_key.in_(set(keys)))
    levels = {row.plan_key: row.level for row in read.session.execute(plans)}
    found = []
    for entry, key in zip(entries, keys, strict=True):
        line, subject = lines[entry.instance_id, entry.seq], subjects.get(key)
        where = _("Chain %(chain)s, entry %(line)s", chain=entry.instance_id, line=entry.seq)
        found.append(
            Found(
                place=f"{ticks_of(entry.at)}-{entry.instance_id}-{entry.seq}",
                at=entry.at,
                act=line.text,
                who=line.who,
                about=subject.title if subject else key or _("Run %(number)s", number=entry.instance_id),
                url=(subject.url if subject else "") or url_for("processes.instance", instance_id=entry.instance_id),
                outcome=line.outcome,
                comment=line.comment,
                more=line.more,
                facts=_facts(read, entry),
                hashes=list(_hashes(entry.details, levels.get(key, ""))) if entry.kind in _WITH_HASHES else (),
                proof=f"{where} · SHA-256 {entry.hash}",
            )
        )
    return found


def _facts(read: Reading, entry: HistoryEntry) -> list[str]:
    if entry.kind in {REGISTERED, SUPERSEDED}:
        return list(trail_facts(read, entry.details))
    return list(_papers(entry)) if entry.kind in {SENT, DECIDED, KEPT_CHANGED} else []


def _papers(entry: HistoryEntry) -> Iterator[str]:
    """Yield who has decided, and on which edition; or which files came and went after that."""
    details = entry.details
    if after := mapping(details.get("after")):
        body = text(after, "body")
        said = f"{labels.label(labels.BODIES, body)} · {labels.word_of(body, text(after, 'outcome'), '')}"
        yield _("Came after the decision: %(decision)s", decision=f"{said} · {_edition(after)}")
        yield from (_("File added: %(name)s", name=text(one, "name")) for one in rows(details.get("added")))
        yield from (_("File removed: %(name)s", name=text(one, "name")) for one in rows(details.get("removed")))
        return
    if body := text(details, "body"):
        yield labels.label(labels.BODIES, body)
    yield _edition(details)
    warrant = read_warrant(mapping(details.get(AUTHORITY)))
    yield from alarms_of(warrant)
    yield from dict.fromkeys(map(way_in_words, recent_ways(warrant, entry.at)))


def _edition(details: Mapping[str, object]) -> str:
    return str(_("Edition %(number)s", number=details.get("edition")))


def _hashes(details: Mapping[str, object], level: str) -> Iterator[str]:
    """Yield the edition and each of its files with their hashes."""
    if scan := text(mapping(details.get("paper")), "scan"):
        yield f"{_('Scan of the paper')} · SHA-256 {scan}"
    if "hash" in details:
        yield f"{_edition(details)} · SHA-256 {text(details, 'hash')}"
    for name, whose in (
        ("files", ""),
        (PRINTED, "" if "letter" in details else _("Printed from the content")),
        ("kept", _("With the plan as a whole")),
    ):
        for file in rows(details.get(name)):
            said = (text(file, "name"), labels.file_role(text(file, "role"), level), whose)
            gone = _("superseded by then") if SUPERSEDED_BY in file else ""
            yield " · ".join([*filter(None, (*said, gone)), f"SHA-256 {text(file, 'sha256')}"])


HISTORIES: Final = Register(
    endpoint="audit.index",
    title=_l("All histories"),
    of_plans=True,
    acts=lambda: [(kind, str(KINDS[kind])) for kind in _ACTS],
    find=_find,
)
