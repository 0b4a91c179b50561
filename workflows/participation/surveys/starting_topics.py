"""Suggests the first topics into which a consultation round's opinions can be sorted.

A suggestion becomes a real topic only when an opinion is sorted into it.
"""

from __future__ import annotations

import datetime as dt
import re
from itertools import islice
from typing import Final

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.workflows.core.text_matching import TopicMatcher
from saanphaen.workflows.participation.opinions.answers.group_commands import proposed_topic
from saanphaen.workflows.participation.opinions.rounds import Round
from saanphaen.workflows.participation.surveys.queries import current_surveys
from saanphaen.workflows.participation.surveys.questions import QuestionKind
from saanphaen.workflows.plans.content.objects.issue_numbers import numbered_issues
from saanphaen.workflows.plans.content.objects.kinds import Guideline
from saanphaen.workflows.plans.content.publication.editions import find_public_content
from saanphaen.workflows.plans.models import OpinionGroup

_MAX_TOPICS: Final = 100
_ABOUT_NEEDS: Final = re.compile("ปัญหา|ต้องการ|แก้ไข|พัฒนา|ส่งเสริม|เรื่อง|ประเด็น|ด้านใด")
"""Distinguishes a question about needs from one about the respondent, such as age or occupation."""
_AGREEMENT: Final = re.compile("(?:ไม่)?(?:เห็นด้วย|ใช่|มี|ต้องการ|แน่ใจ)|อื่น ?ๆ")


class StartingTopics:
    """The survey options and the development issues that are not yet topics of a round."""

    def __init__(self, session: Session, round_: Round, now: dt.datetime) -> None:
        samples = {
            proposed_topic(option): [option]
            for survey in current_surveys(session, round_.document, now)
            for question in survey.questions
            if question.kind is not QuestionKind.RATING and _ABOUT_NEEDS.search(question.text)
            for option in question.options
            if not _AGREEMENT.fullmatch(option)
        }
        samples = dict(islice(samples.items(), _MAX_TOPICS))
        if content := find_public_content(session, round_.document, round_.consultation.edition_number):
            # A topic keeps its name when the issues are reordered, so it has no number.
            for uid, issue in numbered_issues(content).items():
                guidelines = (guideline.body.name for guideline in content.parts(uid, Guideline))
                samples[proposed_topic(issue.name)] = [issue.name, *guidelines]
        topics = select(OpinionGroup.topic).filter_by(consultation_id=round_.id).where(OpinionGroup.topic.in_(samples))
        existing = set(session.scalars(topics))
        self.names = [name for name in samples if name and name not in existing]
        self._matcher = TopicMatcher({index: samples[name] for index, name in enumerate(self.names)})

    def likeliest(self, text: str) -> list[str]:
        """Return up to three names that are close to an opinion, the closest first."""
        return [self.names[index] for index in self._matcher.closest_topics(text)]
