"""English interface texts and emails use the standard term for each concept."""

from __future__ import annotations

import re
from pathlib import Path

import pytest

from saanphaen.web.release.translations import catalogue_files, read_catalogue

EMAILS = Path(__file__).resolve().parents[2] / "web" / "notifications" / "texts"
PLACEHOLDER = re.compile(r"\{\w+\}|%\(\w+\)[sd]")
USE_INSTEAD = {
    r"anew": "again",
    r"days? off": "holiday",
    r"e-mails?": "email",
    r"for good": "permanently",
    r"(go|goes|went) on": "continue",
    r"ladders?": "escalation policy",
    r"(lay|laid) aside": "set aside",
    r"mend(s|ed|ing)?": "fix",
    r"re-issue[sd]?": "reschedule",
    r"rungs?": "level",
    r"second step": "two-factor authentication",
    r"stands? (in|here|there|below|above)": "is, or appears",
    r"take[ns]? (it )?back": "undo, withdraw or reopen",
    r"take[ns]? (it )?in": "import or accept",
    r"take[ns]? (it )?out": "remove",
    r"take (a|the|this) task": "claim",
    r"veil(s|ed)?": "mask",
    r"you are told": "you are notified",
}


def _better_words(text):
    words = PLACEHOLDER.sub("…", text)
    return [better for pattern, better in USE_INSTEAD.items() if re.search(rf"\b{pattern}\b", words, re.IGNORECASE)]


def test_interface_texts_and_emails_use_standard_words():
    ids = [message.id for path in catalogue_files() for message in read_catalogue(path)]
    texts = [text for one in ids for text in ([one] if isinstance(one, str) else one)]
    emails = [path.read_text("utf-8") for path in EMAILS.glob("*.en.txt")]

    assert texts
    assert emails
    assert {text: better for text in (*texts, *emails) if (better := _better_words(text))} == {}


@pytest.mark.parametrize(
    ("text", "better"),
    [("Rungs skip days off.", ["holiday", "level"]), ("Amend the draft", []), ("Level %(rung)s of {ladder}", [])],
)
def test_only_whole_words_outside_placeholders_are_reported(text, better):
    assert _better_words(text) == better
