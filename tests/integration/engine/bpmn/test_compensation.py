"""Compensation survives a restart and runs through external workers in reverse order."""

from __future__ import annotations

from tests.support.engine.bpmn import process
from tests.support.engine.driver import Driver


def test_a_cancelled_transaction_is_undone_by_workers_after_a_restart(driver: Driver) -> None:
    builder = process("trip").start()
    inside = builder.inner().start("is").service_task("hotel", "hotel").service_task("car", "car").user_task("approve")
    inside.exclusive("x").flow_if("= approved").end("ok").at("x").otherwise().end("no", cancel="yes")
    inside.apart().service_task("un_hotel", "un_hotel").undo("hotel", "un_hotel")
    inside.apart().service_task("un_car", "un_car").undo("car", "un_car")
    builder.sub("booking", inside, transaction=True, inputs={"price": "= 10"}).end()
    builder.boundary("booking", "cancelled", cancel="yes").user_task("tell").end("e2")
    driver.deploy(builder)
    run = driver.start("trip")

    def work(kind: str, **variables: object) -> dict[str, object]:
        (job,) = driver.engine.fetch_jobs(kind, worker="w")
        driver.engine.finish_job(job.id, variables, worker="w")
        return dict(job.variables)

    work("hotel", price=20)
    work("car")
    driver.restart()
    driver.complete("approve", {"approved": False})
    assert driver.engine.fetch_jobs("un_hotel", worker="w") == []
    assert work("un_car")["price"] == 20
    driver.restart()
    assert work("un_hotel")["price"] == 20

    assert driver.open(run) == ["tell"]
    driver.complete("tell")
    assert driver.state(run) == "completed"
    assert driver.engine.verify_audit().verified


def test_hundreds_of_turns_are_undone_from_the_store(driver: Driver) -> None:
    builder = process("p").start().exclusive("in").script("do", "= n + 1", "n").exclusive("more").flow_if("= n < 250")
    builder.to("in").at("more").otherwise().user_task("wait").throw("undo", compensate="").user_task("after").end()
    builder.apart().script("un_do", "= n - 1", "n").undo("do", "un_do")
    driver.deploy(builder)
    run = driver.start("p", {"n": 0})
    driver.restart().complete("wait")

    assert driver.open(run) == ["after"]
    assert driver.variables(run) == {"n": 0}


def test_a_handler_calls_its_transaction_off_and_is_undone_first(driver: Driver) -> None:
    builder = process("p").start()
    inside = builder.inner().start("is").user_task("a").user_task("wait").end("ie")
    handler = builder.inner().start("on", signal="stop", interrupting=False).user_task("h").end("no", cancel="yes")
    handler.apart().user_task("un_h").undo("h", "un_h")
    inside.apart().user_task("un_a").undo("a", "un_a").sub("E", handler, event=True)
    builder.sub("tx", inside, transaction=True).end()
    driver.deploy(builder.boundary("tx", "cancelled", cancel="yes").user_task("tell").end("e2"))
    run = driver.start("p")
    driver.complete("a")
    driver.engine.broadcast("stop")
    for element in ("h", "un_h", "un_a"):
        driver.restart()
        driver.complete(element)

    assert driver.open(run) == ["tell"]
