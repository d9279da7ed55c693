#include <weir/http_client/http_client.hpp>

#include <algorithm>
#include <array>
#include <cstdlib>
#include <cstring>
#include <ctime>

#include <curl/curl.h>
#include <openssl/ssl.h>

#include <weir/base/confinement.hpp>
#include <weir/base/text.hpp>
#include <weir/encoding/percent.hpp>
#include <weir/state/object_body.hpp>

namespace weir {
namespace {

constexpr int kPollMs = 1'000;                    // libcurl looks at its timeouts between two waits
constexpr long kUploadBufferBytes = 256 << 10;    // each costs several system calls, and a larger one leaves the cache
constexpr curl_off_t kMaxRetrySeconds = 60 * 60;  // a longer Retry-After is probably a mistake

bool is_unreserved(char byte) { return ascii::is_letter_or_digit(byte) || std::string_view("-._~").find(byte) != std::string_view::npos; }

struct BodyBuffer {
  std::string& bytes;
  std::size_t limit;
  bool overflowed = false;
};

std::size_t take_body(char* bytes, std::size_t, std::size_t count, void* target) {
  auto& body = *static_cast<BodyBuffer*>(target);
  body.overflowed = body.bytes.size() + count > body.limit;
  if (body.overflowed) return 0;
  body.bytes.append(bytes, count);
  return count;
}

std::string header_of(CURL* transfer, const char* name) {
  curl_header* header = nullptr;
  return curl_easy_header(transfer, name, 0, CURLH_HEADER, -1, &header) == CURLHE_OK ? header->value : "";
}

using HeaderList = std::unique_ptr<curl_slist, decltype(&curl_slist_free_all)>;

void check_headers(const StoreRequest& request, const std::string& server) {
  for (const std::string& header : request.headers) {
    if (std::ranges::any_of(header, [](unsigned char byte) { return byte < ' '; }))
      throw PermanentFailure("a control character cannot be sent to " + server + " in the header " + header.substr(0, header.find(':')));
  }
}

HeaderList header_list(const StoreRequest& request) {
  HeaderList list(curl_slist_append(nullptr, "Expect:"), curl_slist_free_all);  // saves a round trip before each body
  for (const std::string& header : request.headers) curl_slist_append(list.get(), header.c_str());
  return list;
}

/// Sees the resolved address of every connection, also after a redirect or to a proxy. A SOCKS proxy can name a Unix socket.
curl_socket_t open_confined_socket(void* /*unused*/, curlsocktype /*purpose*/, curl_sockaddr* address) {
  if (address->family == AF_UNIX) return CURL_SOCKET_BAD;
  return is_instance_metadata(address->addr) ? CURL_SOCKET_BAD : ::socket(address->family, address->socktype, address->protocol);
}

/// OpenSSL copies each record to a few bytes past the start of a page. With records of whole pages the source is always page-aligned, and at
/// that distance memcpy() is slower than the encryption on AMD Zen 3.
CURLcode shorten_tls_records(CURL* /*transfer*/, void* context, void* /*unused*/) {
  constexpr long kRecordBytes = SSL3_RT_MAX_PLAIN_LENGTH - 64;  // less a cache line
  SSL_CTX_set_max_send_fragment(static_cast<SSL_CTX*>(context), kRecordBytes);
  return CURLE_OK;
}

struct CurlBuild {
  bool shares_openssl;
  std::string ca_bundle;  // empty if there is none
  std::string ca_directory;
};

/// libcurl has its paths compiled in, and unlike OpenSSL ignores these variables.
std::string authorities_path(const char* variable, const char* built_in) {
  const char* const given = std::getenv(variable);
  if (given != nullptr && *given != '\0') return given;
  return built_in != nullptr ? built_in : "";
}

/// Asks only once, because curl_version_info() writes to static buffers.
const CurlBuild& curl_build() {
  static const CurlBuild build = [] {
    const curl_version_info_data& info = *curl_version_info(CURLVERSION_NOW);
    const std::string_view tls = info.ssl_version != nullptr ? info.ssl_version : "";
    return CurlBuild{tls.starts_with("OpenSSL/" + std::to_string(OPENSSL_VERSION_MAJOR)), authorities_path("SSL_CERT_FILE", info.cainfo),
                     authorities_path("SSL_CERT_DIR", info.capath)};
  }();
  return build;
}

void describe(CURL* transfer, const StoreRequest& request) {
  curl_easy_reset(transfer);
  curl_easy_setopt(transfer, CURLOPT_URL, request.url.c_str());
  curl_easy_setopt(transfer, CURLOPT_PROTOCOLS_STR, "http,https");
  if (confinement() != nullptr) curl_easy_setopt(transfer, CURLOPT_OPENSOCKETFUNCTION, open_confined_socket);
  curl_easy_setopt(transfer, CURLOPT_PATH_AS_IS, 1L);  // ".." may be part of an object's name
  curl_easy_setopt(transfer, CURLOPT_CUSTOMREQUEST, request.method.c_str());
  curl_easy_setopt(transfer, CURLOPT_NOSIGNAL, 1L);
  curl_easy_setopt(transfer, CURLOPT_CONNECTTIMEOUT_MS, static_cast<long>(request.connect_limit.count()));
  curl_easy_setopt(transfer, CURLOPT_LOW_SPEED_LIMIT, 1L);
  curl_easy_setopt(transfer, CURLOPT_LOW_SPEED_TIME, static_cast<long>(request.silence_limit / std::chrono::seconds(1)));
  curl_easy_setopt(transfer, CURLOPT_TIMEOUT_MS, static_cast<long>(request.limit.count()));
  if (request.direct || !request.proxy.empty()) curl_easy_setopt(transfer, CURLOPT_PROXY, request.proxy.c_str());
  if (request.accepts_compression) curl_easy_setopt(transfer, CURLOPT_ACCEPT_ENCODING, "");
  if (request.only_connects) curl_easy_setopt(transfer, CURLOPT_CONNECT_ONLY, 1L);
  if (curl_build().shares_openssl) curl_easy_setopt(transfer, CURLOPT_SSL_CTX_FUNCTION, shorten_tls_records);
  if (request.insecure) {
    curl_easy_setopt(transfer, CURLOPT_SSL_VERIFYPEER, 0L);
    curl_easy_setopt(transfer, CURLOPT_SSL_VERIFYHOST, 0L);
  }
  if (const std::string_view pem = request.trusted_certificates; !pem.empty()) {
    curl_blob blob{const_cast<char*>(pem.data()), pem.size(), CURL_BLOB_COPY};
    curl_easy_setopt(transfer, CURLOPT_CAINFO_BLOB, &blob);
  }
  if (const ClientCertificate& own = request.certificate; !own.certificate.empty()) {
    curl_easy_setopt(transfer, CURLOPT_SSLCERT, own.certificate.c_str());
    if (!own.key.empty()) curl_easy_setopt(transfer, CURLOPT_SSLKEY, own.key.c_str());
    curl_easy_setopt(transfer, CURLOPT_KEYPASSWD, own.password.c_str());  // also an empty one, or OpenSSL asks at the terminal
  }
  if (request.method == "HEAD") curl_easy_setopt(transfer, CURLOPT_NOBODY, 1L);
  if (request.method == "PUT" || request.method == "POST" || request.method == "PATCH") {
    if (std::ssize(request.body) > kUploadBufferBytes) curl_easy_setopt(transfer, CURLOPT_UPLOAD_BUFFERSIZE, kUploadBufferBytes);
    curl_easy_setopt(transfer, CURLOPT_POSTFIELDSIZE_LARGE, static_cast<curl_off_t>(request.body.size()));
    curl_easy_setopt(transfer, CURLOPT_POSTFIELDS, request.body.empty() ? "" : request.body.data());
  }
}

/// Reads a body straight into libcurl's buffer.
struct UploadCursor {
  static std::size_t read(char* buffer, std::size_t /*one*/, std::size_t size, void* self) {
    auto& reader = *static_cast<UploadCursor*>(self);
    reader.last_read = reader.body.read(reader.offset, {buffer, size});
    if (!reader.last_read) return CURL_READFUNC_ABORT;
    reader.offset += *reader.last_read;
    return *reader.last_read;
  }

  /// libcurl starts again when a kept connection turns out to be closed.
  static int seek(void* self, curl_off_t position, int /*from_start*/) {
    static_cast<UploadCursor*>(self)->offset = static_cast<std::uint64_t>(position);
    return CURL_SEEKFUNC_OK;
  }

  void attach_to(CURL* transfer) {
    curl_easy_setopt(transfer, CURLOPT_POSTFIELDS, nullptr);
    curl_easy_setopt(transfer, CURLOPT_UPLOAD, 1L);
    curl_easy_setopt(transfer, CURLOPT_UPLOAD_BUFFERSIZE, kUploadBufferBytes);
    curl_easy_setopt(transfer, CURLOPT_INFILESIZE_LARGE, static_cast<curl_off_t>(body.size()));
    curl_easy_setopt(transfer, CURLOPT_READFUNCTION, read);
    curl_easy_setopt(transfer, CURLOPT_READDATA, this);
    curl_easy_setopt(transfer, CURLOPT_SEEKFUNCTION, seek);
    curl_easy_setopt(transfer, CURLOPT_SEEKDATA, this);
    curl_easy_setopt(transfer, CURLOPT_HTTP_VERSION, long{CURL_HTTP_VERSION_1_1});  // HTTP/2 would copy the body into small frames
  }

  const ObjectBody& body;
  std::uint64_t offset = 0;
  Result<std::size_t> last_read = std::size_t{0};
};

}  // namespace

struct StoreHttpClient::Handles {
  /// Unlike curl_easy_perform, this ends at once when the signal is raised.
  CURLcode perform(const StopSignal& stop) const {
    curl_multi_add_handle(pool.get(), transfer.get());
    int running = 0;
    while (stop.sleep(Duration(0)) && curl_multi_perform(pool.get(), &running) == CURLM_OK && running > 0) {
      curl_waitfd stopped{stop.descriptor(), CURL_WAIT_POLLIN, 0};
      curl_multi_poll(pool.get(), &stopped, 1, kPollMs, nullptr);
    }
    const CURLMsg* done = curl_multi_info_read(pool.get(), &running);
    const CURLcode result = done != nullptr ? done->data.result : CURLE_ABORTED_BY_CALLBACK;
    curl_multi_remove_handle(pool.get(), transfer.get());
    return result;
  }

  /// libcurl parses the system's whole bundle of authorities for each connection, which costs more than most requests. Its directory
  /// usually has the same certificates and is read on demand, so the bundle is added only once the directory has proved insufficient.
  CURLcode perform_with_system_authorities(const StopSignal& stop) {
    const CurlBuild& build = curl_build();
    const bool skips_bundle = !needs_bundle && !build.ca_directory.empty();
    if (!build.ca_directory.empty()) curl_easy_setopt(transfer.get(), CURLOPT_CAPATH, build.ca_directory.c_str());
    if (!build.ca_bundle.empty()) curl_easy_setopt(transfer.get(), CURLOPT_CAINFO, skips_bundle ? nullptr : build.ca_bundle.c_str());
    const CURLcode result = perform(stop);
    if (!skips_bundle || build.ca_bundle.empty()) return result;
    needs_bundle = result == CURLE_PEER_FAILED_VERIFICATION || result == CURLE_SSL_CACERT_BADFILE;
    if (!needs_bundle) return result;
    curl_easy_setopt(transfer.get(), CURLOPT_CAINFO, build.ca_bundle.c_str());
    return perform(stop);
  }

  bool needs_bundle = false;
  std::array<char, CURL_ERROR_SIZE> error{};
  std::unique_ptr<CURL, decltype(&curl_easy_cleanup)> transfer{curl_easy_init(), curl_easy_cleanup};  // first: it sets libcurl up
  std::unique_ptr<CURLM, decltype(&curl_multi_cleanup)> pool{nullptr, curl_multi_cleanup};  // from the first request on: it has two sockets
};

StoreHttpClient::StoreHttpClient(std::string server, std::string authorities, const StopSignal& stop)
    : server_(std::move(server)), authorities_(std::move(authorities)), stop_(stop), handles_(std::make_unique<Handles>()) {
  if (!handles_->transfer) throw Failure("libcurl cannot create a client for " + server_);
}

StoreHttpClient::~StoreHttpClient() = default;

StoreAnswer StoreHttpClient::send(const StoreRequest& request) {
  check_headers(request, server_);
  describe(handles_->transfer.get(), request);
  return perform(request);
}

StoreAnswer StoreHttpClient::upload(const StoreRequest& request, const ObjectBody& body) {
  check_headers(request, server_);
  UploadCursor reader{body};
  describe(handles_->transfer.get(), request);
  reader.attach_to(handles_->transfer.get());
  try {
    return perform(request);
  } catch (const Failure&) {
    if (!reader.last_read) throw Failure(reader.last_read.error().message);
    throw;
  }
}

StoreAnswer StoreHttpClient::perform(const StoreRequest& request) {
  if (!handles_->pool) handles_->pool.reset(curl_multi_init());
  if (!handles_->pool) throw Failure("libcurl cannot create a client for " + server_);
  CURL* transfer = handles_->transfer.get();
  const HeaderList headers = header_list(request);
  StoreAnswer answer;
  BodyBuffer body{answer.body, request.max_response_bytes};
  curl_easy_setopt(transfer, CURLOPT_HTTPHEADER, headers.get());
  curl_easy_setopt(transfer, CURLOPT_WRITEFUNCTION, take_body);
  curl_easy_setopt(transfer, CURLOPT_WRITEDATA, &body);
  curl_easy_setopt(transfer, CURLOPT_ERRORBUFFER, handles_->error.data());
  if (!authorities_.empty()) {
    curl_easy_setopt(transfer, CURLOPT_CAINFO, authorities_.c_str());
    curl_easy_setopt(transfer, CURLOPT_CAPATH, nullptr);
  }
  const CURLcode result = authorities_.empty() ? handles_->perform_with_system_authorities(stop_) : handles_->perform(stop_);
  if (result != CURLE_OK) {
    if (body.overflowed) throw ResponseTooLarge("a response of " + server_ + " exceeds " + bytes_text(body.limit));
    long code = 0;
    curl_easy_getinfo(transfer, CURLINFO_OS_ERRNO, &code);
    std::string cause = handles_->error.front() != '\0' ? handles_->error.data() : curl_easy_strerror(result);
    if (result == CURLE_COULDNT_CONNECT && code != 0) cause = std::strerror(static_cast<int>(code));
    throw Failure("cannot reach " + server_ + ": " + cause);
  }
  curl_off_t length = -1;
  curl_easy_getinfo(transfer, CURLINFO_RESPONSE_CODE, &answer.status);
  curl_easy_getinfo(transfer, CURLINFO_CONTENT_LENGTH_DOWNLOAD_T, &length);
  answer.length = length;
  answer.tag = header_of(transfer, "ETag");
  answer.range = header_of(transfer, "Content-Range");
  answer.location = header_of(transfer, "Location");
  curl_off_t seconds = 0;
  curl_easy_getinfo(transfer, CURLINFO_RETRY_AFTER, &seconds);
  answer.retry_after = std::chrono::seconds(std::clamp<curl_off_t>(seconds, 0, kMaxRetrySeconds));
  for (curl_header* header = nullptr; (header = curl_easy_nextheader(transfer, CURLH_HEADER, -1, header)) != nullptr;)
    answer.headers.emplace_back(ascii::lowercase(header->name), ascii::trimmed(header->value, " \t\r\n"));
  return answer;
}

std::string percent_encoded(std::string_view text, std::string_view kept) {
  std::string encoded;
  for (const char byte : text) {
    if (is_unreserved(byte) || kept.find(byte) != std::string_view::npos) encoded += byte;
    else append_percent_escape(encoded, byte);
  }
  return encoded;
}

std::string byte_range(std::uint64_t offset, std::uint64_t bytes) {
  return "bytes=" + std::to_string(offset) + "-" + std::to_string(offset + bytes - 1);
}

std::optional<Duration> parse_http_date(const std::string& text) {
  std::tm parts{};
  if (::strptime(text.c_str(), "%a, %d %b %Y %H:%M:%S", &parts) == nullptr) return std::nullopt;
  return Duration(std::chrono::seconds(::timegm(&parts)));
}

HttpOrigin http_origin(std::string_view text, const std::string& option) {
  if (text.ends_with('/')) text.remove_suffix(1);
  for (const std::string_view scheme : {"http://", "https://"}) {
    if (!text.starts_with(scheme)) continue;
    const std::string host(text.substr(scheme.size()));
    if (!host.empty() && percent_encoded(host, ":[]") == host) return {std::string(scheme), host};
  }
  throw PermanentFailure(option + " must be http://HOST:PORT or https://HOST:PORT, without a user, a password or a path");
}

}  // namespace weir
