"""Proposes the meaning of each column of an indicator table from its heading and its cells."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import replace
from decimal import Decimal
from functools import cached_property
from itertools import pairwise
from typing import Final

from workflows.core.thai import canonical
from workflows.data.imports.reader.area_codes import CodeEvidence, code_evidence
from workflows.data.imports.reader.headings import (
    AREA_CODE,
    DIMENSION,
    FIELDS,
    GRAND_TOTAL,
    LOCAL,
    MEASURE,
    MONTH,
    OF_AREAS,
    OF_PERIODS,
    OTHER,
    PART,
    REGION,
    REVISED,
    ROLE,
    SOURCE,
    STATUS,
    UNIT,
    VALUE,
    Figures,
    field_of,
)
from workflows.data.imports.reader.locations import ABOVE_PROVINCE, Level, in_title, locate, of_code, province_in
from workflows.data.imports.reader.measures import RANK, is_unit, shared_unit, split_mark, split_unit
from workflows.data.imports.reader.periods import period_in_column, split_period
from workflows.imports.readers.columns import IGNORE
from workflows.imports.readers.figures import NUMBER, OF_DISTRICT, OF_PROVINCE, OF_TAMBON, PLACE, REMARK, YEAR
from workflows.imports.readers.non_data_rows import TOTAL, is_note
from workflows.imports.readers.sheets import Value, shown
from workflows.imports.readers.tables import OF_YEAR, Column, Table, plain_heading
from workflows.imports.readers.values.amounts import read_number, says_nothing
from workflows.imports.readers.values.areas import DISTRICT, PROVINCE, TAMBON

_SAMPLE: Final = 60  # different cells by which a column is recognized
_SMALLEST_CODE: Final = 1_000  # of a local government
_MOST_REGIONS: Final = 20
_LEVELS: Final = {
    REGION: Level.REGION,
    OF_PROVINCE: Level.PROVINCE,
    OF_DISTRICT: Level.DISTRICT,
    OF_TAMBON: Level.TAMBON,
}
_CODE: Final = re.compile(r"รหัส|code|id$", re.IGNORECASE)
_EXPLAINS: Final = re.compile(r"หมายถึง|หมายเหตุ|^\(?(?:\*+|\d/)|\b(?:means|refers to|denotes)\b", re.IGNORECASE)
_OF_NOTES: Final = re.compile(r"เชิงอรรถ|คำอธิบาย|สถานะ|attribute|status|note|comment|flag", re.IGNORECASE)
_ABOUT_DATA: Final = re.compile("ข้อมูล|ตัวเลข")
_FINAL: Final = re.compile(r"จริง|ยืนยัน|สมบูรณ์|ทางการ|ปรับปรุง|final|actual|revised|normal", re.IGNORECASE)
_CLASSIFIES: Final = re.compile(r"ประเภท|ชนิด|กลุ่ม|ระดับ|สาขา|type|category|group", re.IGNORECASE)
_BROKEN_DOWN: Final = re.compile(r"(?:จำแนก|แยก)ตาม")
_OF_LAND: Final = re.compile("เนื้อที่|พื้นที่|ไร่")
_RAI_NGAN_WA: Final = re.compile(r"[\d,]+-[0-3]-[\d.]+")
_SCORED: Final = re.compile("ด้าน|หมวด|ประเด็น|หน่วยงาน")
_FEW_MORE: Final = 1.02  # Real tables repeat a few rows.
_LONG_NOTE: Final = 40  # letters
_OF_ORDER: Final = re.compile(r"ลำดับ(?:ที่|ความสำคัญ)?|(?:เลข)?ที่|no|id")
_KEYS: Final = (MEASURE, DIMENSION, UNIT, LOCAL, AREA_CODE, *OF_AREAS, *OF_PERIODS)
"""The fields that tell rows apart."""
_OF_YEARS: Final = re.compile(r"^ปี|year|^yr", re.IGNORECASE)


class ColumnMeanings:
    """Holds the visible columns of a table, and proposes a field for each."""

    def __init__(self, table: Table, provinces: tuple[str, ...]) -> None:
        self._provinces, self._titles = provinces, [text for text in table.above if not is_note([text])]
        self._rows = [row.values for row in table.rows if _is_record(row.values)]
        headed = {column.at: column for column in table.columns}
        for column in (one for one in table.columns if (one.field or "").startswith(OF_YEAR)):
            after = headed.get(column.at + 1, Column(column.at + 1, "", None))
            if not after.heading and not after.is_chosen and self._alternates(after.at):
                headed[after.at] = replace(column, at=after.at)  # A CSV file does not keep merged headings.
        visible = (at for at in range(max(headed, default=-1) + 1) if at not in table.sheet.hidden_columns)
        self.columns = {at: headed.get(at, Column(at, "", None)) for at in visible}
        self.samples = {at: self.texts(at, _SAMPLE) for at in self.columns}
        self.classes: list[int] = []
        """The columns whose labels classify the measure of the title, and name their series without it."""
        self.doubtful_labels: list[int] = []
        """The columns that are read as labels, but may hold footnotes."""
        self.codes: dict[int, CodeEvidence] = {}
        """The columns of area codes, whether or not they are used."""

    def texts(self, at: int, limit: int | None = None) -> list[str]:
        """Return the different texts of a column, in the order of the rows."""
        cells = list(dict.fromkeys(row[at] for row in self._rows if at < len(row)))[:limit]
        return [canonical(shown(cell)) for cell in cells if not says_nothing(cell)]

    @property
    def label_headings(self) -> set[str]:
        """The header cells above the columns of text."""
        return {level for at, column in self.columns.items() if not self._has_numbers(at) for level in column.levels}

    def count_totals(self, columns: Sequence[int]) -> int:
        """Count the cells of some columns that label a total."""
        return sum(bool(TOTAL.fullmatch(shown(row[at]))) for row in self._rows for at in columns if at < len(row))

    def nested(self, at: int) -> set[str]:
        """Return the labels that recur below different rows, such as the same occupations below each sex."""
        counts = Counter(canonical(shown(row[at])) for row in self._rows if at < len(row) and row[at])
        repeated = {text for text, count in counts.items() if count > 1}
        return repeated if len(repeated) > 1 and next(iter(counts)) not in repeated else set()

    def is_english(self, at: int) -> bool:
        """Return whether most cells of a column have no Thai text."""
        return self._most(at, str.isascii)

    def is_offset(self, at: int) -> bool:
        """Return whether a column is the one before it minus a constant, such as a target."""
        pairs = {(read_number(row[at - 1]), read_number(row[at])) for row in self._rows[:_SAMPLE] if at < len(row)}
        differences = [round(float(left - right), 4) for left, right in pairs if left and right]
        return bool(differences[2:]) and len(set(differences)) == 1

    def is_indented(self, at: int) -> bool:
        """Return whether a column holds the indented labels of the one before it: no row fills both."""
        if at - 1 not in self.columns or self.columns[at].heading not in ("", self.columns[at - 1].heading):
            return False
        return not self._has_numbers(at) and not any(len(row) > at and row[at] and row[at - 1] for row in self._rows)

    def propose(self, headings: Mapping[int, Figures]) -> dict[int, str]:
        """Return a field for each column."""
        fields: dict[int, str] = {}
        for at, column in self.columns.items():
            fields[at] = self._by_heading(column, headings[at], fields) or self._by_cells(column, fields)
            if fields.get(at - 1) in OF_AREAS and self.is_indented(at):
                fields[at] = PLACE
            elif fields[at] == VALUE and not any(headings[at].period) and self._is_empty(at):
                fields[at] = IGNORE
        self._check_codes(fields)
        self._find_notes(fields)
        self._add_separating_columns(fields, headings)
        values = [headings[at] for at, field in fields.items() if field == VALUE]
        if MEASURE not in fields.values() and not all(one.measure != one.part for one in values):
            unknown = (at for at, field in fields.items() if field == DIMENSION and self.columns[at].field is None)
            names = [at for at in unknown if not self._has_numbers(at) and not self._level(at)]
            if (first := next((at for at in names if self._names_measures(at)), None)) is not None:
                fields[first] = MEASURE
            elif any(one.field for one in self.columns.values()):
                self.classes = names
        if any(one.period.year for one in values) and YEAR not in fields.values():  # sums and means of the years
            fields |= {at: IGNORE for at, field in fields.items() if field == VALUE and not headings[at].period.year}
        return fields

    def _names_measures(self, at: int) -> bool:
        """Return whether a column of labels names measures, and not just the classes of the one in the title."""
        is_mixed = any(split_unit(text)[1] or locate(text, (PROVINCE,), ()).is_certain for text in self.samples[at])
        return is_mixed or not any(map(_BROKEN_DOWN.search, self._titles))

    def _alternates(self, at: int) -> bool:
        """Return whether a column has numbers, and only in rows where the column before it is empty."""
        rows = [row for row in self._rows if at < len(row) and read_number(row[at]) is not None]
        return bool(rows) and all(row[at - 1] is None for row in rows)

    def _is_empty(self, at: int) -> bool:
        return not any(at < len(row) and shown(row[at]).strip() for row in self._rows)

    def _most(self, at: int, fits: Callable[[str], object]) -> bool:
        texts = [text for text in self.samples[at] if not TOTAL.fullmatch(text)]
        return 2 * sum(bool(fits(text)) for text in texts) > len(texts)

    def _has_numbers(self, at: int) -> bool:
        if _OF_LAND.search(self.columns[at].heading) and any(map(_RAI_NGAN_WA.fullmatch, self.samples[at])):
            return True  # They are reported as unreadable values, and must not become labels.
        if self.samples[at] and all(map(GRAND_TOTAL.fullmatch, self.samples[at])):
            return False
        return not self._most(at, lambda text: read_number(split_mark(text)[0]) is None)

    def _by_heading(self, column: Column, heading: Figures, before: Mapping[int, str]) -> str | None:
        """Return the field that a heading names, unless the cells below it contradict it."""
        at, field = column.at, column.field
        if column.is_chosen:
            return field if field in FIELDS else VALUE if any(heading.period) and field != REMARK else IGNORE
        if field == OTHER and self._is_rank(column, before):
            return VALUE
        if field in (REMARK, OTHER) and not (_SCORED.match(column.heading) and self._is_beside_names(at)):
            is_local = self._level(at) is Level.LOCAL_GOVERNMENT
            return LOCAL if is_local else PLACE if at in self._name_levels else IGNORE
        if any(heading.period) and field not in (UNIT, STATUS, SOURCE):
            return PLACE if not self._has_numbers(at) and self._level(at) else VALUE
        has_words = field == NUMBER and self._most(at, lambda text: text[2:3].isalpha())
        if field is None or field not in FIELDS or has_words:
            return None
        return self._of_numbers(column, field, before) if self._has_values(at) else self._confirmed(column, field)

    def _of_numbers(self, column: Column, field: str, before: Mapping[int, str]) -> str:
        """Decide whether numbers below the heading of a label are labels, or values such as a count of districts."""
        at = column.at
        is_first = all(one in (IGNORE, NUMBER) for one in before.values())
        is_leading = VALUE not in before.values() and any(self._has_values(one) for one in self.columns if one > at)
        if field == NUMBER:
            numbers = self._numbers(at)
            is_alone = sum(one.field == NUMBER for one in self.columns.values()) == 1
            is_over_time = numbers[:1] != [Decimal(1)] and any(one in OF_PERIODS for one in before.values())
            if is_first or (is_leading and is_alone and numbers == sorted(numbers) and not is_over_time):
                return NUMBER
            is_order = _OF_ORDER.fullmatch(plain_heading(column.heading))
            return IGNORE if is_order and not self._is_rank(column, before) else VALUE
        if len(column.levels) > 1 and field_of(plain_heading(column.levels[-1])) is None:
            return AREA_CODE if field in OF_AREAS and _CODE.search(column.heading) else VALUE
        if field in (*OF_AREAS, LOCAL):
            return self._of_area_numbers(column, field, is_leading=is_leading)
        is_label = True
        if field in (MEASURE, UNIT, SOURCE):
            is_label = is_first
        elif field == YEAR and not is_leading:
            is_label = self._most(at, lambda text: period_in_column(split_mark(text)[0], column.heading)[0].year)
        return self._confirmed(column, field) if is_label else VALUE

    def _is_rank(self, column: Column, before: Mapping[int, str]) -> bool:
        """Return whether a column ranks what the labels before it name, and does not just count the rows."""
        has_heading = any(RANK.fullmatch(plain_heading(level)) for level in column.levels)
        has_labels = any(field not in (IGNORE, NUMBER) for field in before.values())
        return has_heading and has_labels and self._has_values(column.at) and not self._counts_up(column.at)

    def _of_area_numbers(self, column: Column, field: str, *, is_leading: bool) -> str:
        at, numbers = column.at, self._numbers(column.at)
        is_compared = not self._name_levels and any(map(self._is_national, self.columns.values()))
        if any(number != int(number) for number in numbers) or (is_compared and not _CODE.search(column.heading)):
            return VALUE
        if field in (REGION, LOCAL):
            fits = all(one <= _MOST_REGIONS if field == REGION else one >= _SMALLEST_CODE for one in numbers)
            return field if is_leading and fits else VALUE
        has_names = _LEVELS.get(field) in self._name_levels.values() or (
            field == OF_PROVINCE and self.offices is not None
        )
        if _CODE.search(column.heading) or has_names:
            return AREA_CODE
        evidence = self._evidence(at)
        has_level = field == PLACE or self._most(at, lambda text: of_code(text).level is _LEVELS[field])
        if evidence.is_official and has_level and (evidence.is_confirmed or (is_leading and not evidence.conflicts)):
            return field
        return AREA_CODE if field == OF_PROVINCE and is_leading and not self._name_levels else VALUE

    def _is_national(self, column: Column) -> bool:
        """Return whether a column has the values of the whole country."""
        levels = (locate(text, (PROVINCE,), ()).level for text in column.levels)
        return Level.NATION in levels and self._has_values(column.at)

    def _is_beside_names(self, at: int) -> bool:
        """Return whether a column has numbers, and follows all columns that name areas."""
        return self._has_values(at) and at > max(self._name_levels, default=at)

    def _numbers(self, at: int) -> list[Decimal]:
        return [number for text in self.samples[at] if (number := read_number(text)) is not None]

    def _has_values(self, at: int) -> bool:
        return bool(self.samples[at]) and self._has_numbers(at)

    @cached_property
    def _name_levels(self) -> dict[int, Level]:
        """The level of each column that names areas. The cells decide, and the heading only where they cannot."""
        levels: dict[int, Level] = {}
        for column in sorted(self.columns.values(), key=lambda one: one.field not in OF_AREAS):
            if self._has_numbers(column.at) or column.field not in (*OF_AREAS, OTHER, None):
                continue
            level = self._level(column.at) if column.field != OF_TAMBON else None
            if level not in _LEVELS.values():
                is_mixed = column.field == PLACE and level in ABOVE_PROVINCE
                level = Level.PROVINCE if is_mixed else _LEVELS.get(column.field or "")
            if level and (column.field in OF_AREAS or level not in levels.values()):
                levels[column.at] = level
        return levels

    def _evidence(self, at: int) -> CodeEvidence:
        levels = self._name_levels if self.offices is None else {self.offices: Level.PROVINCE}
        return code_evidence(self._rows, at, levels, self._provinces)

    @cached_property
    def offices(self) -> int | None:
        """The column whose texts mention provinces, in a table that otherwise has only their numbers."""
        headed = (
            at for at, one in self.columns.items() if field_of(plain_heading(one.heading)) in (OF_PROVINCE, AREA_CODE)
        )
        if self._name_levels or not any(map(self._has_values, headed)):
            return None
        texts = (at for at, one in self.columns.items() if one.field != SOURCE and not self._has_numbers(at))
        return next((at for at in texts if self._most(at, lambda text: province_in(text).area)), None)

    def _check_codes(self, fields: dict[int, str]) -> None:
        """Use a column of codes only if no name contradicts it."""
        has_names = any(field in (*OF_AREAS, LOCAL) and not self._has_numbers(at) for at, field in fields.items())
        has_names = has_names or self.offices is not None
        for at, column in self.columns.items():
            may_be_codes = column.field == OTHER and has_names and self._has_values(at) and fields[at] == IGNORE
            if fields[at] != AREA_CODE and not may_be_codes:
                continue
            evidence = self._evidence(at)
            if self.offices is not None:
                evidence = replace(evidence, names=None)
            elif evidence.names is not None and fields[evidence.names] not in OF_AREAS:
                evidence = replace(evidence, names=None, conflicts=())
            if may_be_codes and not (evidence.is_confirmed and evidence.names is not None):
                continue
            if column.is_chosen or evidence.is_official or evidence.is_confirmed or not has_names:
                self.codes[at] = evidence
            if not column.is_chosen:
                fields[at] = AREA_CODE if at in self.codes and not evidence.conflicts else IGNORE

    def _find_notes(self, fields: dict[int, str]) -> None:
        """Find the footnotes among the columns of text that separate no rows, and the columns that may be either."""
        for at in [at for at, field in fields.items() if field == DIMENSION and not self.columns[at].is_chosen]:
            heading = self.columns[at].heading
            if not heading or _CLASSIFIES.match(heading) or self.is_indented(at) or self._most(at, PART.fullmatch):
                continue
            others = [other for other, field in fields.items() if field in _KEYS and other != at]
            if not others or not self.samples[at] or self.distinct([*others, at]) > self.distinct(others) * _FEW_MORE:
                continue
            is_last = not any(field == VALUE for other, field in fields.items() if other > at)
            is_long = is_last and self._most(at, lambda text: len(text) > _LONG_NOTE)
            filled = [not says_nothing(cell) for cell in self._cells(at)]
            is_sparse = not filled[0] and 2 * sum(filled) <= len(filled)
            splits = self._splits_series(at, fields)
            is_named = _OF_NOTES.search(heading) or self._most(at, _ABOUT_DATA.match)
            if is_long or is_sparse or self._most(at, _EXPLAINS.search) or (is_named and (splits or not all(filled))):
                is_status = any(split_mark(text)[1] and not text.startswith("*") for text in self.samples[at])
                fields[at] = STATUS if is_status and STATUS not in fields.values() else REMARK
            elif splits and not self.is_written_once(at, fields) and self._is_like_note(at, fields):
                self.doubtful_labels.append(at)

    def _splits_series(self, at: int, fields: Mapping[int, str]) -> bool:
        """Return whether the text of a column changes from one period to another while all other labels stay."""
        names = _names(fields, at)
        series = set(zip(self._filled_down(names), self._cells(at), strict=True))
        return any(field in OF_PERIODS for field in fields.values()) and len(series) > len(dict(series))

    def _is_like_note(self, at: int, fields: Mapping[int, str]) -> bool:
        """Return whether a column has gaps that no group explains, or one text for all the rows of each period."""
        cells = self._cells(at)
        if any(map(says_nothing, cells)):
            is_outer = any(other > at for other in _names(fields, at))  # Further labels continue its group.
            return not is_outer or says_nothing(cells[0])
        periods = [other for other, field in fields.items() if field in OF_PERIODS]
        return self.distinct([*periods, at]) == self.distinct(periods) and len({*cells}) < len(cells)

    def is_written_once(self, at: int, fields: Mapping[int, str]) -> bool:
        """Return whether a column has each label only in the first row of its group."""
        cells = self._cells(at)
        if None not in cells or cells[0] is None or any(cell == below is not None for cell, below in pairwise(cells)):
            return False
        keys = [other for other, field in fields.items() if field in _KEYS and other != at]
        as_typed = len(set(zip(self._filled_down(keys), cells, strict=True)))
        as_repeated = len(set(self._filled_down([*keys, at])))
        if as_repeated != as_typed:
            return as_repeated > as_typed
        names = pairwise(self._filled_down(_names(fields, at)))
        return all(
            cell is not None or above == own or any(TOTAL.fullmatch(shown(label)) for label in own)
            for cell, (above, own) in zip(cells[1:], names, strict=True)
        )

    def _cells(self, at: int) -> list[Value]:
        return [row[at] if at < len(row) else None for row in self._rows]

    def _filled_down(self, columns: Sequence[int]) -> Iterator[tuple[Value, ...]]:
        """Yield the cells of some columns for each row. An empty cell repeats the one above it."""
        last: dict[int, Value] = dict.fromkeys(columns)
        for row in self._rows:
            last.update((at, row[at]) for at in columns if at < len(row) and row[at] is not None)
            yield tuple(last.values())

    def _confirmed(self, column: Column, field: str) -> str:
        at = column.at
        if not self.samples[at]:
            return field
        if field == OF_PROVINCE and self._level(at) is Level.DISTRICT:
            return PLACE
        is_dimension = False
        if field == STATUS:
            is_dimension = not any(split_mark(text)[1] or _FINAL.search(text) for text in self.samples[at])
            if is_dimension and self._is_translation(at):
                return IGNORE
        elif field == MONTH:
            is_dimension = not self._most(at, lambda text: any(period_in_column(text, column.heading)[0]))
        elif field == REGION:  # ภาคเกษตร
            is_dimension = self._most(at, lambda text: re.match("(?:นอก)?ภาค[ก-๙]", text)) and not self._level(at)
        elif field == PLACE:  # ในเขตเทศบาล, นอกเขตเทศบาล
            is_dimension = all(map(PART.fullmatch, self.samples[at])) and len(self.samples[at]) > 1
        elif field == MEASURE and not self._has_numbers(at) and self._is_repeated(at):
            return IGNORE
        return DIMENSION if is_dimension else field

    def _is_repeated(self, at: int) -> bool:
        """Return whether a column repeats the Thai names of the measures in English."""
        before = (one.at for one in self.columns.values() if one.at < at and one.field == MEASURE)
        return self.is_english(at) and any(not self.is_english(other) for other in before)

    def _is_translation(self, at: int) -> bool:
        """Return whether a column after the values has one English text for each Thai label before them."""
        if not self.is_english(at) or self._has_numbers(at):
            return False
        thai = [other for other in self.columns if other < at and self.samples[other] and not self.is_english(other)]
        if not thai or not any(self._has_numbers(other) for other in self.columns if thai[-1] < other < at):
            return False
        pairs = {(tuple(row[other] for other in thai), row[at]) for row in self._rows if at < len(row) and row[at]}
        return len(pairs) == len(dict(pairs))

    def _by_cells(self, column: Column, before: Mapping[int, str]) -> str:
        at = column.at
        is_leading = VALUE not in before.values()
        if self._has_numbers(at):
            has_years = YEAR in before.values() or any(one.field == YEAR for one in self.columns.values())
            may_be_years = is_leading and not has_years and (not column.heading or _OF_YEARS.search(column.heading))
            names = min(self._name_levels, default=at)
            is_grouping = at < names and any(self._has_values(other) for other in self.columns if other > names)
            is_value = column.heading and not is_grouping  # A number before the areas, such as a zone, is no value.
            return YEAR if may_be_years and self._most(at, _is_period) else VALUE if is_value else IGNORE
        if level := self._level(at):
            return (
                LOCAL if level is Level.LOCAL_GOVERNMENT else DIMENSION if self._is_second_area(at, before) else PLACE
            )
        if all(map(is_unit, self.samples[at])) and not any(one.field == UNIT for one in self.columns.values()):
            return UNIT
        is_undated_value = ROLE.fullmatch(column.heading) and self._most(at, lambda text: shared_unit([text]))
        if is_undated_value or not (is_leading or _CLASSIFIES.match(column.heading)) or self._is_translation(at):
            return IGNORE
        return MONTH if self._most(at, _is_period) else DIMENSION

    def _is_second_area(self, at: int, before: Mapping[int, str]) -> bool:
        """Return whether the title or another column already gives the area, as with origin and destination."""
        titled = {one.province for text in self._titles if (one := in_title(text, self._provinces)) and one.province}
        if titled and self.columns[at].heading and self._level(at) in (*ABOVE_PROVINCE, Level.PROVINCE):
            texts = self.texts(at)
            if "จังหวัด" not in texts and titled.isdisjoint(locate(text, (PROVINCE,), ()).province for text in texts):
                return True
        others = [one.at for one in self.columns.values() if before.get(one.at, one.field) in OF_AREAS and one.at != at]
        if self._level(at) is Level.NATION and len(self.samples[at]) > 1:  # countries
            return bool(others)
        kind = (self._level(at), self.is_english(at))
        return any((self._level(other), self.is_english(other)) == kind for other in others)

    def _level(self, at: int) -> Level | None:
        """Return the most frequent level in a column that mainly names areas."""
        texts = [text for text in self.samples[at] if not TOTAL.fullmatch(text) and not text.isdecimal()]
        found = (locate(text, (DISTRICT, PROVINCE, TAMBON), self._provinces) for text in texts)
        levels = Counter(one.level for one in found if one.is_certain)
        return levels.most_common(1)[0][0] if levels and 2 * levels.total() >= len(texts) else None

    def _add_separating_columns(self, fields: dict[int, str], headings: Mapping[int, Figures]) -> None:
        """Make a dimension of each column without which several rows would have the same labels."""
        labels = [at for at, field in fields.items() if field in _KEYS]
        values = [at for at, field in fields.items() if field == VALUE]
        texts = [at for at, field in fields.items() if field in (IGNORE, SOURCE) and self.columns[at].field != REMARK]
        codes = [at for at in values[:-1] if not any(headings[at].period) and not headings[at].location]
        count = self.distinct(labels)
        for at in (*sorted(texts, key=self._has_numbers), *codes):
            if count == len(self._rows):
                break
            if self._is_translation(at):
                continue
            is_number = self._has_numbers(at)
            is_only_value = at in codes and headings[values[-1]] == Figures()  # The last is headed just "value".
            is_label = is_only_value or (at in codes and self._counts_up(at))
            if is_number and not is_label and (not labels or 2 * self.distinct([at]) > len(self._rows)):
                continue
            with_it = self.distinct([*labels, at])
            if with_it >= 2 * count or (not is_number and 2 * (with_it - count) >= len(self._rows) - count):
                fields[at], count = DIMENSION, with_it
                labels.append(at)

    def _counts_up(self, at: int) -> bool:
        """Return whether a column holds consecutive numbers, such as ages or village numbers."""
        numbers = self._numbers(at)
        return len(numbers) > 1 and numbers[0] in (0, 1) and all(b - a == 1 for a, b in pairwise(numbers))

    def distinct(self, columns: Sequence[int]) -> int:
        """Count the combinations of cells in some columns. An empty cell repeats the one above it."""
        merged = (0 not in columns and isinstance(row[0], str) and bool(TOTAL.match(row[0])) for row in self._rows)
        labels = (tuple(map(str, cells)) for cells in self._filled_down(columns))
        return len(set(zip(merged, labels, strict=True)))  # A total can be merged over the labels.


def _names(fields: Mapping[int, str], without: int) -> list[int]:
    """Return the other columns that tell series apart."""
    return [at for at, field in fields.items() if field in _KEYS and field not in OF_PERIODS and at != without]


def _is_record(values: Sequence[Value]) -> bool:
    filled = [value for value in values if value is not None]
    return bool(filled[2:]) or (len(filled) > 1 and not is_note([shown(filled[0])]))


def _is_period(text: str) -> bool:
    period, rest = split_period(split_mark(REVISED.sub("", text))[0])
    return any(period) and not rest
