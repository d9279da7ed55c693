#!/usr/bin/env python3
"""Logins to a real broker with OAuth, with the identities of clouds, and with SCRAM."""

import hashlib
import itertools
import json
import ssl
import unittest
import urllib.request

from harness import printed_by
from login_servers import OAUTH, Cloud, Issuer, LoginBroker
from nodes import free_port
from servers import Database, ScriptTest, make_certificate
from tokens import TokensTest
from web_service import serve

SECRET = "hunter2 sesame"
APACHE = f"{OAUTH}.OAuthBearerLoginCallbackHandler"
STRIMZI = "io.strimzi.kafka.oauth.client.JaasClientOauthLoginCallbackHandler"
AMAZON = "software.amazon.msk.auth.iam"
ROLE = "arn:aws:iam::123456789012:role/"
ENDPOINT = "sasl.oauthbearer.token.endpoint.url"
HANDLER = "sasl.login.callback.handler.class"
THROUGH_LIBRDKAFKA = {"metadata.max.age.ms": "300000"}  # the direct path does not know this setting
issuer = cloud = broker = None
region_numbers = itertools.count(2)


def setUpModule():
    global issuer, cloud, broker
    issuer, cloud = Issuer(), Cloud()
    broker = LoginBroker(issuer, cloud)
    broker.create("seven")
    broker.send("seven", ["7"])


def jaas(module, options):
    return " ".join([module, "required", *(f'{name}="{value}"' for name, value in options.items())]) + ";"


def bearer(handler, options, listener="OAUTH"):
    line = jaas(f"org.apache.flink.kafka.shaded.{OAUTH}.OAuthBearerLoginModule", options)
    return {"bootstrap.servers": broker.addresses[listener], "sasl.mechanism": "OAUTHBEARER", HANDLER: handler, "sasl.jaas.config": line}


def oauth(client, secret=SECRET, **options):
    login = bearer(f"org.apache.flink.kafka.shaded.{APACHE}", {"clientId": client, "clientSecret": secret, **options})
    return login | {ENDPOINT: f"{issuer.url}/token"}


def iam(**options):
    return {
        "bootstrap.servers": broker.addresses["CLOUD"],
        "sasl.mechanism": "AWS_MSK_IAM",
        "sasl.jaas.config": jaas(f"{AMAZON}.IAMLoginModule", options),
        "sasl.client.callback.handler.class": f"{AMAZON}.IAMClientCallbackHandler",
    }


def properties_of(login):
    return ", ".join(f"'properties.{name}' = '{value}'" for name, value in {"security.protocol": "SASL_PLAINTEXT", **login}.items())


def table(topic, login, more=""):
    options = f"'connector' = 'kafka', 'topic' = '{topic}', 'format' = 'csv', 'scan.startup.mode' = 'earliest-offset'"
    return f"CREATE TABLE {topic} (n INT) WITH ({options}, {properties_of(login)}{more});"


def read_one(login):
    return table("seven", login, ", 'scan.bounded.mode' = 'latest-offset'") + "TABLE seven;"


def keep_to_loopback(test):
    """Every service that a credential provider may ask is the stand-in."""
    test.environment = {name: value for name, value in test.environment.items() if not name.startswith(("AWS_", "GOOGLE_", "CLOUDSDK_"))}
    test.environment.update(HOME=str(test.folder), AWS_ENDPOINT_URL_STS=cloud.url, AWS_EC2_METADATA_SERVICE_ENDPOINT=cloud.url)
    test.environment.update(AWS_REGION="eu-west-1", GCE_METADATA_HOST=cloud.url.removeprefix("http://"))


class LoginTest(ScriptTest):
    checkpoint_interval = "300ms"

    def setUp(self):
        super().setUp()
        keep_to_loopback(self)
        self.addCleanup(issuer.outage.unlink, missing_ok=True)
        cloud.logins.clear()
        self.sent = cloud.mismatches = 0

    def check_reads(self, login):
        self.assertEqual(self.rows(read_one(login)), ["+I[7]"])

    def check_without_secrets(self, printed):
        for secret in ("hunter2", "eyJ", "aHR0cHM6", "X-Amz-"):  # the beginnings of JWTs and of tokens for MSK
            self.assertNotIn(secret, printed)

    def check_fails(self, login, cause, status=1):
        for script in (read_one(login), table("unwritten", login) + "INSERT INTO unwritten VALUES (1);"):
            printed = self.sql(script, status=status)
            self.assertIn(cause, printed)
            self.check_without_secrets(printed)

    def start_copy(self, name, login):
        """An exactly-once copy that also commits its offsets to a group."""
        self.topic, self.http = name, f"127.0.0.1:{free_port()}"
        broker.create(name, f"{name}_copy")
        tables = table(name, login | {"group.id": name}) + table(f"{name}_copy", login, ", 'sink.delivery-guarantee' = 'exactly-once'")
        self.job = self.run_on(f"{tables} INSERT INTO {name}_copy TABLE {name};", 2, "--max-failures", "1", "--admin", self.http)
        self.send_until(self.copied, "the first rows")

    def copied(self):
        return sorted(map(int, broker.read(f"{self.topic}_copy")))

    def send_until(self, condition, what):
        def send_and_look():
            broker.send(self.topic, [str(self.sent + n) for n in range(50)], partition=self.sent // 50 % 3)
            self.sent += 50
            return condition()

        self.wait_for(self.job, send_and_look, what)

    def check_copy(self):
        """Returns the job's metrics."""
        self.wait_for(self.job, lambda: len(self.copied()) >= self.sent, "all rows")
        self.wait_for(self.job, lambda: sum(max(n, 0) for n in broker.committed(self.topic, self.topic)) == self.sent, "the offsets")
        metrics = urllib.request.urlopen(f"http://{self.http}/metrics").read().decode()
        self.kill(self.job)
        self.assertEqual(self.copied(), list(range(self.sent)))
        self.check_without_secrets(printed_by(self.job))
        return metrics


class OAuth(LoginTest):
    def copy_through_expiries(self, name, properties):
        client = f"{name}-8"
        self.start_copy(name, oauth(client) | properties)
        self.send_until(lambda: len(issuer.requests(client)) >= 7, "seven tokens")  # each is renewed halfway, so five have expired
        return self.check_copy()

    def test_the_direct_path_outlasts_its_tokens(self):
        self.assertNotIn("librdkafka_messages", self.copy_through_expiries("direct", {}))

    def test_librdkafka_outlasts_its_tokens(self):
        self.assertIn("librdkafka_messages", self.copy_through_expiries("library", THROUGH_LIBRDKAFKA))

    def test_a_valid_token_outlasts_an_outage_and_an_expired_one_is_waited_for(self):
        self.start_copy("outage", oauth("outage-40"))
        issuer.outage.touch()
        self.send_until(lambda: issuer.requests("outage-40", 503), "a failed renewal")
        self.wait_for(self.job, lambda: len(self.copied()) == self.sent, "the rows during the outage")
        self.assertEqual(len(issuer.requests("outage-40")), 1)
        self.assertNotIn("cannot log in", printed_by(self.job))
        self.send_until(lambda: "the OAuth token endpoint answers 503" in printed_by(self.job), "the warning")
        failed = len(issuer.requests("outage-40", 503))
        self.send_until(lambda: len(issuer.requests("outage-40", 503)) >= failed + 40, "further requests")
        issuer.outage.unlink()
        self.check_copy()

    def test_a_new_job_retries_the_endpoint(self):
        issuer.outage.touch()
        job = self.follow(read_one(oauth("patient-600")))
        self.wait_for(job, lambda: len(issuer.requests("patient-600", 503)) >= 2, "a second request")
        issuer.outage.unlink()
        self.assertEqual(self.first_rows(job, 1), ["+I[7]"])

    def test_a_replaced_secret_is_read_again(self):
        login, file = oauth("before-600"), self.folder / "jaas"
        file.write_text(login.pop("sasl.jaas.config"))
        self.start_copy("replaced", login | {"sasl.jaas.config.from-file": file})
        (self.folder / "next").write_text(oauth("after-600")["sasl.jaas.config"])
        (self.folder / "next").rename(file)
        self.send_until(lambda: issuer.requests("after-600"), "the new client")
        self.check_copy()

    def test_the_forms_of_apache_kafka(self):
        self.check_reads({name: value for name, value in oauth("plain-600", scope="read write").items() if name != HANDLER})
        self.assertEqual(
            [one["form"] for one in issuer.requests("plain-600")], [{"grant_type": "client_credentials", "scope": "read write"}]
        )
        escaped = oauth("escaped-600")
        self.check_reads(escaped | {"sasl.jaas.config": escaped["sasl.jaas.config"].replace('"', '\\"')})
        self.environment["SECRET"], prefix = SECRET, "sasl.oauthbearer.client.credentials.client"
        self.check_reads(oauth("ignored-600", "x") | {f"{prefix}.id": "property-600", f"{prefix}.secret.from-environment": "SECRET"})
        (self.folder / "token").write_text(issuer.requests("property-600")[0]["token"] + "\n")
        self.check_reads(bearer(APACHE, {}) | {ENDPOINT: f"file://{self.folder}/token"})

    def test_the_forms_of_strimzi(self):
        (self.folder / "assertion").write_text(SECRET)
        secret = {"oauth.client.secret": SECRET}
        for client, options, fields in [
            ("secret-600", secret | {"oauth.scope": "a", "oauth.audience": "b"}, {"scope": "a", "audience": "b"}),
            ("assertion-600", {"oauth.client.assertion.location": "assertion"}, {"client_assertion": SECRET}),
            ("refresh-600", secret | {"oauth.refresh.token": "again"}, {"grant_type": "refresh_token", "refresh_token": "again"}),
            (
                "user-600",
                secret | {"oauth.password.grant.username": "ann", "oauth.password.grant.password": "p"},
                {"grant_type": "password"},
            ),
        ]:
            self.check_reads(bearer(STRIMZI, {"oauth.token.endpoint.uri": f"{issuer.url}/token", "oauth.client.id": client, **options}))
            [request] = issuer.requests(client)
            self.assertLessEqual(fields.items(), request["form"].items())
        self.check_reads(bearer(STRIMZI, {"oauth.access.token": request["token"]}))

    def test_extensions_reach_the_broker_and_the_endpoint_has_a_private_authority(self):
        tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        tls.load_cert_chain(certificate := make_certificate(self.folder), self.folder / "key.pem")
        url = self.enterContext(serve(lambda _: (200, {"access_token": "opaque", "expires_in": 600}), tls))
        cloud.other_tokens["opaque"] = 4e9
        trust = {"ssl.truststore.type": "PEM", "ssl.truststore.location": certificate}
        login = oauth("shop", extension_logicalCluster="lkc-1", extension_identityPoolId="pool-2", **trust)
        self.check_reads(login | {ENDPOINT: url, "bootstrap.servers": broker.addresses["CLOUD"]})
        self.assertEqual(set(cloud.extensions), {"logicalCluster=lkc-1", "identityPoolId=pool-2"})

    def test_a_failed_login_names_its_cause(self):
        self.check_fails(
            oauth("shop-600", "hunter2 old"), "the OAuth token endpoint answers 401 without a token: 'invalid_client: *** is wrong'"
        )
        self.check_fails(oauth("shop-600") | {ENDPOINT: f"http://127.0.0.1:{free_port()}"}, "cannot reach the OAuth token endpoint")
        self.check_fails(bearer(STRIMZI, {"oauth.access.token": "hunter2"}), "invalid_token")
        self.check_fails(bearer(STRIMZI, {"oauth.access.token": "hunter2é"}), "a character that is not printable ASCII")

    def test_a_mirror_logs_in(self):
        server = Database()
        server.run("CREATE TABLE t (n int PRIMARY KEY); ALTER TABLE t REPLICA IDENTITY FULL; INSERT INTO t VALUES (7)")
        catalog = f"'type' = 'jdbc', 'base-url' = 'jdbc:postgresql://127.0.0.1:{server.port}', 'default-database' = 'postgres'"
        mirror = f"'connector' = 'kafka', 'value.format' = 'json', {properties_of(oauth('mirror-600'))}"
        broker.create("shop.public.t")
        job = self.run_on(
            f"""CREATE CATALOG src WITH ({catalog}, {server.login()});
                CREATE DATABASE shop WITH ({mirror}) AS DATABASE src.postgres INCLUDING ALL TABLES;""",
            1,
        )
        self.wait_for(job, lambda: broker.read("shop.public.t") == ['{"n":7}'], "the row")

    def test_a_plan_needs_and_shows_no_secret(self):
        printed = self.sql(table("planned", oauth("unused-600")) + "INSERT INTO planned VALUES (1);", "--explain")
        self.check_without_secrets(printed)
        self.assertEqual(issuer.requests("unused-600"), [])


class Msk(LoginTest):
    def setUp(self):
        super().setUp()
        self.environment.update(AWS_ACCESS_KEY_ID="AKIAOWN", AWS_SECRET_ACCESS_KEY="hunter2/AKIAOWN")

    def check_logs_in_as(self, login, key):
        """The region identifies this run's logins, since the broker may validate a token after the process that sent it has ended."""
        region = self.environment["AWS_REGION"] = f"eu-west-{next(region_numbers)}"
        self.check_reads(login)
        self.assertEqual({name[: len(key)] for name, signed_for in cloud.logins if signed_for == region}, {key})

    def test_a_job_outlasts_the_keys_of_its_role(self):
        self.start_copy(
            "assumed", iam(awsRoleArn=ROLE + "for-8", awsRoleSessionName="bids", awsRoleExternalId="x y", awsStsRegion="us-west-2")
        )
        self.send_until(lambda: len(set(cloud.logins)) >= 5, "logins with five keys")
        self.check_copy()
        self.assertEqual(cloud.mismatches, 0)
        self.assertEqual((cloud.assumed[-1]["RoleSessionName"], cloud.assumed[-1]["ExternalId"]), ("bids", "x y"))
        self.assertRegex(cloud.assumed[-1]["by"], r"AKIAOWN/\d+/us-west-2/sts/")

    def test_the_sources_of_credentials(self):
        self.check_logs_in_as(iam(), "AKIAOWN")
        self.check_logs_in_as(bearer(f"{AMAZON}.IAMOAuthBearerLoginCallbackHandler", {}, "CLOUD"), "AKIAOWN")
        (self.folder / ".aws").mkdir()
        (self.folder / ".aws/credentials").write_text("[shop]\naws_access_key_id=AKIAPROFILE\naws_secret_access_key=hunter2/AKIAPROFILE")
        self.check_logs_in_as(iam(awsProfileName="shop"), "AKIAPROFILE")
        del self.environment["AWS_ACCESS_KEY_ID"]
        self.check_logs_in_as(iam(), "ASIA")  # of the instance
        self.environment["AWS_EC2_METADATA_DISABLED"] = "true"
        self.check_fails(iam(), "there are no AWS credentials")

    def test_a_failed_login_names_its_cause(self):
        self.check_fails(iam(awsRoleArn=ROLE + "denied"), "role/denied: AccessDenied: not trusted")
        self.environment["AWS_SECRET_ACCESS_KEY"] = "hunter2/wrong"
        self.check_fails(iam(), "invalid_token")


class Scram(LoginTest):
    def test_it_works_or_names_the_version_of_librdkafka(self):
        broker.add_scram_user("weir", b"salt", hashlib.pbkdf2_hmac("sha256", SECRET.encode(), b"salt", 4096))
        line = jaas("org.apache.kafka.common.security.scram.ScramLoginModule", {"username": "weir", "password": SECRET})
        login = {"bootstrap.servers": broker.addresses["SCRAM"], "sasl.mechanism": "SCRAM-SHA-256", "sasl.jaas.config": line}
        self.assertRegex(self.sql(read_one(login), status=None), r"\+I\[7\]|librdkafka 2\.[0-6]\.\d cannot log in to Kafka 4 by SCRAM")


class Developers(TokensTest):
    def setUp(self):
        super().setUp()
        keep_to_loopback(self)
        self.environment.update(AWS_ACCESS_KEY_ID="AKIAOWN", AWS_SECRET_ACCESS_KEY="hunter2/AKIAOWN")
        self.start_cluster()

    def test_a_fenced_sink_logs_in(self):
        upserts = "'connector' = 'upsert-kafka', 'topic' = 'fenced', 'key.format' = 'csv', 'value.format' = 'csv'"
        login = oauth("fenced-600") | {"sasl.jaas.config.from-secret": "login"}
        self.api("alice", "POST", "query", {"sql": f"CREATE SECRET login AS '{login.pop('sasl.jaas.config')}'"})
        script = f"CREATE TABLE t (n INT PRIMARY KEY NOT ENFORCED) WITH ({upserts}, {properties_of(login)});"
        self.await_job(self.submit("alice", script + "INSERT INTO t VALUES (7);"), "finished")
        self.assertEqual(broker.read("fenced"), ["7"])
        self.assertTrue([key for key in broker.read("weir-markers", "%k") if key.startswith("fence-")])

    def test_a_developer_logs_in_only_with_credentials_of_its_own(self):
        def state_of_job(login):
            self.api("alice", "POST", "query", {"sql": f"CREATE SECRET s{len(names)} AS '{login.pop('sasl.jaas.config')}'"})
            names.append(f"s{len(names)}")
            job = self.submit("alice", read_one(login | {"sasl.jaas.config.from-secret": names[-1]}))
            state = self.await_job(job, "finished", "failed", "restarting")
            self.weir("cancel", str(job), status=None)
            return json.dumps(state)

        names, foreign = [], self.folder / "token"
        self.assertIn('"finished"', state_of_job(oauth("alice-600")))
        for login in [
            iam(),
            iam(awsRoleArn=ROLE + "for-600"),
            bearer(APACHE, {}) | {ENDPOINT: f"file:{foreign}"},
            bearer(STRIMZI, {"oauth.access.token.location": foreign}),
            oauth("alice-600", **{"ssl.truststore.location": foreign}),
        ]:
            errors = self.api("alice", "POST", "sql/check", {"script": read_one(login)})["errors"]
            self.assertIn("is not allowed: permission denied", errors[0]["message"])
            self.assertIn("is not allowed: permission denied", state_of_job(login))


if __name__ == "__main__":
    unittest.main()
