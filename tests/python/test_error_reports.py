"""The engine reports the final error of a run as data."""

import pytest

import weir


def test_a_message_may_look_like_the_output_of_the_engine(capsys):
    def rows():
        raise ValueError("first\nweir: error: second")

    with pytest.raises(weir.JobFailed, match="first\nweir: error: second"):
        weir.source("faulty", rows, x=int).collect(parallelism=1)
    assert "second" not in capsys.readouterr().err


def test_a_failed_job_has_the_details_of_its_error():
    with pytest.raises(weir.JobFailed) as raised:
        weir.source("zero", lambda: [0], x=int).select(y=weir.expr("1 / x")).collect(parallelism=1)
    assert raised.value.sqlstate == "22012"
