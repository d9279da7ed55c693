// PostgreSQL's aggregates of two variables. Each is a function of the ARRAY_AGG of the rows (y, x); see postgres_rewrites.hpp.
#include <cmath>

#include <weir/sql/postgres_routine.hpp>

namespace weir::sql::of_postgres {
namespace {

/// The means, and the sums of products of the deviations from them, by Welford's method. Pairs with a NULL are ignored.
struct PairMoments {
  explicit PairMoments(const Datum& pairs) {
    for (const Datum& pair : pairs.parts()) {
      if (std::ranges::any_of(pair.parts(), &Datum::is_null)) continue;
      const double dy = pair.parts().at(0).real() - y;
      const double dx = pair.parts().at(1).real() - x;
      const double weight = count / (count + 1);
      ++count;
      x += dx / count;
      y += dy / count;
      xx += dx * dx * weight;
      yy += dy * dy * weight;
      xy += dx * dy * weight;
    }
  }

  double count = 0;
  double x = 0, y = 0;
  double xx = 0, yy = 0, xy = 0;
};

Datum quotient_or_null(double dividend, double divisor) { return divisor <= 0 ? Datum() : Datum::of_real(dividend / divisor); }

Datum pair_count(const PairMoments& of) { return datum(static_cast<std::int64_t>(of.count)); }
Datum covar_pop(const PairMoments& of) { return quotient_or_null(of.xy, of.count); }
Datum covar_samp(const PairMoments& of) { return quotient_or_null(of.xy, of.count - 1); }
Datum corr(const PairMoments& of) { return quotient_or_null(of.xy, std::sqrt(of.xx * of.yy)); }
Datum regr_slope(const PairMoments& of) { return quotient_or_null(of.xy, of.xx); }
Datum regr_intercept(const PairMoments& of) { return of.xx == 0 ? Datum() : Datum::of_real(of.y - of.x * of.xy / of.xx); }
Datum regr_r2(const PairMoments& of) {
  return of.xx > 0 && of.yy == 0 ? Datum::of_real(1) : quotient_or_null(of.xy * of.xy, of.xx * of.yy);
}

template <auto Statistic>
Datum of_pairs(const Arguments& in) {
  return Statistic(PairMoments(in[0]));
}

constexpr Routine kRegressionRoutines[] = {
    {"$pair_count", "anyarray", "int8", &of_pairs<&pair_count>},
    {"$regr_count", "anyarray", "coalesce($pair_count(a), 0)"},
    {"$covar_pop", "anyarray", "float8", &of_pairs<&covar_pop>},
    {"$covar_samp", "anyarray", "float8", &of_pairs<&covar_samp>},
    {"$corr", "anyarray", "float8", &of_pairs<&corr>},
    {"$regr_slope", "anyarray", "float8", &of_pairs<&regr_slope>},
    {"$regr_intercept", "anyarray", "float8", &of_pairs<&regr_intercept>},
    {"$regr_r2", "anyarray", "float8", &of_pairs<&regr_r2>},
};

}  // namespace

std::span<const Routine> regression_routines() { return kRegressionRoutines; }

}  // namespace weir::sql::of_postgres
