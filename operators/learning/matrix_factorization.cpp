#include <weir/operators/matrix_factorization.hpp>

#include <algorithm>
#include <utility>

#include <weir/base/hash.hpp>
#include <weir/base/mapped.hpp>
#include <weir/base/result.hpp>

namespace weir::learning {
namespace {

constexpr double kFirstDeviation = 0.1;  // the standard deviation of the initial factors, whose mean is 0
/// The limit for the user table and for the item table: 256 MB each. A checkpoint writes the whole model.
constexpr double kMostWeights = 1 << 25;

/// Initialises the factors of a row at random. The bias, which is the first element, is unchanged.
void draw_factors(std::span<double> row, SeededRandom& random) {
  for (double& factor : row.subspan(1)) factor = kFirstDeviation * random.polar_normal();
}

bool has_seen(std::span<const Category> seen, const std::string& item) {
  return !seen.empty() && std::ranges::find(seen, category_of(item)) != seen.end();
}

}  // namespace

MatrixFactorization::MatrixFactorization(const FactorizationOptions& settings) : options(settings) {
  require_between("factors", options.factors, 1, 256);
  require_between("rate", options.rate, 0, 1);
  require_between("l2", options.l2, 0, 1);
  require_between("negatives", options.negatives, 0, 100);
  require_between("top_n", options.top_n, 0, 1000);
  require_between("skip_seen", options.skip_seen, 0, 1000);
  const double most = std::floor(kMostWeights / static_cast<double>(width()));
  require_between("max_users", options.max_users, 1, most);
  require_between("max_items", options.max_items, 1, most);
}

std::span<const double> MatrixFactorization::row_of(const FactorTable& table, const std::optional<std::string>& id) const {
  const std::optional<std::size_t> member = id ? table.find(*id) : std::nullopt;
  return member ? table.row(*member, width()) : std::span<const double>();
}

double MatrixFactorization::rating_of(std::span<const double> user, std::span<const double> item) const {
  double product = 0;
  for (std::size_t i = 1; i < std::min(user.size(), item.size()); ++i) product += user[i] * item[i];
  return mean + (user.empty() ? 0 : user[0]) + (item.empty() ? 0 : item[0]) + product;
}

double MatrixFactorization::first_rating(std::span<const double> user, std::span<const double> item) const {
  SeededRandom ahead = random;
  std::vector<double> new_user(width());
  std::vector<double> new_item(width());
  if (user.empty()) draw_factors(new_user, ahead);
  if (item.empty()) draw_factors(new_item, ahead);
  return rating_of(user.empty() ? new_user : user, item.empty() ? new_item : item);
}

Recommendation MatrixFactorization::predict(const Interaction& interaction) const {
  Recommendation result;
  if (interaction.item) {
    const std::span<const double> user = row_of(users, interaction.user);
    const std::span<const double> item = row_of(items, interaction.item);
    result.rating = interaction.user && (user.empty() || item.empty()) ? first_rating(user, item) : rating_of(user, item);
  }
  result.top = recommend(interaction.user, options.top_n);
  return result;
}

std::vector<RatedItem> MatrixFactorization::recommend(const std::optional<std::string>& user, std::size_t n) const {
  if (n == 0) return {};
  const std::span<const double> own = row_of(users, user);
  std::span<const Category> seen;
  if (!own.empty()) seen = users.members[*users.find(*user)].seen;

  std::vector<std::pair<double, std::size_t>> best;  // a heap of negated ratings, with the worst on top
  for (std::size_t item = 0; item < items.members.size(); ++item) {
    const std::pair candidate(-rating_of(own, items.row(item, width())), item);
    if ((best.size() == n && candidate > best.front()) || has_seen(seen, items.members[item].id)) continue;
    best.push_back(candidate);
    std::ranges::push_heap(best);
    if (best.size() <= n) continue;
    std::ranges::pop_heap(best);
    best.pop_back();
  }
  std::ranges::sort_heap(best);
  return mapped(best, [&](const auto& rated) { return RatedItem{items.members[rated.second].id, -rated.first}; });
}

double MatrixFactorization::draw() { return static_cast<double>(hash_join(options.seed, draws++) >> 11) * 0x1p-53; }

std::size_t MatrixFactorization::admit(FactorTable& table, const std::string& id, std::size_t most) {
  std::optional<std::size_t> member = table.find(id);
  if (!member) {
    forgotten += static_cast<std::int64_t>(table.make_room(most));
    member = table.add(id, width());
    draw_factors(table.row(*member, width()), random);
  }
  table.members[*member].used_at = learned;
  return *member;
}

void MatrixFactorization::descend(std::size_t user, std::size_t item, double rating) {
  const std::span<double> of_user = users.row(user, width());
  const std::span<double> of_item = items.row(item, width());
  ratings += 1;
  mean += (rating - mean) / ratings;
  const double slope = 2 * (rating_of(of_user, of_item) - rating);
  if (!(std::abs(slope) < 1e50)) {
    throw PermanentFailure("a matrix factorization has diverged; lower rate, or divide the ratings so that they lie near 1");
  }
  const auto step = [&](double& weight, double other) { weight -= options.rate * (slope * other + options.l2 * weight); };
  step(of_user[0], 1);
  step(of_item[0], 1);
  for (std::size_t i = 1; i < of_user.size(); ++i) {
    const double before = of_user[i];
    step(of_user[i], of_item[i]);
    step(of_item[i], before);
  }
}

void MatrixFactorization::learn(const Interaction& interaction, double rating) {
  if (!interaction.user || !interaction.item || !is_present(rating)) return;
  ++learned;
  const std::size_t user = admit(users, *interaction.user, options.max_users);
  const std::size_t item = admit(items, *interaction.item, options.max_items);
  descend(user, item, rating);

  std::vector<Category>& seen = users.members[user].seen;
  const Category newest = category_of(*interaction.item);
  std::erase(seen, newest);
  seen.push_back(newest);
  if (seen.size() > options.skip_seen) seen.erase(seen.begin(), seen.end() - options.skip_seen);

  for (std::uint32_t i = 0; i < options.negatives; ++i) {
    const auto other = static_cast<std::size_t>(draw() * static_cast<double>(items.members.size()));
    if (other != item && !has_seen(seen, items.members[other].id)) descend(user, other, 0);
  }
}

}  // namespace weir::learning
