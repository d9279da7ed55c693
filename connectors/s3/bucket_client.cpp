#include <weir/s3/bucket_client.hpp>

#include <weir/base/clock.hpp>
#include <weir/base/crc32c.hpp>
#include <weir/encoding/base64.hpp>
#include <weir/s3/aws_errors.hpp>
#include <weir/s3/library.hpp>
#include <weir/s3/signature.hpp>
#include <weir/state/big_endian.hpp>
#include <weir/state/object_body.hpp>

namespace weir {
namespace {

/// Whether the keys are at fault, and not their permissions. The answer to HEAD gives no reason.
bool refuses_keys(const StoreAnswer& answer) {
  if (answer.status != 400 && answer.status != 403) return false;
  const std::string code = s3_error_code(answer);
  return code.empty() || code == "InvalidAccessKeyId" || code == "SignatureDoesNotMatch" || code.find("Token") != std::string::npos;
}

/// S3 sends the status of a copy or a completion before it knows the outcome, so their errors may come with 200.
AnswerKind kind_of_s3_answer(const S3Call& call, const StoreAnswer& answer) {
  if (answer.status / 100 == 2 && call.method == "GET") return AnswerKind::Final;
  const std::string code = s3_error_code(answer);
  const AnswerKind kind = kind_of_aws_answer(answer, code);
  if (call.method == "HEAD" && answer.status == 503) return AnswerKind::Throttled;  // SlowDown without its body
  const bool is_damaged = code == "IncompleteBody" || code == "BadDigest";
  return kind == AnswerKind::Final && (answer.status == 409 || is_damaged) ? AnswerKind::Transient : kind;
}

/// Whether the request may succeed later, although repeating it at once would not help.
bool may_pass_later(long status, const std::string& code) {
  return status == 200 || code == "RequestTimeTooSkewed" || code == "ExpiredToken" || code == "TokenRefreshRequired" ||
         code == "InvalidPart" || code.ends_with("QuotaExceeded");
}

/// Buckets with Object Lock accept no upload without a checksum.
std::map<std::string, std::string> checksum_headers(const S3Server& options, const S3Call& call) {
  if (options.checksum == S3Checksum::Crc32c) {
    std::string crc;
    append_big_endian(crc, call.streamed != nullptr ? call.streamed->crc32c() : crc32c(call.body));
    std::string text;
    append_base64(text, crc);
    return {{"x-amz-checksum-crc32c", text}, {"x-amz-content-sha256", "UNSIGNED-PAYLOAD"}};
  }
  if (const std::string digest = s3_content_md5(call.body); !digest.empty()) return {{"content-md5", digest}};
  return {};
}

/// Amazon wants the bucket in the host's name, where its certificate allows that; other servers want it in the path.
bool names_host(const S3Server& options) { return options.endpoint.empty() && options.bucket.find('.') == std::string::npos; }

bool is_host_label(const std::string& word) { return !word.empty() && !word.starts_with('.') && percent_encoded(word) == word; }

HttpOrigin origin_of(const S3Server& options, const std::string& region) {
  for (const std::string& word : {options.bucket, region}) {
    if (!is_host_label(word))
      throw PermanentFailure("S3: a bucket and its region need names of letters, digits, dots and hyphens, not '" + word + "'");
  }
  if (!options.endpoint.empty()) return http_origin(options.endpoint, "S3: the endpoint ('s3.endpoint' in SQL)");
  return {"https://", (names_host(options) ? options.bucket + "." : "") + aws_host("s3", region)};
}

/// The bucket's region, if the answer may be a refusal of another one. It becomes part of a host name of Amazon's, and a Location header is
/// never followed, so the server cannot direct credentials elsewhere.
std::string reported_region(const StoreAnswer& answer) {
  if (answer.status != 301 && answer.status != 307 && answer.status != 400) return "";
  std::string region = header_value(answer, "x-amz-bucket-region");
  if (region.empty()) region = xml_text(XmlAnswer(answer.body).root("Error"), "Region");
  return is_host_label(region) && region.find('.') == std::string::npos ? region : "";
}

/// How far the server's clock is ahead of this machine's, if the answer may be a refusal of the request's time.
std::optional<Duration> reported_clock_offset(const StoreAnswer& answer) {
  if (answer.status != 400 && answer.status != 403) return std::nullopt;
  const std::optional<Duration> date = parse_http_date(header_value(answer, "date"));
  if (!date) return std::nullopt;
  return *date - Duration(SystemClock().now().ms);
}

/// The authorities of a store also apply to an STS that is not Amazon's.
std::string sts_authorities(const S3Server& options) {
  const AwsEnvironment environment = AwsEnvironment::of_process();
  const std::string endpoints =
      options.role.sts_endpoint + environment.variable("AWS_ENDPOINT_URL_STS") + environment.variable("AWS_ENDPOINT_URL");
  return endpoints.empty() ? "" : options.authorities;
}

}  // namespace

std::string s3_error_code(const StoreAnswer& answer) { return xml_text(XmlAnswer(answer.body).root("Error"), "Code"); }

BucketCorrections::Values BucketCorrections::get() const {
  const std::lock_guard lock(mutex_);
  return values_;
}

void BucketCorrections::set(Values values) {
  const std::lock_guard lock(mutex_);
  values_ = std::move(values);
}

BucketClient::BucketClient(S3Server options, std::shared_ptr<BucketCorrections> corrections, const StopSignal& stop)
    : options_(std::move(options)),
      corrections_(std::move(corrections)),
      stop_(stop),
      keys_(options_, AwsEnvironment::of_process(), aws_key_sender(stop, sts_authorities(options_))),
      server_("S3 at " + origin_of(options_, keys_.region()).host),
      http_(server_, options_.authorities, stop) {}

StoreAnswer BucketClient::send(const S3Call& call) {
  RetryPolicy policy;
  if (call.method == "POST" && call.query.contains("uploadId")) policy.transient_time = Duration(0);
  attempts_ = 0;
  return send_with_retries([&] { return send_corrected(call); }, [&](const StoreAnswer& answer) { return kind_of_s3_answer(call, answer); },
                           stop_, policy);
}

StoreAnswer BucketClient::send_corrected(const S3Call& call) {
  constexpr int kMostCorrections = 2;              // the region and the clock
  constexpr std::chrono::minutes kLargestSkew{4};  // S3 tolerates 15 minutes, and other services 5
  ++attempts_;
  for (int corrected = 0;; ++corrected) {
    const BucketCorrections::Values used = corrections_->get();
    StoreAnswer answer = send_with_keys(call, used);
    BucketCorrections::Values next = used;
    if (const std::string region = reported_region(answer); !region.empty()) next.region = region == keys_.region() ? "" : region;
    if (const auto offset = reported_clock_offset(answer); offset && std::chrono::abs(*offset - used.clock_offset) > kLargestSkew)
      next.clock_offset = *offset;
    if (next == used || corrected == kMostCorrections) return answer;
    corrections_->set(std::move(next));
  }
}

/// Keys that are refused may have expired, or have been replaced a moment ago. Then the new ones get a try.
StoreAnswer BucketClient::send_with_keys(const S3Call& call, const BucketCorrections::Values& corrections) {
  const AwsKeys keys = keys_.keys();
  StoreAnswer answer = send_signed(call, keys, corrections);
  if (refuses_keys(answer)) {
    keys_.forget();
    if (const AwsKeys newer = keys_.keys(); newer != keys) answer = send_signed(call, newer, corrections);
  }
  if (!refuses_keys(answer)) keys_.accepted();
  return answer;
}

StoreAnswer BucketClient::send_signed(const S3Call& call, const AwsKeys& keys, const BucketCorrections::Values& corrections) {
  const std::string& region = corrections.region.empty() ? keys_.region() : corrections.region;
  const HttpOrigin origin = origin_of(options_, region);
  S3SignedParts parts{
      call.method, (names_host(options_) ? "/" : "/" + options_.bucket + "/") + percent_encoded(call.key, "/"), {}, call.headers};
  for (const auto& [name, value] : call.query)
    parts.query.append(parts.query.empty() ? "" : "&").append(name).append("=").append(percent_encoded(value));
  parts.headers["host"] = origin.host;
  if (!keys.access_key.empty()) parts.headers["x-amz-date"] = s3_time_of_request(corrections.clock_offset);
  if (call.method == "PUT" || call.method == "POST") parts.headers["content-type"] = "application/octet-stream";
  if (call.method == "PUT") parts.headers.merge(checksum_headers(options_, call));
  StoreRequest request{.method = call.method, .url = origin.scheme + origin.host + parts.path, .body = call.body, .limit = call.limit};
  if (!parts.query.empty()) request.url += "?" + parts.query;
  request.headers = s3_signed_headers({keys.access_key, keys.secret_key, region, "s3", keys.session_token}, parts, call.body);
  return call.streamed != nullptr ? http_.upload(request, *call.streamed) : http_.send(request);
}

/// Some servers, such as moto, fail without a reason at a call for an upload that is gone, and tell it only when its pieces are listed.
bool BucketClient::has_lost_upload(const S3Call& failed) {
  const auto id = failed.query.find("uploadId");
  if (id == failed.query.end()) return false;
  const StoreAnswer answer = send({.purpose = "list", .key = failed.key, .query = {{"max-parts", "1"}, *id}});
  return answer.status == 404 && s3_error_code(answer) == "NoSuchUpload";
}

void BucketClient::fail(const S3Call& call, const StoreAnswer& answer) {
  const std::string code = s3_error_code(answer);
  if (code == "NoSuchBucket") throw PermanentFailure(server_ + " has no bucket '" + options_.bucket + "'; create it or correct its name");
  const std::string said = xml_text(XmlAnswer(answer.body).root("Error"), "Message");
  const std::string& path = call.query.contains("prefix") ? call.query.at("prefix") : call.key;
  const std::string message =
      server_ + " failed to " + call.purpose + " s3://" + options_.bucket + "/" + path + ": " +
      (code.empty() ? "HTTP status " + std::to_string(answer.status) : code + ": " + said.substr(0, said.find('\n')));
  if (code == "NoSuchUpload" || (answer.status == 500 && code.empty() && has_lost_upload(call))) throw UploadGone(message);
  if (refuses_keys(answer) && keys_.may_be_changing()) throw Failure(message);
  if (kind_of_s3_answer(call, answer) != AnswerKind::Final || may_pass_later(answer.status, code)) throw Failure(message);
  if (answer.status / 100 != 3) throw PermanentFailure(message);
  const std::string region = reported_region(answer);
  throw PermanentFailure(message + "; set 's3.region', and 's3.endpoint' if it is used, to the region of the bucket" +
                         (region.empty() ? "" : ", " + region));
}

}  // namespace weir
