#include <weir/operators/model_shelf.hpp>

#include <weir/base/exception_text.hpp>
#include <weir/base/hash.hpp>

namespace weir {

SharedModel::SharedModel(std::string bytes, std::uint64_t digest, ModelSignature signature)
    : bytes_(std::move(bytes)), digest_(digest), signature_(std::move(signature)) {}

const SharedModel::Loading& SharedModel::loading() const {
  std::call_once(begun_, [this] {
    loading_ = std::async(std::launch::async, [this]() -> Result<std::unique_ptr<Model>> {
      try {
        return load_model(bytes_, signature_);
      } catch (const std::exception& error) {
        return exception_error(error);
      }
    });
  });
  return loading_;
}

bool SharedModel::ready() const { return loading().wait_for(std::chrono::seconds(0)) == std::future_status::ready; }

const Model& SharedModel::model() const {
  const auto& loaded = loading().get();
  if (!loaded) throw Failure(loaded.error());
  return **loaded;
}

SharedModelPtr ModelShelf::share(std::string bytes) {
  const std::uint64_t digest = hash_bytes(bytes);
  const std::scoped_lock lock(mutex_);
  std::erase_if(models_, [](const auto& entry) { return entry.second.expired(); });
  SharedModelPtr model = models_[digest].lock();
  if (!model) models_[digest] = model = std::make_shared<SharedModel>(std::move(bytes), digest, signature_);
  return model;
}

bool ModelShelf::is_news(const std::string& text, std::uint64_t time) {
  const std::scoped_lock lock(mutex_);
  std::uint64_t& count = warning_counts_[hash_bytes(text)];
  if (time <= count) return false;
  count = time;
  return true;
}

}  // namespace weir
