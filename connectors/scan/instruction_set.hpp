// Which vector instructions the readers of text use. One binary has the code for all of them.
#pragma once

#include <cstdint>
#include <vector>

namespace weir {

enum class InstructionSet : std::uint8_t { Portable, Avx2, Avx512 };

/// Those that this processor has, the widest last.
std::vector<InstructionSet> supported_instruction_sets();

/// The widest up to the one that the environment variable WEIR_VECTORS names: portable, avx2 (default) or avx512. Others throw Failure.
InstructionSet chosen_instruction_set();

}  // namespace weir
