"""The exceptions that Weir raises."""


class PipelineError(Exception):
    """A step cannot be planned, for example because of a missing column, a type mismatch or an invalid option."""


class JobFailed(Exception):
    """A job has failed. The message contains the position of the record, and the traceback if a function raised an exception."""


def _add_note(error: BaseException, note: str) -> None:
    """Unlike add_note(), this also works for an exception that is a frozen dataclass."""
    vars(error).setdefault("__notes__", []).append(note)
