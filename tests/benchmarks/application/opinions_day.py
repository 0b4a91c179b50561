"""Simulates a planner who sorts and answers public comments (opinions), and counts the actions needed.

Each link, checkbox, input and button counts as an action. Reading and thinking are not measured. Of every thirty
opinions, 18 refer to a project, 6 belong to campaigns, 5 are selected one by one, and 1 gets an individual answer.
"""

from __future__ import annotations

import datetime as dt
import random
from collections.abc import Sequence
from http import HTTPStatus
from typing import Final
from urllib.parse import urlencode

import lxml.html

from saanphaen.web.core.text.labels import SECTORS
from saanphaen.workflows.participation.opinions.register import NewOpinion
from saanphaen.workflows.plans.content.objects.values import Kind
from saanphaen.workflows.plans.states import OpinionChannel
from tests.benchmarks.served import Browser, NotServed
from tests.benchmarks.workloads import content_plans
from tests.benchmarks.workloads.opinions_round import DECLINING_ANSWER

CAMPAIGNS: Final = ("ห้องปลอดฝุ่น", "รถรับส่งนักเรียน")
_THEMES: Final = ("สุนัขจรจัด", "สัญญาณโทรศัพท์", "ราคาลำไย", "หนี้นอกระบบ", "สนามเด็กเล่น")
_INDIVIDUAL_TOPIC: Final = "เรื่องเฉพาะราย"
# The themes of thirty opinions. An empty theme stands for an opinion about a project.
_MIX: Final = (*[""] * 18, *CAMPAIGNS * 3, *_THEMES, _INDIVIDUAL_TOPIC)


def generate_opinions(count: int, projects: int, at: dt.datetime) -> list[NewOpinion]:
    """Generate opinions with distinct texts in the proportions of `_MIX`. Each campaign is a tenth of them."""
    rng = random.Random(2577)
    submission_methods = list(OpinionChannel)
    sectors = list(SECTORS)
    opinions: list[NewOpinion] = []
    for number in range(count):
        theme = _MIX[number % len(_MIX)]
        project = rng.randrange(projects)
        opinions.append(
            NewOpinion(
                text=(
                    f"ขอให้ดูแล{theme} บ้านเลขที่ {number} {content_plans.random_project_name(rng)}"
                    f" และ{content_plans.random_project_name(rng)}"
                ),
                about=None if theme else content_plans.uid(Kind.PROJECT, project),
                on_what="" if theme else f"โครงการที่ {project + 1}",
                way=rng.choice(submission_methods),
                sector=rng.choice(sectors),
                channel="list",
                given_at=at,
            )
        )
    return opinions


class SimulatedPlanner:
    """A simulated planner who opens the pages of a consultation round and submits their forms."""

    def __init__(self, browser: Browser, plan: str) -> None:
        self._browser = browser
        self.round_url = f"/plans/{plan}/opinions/1"
        self.action_count = 0
        self.answers = 0
        self.open(self.round_url)

    def open(self, url: str, **query: str) -> None:
        """Follow a link, or search.

        Raises:
            NotServed: The response status is not 200.
        """
        response = self._browser.get(f"{url}?{urlencode(query)}" if query else url)
        if response.status != HTTPStatus.OK:
            raise NotServed(f"Expected the page {url}, but the answer was {response.status}.")
        self._page = response.text
        self.action_count += 1 + len(query)

    def find_all(self, xpath: str) -> list[str]:
        """Return the matches of an XPath expression on the current page."""
        return [str(node) for node in lxml.html.fromstring(self._page).xpath(xpath)]

    def send(self, form_condition: str, opinion_ids: Sequence[str] = (), **fields: str) -> None:
        """Fill in and submit the form that matches an XPath condition, and follow the redirect.

        Raises:
            NotServed: The server rejected the form.
        """
        (form,) = lxml.html.fromstring(self._page).xpath(f"//form[{form_condition}]")
        response = self._browser.post(form.action, {**dict(form.form_values()), **fields, "opinion": opinion_ids})
        if response.status != HTTPStatus.SEE_OTHER:
            raise NotServed(f"Expected {form.action} to accept its form, but the answer was {response.status}.")
        self.action_count += len(fields) + len(opinion_ids)
        self.open(response.location)

    def answer(self, **extra_fields: str) -> None:
        """Answer the opinions on the current page, with a different reason each time."""
        self.answers += 1
        self.send(
            "@id='answer'",
            disposition=DECLINING_ANSWER.disposition,
            reason=f"{DECLINING_ANSWER.reason} ({self.answers})",
            **extra_fields,
        )

    def sort_in_bulk(self) -> None:
        """Group the opinions by the project they refer to, and collect each campaign with a search."""
        self.open(f"{self.round_url}/sort")
        self.send("contains(@action, '/by-object')")
        register = f"{self.round_url}/register"
        self.open(register)
        for campaign in CAMPAIGNS:
            self.open(register, q=campaign)
            # `put` is the control that moves the selected opinions into a topic.
            self.send(".//*[@id='put']", all=self.find_all("//*[@id='all']/@value")[0], topic=campaign)

    def answer_all(self) -> None:
        """Sort and answer everything."""
        self.sort_in_bulk()
        # The group "-" lists the opinions that have no topic yet.
        self.open(f"{self.round_url}/register", group="-")
        while theme := next(filter(self._opinion_ids_containing, _THEMES), None):
            self.send(".//*[@id='put']", self._opinion_ids_containing(theme), topic=theme)
        self.open(self.find_all("//*[@data-opinion]//@href")[0])
        while self.find_all("//form[@id='answer']//*[@id='topic']"):
            self.answer(topic=_INDIVIDUAL_TOPIC)
        while self.find_all("//form[@id='answer']"):
            self.answer()

    def _opinion_ids_containing(self, text: str) -> list[str]:
        return self.find_all(f"//*[@data-opinion][contains(., '{text}')]/input/@value")
