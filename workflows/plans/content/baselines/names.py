"""Reads from an indicator's name what it measures, and whether it means a level, growth or a rate per head."""

from __future__ import annotations

import re
from typing import Final

from saanphaen.engine import fold
from saanphaen.workflows.data.calculations.aggregation import PERCENT
from saanphaen.workflows.data.calculations.formulas import Result
from saanphaen.workflows.data.models import Measure
from saanphaen.workflows.plans.content.objects.kinds import Indicator

_GROWTH: Final = re.compile(r"ขยายตัว|เติบโต|อัตรา(?:การ)?(?:เพิ่ม|เปลี่ยนแปลง)|growth")
_CHANGE: Final = re.compile(r"เพิ่มขึ้น|ลดลง|increase|decrease")
_RATES: Final = {
    Result.PER_100_000: re.compile(r"ต่อ(?:ประชากร)? ?(?:แสน|100,?000) ?(?:คน|ประชากร)?|per 100,?000"),
    Result.PER_HEAD: re.compile(r"ต่อ(?:หัว|คน)|per (?:head|capita)"),
}
# Finds words that say nothing about the subject, such as `ไม่น้อยกว่า` (at least), `อัตรา` (rate) or `ของจังหวัด` (of the
# province).
_FILLER: Final = re.compile(
    "|".join(pattern.pattern for pattern in (_GROWTH, _CHANGE, PERCENT, *_RATES.values()))
    + r"|ไม่น้อยกว่า|อัตรา|จำนวน|เฉลี่ย|ต่อปี|ปี ?\d+|และ|อย่างน้อย|"
    r"(?:ของ|ใน)?จังหวัด\S*|การ|ของ|จาก|ชาว|[\d.,()]|\b(?:of|from|the|rate|number)\b"
)
_REVENUE: Final = "รายได้"
_SYNONYMS: Final = {
    "ท่องเที่ยว": re.compile(r"นักท่องเที่ยว|ผู้(?:มา)?(?:เยี่ยม)?เยือน|\b(?:visitors?|tourists?|tourism)\b"),
    _REVENUE: re.compile(r"รายรับ|\b(?:income|revenue)\b"),
    "ประชากร": re.compile(r"\bpop(?:ulation)?\b"),
    "ครัวเรือน": re.compile(r"\bhouseholds?\b"),
    "ยากจน": re.compile(r"คนจน|ความยากจน|\bpoverty\b"),
    "ไทย": re.compile(r"\bthai\b"),
    "ต่างชาติ": re.compile(r"ต่างประเทศ|\bforeign\b"),
}


def measure_similarity(indicator: Indicator, name: str, unit: str) -> float:
    """Return from 0 to 1 how much a measure resembles an indicator, by their names or by their subjects."""
    indicator_subject = _subject(indicator.name)
    measure_subject = _subject(name)
    by_subject = (
        _overlap(indicator_subject, measure_subject)
        if indicator_subject and (_REVENUE in indicator_subject) == (_REVENUE in measure_subject)
        else 0
    )
    # A match by subject counts slightly less than one by name, and a different unit lowers the score.
    score = max(_overlap(indicator.name, name), 0.95 * by_subject)
    is_level = _infer_result(indicator.name, indicator.unit) == Result.VALUE
    return score * (0.8 if is_level and indicator.unit and unit and fold(indicator.unit) != fold(unit) else 1)


def required_result(indicator: Indicator, measure: Measure) -> Result:
    """Return the calculation, such as growth, that an indicator needs from a measure."""
    required = _infer_result(indicator.name, indicator.unit)
    is_published = required == _infer_result(measure.name, measure.unit) or PERCENT.search(
        f"{measure.name} {measure.unit}"
    )
    return Result.VALUE if is_published else required


def _infer_result(name: str, unit: str) -> Result:
    text = f"{name} {unit}".lower()
    names_growth = _GROWTH.search(text) or (_CHANGE.search(text) and PERCENT.search(text))
    if names_growth and (not unit or PERCENT.search(unit)):
        return Result.GROWTH
    return next((result for result, pattern in _RATES.items() if pattern.search(text)), Result.VALUE)


def _subject(name: str) -> str:
    """Reduce a name to what it measures, by unifying synonyms and removing filler words."""
    text = name.lower().replace("_", " ")
    for word, synonyms in _SYNONYMS.items():
        text = synonyms.sub(word, text)
    return _FILLER.sub("", text).strip()


def _overlap(first: str, second: str) -> float:
    """Return the Dice coefficient of the trigrams of two names."""
    left, right = map(_trigrams, (first, second))
    return 2 * len(left & right) / (len(left) + len(right))


def _trigrams(name: str) -> set[str]:
    text = "".join(fold(name).split())
    return {text[start : start + 3] for start in range(max(len(text) - 2, 1))}
