"""Reads the metadata of a dataset on a CKAN open-data portal, and selects the resources with tables."""

from __future__ import annotations

import datetime as dt
import re
from collections.abc import Mapping
from dataclasses import dataclass, replace
from typing import Any, Final
from urllib.parse import quote, unquote

from saanphaen.workflows.core.calendar import BANGKOK
from saanphaen.workflows.data.subscriptions.errors import CatalogueFailed, SubscriptionFailureCode
from saanphaen.workflows.data.subscriptions.units import FIELDS, published_unit
from saanphaen.workflows.data.subscriptions.urls import MAX_URL_LENGTH

FORMATS: Final = ("csv", "xlsx", "xls", "ods", "tsv", "xlsm")
"""The file formats that are downloaded, in order of preference."""
_ALIASES: Final = {"excel": "xlsx", "sheet": "xlsx", "spreadsheet": "ods"}  # the last word of a MIME type
_FORMAT_WORD: Final = re.compile(
    rf"(รูปแบบ|ไฟล์|[\s.(_-])*(?<![a-z])({'|'.join(FORMATS)}|excel|json|xml|api)\b\)?", re.IGNORECASE
)
_DATA_DICTIONARY_NAME: Final = re.compile(
    r"data[\s_-]*dic|dictionary|meta[\s_-]*data|codebook|พจนานุกรม|เมทาดาทา|เมทาดาตา|คำอธิบาย(ชุด)?ข้อมูล", re.IGNORECASE
)
_YEARS: Final = re.compile(r"(ประจำ)?(ปี(งบประมาณ)?)? ?(พ\.ศ\.)? ?\d{4}( ?[-–] ?\d{2,4})?")
_UNSTORABLE: Final = re.compile(r"[\x00-\x1f\x7f\ud800-\udfff]")


@dataclass(frozen=True, slots=True, kw_only=True)
class Resource:
    """A file or a DataStore table of a dataset."""

    id: str
    name: str
    url: str
    format: str
    """One of `FORMATS`, or empty if there is no file to download."""
    has_datastore: bool
    modified_on: dt.date | None
    unit: str
    unit_candidates: tuple[str, ...] = ()
    """The possible units if the metadata is ambiguous. `unit` is then empty."""

    @property
    def subject(self) -> str:
        """The name without words for its format."""
        return _FORMAT_WORD.sub("", self.name).strip()


@dataclass(frozen=True, slots=True, kw_only=True)
class Dataset:
    """A dataset with the resources that hold tables."""

    id: str
    title: str
    url: str
    publisher: str
    modified_on: dt.date | None
    tables: tuple[Resource, ...]
    skipped: tuple[str, ...]
    """The names of the other resources."""

    def measure_name(self, table: Resource) -> str:
        """Return the measure name for a table that states none. Files that differ only by year share a name."""
        subjects = {resource.id: _YEARS.sub("", resource.subject).strip(" _-()") for resource in self.tables}
        subject = subjects[table.id]
        if len(set(subjects.values())) == 1 or subject in self.title:
            return self.title
        return subject if self.title in subject else f"{self.title}: {subject}"


def read_dataset(site: str, package: object) -> Dataset:
    """Read a result of `package_show` or `package_search`."""
    if not isinstance(package, dict) or not (key := json_text(package.get("id")) or json_text(package.get("name"))):
        raise CatalogueFailed(SubscriptionFailureCode.NOT_CKAN)
    fields = {
        json_text(extra.get("key")): extra.get("value") for extra in json_objects(package.get("extras"))
    } | package
    name = json_text(fields.get("name")) or key
    modified_on = _bangkok_date(fields.get("metadata_modified"))
    organisation = "".join(json_text(entry.get("title")) for entry in json_objects([fields.get("organization")]))
    active = [entry for entry in json_objects(fields.get("resources")) if entry.get("state") != "deleted"]
    resources = {resource.id: resource for resource in (_read_resource(entry, fields) for entry in active)}
    tables = _select_tables(list(resources.values()))
    return Dataset(
        id=key,
        title=json_text(fields.get("title")) or name,
        url=f"{site}/dataset/{quote(name, safe='')}",
        publisher=json_text(fields.get("data_source")).strip("-") or organisation or site.partition("://")[2],
        modified_on=modified_on,
        tables=tuple(
            replace(resource, modified_on=resource.modified_on or modified_on)
            for resource in resources.values()
            if resource.id in tables
        ),
        skipped=tuple(resource.name for resource in resources.values() if resource.id not in tables),
    )


def json_text(value: object, max_length: int = 200) -> str:
    """Return a JSON string as text that both databases can store. Any other value gives an empty string."""
    return _UNSTORABLE.sub(" ", value[:max_length]).strip() if isinstance(value, str) else ""


def json_objects(value: object) -> list[dict[str, Any]]:
    """Return the objects in a JSON array."""
    return [element for element in value if isinstance(element, dict)] if isinstance(value, list) else []


def _read_resource(fields: Mapping[str, object], dataset: Mapping[str, object]) -> Resource:
    """Read a resource. Its date is that of its last modification, or else that of its creation."""
    url = json_text(fields.get("url"), MAX_URL_LENGTH + 1)
    file_name = json_text(unquote(url.partition("?")[0].rpartition("/")[2]))
    hints = (file_name, json_text(fields.get("format")), json_text(fields.get("mimetype")))
    words = (_ALIASES.get(word, word) for word in (re.split(r"\W", hint.lower())[-1] for hint in hints))
    file_format = next((word for word in words if word in (*FORMATS, "pdf", "zip")), "")
    is_datastore = fields.get("url_type") == "datastore"
    unit = published_unit(_unit_fields(dataset, ""), _unit_fields(fields, "resource_"))
    return Resource(
        id=json_text(fields.get("id")) or url,
        name=json_text(fields.get("name")) or file_name,
        url=url,
        format=file_format if url and file_format in FORMATS and not is_datastore else "",
        has_datastore=is_datastore or str(fields.get("datastore_active")).lower() == "true",
        # CKAN sets `last_modified` only for uploads. Its own pages show `created` for a link.
        modified_on=_bangkok_date(fields.get("last_modified")) or _bangkok_date(fields.get("created")),
        unit=unit.certain,
        unit_candidates=unit.candidates,
    )


def _select_tables(resources: list[Resource]) -> set[str]:
    """Select the newest format of each table. Files with the same name and format are different tables.

    Among formats of the same date, the first in `FORMATS` wins. Resources that are named as a data dictionary or as
    metadata are skipped.
    """
    by_subject: dict[str, list[Resource]] = {}
    for resource in resources:
        if (resource.format or resource.has_datastore) and not _DATA_DICTIONARY_NAME.search(resource.name):
            by_subject.setdefault(resource.subject.casefold(), []).append(resource)
    selected: set[str] = set()
    for group in by_subject.values():
        best = max(
            group, key=lambda resource: (resource.modified_on or dt.date.min, -(*FORMATS, "").index(resource.format))
        )
        selected.update(resource.id for resource in group if resource.format == best.format)
    return selected


def _unit_fields(fields: Mapping[str, object], prefix: str) -> dict[str, str]:
    return {name: json_text(fields.get(prefix + name)) for name in FIELDS}


def _bangkok_date(value: object) -> dt.date | None:
    """Return the day in Thailand. CKAN's timestamps are in UTC and have no offset."""
    try:
        moment = dt.datetime.fromisoformat(json_text(value))
        return moment.replace(tzinfo=moment.tzinfo or dt.UTC).astimezone(BANGKOK).date()
    except (ValueError, OverflowError):
        return None
