"""Exports and anonymises as an administrator who says that every doubtful passage is about the person."""

from __future__ import annotations

import json

from saanphaen.web.administration.privacy.anonymisation import anonymise
from saanphaen.web.administration.privacy.exports import export
from saanphaen.web.administration.privacy.mentions import find_mentions


def _all_yes(mentions):
    return {question.passage.key: True for question in mentions.questions(for_erasure=False)}


def erase_all(uow, subject, *, reason):
    return anonymise(uow, subject, reason=reason, answers=_all_yes(find_mentions(uow, subject)))


def export_all(read, subject):
    mentions = find_mentions(read, subject)
    return json.loads("".join(export(read.session, subject, read.now, mentions=mentions, answers=_all_yes(mentions))))
