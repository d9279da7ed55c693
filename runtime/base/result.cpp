#include <weir/base/result.hpp>

#include <atomic>

#include <weir/base/error_details.hpp>

namespace weir {

struct SharedErrorDetails::Block {
  ErrorDetails details;
  std::atomic<std::size_t> owners = 1;
};

SharedErrorDetails::SharedErrorDetails(ErrorCode code) : SharedErrorDetails(ErrorDetails{.code = code}) {}

SharedErrorDetails::SharedErrorDetails(const ErrorDetails& details) : block_(details == ErrorDetails{} ? nullptr : new Block{details}) {}

SharedErrorDetails::SharedErrorDetails(const SharedErrorDetails& other) noexcept : block_(other.block_) {
  if (block_ != nullptr) ++block_->owners;
}

void SharedErrorDetails::release() noexcept {
  if (--block_->owners == 0) delete block_;
}

const ErrorDetails& SharedErrorDetails::operator*() const {
  static const ErrorDetails none;
  return block_ != nullptr ? block_->details : none;
}

bool SharedErrorDetails::is(ErrorCode code) const { return code == (**this).code; }

bool SharedErrorDetails::operator==(const SharedErrorDetails& other) const { return **this == *other; }

Error Error::with_context(std::string_view prefix, std::string_view suffix) const {
  return {std::string(prefix).append(message).append(suffix), details};
}

Failure::Failure(const std::string& message, SharedErrorDetails details) : std::runtime_error(message), details_(std::move(details)) {}

Failure::Failure(const Error& error) : Failure(error.message, error.details) {}

Error Failure::with_context(std::string_view prefix, std::string_view suffix) const {
  return Error{what(), details_}.with_context(prefix, suffix);
}

}  // namespace weir
