#include <weir/connectors/instruction_set.hpp>

#include <algorithm>
#include <array>
#include <cstdlib>

#include <weir/base/result.hpp>
#include <weir/connectors/format.hpp>

namespace weir {

std::vector<InstructionSet> supported_instruction_sets() {
  std::vector sets{InstructionSet::Portable};
#ifdef __x86_64__
  if (!__builtin_cpu_supports("avx2") || !__builtin_cpu_supports("bmi2") || !__builtin_cpu_supports("pclmul")) return sets;
  sets.push_back(InstructionSet::Avx2);
  // Processors from before VBMI2 lower their clock for wide vectors.
  if (__builtin_cpu_supports("avx512bw") && __builtin_cpu_supports("avx512vbmi") && __builtin_cpu_supports("avx512vbmi2"))
    sets.push_back(InstructionSet::Avx512);
#endif
  return sets;
}

InstructionSet chosen_instruction_set() {
  constexpr std::array<std::string_view, 3> kNames = {"portable", "avx2", "avx512"};
  static const InstructionSet widest = supported_instruction_sets().back();
  const char* const name = std::getenv("WEIR_VECTORS");
  // AVX-512 must be asked for, until it has been tested and measured on a processor with VBMI2.
  if (name == nullptr || *name == '\0') return std::min(widest, InstructionSet::Avx2);
  const auto named = std::ranges::find(kNames, name);
  if (named == kNames.end()) throw Failure("WEIR_VECTORS must be portable, avx2 or avx512, not " + quoted_excerpt(name));
  return std::min(widest, static_cast<InstructionSet>(named - kNames.begin()));
}

}  // namespace weir
