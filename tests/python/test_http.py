"""weir.Http and weir.HttpIngest, with servers of the test's own."""

import json
import subprocess
import sys
import urllib.request

from web_service import serve

import weir


def test_rows_are_read_enriched_and_sent():
    received = []

    def answer(request):
        if request.method == "POST":
            received.extend(json.loads(request.body))
        return 200, {"/orders": [{"shop": 1}, {"shop": 2}], "/shops/1": {"city": "Oslo"}}.get(request.path, [])

    with serve(answer) as url:
        orders = weir.source("orders", weir.Http(url + "/orders", shop=int))
        enriched = orders.lookup("shops", weir.Http(url + "/shops/{{shop}}", shop=int, city=str), "shop", how="left")
        weir.run(enriched.sink("sent", weir.Http(url + "/sent")), parallelism=1)
    assert received == [{"shop": 1, "city": "Oslo"}, {"shop": 2, "city": None}]


def test_posted_rows_reach_the_job(tmp_path):
    (tmp_path / "job.py").write_text('import weir\nweir.main(weir.source("clicks", weir.HttpIngest(n=int)).sink("out", weir.Console()))')
    command = [sys.executable, "job.py", "--state-dir", "state", "--dashboard"]
    with subprocess.Popen(command, cwd=tmp_path, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True) as job:
        try:
            url = next(line for line in job.stdout if "dashboard at" in line).split()[-1]
            with urllib.request.urlopen(url + "api/v1/ingest/clicks", b'{"n": 7}', timeout=600) as response:
                assert json.load(response) == {"rows": 1, "duplicate": False}
        finally:
            job.terminate()
        assert "+I[7]" in job.stdout.read()
