#include <weir/state/writer_claim.hpp>

#include <algorithm>

#include <weir/state/object_fields.hpp>
#include <weir/state/remote_index.hpp>

namespace weir {
namespace {

struct HighestClaim {
  std::uint64_t epoch = 0;  // 0: there is none
  std::string content = {};
};

HighestClaim read_highest_claim(RemoteFolder& folder) {
  const std::vector<std::string> names = list_numbered_objects(folder, "writers/");
  if (names.empty()) return {};
  std::optional<std::string> content = read_sealed_object(folder, names.back());
  if (!content) throw Failure("another writer is claiming the checkpoint directory");
  return {epoch_of_object(names.back()), std::move(*content)};
}

[[noreturn]] void throw_fenced_by(const HighestClaim& claim) {
  throw WriterFenced("another writer has taken over the checkpoint directory: " + std::string(ObjectFieldReader{claim.content}.text()));
}

bool may_succeed(const HighestClaim& claim, const RemoteWriterOptions& options) {
  if (claim.epoch == 0) return true;
  ObjectFieldReader in{claim.content};
  return in.text() == options.holder ? in.number() <= options.term : options.claim != RemoteWriterOptions::Claim::Continue;
}

std::int64_t time_of_claim(const HighestClaim& claim) {
  if (claim.epoch == 0) return 0;
  ObjectFieldReader in{claim.content};
  in.text();
  in.number();
  in.text();
  return in.rest.empty() ? 0 : static_cast<std::int64_t>(in.number());
}

}  // namespace

WriterClaim::WriterClaim(RemoteFolder& folder, const RemoteWriterOptions& options) : folder_(folder) {
  constexpr int kMostTries = 5;  // each further one means that another writer was faster
  ObjectFieldWriter head;
  head.text(options.holder);
  head.number(options.term);
  head.text(random_object_id());
  const std::vector<std::string> indexes = list_numbered_objects(folder, "index/");  // in case the claims were deleted or not copied
  for (int tries = 0; tries < kMostTries; ++tries) {
    const HighestClaim highest = read_highest_claim(folder);
    if (!may_succeed(highest, options)) throw_fenced_by(highest);
    epoch_ = 1 + std::max(highest.epoch, indexes.empty() ? 0 : epoch_of_object(indexes.back()));
    time_ms_ = std::max(options.clock_ms, time_of_claim(highest) + 1);
    ObjectFieldWriter out = head;
    out.number(static_cast<std::uint64_t>(time_ms_));
    content_ = std::move(out.bytes);
    if (folder.create(name(), seal_object(content_))) return;
  }
  throw Failure("other writers keep claiming the checkpoint directory");
}

std::string WriterClaim::name() const { return "writers/" + object_number(epoch_); }

bool WriterClaim::confirm() const {
  const HighestClaim highest = read_highest_claim(folder_);
  if (highest.content == content_) return true;
  if (highest.epoch != 0) throw_fenced_by(highest);
  folder_.create(name(), seal_object(content_));
  return false;
}

}  // namespace weir
