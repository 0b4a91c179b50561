"""A case in which a planner of Lampang gives a task to another position."""

from tests.support.engine.bpmn import process
from tests.support.security.permissions import A_FORM

PLANNER, HEAD, GOVERNOR = "province_strategy@TH-52", "province_office_head@TH-52", "governor@TH-52"
AGENCY, NESDC = "agency@TH-52-AGRI", "nesdc@TH"


def _deploy(engine, checkers):
    diagram = (
        process("estimate")
        .start()
        .user_task("send", groups="=sender", form="note")
        .user_task("check", name="Check the cost estimate", groups=checkers, form="note", due='="working-days:5"')
        .user_task("file", groups="=position", form="note")
        .end()
    )
    engine.deploy({"estimate.bpmn": diagram.xml(), "note.form": A_FORM})


def migrate_to(product, task, position):
    """Migrate the case of a task from `give_task` to a version in which another position has that task."""
    _deploy(product.engine, position)
    plan = product.engine.plan_migration("estimate", 1, 2).edited(times={"check": "keep"})
    assert product.engine.migrate(plan, task.instance_id).moves


def give_task(product, position=AGENCY, *, sender=PLANNER):
    """Return a new task that is due in five working days. The same position has the task after it."""
    engine = product.engine
    _deploy(engine, "=position")
    key = f"Weir {len(engine.tasks(limit=500))} · Lampang"
    case = engine.start("estimate", {"sender": sender, "position": position, "unit": "TH-52"}, key)
    engine.complete(engine.tasks(instance_id=case.id)[0].id, {}, product.holder(sender).actor)
    return engine.tasks(instance_id=case.id)[0]


def act(product, position, command, *arguments, **options):
    """Run a command as the holder of a position, and return the ID of the note that it wrote."""
    with product.engine.unit_of_work(product.holder(position).actor) as uow:
        note = command(uow, *arguments, **options)
        return getattr(note, "id", None)
