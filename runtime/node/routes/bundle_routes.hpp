// The routes below /api/v1/bundles, which upload and describe bundles. Thread-safe.
#pragma once

#include <semaphore>

#include <weir/node/bundle_reader.hpp>

namespace weir {

class BundleRoutes {
 public:
  /// Both outlive this.
  BundleRoutes(const HttpRoutesOptions& options, BundleReader& reader)
      : options_(options), reader_(reader), uploads_(static_cast<std::ptrdiff_t>(options.most_uploads)) {}

  HttpHandler upload, get, describe;

 private:
  HttpAnswer store(const HttpRequest& request);
  HttpAnswer store_owned(const HttpCall& call);

  const HttpRoutesOptions& options_;
  BundleReader& reader_;
  std::counting_semaphore<> uploads_;  // the number of further uploads that may start
};

}  // namespace weir
