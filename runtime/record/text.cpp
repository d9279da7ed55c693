#include <weir/record/text.hpp>

#include <new>
#include <ostream>
#include <stdexcept>
#include <string>
#include <utility>

namespace weir {
namespace detail {

constinit thread_local TextThread text_thread;

namespace {

constexpr std::size_t kMostInChunk = 8 << 10;          // bytes: a longer text is alone, so that a chunk has many
constexpr std::int64_t kOpen = std::int64_t{1} << 40;  // owners of a chunk that is being filled: more than it will ever have texts
constexpr std::align_val_t kChunkAlignment{kTextChunkBytes};

void release(SharedTexts* chunk, std::int64_t count) noexcept {
  if (chunk->owners.fetch_sub(count, std::memory_order_acq_rel) == count) ::operator delete(chunk, kChunkAlignment);
}

constinit thread_local bool thread_over = false;  // what ends behind ThreadEnd tells the chunks at once

/// Tells the chunks, when a thread ends, what it has made and let go of.
struct ThreadEnd {
  bool watching = false;
  ~ThreadEnd() {
    thread_over = true;
    TextThread& thread = text_thread;
    if (thread.released != nullptr) release(thread.released, thread.releases);
    if (thread.end != nullptr) release(chunk_of(thread.end - 1), kOpen - thread.made);
    thread = {};
  }
};
thread_local ThreadEnd thread_end;

}  // namespace

void release_other_chunk(SharedTexts* chunk) noexcept {
  if (thread_over) return release(chunk, 1);
  thread_end.watching = true;
  TextThread& thread = text_thread;
  if (thread.released != nullptr) release(thread.released, thread.releases);
  thread.released = chunk;
  thread.releases = 1;
}

void retain_other_chunk(SharedTexts* chunk) noexcept {
  constexpr std::int64_t kAhead = 256;  // copies: where two come from one chunk in a row, more will follow
  TextThread& thread = text_thread;
  const bool is_again = std::exchange(thread.retained, chunk) == chunk && !thread_over;
  chunk->owners.fetch_add(is_again ? 1 + kAhead : 1, std::memory_order_relaxed);
  if (!is_again) return;
  release_other_chunk(chunk);
  thread.releases = kAhead;
  thread.retained = nullptr;
}

char* make_text_alone(std::size_t size) {
  auto* const owners = static_cast<SharedTexts*>(::operator new(sizeof(SharedTexts) + size));
  new (owners) SharedTexts{1};
  return reinterpret_cast<char*>(owners + 1);
}

void release_text_alone(const char* characters) noexcept {
  SharedTexts* const owners = alone(characters);
  if (owners->owners.fetch_sub(1, std::memory_order_acq_rel) == 1) ::operator delete(owners);
}

char* next_text_chunk(std::size_t size) {
  if (size > kMostInChunk || thread_over) return nullptr;
  thread_end.watching = true;
  TextThread& thread = text_thread;
  if (thread.end != nullptr) release(chunk_of(thread.end - 1), kOpen - thread.made);
  thread.next = thread.end = nullptr;
  auto* const chunk = static_cast<SharedTexts*>(::operator new(kTextChunkBytes, kChunkAlignment));
  new (chunk) SharedTexts{kOpen};
  thread.next = reinterpret_cast<char*>(chunk + 1);
  thread.end = reinterpret_cast<char*>(chunk) + kTextChunkBytes;
  thread.made = 0;
  return thread.next;
}

}  // namespace detail

void Text::make_elsewhere(std::string_view text) {
  if (text.size() > kMostBytes) {
    size_ = 0;
    throw std::length_error("a string of " + std::to_string(text.size()) + " bytes exceeds the limit of 2 GiB");
  }
  if (detail::next_text_chunk(text.size()) != nullptr) return make(text);
  place(text, detail::make_text_alone(text.size()));
  size_ |= kAlone;
}

void Text::move_out() {
  Text own;
  own.place(view(), detail::make_text_alone(size()));
  own.size_ = size_ | kAlone;
  swap(own);
}

std::ostream& operator<<(std::ostream& out, const Text& text) { return out << text.view(); }

}  // namespace weir
