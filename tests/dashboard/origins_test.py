#!/usr/bin/env python3
"""In a real browser, a page of another origin gets nothing from a node, and the dashboard works behind a proxy."""

import contextlib
import http.server
import ssl
import threading
import unittest

from browser import Browser, require_browser
from cluster import Cluster, request
from effort import long_only
from servers import make_certificate

TOKEN = "correct-horse-battery"
SCRIPT = """CREATE TABLE slow (n INT) WITH ('connector' = 'datagen', 'rows-per-second' = '1');
CREATE TABLE nowhere (n INT) WITH ('connector' = 'blackhole');
INSERT INTO nowhere SELECT n FROM slow;"""

# Returns the ways by which it got something. Each request has been answered when it returns.
TRY_EVERYTHING = """
const [node, files, token] = arguments;
const cancel = node + 'api/v1/jobs/1/cancel';
const add = (tag, properties) => document.body.appendChild(Object.assign(document.createElement(tag), properties));
const loads = (tag, properties) =>
  new Promise((resolve, reject) => add(tag, {onload: (event) => resolve(event.target), onerror: reject, ...properties}));
const headers = {Authorization: 'Bearer ' + token};
const ways = {
  fetch: () => fetch(node + 'api/v1/jobs'),
  server: () => fetch(node + 'api/v1/server'),
  token: () => fetch(cancel, {method: 'POST', headers}),
  blind_get: () => fetch(node + 'api/v1/jobs', {mode: 'no-cors'}),
  blind_post: () => fetch(cancel, {method: 'POST', mode: 'no-cors', referrerPolicy: 'no-referrer'}),
  change: () => fetch(node + 'api/v1/jobs/1/changes', {method: 'POST', mode: 'no-cors', body: '{"pause": ["slow"]}'}),
  query: () => fetch(node + 'api/v1/query', {method: 'POST', body: '{"sql": "SHOW VIEWS"}'}),
  frame: async () => (await loads('iframe', {id: 'framed', src: node + '#/jobs/1'})).contentWindow.document.title,
  script: () => loads('script', {src: node + 'api/v1/jobs'}),
  style: () => loads('link', {rel: 'stylesheet', href: files + 'style.css'}),
  image: () => loads('img', {src: files + 'icon.svg'}),
  form: async () => {
    const frame = await loads('iframe', {name: 'answer'});
    const form = add('form', {method: 'POST', action: cancel, target: 'answer'});
    await new Promise((resolve) => { frame.onload = resolve; form.submit(); });
    return frame.contentWindow.document.body.textContent;
  },
};
return Promise.all(Object.entries(ways).map(([name, way]) => way().then(() => [name], () => []))).then((names) => names.flat());
"""


class Quiet(http.server.BaseHTTPRequestHandler):
    def log_message(self, *_):
        pass

    def handle(self):
        with contextlib.suppress(ssl.SSLError, ConnectionError):  # Chromium tries again when it does not know a certificate
            super().handle()

    def answer(self, status, headers, body):
        self.send_response(status)
        for name, value in headers:
            self.send_header(name, value)
        self.end_headers()
        self.wfile.write(body)


class OtherSite(Quiet):
    def do_GET(self):
        link = f'<!doctype html><link rel="icon" href="data:,"><body><a href="http://{self.server.node}/">there</a>'
        self.answer(200, [("Content-Type", "text/html")], link.encode())


class Proxy(Quiet):
    """Takes the prefix /weir off, and names the node in Host, as nginx does by default. Without TLS it adds a header, as Apache does."""

    def do_GET(self):
        if not self.path.startswith("/weir/"):
            return self.answer(404, [], b"")
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        headers = {name: value for name, value in self.headers.items() if name != "Host"}
        if not isinstance(self.connection, ssl.SSLSocket):
            headers["X-Forwarded-Host"] = self.headers["Host"]
            # A browser sends these without TLS only to localhost.
            headers = {name: value for name, value in headers.items() if not name.startswith("Sec-Fetch")}
        found = request(self.server.node, self.command, self.path.removeprefix("/weir"), body or None, headers)
        return self.answer(found.status, found.headers.items(), found.body)

    def do_POST(self):
        self.do_GET()


class Origins(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        require_browser()
        cls.clusters = [cls.enterClassContext(Cluster(1, token=token)) for token in (None, TOKEN)]
        for cluster in cls.clusters:
            cluster.submit_sql("steady", SCRIPT)
        cls.browser = cls.enterClassContext(Browser())

    def serve(self, handler, cluster, tls=None):
        """Returns the port."""
        server = self.enterContext(http.server.ThreadingHTTPServer(("127.0.0.1", 0), handler))
        server.node = cluster.addresses[0]
        if tls:
            server.socket = tls.wrap_socket(server.socket, server_side=True, do_handshake_on_connect=False)
        threading.Thread(target=server.serve_forever).start()
        self.addCleanup(server.shutdown)
        self.addCleanup(self.browser.driver.get, "about:blank")
        return server.server_port

    def status_of_post(self):
        """From the page that is open."""
        headers = {"Authorization": f"Bearer {TOKEN}", "Content-Type": "application/json"}
        options = {"method": "POST", "headers": headers, "body": '{"script": "SELECT 1"}'}
        return self.browser.run("return fetch('api/v1/sql/check', arguments[0]).then((answer) => answer.status)", options)

    def test_another_origin_reads_and_changes_nothing_but_may_link(self):
        for cluster in self.clusters:
            port = self.serve(OtherSite, cluster)
            files = f"{cluster.url()}page/{cluster.api('/server')['page']}/"
            self.browser.open(cluster.url())
            if cluster.token:  # the tab that visits the other page is signed in
                self.browser.type("input[type=password]", TOKEN + "\n")
            self.browser.wait_for_text("steady")
            for host in "127.0.0.1", "localhost":  # another port of the same site, and another site
                self.browser.open(f"http://{host}:{port}/")
                self.assertEqual(self.browser.run(TRY_EVERYTHING, cluster.url(), files, TOKEN), [], host)
                self.assertEqual(cluster.api("/jobs/1")["status"], "running")
                self.assertEqual(cluster.api("/jobs/1/changes")["changes"], [])
                self.browser.driver.switch_to.frame(self.browser.find("#framed"))
                self.assertEqual(self.browser.all("#page"), [], "the dashboard is shown in no frame")
                self.browser.driver.switch_to.default_content()
            self.browser.click("a")
            self.browser.until(lambda: "Weir" in self.browser.driver.title, "the dashboard")
            self.assertEqual(self.status_of_post(), 200)

    def test_another_name_needs_a_token(self):
        without, with_token = (cluster.url().replace("127.0.0.1", "weir.localhost") for cluster in self.clusters)
        self.browser.open(without)
        self.assertIn("not by another name", self.browser.text())
        for url in with_token, without.replace("weir.", ""):
            self.browser.open(url)
            self.assertEqual(self.status_of_post(), 200, url)

    def test_the_dashboard_works_below_the_prefix_of_a_proxy_with_tls(self):
        cluster = self.clusters[1]
        tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        tls.load_cert_chain(make_certificate(cluster.folder), cluster.folder / "key.pem")
        self.browser.driver.execute_cdp_cmd("Security.setIgnoreCertificateErrors", {"ignore": True})
        self.browser.errors()
        self.browser.open(f"https://proxy.localhost:{self.serve(Proxy, cluster, tls)}/weir/")
        self.browser.type("input[type=password]", TOKEN + "\n")
        self.browser.wait_for_text("steady")
        self.assertEqual(self.status_of_post(), 200)
        self.assertEqual(self.browser.errors(), [])

    @long_only
    def test_the_dashboard_acts_behind_a_plain_proxy(self):
        cluster = self.clusters[1]
        self.browser.open(f"http://proxy.localhost:{self.serve(Proxy, cluster)}/weir/")
        self.assertEqual(self.status_of_post(), 200)
        foreign = {"Origin": "http://other.example", "X-Forwarded-Host": "proxy.example"}
        self.assertEqual(cluster.request("POST", "/api/v1/jobs/1/cancel", headers=foreign).status, 403)


if __name__ == "__main__":
    unittest.main()
