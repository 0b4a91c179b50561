"""`/v2`: the subset of Camunda 8's REST API that docs/api/v2.md lists."""
