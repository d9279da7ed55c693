#include <weir/rows/dictionary_codes.hpp>

#include <algorithm>
#include <memory>
#include <utility>

namespace weir::rows {
namespace {

/// A deleter is the only place in which a shared pointer can hold additional data.
struct DeleterWithCodes {
  DictionaryCodes codes;
  void operator()(const Vector* vector) const { std::default_delete<const Vector>()(vector); }
};

}  // namespace

VectorPtr share_with_codes(Vector values, DictionaryCodes codes) {
  return {std::make_unique<Vector>(std::move(values)).release(), DeleterWithCodes{std::move(codes)}};
}

const DictionaryCodes* codes_of(const VectorPtr& vector) {
  const auto* const deleter = std::get_deleter<DeleterWithCodes>(vector);
  return deleter != nullptr ? &deleter->codes : nullptr;
}

Vector& own_vector(VectorPtr& vector) {
  if (vector.use_count() > 1 || codes_of(vector) != nullptr) vector = share(vector->copy());
  return const_cast<Vector&>(*vector);  // share() created it as non-const
}

VectorPtr concatenate(const Vectors& pieces) {
  if (pieces.size() == 1) return pieces.front();
  std::size_t size = 0;
  for (const VectorPtr& piece : pieces) size += piece->size();
  Vector all = pieces.front()->empty_copy();
  all.reserve(size);
  for (const VectorPtr& piece : pieces) all.append(*piece);

  const DictionaryCodes* const first = codes_of(pieces.front());
  const auto has_same_dictionary = [first](const VectorPtr& piece) {
    const DictionaryCodes* const coded = codes_of(piece);
    return coded != nullptr && coded->dictionary == first->dictionary;
  };
  if (first == nullptr || !std::ranges::all_of(pieces, has_same_dictionary)) return share(std::move(all));
  RowNumbers codes;
  codes.reserve(size);
  for (const VectorPtr& piece : pieces) codes.insert(codes.end(), codes_of(piece)->codes.begin(), codes_of(piece)->codes.end());
  return share_with_codes(std::move(all), {first->dictionary, std::move(codes)});
}

}  // namespace weir::rows
