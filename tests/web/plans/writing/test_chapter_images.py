"""Who may upload, cite and see an image, and how seals, backups and clean-up treat it."""

from __future__ import annotations

import hashlib
import io
import os
import zipfile
from contextlib import closing

import pytest
from sqlalchemy import update

from saanphaen.web.administration.backups.data_folder import DataFolder, identity_at
from saanphaen.web.administration.backups.stores import referenced_upload_hashes
from saanphaen.web.administration.privacy.retention import purge_expired
from saanphaen.web.cli.doctor.stored_data.uploads import uploads
from saanphaen.web.core.composition import EXTENSION
from saanphaen.workflows.core.richtext.blocks import Image
from saanphaen.workflows.plans.content import commands
from saanphaen.workflows.plans.content.errors import ImageUnavailable, SealBroken
from saanphaen.workflows.plans.content.new_plan.copying import carry_over
from saanphaen.workflows.plans.content.objects.kinds import Section
from saanphaen.workflows.plans.content.storage.seal_monitor import SealWatch
from saanphaen.workflows.plans.editions.integrity import ensure_intact
from saanphaen.workflows.plans.editions.lifecycle import get_document
from saanphaen.workflows.plans.models import Edition
from tests.support.files.images import illustrated, picture, store_of, stored
from tests.support.participation.opinions import open_hearing, publish_draft
from tests.support.plans.drafting import LAMPANG
from tests.support.plans.publication import release_files
from tests.support.plans.rich_chapter import rich_blocks
from tests.support.plans.seal_checks import alarmed
from tests.support.plans.writing import DESK
from tests.support.plans.writing_pages import AGRI, PUBLIC, newest_file, two, writer_browser


def upload(browser, data):
    return browser.post(f"{DESK}/images", {"file": (io.BytesIO(data), "แผนที่.png")})


def statuses(browser, *images, base=DESK):
    return [browser.get(f"{base}/images/{one.sha256}").status_code for one in images]


def test_an_office_sees_and_cites_only_its_own_images(drafting):
    (own, shared), (_other, secret) = illustrated(drafting), illustrated(drafting, "blue")
    planner, office = two(drafting, own)

    answer = upload(office, picture("BMP", colour="green")).json
    assert hashlib.sha256(office.get(answer.pop("url")).data).hexdigest() == answer["sha256"]
    assert statuses(office, shared, secret) == [200, 404]
    assert statuses(planner, shared, secret, Image(**answer)) == [200] * 3

    def cite(image):
        with drafting.engine.unit_of_work(drafting.holder(AGRI).actor) as uow:
            return commands.change(uow, LAMPANG, own, Section(blocks=rich_blocks(image)), revision=1)

    with pytest.raises(ImageUnavailable):
        cite(secret)
    assert cite(Image(**answer)).item.revision == 2
    refused = upload(office, picture()[:80])
    assert (refused.status_code, "ไฟล์ภาพเสียหาย" in refused.json["message"]) == (422, True)


def test_others_see_only_images_of_editions_that_they_read(drafting):
    (_uid, image), unused = illustrated(drafting), stored(drafting, "green")
    citizen, auditor = drafting.app.test_client(), writer_browser(drafting, "auditor@TH")
    assert statuses(citizen, image, base=PUBLIC) == statuses(auditor, image) == [404]

    publish_draft(drafting)
    release_files(drafting, LAMPANG)
    _uid, later = illustrated(drafting, "blue")

    assert statuses(citizen, image, unused, later, base=PUBLIC) == [200, 404, 404]
    assert statuses(auditor, image, unused, later) == [200, 404, 404]
    assert statuses(writer_browser(drafting, "province_strategy@TH-51"), unused, later) == [404, 404]


def test_another_plan_gets_an_image_only_by_carrying_it_over(drafting):
    _uid, image = illustrated(drafting)
    publish_draft(drafting)
    with drafting.engine.unit_of_work() as uow:
        uow.session.execute(update(Edition).values(state="decided"))
        get_document(uow.session, LAMPANG).state = "announced"
    key, planner = f"{drafting.open_cycle(['TH-52'], fiscal_year=2576)}/TH-52", writer_browser(drafting)

    with pytest.raises(ImageUnavailable), drafting.engine.unit_of_work() as uow:
        commands.add(uow, key, Section(blocks=rich_blocks(image)))
    assert statuses(planner, image, base=f"/plans/{key}/content") == [404]
    with drafting.engine.unit_of_work() as uow:
        carry_over(uow, key)
    assert statuses(planner, image, base=f"/plans/{key}/content") == [200]


def test_an_altered_image_breaks_the_seal(drafting):
    _uid, image = illustrated(drafting)
    path, planner = store_of(drafting).path_of(image.sha256), writer_browser(drafting)
    path.write_bytes(picture()[::-1])
    with drafting.app.test_request_context(), pytest.raises(ImageUnavailable):
        publish_draft(drafting)
    upload(planner, picture())
    publish_draft(drafting)
    release_files(drafting, LAMPANG)
    with planner.get(f"{newest_file(drafting)}/content?part=archive") as download:
        assert zipfile.ZipFile(io.BytesIO(download.data)).read(f"images/{image.sha256}.png") == picture()

    path.write_bytes(picture(colour="blue"))
    SealWatch(drafting.engine, store_of(drafting))(drafting.clock.now())

    assert alarmed(drafting)
    assert statuses(planner, image) == statuses(drafting.app.test_client(), image, base=PUBLIC) == [409]
    with drafting.app.test_request_context(), drafting.engine.reading() as read, pytest.raises(SealBroken):
        ensure_intact(read.session, get_document(read.session, LAMPANG), 1)


@pytest.mark.both_databases
def test_clean_up_and_backups_keep_the_images_that_an_undo_needs(database_url, tmp_path):
    with closing(open_hearing(database_url, tmp_path)) as product:
        store, settings = store_of(product), product.app.extensions[EXTENSION].settings
        DataFolder(store.root.parent).assign(identity_at(database_url).id)
        (uid, image), unused = illustrated(product), stored(product, "green")
        with product.engine.unit_of_work() as uow:
            commands.remove(uow, LAMPANG, uid, revision=1)
        for path in store.stored_paths():
            os.utime(path, (0, 0))

        for days, kept in ((29, {image.sha256, unused.sha256}), (2, {image.sha256})):
            product.clock.advance(days=days)
            purge_expired(product.engine, settings, store)
            with product.engine.reading() as read:
                assert (
                    {path.name for path in store.stored_paths()}
                    == referenced_upload_hashes(read.session.connection())
                    == kept
                )

        store.path_of(image.sha256).unlink()
        with product.engine.reading() as read:
            assert uploads(read.session.connection(), settings).facts == {"missing": 1, "accepted": 0}


@pytest.mark.parametrize(("role", "status"), [("attachment", 303), ("plan", 422)])
def test_an_image_can_be_an_attachment_but_not_the_plan_book(drafting, role, status):
    form = {"role": role, "file": (io.BytesIO(picture()), "แผนที่.png")}

    assert writer_browser(drafting).post(f"/plans/{LAMPANG}/files", form).status_code == status
