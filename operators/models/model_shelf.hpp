// A model may take much memory and long to load, so the tasks of an operator that run in one process share each of its versions. Any thread.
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

/// The bytes of a model, and the model once it is wanted. It loads on a thread of its own, which the destructor waits for.
class SharedModel {
 public:
  SharedModel(std::string bytes, std::uint64_t digest, ModelSignature signature);

  const std::string& bytes() const { return bytes_; }
  std::uint64_t digest() const { return digest_; }

  /// Begins to load it. True once that is over, well or not.
  bool ready() const;
  /// Waits for it. Throws Failure with the reason why it cannot be loaded.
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

class ModelShelf {
 public:
  explicit ModelShelf(ModelSignature signature) : signature_(std::move(signature)) {}

  const ModelSignature& signature() const { return signature_; }

  /// The one that another task has of these bytes, or else a new one.
  SharedModelPtr share(std::string bytes);

  /// Whether the calling task is the first to have this text to say for the `time`th time. So a warning is not repeated by every task.
  bool is_news(const std::string& text, std::uint64_t time);

 private:
  const ModelSignature signature_;
  std::mutex mutex_;
  std::map<std::uint64_t, std::weak_ptr<const SharedModel>> models_;  // by digest
  std::map<std::uint64_t, std::uint64_t> told_;                       // how often, by the hash of the text
};

}  // namespace weir
