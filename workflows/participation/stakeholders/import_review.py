"""Compares the rows of an imported stakeholder list with the register, without changing anything.

The register stores each organisation as an office. Namesakes are organisations with the same name, which are
distinguished by district. An alias is another name that a user has confirmed for an office.
"""

from __future__ import annotations

import hashlib
import re
from collections import Counter, defaultdict
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Final

from saanphaen.workflows.core.places.geography import provinces
from saanphaen.workflows.imports.readers.findings import Code, ReaderFinding, RowLocation
from saanphaen.workflows.imports.readers.kinds.participation.opinions.vocabulary import SECTORS
from saanphaen.workflows.imports.readers.kinds.participation.stakeholders import StakeholderLine
from saanphaen.workflows.organization.roles import UnitKind
from saanphaen.workflows.organization.structure.office_names import office_name_key, read_office
from saanphaen.workflows.organization.structure.similar_offices import SimilarOffices, without_head_title
from saanphaen.workflows.participation.stakeholders import classification
from saanphaen.workflows.participation.stakeholders.errors import InvalidStakeholder
from saanphaen.workflows.participation.stakeholders.queries import Stakeholder
from saanphaen.workflows.participation.stakeholders.register import StakeholderRegister, validate

# "own_office" is a row that names the provincial office itself. "not_editable" would change a province's entry.
REJECTED: Final = ("invalid", "ambiguous", "closed", "own_office", "not_editable", "outside_cluster")
STATUSES: Final = (*REJECTED, "no_sector", "changed", "new", "repeated", "same")
_CONTACT_FIELDS: Final = ("contact", "phone", "email")


@dataclass(slots=True)
class ReviewedRow:
    """The outcome of importing one row. For an existing entry, `values` holds only the changes."""

    at: RowLocation
    name: str
    status: str
    values: dict[str, str]
    entry: Stakeholder | None = None
    province: str = ""


class StakeholderImportReview:
    """The outcome of each row of a unit's list. A cluster's rows are divided among its provinces' registers.

    `aliases` holds an office's code and a name's key for each near match that the user has just confirmed.
    """

    def __init__(
        self,
        unit: str,
        registers: Sequence[StakeholderRegister],
        lines: Sequence[StakeholderLine],
        aliases: Sequence[tuple[str, str]] = (),
    ) -> None:
        self.register_by_row = [_register_for(line, registers) for line in lines]
        self.findings: list[ReaderFinding] = []
        rows: dict[int, ReviewedRow] = {}
        for register in registers:
            indexes = [index for index, chosen in enumerate(self.register_by_row) if chosen is register]
            review = _ProvinceReview(unit, register, [lines[index] for index in indexes], aliases)
            rows.update(zip(indexes, review.rows, strict=True))
            self.findings += review.findings
        self.rows = [rows[index] for index in sorted(rows)]
        self.counts = Counter(row.status for row in self.rows)
        self.fingerprint = hashlib.sha256(repr(self.rows).encode()).hexdigest()

    def near_matches(self) -> dict[int, dict[str, str]]:
        """Return, by the index of each new row, the codes and names of the open offices that it may mean."""
        offices = {
            register.province: {
                code: office.name_th for code, office in register.offices.items() if not office.closed_at
            }
            for register in set(self.register_by_row)
        }
        similar = {province: SimilarOffices(names, province) for province, names in offices.items()}
        return {
            index: {code: offices[row.province][code] for code in codes}
            for index, row in enumerate(self.rows)
            if row.entry is None and row.status in {"new", "no_sector"}
            if (codes := similar[row.province].of(row.name))
        }

    def confirmed_aliases(self, same_as: Mapping[int, str]) -> list[tuple[str, str]]:
        """Return the office's code and the name's key for each near match that a person chose."""
        return [
            (same_as[index], office_name_key(self.rows[index].name, self.rows[index].province))
            for index, offices in self.near_matches().items()
            if same_as.get(index) in offices
        ]


def _register_for(line: StakeholderLine, registers: Sequence[StakeholderRegister]) -> StakeholderRegister:
    """Return the register that a row's strongest clues point to. Without any, it is the first: the lead province's."""
    if len(registers) == 1:
        return registers[0]

    def clues(register: StakeholderRegister) -> tuple[bool, ...]:
        province = register.province
        name = provinces()[province].name_th
        texts = f"{line.name[:301]} {line.district} {line.address}"
        return (
            name in line.province,
            bool(re.search(rf"(?:จังหวัด|จ\.) ?{name}", texts)),
            bool(classification.district_named(line.district, province) or classification.district_in(texts, province)),
            name in texts,
            name in line.group,
            bool(register.matches(line.name[:301])),
        )

    return max(registers, key=clues)


class _ProvinceReview:
    """The rows of one province. An empty cell never erases a value.

    The first of repeated rows counts, and takes from the later ones the contact details that it lacks.
    """

    def __init__(
        self,
        unit: str,
        register: StakeholderRegister,
        lines: Sequence[StakeholderLine],
        aliases: Sequence[tuple[str, str]],
    ) -> None:
        self._unit = unit
        self._register = register
        self._province = register.province
        self._aliases = register.aliases()
        self._aliases.update((key, register.offices[code]) for code, key in aliases if code in register.offices)
        self.findings: list[ReaderFinding] = []
        self._first_rows: dict[str, tuple[int, dict[str, str]]] = {}  # each organisation's first index and values
        parsed_rows = [(line, self._resolve_name(line.name), self._read_values(line)) for line in lines]
        # The districts in which each name occurs. The inner dict is an ordered set.
        self._districts: dict[str, dict[str, None]] = defaultdict(dict)
        for _, name, values in parsed_rows:
            if district := values.get("district") or register.district_of(name):
                districts = self._districts[office_name_key(name, self._province)]
                if districts and classification.is_name_unique_in_province(name, self._province):
                    values["district"] = next(iter(districts))
                else:
                    districts[district] = None
        self.rows: list[ReviewedRow] = []
        for line, name, values in parsed_rows:
            self.rows.append(
                ReviewedRow(line.at, name, "outside_cluster", {}, province=outside)
                if (outside := self._province_outside_cluster(line))
                else self._review_row(line, name, values)
            )
        self.rows = [replace(row, province=row.province or self._province) for row in self.rows]

    def _resolve_name(self, raw_name: str) -> str:
        # Keep one character more than the limit, so that a long name is still rejected.
        name = raw_name[:301]
        if self._register.matches(name):
            return name
        name = without_head_title(name)
        office = self._aliases.get(office_name_key(name, self._province))
        return office.name_th if office and not self._register.matches(name) else name

    def _read_values(self, line: StakeholderLine) -> dict[str, str]:
        district = classification.district_named(line.district, self._province)
        district = district or classification.district_in(f"{line.district} {line.address}", self._province)
        is_whole_province = re.search("จังหวัด|ทุกอำเภอ", line.district)
        values = {
            "sector": SECTORS.best_match(line.sector) or line.sector,
            "kind": "" if SECTORS.exact_match(line.kind) else classification.kind_in(line.kind) or line.kind,
            "district": district or ("" if is_whole_province else line.district),
            "contact": line.contact,
            "phone": line.phone,
            "email": line.email,
        }
        for field, value in values.items():
            if value and not self._is_valid(field, value):
                self.findings.append(ReaderFinding(code=Code.UNREADABLE, at=line.at, field=field, text=value[:80]))
                values[field] = ""
        return {field: value for field, value in values.items() if value and field != "sector"}

    def _is_valid(self, field: str, value: str) -> bool:
        try:
            validate({field: value}, self._province)
        except InvalidStakeholder:
            return False
        return True

    def _choose_sector(self, line: StakeholderLine, name: str, current_sector: str) -> str:
        """Return a row's sector. The file's value is preferred, unless it only says "government" or names several."""
        derived = current_sector or classification.sector_of(name, self._province)
        for text in (line.sector, line.kind if SECTORS.exact_match(line.kind) else "", line.group):
            if stated := SECTORS.best_match(text):
                is_vague = stated == "regional" and "ภูมิภาค" not in text and derived in classification.PUBLIC_SECTORS
                is_mixed = re.search("และ|/", text) and derived in SECTORS.keyword_matches(text)
                is_kind = stated == "citizen" and not SECTORS.exact_match(text)
                return (derived or "civil") if is_vague or is_mixed or is_kind else stated
        return derived

    def _province_outside_cluster(self, line: StakeholderLine) -> str:
        named = {code for code, province in provinces().items() if province.name_th in line.province}
        return min(named) if named and self._province not in {self._unit, *named} else ""

    def _review_row(self, line: StakeholderLine, name: str, values: dict[str, str]) -> ReviewedRow:
        if not self._is_valid("name", name):
            return ReviewedRow(line.at, name, "invalid", {})
        key = office_name_key(name, self._province)
        district_in_name = self._register.district_of(name)
        first_district = next(iter(self._districts[key]), "")
        district = values.get("district") or district_in_name or first_district
        offices = self._register.matches(name, district)
        # An entry without a district can match only the first of several namesakes.
        if district != first_district:
            offices = [
                office
                for office in offices
                if self._register.entry(office).district or self._register.district_of(office.name_th)
            ]
        namesakes = self._register.matches(name)
        if not offices and len(self._districts[key]) == 1:  # Only local governments and groups share their names.
            is_unique = bool(namesakes) and classification.is_name_unique_in_province(name, self._province)
            offices = [
                office for office in namesakes if is_unique or office.kind not in (UnitKind.LOCAL, UnitKind.CIVIL)
            ]
        if len(offices) > 1 or (offices and offices[0].closed_at):
            return ReviewedRow(line.at, name, "closed" if offices[0].closed_at else "ambiguous", {})
        if not offices and self._unit == self._province and read_office(name, self._province).kind is UnitKind.PROVINCE:
            return ReviewedRow(line.at, name, "own_office", {})
        identity = offices[0].code if offices else f"{key}/{district}"
        entry = self._register.entry(offices[0]) if offices else None
        if identity in self._first_rows:
            self._complete_first_row(identity, entry, values)
            return ReviewedRow(line.at, name, "repeated", {})
        values = values | {"sector": self._choose_sector(line, name, entry.sector if entry else "")}
        self._first_rows[identity] = len(self.rows), values
        if entry:
            return self._review_existing(line.at, entry, values)
        if district:
            values["district"] = district
        if district and not district_in_name and (namesakes or len(self._districts[key]) > 1):
            name = self._register.with_district(name, district)
        return ReviewedRow(line.at, name, "new" if values["sector"] else "no_sector", values)

    def _complete_first_row(self, identity: str, entry: Stakeholder | None, later_values: Mapping[str, str]) -> None:
        index, values = self._first_rows[identity]
        values |= {field: later_values[field] for field in _CONTACT_FIELDS if field in later_values.keys() - values}
        first = self.rows[index]
        self.rows[index] = self._review_existing(first.at, entry, values) if entry else replace(first, values=values)

    def _review_existing(self, at: RowLocation, entry: Stakeholder, values: dict[str, str]) -> ReviewedRow:
        values = {field: value for field, value in values.items() if value != getattr(entry, field)}
        if (values or not entry.sector) and not entry.is_editable_by(self._unit):
            return ReviewedRow(at, entry.name, "not_editable", {})
        status = "changed" if values else "same"
        return ReviewedRow(at, entry.name, status if entry.sector or "sector" in values else "no_sector", values, entry)
