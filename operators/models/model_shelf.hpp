// Models can be large and slow to load, so the tasks of an operator within one process share each version through a cache. Thread-safe.
#pragma once

#include <cstdint>
#include <future>
#include <map>
#include <memory>
#include <mutex>
#include <string>

#include <weir/base/result.hpp>
#include <weir/operators/model.hpp>

namespace weir {

/// The bytes of a model, and the lazily loaded model. Loading runs on a separate thread, which the destructor joins.
class SharedModel {
 public:
  SharedModel(std::string bytes, std::uint64_t digest, ModelSignature signature);

  const std::string& bytes() const { return bytes_; }
  std::uint64_t digest() const { return digest_; }

  /// Starts loading if necessary. Returns true once loading has succeeded or failed.
  bool ready() const;
  /// Waits for loading to finish. Throws Failure with the reason if it failed.
  const Model& model() const;

 private:
  using Loading = std::shared_future<Result<std::unique_ptr<Model>>>;
  const Loading& loading() const;

  const std::string bytes_;
  const std::uint64_t digest_;
  const ModelSignature signature_;
  mutable std::once_flag begun_;
  mutable Loading loading_;
};

/// Owned by the tasks that keep the version, and by their snapshots while those are written.
using SharedModelPtr = std::shared_ptr<const SharedModel>;

/// The cache of an operator's models, keyed by the digest of their bytes. It holds them only as long as a task does.
class ModelShelf {
 public:
  explicit ModelShelf(ModelSignature signature) : signature_(std::move(signature)) {}

  const ModelSignature& signature() const { return signature_; }

  /// Returns the cached model with these bytes, or creates one.
  SharedModelPtr share(std::string bytes);

  /// Returns true if the caller is the first task to report this text for the `time`th time, so that each warning is logged once.
  bool is_news(const std::string& text, std::uint64_t time);

 private:
  const ModelSignature signature_;
  std::mutex mutex_;
  std::map<std::uint64_t, std::weak_ptr<const SharedModel>> models_;  // by digest
  std::map<std::uint64_t, std::uint64_t> warning_counts_;             // the count of each warning, by the hash of its text
};

}  // namespace weir
