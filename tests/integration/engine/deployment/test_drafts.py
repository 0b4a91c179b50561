"""Process drafts keep all edits, need a second person to deploy, and take effect only on their date."""

from __future__ import annotations

import datetime as dt
from concurrent.futures import ThreadPoolExecutor
from threading import Event

import pytest
from sqlalchemy import select, text

from saanphaen.engine import (
    Actor,
    ApprovedDrafts,
    DeploymentRejected,
    Draft,
    DraftChanged,
    DraftNotEditable,
    DraftNotFound,
    DraftOvertaken,
    DraftState,
    InvalidArgument,
    LimitExceeded,
    NotAuthorized,
    StateConflict,
)
from saanphaen.engine.drafts.proposals import Proposals
from saanphaen.engine.drafts.undo import MAX_UNDO_STEPS
from saanphaen.engine.store import DraftPastRow
from tests.support.engine.bpmn import Builder, bundle, process
from tests.support.engine.driver import Driver

ANONG, BOON = Actor("anong"), Actor("boon")


def _approval(*, steps: int = 1, broken: bool = False) -> Builder:
    built = process("approval").start()
    for number in range(steps):
        built = built.user_task(f"step_{number}")
    return built if broken else built.end()


def _begin(driver: Driver, built: Builder | None = None) -> Draft:
    with driver.engine.unit_of_work(ANONG) as uow:
        return uow.drafts.create((built or _approval()).file(), title="ขั้นตอนใหม่")


def _propose(driver: Driver, draft: Draft, effective_at: dt.datetime | None = None) -> Draft:
    with driver.engine.unit_of_work(ANONG) as uow:
        return uow.proposals.propose(draft.id, revision=draft.revision, note="เพิ่มขั้นตอน", effective_at=effective_at)


def test_a_draft_of_a_version_holds_its_files_and_a_layout(driver: Driver) -> None:
    deployed = driver.deploy(_approval()).definitions[0]

    with driver.engine.unit_of_work(ANONG) as uow:
        draft = uow.drafts.begin_from(deployed.id, title="แก้ไข")
        files = uow.drafts.files(draft.id)

    assert (draft.process_id, draft.base_id, draft.revision) == ("approval", deployed.id, 1)
    assert b"BPMNShape" in files[deployed.file]


def test_a_stale_save_is_refused_and_writes_nothing(driver: Driver) -> None:
    draft = _begin(driver)
    name = next(iter(_approval().file()))
    theirs = _approval(steps=2).file()[name]
    with driver.engine.unit_of_work(BOON) as uow:
        uow.drafts.save(draft.id, {name: theirs}, revision=draft.revision)

    with pytest.raises(DraftChanged) as refused, driver.engine.unit_of_work(ANONG) as uow:
        uow.drafts.save(draft.id, {name: _approval(steps=3).file()[name]}, revision=draft.revision)

    assert refused.value.facts["by"] == "boon"
    with driver.engine.reading() as read:
        assert read.drafts.files(draft.id)[name] == theirs


def test_who_works_at_another_file_is_not_disturbed(driver: Driver) -> None:
    draft = _begin(driver)
    name = next(iter(_approval().file()))
    mine = _approval(steps=2).file()[name]
    with driver.engine.unit_of_work(BOON) as uow:
        uow.drafts.save(draft.id, {"ask.form": b"{}"}, revision=draft.revision)

    with driver.engine.unit_of_work(ANONG) as uow:
        saved = uow.drafts.save(draft.id, {name: mine}, revision=draft.revision)
    with pytest.raises(DraftChanged), driver.engine.unit_of_work(ANONG) as uow:
        uow.drafts.save(draft.id, {name: mine, "ask.form": b"[]"}, revision=draft.revision)

    assert saved.revision == draft.revision + 2
    with driver.engine.reading() as read:
        assert read.drafts.files(draft.id) == {name: mine, "ask.form": b"{}"}


def test_a_file_that_somebody_took_out_is_not_brought_back_by_a_stale_save(driver: Driver) -> None:
    draft = _begin(driver)
    with driver.engine.unit_of_work(BOON) as uow:
        seen = uow.drafts.save(draft.id, {"ask.form": b"{}"}, revision=draft.revision)
        gone = uow.drafts.save(draft.id, {"ask.form": None}, revision=seen.revision)

    with pytest.raises(DraftChanged), driver.engine.unit_of_work(ANONG) as uow:
        uow.drafts.save(draft.id, {"ask.form": b"[]"}, revision=seen.revision)
    with driver.engine.unit_of_work(ANONG) as uow:
        left = uow.drafts.files(draft.id)
        uow.drafts.save(draft.id, {"ask.form": b"[]"}, revision=gone.revision)  # who knows that it is gone may

        assert "ask.form" not in left
        assert uow.drafts.files(draft.id)["ask.form"] == b"[]"


def test_files_are_added_and_taken_out(driver: Driver) -> None:
    draft = _begin(driver)

    with driver.engine.unit_of_work(ANONG) as uow:
        one = uow.drafts.save(draft.id, {"ask.form": b"{}"}, revision=1, title="  ชื่อ   ใหม่ ")
        two = uow.drafts.save(draft.id, {"ask.form": None}, revision=2)
        left = uow.drafts.files(draft.id)

    assert (one.title, two.revision) == ("ชื่อ ใหม่", 3)
    assert list(left) == list(_approval().file())


def test_what_is_no_draft_is_refused(driver: Driver) -> None:
    draft = _begin(driver)
    name = next(iter(_approval().file()))
    with driver.engine.unit_of_work(ANONG) as uow:
        with pytest.raises(InvalidArgument, match="diagram"):
            uow.drafts.create({"ask.form": b"{}"}, title="x")
        with pytest.raises(InvalidArgument, match="title"):
            uow.drafts.create(_approval().file(), title=" ")
        with pytest.raises(InvalidArgument, match="diagram"):
            uow.drafts.save(draft.id, {name: None}, revision=1)
        with pytest.raises(LimitExceeded):
            uow.drafts.create({f"{number}.bpmn": b"" for number in range(201)}, title="x")
        with pytest.raises(DraftNotFound):
            uow.drafts.files(99)


def test_a_second_person_deploys_what_the_first_proposed(driver: Driver) -> None:
    proposed = _propose(driver, _begin(driver))

    with pytest.raises(NotAuthorized), driver.engine.unit_of_work(ANONG) as uow:
        uow.proposals.approve(proposed.id, revision=proposed.revision)
    with driver.engine.unit_of_work(BOON) as uow:
        done = uow.proposals.approve(proposed.id, revision=proposed.revision, note="ตรวจแล้ว")
        told = [(event.kind, event.actor) for event in uow.drafts.events(done.id)]

    assert done.state is DraftState.DEPLOYED
    assert told == [("created", "anong"), ("proposed", "anong"), ("approved", "boon"), ("deployed", "boon")]
    driver.start("approval")
    assert driver.open() == ["step_0"]


def test_a_new_process_that_another_draft_has_brought_meanwhile_is_not_overwritten(memory_driver: Driver) -> None:
    first, second = (_propose(memory_driver, _begin(memory_driver, _approval(steps=steps))) for steps in (1, 2))
    memory_driver.clock.advance(minutes=1)
    _approve(memory_driver, first)

    with pytest.raises(DraftOvertaken):
        _approve(memory_driver, second)
    with memory_driver.engine.unit_of_work(ANONG) as uow:
        found = uow.proposals.overtaken(second.id)
        assert found is not None
        assert found.whole_files == tuple(_approval().file())
        second = uow.proposals.catch_up(
            second.id, revision=second.revision, newer_id=found.newer.id, keep="own", note="n"
        )
    assert _approve(memory_driver, _propose(memory_driver, second)).state is DraftState.DEPLOYED


def _approve(driver: Driver, draft: Draft) -> Draft:
    with driver.engine.unit_of_work(BOON) as uow:
        return uow.proposals.approve(draft.id, revision=draft.revision)


def test_of_two_approvals_at_one_instant_the_second_is_overtaken(postgres_url: str, monkeypatch) -> None:
    driver, has_looked, first_is_done = Driver(postgres_url), Event(), Event()
    driver.deploy(_approval())
    first, second = (_propose(driver, _begin(driver, _approval(steps=steps))) for steps in (2, 3))
    driver.clock.advance(minutes=1)
    look, waits = (
        Proposals.overtaken,
        text(
            "SELECT 1 FROM pg_locks JOIN pg_database ON oid = database WHERE NOT granted AND datname = current_database()"
        ),
    )

    def look_and_linger(proposals: Proposals, draft_id: int) -> object:
        found = look(proposals, draft_id)
        has_looked.set()
        first_is_done.wait(60)
        return found

    with ThreadPoolExecutor(1) as beside:
        with driver.engine.unit_of_work(BOON) as uow:
            uow.proposals.approve(first.id, revision=first.revision)
            monkeypatch.setattr(Proposals, "overtaken", look_and_linger)
            later = beside.submit(_approve, driver, second)
            while not (has_looked.wait(0.01) or later.done() or uow.session.scalar(waits)):
                pass
        first_is_done.set()
    with driver.engine.reading() as read:
        in_force = read.deployments.latest("approval").version, read.drafts.get(second.id).state
    driver.close()

    assert isinstance(later.exception(), DraftOvertaken)
    assert in_force == (2, DraftState.PROPOSED)


def test_one_administrator_may_approve_alone_where_the_installation_says_so_and_it_is_told(driver: Driver) -> None:
    proposed = _propose(driver, _begin(driver))

    with driver.engine.unit_of_work(ANONG) as uow:
        done = uow.proposals.approve(proposed.id, revision=proposed.revision, single=True)
        kinds = [event.kind for event in uow.drafts.events(done.id)]

    assert done.state is DraftState.DEPLOYED
    assert "approved_alone" in kinds


def test_nobody_edits_what_another_looks_at_and_it_comes_back_with_a_reason(driver: Driver) -> None:
    proposed = _propose(driver, _begin(driver))

    with pytest.raises(DraftNotEditable), driver.engine.unit_of_work(ANONG) as uow:
        uow.drafts.save(proposed.id, {"ask.form": b"{}"}, revision=proposed.revision)
    with pytest.raises(InvalidArgument), driver.engine.unit_of_work(BOON) as uow:
        uow.proposals.give_back(proposed.id, revision=proposed.revision, note=" ")
    with driver.engine.unit_of_work(BOON) as uow:
        back = uow.proposals.give_back(proposed.id, revision=proposed.revision, note="ขาดกำหนดเวลา")
        last = uow.drafts.events(back.id)[-1]

    assert (back.state, last.kind, last.note) == (DraftState.EDITING, "returned", "ขาดกำหนดเวลา")


def test_what_validation_refuses_is_not_proposed(driver: Driver) -> None:
    draft = _begin(driver, process("approval").start().script("a", "1 +", "x").end())

    with pytest.raises(DeploymentRejected):
        _propose(driver, draft)

    with driver.engine.reading() as read:
        assert read.drafts.get(draft.id).state is DraftState.EDITING


def test_an_approved_draft_holds_from_its_day_on(driver: Driver) -> None:
    driver.plug(duties=(ApprovedDrafts(),))
    driver.deploy(_approval())
    day = driver.clock.now() + dt.timedelta(days=10)
    with driver.engine.unit_of_work(ANONG) as uow:
        draft = uow.drafts.create(_approval(steps=2).file(), title="สองขั้นตอน")
    proposed = _propose(driver, draft, effective_at=day)
    with driver.engine.unit_of_work(BOON) as uow:
        approved = uow.proposals.approve(proposed.id, revision=proposed.revision)

    driver.pass_time(days=9)
    before = driver.start("approval").version
    driver.pass_time(days=1)
    after = driver.start("approval").version

    assert (approved.state, before, after) == (DraftState.APPROVED, 1, 2)


def test_an_approval_is_taken_back_before_its_day(driver: Driver) -> None:
    driver.plug(duties=(ApprovedDrafts(),))
    proposed = _propose(driver, _begin(driver), effective_at=driver.clock.now() + dt.timedelta(days=1))
    with driver.engine.unit_of_work(BOON) as uow:
        approved = uow.proposals.approve(proposed.id, revision=proposed.revision)
        uow.proposals.withdraw(approved.id, revision=approved.revision, note="เลื่อน")

    driver.pass_time(days=2)

    with driver.engine.reading() as read:
        assert read.deployments.find() == []
        assert [draft.state for draft in read.drafts.find(states=[DraftState.EDITING])] == [DraftState.EDITING]


def _put_in_force(driver: Driver, built: Builder, key: str | None = None) -> Draft:
    with driver.engine.unit_of_work(ANONG) as uow:
        proposed = uow.proposals.submit(built.file(), note="ส่งไฟล์", version_tag="2571-1", idempotency_key=key)
    with driver.engine.unit_of_work(BOON) as uow:
        return uow.proposals.approve(proposed.id, revision=proposed.revision)


def test_files_from_elsewhere_are_proposed_under_the_name_of_their_process(driver: Driver) -> None:
    done = _put_in_force(driver, process("approval", "ขออนุมัติ").start().user_task("step").end())

    with driver.engine.reading() as read:
        (version,) = read.deployments.find(deployment_id=done.deployment_id)
        approval = read.drafts.approvals([version.deployment_id])[version.deployment_id]
    assert done.title == "ขออนุมัติ"
    assert (version.author, version.note, version.version_tag) == ("anong", "ส่งไฟล์", "2571-1")
    assert (approval.draft_id, approval.approved_by, approval.alone) == (done.id, "boon", False)


def test_the_same_files_under_one_key_are_one_proposal(driver: Driver) -> None:
    drafts = []
    for _ in range(2):
        with driver.engine.unit_of_work(ANONG) as uow:
            drafts.append(uow.proposals.submit(_approval().file(), note="ส่งไฟล์", idempotency_key="once"))

    assert drafts[0] == drafts[1]
    with driver.engine.reading() as read:
        assert len(read.drafts.find()) == 1


def test_what_validation_refuses_leaves_no_draft(driver: Driver) -> None:
    with pytest.raises(DeploymentRejected), driver.engine.unit_of_work(ANONG) as uow:
        uow.proposals.submit(process("approval").start().script("a", "1 +", "x").end().file(), note="x")

    with driver.engine.reading() as read:
        assert read.drafts.find() == []


def test_an_earlier_version_comes_back_as_it_was_when_a_second_person_approves(driver: Driver) -> None:
    first = driver.deploy(_approval()).definitions[0]
    _put_in_force(driver, _approval(steps=2))
    running = driver.start("approval")

    with driver.engine.unit_of_work(ANONG) as uow:
        proposed = uow.proposals.roll_back(first.id, title="กลับไปใช้รุ่นแรก", note="รุ่นใหม่ช้า")
        with pytest.raises(NotAuthorized):
            uow.proposals.approve(proposed.id, revision=proposed.revision)
    with driver.engine.unit_of_work(BOON) as uow:
        uow.proposals.approve(proposed.id, revision=proposed.revision)
    with driver.engine.reading() as read:
        back = read.deployments.latest("approval")

    assert (back.version, back.bundle_hash) == (3, first.bundle_hash)
    assert driver.start("approval").version == 3
    driver.complete("step_0", instance=running)
    assert driver.open(running) == ["step_1"]
    with pytest.raises(StateConflict), driver.engine.unit_of_work(ANONG) as uow:
        uow.proposals.roll_back(first.id, title="อีกครั้ง", note="x")


def test_a_version_comes_back_with_the_forms_of_the_other_processes_in_its_diagram(driver: Driver) -> None:
    def both(step: str) -> dict[str, bytes]:
        pools = (
            process(key).start(f"s_{key}").user_task(f"{step}_{key}", form=key).end(f"e_{key}")
            for key in ("one", "two")
        )
        forms = {f"{key}.form": f'{{"id": "{key}", "components": []}}'.encode() for key in ("one", "two")}
        return bundle(*pools) | forms

    old = driver.engine.deploy(both("old")).definitions[0]
    driver.engine.deploy(both("new"))

    with driver.engine.unit_of_work(ANONG) as uow:
        proposed = uow.proposals.roll_back(old.id, title="กลับ", note="x")
        held = [found.process.id for found in uow.drafts.bundles(proposed.id)]
        uow.proposals.approve(proposed.id, revision=proposed.revision, single=True)

    assert held == ["one", "two"]
    assert [driver.open(driver.start(key)) for key in ("one", "two")] == [["old_one"], ["old_two"]]


@pytest.mark.both_databases
def test_changes_are_undone_one_after_another_until_somebody_draws(driver: Driver) -> None:
    draft = _begin(driver)
    name = next(iter(_approval().file()))
    states = [_approval(steps=count).file()[name] for count in (1, 2, 3)]
    with driver.engine.unit_of_work(ANONG) as uow:
        uow.drafts.save(draft.id, {name: states[1], "ask.form": b"{}"}, revision=1, undoable=True)
        uow.drafts.save(draft.id, {name: states[2]}, revision=2, undoable=True)

    with driver.engine.unit_of_work(ANONG) as uow:
        uow.drafts.undo(draft.id, revision=3)
        once = uow.drafts.files(draft.id)
        uow.drafts.undo(draft.id, revision=4)
        twice = uow.drafts.files(draft.id)
        more = uow.drafts.can_undo(draft.id)

    assert (once, twice, more) == ({name: states[1], "ask.form": b"{}"}, {name: states[0]}, False)
    with driver.engine.unit_of_work(ANONG) as uow:
        uow.drafts.save(draft.id, {name: states[1]}, revision=5, undoable=True)
        uow.drafts.save(draft.id, {name: states[2]}, revision=6)
    with pytest.raises(StateConflict), driver.engine.unit_of_work(ANONG) as uow:
        uow.drafts.undo(draft.id, revision=7)


def test_only_the_latest_changes_are_remembered(driver: Driver) -> None:
    draft = _begin(driver)
    with driver.engine.unit_of_work(ANONG) as uow:
        for number in range(1, MAX_UNDO_STEPS + 4):
            uow.drafts.save(draft.id, {"ask.form": str(number).encode()}, revision=number, undoable=True)
        kept = set(uow.session.execute(select(DraftPastRow.revision)).scalars())

    assert kept == set(range(5, MAX_UNDO_STEPS + 5))
