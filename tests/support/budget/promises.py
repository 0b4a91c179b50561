"""A published promise to test on: an accepted opinion has raised the weir's budget from 2 to 10.8 million baht."""

from dataclasses import replace

from saanphaen.workflows.participation.opinions.answers.effects import add_effect
from saanphaen.workflows.participation.opinions.answers.lost_effects import explain_losses
from saanphaen.workflows.plans.content import commands
from saanphaen.workflows.plans.content.objects.values import Money
from saanphaen.workflows.plans.models import Effect
from tests.support.participation.opinions import WEIR, enter_opinions, group_opinions, round_transaction, uid_of
from tests.support.plans.drafting import LAMPANG
from tests.support.plans.writing import content_of

BEFORE = 2_000_000
PROMISED = 10_800_000
WHY = "กรอบวงเงินถูกปรับลด"


def set_budget(product, baht, project=WEIR):
    activity = content_of(product).subtree(uid_of(product, project))[1]
    with round_transaction(product) as (uow, _round):
        body = replace(activity.body, money=(Money(year=2028, satang=100 * baht),))
        commands.change(uow, LAMPANG, activity.uid, body, revision=activity.revision)


def publish_effect(product, opinions=(), *others, **effect):
    """Accept a topic with an effect and publish the round with edition 2; returns the topic's id."""
    group = group_opinions(product, "ฝาย", opinions or enter_opinions(product, "ขอเพิ่มงบฝาย"), "accepted", "ปรับให้แล้ว")
    with round_transaction(product) as (uow, round_):
        for effect_fields in (*others, effect):
            add_effect(uow, round_, Effect(group_id=group, **effect_fields))
    product.clock.advance(days=11)
    product.act(LAMPANG, "hold_meeting", {"held_on": product.day(), "summary": "สรุป"})
    product.act(LAMPANG, "answer")
    product.act(LAMPANG, "amend_draft", {"edition": 2})
    product.act(LAMPANG, "publish_answers", {}, "publish")
    return group


def promise(product, opinions=()):
    set_budget(product, PROMISED)
    return publish_effect(product, opinions, kind="changed", uid=uid_of(product, WEIR))


def resolve(product, outcome):
    meeting = {"meeting_no": "1/2569", "meeting_date": product.day(), "comment": "มติที่ประชุม"}
    product.act(LAMPANG, "committee_resolution", meeting, outcome)


def sign(product, outcome="sign"):
    letter = {"letter_no": "ลป 0017.2/1", "letter_date": product.day(), "comment": "ส่งเอกสารตามมา"}
    product.act(LAMPANG, "sign_submission", letter, outcome)


def submit(product, edition, step="amend"):
    product.act(LAMPANG, step, {"edition": edition, "substance_changed": False, "comment": "ปรับตามมติ"})


def explain(product, group, edition, reason=WHY, **more):
    with round_transaction(product) as (uow, round_):
        explain_losses(uow, round_, group, reason, edition=edition, **more)
