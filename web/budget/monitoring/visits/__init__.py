"""The pages of site visits, and the tasks that follow visits and completed projects."""
