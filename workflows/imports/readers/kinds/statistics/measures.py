"""Reads the measure, unit and period from an imported table's titles, and the footnote marks from its cells.

The measure is the name of the statistic. A title can also contain a division (a phrase such as "by sex"), a span (a
part of the year) and an edition date (when the table was made or revised). These must not be mistaken for the measure
or for the period of the values.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Sequence
from dataclasses import dataclass, field, replace
from functools import lru_cache
from typing import Final, NamedTuple

from saanphaen.workflows.core.places.area_names import PROVINCE
from saanphaen.workflows.core.thai import canonical
from saanphaen.workflows.core.typed_values.numbers import (
    MULTIPLIER_WORD,
    SCALE_WORD,
    multiplier_of,
    with_thai_multipliers,
)
from saanphaen.workflows.imports.readers.kinds.statistics.divisions import split_division
from saanphaen.workflows.imports.readers.kinds.statistics.locations import locate
from saanphaen.workflows.imports.readers.kinds.statistics.periods import (
    FISCAL,
    NO_PERIOD,
    ParsedPeriod,
    begins_with_period,
    combine_periods,
    is_only_dates,
    split_period,
    split_span,
    without_months,
    without_period,
)
from saanphaen.workflows.imports.readers.kinds.statistics.title_periods import (
    PeriodClue,
    agreed_period,
    clues_in_line,
    rival_periods,
)
from saanphaen.workflows.imports.readers.non_data_rows import is_note
from saanphaen.workflows.imports.readers.sheets import normalize_full_width
from saanphaen.workflows.imports.readers.values.amounts import is_blank_cell
from saanphaen.workflows.imports.readers.values.areas import is_province
from saanphaen.workflows.imports.readers.values.as_of import AS_OF
from saanphaen.workflows.imports.readers.values.office_headings import is_office

# Matches `บาท` (baht), `พันคน` (thousand people), `ไร่` (rai, a unit of land), `กก.` (kg) and other Thai units.
_THAI_UNIT: Final = (
    rf"{MULTIPLIER_WORD}*(?:บาท|คน|ราย|ครัวเรือน|ครอบครัว|แห่ง|ไร่|ตัน|กิโล[ก-๙]+|กก\.?|กม\.?|เมตร|ลิตร"
    r"|ตาราง[ก-๙]+|ตร\.[ก-๙.]+"
    r"|ลูกบาศก์เมตร|ลบ\.[ก-๙.]*|จุด|ครั้ง|วัน|คืน|ปี|ตัว|คัน|คดี|เรื่อง|หมู่บ้าน|ชุมชน|กลุ่ม|แปลง|ห้อง|หลัง|เตียง|คะแนน|เท่า|ระดับ|หน่วย|ชิ้น|เครื่อง"
    r"|เลขหมาย|เที่ยว|โครงการ|ผลิตภัณฑ์|มิลลิ[ก-๙]+|มม\.|ไมโคร[ก-๙]+|องศา[ก-๙]*|เมกะวัตต์|ดอลลาร์[ก-๙]*)"
)
# Matches `ร้อยละ` (per cent), `million baht`, `1,000 ตัน` (1,000 tonnes) or `kg`.
_OTHER_UNIT: Final = rf"ร้อยละ|เปอร์เซ็นต์|%|percent|(?:{SCALE_WORD} |1,?000 )?(?:baht|persons?|คน|บาท|ไร่|ตัน)|kg|tons?|rai"
# Matches a unit with an optional denominator, such as `บาท/คน` (baht per person), or a denominator alone, such as
# `ต่อแสนประชากร` (per 100,000 people).
_UNITS: Final = rf"(?:{_THAI_UNIT}|{_OTHER_UNIT})(?:(?: ?/|-| ?ต่อ).{{1,30}})?|(?:อัตรา)?ต่อ.{{1,30}}"
# Matches any unit after the word "unit", as in `หน่วย: ตัน` (unit: tonnes), or a known unit in brackets, as in `(คน)`
# (people). The group "called" has the first kind, and "known" the second.
_UNIT: Final = re.compile(
    r"\(? ?(?:หน่วย(?:นับ|วัด)?|unit) ?(?::|=|เป็น| ) ?(?P<called>[^():]{1,40}?) ?(?:\)"
    rf"|$)|[(\[] ?(?P<known>{_UNITS})(?:(?<=[ก-๙.])[ :]{{1,3}}[a-z][a-z. ]{{1,30}})? ?[)\]]",
    re.IGNORECASE,
)
_UNIT_ALONE: Final = re.compile(_UNITS, re.IGNORECASE)
_WITH_UNIT: Final = re.compile(rf"(ร้อยละ) ?[\d.]+|[\d,.]+ ?({_UNITS})")
CONTINUED: Final = re.compile(r" ?\((?:ต่อ|cont(?:inued|'?d)?\.?)\)", re.IGNORECASE)
_PROVISIONAL: Final = (
    r"เบื้องต้น|ประมาณการ|คาดการณ์|ชั่วคราว|ไม่เป็นทางการ|ยังไม่(?:ครบ|สมบูรณ์|ยืนยัน)|provisional|preliminary|estimate"
)
_FORECAST: Final = r"พยากรณ์|คาดการณ์|ประมาณการ|คาดประมาณ|forecast|estimate|project(?:ed|ion)"
FORECAST: Final = re.compile(_FORECAST, re.IGNORECASE)
NOT_FINAL: Final = re.compile(_PROVISIONAL, re.IGNORECASE)
# Finds the mark at the end of `12.5*`, `2567p`, `2567 1/` or `2567 (เบื้องต้น)` (preliminary).
_FOOTNOTE_MARK: Final = re.compile(
    rf" ?(?:\(?(?P<sign>\*+|(?<![a-z])[pe](?![a-z])|(?:(?<= )|(?<=^25\d\d))\d/)\)?"
    rf"|\(?(?P<word>(?:ข้อมูล|ตัวเลข)?(?:{_PROVISIONAL})"
    rf"|(?<![ก-๙a-z])(?:ข้อมูล|ตัวเลข|ค่า)?(?:{_FORECAST}))\)?)$",
    re.IGNORECASE,
)
_TABLE_NUMBER: Final = re.compile(
    r"(?:ตาราง(?:ที่)?|table|ตัวชี้วัด(?=ที่| ?[:\d])(?:ที่)?) ?[\d.-]* ?:? ?(?:แสดง)?", re.IGNORECASE
)
_AS_OF: Final = re.compile(rf"(?:{AS_OF}|ตั้งแต่ต้นปี).*")
_EDITION: Final = re.compile(
    r"(?:ผล|การ|ข้อมูล)*(?:พยากรณ์|คาดการณ์|ประมาณการ|ปรับปรุง|ครั้งที่|รอบที่|รอบ(?=เดือน|ไตรมาส)|เผยแพร่|ประกาศ|จัดทำ|ประมวลผล|พิมพ์|ฉบับ"
    r"|(?:สำรวจ|รายงาน)?เมื่อ|\b(?:updated?|revised|forecast|released?|published|round|edition)\b)"
    r"(?:ล่าสุด|ข้อมูล|ครั้งที่|รอบที่|รอบ|เมื่อ|ใน|ณ|วันที่|ประจำ|\b(?:in|on|of)\b|[\s:]|\d\d?\b)*",
    re.IGNORECASE,
)
"""Matches the words before the date on which a table was made, such as `ปรับปรุงล่าสุดเมื่อ` (last revised on)."""
_AFTER_DATE: Final = re.compile(r"\d{4}\)?(?: ?เวลา ?[\d.:]+(?: ?น\.)?)?(\D*)$")
# Leading words that add nothing to a name, such as "of", "in" and "data".
_FILLER: Final = re.compile(rf"^(?:ของ|ใน|เขต|พื้นที่|ระหว่าง|ตั้งแต่|ช่วง|ประจำ|ข้อมูล|ตัวเลข|ผล|พยากรณ์|{_PROVISIONAL})+")
_PARENTHESES: Final = re.compile(r"\(([^()]*)\)")
_BASE_YEAR: Final = re.compile(
    r"\(?(?:(?:ปีฐาน|ปีอ้างอิง|ราคาคงที่|(?:base|reference) year)[ปีพศ. =]{0,10}\d{4}(?: ?= ?100)?|(?:ปี ?)?\d{4} ?= ?100)\)?",
    re.IGNORECASE,
)
_AREA_MENTION: Final = re.compile(r"(?:^| |ของ|ใน)(?:(?:อำเภอ|อ\.)[ก-๙]+|(?:จังหวัด|จ\.) ?(?P<province>[ก-๙]+))")
_PLACEHOLDER_NAME: Final = re.compile(r"(?:sheet|แผ่น(?:งาน)?|ชีต|data|ข้อมูล|ตัวชี้วัด)? ?[\d.]*", re.IGNORECASE)
_MULTIPLIER: Final = re.compile(f"{SCALE_WORD}+", re.IGNORECASE)
_PERCENT: Final = re.compile(r"ร้อยละ(?! ?\d)|(?<!\d)(?<!\d )%|เปอร์เซ็นต์|percent", re.IGNORECASE)
_RATIO: Final = re.compile(r"อัตรา|สัดส่วน|ดัชนี|ต่อหัว|growth|share|per capita", re.IGNORECASE)
RANK: Final = re.compile(r"(?:อันดับ|ลำดับ)(?:ที่)?|rank(?:ing)?", re.IGNORECASE)
_MAX_TEXT_LENGTH: Final = 500
PERCENT: Final = "ร้อยละ"
PROVISIONAL_MARK: Final = "p"
"""The mark that needs no note to mean provisional."""
ESTIMATE_MARK: Final = "e"


@dataclass(frozen=True, slots=True)
class Title:
    """The parsed title of a table or of a group of its rows."""

    measure: str | None = None
    unit: str | None = None
    period: ParsedPeriod = NO_PERIOD
    span: str = ""
    """The part of the year that the values cover."""
    lines: tuple[str, ...] = ()
    """The text of each line without areas, periods and units. `measure` is one of these lines."""
    rivals: tuple[PeriodClue, ...] = field(default=(), compare=False)
    """The other periods that the file gives for the same values."""
    has_edition_date: bool = False
    """Whether the title says when the table was made."""

    def with_fallback(self, other: Title) -> Title:
        """Return this title, with its missing parts taken from another."""
        dated = self if any(self.period) else other
        named = self if self.measure else other
        return replace(dated, measure=named.measure, lines=named.lines, unit=self.unit or other.unit)


def split_unit(text: str) -> tuple[str, str | None]:
    """Split a text into its other words and the unit that it names, such as `(บาท)` or `หน่วย: ไร่`."""
    match = _UNIT.search(normalize_full_width(text[:_MAX_TEXT_LENGTH]))
    if match is None:
        return text, None
    return " ".join(f"{text[: match.start()]} {text[match.end() :]}".split()), match["called"] or match["known"]


def shared_unit(values: Iterable[str]) -> str | None:
    """Return the unit that all the cells include with their number, as in `6 แห่ง` or `ร้อยละ 3`."""
    units = set()
    for text in values:
        if match := _WITH_UNIT.fullmatch(text):
            units.add(match[1] or match[2])
        elif not is_blank_cell(text):
            return None
    return units.pop() if len(units) == 1 else None


@lru_cache(maxsize=256)
def unit_multiplier(unit: str | None) -> int:
    """Return the factor that a unit includes, such as 1,000 for `พันคน`."""
    match = _MULTIPLIER.match(unit or "")
    return multiplier_of(with_thai_multipliers(match[0])) if match else 1


@lru_cache(maxsize=1_024)
def unit_for_measure(name: str, inherited: str | None) -> str | None:
    """Return the unit of a measure in a table that states one. Percentages, ratios and ranks do not share it."""
    rank = RANK.match(name)
    if rank and not re.match(r" ?\d{1,3}(?!\d)", name[rank.end() :]):  # "อันดับ 1 จีน" labels an ordinary value
        return None
    if inherited and not is_percentage(inherited):
        if is_percentage(name):
            return PERCENT
        if _RATIO.search(name) and unit_multiplier(inherited) > 1:
            return None
    return inherited


def is_percentage(text: str) -> bool:
    """Return whether a name or unit says that its values are percentages."""
    return _PERCENT.search(text) is not None


def is_unit(text: str) -> bool:
    """Return whether a text is nothing but a unit."""
    return _UNIT_ALONE.fullmatch(text) is not None


def split_mark(text: str) -> tuple[str, str | None]:
    """Split a year or value into its text and its trailing footnote mark, if it has one."""
    match = _FOOTNOTE_MARK.search(text) if len(text) <= _MAX_TEXT_LENGTH else None
    if match is None:
        return text, None
    if FORECAST.search(match["word"] or "") or (match["sign"] or "").lower() == ESTIMATE_MARK:
        return text[: match.start()], ESTIMATE_MARK
    return text[: match.start()], PROVISIONAL_MARK if match["word"] or match["sign"].isalpha() else match["sign"]


def is_only_status(text: str) -> bool:
    """Return whether a text only says that values are provisional or estimates."""
    rest, mark = split_mark(text)
    return not rest and mark in (PROVISIONAL_MARK, ESTIMATE_MARK) and len(text) > 1


class _MeasureCandidate(NamedTuple):
    """A title line that may name the measure. The order of the fields makes the largest candidate the best."""

    is_thai: bool
    has_number_or_unit: bool
    line_number: int
    name: str


def read_titles(texts: Sequence[str]) -> Title:
    """Parse the title lines of a table.

    If several lines name a measure, Thai lines are preferred, then lines with a table number or a unit, and then the
    lowest line. The period is the first that a line states, and those that contradict it are its rivals.
    """
    candidates: list[_MeasureCandidate] = []
    unit = None
    clues: list[PeriodClue] = []
    as_of = PeriodClue(NO_PERIOD, "")
    span = ""
    additions: list[str] = []  # words that tell tables apart, and that name the measure only if no line does
    cleaned_titles = _without_editions([canonical(text)[:_MAX_TEXT_LENGTH] for text in texts])
    for line_number, text in enumerate(cleaned_titles.texts):
        rest, named_unit = split_unit(CONTINUED.sub("", text))
        unit = named_unit or (text if is_unit(text) else unit)
        if date := _AS_OF.search(text):
            as_of = PeriodClue(ParsedPeriod(split_period(date[0])[0].year), texts[line_number])
        if not text or is_note([text]) or is_unit(text) or is_only_status(text):
            continue
        # Remove the table number, the periods, the division and the areas. What remains may be the measure.
        if table_prefix := _TABLE_NUMBER.match(rest):
            rest = rest[table_prefix.end() :]
        base_years = _BASE_YEAR.findall(rest)  # A base year belongs to the name, and is not the year of the values.
        dated = _BASE_YEAR.sub("", _AS_OF.sub("", rest))
        clues += clues_in_line(dated, texts[line_number])
        span = span or split_span(_AS_OF.sub("", text))[1]
        rest, trailing_words = split_division(_repair_brackets(without_period(dated)))
        rest = _AREA_MENTION.sub(_without_area, rest).strip(" :,-")
        has_number_or_unit = bool(table_prefix or named_unit)
        is_publisher = is_office(rest) and not has_number_or_unit and trailing_words is None
        words_after_date = _words_after_date(date[0]) if date and rest and not is_publisher else []
        if addition := _extra_title_words(" ".join(filter(None, (trailing_words, *words_after_date)))):
            additions.append(addition)
        has_letters = any(map(str.isalpha, rest))
        if has_letters and is_only_dates(rest):
            additions.append(" ".join(rest.split()))
        elif has_letters and not (_PLACEHOLDER_NAME.fullmatch(rest) or is_publisher or names_area(rest)):
            name = " ".join([*rest.split(), *base_years])
            candidates.append(_MeasureCandidate(not rest.isascii(), has_number_or_unit, line_number, name))
    period, rivals = _period_and_rivals(texts, clues, as_of, cleaned_titles.rivals)
    measure, lines = _measure_and_lines(candidates, additions)
    return Title(measure, unit, period, span, lines, rivals, cleaned_titles.has_edition_date or any(as_of.period))


def _words_after_date(text: str) -> list[str]:
    """Return the words that follow an "as of" date, without their unit and their division."""
    ending = _AFTER_DATE.search(split_unit(text)[0])
    return list(filter(None, split_division(ending[1]))) if ending else []


def _period_and_rivals(
    texts: Sequence[str], clues: Sequence[PeriodClue], as_of: PeriodClue, doubtful_dates: Sequence[PeriodClue]
) -> tuple[ParsedPeriod, tuple[PeriodClue, ...]]:
    """Return the period of a title, and those that contradict it. The "as of" date supplies a missing year."""
    is_fiscal = any(map(FISCAL.search, texts))
    period = agreed_period(clues, is_fiscal=is_fiscal)
    period = period if period.year else combine_periods(period, as_of.period)
    rivals = [*rival_periods(period, clues, is_fiscal=is_fiscal), *doubtful_dates]
    first_calendar_year = period.year - 1 if is_fiscal else period.year
    # Values are often reported after their year, but only a forecast is older than its year.
    if 0 < as_of.period.year < first_calendar_year and not any(map(FORECAST.search, texts)):
        rivals.append(as_of)
    return period, tuple(rivals)


def _measure_and_lines(
    candidates: Sequence[_MeasureCandidate], additions: Sequence[str]
) -> tuple[str | None, tuple[str, ...]]:
    """Return the best name for the measure, and the distinct lines in its language followed by the additions."""
    if not candidates:
        return next(iter(additions), None), tuple(dict.fromkeys(additions))
    best = max(candidates)
    names = [candidate.name for candidate in candidates if candidate.is_thai == best.is_thai]
    return best.name, tuple(dict.fromkeys([*names, *additions]))


def _repair_brackets(text: str) -> str:
    """Repair the brackets of a title from which a date was removed."""
    return re.sub(r"\( ?\)", "", text.rstrip() + ")" * (text.count("(") - text.count(")")))


def _extra_title_words(text: str) -> str:
    """Return what a title says after its division or date, besides areas, periods and the status of its values."""
    text = _AREA_MENTION.sub(_without_area, split_span(text)[0])
    parts = ((word, _FILLER.sub("", word)) for word in re.split(r"[\s:,()]+", text))
    words = " ".join(word for word, core in parts if core.isdecimal() or (core and not names_area(core)))
    words = re.sub(r"^(?:ของ|และ|[\s./-])+|[\s/-]+$", "", words)
    is_thai = re.search("[ก-๙]", words) is not None  # Otherwise it translates the title.
    return " ".join(words.split()) if (is_thai or words.isupper()) and not names_area(words) else ""


class _CleanedTitles(NamedTuple):
    """Title lines without the dates of their edition. The other fields are those of `Title`."""

    texts: list[str]
    rivals: list[PeriodClue]
    has_edition_date: bool


class _LineWithoutDate(NamedTuple):
    """A title line from which a date was removed. `rival` is that date, unless it certainly is the edition's."""

    text: str
    rival: ParsedPeriod | None = None


def _without_editions(texts: Sequence[str]) -> _CleanedTitles:
    """Remove the dates that are not the period of the values, such as the round of a forecast."""
    cleaned = list(texts)
    rivals = []
    has_edition_date = False
    is_forecast = any(FORECAST.search(text) for text in texts if not is_note([text]))
    is_fiscal = any(map(FISCAL.search, texts))
    for line_number, text in enumerate(texts):
        if is_note([text]) or split_span(text)[1]:
            continue
        other_lines = [*cleaned[:line_number], *cleaned[line_number + 1 :]]
        line = _without_edition(text, other_lines, is_forecast=is_forecast, is_fiscal=is_fiscal)
        if line is None:
            continue
        cleaned[line_number] = line.text
        if line.rival is None:
            has_edition_date = True
        else:
            rivals.append(PeriodClue(line.rival, text))
    return _CleanedTitles(cleaned, rivals, has_edition_date)


def _without_edition(
    text: str, other_lines: Sequence[str], *, is_forecast: bool, is_fiscal: bool
) -> _LineWithoutDate | None:
    """Remove from a title line the first date that is not the period of the values, or return None if it has none.

    A date belongs to the edition if words such as ปรับปรุง (revised) introduce it, as in `ปี 2566 (ปรับปรุง มีนาคม 2567)`.
    A date is doubtful if it is separate from the year of the title, either in a forecast or among words that do not
    explain it. The word ประจำ (for) makes it the period of the values.
    """
    bracketed = [match.span() for match in _PARENTHESES.finditer(text) if not _BASE_YEAR.fullmatch(match[0])]
    edition_starts = [match.start() for match in _EDITION.finditer(text) if begins_with_period(text[match.end() :])]
    from_edition_words = [(start, len(text)) for start in edition_starts[:1]]
    separate_ranges = [*bracketed, *_second_date(text)]
    for start, end in [*bracketed, *from_edition_words, *separate_ranges, (0, len(text))]:
        part = _AS_OF.sub("", text[start:end])
        period, words = split_period(part.strip("()"))
        # The words may follow an opening bracket.
        is_introduced = any(start <= words_start < min(end, start + 2) for words_start in edition_starts)
        if not (_is_part_of_year(period) or (is_introduced and period.year)):
            continue
        rest = f"{text[:start]} {text[end:]}".strip()
        title_years = _whole_years([rest, *other_lines])
        if is_introduced and (title_years or (start, end) in bracketed):
            return _LineWithoutDate(rest)
        if is_introduced and _is_part_of_year(period):
            return _LineWithoutDate(without_months(text), period)
        if not title_years:
            continue
        if period.year and period.year not in title_years and not is_fiscal:
            return _LineWithoutDate(rest or words, period)
        is_separate = (start, end) in separate_ranges
        if "ประจำ" not in part and (is_forecast or (words and is_separate)):
            rival = combine_periods(period, ParsedPeriod(min(title_years)))
            return _LineWithoutDate(rest if is_separate else without_months(text), rival)
    return None


def _is_part_of_year(period: ParsedPeriod) -> bool:
    return bool(period.quarter or period.month or period.day)


def _whole_years(lines: Iterable[str]) -> set[int]:
    """Return the years that title lines state without a quarter or month, apart from their "as of" dates."""
    periods = (split_period(_AS_OF.sub("", line))[0] for line in lines)
    return {period.year for period in periods if period.year and not _is_part_of_year(period)}


def _second_date(text: str) -> list[tuple[int, int]]:
    """Return the character range after a title's first year if it has another year, or else an empty list."""
    years = [*re.finditer(r"(?<![\d/-])(?:25|20)\d\d(?:/\d+)?", text)]
    return [(years[0].end(), len(text))] if years[1:] and "(" not in text else []


def names_area(text: str) -> bool:
    """Return whether a text certainly names an area."""
    return locate(text, (PROVINCE,), ()).is_certain


def _without_area(match: re.Match[str]) -> str:
    """Return a space in place of a matched area, unless the supposed province does not exist."""
    return " " if match["province"] is None or is_province(match["province"]) else match[0]
