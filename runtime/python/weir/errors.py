"""The exceptions that Weir raises."""


class PipelineError(Exception):
    """A step cannot be planned, for example because of a missing column, a type mismatch or an invalid option.

    `code`, `sqlstate` and `hint` are empty unless the engine has reported them.
    """

    code: str = ""
    sqlstate: str = ""
    hint: str = ""


class JobFailed(Exception):
    """A job has failed. The message contains the position of the record, and the traceback if a function raised an exception.

    `code`, `sqlstate` and `hint` are empty unless the engine has reported them.
    """

    code: str = ""
    sqlstate: str = ""
    hint: str = ""


def _planning_error(message: str, code: str, sqlstate: str, hint: str) -> PipelineError:
    error = PipelineError(message)
    error.code, error.sqlstate, error.hint = code, sqlstate, hint
    if hint:
        _add_note(error, f"help: {hint}")
    return error


def _add_note(error: BaseException, note: str) -> None:
    """Unlike add_note(), this also works for an exception that is a frozen dataclass."""
    vars(error).setdefault("__notes__", []).append(note)
