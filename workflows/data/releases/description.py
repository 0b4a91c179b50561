"""The metadata of an open-data release, and the vocabulary of Thailand's Government Data Catalog.

A release is a public copy of one measure (a statistic).
"""

from __future__ import annotations

from dataclasses import dataclass
from typing import Final, NamedTuple

from saanphaen.workflows.core.typed_values.email_addresses import is_email_address
from saanphaen.workflows.data.errors import InvalidField

MAX_TEXT_LENGTH: Final = 4_000
MAX_LINE_LENGTH: Final = 300
# "Fictitious data", the label for demonstration data.
INVENTED: Final = "ข้อมูลสมมติ"
# The purposes of a dataset from which the Government Data Catalog lets a publisher choose.
OBJECTIVES: Final = (
    "แผนระดับที่ 3 (มติครม. 4 ธ.ค. 2560)",  # provincial plans are plans of the third level
    "พันธกิจหน่วยงาน",
    "เพื่อการให้บริการประชาชน",
    "ยุทธศาสตร์ชาติ",
    "แผนพัฒนาเศรษฐกิจและสังคมแห่งชาติ",
    "แผนความมั่นคงแห่งชาติ",
    "แผนแม่บทภายใต้ยุทธศาสตร์ชาติ",
    "แผนปฏิรูปประเทศ",
    "นโยบายรัฐบาล/ข้อสั่งการนายกรัฐมนตรี",
    "มติคณะรัฐมนตรี",
    "กฎหมายที่เกี่ยวข้อง",
    "ดัชนี/ตัวชี้วัดระดับนานาชาติ",
)
_FREQUENCIES: Final = {
    "year": "ปี",
    "quarter": "ไตรมาส",
    "month": "เดือน",
    "day": "วัน",
    "never": "ไม่มีการปรับปรุงหลังจากการจัดเก็บข้อมูล",
}
_COVERAGE: Final = {"nation": "ประเทศ", "region": "ภาค", "province": "จังหวัด", "district": "อำเภอ", "tambon": "ตำบล"}


class Licence(NamedTuple):
    """A licence, with its name in the Government Data Catalog."""

    title: str
    url: str
    catalog_name: str


_CC: Final = "https://creativecommons.org/licenses"
LICENCES: Final = {
    "cc-by": Licence("CC BY 4.0", f"{_CC}/by/4.0/", "Creative Commons Attributions"),
    "cc-by-sa": Licence("CC BY-SA 4.0", f"{_CC}/by-sa/4.0/", "Creative Commons Attribution Share-Alike"),
    "cc-nc": Licence("CC BY-NC 4.0", f"{_CC}/by-nc/4.0/", "Creative Commons Non-Commercial (Any)"),
}


@dataclass(frozen=True, slots=True, kw_only=True)
class ReleaseTerms:
    """The settings that the owner chooses for a release. Everything else is derived from the measure."""

    notes: str
    keywords: str  # separated by commas
    contact_email: str = ""
    licence: str = "cc-by"
    objective: str = OBJECTIVES[0]
    default_source: str = ""  # for values that were recorded without one
    # Whether to hide small counts that could identify people.
    hide_small: bool = False
    provisional: bool = False  # whether preliminary values and estimates are included

    @property
    def tags(self) -> list[str]:
        """The keywords, each once."""
        return list(dict.fromkeys(filter(None, map(str.strip, self.keywords.split(",")))))

    def check(self) -> None:
        """Raise `InvalidField` for the first field that is missing or wrong."""
        valid = {
            "notes": 0 < len(self.notes.strip()) <= MAX_TEXT_LENGTH,
            "keywords": self.tags and len(self.keywords) <= MAX_LINE_LENGTH,
            "contact_email": is_email_address(self.contact_email),
            "licence": self.licence in LICENCES,
            "objective": self.objective in OBJECTIVES,
            "default_source": len(self.default_source) <= MAX_LINE_LENGTH,
        }
        for name, is_valid in valid.items():
            if not is_valid:
                raise InvalidField(field=name)


@dataclass(frozen=True, slots=True)
class ReleaseSource:
    """The publisher of some values."""

    name: str
    url: str = ""


@dataclass(frozen=True, slots=True, kw_only=True)
class ReleaseDescription:
    """Everything that the public reads about a release, apart from its values. It names offices, never people."""

    terms: ReleaseTerms
    name: str
    unit: str
    method: str
    invented: bool
    publisher: str  # the province or cluster
    maintainer: str  # the owning office
    frequency: str  # year, quarter, month, day or never
    level: str  # the level of the smallest areas that have a code
    first_day: str  # ISO dates
    last_day: str
    sources: tuple[ReleaseSource, ...]
    # The number of values in the release.
    values: int
    # How many of these values are hidden to protect individuals.
    hidden: int

    @property
    def title(self) -> str:
        """The name, marked if the data is invented."""
        return f"{self.name} ({INVENTED})" if self.invented and INVENTED not in self.name else self.name

    @property
    def licence(self) -> Licence:
        """The licence that the owner chose."""
        return LICENCES[self.terms.licence]

    def catalog_fields(self) -> dict[str, str]:
        """Return the fields that the Government Data Catalog requires, under its names."""
        return {
            "data_type": "ข้อมูลสถิติ",
            "title": self.title,
            "maintainer": self.maintainer,
            "maintainer_email": self.terms.contact_email,
            "tag_string": ",".join(self.terms.tags),
            "notes": self.terms.notes,
            "objective": self.terms.objective,
            "update_frequency_unit": _FREQUENCIES[self.frequency],
            "geo_coverage": _COVERAGE.get(self.level, "อื่นๆ"),
            "data_source": "; ".join(dict.fromkeys(source.name for source in self.sources)),
            "data_format": "CSV",
            "data_category": "ข้อมูลสาธารณะ",
            "license_id": self.licence.catalog_name,
        }
