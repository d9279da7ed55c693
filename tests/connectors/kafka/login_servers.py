"""An OpenID provider, stand-ins for the identity services of clouds, and a real broker that accepts their tokens."""

import base64
import datetime
import json
import subprocess
import sys
import threading
import time
import unittest
import urllib.parse
from pathlib import Path
from unittest import mock

from nodes import free_port, free_ports, is_open
from servers import Broker, Server, require
from web_service import serve
from wheels import installed, made_once

HERE = Path(__file__).resolve().parent
OAUTH = "org.apache.kafka.common.security.oauthbearer"
SESSION_MS = 3000  # after which the broker closes a connection that has not logged in again


def decoded(text):
    return base64.urlsafe_b64decode(text + "==").decode()


class Issuer(Server):
    """See issuer.cjs."""

    def __init__(self):
        require("kafka", "node", "npm")

        def install(folder):
            quietly = ["--ignore-scripts", "--no-audit", "--no-fund", "--loglevel=error"]
            subprocess.run(["npm", "install", "--prefix", folder, *quietly, "oauth2-mock-server@7.2.1"], check=True, timeout=600)

        modules = made_once("oauth2-mock-server-7.2.1", install) / "node_modules"
        self.port, folder = free_port(), self.make_folder()
        self.url, self.outage = f"http://127.0.0.1:{self.port}", folder / "outage"
        self.launch(["node", HERE / "issuer.cjs", str(self.port)], folder, environment={"NODE_PATH": str(modules)})

    def answers(self):
        return is_open(self.port)

    def requests(self, client, status=200):
        lines = [json.loads(line) for line in self.log.read_text().split("\n")[:-1] if line.startswith("{")]
        return [line for line in lines if line["id"] == client and line["status"] == status]


class Cloud:
    """STS, the instance metadata service, and the validator of the broker's listener CLOUD.

    A token for MSK is valid if Amazon's own library makes the same one from the same keys, region and time. The role ".../for-6" has keys
    that last six seconds, and the role ".../denied" cannot be assumed.
    """

    def __init__(self):
        sys.path.insert(0, str(installed("aws-msk-iam-sasl-signer-1.0.2", ["aws-msk-iam-sasl-signer-python==1.0.2", "botocore==1.40.76"])))
        self.keys = {name: ("hunter2/" + name, None, 4e9) for name in ("AKIAOWN", "AKIAPROFILE")}  # the secret, the session and the expiry
        self.other_tokens = {}  # with their expiry
        self.mismatches = 0
        self.logins, self.extensions, self.assumed = [], [], []
        self.patching = threading.Lock()  # the broker validates on several threads
        self.url = unittest.enterModuleContext(serve(self.answer))

    def answer(self, request):
        text = request.body.decode()
        if request.path == "/token":
            return 200, int(1000 * (self.other_tokens.get(text) or self.msk_expiry(text)))
        if request.path == "/extension":
            self.extensions.append(text)
            return 200, b""
        if request.path.startswith("/latest/"):
            return 200, self.new_keys(3600) if request.path.endswith("/machine") else b"machine"
        form = dict(urllib.parse.parse_qsl(text))
        self.assumed.append(form | {"by": request.headers["Authorization"].split("Credential=")[1].split(",")[0]})
        if form["RoleArn"].endswith("/denied"):
            return 403, b"<ErrorResponse><Error><Code>AccessDenied</Code><Message>not trusted</Message></Error></ErrorResponse>"
        keys = self.new_keys(int(form["RoleArn"].split("-")[-1]))
        fields = "".join(f"<{name}>{value}</{name}>" for name, value in {**keys, "SessionToken": keys["Token"]}.items())
        return (
            200,
            f"<AssumeRoleResponse><AssumeRoleResult><Credentials>{fields}</Credentials></AssumeRoleResult></AssumeRoleResponse>".encode(),
        )

    def new_keys(self, seconds):
        name, expiry = f"ASIA{time.monotonic_ns()}", int(time.time()) + seconds
        secret, session, _ = self.keys[name] = (f"hunter2/{name}", f"hunter2+session/{name}==", expiry)
        end = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(expiry))
        return {"Code": "Success", "AccessKeyId": name, "SecretAccessKey": secret, "Token": session, "Expiration": end}

    def msk_expiry(self, token):
        """Zero for an invalid token."""
        from aws_msk_iam_sasl_signer import MSKAuthTokenProvider  # noqa: PLC0415
        from botocore.credentials import CredentialProvider, Credentials  # noqa: PLC0415

        def parts(text):
            place, query = decoded(text).split("?")
            return place, {field for field in query.split("&") if not field.startswith("User-Agent=")}

        fields = dict(urllib.parse.parse_qsl(decoded(token).split("?")[1]))
        name, _, region, *_ = fields["X-Amz-Credential"].split("/")
        secret, session, keys_expiry = self.keys[name]
        provider = CredentialProvider()
        provider.load = lambda: Credentials(name, secret, session)
        signed = datetime.datetime.strptime(fields["X-Amz-Date"] + "+0000", "%Y%m%dT%H%M%SZ%z")
        with self.patching, mock.patch("botocore.auth.get_current_datetime", return_value=signed):
            reference, expiry_ms = MSKAuthTokenProvider.generate_auth_token_from_credentials_provider(region, provider)
        if parts(token) != parts(reference):
            self.mismatches += 1
            return 0
        self.logins.append((name, region))
        return min(expiry_ms / 1000, keys_expiry)


class LoginBroker(Broker):
    """Its listener OAUTH verifies the issuer's JWTs, CLOUD asks the stand-in, and SCRAM has no users at first."""

    def __init__(self, issuer, cloud):
        require("kafka", "kcat", "javac")
        port, controller, *others = free_ports(5)
        self.address = f"127.0.0.1:{port}"
        self.addresses = {name: f"127.0.0.1:{other}" for name, other in zip(["OAUTH", "CLOUD", "SCRAM"], others, strict=True)}
        jars = subprocess.run(["bash", HERE / "broker_jars.sh"], capture_output=True, text=True, check=True).stdout.strip()
        plugins = self.make_folder()
        subprocess.run(["javac", "-J-XX:TieredStopAtLevel=1", "-cp", f"{jars}/*", "-d", plugins, HERE / "RemoteValidator.java"], check=True)
        listeners = ",".join(f"{name}://{address}" for name, address in {"PLAINTEXT": self.address, **self.addresses}.items())
        module = f'{OAUTH}.OAuthBearerLoginModule required unsecuredLoginStringClaim_sub="broker" url="{cloud.url}";'
        settings = [
            f"listeners={listeners},CONTROLLER://127.0.0.1:{controller}",
            f"advertised.listeners={listeners}",
            "listener.security.protocol.map=CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,"
            + ",".join(f"{name}:SASL_PLAINTEXT" for name in self.addresses),
            *("auto.create.topics.enable=true", "num.partitions=3", "broker.session.timeout.ms=120000"),
            *("sasl.enabled.mechanisms=OAUTHBEARER", f"connections.max.reauth.ms={SESSION_MS}"),
            *(f"listener.name.{name}.oauthbearer.sasl.jaas.config={module}" for name in ("oauth", "cloud")),
            f"listener.name.oauth.oauthbearer.sasl.server.callback.handler.class={OAUTH}.OAuthBearerValidatorCallbackHandler",
            *(f"sasl.oauthbearer.jwks.endpoint.url={issuer.url}/jwks", "sasl.oauthbearer.clock.skew.seconds=0"),
            *("sasl.oauthbearer.expected.audience=kafka", "sasl.oauthbearer.expected.issuer=https://issuer.test"),
            "listener.name.cloud.oauthbearer.sasl.server.callback.handler.class=RemoteValidator",
            "listener.name.scram.sasl.enabled.mechanisms=SCRAM-SHA-256",
            "listener.name.scram.scram-sha-256.sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required;",
        ]
        allowed = f"-Dorg.apache.kafka.sasl.oauthbearer.allowed.urls={issuer.url}/jwks"
        self.start(
            "kafka/broker.sh", port, controller, *settings, environment={"BROKER_PLUGINS": str(plugins), "JAVA_TOOL_OPTIONS": allowed}
        )

    def add_scram_user(self, name, salt, salted_password):
        """Sends the request AlterUserScramCredentials, which has only a version with compact fields."""

        def compact(data):
            return bytes([len(data) + 1]) + data

        upsert = compact(name.encode()) + b"\1" + (4096).to_bytes(4) + compact(salt) + compact(salted_password) + b"\0"
        response = self.request(51, 0, b"\0\1\2" + upsert + b"\0")
        assert response[7 + len(name) :].startswith(b"\0\0"), response
