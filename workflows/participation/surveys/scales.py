"""Knows the usual rating scales, by which the importer recognises ratings and every rating gets its scores."""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from collections.abc import Set as AbstractSet
from functools import lru_cache
from os.path import commonprefix
from typing import Final, TypeAlias

from saanphaen.workflows.core.thai import comparison_key

Scores: TypeAlias = tuple[int | None, ...]
"""The score of each option. An option without one, such as "don't know", is left out of the average."""

FIVE_LEVELS: Final = ("น้อยที่สุด", "น้อย", "ปานกลาง", "มาก", "มากที่สุด")
SCALES: Final = (
    FIVE_LEVELS,
    *(tuple(word + level for level in FIVE_LEVELS) for word in ("พอใจ", "พึงพอใจ", "เห็นด้วย", "สำคัญ")),
    *(("ไม่เห็นด้วยอย่างยิ่ง", "ไม่เห็นด้วย", middle, "เห็นด้วย", "เห็นด้วยอย่างยิ่ง") for middle in ("ไม่แน่ใจ", "เฉย ๆ")),
    ("ควรปรับปรุง", "พอใช้", "ดี", "ดีมาก"),
    ("ควรปรับปรุง", "พอใช้", "ปานกลาง", "ดี", "ดีมาก"),
    ("Strongly disagree", "Disagree", "Neutral", "Agree", "Strongly agree"),
    ("Very dissatisfied", "Dissatisfied", "Neutral", "Satisfied", "Very satisfied"),
    ("Very poor", "Poor", "Fair", "Good", "Very good", "Excellent"),
    *(tuple(map(str, range(low, high + 1))) for high in (5, 10) for low in (1, 0)),
)
"""Each scale from its lowest level to its highest."""
# These only show a rating's direction. In an imported file, their words do not make a column a rating.
_ORDERED_WORDS: Final = (
    *((f"ไม่{word}มาก", f"ไม่{word}", "เฉย ๆ", word, f"{word}มาก") for word in ("พอใจ", "พึงพอใจ")),
    ("ต่ำมาก", "ต่ำ", "ปานกลาง", "สูง", "สูงมาก"),
)
_NUMBERED_LEVELS: Final = (
    re.compile(r"(?P<number>10|\d) ?\((?P<name>\D+)\)"),  # "4 (good)"
    re.compile(r"(?P<number>10|\d) ?[-=.:)]? ?(?P<name>[^\d\W].*)"),  # "4 = good"
    re.compile(r"(?P<name>.*?[^\d ]) ?\((?P<number>10|\d)\)"),  # "good (4)"
    re.compile(r"(?P<name>\D+?)(?: ?[=:] ?| )(?P<number>10|\d)"),  # "good = 4" or "good 4"
)
# Matches an answer that gives no rating, without its spaces: `ไม่ทราบ/ไม่ตอบ` (don't know/no answer) or `noopinion`,
# but not `ไม่รู้สึกปลอดภัย` (I do not feel safe).
_NOT_RATED: Final = re.compile(
    r"(?:ไม่แน่ใจ(?:\W|หรือ))?(?:ไม่(?:ทราบ|(?:รู้|ตอบ)(?=$|[/,(]|หรือ)|ประสงค์|ขอตอบ|ระบุ|เกี่ยวข้อง|มีข้อมูล"
    r"|(?:มี|แสดง|ออก)ความ(?:คิด)?เห็น|(?:เคย|ได้)(?:ใช้|รับ)บริการ|สามารถประเมิน)"
    r"|ประเมินไม่ได้|don.?tknow|donotknow|noopinion|notapplicable|อื่น).*|n/a|others?(?:\W.*)?"
)
_UNSURE: Final = frozenset({"ไม่แน่ใจ", "notsure", "unsure"})  # a level only if it stands between other levels
_MISSING_CODES: Final = frozenset({"9", "99"})  # what typists enter for an unanswered question
_MAX_SCORE_DIGITS: Final = 6
SCORES: Final = range(10**_MAX_SCORE_DIGITS)
_SCALE_KEYS: Final = tuple(tuple(map(comparison_key, scale)) for scale in SCALES)
_ORDERS: Final = (*_SCALE_KEYS, *(tuple(map(comparison_key, words)) for words in _ORDERED_WORDS))
# The scales that end in a superlative or a round number, and so have no room for a further level.
_CLOSED_SCALES: Final = tuple(set(keys) for keys in _SCALE_KEYS if keys[-1].endswith(("ที่สุด", "อย่างยิ่ง", "5", "10")))


def without_number(text: str) -> str:
    """Return a level's name without the number beside it."""
    return match["name"] if (match := _numbered_level(text)) else text


def level_name(text: str) -> str:
    """Return the key by which a level is compared. It has no number beside the name."""
    return comparison_key(without_number(text))


def rated_levels(names: AbstractSet[str]) -> set[str]:
    """Return the names without those that give no rating."""
    levels = {name for name in names if not _NOT_RATED.fullmatch(name)}
    # Beside "ทราบดี" (I know it well), "ไม่ทราบ" is the lowest level.
    levels |= {name for name in names - levels if any(level.startswith(name.removeprefix("ไม่")) for level in levels)}
    is_one_to_five = set("345") <= levels - _MISSING_CODES <= set("12345")
    return levels - _MISSING_CODES if is_one_to_five else levels


def scale_of(levels: AbstractSet[str]) -> tuple[str, ...] | None:
    """Return the first scale that has all these levels."""
    return next((scale for scale, keys in zip(SCALES, _SCALE_KEYS, strict=True) if levels <= set(keys)), None)


@lru_cache(maxsize=256)
def propose_scores(options: tuple[str, ...]) -> Scores:
    """Return the likely scores of a rating's options.

    Levels with numbers score those numbers. Others score from 1 upwards, in the order of a known scale or else as they
    are listed. Numbers that run against the words, as in "1. มากที่สุด", only number the list.
    """
    names = [level_name(option) for option in options]
    levels = rated_levels(set(names))
    rated = [index for index, name in enumerate(names) if name in levels]
    rated = [index for index in rated if names[index] not in _UNSURE or index not in (rated[0], rated[-1])]
    rated = _within_scale({index: options[index] for index in rated})
    ranks = _known_ranks([names[index] for index in rated])
    numbers = [number for index in rated if (number := _number_of(options[index])) is not None]
    has_numbers = len(set(numbers)) == len(rated)
    if has_numbers and (ranks is None or (numbers[0] < numbers[-1]) == (ranks[0] < ranks[-1])):
        ranks = numbers
    scores = dict(zip(rated, ranks or range(1, len(rated) + 1), strict=True))
    return tuple(scores.get(index) for index in range(len(options)))


def scores_after_edit(before: tuple[str, ...], scores: Scores, after: tuple[str, ...]) -> Scores:
    """Return the scores of edited options. Scores that a person chose stay with their options, even if reworded."""
    proposed = propose_scores(after)
    kept = dict(zip(before, scores, strict=True))
    reworded = {
        new: kept[old]
        for old, new, old_proposal, new_proposal in zip(before, after, propose_scores(before), proposed, strict=False)
        if old not in after and new not in before and (old_proposal is None) == (new_proposal is None)
    }
    is_only_reworded = len(before) == len(after) and all(
        old == new or new in reworded for old, new in zip(before, after, strict=False)
    )
    explains_itself = _known_ranks(list(map(level_name, after))) or any(_number_of(option) for option in after)
    if scores == propose_scores(before) and (explains_itself or not is_only_reworded):
        return proposed
    return tuple((reworded | kept).get(option, score) for option, score in zip(after, proposed, strict=True))


def _within_scale(options: Mapping[int, str]) -> list[int]:
    """Return the indexes without those of the options before or after a whole scale, such as "skip" after 0 to 10."""
    numbers = {index: str(number) for index, text in options.items() if (number := _number_of(text)) not in (None, 99)}
    keys = numbers or {index: level_name(text) for index, text in options.items()}
    present = set(keys.values())
    for scale in _CLOSED_SCALES:
        if scale == present or (scale < present and not numbers):
            inside = [index for index, key in keys.items() if key in scale]
            return [index for index in options if inside[0] <= index <= inside[-1]]
    return list(options)


def _numbered_level(text: str) -> re.Match[str] | None:
    return next((match for pattern in _NUMBERED_LEVELS if (match := pattern.fullmatch(text))), None)


def _number_of(option: str) -> int | None:
    if option.isdecimal() and len(option) <= _MAX_SCORE_DIGITS:
        return int(option)
    return int(match["number"]) if (match := _numbered_level(option)) else None


def _known_ranks(names: Sequence[str]) -> list[int] | None:
    """Return each level's rank from 1, or None unless two levels of a known scale show which end is the highest."""
    # The stem is a word such as "เหมาะสม" in "เหมาะสมมาก" and "เหมาะสมน้อย".
    stem = commonprefix(list(names))  # noqa: RUF071 (these are not paths)
    spellings = (names, [name.removeprefix(stem) for name in names])
    matches = ([scale.index(name) for name in spelt if name in scale] for spelt in spellings for scale in _ORDERS)
    places = max(matches, key=len)
    if len(set(places)) <= 1:
        return None
    if len(set(places)) == len(names):
        return [sorted(places).index(place) + 1 for place in places]
    upwards = list(range(1, len(names) + 1))
    return upwards[::-1] if places[0] > places[-1] else upwards
