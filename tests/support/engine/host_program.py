"""A program that embeds the engine and has modules with the same names as ours."""

import subprocess

from tests.support.engine.bpmn_xml import bpmn_file

OWN = "sys.path.insert(0, 'own'); import engine, workflows, web, migrations"
PROGRAM = """
import pickle, sys
{before}
from saanphaen import *
ProcessEngine.open().close()
{after}
for engine_only in (True, False):
    with ProcessEngine.open("sqlite:///host.db", engine_only=engine_only, migrate=True) as opened:
        database = open_database("sqlite:///host.db")
        assert has_only_engine_tables(database) is engine_only
        database.dispose()
        opened.deploy({{"p.bpmn": {diagram!r}}})
        run = opened.start("p")
        opened.complete(opened.tasks()[0].id)
        assert opened.instance(run.id).state == "completed"
import saanphaen.workflows.install, saanphaen.web.cli
assert not [hook for hook in sys.meta_path if type(hook).__module__.startswith("saanphaen")]
assert pickle.loads(pickle.dumps(Actor("a"))) == Actor("a")
for module in (engine, workflows, web, migrations):
    assert sys.modules[module.__name__] is module
    assert [name for name in vars(module) if not name.startswith("__")] == ["OWN"]
    assert not [name for name in sys.modules if name.startswith(module.__name__ + ".")]
"""


def run_host(python, folder, order):
    """Run the program, which imports its own modules `before` or `after` the engine."""
    (folder / "own/migrations").mkdir(parents=True)
    for name in ("engine", "workflows", "web", "migrations/__init__"):
        (folder / f"own/{name}.py").write_text("OWN = True")
    program = PROGRAM.format(**{"before": "", "after": "", order: OWN}, diagram=bpmn_file('<bpmn:userTask id="t"/>'))
    subprocess.run([python, "-W", "error", "-c", program], cwd=folder, check=True)
