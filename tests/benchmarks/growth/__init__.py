"""Runs every bulk action and long page at its usual size and at ten times that: `make bench-growth`.

A scenario is a function in a module of `scenarios`, and its name starts with `grow_`. It gets a `Trial`, which is a
fresh copy of the demo, and it runs once for each size and database:

    def grow_project_list(trial):
        planner = trial.visitor("demo-th52-planner")
        rows = [(number, place, 1_000_000) for number, place in enumerate(trial.places(trial.size(150, limit=4_990)))]
        with trial.measure("Preview a new project list"):
            preview = planner.upload("/plans/FY2571-NEW/TH-52/import", csv_file(HEADINGS, rows))
        with trial.measure("Import a new project list"):
            result = planner.send(preview.form("seen"), {"act": "all"})
        assert result.links("/undo")

Only the work inside `measure` counts. A scenario checks the result of what it measures, because a refusal is fast too.
"""
