"""What Weir raises."""


class PipelineError(Exception):
    """A step cannot be planned: a column is missing, a type does not fit, an option is wrong."""


class JobFailed(Exception):
    """A job has failed. The message has the record's position, and the traceback if a function has raised."""
