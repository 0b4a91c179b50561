"""A request that the governor approves or returns, with the fields that a test chooses."""

import json
from uuid import uuid4

from tests.support.engine.bpmn import process
from tests.support.pages.edit_forms import OpenForm

PLANNER = "province_strategy@TH-52"
GOVERNOR = "governor@TH-52"
COMMENT = {"type": "textarea", "key": "comment", "label": "Remarks"}
QUOTATION = {"type": "filepicker", "key": "quotation", "label": "Quotation", "validate": {"required": True}}
_OUTCOMES = [{"value": "approve", "label": "Approve"}, {"value": "return", "label": "Return"}]
_DECISION = {"type": "radio", "key": "outcome", "label": "Result", "values": _OUTCOMES}


def browser_of(product, position):
    return product.browser(product.holder(position).actor.id, position)


def trip_files(key, fields, *, mapped=True, of_approver=()):
    """Return the process. With `mapped`, the request stores its answers as a step from the editor does."""
    outputs = {"request": "={comment: comment}", **{field["key"]: f"={field['key']}" for field in fields}}
    diagram = process(key).start().user_task("ask", groups=PLANNER, form="ask", outputs=outputs if mapped else None)
    diagram.user_task("decide", groups=GOVERNOR, form="decide").exclusive("result")
    diagram.flow_if('=outcome = "return"').to("ask").at("result").otherwise().end()
    forms = {"ask": [COMMENT, *fields], "decide": [COMMENT, _DECISION, *of_approver]}
    return diagram.file() | {
        f"{name}.form": json.dumps({"id": name, "components": components}).encode()
        for name, components in forms.items()
    }


class TripRequest:
    """A running case, whose open task is done on its page."""

    def __init__(self, product, *fields, **options):
        self.product = product
        self.key = f"trip_{uuid4().hex[:8]}"
        self.files = trip_files(self.key, fields, **options)
        product.engine.deploy(self.files)
        self.id = product.engine.start(self.key, {"unit": "TH-52"}, f"{self.key} · Lampang").id

    @property
    def task(self):
        return self.product.engine.tasks(instance_id=self.id)[0]

    @property
    def variables(self):
        return self.product.engine.instance(self.id).variables

    @property
    def browser(self):
        return browser_of(self.product, self.task.candidate_groups[0])

    def page(self):
        return self.browser.get(f"/tasks/{self.task.id}").text

    def form(self):
        return OpenForm(self.browser, f"/tasks/{self.task.id}", "v:comment")

    def send(self, changes=None):
        assert self.form().send(changes).status_code == 303

    def give_back(self):
        self.send({"v:outcome": "return", "v:comment": "Too dear"})
