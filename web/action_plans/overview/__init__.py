"""Opening an action plan, its envelope, and the tabs that its pages share."""
