#include <weir/lake/bound_fields.hpp>

#include <algorithm>

#include <weir/base/text.hpp>

namespace weir::lake {

std::vector<BoundField> bound_fields(const Projection& projection, LakeFormat format) {
  std::vector<BoundField> fields;
  for (std::vector parents{&projection.wanted()}; !parents.empty();) {
    const ParquetField& parent = *parents.back();
    parents.pop_back();
    for (const ParquetField& child : parent.children) {
      const auto& [field, path] = projection.source_of(child);
      if (field == nullptr) continue;
      fields.push_back({joined(path, "."), format == LakeFormat::Delta ? field->stored_name() : std::to_string(field->id)});
      parents.push_back(&child);
    }
  }
  return fields;
}

void require_same_fields(const std::vector<BoundField>& before, const std::vector<BoundField>& now) {
  for (const BoundField& field : before) {
    if (std::ranges::count(now, field) > 0 || std::ranges::count(now, field.column, &BoundField::column) == 0) continue;
    throw PermanentFailure("its column '" + field.column +
                           "' was replaced by another of the same name, so the changelog cannot retract the values that it has inserted; "
                           "start the job without state");
  }
}

}  // namespace weir::lake
