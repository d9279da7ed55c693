"""Servers for S3, Google Cloud Storage and Azure on loopback. Each has the bucket or container `shop`, and the same interface for tests.

The emulators leave out rules of the real services that a client must obey. Proxies in front of them add those rules.
"""

import base64
import contextlib
import hashlib
import hmac
import json
import math
import os
import re
import subprocess
import sys
import threading
import time
import unittest
from email.message import Message
from pathlib import Path
from types import SimpleNamespace
from typing import Any
from urllib.parse import quote, urlencode

from minio import ACCESS_KEY, SECRET_KEY, Minio
from nodes import free_port, is_open
from objects_long import ask
from servers import Server, require
from store_proxy import Answer, Request, StoreProxy, azure_error, json_error
from wheels import installed, made_once

GCS_EMULATOR, AZURITE = "2026.7.19", "3.35.0"
UNTIL_MODULE_ENDS: Any = SimpleNamespace(addCleanup=unittest.addModuleCleanup)


def keep_credentials_local(environment: dict[str, str]) -> None:
    """Removes this machine's cloud identities, and points the variables that name metadata services at a closed port on loopback."""
    for name in [name for name in environment if name.startswith(("AWS_", "AZURE_", "GOOGLE_", "GCE_", "IDENTITY_"))]:
        del environment[name]
    closed = f"127.0.0.1:{free_port()}"
    environment.update(AWS_EC2_METADATA_DISABLED="true", GCE_METADATA_HOST=closed, CLOUDSDK_CONFIG="/nonexistent")
    environment.update(AZURE_POD_IDENTITY_AUTHORITY_HOST=f"http://{closed}", AZURE_AUTHORITY_HOST=f"http://{closed}")


def sql_options(options: dict[str, Any]) -> str:
    return ", ".join(f"'{key}' = '{value}'" for key, value in options.items())


class CloudStore(Server):
    provider: str  # as StoreProxy names it
    root: str  # the URL of the bucket, without a slash at its end
    port: int

    @property
    def url(self) -> str:
        return f"http://127.0.0.1:{self.port}"

    def access(self, endpoint: str) -> dict[str, str]:
        """Weir's options for reaching the server at this URL, which may be that of a proxy."""
        raise NotImplementedError

    def options(self, name: str) -> str:
        return sql_options({"path": f"{self.root}/{name}", **self.access(self.url)})


class S3(Minio):
    provider, root = "s3", "s3://shop"

    def access(self, endpoint: str) -> dict[str, str]:
        return {"s3.endpoint": endpoint, "s3.access-key": ACCESS_KEY, "s3.secret-key": SECRET_KEY}


class Gcs(CloudStore):
    """gcp-storage-emulator keeps the objects and verifies checksums. The proxy adds what it lacks: tokens, preconditions, customers' keys,
    pages of listings, the generation and status 416 of downloads, copies in steps, and the limit on the sources of a composition."""

    provider, root = "gcs", "gs://shop"
    OBJECTS = "/storage/v1/b/shop/o"
    PAGE_ENTRIES = 50

    def __init__(self) -> None:
        require("objects")
        site = installed(f"gcp-storage-emulator-{GCS_EMULATOR}-{sys.implementation.cache_tag}", [f"gcp-storage-emulator=={GCS_EMULATOR}"])
        self.emulator_port, self.lock = free_port(), threading.Lock()
        self.expiries = {"sesame": math.inf}  # of the tokens
        self.keys: dict[str, str | None] = {}  # the digest of each object's key
        words = ["start", "--host", "127.0.0.1", "--port", str(self.emulator_port), "--in-memory", "--quiet", "--default-bucket", "shop"]
        self.launch([sys.executable, "-m", "gcp_storage_emulator", *words], self.make_folder(), environment={"PYTHONPATH": str(site)})
        self.front = StoreProxy(UNTIL_MODULE_ENDS, self.emulator_port, "gcs")
        self.front.rule, self.port = self.enforce, self.front.server_port

    def answers(self) -> bool:
        return ask("GET", f"http://127.0.0.1:{self.emulator_port}/") is not None

    def access(self, endpoint: str) -> dict[str, str]:
        return {"gcs.endpoint": endpoint, "gcs.oauth2.token": "sesame"}

    def resource(self, name: str) -> Any:
        return json.loads(ask("GET", f"http://127.0.0.1:{self.emulator_port}{self.OBJECTS}/{quote(name, safe='')}") or "null")

    def has(self, name: str) -> bool:
        return self.resource(name) is not None

    def enforce(self, request: Request) -> Answer:
        if self.expiries.get(request.headers.get("Authorization", "").removeprefix("Bearer "), 0) < time.time():
            return json_error(401, "authError")
        with self.lock:
            if request.method == "POST":
                return self.write(request)
            if request.path == self.OBJECTS:
                return self.page(request)
            return self.download(request) if request.query.get("alt") == "media" else self.front.forward(request)

    def page(self, request: Request) -> Answer:
        whole = json.loads(self.front.forward(request).body)
        entries = {item["name"]: item for item in whole["items"]} | dict.fromkeys(whole["prefixes"])
        rest = sorted(name for name in entries if name > request.query.get("pageToken", ""))
        names = rest[: int(request.query.get("maxResults", self.PAGE_ENTRIES))]
        page = {"items": [entries[name] for name in names if entries[name]], "prefixes": [name for name in names if not entries[name]]}
        token = {"nextPageToken": names[-1]} if names != rest else {}
        return Answer(200, json.dumps({key: value for key, value in (page | token).items() if value}).encode())

    def download(self, request: Request) -> Answer:
        name = request.path.removeprefix(self.OBJECTS + "/")
        if not (resource := self.resource(name)):
            return json_error(404, "notFound")
        if request.query.get("ifGenerationMatch", resource["generation"]) != resource["generation"]:
            return json_error(412, "conditionNotMet")
        if self.key_in(request) != self.keys[name]:
            return json_error(400, "customerEncryptionKeyIsIncorrect")
        if int(re.split("[=-]", request.headers["Range"])[1]) >= int(resource["size"]):
            return json_error(416, "requestedRangeNotSatisfiable")
        answer = self.front.forward(request)
        answer.headers["X-Goog-Generation"] = resource["generation"]
        return answer

    @staticmethod
    def key_in(request: Request, prefix: str = "x-goog-") -> str | None:
        key = request.headers[prefix + "encryption-key"]
        digest = key and base64.b64encode(hashlib.sha256(base64.b64decode(key)).digest()).decode()
        return digest if digest == request.headers[prefix + "encryption-key-sha256"] else "a wrong digest"

    def write(self, request: Request) -> Answer:
        path, key = request.path.removeprefix(self.OBJECTS + "/"), self.key_in(request)
        if "uploadType" in request.query:
            name, sources, source_key = request.query["name"], [], None
            self.encode_upload(request)
        elif path.endswith("/compose"):
            name, source_key = path.removesuffix("/compose"), key
            sources = [source["name"] for source in json.loads(request.body)["sourceObjects"]]
        else:
            if "rewriteToken" not in request.query:
                return Answer(200, b'{"done": false, "rewriteToken": "half"}')
            *sources, name = path.split("/rewriteTo/b/shop/o/")
            source_key = self.key_in(request, "x-goog-copy-source-")
        if len(sources) > 32 or any(self.keys.get(source, source_key) != source_key for source in sources):
            return json_error(400, "invalid")
        if request.query.get("ifGenerationMatch") == "0" and self.has(name):
            return json_error(412, "conditionNotMet")
        if (answer := self.front.forward(request)).status == 200:
            self.keys[name] = key
        return answer

    @staticmethod
    def encode_upload(request: Request) -> None:
        """The emulator fails on an empty body, and parses a multipart body as mail, so it gets every upload as base64."""
        if request.query["uploadType"] == "multipart":
            boundary = b"\r\n--" + str(request.headers.get_boundary()).encode()
            resource, content = (part.partition(b"\r\n\r\n")[2] for part in (b"\r\n" + request.body).split(boundary)[1:3])
        else:
            resource, content = json.dumps({"crc32c": request.headers["x-goog-hash"].removeprefix("crc32c=")}).encode(), request.body
        encoding = b"Content-Type: application/octet-stream\nContent-Transfer-Encoding: base64"
        request.body = b"--=\n\n%b\n--=\n%b\n\n%b\n--=--\n" % (resource, encoding, base64.b64encode(content))
        request.target = request.target.replace("uploadType=media", "uploadType=multipart")
        request.headers.replace_header("Content-Type", 'multipart/related; boundary="="')


class Azurite(CloudStore):
    """Microsoft's emulator verifies shared keys, signatures, checksums and preconditions. The proxy in front makes its pages short."""

    provider, root = "azure", "abfss://shop@weir.dfs.core.windows.net"
    LISTING = frozenset({"restype", "comp", "include", "prefix", "delimiter", "marker", "maxresults"})
    KEY = base64.b64encode(b"open sesame").decode()

    def __init__(self, *words: str) -> None:
        self.front = StoreProxy(UNTIL_MODULE_ENDS, self.start_emulator(*words), "azure")
        self.front.rule, self.port = self.enforce, self.front.server_port
        assert self.ask_emulator("PUT", "", {"restype": "container"}).status == 201

    def start_emulator(self, *words: str) -> int:
        def install(folder: Path) -> None:
            folder.mkdir()
            (folder / "package.json").write_text("{}")
            subprocess.run(["npm", "install", "--silent", "--no-audit", "--ignore-scripts", f"azurite@{AZURITE}"], cwd=folder, check=True)

        require("objects", "node", "npm")
        self.emulator_port = free_port()
        program = made_once(f"azurite-{AZURITE}", install) / "node_modules/.bin/azurite-blob"
        command = [program, "--blobHost", "127.0.0.1", "--blobPort", str(self.emulator_port), "--inMemoryPersistence", "--silent", *words]
        # Telemetry must stay off: it reports to Microsoft.
        self.launch([*command, "--disableTelemetry"], self.make_folder(), environment={"AZURITE_ACCOUNTS": f"weir:{self.KEY}"})
        return self.emulator_port

    def answers(self) -> bool:
        return is_open(self.emulator_port)

    def access(self, endpoint: str) -> dict[str, str]:
        return {"azure.endpoint": endpoint + "/weir", "azure.account-key": self.KEY}

    @classmethod
    def signature(cls, permissions: str = "rwdlc", expiry: str = "2100-01-01T00:00:00Z") -> str:
        """A shared access signature for the account."""
        fields = {"sp": permissions, "ss": "b", "srt": "co", "se": expiry, "sv": "2019-12-12"}
        text = "weir\n{sp}\n{ss}\n{srt}\n\n{se}\n\n\n{sv}\n".format(**fields)
        return urlencode(fields | {"sig": base64.b64encode(hmac.digest(base64.b64decode(cls.KEY), text.encode(), "sha256")).decode()})

    def ask_emulator(self, method: str, name: str, query: dict[str, str], headers: dict[str, str] | None = None) -> Answer:
        message = Message()
        for key, value in {"Host": "127.0.0.1", "Content-Length": "0", **(headers or {})}.items():
            message[key] = value
        target = f"/weir/shop{'/' * bool(name)}{quote(name)}?{urlencode(query, quote_via=quote)}&{self.signature()}"
        return self.front.forward(Request(method, target, message, b""))

    def has(self, name: str) -> bool:
        return self.ask_emulator("HEAD", name, {}).status == 200

    def enforce(self, request: Request) -> Answer:
        answer = self.front.forward(request)
        if request.query.get("comp") == "list" and answer.status == 200:
            return self.ask_emulator(
                "GET", "", {"maxresults": "50"} | {key: request.query[key] for key in self.LISTING & request.query.keys()}
            )
        return answer


class DataLake(Azurite):
    """Azurite has no hierarchical namespace. The proxy adds what the Blob API shows of one: every folder is listed as an empty blob, which
    outlives its content and cannot be deleted before it. It also reports some copies as pending."""

    def __init__(self) -> None:
        self.lock = threading.Lock()
        super().__init__()

    def enforce(self, request: Request) -> Answer:
        name = request.path.removeprefix("/weir/shop").removeprefix("/")
        with contextlib.nullcontext() if request.method == "GET" else self.lock:  # during a copy, Azurite requests the source
            if name.endswith("/"):
                return azure_error(400, "InvalidUri")
            if request.method == "DELETE":
                below = self.ask_emulator("GET", "", {"restype": "container", "comp": "list", "prefix": name + "/"})
                if b"<Blob>" in below.body:
                    return azure_error(409, "DirectoryIsNotEmpty")
            answer = super().enforce(request)
            if answer.headers.get("x-ms-copy-status") == "success" and request.method == "PUT" and self.front.chance.random() < 0.2:
                answer.headers["x-ms-copy-status"] = "pending"
            marker = {"x-ms-blob-type": "BlockBlob", "x-ms-meta-hdi_isfolder": "true", "If-None-Match": "*"}
            while request.method == "PUT" and (name := os.path.dirname(name)) and self.ask_emulator("PUT", name, {}, marker).status == 201:
                pass
            return answer
