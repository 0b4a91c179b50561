"""The personal data in the tables of the data catalogue, which holds statistics.

The arguments of `table` are the name, what anonymisation does to the rows, the text columns as `kind:column,…` groups,
and a tuple of purpose, legal basis, readers and retention period. `BY_LAW` rows must be kept unchanged.
"""

from __future__ import annotations

from typing import Final

from saanphaen.web.administration.privacy.inventory.terms import NO_PERSONAL_DATA, PUBLIC_TASK, table
from saanphaen.web.administration.privacy.table_descriptions import Treatment

_PROVENANCE: Final = (
    "who recorded statistics, and from which source",
    PUBLIC_TASK,
    "the public offices of the unit; administrators; auditors",
    "for good, as proof",
)
TABLES: Final = (
    table(
        "data_measure",
        Treatment.NONE,
        "plain:catalogue,name,unit,meaning,direction,method,owner,period_kind,latest_period,next_period,aggregation",
        NO_PERSONAL_DATA,
    ),
    table("data_measure_name", Treatment.NONE, "plain:catalogue,key", NO_PERSONAL_DATA),
    table(
        "data_measure_change",
        Treatment.BY_LAW,
        "plain:field,capacity text:before,after person:recorded_by",
        _PROVENANCE,
    ),
    table(
        "data_series",
        Treatment.NONE,
        "plain:area,level,place,within,dimensions,dimension_key,period_kind,label,latest_period",
        NO_PERSONAL_DATA,
    ),
    table(
        "data_subscription",
        Treatment.BY_LAW,
        "plain:catalogue,site,dataset,title,url,publisher,skipped,failure,failure_detail,reported_failure "
        "person:owner_id",
        ("notifying the person who reviews a dataset", PUBLIC_TASK, "the planning office", "until it is ended"),
    ),
    table(
        "data_subscription_table",
        Treatment.NONE,
        "plain:resource,name,state,sha256,fingerprint,answers,failure,failure_detail",
        NO_PERSONAL_DATA,
    ),
    table(
        "data_batch",
        Treatment.BY_LAW,
        "plain:catalogue,channel,url,reference,capacity text:source,file_name,note person:recorded_by",
        _PROVENANCE,
    ),
    table(
        "data_release",
        Treatment.BY_LAW,
        "plain:catalogue,title,sha256,capacity text:reason data:body person:recorded_by",
        ("who released or withdrew open data", *_PROVENANCE[1:]),
    ),
    table(
        "data_released_series",
        Treatment.NONE,
        "plain:area,area_name,dimensions,label,period_kind,breaks",
        NO_PERSONAL_DATA,
    ),
    table("data_released_value", Treatment.NONE, "plain:period,status", NO_PERSONAL_DATA),
    table("data_value", Treatment.NONE, "plain:period,kind,missing,status", NO_PERSONAL_DATA),
    table(
        "data_request",
        Treatment.NONE,
        "plain:catalogue,office,plan_key,task_id,instance_id,measure_ids,rows,answers",
        NO_PERSONAL_DATA,
    ),
    table("data_expiry_state", Treatment.NONE, "plain:owner", NO_PERSONAL_DATA),
)
