"""Operates the chapter editor in a browser as a planner does."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass

from playwright.sync_api import Locator, Page, expect

from saanphaen.workflows.core.richtext.blocks import Block
from saanphaen.workflows.core.richtext.walk import cell_text
from saanphaen.workflows.plans.content.objects.kinds import Section
from tests.support.pages.browser import sign_in
from tests.support.plans.writing import DESK, WRITERS, add_content_object, content_of, save
from tests.support.product import Product

_TRANSFER = """(editor, [flavours, bytes, isDrop]) => {
  const data = new DataTransfer();
  for (const flavour of Object.entries(flavours)) data.setData(...flavour);
  if (bytes.length) data.items.add(new File([new Uint8Array(bytes)], "image.png", { type: "image/png" }));
  const { x, y } = editor.firstChild.getBoundingClientRect();
  const init = { clipboardData: data, dataTransfer: data, clientX: x + 1, clientY: y + 5, bubbles: true, cancelable: true };
  editor.dispatchEvent(isDrop ? new DragEvent("drop", init) : new ClipboardEvent("paste", init));
}"""


def paste(page: Page, html: str = "", *, rtf: str = "", file: bytes = b"", drop: bool = False) -> None:
    """Paste at the cursor, or drop at the start of the chapter."""
    page.locator("#blocks").evaluate(_TRANSFER, [{"text/html": html, "text/rtf": rtf}, list(file), drop])


def cell_texts(block: Block) -> list[list[str]]:
    return [[cell_text(cell) for cell in row.cells] for row in block.table.rows]


@dataclass
class Editor:
    """A page with the editor of one chapter."""

    product: Product
    address: str
    page: Page
    uid: str = ""

    def open(self, blocks: Sequence[Block] = ()) -> None:
        self.uid = self.uid or add_content_object(self.product, Section(name="สภาพทั่วไป", blocks=tuple(blocks)))
        sign_in(self.page, self.address, person=self.product.holder(WRITERS).actor.id)
        self.page.goto(f"{self.address}{DESK}/{self.uid}")
        self.page.focus("#blocks[contenteditable]")

    def go_to(self, text: str) -> None:
        """Put the cursor at the end of the line with this text."""
        self.page.locator("#blocks [data-level]", has_text=text).first.click()
        self.press("End")

    def cell(self, row: int, column: int) -> Locator:
        return self.page.locator("#blocks tr").nth(row).locator("td").nth(column)

    def press(self, *keys: str) -> None:
        for key in keys:
            self.page.keyboard.press(key)
            self.page.evaluate("document.dispatchEvent(new Event('selectionchange'))")  # the browser sends it later

    def type(self, text: str) -> None:
        self.page.keyboard.type(text)

    def use(self, tool: str, **fields: str) -> None:
        """Choose a tool, and fill in its dialog."""
        for menu in self.page.locator(f"details:not([open]):has([data-tool={tool}]) > summary").all():
            menu.click()
        self.page.click(f"[data-tool={tool}]")
        for name, value in fields.items():
            enter = self.page.select_option if name in {"number_format", "shape"} else self.page.fill
            enter(f"#editor-{name}", value)
        if fields:
            self.page.click(".editor-dialog [data-confirm]")

    def labels(self) -> list[str]:
        return self.page.locator("#blocks > *").evaluate_all("all => all.map((one) => one.dataset.label ?? '')")

    def saved(self) -> tuple[Block, ...]:
        """Save, and return what the server holds."""
        expect(self.page.locator(".editor-pending")).to_have_count(0)
        save(self.page)
        return content_of(self.product).items[self.uid].body.blocks
