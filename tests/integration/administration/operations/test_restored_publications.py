"""What was taken off the public site after a backup stays off it when that backup is restored."""

from sqlalchemy import delete, select, update

from saanphaen.workflows.budget.monitoring.releases.commands import end_year_release
from saanphaen.workflows.budget.monitoring.releases.models import DeliveryRelease
from saanphaen.workflows.budget.monitoring.visits.models import Photo
from saanphaen.workflows.data.models import Measure
from saanphaen.workflows.data.releases.commands import end_release
from saanphaen.workflows.data.releases.models import Release
from saanphaen.workflows.data.releases.queries import public_releases
from saanphaen.workflows.participation.opinions.answers.redaction import strike_phrase
from saanphaen.workflows.participation.opinions.intake.moderation import exclude_opinions
from saanphaen.workflows.participation.opinions.intake.public_submission import withdraw
from saanphaen.workflows.participation.opinions.models import Contact
from saanphaen.workflows.participation.opinions.rounds import round_of
from saanphaen.workflows.participation.partnerships.models import Partnership
from saanphaen.workflows.plans.access.withheld_files import set_withheld
from saanphaen.workflows.plans.models import IS_ADMITTED, Document, Opinion, OpinionGroup, PlanFile
from saanphaen.workflows.plans.states import FileRole
from tests.integration.administration.operations.conftest import Installation, succeed, working
from tests.support.pages.task_targets.demo_run import copy_of_demo

OFFICE_PHONE, PRIVATE_PHONE = "054-265-014", "081-234-5678"


def public(installation):
    queries = {
        "opinions": select(Opinion.id, Opinion.state, Opinion.public_text, Opinion.group_id),
        "addresses": select(Contact.opinion_id),
        "answers": select(OpinionGroup.id, OpinionGroup.reason),
        "phones": select(OpinionGroup.id, OpinionGroup.confirmed_phones),
        "files": select(PlanFile.id).where(~PlanFile.withheld),
        "progress": select(DeliveryRelease.id).filter_by(ended_at=None),
        "partnerships": select(Partnership.id).filter_by(is_public=True),
        "photographs": select(Photo.id).where(Photo.approved_at.is_not(None)),
    }
    with working(installation) as uow:
        statistics = public_releases(uow.session, uow.session.scalars(select(Measure.id)).all())
        found = {name: set(uow.session.execute(query)) for name, query in queries.items()}
        return found | {"statistics": {release.id for release in statistics}}


def unpublish(uow):
    session = uow.session

    def first(model, *conditions):
        return session.scalars(select(model).where(*conditions).order_by(model.id)).first()

    withheld, withdrawn, hidden = session.scalars(select(Opinion).where(Opinion.public_text != "").limit(3))
    exclude_opinions(uow, round_of(session, withheld.consultation_id), [withheld.id], "personal", "มีชื่อบุคคล")
    withdraw(session, round_of(session, withdrawn.consultation_id), withdrawn)
    hidden.public_text = ""
    first(Opinion, IS_ADMITTED, Opinion.public_text.is_(None)).public_text = ""
    group = first(OpinionGroup, OpinionGroup.reason != "")
    strike_phrase(uow, round_of(session, group.consultation_id), group.id, group.reason[:6])
    first(OpinionGroup, OpinionGroup.confirmed_phones.contains(PRIVATE_PHONE)).confirmed_phones = OFFICE_PHONE
    book = first(PlanFile, PlanFile.role == FileRole.PLAN)
    set_withheld(uow, session.get(Document, book.document_id), book.id, withholds=True, reason="มีชื่อบุคคล")
    end_release(uow, session.get(Measure, first(Release).measure_id), "ตัวเลขผิด")
    end_year_release(uow, first(DeliveryRelease, DeliveryRelease.ended_at.is_(None)), "ตัวเลขผิด")
    session.execute(update(Partnership).values(is_public=False, revision=Partnership.revision + 1))
    session.delete(first(Photo, Photo.approved_at.is_not(None)))
    session.execute(delete(Contact))


def test_a_restore_publishes_nothing_that_was_withdrawn_and_hides_nothing_else(tmp_path_factory, tmp_path):
    folder = copy_of_demo(tmp_path_factory)
    installation = Installation(f"sqlite:///{folder / 'demo.db'}", folder)
    with working(installation) as uow:
        opinion_id = uow.session.scalars(select(Opinion.id).order_by(Opinion.id.desc())).first()
        uow.session.merge(Contact(opinion_id=opinion_id, sealed="", mailbox="", attempts=0, given_at=uow.now))
        uow.session.scalars(select(OpinionGroup)).first().confirmed_phones = f"{OFFICE_PHONE}\n{PRIVATE_PHONE}"
    succeed(installation, "backup", tmp_path / "monday.backup")
    before = public(installation)
    with working(installation) as uow:
        unpublish(uow)
    expected = public(installation)
    assert [name for name in before if before[name] == expected[name]] == []

    for _repeat in range(2):
        succeed(installation, "restore", tmp_path / "monday.backup", "--force")
        assert public(installation) == expected
