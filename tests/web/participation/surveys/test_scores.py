"""Each option of a rating has its own score or none, and the results agree with a plain count."""

import io
import random
from collections import Counter
from fractions import Fraction

import pytest
from lxml import html
from openpyxl import load_workbook

from saanphaen.engine import SYSTEM
from saanphaen.workflows.participation.documents.surveys import results_report
from saanphaen.workflows.participation.surveys.commands import create_survey
from saanphaen.workflows.participation.surveys.models import Survey
from saanphaen.workflows.participation.surveys.plan_input import task_answers
from saanphaen.workflows.participation.surveys.questions import OTHER, Answer, QuestionKind, SurveyQuestion
from saanphaen.workflows.participation.surveys.replies import NewReply, store_replies
from saanphaen.workflows.participation.surveys.results import SurveyResults
from saanphaen.workflows.participation.surveys.scales import FIVE_LEVELS, propose_scores, scores_after_edit
from tests.support.core.conversions import run_conversion
from tests.support.participation.surveys import old_survey, results_of, submit
from tests.support.speedups.sampling import IN_FULL

QUESTION = "/surveys/1/questions/1"


def scores(text):
    return tuple(None if score == "-" else int(score) for score in text.split())


@pytest.mark.parametrize(
    ("options", "expected"),
    [
        ("1|2|3|4|5|ไม่ทราบ", "1 2 3 4 5 -"),
        ("๕|๔|๓|๒|๑|99", "5 4 3 2 1 -"),
        ("0|5|9|10", "0 5 9 10"),
        ("ไม่ทราบ/ไม่ตอบ|มากที่สุด|มาก|ปานกลาง|น้อย|น้อยที่สุด", "- 5 4 3 2 1"),
        ("น้อย|ปานกลาง|มาก", "1 2 3"),
        ("เหมาะสมมาก|เหมาะสมปานกลาง|เหมาะสมน้อย", "3 2 1"),
        ("ดีมาก|ดี|แย่|แย่มาก", "4 3 2 1"),
        ("1. มากที่สุด|2. มาก|3. น้อย", "3 2 1"),
        ("ดี (4)|พอใช้ (2)|0 = ไม่ทราบ", "4 2 -"),
        ("1 น้อยที่สุด|5|10 มากที่สุด", "1 5 10"),
        ("เห็นด้วย|ไม่แน่ใจ|ไม่เห็นด้วย", "3 2 1"),
        ("เห็นด้วย|ไม่เห็นด้วย|ไม่แน่ใจ", "2 1 -"),
        ("Agree|Disagree|Don’t know|N/A", "2 1 - -"),
        ("ช้า|ทันใจ", "1 2"),
        ("ไม่ทราบ", "-"),
        ("ไม่รู้สึกปลอดภัย|ปลอดภัย|ไม่แน่ใจ/ไม่ทราบ", "1 2 -"),
        ("ไม่ตอบโจทย์|พอได้|ไม่ตอบ", "1 2 -"),
        ("ไม่ทราบ|ทราบบ้าง|ทราบดี", "1 2 3"),
        ("10|9|8|7|6|5|4|3|2|1|0|ข้าม|99", "10 9 8 7 6 5 4 3 2 1 0 - -"),
        ("1|2|3|4|5|6|มากที่สุด", "1 2 3 4 5 6 7"),
        ("น้อยที่สุด|น้อย|ปานกลาง|ค่อนข้างมาก|มาก|มากที่สุด|ไม่เคยใช้", "1 2 3 4 5 6 -"),
        ("5 (มากที่สุด)|4) มาก|3: ปานกลาง|น้อย = 2|น้อยที่สุด 1", "5 4 3 2 1"),
        ("พอใจมาก|พอใจ|ไม่พอใจ", "3 2 1"),
        ("สูง|ปานกลาง|ต่ำ", "3 2 1"),
        ("ควรปรับปรุง|พอใช้|ดี|ดีมาก|อื่น ๆ (ระบุ)", "1 2 3 4 -"),
        ("Good|Fair|Poor|Other", "3 2 1 -"),
    ],
)
def test_proposed_scores(options, expected):
    assert propose_scores(tuple(options.split("|"))) == scores(expected)


@pytest.mark.parametrize(
    ("before", "stored", "after", "expected"),
    [
        ("น้อย|มาก", "1 2", "น้อย|มาก|ปานกลาง", "1 3 2"),
        ("น้อย|มาก", "0 10", "น้อย|มาก|ไม่ทราบ", "0 10 -"),
        ("มาก|น้อย", "2 1", "ทันใจ|ช้า", "2 1"),
        ("ทันใจ|ช้า", "2 1", "ช้า|ทันใจ", "1 2"),
    ],
)
def test_scores_follow_edited_options(before, stored, after, expected):
    assert scores_after_edit(tuple(before.split("|")), scores(stored), tuple(after.split("|"))) == scores(expected)


def outputs(office, planner):
    """Return the pages, the task's summary and the report as one text, and the workbook's last two figures."""
    with office.engine.reading() as read:
        summary = task_answers(read.session, [read.session.get(Survey, 1)])["summary"]
    report = results_report("", [("", results_of(office))], office.clock.now().date())
    pages = [html.fromstring(planner.get(url).text).find(".//main") for url in ("/surveys/1", "/surveys/1/results/1")]
    book = load_workbook(io.BytesIO(planner.get("/surveys/1/results.xlsx").data))
    texts = [*(page.text_content() for page in pages), summary, str(report)]
    return [" ".join(text.split()) for text in texts], {row[-2:] for row in list(book.worksheets[0].values)[1:]}


@pytest.mark.both_databases
def test_a_changed_average_is_hidden_until_a_planner_confirms_the_scores(office, planner):
    old_survey(office.engine, office.unit)
    run_conversion(office.engine, "rating_scores")
    (task,) = office.engine.tasks(process_id="survey-scores")
    url = f"/tasks/{task.id}"
    assert all(text in planner.get(url).text for text in ("5 (5) · ไม่ทราบ (ไม่มีคะแนน)", "4.00 / 6", "2.00 / 5"))
    assert submit(planner, QUESTION, text="พอใจถนนเพียงใด").status_code == 303
    texts, figures = outputs(office, planner)
    assert (figures, [text for text in texts if "4.00" in text or "2.00" in text]) == ({(None, 3)}, [])

    assert submit(planner, url, "//form[@data-draft]").status_code == 303

    texts, figures = outputs(office, planner)
    assert figures == {(2, 3)}
    assert all("2.00" in text and "คำตอบที่ไม่มีคะแนน 3" in text for text in texts)


def test_an_average_that_stays_or_was_never_shown_gets_no_task(office):
    old_survey(office.engine, office.unit, FIVE_LEVELS, (1, 2, 3, 4, 5))
    old_survey(office.engine, office.unit, chosen=(1, 2, 3, 4, 5))
    old_survey(office.engine, office.unit, chosen=(1, 6))
    assert office.engine.tasks(process_id="survey-scores") == []


def test_the_editor_shows_and_changes_the_scores_of_an_answered_rating(office, planner):
    old_survey(office.engine, office.unit, ("ช้า", "ทันใจ", "ข้าม"), (1, 1, 2, 3, 3))
    assert html.fromstring(planner.get(QUESTION).text).xpath("//input[starts-with(@name, 'score_')]/@value") == [*"123"]
    refused = submit(planner, QUESTION, score_1="ศูนย์", text="บริการเร็วเพียงใด")
    assert (refused.status_code, "บริการเร็วเพียงใด" in refused.text) == (422, True)

    submit(planner, QUESTION, score_1="0", score_2="9", score_3="", options="ช้า\nทันใจ\nข้าม\nไม่ทราบ")

    results = results_of(office)
    tally = results.total(results.questions[0])
    assert (tally.question.scores, str(tally.average), tally.unrated) == ((0, 9, None, None), "3.00", 2)


def random_questionnaire(dice):
    """Return questions, and the score of each rating's label as a reader would give it."""
    questions, worth = [], {}
    for key in dice.sample((1, 2, 11, 12, 21), 4):
        kind = dice.choice((QuestionKind.RATING, QuestionKind.RATING, QuestionKind.SINGLE, QuestionKind.MULTIPLE))
        levels, lowest = dice.choice(((FIVE_LEVELS, 1), (tuple("12345"), 1), (tuple(map(str, range(11))), 0)))
        options = [*levels, *dice.sample(("ไม่ทราบ", "ไม่เคยใช้บริการ"), dice.randrange(3))]
        dice.shuffle(options)
        questions.append(SurveyQuestion(key, f"ข้อ {key}", kind, tuple(options), has_other=True))
        worth[key] = {label: lowest + step for step, label in enumerate(levels)} if kind == "rating" else {}
    return questions, worth


def random_reply(dice, number, questions):
    answers = {
        question.key: Answer(
            tuple(
                dice.sample(range(len(question.options) + 1), dice.randint(1, 3) if question.kind == "multiple" else 1)
            )
        )
        for question in questions
        if dice.random() < 0.8
    }
    return NewReply(
        str(number), answers, dice.choice(("5501", "5502", "5503", "")), dice.choice(("local", "civil", ""))
    )


def assert_counts(tally, replies, worth):
    question = tally.question
    chosen = [option for reply in replies for option in reply.answers[question.key].options]
    points = [worth[label] for option in chosen if option != OTHER and (label := question.options[option - 1]) in worth]
    assert (tally.answered, +Counter(tally.counts)) == (len(replies), Counter(chosen))
    assert len(replies) >= 5
    assert tally.unrated == (len(replies) - len(points) if worth else 0)
    assert (tally.average is None) == (not points)
    if points:
        assert tally.average * 100 == int(Fraction(100 * sum(points), len(points)) + Fraction(1, 2))
    for option in tally.ranked:
        assert tally.percent(option) * 10 == int(Fraction(1000 * chosen.count(option), len(replies)) + Fraction(1, 2))


@pytest.mark.both_databases
def test_results_agree_with_an_independent_count(office):
    for seed in range(500 if IN_FULL else 30):
        dice = random.Random(seed)
        questions, worth = random_questionnaire(dice)
        counted = {False: [], True: []}
        with office.engine.unit_of_work(SYSTEM) as uow:
            survey = create_survey(uow, office.unit, "สำรวจ", questions)
            for number, (invited, held) in enumerate(((False, ""), (True, ""), (False, "flood"))):
                replies = [random_reply(dice, (number, key), questions) for key in range(dice.choice((3, 8, 70)))]
                store_replies(uow, survey, replies, invited=invited, held=held)
                counted[invited] += [] if held else replies
            for invited, replies in counted.items():
                results = SurveyResults(uow.session, survey, invited=invited)
                assert results.replies == len(replies), seed
                for question in results.questions:
                    assert_question(results, question, replies, worth[question.key])


def assert_question(results, question, replies, worth):
    answered = [reply for reply in replies if question.key in reply.answers]
    total = results.total(question)
    assert (total is None) == (len(answered) < 5)
    if total:
        assert_counts(total, answered, worth)
    for axis, table in zip(("district", "sector"), results.breakdown(question), strict=True):
        for code, tally in table.items():
            group = [
                reply for reply in answered if (getattr(reply, axis) if getattr(reply, axis) in table else "") == code
            ]
            assert_counts(tally, group, worth)
