"""The pages that sort opinions into topics, answer the topics and record their effects on the plan."""
