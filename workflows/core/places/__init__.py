"""Thailand's provinces, clusters, districts and tambons, as shipped tables that need no database."""
