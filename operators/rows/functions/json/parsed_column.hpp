// The parsed documents of one column of a batch, for several functions that read the same strings. Not thread-safe.
#pragma once

#include <optional>

#include <weir/rows/json_document.hpp>
#include <weir/rows/vector.hpp>

namespace weir::rows {

class ParsedColumn {
 public:
  /// As JsonDocument::parse(). The result is valid until the next call.
  const JsonDocument::Value* parse(const VectorPtr& texts, std::size_t row) {
    if (texts != texts_) reset(texts);
    Parsed& parsed = rows_[row];
    if (parsed.root) return *parsed.root;
    const std::string_view text = texts->values<Text>()[row];
    if (text.size() > parsed.longest) {
      if (bytes_ > kMostBytes) return unshared_.parse(text);
      bytes_ += text.size() - std::exchange(parsed.longest, text.size());
    }
    return parsed.root.emplace(parsed.document.parse(text));
  }

 private:
  static constexpr std::size_t kMostBytes = 2 << 20;  // of text; its documents take several times as much

  struct Parsed {
    JsonDocument document;
    std::optional<const JsonDocument::Value*> root;
    std::size_t longest = 0;  // the document keeps the memory for this many bytes
  };

  void reset(const VectorPtr& texts) {
    texts_ = texts;
    if (bytes_ > kMostBytes) {
      rows_.clear();
      bytes_ = 0;
    }
    rows_.resize(std::max(rows_.size(), texts->size()));
    for (std::size_t row = 0; row < texts->size(); ++row) rows_[row].root.reset();
  }

  VectorPtr texts_;
  std::vector<Parsed> rows_;
  std::size_t bytes_ = 0;
  JsonDocument unshared_;
};

}  // namespace weir::rows
