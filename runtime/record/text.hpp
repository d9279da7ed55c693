// Most records carry texts, and a std::string each costs an allocation to make, another to copy, and a wake-up of the allocator of
// another thread to drop. A Text is an immutable text as a value of 16 bytes: up to 12 characters lie in it; a longer one lies with
// others in a chunk that counts its texts. So copies share the characters and never allocate, moves are free, and there is no rule of
// ownership to keep: a Text is valid as long as it exists, in state, lambdas and other threads alike. Only view() borrows, as that of a
// std::string does.
//
//   size (31 bits) | alone (1 bit) | 12 characters                     up to 12 characters
//                                  | the first 4 | where all of them are    longer
//
// A chunk lives as long as one of its texts. What is kept for long should not hold those of others: keep() gives a text characters of
// its own, and state does so with the texts in it. Texts of some size have that from the beginning.
#pragma once

#include <atomic>
#include <compare>
#include <concepts>
#include <cstdint>
#include <cstring>
#include <functional>
#include <iosfwd>
#include <string>
#include <string_view>

#include <weir/record/json_text.hpp>

namespace weir {

namespace detail {

constexpr std::size_t kTextChunkBytes = 64 << 10;  // which is also how chunks are aligned: a text's address tells its chunk

/// What characters that several texts share begin with.
struct SharedTexts {
  std::atomic<std::int64_t> owners;
};

/// A thread's share in chunks. It makes texts in one chunk after another, and gathers how often it has let go of the same chunk, so that
/// most texts come and go without an atomic operation.
struct TextThread {
  char* next = nullptr;  // in the chunk that it fills
  char* end = nullptr;
  std::int64_t made = 0;            // texts in that chunk
  SharedTexts* released = nullptr;  // this chunk has `releases` owners less than it says
  std::int64_t releases = 0;
  SharedTexts* retained = nullptr;  // the chunk that it has told of a copy last; only compared
};
extern constinit thread_local TextThread text_thread;  // the runtime's, in bundles too

/// Where the next `size` characters go when the chunk is full.
char* next_text_chunk(std::size_t size);
/// Characters that one text has to itself.
char* make_text_alone(std::size_t size);
void release_text_alone(const char* characters) noexcept;
void release_other_chunk(SharedTexts* chunk) noexcept;
void retain_other_chunk(SharedTexts* chunk) noexcept;

inline SharedTexts* chunk_of(const char* characters) {
  return reinterpret_cast<SharedTexts*>(reinterpret_cast<std::uintptr_t>(characters) & ~std::uintptr_t{kTextChunkBytes - 1});
}
inline SharedTexts* alone(const char* characters) { return reinterpret_cast<SharedTexts*>(const_cast<char*>(characters)) - 1; }

}  // namespace detail

class Text {
 public:
  static constexpr std::size_t kMostBytes = (std::size_t{1} << 31) - 1;
  static constexpr std::uint32_t kInside = 12;  // characters that need no place elsewhere

  Text() = default;
  /// Throws std::length_error above kMostBytes.
  template <std::convertible_to<std::string_view> S>
    requires(!std::same_as<S, Text>)
  Text(const S& text) : Text(std::string_view(text), 0) {}  // NOLINT(google-explicit-constructor): a text is a text

  /// For readers of text, which can write its characters where they stay: at room(most), if that is not nullptr. Then written() makes
  /// the first `size` of them a text. Nothing else may make one in between.
  static char* room(std::size_t most) {
    const detail::TextThread& thread = detail::text_thread;
    return most <= static_cast<std::size_t>(thread.end - thread.next) ? thread.next : detail::next_text_chunk(most);
  }
  static Text written(char* characters, std::size_t size) {
    if (size <= kInside) return {std::string_view(characters, size), 0};
    detail::TextThread& thread = detail::text_thread;
    thread.next += size;
    ++thread.made;
    Text text;
    text.point_to(characters, static_cast<std::uint32_t>(size));
    return text;
  }
  /// Of up to kInside characters, behind which others can be read: 16 in all.
  static Text inside(const char* characters, std::uint32_t size) {
    std::uint32_t first = 0;
    std::uint64_t last = 0;
    std::memcpy(&first, characters, sizeof first);
    std::memcpy(&last, characters + kFirst, sizeof last);
    if (size < kFirst) first &= (std::uint32_t{1} << 8 * size) - 1;
    last = size <= kFirst ? 0 : last & ~std::uint64_t{0} >> 8 * (kInside - size);
    Text text;
    text.set(size, first, last);
    return text;
  }

  Text(const Text& other) noexcept {
    set(other.word(0), other.word(1));
    if (size_ > kInside) retain();
  }
  Text(Text&& other) noexcept {
    set(other.word(0), other.word(1));
    other.set(0, 0);
  }
  Text& operator=(const Text& other) noexcept {
    Text copy(other);
    swap(copy);
    return *this;
  }
  Text& operator=(Text&& other) noexcept {
    swap(other);
    return *this;
  }
  ~Text() {
    if (size_ > kInside) release();
  }

  std::size_t size() const { return size_ & ~kAlone; }
  bool empty() const { return size_ == 0; }
  const char* data() const { return size_ > kInside ? elsewhere() : bytes_; }
  const char* begin() const { return data(); }
  const char* end() const { return data() + size(); }
  char operator[](std::size_t i) const { return data()[i]; }
  std::string_view view() const { return {data(), size()}; }
  operator std::string_view() const { return view(); }  // NOLINT(google-explicit-constructor): as that of std::string

  /// Gives it characters of its own, unless it has; what it says stays the same. For texts that are kept for long.
  void keep() {
    if (size_ > kInside && (size_ & kAlone) == 0) move_out();
  }

  friend bool operator==(const Text& a, const Text& b) {
    if (((a.word(0) ^ b.word(0)) & ~std::uint64_t{kAlone}) != 0) return false;  // size and first characters
    if (a.word(1) == b.word(1)) return true;
    return a.size_ > kInside && std::memcmp(a.elsewhere(), b.elsewhere(), a.size()) == 0;
  }
  friend std::strong_ordering operator<=>(const Text& a, const Text& b) { return a.view() <=> b.view(); }
  template <std::convertible_to<std::string_view> S>
    requires(!std::same_as<S, Text>)
  friend bool operator==(const Text& a, const S& b) { return a.view() == std::string_view(b); }
  template <std::convertible_to<std::string_view> S>
    requires(!std::same_as<S, Text>)
  friend std::strong_ordering operator<=>(const Text& a, const S& b) { return a.view() <=> std::string_view(b); }
  friend std::ostream& operator<<(std::ostream& out, const Text& text);

 private:
  static constexpr std::uint32_t kAlone = 1U << 31;  // in size_: shares its characters with none but its copies
  static constexpr std::size_t kFirst = 4;           // characters that are inside also when all of them are elsewhere

  Text(std::string_view text, int) : size_(static_cast<std::uint32_t>(text.size())) {
    if (text.size() > kInside) make(text);
    else if (!text.empty()) std::memcpy(bytes_, text.data(), text.size());
  }

  void make(std::string_view text) {
    detail::TextThread& thread = detail::text_thread;
    char* to = thread.next;
    if (text.size() > static_cast<std::size_t>(thread.end - thread.next)) [[unlikely]]
      return make_elsewhere(text);
    thread.next += text.size();
    ++thread.made;
    place(text, to);
  }
  void place(std::string_view text, char* to) {
    std::memcpy(to, text.data(), text.size());
    point_to(to, size_);
  }
  void point_to(const char* characters, std::uint32_t size) {
    std::uint32_t first = 0;
    std::memcpy(&first, characters, kFirst);
    set(size, first, reinterpret_cast<std::uintptr_t>(characters));
  }
  /// In two words, as others read it: a processor is slow to join what was just written in other pieces.
  void set(std::uint32_t size, std::uint32_t first, std::uint64_t last) { set(size | std::uint64_t{first} << 32, last); }
  void set(std::uint64_t first, std::uint64_t last) {
    char* const whole = reinterpret_cast<char*>(this);
    std::memcpy(whole, &first, sizeof first);
    std::memcpy(whole + sizeof first, &last, sizeof last);
  }
  void make_elsewhere(std::string_view text);
  void move_out();

  const char* elsewhere() const {
    const char* characters = nullptr;
    std::memcpy(&characters, bytes_ + kFirst, sizeof characters);
    return characters;
  }
  std::uint64_t word(int i) const {
    std::uint64_t word = 0;
    std::memcpy(&word, reinterpret_cast<const char*>(this) + i * sizeof word, sizeof word);
    return word;
  }
  void swap(Text& other) noexcept {
    const std::uint64_t first = word(0);
    const std::uint64_t last = word(1);
    set(other.word(0), other.word(1));
    other.set(first, last);
  }

  void retain() const noexcept {
    if ((size_ & kAlone) != 0) [[unlikely]] {
      detail::alone(elsewhere())->owners.fetch_add(1, std::memory_order_relaxed);
      return;
    }
    detail::SharedTexts* const chunk = detail::chunk_of(elsewhere());
    detail::TextThread& thread = detail::text_thread;
    // A release of which the chunk does not know yet. The last one stays, so that the chunk lives until the thread tells it.
    if (thread.released == chunk && thread.releases > 1) --thread.releases;
    else detail::retain_other_chunk(chunk);
  }
  void release() const noexcept {
    if ((size_ & kAlone) != 0) [[unlikely]]
      return detail::release_text_alone(elsewhere());
    detail::SharedTexts* const chunk = detail::chunk_of(elsewhere());
    detail::TextThread& thread = detail::text_thread;
    if (thread.released == chunk) [[likely]]
      ++thread.releases;
    else detail::release_other_chunk(chunk);
  }

  alignas(8) std::uint32_t size_ = 0;
  char bytes_[12] = {};  // those behind a short text are zero, so that texts are compared by words
};
static_assert(sizeof(Text) == 16);

/// The types of fields that hold text. They are stored alike, so a field may change from one to the other.
template <class T>
concept TextType = std::same_as<T, std::string> || std::same_as<T, Text> || std::same_as<T, JsonText>;

}  // namespace weir

template <>
struct std::hash<weir::Text> {
  std::size_t operator()(const weir::Text& text) const noexcept { return std::hash<std::string_view>()(text.view()); }
};
