"""The personal data in the tables of the data catalogue."""

from __future__ import annotations

from typing import Final

from web.administration.privacy.inventory.terms import NOTHING, OFFICE, table
from web.administration.privacy.table_descriptions import Way

_PROVENANCE: Final = (
    "who recorded statistics, and from which source",
    OFFICE,
    "the public offices of the unit; administrators; auditors",
    "for good, as proof",
)
TABLES: Final = (
    table(
        "data_measure",
        Way.NONE,
        "plain:catalogue,name,unit,meaning,direction,method,owner,period_kind,latest_period,next_period,aggregation",
        NOTHING,
    ),
    table("data_measure_name", Way.NONE, "plain:catalogue,key", NOTHING),
    table("data_measure_change", Way.BY_LAW, "plain:field,capacity text:before,after person:recorded_by", _PROVENANCE),
    table(
        "data_series",
        Way.NONE,
        "plain:area,level,place,within,dimensions,dimension_key,period_kind,label,latest_period",
        NOTHING,
    ),
    table(
        "data_subscription",
        Way.BY_LAW,
        "plain:catalogue,site,dataset,title,url,publisher,skipped,failure,failure_detail,reported_failure "
        "person:owner_id",
        ("notifying the person who reviews a dataset", OFFICE, "the planning office", "until it is ended"),
    ),
    table(
        "data_subscription_table",
        Way.NONE,
        "plain:resource,name,state,sha256,fingerprint,answers,failure,failure_detail",
        NOTHING,
    ),
    table(
        "data_batch",
        Way.BY_LAW,
        "plain:catalogue,channel,url,reference,capacity text:source,file_name,note person:recorded_by",
        _PROVENANCE,
    ),
    table(
        "data_release",
        Way.BY_LAW,
        "plain:catalogue,title,sha256,capacity text:reason data:body person:recorded_by",
        ("who released or withdrew open data", *_PROVENANCE[1:]),
    ),
    table("data_released_series", Way.NONE, "plain:area,area_name,dimensions,label,period_kind,breaks", NOTHING),
    table("data_released_value", Way.NONE, "plain:period,status", NOTHING),
    table("data_value", Way.NONE, "plain:period,kind,missing,status", NOTHING),
    table(
        "data_request",
        Way.NONE,
        "plain:catalogue,office,plan_key,task_id,instance_id,measure_ids,rows,answers",
        NOTHING,
    ),
    table("data_expiry_state", Way.NONE, "plain:owner", NOTHING),
)
