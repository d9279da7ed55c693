#include <weir/operators/model_state.hpp>

#include <algorithm>

#include <weir/base/mapped.hpp>

namespace weir {

using StoredVersion = std::pair<std::string, std::uint64_t>;  // its name, and the digest of its bytes

struct ModelState::Roles {
  ModelSettings settings;
  std::vector<StoredVersion> served;
  std::optional<StoredVersion> shadow;
};
using ModelRoles = ModelState::Roles;
WEIR_RECORD(ModelRoles, settings, served, shadow);

ModelState::ModelState(OperatorState& state)
    : table_(state.declare(ModelTable::kName, std::make_unique<ModelTable>())), roles_(state.list<Roles>("versions", ChunkKind::Union)) {}

std::optional<ModelSettings> ModelState::restore(ModelShelf& shelf, ModelVersions& versions) {
  if (roles_.empty()) return std::nullopt;
  const auto bytes = table_.take_restored();
  const auto has = [&](const StoredVersion& version) { return bytes.contains(version.second); };
  const auto whole = std::ranges::find_if(roles_, [&](const Roles& roles) {
    return !roles.served.empty() && std::ranges::all_of(roles.served, has) && (!roles.shadow || has(*roles.shadow));
  });
  if (whole == roles_.end()) throw Failure("the state of the model is corrupt: the bytes of a version are missing");
  const auto kept = [&](const StoredVersion& version) { return KeptVersion{version.first, shelf.share(bytes.at(version.second))}; };
  versions.restore(mapped(whole->served, kept), whole->shadow ? std::optional(kept(*whole->shadow)) : std::nullopt);
  return whole->settings;
}

void ModelState::store(const ModelSettings& settings, const ModelVersions& versions) {
  std::vector<SharedModelPtr> models;
  const auto stored = [&](const KeptVersion& version) {
    if (std::ranges::count(models, version.model) == 0) models.push_back(version.model);
    return StoredVersion{version.name, version.model->digest()};
  };
  Roles roles{settings, mapped(versions.served(), stored), {}};
  if (versions.shadow()) roles.shadow = stored(*versions.shadow());
  roles_ = {std::move(roles)};
  table_.hold(std::move(models));
}

}  // namespace weir
