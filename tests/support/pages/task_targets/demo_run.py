"""Continues the demo task by task, and lets a visitor see each task before it is completed."""

from __future__ import annotations

import datetime as dt
from contextlib import closing, contextmanager
from dataclasses import replace
from functools import partial
from unittest.mock import patch

from saanphaen.web import create_app
from saanphaen.web.core.config.settings import Settings
from saanphaen.web.core.demo_clock import DemoClock
from saanphaen.web.core.display.people_directory import OrganizationDirectory
from saanphaen.web.organization.accounts.demo import create_demo_accounts
from saanphaen.workflows.core.calendar import day_of, shipped_calendar
from saanphaen.workflows.core.files.store import DirectoryStore
from saanphaen.workflows.install import open_engine
from saanphaen.workflows.plans.documents import print_data
from saanphaen.workflows.simulation.demo import build
from saanphaen.workflows.simulation.replay.clock import ScriptClock
from saanphaen.workflows.simulation.replay.people import office_holder
from saanphaen.workflows.simulation.replay.player import Player
from saanphaen.workflows.simulation.replay.scenes import FILES_WITHOUT_FORMS
from saanphaen.workflows.simulation.replay.script import EditingScene, Scene, at
from tests.support.speedups.database_cache import copy_cached_folder, folder_of_run

START = at("2026-12-21")  # late enough for the demo to include last year's plans, which the pages compare with
_SUBMIT_AN_EDITION = {"draft", "amend", "amend_draft", "correct"}
_without_printing = partial(patch.object, print_data, "render_forms", lambda *_given: b"paper")


class _Clock(ScriptClock, DemoClock):
    """The script's clock. As a `DemoClock`, it also turns on the demo toolbar."""


class DemoRun(Player):
    """The application on a loaded demo. `visit(task, scene)` sees each task first, and may complete it."""

    def __init__(self, folder, now):
        url = f"sqlite:///{folder / 'demo.db'}"
        self.clock = _Clock(now)
        self.engine = open_engine(url, clock=self.clock)
        settings = Settings(database_url=url, data_dir=folder, secret_key="k" * 40, demo=True).with_demo_mailbox()
        self.app = create_app(settings, engine=self.engine, people=OrganizationDirectory())
        self.visit = lambda _task, _scene: None
        cast = partial(office_holder, self.engine)
        store = DirectoryStore(folder / "files")
        super().__init__(self.engine, clock=self.clock, find_performer=cast, store=store)

    def actor(self, position):
        return office_holder(self.engine, position, self.clock.now()).actor

    def day(self, working_days=0):
        return shipped_calendar(("TH",)).non_working_days.shift(day_of(self.clock.now()), working_days)

    def wait(self, working_days):
        self.pass_time(at(self.day(working_days).isoformat()))

    def is_open(self, task):
        return self.engine.task(task.id).ended_at is None

    def show(self, element, key=None):
        """Visit a task without a scene, so that it stays open."""
        tasks = self.engine.tasks(business_key=key, element_id=element)
        assert tasks, f"No task {element} of {key} is open."
        self.visit(tasks[0], None)

    def do(self, key, element, outcome=None, *, plan=None, comment=None, **answers):
        """Visit a task, then complete it unless the visitor did."""
        self.clock.go_to(self.clock.now() + dt.timedelta(minutes=1))
        scene = Scene(
            at=self.clock.now(),
            key=key,
            element=element,
            outcome=outcome,
            plan=plan,
            comment=comment,
            variables=answers,
        )
        task = self._find_task(scene)
        actor = self.actor(task.candidate_groups[0])
        if element in _SUBMIT_AN_EDITION and task.process_id != "action-plan":
            answers["edition"] = self._upload(replace(scene, upload=FILES_WITHOUT_FORMS), actor)
        self.visit(task, scene)
        if self.is_open(task):
            self._complete(scene)
        self._renderer.start()
        self.engine.run_due()

    def write(self, key, act):
        """Change a plan's content or opinions as its drafter."""
        self._write(EditingScene(at=self.clock.now(), key=key, action=act))

    def _publish_answers(self, *_given):
        return ()  # the player would complete this task without a visit

    def _describe_steps(self, *_given):
        return ()  # the replay report knows only the tasks of plans


def load_demo(folder):
    url = f"sqlite:///{folder / 'demo.db'}"
    with _without_printing():
        build.load(url, now=START, store=DirectoryStore(folder / "files"))
    with closing(open_engine(url, clock=ScriptClock(START))) as engine:
        create_demo_accounts(engine)


def copy_of_demo(tmp_path_factory):
    """Return a new folder with the demo, which a test run loads only once."""
    folder = tmp_path_factory.mktemp("demo")
    copy_cached_folder(folder_of_run(tmp_path_factory) / "december-demo", load_demo, to=folder)
    return folder


@contextmanager
def demo_run(folder, now=START):
    """Open the demo that `load_demo` put into a folder."""
    run = DemoRun(folder, now)
    with closing(run.engine), _without_printing():
        yield run
