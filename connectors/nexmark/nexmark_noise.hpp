// Most characters of an event only bring it to its average size: letters that mean nothing. To make them one after the other would be half
// of the work of making an event.
#pragma once

#include <cstddef>

#include <weir/connectors/java_random.hpp>

namespace weir::nexmark_events {

/// A draw gives six letters: its digits to base 26, the lowest first, counted up from 'a', or down when the draw is negative.
constexpr std::size_t letters_per_draw = 6;
constexpr std::size_t noise_draws(std::size_t length) { return (length + letters_per_draw - 1) / letters_per_draw; }

/// Writes at least `length` letters, and up to noise_room more characters behind them.
void write_noise(JavaRandom& random, std::size_t length, char* to);
constexpr std::size_t noise_room = 52;

}  // namespace weir::nexmark_events
