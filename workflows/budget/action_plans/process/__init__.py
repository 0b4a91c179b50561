"""Opens action plans and runs the service tasks of their process."""
