"""One run of a scenario, on its own copy of the demo."""

import cProfile
import gc
import pstats
import random
from contextlib import contextmanager, nullcontext
from functools import cached_property

from click.testing import CliRunner

from saanphaen.web.cli import cli, worker
from saanphaen.web.core.demo_clock import DemoClock
from tests.benchmarks.growth.visitor import Visitor

_SYLLABLES = [
    "ห้วย",
    "แม่",
    "ปาง",
    "ดอย",
    "นา",
    "ป่า",
    "สัน",
    "ทุ่ง",
    "หนอง",
    "วัง",
    "ผา",
    "โป่ง",
    "แก้ว",
    "งาม",
    "หลวง",
    "ทอง",
    "คำ",
    "ลาน",
    "ไผ่",
    "ยาง",
    "ตอง",
    "ม่วง",
    "ขาม",
    "เดื่อ",
]
_JOB_TIMEOUT = 900  # seconds


class Trial:
    """What a scenario works with. `scale` is 1, 10, or None for the documented limits."""

    def __init__(self, installation, meter, *, scale, seed, profiled=None):
        self.app = installation.app
        self.settings = installation.settings
        self.engine = self.app.extensions["saanphaen"].engine
        self.folder = self.settings.data_dir
        self.random = random.Random(seed)
        self.scale = scale
        self.costs = {}
        self._environment = installation.environment
        self._meter = meter
        self._profiled = profiled

    def size(self, usual, *, limit=None):
        """Return the size of an input. Without a documented limit, the run at the limits repeats the tenfold size."""
        if self.scale is None:
            return limit or 10 * usual
        return min(usual * self.scale, limit or usual * self.scale)

    def places(self, count):
        """Return different invented names of villages."""
        names = {}
        while len(names) < count:
            names["".join(self.random.sample(_SYLLABLES, 4))] = None
        return list(names)

    def visitor(self, person=None):
        """Return the browser of one of the demo's people, or of a member of the public."""
        return Visitor(self.app, self._meter, person)

    def command(self, *arguments, exit_code=0):
        """Run a `saanphaen` command in this process, so without the program's start, and return its output."""
        result = CliRunner(env=self._environment).invoke(cli, [str(argument) for argument in arguments])
        assert result.exit_code == exit_code, f"{result.output[-1000:]} {result.exception!r}"
        return result.stdout

    def advance_clock(self, by):
        DemoClock(self.settings.demo_dir).advance(by)

    def run_worker(self, *kinds):
        """Run the engine's due jobs, and then the due background jobs of these classes of `Runner`."""
        self.engine.run_due()
        for runner in self._runners if kinds else ():
            if isinstance(runner, kinds):
                runner(self.engine.clock.now())
                runner.wait(_JOB_TIMEOUT)

    @contextmanager
    def measure(self, action, *, through="page"):
        """Measure a block. `through` is "page", "command", "API" or "worker"."""
        assert (action, through) not in self.costs, f"{action} is measured twice."
        gc.collect()
        is_profiled = self._profiled is not None and self._profiled.lower() in action.lower()
        with _profile(action) if is_profiled else nullcontext(), self._meter.measuring() as cost:
            yield
        self.costs[action, through] = cost

    @cached_property
    def _runners(self):
        return worker._runners(self.engine, self.settings, lambda: self.app)


@contextmanager
def _profile(action):
    with cProfile.Profile() as profile:
        yield
    print(f"--- {action}")
    pstats.Stats(profile).sort_stats("cumulative").print_stats("saanphaen|/workflows/|/web/|/engine/", 60)
