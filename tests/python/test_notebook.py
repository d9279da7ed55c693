"""A real kernel of Jupyter."""

import pytest
from jupyter_client.manager import start_new_kernel

ENDLESS = """
import weir

@weir.row(y=int)
def twice(row):
    return 2 * row.x

endless = weir.source("endless", weir.Table({"connector": "datagen", "rows-per-second": 100, "fields.x.min": 4, "fields.x.max": 4}, x=int))
weir.main(endless.map(twice).sink("shown", weir.Console()))
"""


@pytest.fixture(scope="module")
def cell():
    """Runs code, and returns what the notebook shows. The kernel is interrupted once that has `until`."""
    manager, client = start_new_kernel(startup_timeout=600)

    def run(code, until=None):
        shown = []

        def show(message):
            nonlocal until
            content = message["content"]
            shown.append(content.get("text", "") + content.get("ename", "") + content.get("evalue", ""))
            if until and until in "".join(shown):
                until = None
                manager.interrupt_kernel()

        client.execute_interactive(code, output_hook=show, stop_on_error=False, timeout=600)
        return "".join(shown)

    yield run
    client.stop_channels()
    manager.shutdown_kernel(now=True)


def test_an_interrupt_stops_the_job_and_not_the_kernel(cell):
    assert cell(ENDLESS, until="+I[4, 8]").endswith("KeyboardInterrupt")
    assert cell("print(weir.from_rows([{'x': 3}]).map(twice).collect())") == "[{'x': 3, 'y': 6}]\n"


def test_an_exception_shows_the_line_of_its_cell(cell):
    cell("import weir\ndef inverse(row):\n    return 1 / row.x")
    shown = cell("weir.from_rows([{'x': 0}]).map(inverse, y=float).collect()")
    assert "JobFailed" in shown
    assert "return 1 / row.x" in shown


def test_a_file_runs_with_its_options(cell, tmp_path):
    (tmp_path / "job.py").write_text(
        "import weir\nweir.main(weir.from_rows([{'x': weir.option('x', type=int)}]).sink('shown', weir.Console()))"
    )
    assert "+I[7]" in cell(f"%run {tmp_path}/job.py --x 7 --parallelism 1")


def test_async_code_runs_although_the_kernel_has_its_own_event_loop(cell):
    cell("import asyncio, weir\nasync def feed():\n    yield 4\n    await asyncio.Event().wait()")
    cell("async def half(row) -> float:\n    return row.x / 2")
    shown = cell("weir.run(weir.source('feed', feed, x=int).map(half).sink('out', print), parallelism=1)", until="Row(x=4, half=2.0)")
    assert shown.endswith("KeyboardInterrupt")
