"""The rehearsal API tests a diagram with scripted answers, messages, signals and simulated time."""

from __future__ import annotations

import datetime as dt

import pytest

from saanphaen.engine import BpmnError, InstanceState, NotFound, Rehearsal
from tests.support.engine.bpmn import process

ORDER = (
    process("order")
    .start()
    .user_task("approve")
    .service_task("pay", type="payments")
    .exclusive("ok")
    .flow_if("= paid")
    .catch("goods", message="delivered", key_="= order")
    .catch("wait", timer="P2D")
    .end("done")
    .at("ok")
    .otherwise()
    .end("unpaid")
    .boundary("pay", "refused", error="no-money")
    .end("poor")
)


def test_a_run_goes_as_far_as_it_is_answered_and_tells_its_way() -> None:
    play = Rehearsal(ORDER.file(), answers={"payments": lambda seen: {"paid": seen["amount"] < 10}})

    play.start({"amount": 5, "order": "7"})
    assert (play.waiting, [task.element_id for task in play.tasks]) == (["approve"], ["approve"])
    play.complete("approve", {"approved": True})
    assert play.waiting == ["goods"]
    play.send("delivered", "7", {"weight": 3})
    assert play.forward(days=1).state is InstanceState.ACTIVE
    play.forward(days=1)

    assert play.state is InstanceState.COMPLETED
    assert play.visited == ["start", "approve", "pay", "ok", "goods", "wait", "done"]
    assert play.variables == {"amount": 5, "order": "7", "approved": True, "paid": True, "weight": 3}
    play.close()


def test_what_has_no_answer_is_completed_as_it_is_when_asked_for() -> None:
    refused = Rehearsal(ORDER.file(), automatic=True, answers={"pay": BpmnError("no-money")}).start()
    unpaid = Rehearsal(ORDER.file(), automatic=True).start({"paid": False})

    assert refused.visited[-2:] == ["refused", "poor"]
    assert unpaid.visited[-1] == "unpaid"


def test_a_message_or_signal_may_begin_the_run() -> None:
    heard = process("heard").start(signal="go").user_task("act").end()

    play = Rehearsal(heard.file())
    with pytest.raises(NotFound):
        _ = play.state

    assert play.signal("go").waiting == ["act"]
    with pytest.raises(NotFound, match="act"):
        play.complete("other")


def test_time_stops_on_its_way_at_whatever_falls_due() -> None:
    slow = (
        process("slow")
        .start()
        .user_task("act")
        .end()
        .boundary("act", "late", interrupting=False, timer="P1D")
        .catch("pause", timer="P1D")
        .user_task("ask")
        .end("asked")
    )
    play = Rehearsal(slow.file()).start()
    begun = play.now

    play.until(begun + dt.timedelta(days=9))

    assert play.now == begun + dt.timedelta(days=9)
    assert play.tasks[-1].created_at == begun + dt.timedelta(days=2)
    assert play.until(begun).now == begun + dt.timedelta(days=9), "it never goes back"


def test_processes_that_are_called_may_stand_beside() -> None:
    inner = process("inner").start().catch("wait", message="come", key_="= 1").end()

    play = Rehearsal(process("outer").start().call("call", "inner").end().file(), beside=[inner.file()]).start()

    with play.engine.reading() as read:
        (awaited,) = read.messages.awaited()
    assert (awaited.kind, awaited.name, awaited.correlation_key, awaited.element_id) == ("message", "come", "1", "wait")


def test_an_answer_is_worked_out_of_what_a_person_sees() -> None:
    builder = process("p").start().user_task("sign", each="= names", item="name", collect="signed", result="= by").end()
    play = Rehearsal(builder.file(), answers={"sign": lambda seen: {"by": seen["name"]}})

    assert play.start({"names": ["ก", "ข"]}).variables["signed"] == ["ก", "ข"]
