#include <weir/connectors/standard_input.hpp>

#include <algorithm>
#include <cerrno>
#include <cstring>

#include <fcntl.h>
#include <poll.h>
#include <unistd.h>

#include <weir/connectors/stream_text.hpp>
#include <weir/connectors/warning.hpp>

namespace weir {
namespace {

constexpr std::size_t kInputHeadBytes = 1 << 20;
constexpr std::size_t kInputChunkBytes = 256 << 10;          // large enough that the calls do not count
constexpr std::uint64_t kInputKeptBytes = 2 * kMaxRowBytes;  // so that the lines of the longest bad row can be read again

class InputBytes final : public ByteInput {
 public:
  explicit InputBytes(StandardInput& input) : input_(input) {}

  Bytes at(std::uint64_t offset, std::size_t most) override {
    constexpr Duration kLongestWait{32};  // too short for people to notice
    std::optional<std::string> bytes = input_.read(offset, most);
    wait_ = bytes ? Duration(0) : std::clamp(2 * wait_, Duration(1), kLongestWait);
    if (!bytes) return {.wait = ReadResult::wait_for(wait_)};
    bytes_ = *std::move(bytes);
    return {bytes_};
  }

 private:
  StandardInput& input_;
  std::string bytes_;
  Duration wait_{0};
};

class InputRows final : public UntypedReader {
 public:
  InputRows(TextRows::Start start, std::int64_t first_offset, OperatorContext& context)
      : rows_(std::move(start), context), first_offset_(first_offset) {}

  ReadResult read(AnyBatch& batch, const ValueType& type, void* records, std::size_t max_records) override {
    return rows_.read(batch, type, records, max_records);
  }
  SplitPosition position() const override {
    const SplitPosition position = rows_.position();
    return {first_offset_ + position.offset, position.record};
  }

 private:
  TextRows rows_;
  const std::int64_t first_offset_;
};

}  // namespace

StandardInput::StandardInput(int descriptor) : descriptor_(descriptor) {
  constexpr int kPipeBytes = 1 << 20;  // what anybody may ask for: the writer can go on while the task waits a millisecond
  ::fcntl(descriptor_, F_SETPIPE_SZ, kPipeBytes);
}

StandardInput& StandardInput::of_process() {
  static StandardInput input(STDIN_FILENO);
  return input;
}

std::unique_ptr<UntypedReader> StandardInput::open(TextRows::Start start, Encoding encoding, OperatorContext& context) {
  std::unique_lock lock(mutex_);
  if (!first_offset_ && start.from.offset > 0) {
    warn(context.name(),
         "standard input cannot be read again: what the last run read after its checkpoint is lost, and all further input is treated as "
         "new");
  }
  const std::int64_t first_offset = first_offset_.value_or(start.from.offset);
  first_offset_ = first_offset;
  lock.unlock();
  start.from.offset = std::max<std::int64_t>(start.from.offset - first_offset, 0);
  start.text = std::make_unique<StreamText>(TextOrigin{start.name, encoding, start.max_row_bytes, start.parser->content()},
                                            std::make_unique<InputBytes>(*this));
  return std::make_unique<InputRows>(std::move(start), first_offset, context);
}

std::optional<std::string> StandardInput::read(std::uint64_t offset, std::size_t most) {
  const std::lock_guard lock(mutex_);
  if (offset >= received_ && !ended_) receive();
  if (offset >= received_) return ended_ ? std::optional(std::string()) : std::nullopt;
  if (offset < head_.size()) return head_.substr(offset, std::min(most, kInputChunkBytes));
  if (offset < recent_begin_) {
    throw PermanentFailure("standard input cannot be read again from byte " + std::to_string(offset) +
                           ", since only its last 32 MiB are kept; write it to a file and read that");
  }
  return recent_[(offset - recent_begin_) / kInputChunkBytes].substr((offset - recent_begin_) % kInputChunkBytes, most);
}

/// All chunks but the last are full.
void StandardInput::receive() {
  pollfd ready{descriptor_, POLLIN, 0};
  if (::poll(&ready, 1, 0) <= 0) return;
  if (recent_.empty() || recent_.back().size() == kInputChunkBytes) recent_.emplace_back();
  std::string& chunk = recent_.back();
  const std::size_t before = chunk.size();
  chunk.resize(kInputChunkBytes);
  const ssize_t got = ::read(descriptor_, chunk.data() + before, chunk.size() - before);
  const int code = errno;
  chunk.resize(before + static_cast<std::size_t>(std::max<ssize_t>(got, 0)));
  if (got < 0 && code != EAGAIN && code != EINTR) throw PermanentFailure(std::string("cannot read standard input: ") + std::strerror(code));
  ended_ = got == 0;
  head_.append(chunk, before, kInputHeadBytes - head_.size());
  received_ += chunk.size() - before;
  for (; received_ - recent_begin_ > kInputKeptBytes + kInputChunkBytes; recent_begin_ += kInputChunkBytes) recent_.pop_front();
}

}  // namespace weir
