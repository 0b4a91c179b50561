"""Building blocks as BPMN files with their forms. Each can run alone, and is inserted whole into a process."""
