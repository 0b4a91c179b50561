"""Searches the audit entries of all process instances as one log, for the auditor's page.

Each instance has its own hash chain of entries. An entry about a plan also records the hashes of the plan's edition
(numbered version) and files. The paging cursor consists of a time, an instance ID and an entry number.
"""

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

from saanphaen.engine import HistoryEntry, HistoryFilter
from saanphaen.web.administration.audit.forms import AuditCriteria
from saanphaen.web.administration.audit.search_results import (
    AuditSearchResult,
    SearchableLog,
    decode_cursor_time,
    encode_cursor_time,
    parse_cursor,
)
from saanphaen.web.core.composition import Reading, composition
from saanphaen.web.core.display.correction_notes import describe_corrections_for_staff
from saanphaen.web.core.display.instance_labels import AUDIT_ENTRY_LABELS, MAIN_HISTORY_KINDS, element_names
from saanphaen.web.core.text import labels
from saanphaen.web.plans.attachments.publication.labels import publication_facts
from saanphaen.web.plans.registration.page import trail_facts
from saanphaen.web.processes.instances.history import HistoryRow, describe_history
from saanphaen.web.processes.text.expressions.instance_data import known_values_of_bundle
from saanphaen.workflows.core.form_values import mapping, rows, text
from saanphaen.workflows.plans.content.publication.decisions import PUBLICATION_KINDS
from saanphaen.workflows.plans.models import Document
from saanphaen.workflows.plans.registration.audit import REGISTERED, SUPERSEDED
from saanphaen.workflows.plans.rules.paper_source import RECORDED_FROM_PAPER
from saanphaen.workflows.plans.rules.registry_numbers import LETTER_NUMBERED
from saanphaen.workflows.plans.signing.document_evidence import (
    AUTHORITY,
    EDITION_DECIDED,
    EDITION_PRINTED,
    EDITION_SENT,
    LETTER_STORED,
    PLAN_FILES_CHANGED,
    PRINTED,
    SUPERSEDED_BY,
)

_DOCUMENT_KINDS: Final = (
    EDITION_SENT,
    EDITION_PRINTED,
    EDITION_DECIDED,
    PLAN_FILES_CHANGED,
    LETTER_STORED,
    LETTER_NUMBERED,
    REGISTERED,
    SUPERSEDED,
    *PUBLICATION_KINDS,
)
_KINDS_WITH_HASHES: Final = (*_DOCUMENT_KINDS, RECORDED_FROM_PAPER)
_SEARCHABLE_KINDS: Final = [
    kind
    for kind in dict.fromkeys((*_DOCUMENT_KINDS, *MAIN_HISTORY_KINDS, *AUDIT_ENTRY_LABELS))
    if kind not in HistoryFilter.ROUTINE
]
DEFAULT_KINDS: Final = [kind for kind in _SEARCHABLE_KINDS if kind in {*MAIN_HISTORY_KINDS, *_KINDS_WITH_HASHES}]
"""The kinds shown when no action is chosen, which are all except the engine's internal bookkeeping."""
_MAX_SEQUENCE: Final = 2**31 - 1  # the largest entry number that the database column can hold


def _find_entries(read: Reading, criteria: AuditCriteria, before: str, limit: int) -> list[AuditSearchResult]:
    cursor = parse_cursor(before, 3)
    history_filter = HistoryFilter(
        kinds=(criteria.action,) if criteria.action else DEFAULT_KINDS,
        actor=criteria.person or None,
        # also match the repairs that the person requested, which are logged under the approver
        with_asked=True,
        since=criteria.since,
        until=criteria.until,
        business_keys=_business_key_filter(read, criteria) if criteria.filters_by_plan else None,
        before=(decode_cursor_time(cursor[0]), cursor[1], min(cursor[2], _MAX_SEQUENCE)) if cursor else None,
    )
    return describe_entries(read, read.history.search(history_filter, limit=limit))


def _business_key_filter(read: Reading, criteria: AuditCriteria) -> Mapping[str, str]:
    """Map the business keys of the matching plans and cycles to a text that their entries must contain.

    The national review runs under the cycle's key. A search for one unit includes only those of the cycle's entries
    that mention the unit's plan.
    """
    keys: dict[str, str] = {}
    for _id, plan_key, cycle in read.session.execute(criteria.plans_query()):
        keys |= {plan_key: "", cycle: json.dumps(plan_key, ensure_ascii=False) if criteria.unit else ""}
    return keys


def describe_entries(read: Reading, entries: Sequence[HistoryEntry]) -> list[AuditSearchResult]:
    """Convert audit entries, which may belong to different instances, to search results."""
    instance_ids = {entry.instance_id for entry in entries}
    instances = {
        instance_id: replace(read.instances.get(instance_id), variables={}) for instance_id in instance_ids
    }  # variables can be large
    entries_by_version: defaultdict[int, list[HistoryEntry]] = defaultdict(list)
    for entry in entries:
        entries_by_version[instances[entry.instance_id].definition_id].append(entry)
    descriptions: dict[tuple[str, int], HistoryRow] = {}
    for version, version_entries in entries_by_version.items():
        names = element_names(read.deployments.process(version))
        field_labels = known_values_of_bundle(read.deployments.bundle(version))
        version_descriptions = describe_history(
            read,
            version_entries,
            names,
            field_labels,
            process_id=instances[version_entries[0].instance_id].process_id,
            limit=len(version_entries),
        ).lines
        descriptions |= {
            (entry.instance_id, entry.seq): description
            for entry, description in zip(version_entries, version_descriptions, strict=True)
        }
    keys = [
        (text(entry.details, "plan") if entry.kind in _DOCUMENT_KINDS else instances[entry.instance_id].business_key)
        or ""
        for entry in entries
    ]
    subjects = composition().panels.subjects(read, sorted(set(keys) - {""}))
    plans = select(Document.plan_key, Document.level).where(Document.plan_key.in_(set(keys)))
    levels = {row.plan_key: row.level for row in read.session.execute(plans)}
    results = []
    for entry, key in zip(entries, keys, strict=True):
        description = descriptions[entry.instance_id, entry.seq]
        subject = subjects.get(key)
        location = _("Chain %(chain)s, entry %(line)s", chain=entry.instance_id, line=entry.seq)
        results.append(
            AuditSearchResult(
                place=f"{encode_cursor_time(entry.at)}-{entry.instance_id}-{entry.seq}",
                at=entry.at,
                action=description.text,
                actor_name=description.actor_name,
                about=subject.title if subject else key or _("Run %(number)s", number=entry.instance_id),
                url=(subject.url if subject else "") or url_for("processes.instance", instance_id=entry.instance_id),
                outcome=description.outcome,
                comment=description.comment,
                more=description.details,
                facts=[*_facts(read, entry), *describe_corrections_for_staff(read, *description.original)],
                hashes=list(_hashes(entry.details, levels.get(key, ""))) if entry.kind in _KINDS_WITH_HASHES else (),
                proof=f"{location} · SHA-256 {entry.hash}",
            )
        )
    return results


def _facts(read: Reading, entry: HistoryEntry) -> list[str]:
    if entry.kind in PUBLICATION_KINDS:
        return publication_facts(entry.details)
    if entry.kind in {REGISTERED, SUPERSEDED}:
        return list(trail_facts(read, entry.details))
    return list(_document_facts(entry)) if entry.kind in {EDITION_SENT, EDITION_DECIDED, PLAN_FILES_CHANGED} else []


def _document_facts(entry: HistoryEntry) -> Iterator[str]:
    """Yield who decided on which edition, or which files were added and removed after a decision."""
    from saanphaen.web.administration.audit.signatures import access_warning, authority_warnings, recent_access_events
    from saanphaen.workflows.plans.signing.authority_evidence import read_authority_evidence

    details = entry.details
    if after := mapping(details.get("after")):
        body = text(after, "body")
        decision = f"{labels.label(labels.BODIES, body)} · {labels.word_of(body, text(after, 'outcome'), '')}"
        yield _("Came after the decision: %(decision)s", decision=f"{decision} · {_edition_label(after)}")
        yield from (_("File added: %(name)s", name=text(file, "name")) for file in rows(details.get("added")))
        yield from (_("File removed: %(name)s", name=text(file, "name")) for file in rows(details.get("removed")))
        return
    if body := text(details, "body"):
        yield labels.label(labels.BODIES, body)
    yield _edition_label(details)
    evidence = read_authority_evidence(mapping(details.get(AUTHORITY)))
    yield from authority_warnings(evidence)
    yield from dict.fromkeys(map(access_warning, recent_access_events(evidence, entry.at)))


def _edition_label(details: Mapping[str, object]) -> str:
    return str(_("Edition %(number)s", number=details.get("edition")))


def _hashes(details: Mapping[str, object], level: str) -> Iterator[str]:
    """Yield the edition and each of its files with their hashes. `level` is province or cluster."""
    if scan := text(mapping(details.get("paper")), "scan"):
        yield f"{_('Scan of the paper')} · SHA-256 {scan}"
    if "hash" in details:
        yield f"{_edition_label(details)} · SHA-256 {text(details, 'hash')}"
    for name, file_note in (
        ("files", ""),
        (PRINTED, "" if "letter" in details else _("Printed from the content")),
        ("kept", _("With the plan as a whole")),
    ):
        for file in rows(details.get(name)):
            parts = (text(file, "name"), labels.file_role(text(file, "role"), level), file_note)
            superseded_note = _("superseded by then") if SUPERSEDED_BY in file else ""
            yield " · ".join([*filter(None, (*parts, superseded_note)), f"SHA-256 {text(file, 'sha256')}"])


PROCESS_HISTORY_LOG: Final = SearchableLog(
    endpoint="audit.index",
    title=_l("All histories"),
    has_plan_filter=True,
    list_actions=lambda: [(kind, str(AUDIT_ENTRY_LABELS[kind])) for kind in _SEARCHABLE_KINDS],
    find=_find_entries,
)
