"""Suggests the goals of a national or regional plan whose wording resembles a part of a provincial plan.

The goals are the nodes of a reference tree.
"""

from __future__ import annotations

import csv
import re
from collections import Counter
from collections.abc import Sequence
from functools import cache
from pathlib import Path
from typing import Final

from saanphaen.workflows.core.text_matching import TopicMatcher
from saanphaen.workflows.plans.references.models import TreeNode, TreeVersion
from saanphaen.workflows.plans.references.shipped import shipped_trees

MAX_SUGGESTIONS: Final = 3
_MAX_DESCRIPTIONS: Final = 30
_MAX_LEAD: Final = 3  # A node needs a third of the best node's votes.
_SHORTEST_WORD: Final = 5  # Shorter runs of letters match by chance.
# Finds words that suit any goal, such as `พัฒนา` (develop), `ส่งเสริม` (promote) or `จังหวัดน่าน` (Nan province).
_GENERAL_WORDS: Final = re.compile(
    r"ประเด็น(?:การพัฒนา)?ที่|โครงการ|พัฒนา|ส่งเสริม|เสริม|สร้าง|ระดับ|ศักยภาพ|ประสิทธิภาพ|บริหาร|จัดการ|ระบบ|พื้นที่|ประชาชน"
    r"|(?:ตำบล|อำเภอ|จังหวัด)\S*|การ|ความ|และ|อย่าง|เพื่อ|เป็น|ขนาด|เศรษฐกิจ|คุณภาพ|ชีวิต|ยั่งยืน|สามารถ|ประกอบ|สังคม|ให้|[\d().,]"
)


def similar_nodes(
    version: TreeVersion, nodes: Sequence[TreeNode], name: str, descriptions: Sequence[str]
) -> list[TreeNode]:
    """Return the likeliest nodes first. The name counts as much as all descriptions together."""
    shipped = shipped_trees().get(version.code)
    keywords = _keywords() if shipped and shipped.version is version else {}
    keywords_by_node = [keywords.get((version.code, node.code), "").split() for node in nodes]
    titles = [_without_general_words(f"{node.name} {node.kpi or ''}") for node in nodes]
    matcher = TopicMatcher({position: [title] for position, title in enumerate(titles)})

    def matches(text: str) -> list[int]:
        subject = _without_general_words(text)
        similar = [position for position in matcher.closest_topics(subject) if _share_word(titles[position], subject)]
        return similar + [
            position
            for position, node_keywords in enumerate(keywords_by_node)
            if any(word in text for word in node_keywords)
        ]

    texts = [text for text in descriptions if text.strip()][:_MAX_DESCRIPTIONS]
    votes = Counter(dict.fromkeys(matches(name), len(texts) or 1))
    for text in texts:
        votes.update(sorted(set(matches(text))))
    min_votes = max(votes.values(), default=0) / _MAX_LEAD
    return [nodes[position] for position, count in votes.most_common(MAX_SUGGESTIONS) if count >= min_votes]


def _share_word(title: str, text: str) -> bool:
    """Return whether the text contains `_SHORTEST_WORD` consecutive letters of a word in the title."""
    fragments = (
        word[start : start + _SHORTEST_WORD]
        for word in title.split()
        for start in range(len(word) - _SHORTEST_WORD + 1)
    )
    return any(fragment in text for fragment in fragments)


def _without_general_words(text: str) -> str:
    return _GENERAL_WORDS.sub(" ", text)


@cache
def _keywords() -> dict[tuple[str, str], str]:
    """Return unofficial search words for the shipped nodes, whose titles rarely name their subjects."""
    lines = Path(__file__).with_name("shipped_keywords.csv").read_text("utf-8").splitlines()
    return {(row["tree"], row["code"]): row["keywords"] for row in csv.DictReader(lines)}
