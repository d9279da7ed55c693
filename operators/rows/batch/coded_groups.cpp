#include <weir/rows/coded_groups.hpp>

#include <algorithm>
#include <utility>

#include <weir/base/mapped.hpp>
#include <weir/rows/dictionary_codes.hpp>

namespace weir::rows {

bool CodedGroups::find_or_add(const Vectors& keys, std::span<std::uint32_t> numbers, const FindOrAdd& by_value) {
  if (!use_dictionaries_of(keys)) return false;
  const std::span<const std::uint32_t> codes = combined_codes(keys).first(numbers.size());
  if (look_up(codes, numbers)) return true;

  RowNumbers new_rows;
  for (std::uint32_t row = 0; row < codes.size(); ++row) {
    if (groups_[codes[row]] != kNoRow) continue;
    groups_[codes[row]] = 0;  // marks the combination as seen, until its group is known below
    new_rows.push_back(row);
  }
  RowNumbers found(new_rows.size());
  by_value(gather(keys, new_rows), found);
  for (std::size_t i = 0; i < found.size(); ++i) groups_[codes[new_rows[i]]] = found[i];
  return look_up(codes, numbers);
}

bool CodedGroups::use_dictionaries_of(const Vectors& keys) {
  std::size_t combinations = 1;
  for (const VectorPtr& key : keys) {
    const DictionaryCodes* const coded = codes_of(key);
    if (coded == nullptr) return false;
    combinations *= coded->dictionary->size();
    if (combinations > DictionaryCodes::kMostEntries) return false;
  }
  Vectors dictionaries = mapped(keys, [](const VectorPtr& key) { return codes_of(key)->dictionary; });
  if (dictionaries != dictionaries_) {
    dictionaries_ = std::move(dictionaries);
    groups_.assign(combinations, kNoRow);
  }
  return true;
}

std::span<const std::uint32_t> CodedGroups::combined_codes(const Vectors& keys) {
  const RowNumbers& first = codes_of(keys.front())->codes;
  if (keys.size() == 1) return first;
  combined_ = first;
  for (const VectorPtr& key : std::span(keys).subspan(1)) {
    const DictionaryCodes& next = *codes_of(key);
    const auto entries = static_cast<std::uint32_t>(next.dictionary->size());
    std::ranges::transform(combined_, next.codes, combined_.begin(),
                           [entries](std::uint32_t a, std::uint32_t b) { return a * entries + b; });
  }
  return combined_;
}

bool CodedGroups::look_up(std::span<const std::uint32_t> codes, std::span<std::uint32_t> numbers) const {
  const std::uint32_t* const groups = groups_.data();
  std::uint32_t all_bits = 0;
  for (std::size_t row = 0; row < codes.size(); ++row) {
    numbers[row] = groups[codes[row]];
    all_bits |= numbers[row];
  }
  return all_bits != kNoRow;  // a group's number is below 2^31
}

}  // namespace weir::rows
