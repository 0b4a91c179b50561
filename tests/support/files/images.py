"""Image files for tests, and a consultation on a chapter with tables and figures."""

from __future__ import annotations

import io

from PIL import Image, ImageDraw

from saanphaen.web.core.composition import EXTENSION
from saanphaen.workflows.core.files.reencoding import reencode
from saanphaen.workflows.plans.content.objects.kinds import Section
from saanphaen.workflows.plans.content.storage.images import add_image
from tests.support.plans.drafting import LAMPANG
from tests.support.plans.rich_chapter import rich_blocks
from tests.support.plans.writing import add_content_object


def picture(file_format="PNG", mode="RGB", *, colour="red", size=(120, 60), **options):
    """Return a white image whose left half has a colour."""
    image = Image.new("RGB", size, "white")
    output = io.BytesIO()
    ImageDraw.Draw(image).rectangle((0, 0, size[0] // 2, size[1]), fill=colour)
    image.convert(mode).save(output, file_format, **options)
    return output.getvalue()


def store_of(product):
    return product.app.extensions[EXTENSION].files


def stored(product, colour="red", plan=LAMPANG):
    with product.engine.unit_of_work() as uow:
        return add_image(uow, store_of(product), plan, reencode(picture(colour=colour)))


def illustrated(product, colour="red"):
    """Add a chapter with every type of block. Return its uid and its image."""
    image = stored(product, colour)
    return add_content_object(product, Section(name="ข้อมูลจังหวัด", blocks=rich_blocks(image))), image
