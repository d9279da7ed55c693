#!/usr/bin/env python3
"""How jobs authenticate with Google Cloud Storage and Azure. Mocks on loopback stand for the credential services and for an empty store."""

import base64
import json
import subprocess
import time
import unittest
from urllib.parse import parse_qsl

from cloud_stores import keep_credentials_local, sql_options
from harness import printed_by
from servers import ScriptTest, require
from store_proxy import Answer, StoreProxy, azure_error, json_error

STORAGE_SCOPE, PLATFORM_SCOPE = (f"https://www.googleapis.com/auth/{name}" for name in ("devstorage.read_write", "cloud-platform"))


def json_answer(status=200, **members):
    return Answer(status, json.dumps(members).encode())


def from_base64(text):
    return base64.urlsafe_b64decode(text + "==")


class IdentityTest(ScriptTest):
    """The store accepts the tokens in `self.valid`, to which the issuer adds each new one."""

    def setUp(self):
        require("objects")
        super().setUp()
        keep_credentials_local(self.environment)
        self.issuer, self.store = StoreProxy(self, 0), StoreProxy(self, 0, self.provider)
        self.issuer.rule, self.store.rule = self.issue, self.list_nothing
        self.valid, self.grants, self.first_lifetime = [], [], 3600

    def issue(self, request):
        is_json = request.headers["Content-Type"] == "application/json"
        self.grants.append(json.loads(request.body) if is_json else dict(parse_qsl(request.body.decode())) | request.query)
        self.valid.append(token := f"token-{len(self.grants)}")
        lifetime = self.first_lifetime if len(self.grants) == 1 else 3600
        if request.path.endswith(":generateAccessToken"):
            return json_answer(accessToken=token, expireTime=time.strftime("%FT%TZ", time.gmtime(time.time() + lifetime)))
        return json_answer(access_token=token, expires_in=str(lifetime))

    def list_nothing(self, request):
        token = request.headers.get("Authorization", "").removeprefix("Bearer ") or request.query.get("sig", "")
        return self.empty_listing if token in self.valid else self.refusal

    def accepted_tokens(self):
        return {request.headers["Authorization"] for request in self.store.requests if request.status == 200}

    def script(self, options=None):
        given = {"connector": "filesystem", "format": "csv", **self.place(), **(options or {})}
        return f"CREATE TABLE t (n INT) WITH ({sql_options(given)}); TABLE t;"

    def file(self, name, content):
        (self.folder / name).write_text(content if isinstance(content, str) else json.dumps(content))
        return str(self.folder / name)

    def watch(self, options=None):
        return self.follow(self.script({"source.monitor-interval": "20 ms", **(options or {})}))

    def check_renewal(self, options=None):
        """Tokens are renewed ahead of time, replaced when they are revoked, and kept while their issuer is down."""
        self.first_lifetime = 1
        job = self.watch(options)
        self.wait_for(job, lambda: len(self.accepted_tokens()) > 1, "a renewal")
        self.assertEqual({request.status for request in self.store.requests} - {None}, {200})
        requests = len(self.store.requests)
        self.wait_for(job, lambda: len(self.store.requests) > requests + 10, "more listings")
        self.assertLessEqual(len(self.grants), 3)
        self.issuer.down_for = 2
        self.valid.clear()
        self.wait_for(job, lambda: self.valid and f"Bearer {self.valid[0]}" in self.accepted_tokens(), "a replacement")
        self.assertNotIn("token-", printed_by(job))

    def upload_after(self, settings, options):
        """Returns the first request with which a table writes, which the store refuses."""
        self.valid.append("t")
        self.store.rule = lambda request: (
            self.list_nothing(request) if "prefix" in request.query else Answer(404 if request.method in ("GET", "HEAD") else 403)
        )
        self.sql(settings + self.script(options).replace("TABLE t;", "INSERT INTO t VALUES (1);"), status=1)
        return [request for request in self.store.requests if request.status == 403][-1]

    def fails(self, options, message, secret="sesame"):
        printed = self.sql(self.script(options), status=None)
        self.assertIn(message, printed)
        self.assertNotIn(secret, printed)


class Google(IdentityTest):
    provider, empty_listing, refusal = "gcs", json_answer(), json_error(401, "authError")

    def place(self):
        return {"path": "gs://shop/t", "gcs.endpoint": self.store.url}

    def user(self):
        return {"type": "authorized_user", "client_id": "c", "client_secret": "s", "refresh_token": "a+b/c", "token_uri": self.issuer.url}

    def test_a_service_account_signs_an_assertion(self):
        key = subprocess.check_output(["openssl", "genrsa", "2048"], text=True)
        account = {"type": "service_account", "client_email": "a@b", "private_key_id": "7", "token_uri": self.issuer.url}
        self.sql(self.script({"gcs.credentials.from-file": self.file("account", account | {"private_key": key})}))
        [grant] = self.grants
        self.assertEqual(grant["grant_type"], "urn:ietf:params:oauth:grant-type:jwt-bearer")
        header, claims, signature = grant["assertion"].split(".")
        expected = subprocess.check_output(
            ["openssl", "dgst", "-sha256", "-sign", self.file("key", key)], input=f"{header}.{claims}".encode()
        )
        self.assertEqual(from_base64(signature), expected)
        self.assertEqual(json.loads(from_base64(header)), {"alg": "RS256", "typ": "JWT", "kid": "7"})
        claims = json.loads(from_base64(claims))
        self.assertEqual(claims.pop("exp") - claims.pop("iat"), 3600)
        self.assertEqual(claims, {"iss": "a@b", "scope": STORAGE_SCOPE, "aud": "https://oauth2.googleapis.com/token"})
        self.fails({"gcs.credentials": json.dumps(account | {"private_key": "sesame"})}, "is not an unencrypted RSA key")

    def test_the_default_credentials_of_gcloud_may_impersonate_an_account(self):
        self.file("application_default_credentials.json", self.user())
        self.environment["CLOUDSDK_CONFIG"] = str(self.folder)
        self.sql(self.script({"gcs.impersonate.service-account": "a@b", "gcs.impersonate.endpoint": self.issuer.url}))
        refresh = {"grant_type": "refresh_token", "client_id": "c", "client_secret": "s", "refresh_token": "a+b/c"}
        self.assertEqual(self.grants, [refresh, {"scope": [STORAGE_SCOPE]}])
        self.assertEqual(self.issuer.requests[1].path, "/v1/projects/-/serviceAccounts/a@b:generateAccessToken")
        self.assertEqual(self.issuer.requests[1].headers["Authorization"], "Bearer token-1")
        self.assertEqual(self.accepted_tokens(), {"Bearer token-2"})

    def test_a_file_may_name_the_account_and_its_delegates(self):
        url = self.issuer.url + "/a:generateAccessToken"
        file = {"type": "impersonated_service_account", "service_account_impersonation_url": url, "source_credentials": self.user()}
        self.sql(self.script({"gcs.credentials": json.dumps(file | {"delegates": ["d"]})}))
        self.assertEqual(self.grants[1], {"scope": [STORAGE_SCOPE], "delegates": ["d"]})

    def test_federation_exchanges_a_token_from_a_file_or_a_url(self):
        account = {"type": "external_account", "audience": "//pool", "subject_token_type": "jwt", "token_url": self.issuer.url}
        source = {"credential_source": {"file": self.file("subject", "of the pod\n")}}
        self.environment["GOOGLE_APPLICATION_CREDENTIALS"] = self.file("account", account | source)
        self.sql(self.script())
        self.assertEqual(self.grants[0]["grant_type"], "urn:ietf:params:oauth:grant-type:token-exchange")
        self.assertEqual([self.grants[0][key] for key in ("subject_token", "audience", "scope")], ["of the pod", "//pool", STORAGE_SCOPE])
        source = {
            "url": self.issuer.url,
            "headers": {"Metadata": "True"},
            "format": {"type": "json", "subject_token_field_name": "access_token"},
        }
        self.file(
            "account",
            account | {"credential_source": source, "service_account_impersonation_url": self.issuer.url + "/a:generateAccessToken"},
        )
        self.sql(self.script())
        self.assertEqual(self.issuer.requests[1].headers["Metadata"], "True")
        self.assertEqual([self.grants[2][key] for key in ("subject_token", "scope")], ["token-2", PLATFORM_SCOPE])
        self.assertEqual(self.accepted_tokens(), {"Bearer token-1", "Bearer token-4"})
        self.file("account", account | {"credential_source": {"executable": {"command": "true"}}})
        self.fails({}, "a file or a URL")

    def test_the_metadata_server_is_asked_only_on_request_and_its_tokens_are_renewed(self):
        self.environment["GCE_METADATA_HOST"] = self.issuer.url.removeprefix("http://")
        self.fails({}, "there are no credentials for Google Cloud Storage")
        self.assertEqual(self.issuer.requests, [])
        self.check_renewal({"gcs.metadata-server": "true"})
        self.assertEqual(self.issuer.requests[0].path, "/computeMetadata/v1/instance/service-accounts/default/token")
        self.assertEqual(self.issuer.requests[0].headers["Metadata-Flavor"], "Google")

    def test_a_job_waits_for_an_expired_token_to_be_replaced_in_its_file(self):
        self.valid.append("old")
        job = self.watch({"gcs.oauth2.token.from-file": self.file("token", "old"), "gcs.user-project": "payer"})
        self.wait_for(job, lambda: len(self.store.requests) > 2, "the first poll")  # a refusal of the two before it fails the start
        self.valid[:] = ["new"]
        self.wait_for(job, lambda: any(request.status == 401 for request in self.store.requests), "a refusal")
        (self.folder / self.file("next", "new")).rename(self.folder / "token")
        self.wait_for(job, lambda: "Bearer new" in self.accepted_tokens(), "the new token")
        self.assertEqual({request.query["userProject"] for request in self.store.requests}, {"payer"})

    def test_errors_name_their_cause_and_no_secret(self):
        self.fails({"gcs.oauth2.token": "sesame"}, "failed to list gs://shop/t: HTTP status 401")
        self.fails({"gcs.no-auth": "true"}, "HTTP status 401")
        self.fails({"gcs.credentials": "sesame"}, "must be JSON")
        self.fails({"path": "gs://me:sesame@shop/t"}, "only letters")
        self.store.rule = lambda _request: Answer(404)
        self.fails({"gcs.no-auth": "true"}, "the bucket does not exist")
        self.issuer.rule = lambda _: json_answer(400, error="invalid_grant", error_description="sesame has expired")
        self.fails({"gcs.credentials": json.dumps(self.user() | {"refresh_token": "sesame"})}, "invalid_grant")

    def test_a_table_inherits_the_encryption_of_its_script(self):
        key = base64.b64encode(bytes(32)).decode()
        setting, token = f"SET 'gs.encryption.key' = '{key}';", {"gcs.oauth2.token": "t"}
        self.assertEqual(self.upload_after(setting, token).headers["x-goog-encryption-key"], key)
        own = self.upload_after(setting, token | {"gcs.kms-key-name": "k"})
        self.assertEqual((own.headers["x-goog-encryption-key"], own.query["kmsKeyName"]), (None, "k"))

    def test_checkpoints_accept_the_settings_of_flink(self):
        settings = {"state.checkpoints.dir": "gs://shop/c", "gs.storage.root.url": self.store.url + "/", "gcs.kms-key-name": "keys/k"}
        settings |= {"gs.auth.service.account.json.keyfile": self.file("user", self.user()), "execution.checkpointing.interval": "1 s"}
        answers = {"POST": json_error(403, "forbidden"), "GET": json_error(404, "notFound")}
        self.store.rule = lambda request: self.list_nothing(request) if "prefix" in request.query else answers[request.method]
        self.assertIn(
            "forbidden", self.sql("".join(f"SET '{key}' = '{value}';" for key, value in settings.items()) + "SELECT 1;", status=1)
        )
        self.assertEqual(self.store.requests[-1].query["kmsKeyName"], "keys/k")


class Azure(IdentityTest):
    provider, empty_listing, refusal = "azure", Answer(200, b"<EnumerationResults/>"), azure_error(401, "InvalidAuthenticationInfo")

    def place(self):
        return {"path": "abfss://shop@weir.dfs.core.windows.net/t", "azure.endpoint": self.store.url}

    def test_a_client_secret_is_exchanged_for_tokens_that_are_renewed(self):
        self.check_renewal(
            {"azure.tenant-id": "t", "azure.client-id": "c", "azure.client-secret": "a&b", "azure.authority-host": self.issuer.url}
        )
        grant = {
            "grant_type": "client_credentials",
            "client_id": "c",
            "client_secret": "a&b",
            "scope": "https://storage.azure.com/.default",
        }
        self.assertEqual(self.grants[0], grant)
        self.assertEqual(self.issuer.requests[0].path, "/t/oauth2/v2.0/token")

    def test_a_workload_identity_follows_its_token_file(self):
        self.environment.update(AZURE_TENANT_ID="t", AZURE_CLIENT_ID="c", AZURE_AUTHORITY_HOST=self.issuer.url + "/")
        self.environment["AZURE_FEDERATED_TOKEN_FILE"] = self.file("token", "first")
        job = self.watch()
        self.wait_for(job, lambda: len(self.store.requests) > 2, "the first poll")  # a refusal of the two before it fails the start
        (self.folder / self.file("next", "second")).rename(self.folder / "token")
        self.wait_for(job, lambda: self.grants[-1]["client_assertion"] == "second", "the new assertion")
        self.assertEqual(self.grants[0]["client_assertion_type"], "urn:ietf:params:oauth:client-assertion-type:jwt-bearer")

    def test_a_managed_identity_is_used_only_on_request(self):
        self.environment["AZURE_POD_IDENTITY_AUTHORITY_HOST"] = self.issuer.url
        self.fails({}, "there are no credentials for the Azure storage account 'weir'")
        self.assertEqual(self.issuer.requests, [])
        self.issuer.rule = lambda request: Answer(410) if len(self.issuer.requests) == 1 else self.issue(request)
        self.sql(self.script({"azure.managed-identity": "true", "azure.client-id": "c"}))
        self.assertEqual(self.grants, [{"api-version": "2018-02-01", "client_id": "c", "resource": "https://storage.azure.com/"}])
        self.assertEqual(
            (self.issuer.requests[0].path, self.issuer.requests[0].headers["Metadata"]), ("/metadata/identity/oauth2/token", "true")
        )
        self.environment.update(IDENTITY_ENDPOINT=self.issuer.url + "/app", IDENTITY_HEADER="h")
        self.sql(self.script({"azure.managed-identity": "true"}))
        self.assertEqual((self.issuer.requests[-1].path, self.issuer.requests[-1].headers["X-IDENTITY-HEADER"]), ("/app", "h"))

    def test_a_signature_in_the_environment_serves_only_its_account(self):
        self.valid.append("a+b")
        self.environment.update(AZURE_STORAGE_SAS_TOKEN="?sv=1&sig=a%2Bb", AZURE_STORAGE_ACCOUNT="weir")
        self.sql(self.script())
        self.environment["AZURE_STORAGE_ACCOUNT"] = "other"
        self.fails({}, "there are no credentials")

    def test_errors_name_their_cause_and_no_secret(self):
        self.fails({"azure.sas-token": "sig=sesame"}, "failed to list abfss://shop@weir.dfs.core.windows.net/t: InvalidAuthenticationInfo")
        self.fails({"azure.account-key": "sesame!"}, "must be in base64")
        self.fails({"azure.client-secret": "sesame"}, "needs 'azure.tenant-id'")
        self.fails({"path": "abfss://shop/t"}, "must begin with abfss://CONTAINER@")
        self.fails({"azure.endpoint": self.store.url + "/?sig=sesame"}, "must have no query")
        host = self.store.url.removeprefix("http://")
        self.fails({"path": f"abfss://shop@{host}/t", "azure.endpoint": "", "azure.token": "sesame"}, "is not a host of Azure Storage")

    def test_a_directory_is_not_read_and_an_encoded_name_is(self):
        directory = "<Blob><Name>t/d</Name><Properties><ResourceType>directory</ResourceType></Properties></Blob>"
        file = "<Blob><Name Encoded='true'>t/%EF%BF%BE</Name><Properties><Content-Length>2</Content-Length></Properties></Blob>"
        listing = Answer(200, f"<EnumerationResults><Blobs>{directory}{file}</Blobs></EnumerationResults>".encode())
        blobs = {"/shop": listing, "/shop/t/\ufffe": Answer(200, b"7\n")}
        self.store.rule = lambda request: blobs.get(request.path, azure_error(404, "BlobNotFound"))
        self.assertEqual(self.rows(self.script({"azure.anonymous": "true"})), ["+I[7]"])

    def test_a_table_inherits_the_encryption_that_its_script_sets_for_the_account(self):
        settings = "SET 'azure.encryption-scope' = 'any'; SET 'azure.encryption-scope.weir' = 'ours';"
        self.assertEqual(self.upload_after(settings, {"azure.token": "t"}).headers["x-ms-encryption-scope"], "ours")

    def test_checkpoints_accept_the_settings_of_hadoop_for_their_account(self):
        settings = {"state.checkpoints.dir": "wasbs://shop@weir.blob.core.windows.net/c", "execution.checkpointing.interval": "1 s"}
        settings |= {"azure.endpoint": self.store.url, "azure.encryption-scope": "ledger"}
        settings["fs.azure.account.key.other.blob.core.windows.net"] = "sesame"
        for key, value in {"id": "c", "secret": "s", "endpoint": self.issuer.url + "/t/oauth2/token"}.items():
            settings[f"fs.azure.account.oauth2.client.{key}.weir.dfs.core.windows.net"] = value
        answers = {"PUT": azure_error(403, "AuthorizationPermissionMismatch"), "GET": azure_error(404, "BlobNotFound")}
        self.store.rule = lambda request: self.list_nothing(request) if "prefix" in request.query else answers[request.method]
        script = "".join(f"SET '{key}' = '{value}';" for key, value in settings.items())
        self.assertIn("AuthorizationPermissionMismatch", self.sql(script + "SELECT 1;", status=1))
        self.assertEqual(self.grants[0]["resource"], "https://storage.azure.com/")
        self.assertEqual(self.store.requests[-1].headers["x-ms-encryption-scope"], "ledger")
        self.assertNotIn("sesame", self.sql(script.partition(";")[2] + "SET;"))


if __name__ == "__main__":
    unittest.main()
