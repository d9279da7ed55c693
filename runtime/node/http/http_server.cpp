#include <weir/node/http_server.hpp>

#include <algorithm>
#include <cstdlib>

#include <weir/actors/tls_identity.hpp>
#include <weir/node/http_exchange.hpp>

namespace weir {

namespace {

constexpr std::size_t kPageThreads = 2;  // the dashboard's files are in memory

bool has_tls(const HttpServerOptions& options) { return !options.certificate.empty() || !options.key.empty(); }

HttpRoutesOptions routes_of(const HttpServerOptions& options) {
  HttpRoutesOptions routes = options.routes;
  if (has_tls(options)) routes.names = HttpRoutesOptions::Names::Any;
  routes.most_uploads = std::max<std::size_t>(1, options.threads / 2);
  if (const char* folder = std::getenv("WEIR_DASHBOARD_DIR")) routes.page_folder = folder;
  return routes;
}

// The pools of threads. Each of kProbePaths has one behind these.
constexpr std::size_t kUsualPool = 0;
constexpr std::size_t kPagePool = 1;
constexpr std::size_t kSqlPool = 2;
constexpr std::size_t kRecordsPool = 3;  // taps and logs: their answers are large, and logs wait for all nodes
constexpr std::size_t kIngestPool = 4;   // posted rows wait for a checkpoint
constexpr std::size_t kSubscribePool = 5;
constexpr std::size_t kFirstProbePool = 6;

std::vector<std::size_t> pools_of(const HttpServerOptions& options) {
  std::vector<std::size_t> pools(kFirstProbePool, options.threads);
  pools[kPagePool] = kPageThreads;
  pools[kSubscribePool] = 1 + (options.routes.queries != nullptr ? kMostHttpSubscriptions : 0);  // one thread is left to refuse
  pools.resize(kFirstProbePool + kProbePaths.size(), 1);
  return pools;
}

std::size_t pool_of(std::string_view target) {
  const std::string_view path = target.substr(0, target.find('?'));
  if (is_page_path(path) || path == kServerPath) return kPagePool;
  if (path == kSubscribePath) return kSubscribePool;
  if (path.starts_with(kIngestPath)) return kIngestPool;
  if (path == "/api/v1/query" || path.starts_with("/api/v1/sql/") || path.ends_with("/description")) return kSqlPool;
  if (path.ends_with("/tap") || path.ends_with("/logs")) return kRecordsPool;
  const auto probe = std::find(kProbePaths.begin(), kProbePaths.end(), target);
  return probe == kProbePaths.end() ? kUsualPool : kFirstProbePool + static_cast<std::size_t>(probe - kProbePaths.begin());
}

}  // namespace

HttpServer::HttpServer(HttpServerOptions options) : options_(std::move(options)), routes_(routes_of(options_)) {}

HttpServer::~HttpServer() { routes_.stop(); }

Result<std::unique_ptr<HttpServer>> HttpServer::start(HttpServerOptions options) {
  std::unique_ptr<HttpServer> server(new HttpServer(std::move(options)));
  const HttpServerOptions& own = server->options_;
  if (has_tls(own)) {
    using Clients = TlsContextOptions::Clients;
    const auto warned = [](const std::string&) {};  // of the same files, by the port for nodes
    auto tls =
        TlsIdentity::open({own.certificate, own.key, own.ca, own.routes.token.empty() ? Clients::WithCertificate : Clients::Any}, warned);
    if (!tls) return tls.error();
    server->tls_ = std::move(*tls);
  }
  HttpListenerOptions listening;
  listening.address = own.address;
  listening.tls = server->tls_.get();
  listening.pools = pools_of(own);
  listening.pool_of = pool_of;
  listening.connections = own.connections;
  listening.head_timeout = own.head_timeout;
  listening.idle_timeout = own.idle_timeout;
  listening.serve = [server = server.get()](HttpConnection& connection) { return server->serve(connection); };
  listening.turn_away = turn_away;
  auto listener = HttpListener::open(std::move(listening));
  if (!listener) return listener.error();
  server->listener_ = std::move(*listener);
  return server;
}

HttpListenerOptions::Then HttpServer::serve(HttpConnection& connection) {
  return exchange(connection, routes_,
                  {options_.body_timeout, options_.upload_timeout, options_.probe_timeout, options_.idle_timeout, unsent_});
}

}  // namespace weir
